"""What all steps have in common, and how a story is written down."""

import dataclasses
import itertools
import re

from .model import GROUPS, NAMES, REGIONS, Model

# The name of a step's field says which values it takes.
VALUES = {"name": NAMES, "other": NAMES, "group": GROUPS, "chat": NAMES + GROUPS, "region": REGIONS}
KINDS = {}


class Declined(Exception):
    """The product has refused a step, and may do so. The story goes on without it."""


class Step:
    """Each subclass is a kind of step. `SendFile` is written as `send_file`, with its fields behind it."""

    # How often stories have it, compared with others.
    weight = 1
    # The kinds that make it possible. A story that may have it may have those too.
    needs = ()
    works_in_a_cut = False

    def __init_subclass__(cls):
        dataclasses.dataclass(cls, frozen=True)
        cls.kind = re.sub("(?<=.)([A-Z])", r"_\1", cls.__name__).lower()
        KINDS[cls.kind] = cls

    def allowed(self, model):
        return True

    def may_be_declined(self, model):
        """A guess, for stories that aim at a pair."""
        return False

    def urge(self, model):
        """A factor for its chance to be the next step."""
        return 1

    def perform(self, world):
        """Does it with the real programs. `world.model` is still as before the step."""

    def note(self, model):
        """Changes the model."""

    def subjects(self, model):
        """The people and groups that it concerns: those that it names, or else all in its region or the service."""
        words = set(vars(self).values())
        if named := words - set(REGIONS):
            return named
        return {name for name in NAMES + GROUPS if model.chat(name) and model.chat(name).home in (words or REGIONS)}

    def is_possible(self, model):
        return (self.works_in_a_cut or not model.silent) and bool(self.allowed(model))

    def advance(self, model):
        self.note(model)
        model.now += 1

    @classmethod
    def every(cls):
        return [cls(*words) for words in itertools.product(*(VALUES[each.name] for each in dataclasses.fields(cls)))]

    def __str__(self):
        return " ".join([self.kind, *vars(self).values()])


def possible_part(story):
    model, kept = Model(), []
    for step in story:
        if step.is_possible(model):
            step.advance(model)
            kept.append(step)
    return kept


def write(story):
    return "".join(f"{step}\n" for step in story)


def read(text):
    """Steps stand on lines or between semicolons. A # begins a comment."""
    known = {str(step): step for kind in KINDS.values() for step in kind.every()}
    model, story = Model(), []
    for line in filter(None, (" ".join(part.split()) for part in re.split("#.*|[;\n]", text))):
        if line not in known:
            raise ValueError(f"`{line}` is no step. Tests/stories/steps has the kinds, and model.py the names.")
        if not known[line].is_possible(model):
            raise ValueError(f"`{line}` is not possible as step {model.now}. Add the steps that it needs before it.")
        known[line].advance(model)
        story.append(known[line])
    return story
