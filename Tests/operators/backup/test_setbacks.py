"""A cluster loses changes that its follower has saved, and goes on. A restore drops neither side in silence."""

import datetime
import json
import os
import re
import shutil
import signal

import pytest

from harness import build, nodes
from harness.operating import admin_request, finish
from harness.waiting import wait_for
from operators.damage.servers import copy, data, eventually
from operators.test_lost_accounts import create, join, waiting

from .followed_site import PASSWORD, Site

# Every later release must restore these targets. Never write them again.
SAMPLE = build.ROOT / "Tests/released/setback-1"
STAMPED_SAMPLE = build.ROOT / "Tests/released/stamps-1"
BEFORE = {"alice": "disabled", "bobby": "deleted"}
AFTER = dict.fromkeys(["alice", "bobby", "later"], "active")


@pytest.fixture
def site(roost, port):
    with Site(roost, port) as site:
        yield site


def save(site):
    site.follow()
    site.stop_following()


def begin(site, size=1):
    site.begin(size)
    for name in BEFORE:
        nodes.register(site.node, name)
    save(site)


def end_both(site, keep=save):
    site.ask("user", "disable", "alice")
    site.ask("user", "delete", "bobby", "--yes")
    keep(site)


def go_on(site):
    site.node.wait_until_ready()
    eventually(site.ask, "user", "add", "later", "--password", PASSWORD)


def cut_the_log(site):
    segment = max(data(site.node).glob("log/*.segment"))
    length = segment.stat().st_size
    end_both(site)
    site.node.kill()
    os.truncate(segment, length)
    site.node.start()
    go_on(site)
    wait_for("the loss", lambda: json.loads(site.ask("losses", "--json", code=None).stdout)["losses"], 0.2)


def put_back_a_copy(site, keep=save, change=end_both):
    site.node.kill(signal.SIGTERM)
    copy(data(site.node), site.folder / "older")
    site.node.start()
    site.wait_until_ready()
    change(site, keep)
    site.node.kill()
    shutil.rmtree(data(site.node))
    copy(site.folder / "older", data(site.node))
    site.node.start()
    go_on(site)


def nightly(site):
    return site.ask("backup", *site.target, "--pace", 100, "--keep", 1)


def causes(site):
    return [loss["cause"] for loss in json.loads(site.ask("losses", "--json").stdout)["losses"]]


def numbers(site):
    return sorted(int(file.stem[7:]) for file in site.backups.glob("*.index"))


def spoil(site, pattern):
    files = list(site.backups.glob(pattern))
    assert files
    for file in files:
        file.write_text("damaged")


def expect_hold_until_accepted(site, cause):
    before = numbers(site)
    for _ in range(2):
        nightly(site)
    assert re.fullmatch(cause, " ".join(causes(site))) and set(before) < set(numbers(site))
    wait_for("the status", lambda: "dataLost" in [each["kind"] for each in site.overview()["problems"]], 0.2)
    accept_and_back_up(site)
    assert causes(site) == [] and len(numbers(site)) == 1


def accept_and_back_up(site):
    eventually(site.ask, "losses", "accept", "--all")
    nightly(site)


def save_and_accept(site):
    save(site)
    eventually(site.ask, "losses", "accept", "--all")
    save(site)


def refusal(site, *options):
    """It comes before the command looks for a node."""
    return finish(site.roost, "restore", *site.target, "--data", site.folder / "none", *options, code=2).stderr


def expect_both_choices(site):
    newest = len(list(site.target[0].glob("*.index")))
    said = refusal(site)
    assert "--number 1 " in said and f"--number {newest} " in said and "gone back: alice, bobby." in said, said
    assert newest in site.restore("--number", 1)["otherNumbers"]
    assert site.users() == BEFORE
    site.start(1)
    closing = site.ask("restore", *site.target, "--expect", 1, "--number", newest).stdout.split("is restored")[1]
    assert "alice, bobby" in closing and "--number 1 " in closing
    assert site.users() == AFTER


