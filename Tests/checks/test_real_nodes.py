"""Each file of Tests/ClusterTests, and the nemesis."""

import re

import pytest
from harness import build
from runner import needs, swift

from .running import check, swift_tests

NEMESIS = build.DIRECTORY / "roost-nemesis"


def suite(path):
    # The nemesis has no trait, because it runs for all users. It makes more kinds of faults for root.
    for_root = ["iproute2", "libfaketime"] if path.stem == "NemesisTests" and needs.IS_ROOT else []
    return pytest.param(path.stem, marks=[
        pytest.mark.swift("ClusterTests", path), pytest.mark.xdist_group(path.stem),
        pytest.mark.needs(*swift.needs_in(path.read_text()), *for_root)])


@pytest.mark.builds("roost-nemesis")
@pytest.mark.needs("root", "iproute2", "vde-switch", "vde-wirefilter")
def test_regions_under_faults(roost):
    check(NEMESIS, "--regions", "--roost", roost)


@pytest.mark.builds("ClusterTests")
@pytest.mark.parametrize("name", [suite(path) for path in swift.targets()["ClusterTests"].files_with_tests()])
def test_suite(request, roost, name):
    swift_tests(request, rf"ClusterTests\..*\)/{re.escape(name)}\.swift:")


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.builds("roost-nemesis")
class TestLongFaults:
    """Their figures are the purpose of these runs, so they show them."""

    @pytest.mark.needs("iproute2", "libfaketime")
    def test_nodes(self, roost, record_property):
        output = check(NEMESIS, "--long", "--roost", roost, "--json", build.REPORTS / "nemesis.json")
        record_property("report", output[output.find("\nlong form") + 1:])

    @pytest.mark.needs("root", "iproute2", "vde-switch", "vde-wirefilter")
    def test_regions(self, roost, record_property):
        output = check(NEMESIS, "--regions", "--long", "--roost", roost)
        record_property("report", output[output.find("\nthree regions") + 1:])
