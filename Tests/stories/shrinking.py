"""Shortens a story that fails. The shrinker of Hypothesis would need hundreds of plays, and each takes seconds."""

from .model import GROUPS, NAMES
from .step import possible_part


def shrink(story, fails):
    """Leaves out all steps of a person, a group or a kind, then single steps, while `fails(story)` holds.

    Steps that are then impossible go too."""
    tried = {tuple(story)}

    def attempt(steps):
        nonlocal story
        shorter = possible_part(steps)
        if tuple(shorter) not in tried:
            tried.add(tuple(shorter))
            if fails(shorter):
                story = shorter

    for word in dict.fromkeys([*NAMES, *GROUPS, *(step.kind for step in reversed(story))]):
        attempt([step for step in story if word not in str(step).split()])
    before = None
    while story != before:
        before = story
        for place in reversed(range(len(story))):
            attempt(story[:place] + story[place + 1:])
    return story
