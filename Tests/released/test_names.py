"""Fails if a command, setting, route, metric, frame or Swift declaration of an earlier release has gone away."""

import pytest

from harness import build

from . import releases
from .surfaces import listing

# ROOST_BIN cannot replace the build: the Swift declarations come from its modules.
pytestmark = pytest.mark.builds("roost")
NAMES = sorted({path.stem for folder in releases.kept() for path in folder.glob("*.txt")})


def recorded(name):
    paths = [path for folder in releases.kept() if (path := folder / f"{name}.txt").exists()]
    return [(path, line) for path in paths for line in path.read_text("utf-8").splitlines()]


@pytest.fixture(scope="module")
def lists(roost):
    return listing.take(build.DIRECTORY, {line.split()[1] for _, line in recorded("routes")})


@pytest.mark.parametrize("name", NAMES)
def test_all_entries_are_still_there(lists, name):
    gone = [f"{path.parent.name}/{path.name}: {line}" for path, line in recorded(name) if line not in lists[name]]
    assert not gone, "\n".join(["These entries of a release have gone away. Bring them back.", *gone])


def test_a_release_has_recorded_each_list(lists):
    assert [name for name in lists if not recorded(name)] == []
