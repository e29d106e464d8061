"""A loss leaves few traces in the cluster. The backups stay until somebody accepts that."""

import contextlib
import json
import shutil
import signal

import pytest

from harness import build, nodes
from harness.http_client import request
from harness.operating import admin_request, finish
from harness.waiting import wait_for
from operators.damage.servers import copy, data, eventually
from operators.restoring.case import upload

from .followed_site import Site
from .test_setbacks import causes, expect_hold_until_accepted, nightly, numbers, put_back_a_copy

FOLDERS = "media", "media-records"


@pytest.fixture
def site(roost, port):
    with Site(roost, port) as site:
        yield site


@contextlib.contextmanager
def stopped(site):
    site.node.kill(signal.SIGTERM)
    yield data(site.node)
    site.node.start()
    site.wait_until_ready()


def back_up_around_a_loss(site, kind):
    site.begin(1)
    nodes.register(site.node, "alice")
    nightly(site)
    admin_request(site.node, f"/admin/v1/losses/{kind}", {})
    nightly(site)
    assert numbers(site) == [1, 2]


@pytest.mark.parametrize("number", [1, 2])
def test_a_restore_keeps_a_loss_that_names_nothing(site, number):
    back_up_around_a_loss(site, "unchecked-backup")
    assert "until you accept it" in str(site.restore("--number", number).get("warnings"))
    site.wait_until_ready()
    assert causes(site) == ["uncheckedBackup"]
    expect_hold_until_accepted(site, "uncheckedBackup")


def test_a_deleted_record_accepts_no_loss(site):
    back_up_around_a_loss(site, "older-copy")
    with stopped(site) as folder:
        shutil.rmtree(folder / "damaged")
        for file in folder.glob("losses*"):
            file.unlink()
    expect_hold_until_accepted(site, "uncheckedBackup")


def test_an_accepted_loss_hides_no_older_copy(site):
    site.begin(1)
    put_back_a_copy(site, nightly, lambda site, keep: keep(site))
    with stopped(site) as folder:
        for name in "losses", "losses.copy":
            (folder / name).write_text("damaged")
    assert causes(site) == ["lostRecord"]
    eventually(site.ask, "losses", "accept", "--all")
    expect_hold_until_accepted(site, "olderCopy")


def test_what_lost_owners_may_have_undone_waits_for_an_operator(site):
    site.begin(2)
    nightly(site)
    site.nodes[1].kill(signal.SIGTERM)
    site.nodes = [site.node]
    eventually(site.ask, "forget", "n1", "--accept-loss", "--yes")
    wait_for("free names", lambda: "Accepted" in site.ask("losses").stdout and "lostOwners" not in causes(site), 0.2)
    assert "who must be disabled" in site.ask("losses").stdout
    expect_hold_until_accepted(site, "uncheckedChanges")


@pytest.mark.parametrize("is_older_copy", [False, True])
def test_a_file_that_vanishes_with_its_records_is_a_loss(site, is_older_copy):
    site.begin(1)
    token = nodes.register(site.node, "alice")
    deleted = upload(site.node, token, nodes.random_file(site.folder, 1000))
    nightly(site)
    assert request("DELETE", f"{site.node.url}/v1/media/{deleted}", token=token).status == 204
    with stopped(site) as folder:
        for name in FOLDERS:
            copy(folder / name, site.folder / name)
    lost = upload(site.node, token, nodes.random_file(site.folder, 2000))
    nightly(site)
    assert causes(site) == [] and numbers(site) == [2]
    with stopped(site) as folder:
        for name in FOLDERS:
            shutil.rmtree(folder / name)
            if is_older_copy:
                copy(site.folder / name, folder / name)
    nightly(site)
    assert 2 in numbers(site)
    wait_for("the loss", lambda: causes(site), 0.2)
    assert [each["lost"]["files"] for each in json.loads(site.ask("losses", "--json").stdout)["losses"]] == [[lost]]
    if is_older_copy:
        expect_hold_until_accepted(site, "damagedFile")
    else:
        assert site.restore("--number", 2)["files"] == 1
        assert causes(site) == []


def test_the_first_backup_after_a_restore_prunes_nothing_if_files_have_just_vanished(site):
    site.begin(1)
    upload(site.node, nodes.register(site.node, "alice"), nodes.random_file(site.folder, 1000))
    nightly(site)
    site.restore()
    site.wait_until_ready()
    site.node.freeze()
    for name in FOLDERS:
        shutil.rmtree(data(site.node) / name)
    site.node.process.send_signal(signal.SIGCONT)
    nightly(site)
    assert numbers(site) == [1, 2]
    assert wait_for("the loss", lambda: causes(site), 0.2) == ["damagedFile"]


@pytest.mark.parametrize("number", [2, 3])
def test_the_packs_of_a_missing_index_stay_during_a_loss(site, number):
    site.begin(1)
    for name in "alice", "bobby", "carol":
        nodes.register(site.node, name)
        site.ask("backup", *site.target, "--pace", 100, "--full")
    indexes = {file: file.read_bytes() for file in site.backups.glob(f"backup-00000{number}.*")}
    for file in indexes:
        file.unlink()
    site.ask("losses", "declare", "--yes")
    said = site.ask("backup", "prune", *site.target, code=2 if number == 3 else 1)
    assert "No older backup is deleted" in said.stderr
    nightly(site)
    assert numbers(site)[-1] == 4
    for file, content in indexes.items():
        file.write_bytes(content)
    site.restore("--number", number)
    assert len(site.users()) == number


def test_the_notes_of_the_sample_say_that_only_a_file_was_lost(site):
    site.target = [build.ROOT / "Tests/released/noted-loss-1"]
    assert "during an open loss" in finish(site.roost, "backup", "list", *site.target).stdout
    site.restore("--number", 1)
    assert site.users() == {"alice": "active"} and causes(site) == []


def test_a_node_without_a_cluster_cannot_tell_its_losses(site):
    site.start(1)
    assert "belongs to no cluster" in site.ask("losses", code=1).stderr
