"""Plays stories, and shrinks the first one that breaks each rule."""

import concurrent.futures
import itertools
import threading

from harness import build

from . import inventing, pairs, playing, step
from .shrinking import shrink

LOGS = build.REPORTS / "stories"
# Seconds until something counts as stuck. Each failing play waits that long. A client can need 45 seconds to try three
# nodes.
PATIENCE = 60
# A story waits for most of its time.
JOBS = 4


class Search:
    def __init__(self, roost, patience=PATIENCE, shrinks=True):
        self.roost, self.patience, self.shrinks = roost, patience, shrinks
        self.planned, self.pairs = pairs.Pairs(), pairs.Pairs()
        self.seen = {playing.STATUS_RULE}
        self.counting = threading.Lock()

    def invent(self, seed):
        """Steers by the plans first. Otherwise a step that always fails would draw all stories to itself."""
        is_early = len(self.planned.unmet()) > len(step.KINDS)
        draft = inventing.invent(seed, self.planned if is_early else self.pairs)
        self.planned.add(draft.trail)
        return draft.story

    def play_fresh(self, seeds, jobs=JOBS):
        """Yields the name, the story and the failure of each seed when its play ends."""
        stories, running = ((f"seed-{seed}", self.invent(seed)) for seed in seeds), {}
        with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
            while True:
                for named in itertools.islice(stories, jobs - len(running)):
                    running[pool.submit(self.play, *named)] = named
                if not running:
                    return
                done = next(concurrent.futures.as_completed(running))
                yield *running.pop(done), done.result()

    def play(self, name, story, is_written=False):
        """Returns the failure in the form of a written story, or an empty text."""
        outcome = playing.play(self.roost, story, self.patience, LOGS / name)
        with self.counting:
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
