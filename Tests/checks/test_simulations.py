"""Many seeds, the scenarios, and all mutants."""

import pytest
from harness import build

from .running import check, computes, swift_target, swift_tests

pytestmark = [pytest.mark.optimized, computes]


@pytest.mark.parametrize("target", [swift_target("RoostSimulatorTests"), swift_target("RoostDeviceSimulatorTests")])
def test_target(request, target):
    swift_tests(request, rf"{target}\.")


@pytest.mark.builds("roost-sim")
@pytest.mark.parametrize("arguments", [
    pytest.param("--seeds 1001..1100", id="clusters"),
    pytest.param("--regions --short --seeds 3..50", id="regions"),
    pytest.param("devices --seeds 11..1000", id="encrypting-clients"),
    pytest.param("devices --cluster --seeds 1..10", id="encrypting-clients-in-clusters"),
    pytest.param("devices --cluster --seeds 53..53", id="a-sender-leaves-out-a-number"),
])
def test_no_violation(arguments):
    check(build.DIRECTORY / "roost-sim", *arguments.split())
