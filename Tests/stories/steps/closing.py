"""An operator closes a region that works."""

from operators.restoring.case import admin

from .. import given_up
from ..step import Declined, Step
from .operating import Upgrade, other_than
from .restoring import BackUp, require


class CloseRegion(Step):
    """All moves into the other region. The operator unlinks the empty one, and backs up the other."""

    region: str
    weight = 3
    needs = ("link_region",)

    def allowed(self, model):
        return len(model.regions) > 1

    def subjects(self, model):
        return Upgrade().subjects(model)

    def perform(self, world):
        require(world, "region", "close")
        into = other_than(self.region)
        source, target = world.sites[self.region], world.sites[into]
        if admin(source.node, "losses")["losses"]:
            raise Declined
        target.operate("region", "close", self.region, "--into", into, "--yes")
        source.stop()
        target.operate("region", "unlink", self.region, "--yes")
        world.wait_until_linked([target])
        for group in [group for group in world.model.groups.values() if group.members]:
            path = f"group?group={world.address(group.name)}"
            world.wait_for("the group rests", lambda path=path: not admin(target.node, path).get("underWay"))
        target.back_up()

    def note(self, model):
        into = other_than(self.region)
        given_up.close(model, self.region)
        source, target = model.regions.pop(self.region), model.regions[into]
        # The steps know one open invitation for each region.
        if target.open("invitation"):
            source.forget("invitation")
        target.grants |= source.grants
        for owner in *model.accounts, *model.groups.values():
            owner.home = into
        for account in model.accounts:
            account.former_homes = set()
        model.files = {time: (day, {into}) for time, (day, _) in model.files.items()}
        model.backups.pop(self.region, None)
        BackUp(into).note(model)
