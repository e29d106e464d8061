"""Many seeds, the scenarios, and all mutants."""

import pytest
from harness import build

from .running import check, computes, swift_target, swift_tests

pytestmark = [pytest.mark.optimized, computes]


@pytest.mark.parametrize("target", [
    swift_target("RoostSimulatorTests"),
    swift_target("RoostDeviceSimulatorTests"),
    swift_target("RoostRestoreSimulatorTests"),
])
def test_target(request, target):
    swift_tests(request, rf"{target}\.")


@pytest.mark.builds("roost-sim")
@pytest.mark.parametrize("arguments", [
    pytest.param("--seeds 1001..1010", id="clusters"),
    pytest.param("devices --seeds 11..300", id="encrypting-clients"),
    pytest.param("devices --cluster --seeds 1..3", id="encrypting-clients-in-clusters"),
    pytest.param("devices --cluster --seeds 53..53", id="a-sender-leaves-out-a-number"),
    pytest.param("--seeds 1011..1100", id="more-clusters", marks=pytest.mark.long),
    pytest.param("--regions --short --seeds 3..50", id="regions", marks=pytest.mark.long),
    pytest.param("--drains --short --seeds 1..50", id="drains", marks=pytest.mark.long),
    pytest.param("restores --seeds 6..100", id="restores", marks=pytest.mark.long),
    pytest.param("restores --regions --seeds 6..100", id="restored-regions", marks=pytest.mark.long),
    pytest.param("devices --seeds 301..1000", id="more-encrypting-clients", marks=pytest.mark.long),
    pytest.param("devices --cluster --seeds 4..10", id="more-encrypting-clients-in-clusters", marks=pytest.mark.long),
])
def test_no_violation(arguments):
    check(build.DIRECTORY / "roost-sim", *arguments.split())
