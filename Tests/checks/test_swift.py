"""The Swift tests of each target."""

import pytest
from runner import subjects, swift

from .running import computes, swift_target, swift_tests

# These wait for sockets and disks.
SHELLS = {f"Roost{name}Tests" for name in "Transport Connection Client Storage Server S3 PushSender".split()}


@pytest.mark.parametrize("target", [
    swift_target(name, pytest.mark.xdist_group("shells") if name in SHELLS else computes)
    for name in swift.test_targets() if name not in subjects.OWN_PLACES])
def test_target(request, target):
    swift_tests(request, rf"{target}\.")