@pytest.mark.parametrize(("lose", "then"), [
    (cut_the_log, save_and_accept),
    (cut_the_log, accept_and_back_up),
    pytest.param(cut_the_log, save, marks=pytest.mark.long),
    pytest.param(cut_the_log, nightly, marks=pytest.mark.long),
    pytest.param(put_back_a_copy, nightly, marks=pytest.mark.long),
])
def test_a_restore_stops_and_names_both_sides(site, lose, then):
    begin(site)
    lose(site)
    then(site)
    expect_both_choices(site)


def test_an_older_copy_is_a_loss_that_keeps_the_earlier_backup(site):
    begin(site)
    put_back_a_copy(site)
    save(site)
    nightly(site)
    assert causes(site) == ["olderCopy"]
    expect_both_choices(site)


def test_an_open_loss_keeps_the_changes_of_a_weekly_backup(site):
    begin(site)
    put_back_a_copy(site)
    # Only the second run has a backup to delete.
    for _ in range(2):
        site.ask("backup", *site.target, "--pace", 100, "--keep", 1, "--keep-weekly", 2)
    site.restore("--number", 1)
    assert site.users() == BEFORE


def test_a_run_finds_an_older_copy_without_a_follower(site):
    site.begin(1)
    for name in BEFORE:
        nodes.register(site.node, name)
    put_back_a_copy(site, nightly)
    assert "has lost data that backup 1" in nightly(site).stderr
    nightly(site)
    assert "gone back: alice, bobby." in refusal(site)
    assert "olderCopy" in site.ask("losses", "--json", code=None).stdout
    site.restore("--number", 1)
    assert site.users() == BEFORE


@pytest.mark.parametrize(("damaged", "cause"), [
    (None, "olderCopy"),
    ("backup-000002-*.pack", "olderCopy"),
    ("backup-000002.*", "uncheckedBackup"),
    # The comparison may find one of the lost records of the cluster itself.
    ("backup-000002.spare", "uncheckedBackup|olderCopy"),
    pytest.param("backup-000002.index", "olderCopy", marks=pytest.mark.long),
    pytest.param("backup-000001*", "olderCopy", marks=pytest.mark.long),
])
def test_a_copy_that_lacks_only_a_message_keeps_all_backups(site, damaged, cause):
    def write(site, keep):
        alice.send("bobby")
        wait_for("the message", lambda: waiting(bobby))
        keep(site)

    site.begin(1)
    alice, bobby = (join(site.node, name) for name in BEFORE)
    nightly(site)
    put_back_a_copy(site, lambda site: site.ask("backup", *site.target, "--pace", 100, "--keep", 2), write)
    # Another target has the same numbers, and later times.
    for _ in range(2):
        site.ask("backup", site.folder / "other", "--pace", 100)
    if damaged:
        spoil(site, damaged)
    assert "may lack data" in site.ask("backup", "prune", *site.target, "--number", 1, code=None).stderr
    assert numbers(site) == [1, 2]
    expect_hold_until_accepted(site, cause)


def test_damaged_backups_alone_are_no_loss(site):
    site.begin(1)
    nodes.register(site.node, "alice")
    nightly(site)
    for pattern in "*.pack", "*.spare", "backup-*":
        spoil(site, pattern)
        nightly(site)
        assert causes(site) == [] and len(numbers(site)) == 1


def test_a_restore_needs_a_choice_after_a_declared_copy_without_a_follower(site):
    site.begin(1)
    for name in BEFORE:
        nodes.register(site.node, name)
    put_back_a_copy(site, nightly)
    site.ask("losses", "declare", "--yes")
    spoil(site, "*.pack")
    accept_and_back_up(site)
    assert causes(site) == []
    assert "--number 1 " in (said := refusal(site)) and "add --partial" in said


def test_a_second_rewind_is_a_setback_without_the_record_of_losses(site):
    site.begin(1)
    for then in save, Site.stop_following:
        site.ask("losses", "declare", "--yes")
        eventually(site.ask, "losses", "accept", "--all")
        then(site)
    site.node.kill(signal.SIGTERM)
    for file in data(site.node).glob("losses*"):
        file.unlink()
    site.node.start()
    site.wait_until_ready()
    assert "has lost data that backup 1" in nightly(site).stderr


