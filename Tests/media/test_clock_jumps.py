"""Lets the clocks of real nodes jump two years ahead."""

import datetime
import json
import signal

import pytest

from harness.http_client import request
from harness.nodes import register
from harness.operating import admin_request, finish
from harness.waiting import wait_for
from operators.damage.servers import eventually
from released.samples.clock import Clock

from .stored import TUS, begin, has_checked, lost_files, problems, start, upload

pytestmark = pytest.mark.needs("libfaketime")


def ahead(folder):
    return Clock(datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=730), folder).command()


def restart(cluster, clock):
    for node in cluster:
        node.kill()
        node.command = clock + node.command[node.command.index("node") - 1:]
    start(*cluster)


def invite(node):
    return json.loads(admin_request(node, "/admin/v1/invitations", {}))["id"]


@pytest.mark.parametrize("size", [1, 2])
def test_a_start_with_a_wrong_clock_deletes_nothing(roost, start_cluster, tmp_path, size):
    cluster = start_cluster(size).nodes
    node = cluster[0]
    token = register(node, "alice")
    file, unfinished, invitation = upload(node, token), begin(node, token), invite(node)
    restart(cluster, ahead(tmp_path))
    # These requests would delete what has expired.
    invite(node)
    assert file.get(node).body == file.content
    # The nodes cannot tell this from a long stop, which fails no check.
    wait_for("the notice", lambda: problems(node).get("clockJump") == "notice", 0.5)
    check = [roost, "status", "--check", "--data", node.folder / "data"]
    # A slow node or disk fails it for a moment.
    assert "730 days later than expected" in eventually(finish, *check).stdout

    restart(cluster, [])
    assert "clockJump" not in problems(node)
    assert file.get(node).body == file.content
    request("HEAD", node.url + unfinished.upload, token=token, headers=TUS).ok()
    assert invitation in admin_request(node, "/admin/v1/invitations")


def test_a_start_with_a_clock_that_another_node_contradicts_is_a_warning(start_cluster, tmp_path):
    cluster = start_cluster(2).nodes
    clock = Clock(datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=3), tmp_path).command()
    restart(cluster[1:], clock)
    for node in cluster:
        wait_for("the warning", lambda node=node: problems(node).get("clockJump") == "warning", 0.5)


def test_a_running_node_waits_and_then_catches_up(start_cluster, tmp_path):
    (node,) = start_cluster(1).nodes
    file = upload(node, register(node, "alice"))
    offset = tmp_path / "offset"
    offset.write_text("+0")
    clock = [word for word in ahead(tmp_path) if not word.startswith("FAKETIME=")]
    restart([node], [*clock, f"FAKETIME_TIMESTAMP_FILE={offset}", "FAKETIME_NO_CACHE=1"])
    (tmp_path / "next").write_text("+730d")
    (tmp_path / "next").replace(offset)
    wait_for("the warning", lambda: problems(node).get("clockJump") == "warning", 0.5)
    assert file.get(node).body == file.content
    node.kill(signal.SIGTERM)
    start(node)
    assert problems(node)["clockJump"] == "warning", "a restart does not hide what the node has seen"

    node.kill(signal.SIGTERM)
    node.command += ["--clock-jump-wait-seconds", "5"]
    start(node)
    wait_for("the end of the wait", lambda: "clockJump" not in problems(node), 0.5)
    assert file.get(node).status == 404
    node.kill(signal.SIGTERM)
    start(node)
    wait_for("the deletion", lambda: not file.path(node).exists())
    assert "dataLost" not in problems(node)


def test_a_picture_outlasts_a_stop_that_is_longer_than_its_hold(roost, start_cluster, tmp_path):
    (node,) = start_cluster(1).nodes
    alice, bob = register(node, "alice"), register(node, "bob")
    replaced, shown, removed = [upload(node, token) for token in (alice, alice, bob)]
    for file in replaced, shown, removed:
        request("PATCH", node.url + "/v1/me", {"avatar": file.id}, token=file.token).ok()
    node.kill()
    removed.path(node).unlink()
    node.command += ["--clock-jump-wait-seconds", "0"]
    clock = ahead(tmp_path)
    restart([node], clock)
    backup = finish(*clock, roost, "backup", tmp_path / "backups", "--data", node.folder / "data", code=None)
    assert ", 1 file." in backup.stdout, backup.stdout + backup.stderr
    wait_for("the picture", lambda: shown.get(node).body == shown.content, 0.5)
    wait_for("the loss", lambda: lost_files(node) == {removed.id}, 0.5)
    wait_for("the deletion", lambda: not replaced.path(node).exists())


def test_pictures_without_records_are_rebuilt_or_lost_after_a_long_stop_unless_replaced(start_cluster, tmp_path):
    (node,) = start_cluster(1).nodes
    alice, bob, carol = [register(node, name) for name in ("alice", "bob", "carol")]
    files = [upload(node, token) for token in (alice, alice, bob, bob, carol)]
    replaced, shown, replaced_and_removed, removed, put_back = files
    for file in files:
        request("PATCH", node.url + "/v1/me", {"avatar": file.id}, token=file.token).ok()

    def remove(file, ending):
        for path in list(node.folder.glob(f"data/media*/??/{file.path(node).name}{ending}")):
            path.unlink()

    node.kill(signal.SIGTERM)
    remove(put_back, "*")
    start(node)
    wait_for("the first loss", lambda: lost_files(node) == {put_back.id} and put_back.get(node).status == 404, 0.5)
    node.kill(signal.SIGTERM)
    put_back.path(node).write_bytes(put_back.content)
    for file, ending in (replaced, ".info"), (shown, ".info"), (replaced_and_removed, "*"), (removed, "*"):
        remove(file, ending)
    node.command += ["--clock-jump-wait-seconds", "0"]
    restart([node], ahead(tmp_path))
    wait_for("the repairs", lambda: has_checked(node) and "damagedFiles" not in problems(node), 0.5)
    wait_for("the second loss", lambda: lost_files(node) - {put_back.id}, 0.5)
    assert lost_files(node) == {put_back.id, removed.id}
    wait_for("the pictures", lambda: all(file.get(node).body == file.content for file in (shown, put_back)), 0.5)
    wait_for("the deletion", lambda: not replaced.path(node).exists())
    wait_for("the holders", lambda: "bob,bob/avatar" in (node.folder / "log").read_text())
