"""A few seeds of each simulator: a draft is too slow for more. test_simulations.py goes on from these."""

import pytest
from harness import build

from .running import check

pytestmark = pytest.mark.builds("roost-sim")
SIMULATOR = build.DIRECTORY / "roost-sim"


@pytest.mark.parametrize("seed", [5, 17, 42])
def test_a_seed_gives_the_same_run_in_two_processes(seed):
    # Each process seeds its hash tables differently, so this finds results that depend on their order.
    first, second = (check(SIMULATOR, "--seed", seed).splitlines()[0] for _ in range(2))
    assert first and first == second


@pytest.mark.parametrize("arguments", [
    pytest.param("--regions --short --seeds 1..2", id="regions"),
    pytest.param("devices --seeds 1..10", id="encrypting-clients"),
    pytest.param("--cache 0 --short --seeds 2552..2552", id="a-reader-passes-a-missing-number"),
])
def test_no_violation(arguments):
    check(SIMULATOR, *arguments.split())
