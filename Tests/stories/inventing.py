"""Hypothesis invents stories on the model. That is cheap, so only the best of a few is played."""

import bisect
import itertools

from harness import build, packages

from . import pairs
from .model import Model
from .step import KINDS

hypothesis, stateful, strategies, configuration = packages.modules(
    "hypothesis", "hypothesis", "hypothesis.stateful", "hypothesis.strategies", "hypothesis.configuration")
configuration.set_hypothesis_home_dir(build.REPORTS / "hypothesis")

# Without the opening, and without the conclusion that the player adds.
LENGTH = 20
SETTINGS = hypothesis.settings(
    max_examples=3, stateful_step_count=1 + LENGTH, phases=[hypothesis.Phase.generate], database=None, deadline=None,
    derandomize=False, suppress_health_check=list(hypothesis.HealthCheck))
# The kinds that set the scene, each with its chance in quarters.
OPENING = ("link_region", 3), ("sign_up", 4), ("sign_up", 4), ("sign_up", 2), ("make_group", 3), ("make_group", 1)
# Into larger ranges, Hypothesis mixes numbers from the loaded modules. A seed would then depend on those.
PERCENT = strategies.sampled_from(range(100))
STEPS = {name: kind.every() for name, kind in KINDS.items()}
# With fewer pairs left, stories go straight for them.
LATE = len(KINDS) ** 2 // 4
# How often drafts are made while none has a new pair.
ROUNDS_MAX = 8


def choose(data, weights):
    limits = list(itertools.accumulate(weights.values()))
    return list(weights)[bisect.bisect(limits, data.draw(PERCENT) / 100 * limits[-1])]


def with_needs(names):
    return {*names, *(need for name in names for need in KINDS[name].needs)}


class Author(stateful.RuleBasedStateMachine):
    """Each story uses only a few kinds of steps, mostly on one person, so that they meet in many orders."""

    def __init__(self, unmet, drafts):
        super().__init__()
        self.unmet, self.drafts = unmet, drafts
        self.model, self.story, self.trail, self.left = Model(), [], [], LENGTH
        self.hero, self.is_late = None, 0 < len(unmet) < LATE

    @stateful.initialize(data=strategies.data())
    def begin(self, data):
        themes = [choose(data, {name: kind.weight for name, kind in KINDS.items()}) for _ in range(6)]
        aim = choose(data, dict.fromkeys(sorted(self.unmet) or [()], 1))
        self.aims = with_needs(aim)
        if self.is_late:
            # One rare step can meet several others in a story.
            themes[1:] = [first for first, second in sorted(self.unmet) if second == aim[1]][:4]
        self.kinds = {"write_to_all", "sign_up", *with_needs(themes), *self.aims}
        for name, quarters in OPENING:
            if choose(data, {True: quarters, False: 4 - quarters}):
                self.add(data, self.possible([name]))
        self.hero = self.model.accounts[0].name

    @stateful.rule(data=strategies.data())
    def go_on(self, data):
        possible = self.completing() if self.is_late else {}
        self.add(data, possible or self.possible({*self.kinds, "end_cut"}) or self.possible(KINDS))
        self.left -= 1
        if not self.left:
            self.drafts.append(self)

    def possible(self, names, is_wanted=bool):
        steps = {name: filter(self.is_worth_trying, STEPS[name]) for name in sorted(names)}
        return {name: wanted for name, found in steps.items() if (wanted := list(filter(is_wanted, found)))}

    def is_worth_trying(self, step):
        return step.is_possible(self.model) and not (self.is_late and step.may_be_declined(self.model))

    def is_new(self, step):
        return bool(pairs.ending_with(self.trail, step.kind, step.subjects(self.model)) & self.unmet)

    def completing(self):
        """The steps of any kind that make a new pair."""
        done = {kind for kind, _ in self.trail}
        return self.possible({second for first, second in self.unmet if first in done}, self.is_new)

    def add(self, data, possible):
        def appeal(step):
            reasons = self.is_new(step) + (self.hero in step.subjects(self.model)) + (step.kind in self.aims)
            return step.urge(self.model) * 3**reasons / (1 + sum(kind == step.kind for kind, _ in self.trail))

        appeals = {name: {step: appeal(step) for step in steps} for name, steps in possible.items()}
        name = choose(data, {name: max(appeals[name].values()) for name in possible})
        step = choose(data, appeals[name])
        self.story.append(step)
        self.unmet = self.unmet - pairs.ending_with(self.trail, name, step.subjects(self.model))
        self.trail.append((name, step.subjects(self.model)))
        step.advance(self.model)


def invent(seed, table):
    """The draft with the most pairs that the table lacks. It has a `story` and a `trail`."""
    unmet, drafts = set(table.unmet()), []
    for each in range(seed, seed + ROUNDS_MAX * 2**32, 2**32):
        stateful.run_state_machine_as_test(hypothesis.seed(each)(lambda: Author(unmet, drafts)), settings=SETTINGS)
        if not unmet or any(draft.unmet != unmet for draft in drafts):
            break
    return max(drafts, key=lambda draft: (len(pairs.of(draft.trail) & unmet), len(pairs.of(draft.trail))))
