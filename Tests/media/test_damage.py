"""Damages the stored files of real nodes."""

import json
import os
import shutil
import signal
import urllib.parse

import pytest

from harness.http_client import Refusal, request
from harness.memory_s3 import MemoryS3
from harness.nodes import MIB, Node, register
from harness.operating import admin_request, run
from harness.waiting import wait_for

from .stored import TUS, begin, flip, has_checked, lost_files, open_losses, overview, problems, start, upload

HARMS = [
    lambda path: flip(path, 5),
    lambda path: os.truncate(path, 500),
    lambda path: path.unlink(),
    lambda path: (path.unlink(), path.with_suffix(".info").unlink()),
]


def everywhere(cluster, count, length=1000):
    token = register(cluster[0], "alice")
    files = [upload(cluster[0], token, length) for _ in range(count)]
    wait_for("all copies", lambda: all(file.is_whole_at(node) for file in files for node in cluster))
    return files


def grow(roost, cluster):
    """Adds a second node."""
    (old,) = cluster.nodes
    port = urllib.parse.urlsplit(old.url).port
    new = Node(roost, cluster.folder, 1, port, f"127.0.0.1:{port + 1}", [])
    cluster.nodes.append(new)
    new.start()
    wait_for("the new node", lambda: len(overview(old)["nodes"]) == 2, 0.5)
    run(roost, "add", "n1", "--yes", "--data", old.folder / "data")
    new.wait_until_ready()
    return new


def test_a_running_node_fetches_what_is_damaged_or_removed(start_cluster):
    cluster = start_cluster(3).nodes
    first, second, _ = cluster
    files = everywhere(cluster, len(HARMS))
    wait_for("the first passes", lambda: has_checked(first), 0.5)
    for file, harm in zip(files, HARMS, strict=True):
        harm(file.path(first))
        assert file.get(first).status == 200
    wait_for("the repairs", lambda: all(file.is_whole_at(first) for file in files))
    assert [file.get(first).body for file in files] == [file.content for file in files]

    # In one step, because the node would refill the folder while it is being emptied.
    (second.folder / "data/media").rename(second.folder / "removed")
    wait_for("the folder", lambda: all(file.is_whole_at(second) for file in files))
    wait_for("a status without damage", lambda: not {"damagedFiles", "dataLost"} & set(problems(first)), 0.5)


def test_two_damaged_copies_make_a_whole_one_and_a_silent_owner_is_no_loss(start_cluster):
    cluster = start_cluster(3).nodes
    first, second, third = cluster
    mixed, waiting = everywhere(cluster, 2, MIB + 1000)
    for node in cluster:
        node.kill()
    mixed.flip(first)
    mixed.flip(second, MIB + 5)
    waiting.flip(first)
    waiting.flip(second)
    start(first, second)
    wait_for("the repair", lambda: mixed.is_whole_at(first) and mixed.is_whole_at(second))
    wait_for("the refusal", lambda: waiting.get(first).status == 503, 0.5)
    wait_for("the warning", lambda: "damagedFiles" in problems(first), 0.5)
    start(third)
    wait_for("the repair", lambda: waiting.is_whole_at(first) and waiting.is_whole_at(second))
    assert not lost_files(first)


def test_a_single_node_records_each_loss_once(roost, start_cluster):
    (node,) = start_cluster(1).nodes
    data = node.folder / "data"
    wait_for("a pass without files", lambda: has_checked(node), 0.5)
    *lost, whole = everywhere([node], len(HARMS) + 1)
    node.kill()
    for file, harm in zip(lost, HARMS, strict=True):
        harm(file.path(node))
    flip(whole.path(node).with_suffix(".info"), 20)
    damaged = lost[0].path(node).read_bytes()
    start(node)
    wait_for("the losses", lambda: lost_files(node) == {file.id for file in lost}, 0.5)
    wait_for("clear answers", lambda: {file.get(node).status for file in lost} == {404}, 0.5)
    assert whole.get(node).body == whole.content
    assert damaged in [path.read_bytes() for path in data.glob("damaged/*")]
    wait_for("the status", lambda: "dataLost" in problems(node), 0.5)

    recorded = [loss["id"] for loss in open_losses(node)]
    node.kill()
    start(node)
    wait_for("another pass", lambda: has_checked(node), 0.5)
    assert [loss["id"] for loss in open_losses(node)] == recorded
    assert lost[0].path(node).read_bytes() == damaged
    assert lost[1].begin(node).send(node).get(node).body == lost[1].content

    run(roost, "losses", "accept", "--all", "--data", data)
    wait_for("the deletion of what is left", lambda: len(list(data.glob("media/??/*"))) == 4)
    node.kill()
    start(node)
    wait_for("another pass", lambda: has_checked(node), 0.5)
    assert not open_losses(node) and lost[1].get(node).body == lost[1].content


