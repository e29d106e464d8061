"""The parts of the generator that need no node."""

import types

import pytest

from harness import build
from harness.operating import run

from . import message_checks, pairs, step
from .device import Device, Line
from .model import Model
from .shrinking import shrink

THREE = "sign_up ada europe; sign_up bob europe; sign_up cyd europe"
FIRST, SECOND = "page1x-4-ada-bob", "page1x-5-ada-bob"


def test_a_seed_always_gives_the_same_long_stories(roost):
    # Hypothesis parses all modules of its process, and this one has those of every test.
    command = build.ROOT / "Tests/tool", "stories", roost, "--list", "--seed", 1, "--count", 2
    printed = run(*command)
    first, second = map(step.read, printed.splitlines()[-2:])
    assert len(first) > 20 and first != second
    assert run(*command) == printed


@pytest.mark.parametrize(("text", "reason"), [("sign_up eve europe", "is no step"), ("restore europe", "not possible")])
def test_a_wrong_step_is_named(text, reason):
    with pytest.raises(ValueError, match=f"`{text}` .*{reason}"):
        step.read(text)


def test_a_story_shrinks_to_what_its_failure_needs():
    story = step.read(f"{THREE}; make_code bob; write ada bob; make_code bob; upgrade; use_code bob; delete bob")
    shrunk = shrink(story, lambda steps: "use_code" in step.write(steps))
    assert shrunk == step.read("sign_up bob europe; make_code bob; use_code bob")


def test_a_pair_needs_its_order_and_a_common_subject():
    assert pairs.of([("block", {"ada", "bob"}), ("move", {"cyd"}), ("delete", {"bob"})]) == {("block", "delete")}


@pytest.mark.parametrize(("mark", "bob", "cyd", "rule"), [
    ("✓✓", [FIRST, SECOND], [], None),
    ("✗", [SECOND], [], None),
    ("✓", [SECOND], [], "the sender of a message is told of its loss"),
    ("✓✓", [SECOND], [], "no tick of a message is false"),
    ("✓✓", [FIRST, SECOND, SECOND], [], "a message is shown once"),
    ("✓✓", [SECOND, FIRST], [], "messages are shown in order"),
    ("✓✓", [FIRST, SECOND], [FIRST], "only its readers get a message"),
])
def test_a_wrong_history_breaks_its_rule(mark, bob, cyd, rule):
    world = types.SimpleNamespace(model=Model(), devices={}, connected=lambda: world.devices.values())
    for each in step.read(f"{THREE}; write ada bob; write ada bob"):
        each.advance(world.model)
    for time, (name, texts) in enumerate({"ada": [FIRST, SECOND], "bob": bob, "cyd": cyd}.items(), 1):
        world.devices[time] = Device(world, name, time)
        world.devices[time].lines = [Line(number, text, mark) for number, text in enumerate(texts)]
    findings = [*message_checks.ticks(world), *message_checks.histories(world)]
    assert next((finding.rule for finding in findings), None) == rule
