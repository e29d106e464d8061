import pytest
from harness.operating import run

from . import scratch


@pytest.mark.needs("root")
def test_a_disk_that_a_test_has_left_is_unmounted_and_not_emptied(tmp_path):
    (tmp_path / "egg").touch()
    with scratch.folder() as top:
        (top / "tmp/small disk").mkdir()
        run("mount", "--bind", tmp_path, top / "tmp/small disk")
    assert not top.exists()
    assert (tmp_path / "egg").exists()