def test_the_stamps_of_the_sample_are_found(site):
    site.target = [STAMPED_SAMPLE]
    site.restore()
    site.wait_until_ready()
    cases = ({"place": 0, "atMs": 1798769928620}, True), ({"place": 2855025139}, True), ({"place": 0}, False)
    for stamp, is_stored in cases:
        assert json.loads(admin_request(site.node, "/admin/v1/backup/find-stamp", stamp))["isStored"] == is_stored


def test_a_stamp_of_the_second_sample_names_the_backup_before_it(site):
    site.target = [STAMPED_SAMPLE.with_name("stamps-2")]
    site.restore()
    site.wait_until_ready()
    found = admin_request(site.node, "/admin/v1/backup/find-stamp", {"place": 3403920406, "afterMs": 1798824891653})
    assert json.loads(found) == {"isStored": True, "atMs": 1798824892116, "isSamePlace": True}


def test_a_run_finds_a_copy_that_lacks_only_messages_of_a_group(site):
    def write(site, keep):
        # Each takes a round of its own. A restart may repeat one round on the copy too.
        for count in range(2, 8):
            alice.send(group)
            wait_for("the message", lambda count=count: len(waiting(alice)) == count)
        keep(site)

    site.begin(1)
    alice = join(site.node, "alice")
    group = create(alice)
    wait_for("the group's first event", lambda: waiting(alice))
    put_back_a_copy(site, nightly, write)
    # Without the note of the stamp, only the comparison can be sure.
    spoil(site, "*.spare")
    assert "has lost data that backup 1" in nightly(site).stderr


def test_an_operator_declares_an_older_copy(site):
    site.begin(1)
    site.ask("losses", "declare", "--yes")
    assert "olderCopy" in site.ask("losses", "--json", code=None).stdout
    assert json.loads(admin_request(site.node, "/admin/v1/backup/cluster"))["generation"] > 0


def test_a_run_that_cannot_compare_says_so_and_deletes_nothing(site):
    begin(site)
    end_both(site)
    max(site.backups.glob("*.piece")).write_bytes(b"damaged")
    # Until a restart, the node's journal shows that it has not gone back.
    site.node.kill()
    site.node.start()
    site.wait_until_ready()
    assert "cannot tell whether the cluster has lost changes" in nightly(site).stderr
    assert 1 in numbers(site)
    expect_hold_until_accepted(site, "uncheckedBackup")


@pytest.mark.long
def test_a_stale_survivor_is_a_setback(site):
    begin(site, 3)
    survivor, *others = site.nodes
    for name in BEFORE:
        wait_for("its copy", lambda name=name: name.encode() in max(data(survivor).glob("log/*.segment")).read_bytes())
    survivor.kill()
    site.nodes = others
    end_both(site)
    for node in others:
        node.kill()
    site.nodes = [survivor]
    survivor.start()
    eventually(site.ask, "forget", "n1", "n2", "--accept-loss", "--yes")
    go_on(site)
    save(site)
    expect_both_choices(site)


def test_the_sample_needs_a_choice_unless_the_time_is_before_its_second_backup(site):
    site.target = [SAMPLE]
    expect_both_choices(site)
    listed = json.loads(finish(site.roost, "backup", "list", SAMPLE, "--json").stdout)["result"]["backups"][1]
    assert (listed["numberBeforeLoss"], listed["goneBack"]) == (1, list(BEFORE))
    later = datetime.datetime.fromisoformat(listed["time"]) + datetime.timedelta(seconds=1)
    for options in ["--until", later.isoformat()], ["--without-changes"]:
        assert "--number 1 " in refusal(site, *options)
    assert "otherNumbers" not in site.restore("--until", listed["time"])
    assert site.users() == BEFORE


def test_a_rewind_shows_without_the_notes_too(site):
    shutil.copytree(SAMPLE, site.backups)
    (site.backups / "backup-000002.spare").unlink()
    assert "--number 1 " in refusal(site)
