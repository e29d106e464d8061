"""A running `roost backup --follow`."""

import subprocess
import time

from .waiting import PATIENCE, wait_for


class Follower(subprocess.Popen):
    def __init__(self, backup_command, log=None):
        words = [*map(str, backup_command), "--follow", "--pace", "100"]
        super().__init__(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def stop(self):
        self.kill()
        self.wait()

    def wait_until_saved(self, overview, clock=time.time, seconds=PATIENCE):
        """`overview` asks a node for its overview, and `clock` gives that node's time in seconds."""
        def is_saved():
            assert self.poll() is None, f"the follower has exited with {self.returncode}"
            return overview().get("follower", {}).get("savedAtMs", 0) > now

        # A backup that the follower makes counts as saved before it has caught up.
        for _ in range(2):
            now = clock() * 1000
            wait_for("the changes are saved", is_saved, 0.2, seconds)