def test_files_that_vanish_with_both_records_are_a_loss_each_time(roost, start_cluster):
    (node,) = start_cluster(1).nodes
    data, token = node.folder / "data", register(node, "alice")
    for is_running in False, True:
        file = upload(node, token)
        node.freeze() if is_running else node.kill()
        for folder in list(data.glob("media*/??")):
            shutil.rmtree(folder)
        node.process.send_signal(signal.SIGCONT) if is_running else start(node)
        assert wait_for("the loss", lambda: lost_files(node), 0.5) == {file.id}
        run(roost, "losses", "accept", "--all", "--data", data)
        wait_for("an empty list", lambda: not any((data / "file-list").read_bytes()))
        assert file.get(node).status == 404


def test_the_list_of_losses_is_not_complete_while_a_file_is_in_repair(start_cluster):
    cluster = start_cluster(2, slots=8).nodes
    first, second = cluster
    (file,) = everywhere(cluster, 1)
    # While this folder is a file, the node cannot fetch a file again.
    obstacle = second.folder / "data/media/copies"
    shutil.rmtree(obstacle, ignore_errors=True)
    obstacle.touch()
    file.path(second).unlink()
    wait_for("the warning", lambda: "damagedFiles" in problems(first), 0.5)
    for node in cluster:
        answer = json.loads(admin_request(node, "/admin/v1/losses"))
        assert (answer["isComplete"], answer["repairing"]) == (False, ["n1"])
    obstacle.unlink()
    wait_for("the repair", lambda: json.loads(admin_request(first, "/admin/v1/losses"))["isComplete"], 0.5)
    assert file.is_whole_at(second)


def test_a_backup_names_the_files_whose_records_wait_for_a_repair(roost, start_cluster, tmp_path):
    cluster = start_cluster(3, slots=8).nodes
    first, second, third = cluster
    *waiting, _ = everywhere(cluster, 4)

    def lacking():
        output = run(roost, "backup", tmp_path / "backups", "--pace", 100, "--json", "--data", first.folder / "data")
        result = json.loads(output.splitlines()[-1])["result"]
        return set(result.get("lacks", {}).get("files", []))

    for node in first, second:
        listed = node.folder / "data/file-list"
        for file in waiting:
            row = bytes.fromhex(file.path(node).name)
            wait_for("the row", lambda row=row, listed=listed: listed.exists() and row in listed.read_bytes())
    for node in cluster:
        node.kill()
    for node in first, second:
        for file in waiting:
            for path in list(node.folder.glob(f"data/media*/??/{file.path(node).name}*")):
                path.unlink()
    start(first, second)
    assert lacking() == {file.id for file in waiting}
    start(third)
    wait_for("the repairs", lambda: all(file.is_whole_at(node) for file in waiting for node in cluster))
    wait_for("a status without damage", lambda: "damagedFiles" not in problems(first), 0.5)
    assert not lacking()


def test_the_status_names_a_file_that_cannot_be_opened(start_cluster):
    (node,) = start_cluster(1).nodes
    (file,) = everywhere([node], 1)
    node.kill()
    file.path(node).unlink()
    file.path(node).symlink_to(file.path(node).name)
    start(node)
    wait_for("the warning", lambda: problems(node).get("unreadable") == "warning", 0.5)
    wait_for("the headline", lambda: "Too many levels of symbolic links" in overview(node)["headline"], 0.5)
    assert not has_checked(node) and not open_losses(node)


def test_a_crash_before_the_last_step_of_an_upload_is_no_loss(start_cluster):
    (node,) = start_cluster(1).nodes
    (file,) = everywhere([node], 1)
    node.kill()
    (terms,) = node.folder.glob("data/media/uploads/*")
    file.path(node).rename(f"{terms}.part")
    start(node)
    request("DELETE", node.url + file.upload, token=file.token, headers=TUS)
    assert file.get(node).body == file.content
    wait_for("a pass", lambda: has_checked(node), 0.5)
    assert not open_losses(node) and "damagedFiles" not in problems(node)


