"""Opens what the nodes and the terminals of each release have written, finds everything in it, and goes on talking."""

import pytest

from . import releases
from .samples import opening

pytestmark = pytest.mark.needs("libfaketime", "xz-utils")


@pytest.mark.parametrize("sample", releases.kept(), ids=lambda sample: sample.name)
def test_the_data_opens_whole_and_keeps_working(roost, sample):
    opening.check(roost, sample, finalizes=sample != releases.UNFINALIZED, with_browser=False)
