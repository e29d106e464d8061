"""A single node that meets damage while it runs records the loss, and goes on without a restart."""

from .one_node import OneNode
from .servers import eventually


class RunningNode(OneNode):
    def run(self):
        self.run_for_a_while()
        self.damage = self.harm_while_running()
        self.node = self.victim
        getattr(self, self.case.action)()
        eventually(self.expect_alarm)
        self.expect_repair(has_peers=False)
        missing = eventually(self.expect_named)
        assert missing, f"a false alarm: {self.site.losses(self.node)}"
        self.expect_closed_names()
        self.live_with_the_loss(missing)
        self.accept(missing)
        self.expect_known_files()

    def read(self):
        if not eventually(self.story.missing, self.node):
            self.read_the_disk()

    def save(self):
        # Otherwise the run takes an unchanged account from the earlier backup, and the node meets no damage.
        if not self.backup("--full"):
            self.read_the_disk()

    def read_the_disk(self):
        """The block was in the node's cache, so nothing was missing."""
        self.site.stop(self.victim)
        self.site.start(self.victim)
        eventually(self.story.missing, self.node)
