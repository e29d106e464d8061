"""The directories that all cases copy. Real nodes write them once."""

import re
import signal

from harness import operating

from . import segments
from .servers import SLOTS, Site, admin, copy, data, eventually
from .story import IDLE, Story


class Prepared:
    """A state has a data directory for each node, and in `backups` the backups up to then.

    The states are `early`, `middle`, and with the whole story `kill` and `term`. They have one backup, of
    `early_story`. A single node also has `backed-up`, with a second backup, and an encrypted one in `encrypted`.
    """

    def __init__(self, roost, folder, port, size):
        self.size, self.folder, self.story = size, folder, Story()
        self.key = folder / "backup.key"
        with Site(roost, folder, port) as site:
            try:
                self.play(site, [site.node() for _ in range(size)])
            except Exception as failure:
                failure.add_note(site.logs())
                raise

    def state(self, name):
        return self.folder / name

    def play(self, site, members):
        first = members[0]
        for node in members:
            node.command += ["--cached-accounts", "0"]
            node.start()
        for node in members:
            node.wait_until_ready("/livez")
        site.run("init", "--expect", self.size, "--slots", SLOTS, at=first)
        for node in members:
            node.wait_until_ready()
        self.story.begin(first)
        for node in members:
            eventually(self.expect_bundle, node)
            eventually(self.expect_copies, node)
        site.back_up(first)
        self.early_story = self.story.copy()
        self.stop_and_keep(site, members, "early")

        for node in members:
            del node.command[-2:]
        site.start(*members)
        self.story.go_on(first)
        self.freeze_and_keep(site, members, "middle")
        # These write the files `vote` and `dashboard-logins`, and a newer `ring`.
        site.change("limit", first, bytesPerSecond=1 << 29)
        self.open_dashboard(first)
        self.story.end(first)
        for node in members:
            eventually(self.expect_copies, node)
        self.freeze_and_keep(site, members, "kill")
        self.stop_and_keep(site, members, "term")

        if self.size == 1:
            site.start(first)
            site.back_up(first)
            site.run("key", "new", self.key)
            site.run("backup", self.folder / "encrypted", "--key", self.key, "--pace", 100, at=first)
            self.stop_and_keep(site, members, "backed-up")
            copy(self.folder / "encrypted", self.state("backed-up") / "encrypted")

    def open_dashboard(self, node):
        code = re.split("[=#]", admin(node, "dashboard/links", {})["path"])[-1]
        operating.admin_request(node, "/dashboard/login", {"code": code})

    def expect_bundle(self, node):
        bundles = [record for record in segments.records(data(node)) if record.kind == segments.BUNDLE]
        counts = [record.waiting_messages for record in bundles if record.address == IDLE]
        assert len(self.story.messages) in counts, f"{IDLE} is not idle"

    def expect_copies(self, node):
        """A `sent` needs only a majority, but each case must find everything on its node."""
        stored = b"".join(record.body for record in segments.records(data(node)))
        assert all(message.body in stored for message in self.story.messages)
        for file in self.story.files:
            assert len(list(data(node).glob(f"media/{file.name[:2]}/{file.name}*"))) == 2

    def freeze_and_keep(self, site, members, name):
        """The files of a frozen process are what `kill -9` would leave."""
        for node in members:
            node.freeze()
        self.keep(site, members, name)
        for node in members:
            node.process.send_signal(signal.SIGCONT)

    def stop_and_keep(self, site, members, name):
        for node in members:
            site.stop(node)
        self.keep(site, members, name)

    def keep(self, site, members, name):
        self.state(name).mkdir()
        for node in members:
            copy(data(node), self.state(name) / node.folder.name)
        copy(site.backups, self.state(name) / "backups")
