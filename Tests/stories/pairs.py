"""Which ordered pairs of steps have met: one came after the other in a story, on the same person or group."""

import collections
import itertools

from .step import KINDS


def ending_with(trail, kind, subjects):
    """A trail has the kind and the subjects of each step so far."""
    return {(earlier, kind) for earlier, theirs in trail if theirs & subjects}


def of(trail):
    return set().union(*(ending_with(trail[:place], *entry) for place, entry in enumerate(trail)))


class Pairs:
    def __init__(self):
        self.stories = collections.Counter()

    def add(self, trail):
        self.stories.update(of(trail))

    def unmet(self):
        """Every pair is possible, because a name, a group and a region can begin again."""
        return [pair for pair in itertools.product(KINDS, repeat=2) if pair not in self.stories]

    def __str__(self):
        lines = ["Stories in which the row's step came before the column's. A dot is none, and + is more than 9."]
        numbers = [f"{number:2}" for number in range(1, len(KINDS) + 1)]
        lines += [" " * 21 + " ".join(digits) for digits in zip(*numbers, strict=True)]
        for number, first in zip(numbers, KINDS, strict=True):
            cells = (".123456789+"[min(self.stories[first, second], 10)] for second in KINDS)
            lines.append(f"{number} {first:17} {' '.join(cells)}")
        return "\n".join([*lines, f"{len(self.stories)} of {len(KINDS) ** 2} ordered pairs have met."])
