"""The `roost backup --follow` of one region."""

import subprocess


class Follower:
    def __init__(self, site):
        self.site, self.process = site, None
        self.log = site.world.folder / f"follower-{site.port}.log"
        self.log.touch()
        site.world.callback(self.stop)

    def start(self):
        command = self.site.command("backup", self.site.backups, "--follow", "--pace", 100)
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.wait()
            self.process = None

    def wait_until_saved(self):
        """A report that was slow on its way claims too late a time, so this waits for a second one."""
        def is_saved():
            assert self.process.poll() is None, f"the follower has ended:\n{self.log.read_text()[-1000:]}"
            times.add(self.site.overview().get("follower", {}).get("savedAtMs", 0))
            return sum(time > now for time in times) > 1

        now, times = self.site.world.now().timestamp() * 1000, set()
        if self.process:
            self.site.world.wait_for("the changes are saved", is_saved, 0.3)
