"""Operators back up, follow the changes, restore, and accept what is lost."""

import re
import time

from harness.http_client import request
from operators.damage.servers import eventually
from operators.restoring.case import admin

from .. import given_up
from ..model import GROUPS, NAMES, password
from ..sites import knows
from ..step import Declined, Step
from .accounts import Disable, Move
from .operating import link, other_than


def require(world, *words):
    """Release 0.7 lacks some commands and options."""
    if not knows(world.release, *words):
        raise Declined


def is_followed(model, region):
    return model.serves(region) and model.regions[region].is_followed


class BackUp(Step):
    region: str
    weight = 2
    works_in_a_cut = True

    def allowed(self, model):
        return model.serves(self.region)

    def urge(self, model):
        return 0.2 if self.region in model.backups else 2

    def perform(self, world):
        # A backup may miss a group's message that is on its way. Only present members have shown theirs.
        for group in world.model.groups.values():
            if not world.model.silent and set(group.members) - set(world.model.present()):
                question = world.home(group.name).node, f"group?group={world.address(group.name)}"
                world.wait_for("the group rests", lambda question=question: not admin(*question).get("underWay"))
        world.sites[self.region].back_up()

    def note(self, model):
        model.backups[self.region] = given_up.Backup(model, self.region)


class Follow(Step):
    region: str
    weight = 6
    needs = "restore", "unfollow"

    def allowed(self, model):
        return model.serves(self.region) and not is_followed(model, self.region)

    def urge(self, model):
        return 3

    def perform(self, world):
        require(world, "backup", "unfollow")
        world.sites[self.region].follow()

    def note(self, model):
        model.backups.setdefault(self.region, given_up.Backup(model, self.region))
        model.regions[self.region].is_followed = True


class Unfollow(Step):
    region: str
    needs = ("follow",)

    def allowed(self, model):
        return is_followed(model, self.region)

    def urge(self, model):
        return 0.2

    def perform(self, world):
        site = world.sites[self.region]
        site.wait_until_saved()
        site.stop_following()
        site.operate("backup", "unfollow")
        world.wait_for("status forgets the follower", lambda: "follower" not in site.overview(), 0.3)

    def note(self, model):
        given_up.end_following(model, self.region)


class Restore(Step):
    """The region loses its disks and its follower. It is restored onto one node, and linked to the other region."""

    region: str
    weight = 10
    needs = ("back_up",)

    def allowed(self, model):
        return self.region in model.backups

    def urge(self, model):
        """It grows with what there is to lose."""
        return min(model.now - model.backups[self.region].time, 8) ** 2 / 30

    def perform(self, world, *options):
        site, is_alone = world.sites[self.region], other_than(self.region) not in world.model.regions
        site.wait_until_saved()
        site.replace_nodes()
        self.fill(site, *options, *(["--alone"] if is_alone else ["--closed"] * self.would_open(world)))
        if not is_alone:
            self.link_again(world)
        world.wait_until_linked([site] if is_alone else world.sites.values())

    def would_open(self, world):
        """A backup from a time without links waits for none by itself, and would log out the other region's people."""
        is_linked = is_followed(world.model, self.region) or world.model.backups[self.region].is_linked
        return not is_linked and bool(knows(world.release, "reopen"))

    def fill(self, site, *options):
        """A backup without users needs its number if it was made during a loss."""
        words = "restore", site.backups, "--expect", 1, *options
        result = site.attempt(*words)
        if refusal := re.search(r"backup (\d+) has no users", result.stderr):
            result = site.attempt(*words, "--number", refusal[1])
        assert result.returncode == 0, result.stdout + result.stderr

    def link_again(self, world):
        """The operator gives a name that both regions have to its later holder."""
        model = world.model
        namesakes = [] if is_followed(model, self.region) else model.backups[self.region].namesakes(model)
        # After an unlink, nothing tells a deleted account from a namesake.
        is_doubtful = self.region not in model.regions and any(
            account.state == "deleted" and self.region in account.former_homes for account in model.accounts)
        is_doubtful |= any(account.may_be_back for account in model.backups[self.region].accounts)
        result = link(world, self.region, code=None if namesakes or is_doubtful else 0)
        said = result.stdout + result.stderr
        if result.returncode:
            assert "--drop-names" in said, f"the link names no conflict:\n{said}"
            link(world, self.region, "--drop-names")
            world.dropped_on_request.update((each, model.holder(each.name)) for each in namesakes)
        else:
            unasked = [each for each in namesakes if (each, model.holder(each.name)) not in world.dropped_on_request]
            dropped = [account.name for account in unasked if account.state == "lost" and account.open("password")]
            world.expect(not dropped, "a link drops nobody for a namesake unasked", f"{dropped}:\n{said}")

    def note(self, model):
        was_large = self.region in model.regions and model.regions[self.region].size > 1
        given_up.restore(model, self.region)
        region = model.regions[self.region]
        region.size, region.has_old_nodes, region.is_followed = 1, was_large, False


