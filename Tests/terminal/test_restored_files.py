"""Messages that have come with a transfer or a backup, and their files."""

import hashlib

import pytest

from harness import build
from harness.waiting import wait_for
from operators.restoring.case import admin
from terminal.test_kept_files import Family, execute, find, leave, number_of

LINE = hashlib.sha256(b"line 0").hexdigest()[:16]


@pytest.fixture
def family(start_cluster, roost, tmp_path):
    with Family(roost, start_cluster(1, slots=8).nodes[0], tmp_path) as started:
        yield started


def test_a_member_supplies_the_file_of_a_restored_message(family):
    bob, plan = family.join("bob", "/storage 0"), family.file("plan")
    family.join("carol")
    alice = family.join("alice", "/group hens bob carol", f"/send {plan}")
    [copy] = family.keeps("carol", 1)
    bob.prints("] plan")
    leave(alice)
    leave(bob)
    family.expire("alice", copy)
    code = family.run("bob", "recovery", "new").splitlines()[0]
    family.run("bob-new", "recovery", "use", typed=code)
    bob = family.chat("bob-new", "/to hens", "/history", registers=False)
    assert family.save(bob, "plan") == plan.read_bytes()


def test_a_recovery_counts_the_files_that_were_lost_before_the_backup(family):
    bob = family.join("bob", "/storage 0")
    family.join("alice", "/to bob", f"/send {family.file('plan')}")
    bob.prints("] plan")
    leave(bob)
    family.expire("alice", *family.keeps("alice", 1))
    code = family.run("bob", "recovery", "new").splitlines()[0]
    assert "Files that were not in the backup: 1." in family.run("bob-new", "recovery", "use", typed=code)


def test_a_failed_download_gives_no_hope_if_nobody_is_asked(family):
    plan = family.file("plan")
    alice = family.join("alice", "/to alice", f"/send {plan}")
    [copy] = family.keeps("alice", 1)
    alice.enter("/free")
    family.keeps("alice", 0)
    family.expire("alice", copy)
    plan.unlink()
    alice.enter(f"/save {number_of(alice, 'plan')} {family.folder}")
    assert "Other devices" not in find(alice, "plan was not saved: (the servers no longer have .*)\n")


def test_a_deletion_counts_in_a_recovery_although_its_device_never_had_the_message(family):
    bob = family.join("bob")
    alice = family.join("alice", "/group hens bob", "Kept", "Regretted")
    bob.prints("Regretted")
    # A new device would get what still waits.
    wait_for("an empty mailbox", lambda: not admin(family.node, "queue?user=bob")["messages"])
    leave(bob)
    code = family.run("bob", "recovery", "new").splitlines()[0]
    bob = family.chat("bob", registers=False)
    second = family.link("bob-second", bob)
    leave(bob)
    alice.enter("Welcome")
    second.prints("Welcome")
    alice.enter(f"/delete #{find(alice, '#([0-9]+) .*Regretted')}", "Later")
    second.prints("Later")
    leave(second)
    # She would repeat the deletion for the next device.
    leave(alice)
    for word in "confirm", "save":
        family.run("bob-second", "recovery", word, typed=code)
    family.run("bob-new", "recovery", "use", typed=code)
    texts = {text for [text] in execute(family, "bob-new", "SELECT text FROM message")}
    assert {b"Kept", b"Later", b"Regretted"} - texts == {b"Regretted"}


def test_stored_deletions_without_a_message_count_in_a_recovery(family):
    alice = family.join("alice", "/to alice", "Regretted", "Spam", "Scam", "Kept")
    wait_for("their ids", lambda: execute(family, "alice", "SELECT count(hash) FROM message WHERE status") == [(4,)])
    leave(alice)
    samples = (build.ROOT / "Tests/released/records" / name for name in ("lasting-deletions", "admins-deletion"))
    inserts = [line for sample in samples for line in sample.read_text().splitlines()]
    for insert, text in zip(inserts, [b"Regretted", b"Spam", b"Scam"], strict=True):
        [place] = execute(family, "alice", insert.replace(";", " RETURNING target, conversation, author, time"))
        sql = "UPDATE message SET hash = ?, conversation = ?, author = ?, time = ? WHERE text = ?"
        execute(family, "alice", sql, *place, text)
    code = family.run("alice", "recovery", "new").splitlines()[0]
    family.run("alice-new", "recovery", "use", typed=code)
    assert execute(family, "alice-new", "SELECT text FROM message WHERE text IS NOT NULL") == [(b"Kept",)]


@pytest.mark.parametrize("name", [f"x'{'00' * 8}{LINE}'", "NULL"], ids=["swift", "browser"])
def test_a_line_of_the_first_release_comes_back_once(family, name):
    old = family.join("alice", "/to alice", "Early")
    old.prints("✓")
    leave(old)
    # Such a line has no payload, and perhaps no id.
    execute(family, "alice", f"UPDATE message SET hash = {name}")
    old = family.chat("alice", registers=False)
    new = family.link("alice-new", old)
    old.enter(find(old, r"(/copy-chats \d+)\n"))
    new.prints("* all your chats have arrived")
    [[giver]] = execute(family, "alice-new", "SELECT substr(name, 8) FROM setting WHERE name LIKE 'intake %'")
    new.enter(f"/copy-chats {giver}")
    wait_for("the way back", lambda: new.output.read_text().count("* all your chats have arrived") == 2)
    assert execute(family, "alice", "SELECT count(*) FROM message WHERE text = ?", b"Early") == [(1,)]
