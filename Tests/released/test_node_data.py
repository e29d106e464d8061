"""Opens what the nodes and the terminals of each release have written, finds everything in it, and goes on talking."""

import datetime

import pytest
from harness import regions

from . import releases
from .samples import opening
from .samples.regions import RegionsCopy
from .samples.stage import fixed_ports
from .samples.terminal import Terminal

pytestmark = pytest.mark.needs("libfaketime", "xz-utils")


@pytest.mark.parametrize("sample", releases.kept(), ids=lambda sample: sample.name)
def test_the_data_opens_whole_and_keeps_working(roost, sample):
    opening.check(roost, sample, finalizes=sample != releases.UNFINALIZED, with_browser=False)


def test_the_backlog_of_cluster_version_10_arrives(roost):
    sample = releases.HERE / "backlog-1"
    contents = opening.contents_of(sample)
    start = datetime.datetime.fromisoformat(contents["time"]) + opening.PAUSE
    with fixed_ports(), RegionsCopy(roost, sample, contents, start) as copy:
        copy.start_nodes()
        regions.wait_until_linked(copy.nodes)
        ada = Terminal(copy, "ada")
        ada.has(copy.group, "in the backlog")
        ada.quit()
        copy.talk("in a later release")