def test_a_failed_last_step_of_an_upload_leaves_no_record(start_cluster):
    (node,) = start_cluster(1).nodes
    file = begin(node, register(node, "alice"))
    # No file can be renamed to a folder.
    file.path(node).mkdir(parents=True)
    with pytest.raises(Refusal):
        file.send(node)
    assert not list(node.folder.glob("data/media*/??/*.info"))


def test_a_missing_object_is_a_loss_and_the_status_names_what_is_not_read(start_cluster, tmp_path):
    with MemoryS3(tmp_path) as s3:
        (node,) = start_cluster(1, s3.node_options).nodes
        lost, unrecorded, whole = everywhere([node], 3)
        wait_for("the objects", lambda: len(s3.objects) == 3)
        wait_for("a pass", lambda: has_checked(node), 0.5)
        assert overview(node)["nodes"][0]["figures"]["hasBucket"]
        node.kill()
        for file in lost, whole:
            file.path(node).unlink()
        for path in list(node.folder.glob(f"data/media*/??/{unrecorded.path(node).name}*")):
            path.unlink()
        del s3.objects[next(key for key in s3.objects if key.endswith(lost.path(node).name))]
        start(node)
        wait_for("the losses", lambda: lost_files(node) == {lost.id, unrecorded.id}, 0.5)
        assert whole.get(node).body == whole.content


def test_a_leaving_node_reads_the_copies_that_stay(roost, start_cluster):
    cluster = start_cluster(2, slots=8).nodes
    stays, leaves = cluster
    files = everywhere(cluster, 3)
    wait_for("the first passes", lambda: has_checked(stays), 0.5)
    for file, damaged in zip(files, [[stays], [leaves], cluster], strict=True):
        for node in damaged:
            file.flip(node)
    run(roost, "remove", "n1", "--yes", "--data", stays.folder / "data")
    wait_for("the end of the removed node", lambda: leaves.process.poll() == 0)
    assert files[0].is_whole_at(stays) and files[1].is_whole_at(stays)
    wait_for("the loss", lambda: lost_files(stays) == {files[2].id}, 0.5)


def test_a_node_that_has_missed_a_deletion_can_leave(roost, start_cluster):
    cluster = start_cluster(1, slots=8)
    (old,) = cluster.nodes
    deleted, kept = everywhere([old], 2)
    new = grow(roost, cluster)
    wait_for("the copies", lambda: deleted.is_whole_at(new) and kept.is_whole_at(new))
    # While this folder is a file, the new node cannot fetch a file again. So the old one stays.
    obstacle = new.folder / "data/media/copies"
    obstacle.rmdir()
    obstacle.touch()
    deleted.path(new).unlink()
    run(roost, "remove", "n0", "--yes", "--data", new.folder / "data")
    wait_for("the handoff", lambda: "waiting for other nodes to copy files" in (old.folder / "log").read_text())
    assert deleted.is_whole_at(old)
    request("DELETE", f"{new.url}/v1/media/{deleted.id}", token=deleted.token).ok()
    wait_for("the end of the removed node", lambda: old.process.poll() == 0)
    assert kept.is_whole_at(new) and deleted.get(new).status == 404 and not lost_files(new)


def test_the_only_copy_is_damaged_and_its_node_can_still_leave(roost, start_cluster):
    cluster = start_cluster(1, slots=8)
    (old,) = cluster.nodes
    lost, whole = everywhere([old], 2)
    wait_for("the first pass", lambda: has_checked(old), 0.5)
    lost.flip(old)
    new = grow(roost, cluster)
    run(roost, "remove", "n0", "--yes", "--data", new.folder / "data")
    wait_for("the end of the removed node", lambda: old.process.poll() == 0)
    assert whole.is_whole_at(new) and lost_files(new) == {lost.id}
    assert lost.get(new).status == 404


def test_a_node_stays_while_it_cannot_open_the_only_copy(roost, start_cluster):
    cluster = start_cluster(1, slots=8)
    (old,) = cluster.nodes
    (file,) = everywhere([old], 1)
    old.kill()
    aside = file.path(old).rename(old.folder / "aside")
    file.path(old).symlink_to(file.path(old).name)
    start(old)
    new = grow(roost, cluster)
    run(roost, "remove", "n0", "--yes", "--data", new.folder / "data")
    wait_for("the handoff", lambda: "waiting for other nodes to copy files" in (old.folder / "log").read_text())
    aside.replace(file.path(old))
    wait_for("the end of the removed node", lambda: old.process.poll() == 0)
    assert file.is_whole_at(new)
