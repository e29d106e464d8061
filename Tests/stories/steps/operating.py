"""Operators resize and upgrade. Regions come and go, and time passes."""

import signal

from harness.regions import peer_address
from operators.restoring.case import admin

from .. import given_up
from ..model import REGIONS, Region
from ..sites import knows
from ..step import Step

FILE_DAYS = 30


def other_than(region):
    return REGIONS[1 - REGIONS.index(region)]


def link(world, region, *options, code=0):
    own = other_than(region)
    words = "region", "link", peer_address(world.sites[region].node), "--name", region, "--own-name", own, "--yes"
    return world.sites[own].attempt(*words, *options, code=code)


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
        is_named = f"{self.region} lets" in said
        world.expect(is_alike != is_named, "a link names a region that admits more people", said)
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
        world.sites[self.region].wait_until_saved()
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
    needs = "link_region", "accept_losses"
    works_in_a_cut = True

    def allowed(self, model):
        return len(model.regions) > 1 and model.silent in (None, self.region)

    def subjects(self, model):
        return Upgrade().subjects(model)

    def perform(self, world):
        if not world.model.silent:
            world.sites[self.region].wait_until_saved()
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


def grow(site, *names):
    for _ in names:
        site.add_node()
    site.world.wait_for("the new nodes", lambda: len(admin(site.node, "status")) >= len(site.nodes))
    site.operate("add", *names, "--yes")


class Resize(Step):
    """From one node to three, or back by way of two islands."""

    region: str

    def allowed(self, model):
        return model.serves(self.region)

    def perform(self, world):
        site = world.sites[self.region]
        if len(site.nodes) == 1:
            grow(site, "n1", "n2")
        else:
            if knows(world.release, "rebalance", "islands") and admin(site.node, "upgrade")["clusterVersion"] >= 10:
                grow(site, "n3", "n4", "n5")
                site.operate("rebalance", "islands", 2, "--yes")
            while len(site.nodes) > 1:
                site.operate("remove", f"n{len(site.nodes) - 1}", "--yes")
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
        for region in world.model.regions.values():
            if region.is_followed:
                world.sites[region.name].follow()

    def note(self, model):
        model.day += self.days
        model.pauses.append(model.now)
        model.files = {time: file for time, file in model.files.items() if model.day - file[0] < FILE_DAYS}
        for region in model.regions.values():
            region.end("invitation")
