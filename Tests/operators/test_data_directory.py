"""Checks what a single node keeps in its data directory, and what it removes."""

import datetime
import re
import signal
import subprocess

import pytest

from harness.http_client import request
from harness.nodes import register
from harness.operating import finish, run
from harness.waiting import wait_for
from released.samples.clock import Clock


def test_a_node_survives_a_flipped_bit_in_each_control_file(start_cluster):
    node = start_cluster(1).nodes[0]
    token = register(node, "alice")
    node.kill()
    for name in ("ring", "identity", "address"):
        path = node.folder / "data" / name
        content = bytearray(path.read_bytes())
        content[-1] ^= 1
        path.write_bytes(content)
    node.start()
    node.wait_until_ready()
    request("GET", node.url + "/v1/users/alice", token=token).ok()


def test_a_member_keeps_its_name(roost, start_cluster):
    node = start_cluster(1).nodes[0]
    node.kill()
    node.command[node.command.index("--name") + 1] = "newname"
    node.start()
    node.wait_until_ready()
    status = finish(roost, "status", "--data", node.folder / "data", code=None).stdout
    assert "n0" in status and "no majority" not in status and "newname" not in status, status
    wait_for("the warning", lambda: "cannot be renamed" in (node.folder / "log").read_text())


def test_a_single_node_that_has_lost_both_rings_keeps_its_data(roost, start_cluster, tmp_path):
    node = start_cluster(1).nodes[0]
    data = ["--data", node.folder / "data"]
    token = register(node, "alice")
    run(roost, "backup", tmp_path / "backups", *data)
    later = register(node, "bob")
    node.kill()
    rings = [node.folder / "data" / name for name in ("ring", "ring.copy")]
    for path in rings:
        path.write_bytes(b"damaged")
    assert "delete ring and ring.copy" in run(*node.command, code=3)
    for path in rings:
        path.unlink()
    node.start()
    node.wait_until_ready("/livez")
    for text in run(roost, "status", "--check", *data, code=2), run(roost, "status", *data):
        assert "ring.copy are missing on n0, which has data" in text and "keep the data with `roost init`" in text
    assert "HAS_DATA" in run(roost, "restore", tmp_path / "backups", "--expect", 1, *data, code=1)

    run(roost, "init", "--slots", 64, *data)
    node.kill()
    node.start()
    node.wait_until_ready()
    for each in token, later:
        request("GET", node.url + "/v1/me", token=each).ok()


@pytest.mark.parametrize("byte", [b"\x00", b"\x11", b"\xe1"])
def test_a_start_replaces_a_damaged_admin_token(roost, start_cluster, byte):
    node = start_cluster(1).nodes[0]
    node.kill()
    path = node.folder / "data/admin-token"
    path.write_bytes(byte + path.read_bytes()[1:])
    node.start()
    node.wait_until_ready()
    assert "serving" in run(roost, "status", "--data", node.folder / "data")
    assert "admin-token is damaged" in (node.folder / "log").read_text()


def test_the_status_says_when_the_log_was_read(roost, start_cluster):
    node = start_cluster(1).nodes[0]
    status = [roost, "status", "--data", node.folder / "data"]
    wait_for("the first pass", lambda: "logCheckedAtMs" in run(*status, "--json"), pause=0.5)
    wait_for("its age", lambda: re.search(r"Read in full on n0.*the log (just now|\d.* ago)", run(*status)), pause=0.5)


def test_the_status_names_a_segment_that_cannot_be_opened(roost, start_cluster):
    node = start_cluster(1).nodes[0]
    data = ["--data", node.folder / "data"]
    [segment] = node.folder.glob("data/log/*.segment")
    aside, obstacle = node.folder / "aside", node.folder / "obstacle"
    aside.hardlink_to(segment)
    # Rights do not stop root, but a link to itself does.
    obstacle.symlink_to(segment.name)
    obstacle.replace(segment)
    wait_for("the warning", lambda: "n0 cannot read a part of its data" in run(roost, "status", *data), pause=0.5)
    for text in run(roost, "status", "--check", *data, code=1), run(roost, "status", *data):
        assert f"n0 cannot read a part of its data (open {segment}: Too many levels of symbolic links)" in text
    assert "More may be lost: n0 cannot read" in run(roost, "losses", *data)
    aside.replace(segment)
    wait_for("its end", lambda: not finish(roost, "status", "--check", *data, code=None).returncode, pause=0.5)


@pytest.mark.needs("libfaketime")
def test_a_deleted_address_leaves_the_log_after_a_week(roost, start_cluster):
    node = start_cluster(1).nodes[0]
    data = node.folder / "data"
    tokens = [register(node, f"user{number}") for number in range(2)]
    node.kill(signal.SIGTERM)
    node.start()
    node.wait_until_ready()
    secret = "q7zk4xw9vj2m"
    request("PUT", node.url + "/v1/me/email", {"email": f"{secret}@example.org"}, token=tokens[0]).ok()
    subprocess.run([roost, "user", "delete", "user0", "--yes", "--data", data], check=True)
    node.kill(signal.SIGTERM)
    segments = list(data.glob("log/*.segment"))
    assert any(secret.encode() in path.read_bytes() for path in segments)

    later = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=7)
    node.command[:0] = Clock(later, node.folder).command()
    node.start()
    node.wait_until_ready()
    wait_for("the old segments are gone", lambda: not any(path.exists() for path in segments))
    request("GET", node.url + "/v1/users/user1", token=tokens[1]).ok()
    node.kill(signal.SIGTERM)
    assert not any(secret.encode() in path.read_bytes() for path in data.glob("log/*.segment"))
