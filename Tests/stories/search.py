"""Plays stories, and shrinks the first one that breaks each rule."""

from harness import build

from . import inventing, pairs, playing, step
from .shrinking import shrink

LOGS = build.REPORTS / "stories"
# Seconds until something counts as stuck. Each failing play waits that long. A client can need 45 seconds to try three
# nodes.
PATIENCE = 60


class Search:
    def __init__(self, roost, patience=PATIENCE, shrinks=True):
        self.roost, self.patience, self.shrinks = roost, patience, shrinks
        self.planned, self.pairs = pairs.Pairs(), pairs.Pairs()
        self.seen = {playing.STATUS_RULE}

    def invent(self, seed):
        """Steers by the plans first. Otherwise a step that always fails would draw all stories to itself."""
        draft = inventing.invent(seed, self.planned if self.planned.unmet() else self.pairs)
        self.planned.add(draft.trail)
        return draft.story

    def play(self, name, story, is_written=False):
        """Returns the failure in the form of a written story, or an empty text."""
        outcome = playing.play(self.roost, story, self.patience, LOGS / name)
        self.pairs.add(outcome.trail)
        if not (rules := outcome.rules()):
            return f"# This step was declined: {outcome.declined[0]}" if is_written and outcome.declined else ""
        notes = [f"Broken: {rule}: {detail}" for rule, detail in rules.items()] + [f"The logs are in {LOGS / name}"]
        report = "".join(f"# {line}\n" for note in notes for line in note.splitlines())
        report += "; ".join(map(str, story)) + "\n"
        for rule in [rule for rule in rules if self.shrinks and rule not in self.seen]:
            self.seen.add(rule)
            report += f"\n# Shrunk for the rule: {rule}.\n{step.write(self.shrunk(outcome.begun, rule))}"
        return report

    def shrunk(self, story, rule):
        return shrink(story, lambda shorter: rule in playing.play(self.roost, shorter, self.patience).rules())
