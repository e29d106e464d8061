"""Opens the samples that have a browser's data. The browser finds everything in it, and talks with the terminals."""

import pytest

from . import releases
from .samples import opening

pytestmark = [
    pytest.mark.needs("chromium", "chromium-headless-shell", "libfaketime", "xz-utils"),
    pytest.mark.usefixtures("browser_packages", "own_network")]
SAMPLES = [sample for sample in releases.kept() if "browser" in opening.contents_of(sample)]


@pytest.mark.parametrize("sample", SAMPLES, ids=lambda sample: sample.name)
def test_the_data_opens_whole_and_keeps_working(roost, sample):
    opening.check(roost, sample, finalizes=sample != releases.UNFINALIZED)


@pytest.mark.long
def test_the_unfinalized_sample_can_be_finalized_too(roost):
    opening.check(roost, releases.UNFINALIZED)
