"""With three nodes, damage on one of them loses nothing."""

import shutil
import signal

from harness import waiting

from . import harms
from .servers import REFUSED, data, eventually, is_running, names
from .trial import Trial


class ThreeNodes(Trial):
    def run(self):
        case = self.case
        if case.moment == "running":
            self.run_for_a_while()
            self.damage = self.harm_while_running()
        else:
            if self.is_refused:
                # The others give up a member much sooner if they have seen it run.
                self.site.start(self.victim, *self.others)
                self.victim.kill(signal.SIGKILL if case.moment == "kill" else signal.SIGTERM)
            else:
                for node in self.others:
                    node.start()
            if case.target and case.target.follows == "refusal":
                harms.put_back(data(self.victim), None, self.random, [self.prepared.state("early") / "n0"])
                self.victim.start()
                self.expect_refusal()
            self.damage = self.harm(case.target, case.harm)
        if not is_running(self.victim):
            self.start_or_replace()
        for node in self.victim, *self.others:
            node.wait_until_ready()
        getattr(self, case.action)()
        self.story.expect_all(self.victim, "the damaged node, now alone,")
        eventually(self.expect_health_without_the_others)
        self.expect_service(self.victim)
        self.expect_known_files()

    def expect_health_without_the_others(self):
        losses = self.site.losses(self.victim)
        assert all(loss["cause"] == "uncheckedChanges" for loss in losses), f"a false alarm: {losses}"
        for loss in losses:
            self.site.run("losses", "accept", loss["id"], at=self.victim)
        self.site.run("status", "--check", at=self.victim)

    @property
    def is_refused(self):
        """Without any file for the ring, a member learns it from the others."""
        is_ringless = (self.name, self.case.harm) == ("both-ring", "remove")
        return self.name.startswith(("data-folder", "both-", "refused")) and not is_ringless

    def older(self, path):
        """Peers that were killed may not remember a position, but they remember each start."""
        return super().older(path)[:1 if self.name == "data-folder" else None]

    def start_or_replace(self):
        if data(self.victim).exists():
            self.victim.start()
            if not self.is_refused:
                return
            self.expect_refusal()
            shutil.rmtree(data(self.victim))
        self.site.meet([self.victim], self.others[0])
        self.site.change("replace", self.others[0], **{"node": "n0", "with": "n0"})

    def expect_refusal(self):
        assert self.victim.process.wait(waiting.PATIENCE) == REFUSED
        assert "replace" in (self.victim.folder / "log").read_text().splitlines()[-1], "the refusal gives no advice"

    def restart(self):
        """The others vanish, so they cannot make up for a repair that is only claimed."""
        self.expect_repair(has_peers=True)
        self.site.expect_health(self.victim)
        for node in self.others:
            self.site.stop(node)
        self.site.change("accept-loss", self.victim, node=names(self.others))

    def backup(self):
        self.site.back_up(self.victim)
        restored = self.site.spare()
        self.site.restore(restored)
        self.story.expect_all(restored, "the backup")
        restored.kill()
        # A running node may have read no damaged byte so far.
        self.shrink() if self.case.moment == "running" else self.restart()

    def grow(self):
        [newcomer] = self.site.grow(1, self.victim)
        self.others.append(newcomer)
        self.shrink()

    def shrink(self):
        for node in self.others:
            self.site.remove(node, self.victim)
