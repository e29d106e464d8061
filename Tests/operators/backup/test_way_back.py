"""An operator goes back to a backup on the host that has the data."""

import pytest

from operators.setup.hosts import Host


@pytest.fixture
def host(roost, port, tmp_path):
    host = Host(roost, tmp_path / "one", port, "127.0.0.1:1")
    yield host
    host.stop()


def test_setup_sets_the_data_aside_only_when_told(host, tmp_path):
    media = tmp_path / "media"
    host.setup("chat.example", "--proxy", "127.0.0.1", "--skip-checks", "--set=password-cost=4",
               f"--set=media-data={media}")
    host.post("/admin/v1/users", {"name": "early", "password": "correct horse"})
    host.ask("backup", tmp_path / "backups", "--pace", "100")
    host.post("/admin/v1/users", {"name": "later", "password": "correct horse"})
    media.mkdir(exist_ok=True)
    (media / "photo").write_text("of today")

    restore = ["--restore", "--skip-checks"]
    said = host.setup(*restore, code=1)
    assert "--set-aside" in said and "Roost runs" not in said
    assert "--set-aside" in host.ask("restore", tmp_path / "backups", code=1)
    assert "Stop it" in host.setup(*restore, "--set-aside", code=1)
    assert "later" in host.ask("user", "list")

    host.stop()
    for _ in range(2):
        assert "roost restore BACKUP" in host.setup(*restore, "--set-aside")
    [aside] = host.folder.glob("data.before-restore-*")
    assert [file.read_text() for file in media.glob("before-restore-*/photo")] == ["of today"]
    backup = {"origin": "11111111-2222-4333-8444-555555555555", "generation": 0, "backupAtMs": 1000}
    host.post("/admin/v1/restoration/begin", backup | {"create": {"expect": 1, "slots": 8}})
    assert "The restore is not complete" in host.setup("--skip-checks", code=1)

    host.stop()
    host.data.rename(tmp_path / "unfinished")
    host.setup(*restore)
    host.ask("restore", tmp_path / "backups", "--expect", "1")
    assert "Roost runs at" in host.setup("--skip-checks")
    users = host.ask("user", "list")
    assert "early" in users and "later" not in users

    host.stop()
    host.data.rename(tmp_path / "restored")
    aside.rename(host.data)
    host.setup("--skip-checks")
    assert "later" in host.ask("user", "list")


def test_setup_sets_data_without_a_ring_aside_after_a_first_try_without(host):
    host.setup("chat.example", "--proxy", "127.0.0.1", "--skip-checks", "--set=password-cost=4")
    host.stop()
    for name in "ring", "ring.copy":
        (host.data / name).unlink()
    host.setup("--restore", "--skip-checks")
    host.stop()
    assert "The data so far is in" in host.setup("--restore", "--set-aside", "--skip-checks")
