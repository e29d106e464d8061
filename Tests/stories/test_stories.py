"""Stories with real nodes and terminals: written and seeded ones, and with --long fresh ones from STORIES_SEED."""

import os
import pathlib
import random
import subprocess

import pytest

from harness import build
from harness.waiting import PATIENCE

from . import step
from .search import Search

pytestmark = pytest.mark.needs("libfaketime")
WRITTEN = sorted(pathlib.Path(__file__).with_name("written").glob("*.txt"))
# A terminal has once stayed disconnected in this story, under a shifted clock. The cause is not known.
LONG = {"streams-keep-their-order"}
FRESH = 300


@pytest.mark.parametrize("path", [
    pytest.param(path, id=path.stem, marks=[pytest.mark.long] * (path.stem in LONG)) for path in WRITTEN])
def test_a_written_story_keeps_the_promises(roost, path):
    if failure := Search(roost, PATIENCE, shrinks=False).play(path.stem, step.read(path.read_text()), is_written=True):
        pytest.fail(failure, pytrace=False)


def test_seeded_stories_keep_the_promises(roost):
    # In this process, Hypothesis would also draw from the constants of every test.
    words = "stories", roost, "--seed", 1, "--count", 3, "--jobs", 1, "--patience", PATIENCE
    assert subprocess.run([build.ROOT / "Tests/tool", *map(str, words)]).returncode == 0


@pytest.mark.long
@pytest.mark.timeout(12 * 3600)
def test_fresh_stories_keep_the_promises_and_all_pairs_meet(roost):
    first = int(os.environ.get("STORIES_SEED") or random.randrange(10**6))
    search, reports = Search(roost), []

    def is_needed(seed):
        return seed < first + FRESH or search.pairs.unmet()

    for _, _, failure in search.play_fresh(filter(is_needed, range(first, first + 2 * FRESH))):
        reports.append(failure)
    print(f"STORIES_SEED={first}: {reports.count('')} of {len(reports)} stories have passed.\n{search.pairs}")
    if any(reports):
        pytest.fail("\n".join(filter(None, reports)), pytrace=False)
    assert not search.pairs.unmet()
