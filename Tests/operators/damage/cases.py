"""The list of cases. It is the same in each run: the seed chooses only the bits, lengths and pages."""

import dataclasses
import itertools
import random

from . import targets
from .targets import MOMENTS

ACTIONS = ("restart", "backup", "grow", "shrink")
# How a single node that keeps running meets its damage.
FINDINGS = ("read", "save")
SIZES = {1: "one", 3: "three"}
# The faults of release 0.7, and two cases that show that the checks pass without damage.
ALWAYS = [
    "three-message-flip-term-restart", "three-message-flip-term-backup", "three-message-flip-term-shrink",
    "one-last-segment-remove-term-backup", "one-account-flip-kill-restart", "one-disable-flip-kill-restart",
    "one-message-flip-term-restart", "one-ring-flip-term-restart", "backups-picture-flip-restore",
    "one-nothing-term-backup", "three-nothing-kill-restart"]
SAMPLE = 13
SHORT_OF_CHANGES = ["backups-changes-middle-piece-flip-restore", "backups-changes-head-cut-follow"]


@dataclasses.dataclass(frozen=True)
class Case:
    # None if it harms a backup.
    size: int | None
    target: targets.Target | None
    harm: str
    moment: str
    action: str

    def __str__(self):
        words = [SIZES.get(self.size, "backups"), self.target.name if self.target else "nothing"]
        return "-".join(filter(None, [*words, self.harm, self.moment, self.action]))


def of_nodes():
    """Moments and actions take turns. Data meets every moment, and each kind of record three actions at each."""
    turns = random.Random(1)
    for size in SIZES:
        for moment, action in zip(itertools.cycle(MOMENTS), ACTIONS, strict=False):
            yield Case(size, None, "", moment, action)
        for target in (target for target in targets.OF_NODES if size in target.sizes):
            actions = itertools.cycle(turns.sample(ACTIONS, len(ACTIONS)))
            moments = itertools.cycle(turns.sample(target.moments, len(target.moments)))
            for harm in target.harms:
                for moment in [next(moments)] if target in targets.OTHERS else target.moments:
                    for action in itertools.islice(actions, 3 if target in targets.RECORDS else 1):
                        only_restarts = target.needs_restart and moment == "running" or target.name == "both-ring"
                        yield Case(size, target, harm, moment, "restart" if only_restarts else action)


def of_running_node():
    for name in "message", "last-message", "group-message", "bundle", "message-beside-bundle", "photo":
        yield from (Case(1, targets.BY_NAME[name], "flip", "running", action) for action in FINDINGS)


def of_backups():
    for action in "restore", "backup":
        yield Case(None, None, "", "", action)
        for target in targets.OF_BACKUPS:
            harms = [harm for harm in target.harms if action == "restore" or harm in ("flip", "remove", "older")]
            yield from (Case(None, target, harm, "", action) for harm in harms)


def of_changes():
    for target, action in itertools.product(targets.OF_CHANGES, ("restore", "backup", "follow")):
        yield from (Case(None, target, harm, "", action) for harm in target.harms)


def named(name):
    """Any combination, also one that is not in the list."""
    for size, target in itertools.product(SIZES, [None, *targets.OF_NODES]):
        for rest in itertools.product(target.harms if target else [""], MOMENTS, ACTIONS):
            if str(case := Case(size, target, *rest)) == name:
                return case
    return next(case for case in [*of_running_node(), *of_backups(), *of_changes()] if str(case) == name)


def every():
    return list(dict.fromkeys([*map(named, ALWAYS), *of_nodes(), *of_running_node(), *of_backups(), *of_changes()]))


def short():
    cases = [case for case in every() if case.target not in targets.OF_CHANGES]
    return cases[:len(ALWAYS)] + random.Random(1).sample(cases[len(ALWAYS):], SAMPLE) + [*map(named, SHORT_OF_CHANGES)]