class RestoreClosed(Restore):
    """The operator looks at the accounts before people come in."""

    weight = 2

    def perform(self, world):
        require(world, "reopen")
        super().perform(world)

    def fill(self, site, *options):
        super().fill(site, "--closed")
        site.operate("user", "list")
        for name in filter(site.world.model.exists, NAMES):
            body = {"name": name, "password": site.world.model.holder(name).password}
            answer = request("POST", f"{site.node.url}/v1/sessions", body)
            site.world.expect(answer.status == 503, "a closed restore keeps people out", f"{name} gets {answer.status}")
        if "--closed" not in options:
            site.operate("reopen", *options)


class RestoreUntil(Restore):
    """The operator disables the region's people by mistake, goes back to the time before, and makes a backup."""

    weight = 1
    needs = ("follow",)

    def allowed(self, model):
        return is_followed(model, self.region)

    def perform(self, world):
        site = world.sites[self.region]
        site.wait_until_saved()
        before = world.now()
        for account in [each for each in world.model.present() if each.home == self.region]:
            Disable(account.name).perform(world)
            for device in world.devices_of(account):
                device.stop()
        super().perform(world, "--until", before.isoformat())
        site.back_up()

    def note(self, model):
        super().note(model)
        BackUp(self.region).note(model)


class RestoreMover(Step):
    """A person moves, and the new home loses its disks before it has saved that. The old home's backups help."""

    name: str
    needs = ("link_region",)

    def move(self, model):
        return Move(self.name, other_than(model.holder(self.name).home))

    def allowed(self, model):
        return model.exists(self.name) and self.move(model).allowed(model)

    def subjects(self, model):
        return {name for name in NAMES + GROUPS if model.chat(name)}

    def perform(self, world):
        require(world, "restore", "--movers-from")
        move = self.move(world.model)
        old = other_than(move.region)
        if sum(account.name == self.name for account in world.model.accounts) > 1:
            # Nobody comes back who got a released name in the minute before the backup.
            time.sleep(61)
        for step in BackUp(move.region), BackUp(old), move:
            step.perform(world)
        world.sites[old].back_up()
        BackUp(move.region).note(world.model)
        Restore(move.region).perform(world, "--movers-from", world.sites[old].backups)
        world.sites[move.region].back_up()

    def note(self, model):
        move = self.move(model)
        for step in move, BackUp(other_than(move.region)), BackUp(move.region), Restore(move.region):
            step.note(model)
        BackUp(move.region).note(model)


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
        world.wait_for("status complains of the old nodes", lambda: "twoGenerations" in site.problems(), 1)
        for node in site.old_nodes:
            node.kill()


class DeclareLoss(Step):
    """The region rewinds although it has lost nothing. The operator accepts all losses."""

    region: str
    needs = "link_region", "move"

    def allowed(self, model):
        # After a backup, the next restore would need a choice.
        return model.serves(self.region) and self.region not in model.backups

    def perform(self, world):
        require(world, "losses", "declare")
        if AcceptLosses().allowed(world.model):
            AcceptLosses().perform(world)
        site = world.sites[self.region]
        site.operate("losses", "declare", "--yes")
        eventually(site.operate, "losses", "accept", "--all")

    def note(self, model):
        AcceptLosses().note(model)
        model.has_gone_back = True


class AcceptLosses(Step):
    """Until then, no region gives a stranger a name that a loss lists."""

    weight = 2
    needs = "link_region", "unlink_region"

    def allowed(self, model):
        return any(account.state == "lost" for account in model.accounts)

    def perform(self, world):
        require(world, "losses")
        for name in world.closed_names():
            # The model alone cannot tell which names are freed.
            if world.model.state(name) == "lost":
                world.model.end_files(name)
            for site in world.serving():
                answer = request("POST", f"{site.node.url}/v1/users", {"name": name, "password": password(0)})
                assert answer.status in (403, 409, 503), f"a sign-up of the lost {name} gets {answer.status}"
        for site in world.serving():
            site.operate("losses", "accept", "--all")
        assert not world.closed_names(), "names stay closed"

    def note(self, model):
        model.closed.clear()
        for group in model.groups.values():
            group.awaited, group.unlisted = [], []
