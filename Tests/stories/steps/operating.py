"""Operators back up, restore, resize and upgrade. Regions come and go, and time passes."""

import signal

from harness.regions import peer_address
from operators.restoring.case import admin

from .. import given_up
from ..model import REGIONS, Region
from ..step import Declined, Step

FILE_DAYS = 30


def other_than(region):
    return REGIONS[1 - REGIONS.index(region)]


def link(world, region, code=0):
    own = other_than(region)
    words = "region", "link", peer_address(world.sites[region].node), "--name", region, "--own-name", own, "--yes"
    return world.sites[own].attempt(*words, code=code)


class BackUp(Step):
    region: str
    weight = 2
    works_in_a_cut = True

    def allowed(self, model):
        return model.serves(self.region)

    def urge(self, model):
        return 0.2 if self.region in model.backups else 2

    def perform(self, world):
        site = world.sites[self.region]
        site.operate("backup", site.backups, "--pace", 100)

    def note(self, model):
        model.backups[self.region] = given_up.Backup(model, self.region)


class Restore(Step):
    """The region loses its disks. Its newest backup goes onto one node, which is linked to the other region."""

    region: str
    weight = 12
    needs = ("back_up",)

    def allowed(self, model):
        return self.region in model.backups

    def urge(self, model):
        """It grows with what there is to lose."""
        return min(model.now - model.backups[self.region].time, 8) ** 2 / 30

    def rivals(self, model):
        """The people whom a link could only drop for a namesake."""
        backup = model.backups[self.region]
        return [
            account.name for account in backup.namesakes(model) if account.state == "lost" and account.open("password")]

    def perform(self, world):
        model, site = world.model, world.sites[self.region]
        is_alone = other_than(self.region) not in model.regions
        site.replace_nodes()
        site.operate("restore", site.backups, "--expect", 1, *["--alone"] * is_alone)
        if is_alone:
            return site.node.wait_until_ready()
        namesakes = model.backups[self.region].namesakes(model)
        result = link(world, self.region, code=None if namesakes else 0)
        if result.returncode:
            assert namesakes[0].name in result.stdout + result.stderr, f"the link names no conflict: {result}"
            site.stop()
            if self.region in model.regions:
                UnlinkRegion(self.region).perform(world)
                UnlinkRegion(self.region).note(model)
            raise Declined
        assert not self.rivals(model), f"the link has dropped {self.rivals(model)} for a namesake:\n{result.stdout}"
        world.wait_until_linked(world.sites.values())

    def note(self, model):
        if not self.rivals(model):
            was_large = self.region in model.regions and model.regions[self.region].size > 1
            given_up.restore(model, self.region)
            model.regions[self.region].size, model.regions[self.region].has_old_nodes = 1, was_large


class BootOldNodes(Step):
    """Hosts from before a restore start by themselves. The operator stops them when status complains."""

    region: str
    needs = "back_up", "resize", "restore"

    def allowed(self, model):
        return model.serves(self.region) and model.regions[self.region].has_old_nodes

    def perform(self, world):
        site = world.sites[self.region]
        for node in site.old_nodes:
            site.start(node)
        world.wait_for("status complains of the old nodes", lambda: not site.is_content(), 1)
        for node in site.old_nodes:
            node.kill()


class LinkRegion(Step):
    """A new, empty cluster."""

    region: str
    needs = ("unlink_region",)

    def urge(self, model):
        return 0.3

    def allowed(self, model):
        return self.region not in model.regions

    def subjects(self, model):
        return Upgrade().subjects(model)

    def perform(self, world):
        world.sites[self.region].create()
        result = link(world, self.region)
        said = result.stdout + result.stderr
        is_alike = world.model.regions[other_than(self.region)].is_open
        world.expect(is_alike or "sign" in said.lower(), "a link names a region that admits more people", said)
        world.wait_until_linked(world.sites.values())

    def note(self, model):
        model.regions[self.region] = Region(name=self.region, born=model.now)
        model.backups.pop(self.region, None)


class CutRegion(Step):
    """Its nodes freeze, so the other region hears nothing from it."""

    region: str
    needs = ("link_region",)

    def allowed(self, model):
        return len(model.regions) > 1

    def perform(self, world):
        for node in world.sites[self.region].nodes:
            node.freeze()

    def note(self, model):
        model.silent = self.region


class EndCut(Step):
    needs = "link_region", "cut_region"
    works_in_a_cut = True

    def allowed(self, model):
        return model.silent

    def perform(self, world):
        for node in world.sites[world.model.silent].nodes:
            node.process.send_signal(signal.SIGCONT)
        world.wait_until_linked(world.sites.values())

    def note(self, model):
        model.silent = None


class UnlinkRegion(Step):
    region: str
    weight = 3
    needs = ("link_region",)
    works_in_a_cut = True

    def allowed(self, model):
        return len(model.regions) > 1 and model.silent in (None, self.region)

    def subjects(self, model):
        return Upgrade().subjects(model)

    def perform(self, world):
        world.sites[self.region].stop()
        for account in world.model.accounts:
            for device in world.devices_of(account) if account.home == self.region else []:
                device.stop()
        remaining = world.sites[other_than(self.region)]
        remaining.operate("region", "unlink", self.region, "--yes")
        world.wait_until_linked([remaining])

    def note(self, model):
        given_up.unlink(model, self.region)
        model.silent = None


class Resize(Step):
    """From one node to three, or back."""

    region: str

    def allowed(self, model):
        return model.serves(self.region)

    def perform(self, world):
        site = world.sites[self.region]
        if len(site.nodes) == 1:
            site.add_node()
            site.add_node()
            world.wait_for("the new nodes", lambda: len(admin(site.node, "status")) >= 3)
            site.operate("add", "n1", "n2", "--yes")
        else:
            for name in "n2", "n1":
                site.operate("remove", name, "--yes")
                site.nodes.pop().kill()
        world.wait_until_linked(world.serving())

    def note(self, model):
        region = model.regions[self.region]
        region.size, region.has_old_nodes = 3 if region.size == 1 else 1, False


class Upgrade(Step):
    """Node by node, to the program under test. `playing.begin` says what ran before."""

    def perform(self, world):
        world.release = world.roost
        for site in world.serving():
            site.restart()
        world.wait_until_linked(world.serving())
        for site in world.serving():
            site.operate("upgrade", "finalize", "--yes")


class PassWeeks(Step):
    """All programs stop, and start with a later clock."""

    days = 16

    def perform(self, world):
        for device in world.connected():
            device.quit()
        for site in world.serving():
            site.stop()
        world.set_day(world.model.day + self.days)
        for site in world.serving():
            for node in site.nodes:
                site.start(node)
        world.wait_until_linked(world.serving())

    def note(self, model):
        model.day += self.days
        model.files = {time: file for time, file in model.files.items() if model.day - file[0] < FILE_DAYS}
        for region in model.regions.values():
            region.end("invitation")
