"""The chat keeps the files that it gets, gives them to others, and says what it would lose."""

import base64
import contextlib
import json
import os
import re
import sqlite3
import subprocess

import pytest

from harness import build, nodes, people
from harness.http_client import request
from harness.operating import finish
from harness.waiting import PATIENCE, wait_for

PASSWORD = "correct horse"
SAMPLE = build.ROOT / "Tests/released/records/kept-files"


class Family(contextlib.ExitStack):
    """A device is named after its user, and perhaps a word behind a dash."""

    def __init__(self, roost, node, folder):
        super().__init__()
        self.roost, self.node, self.folder = roost, node, folder

    def chat(self, device, *lines, registers=True):
        (self.folder / device).mkdir(exist_ok=True)
        name = device.split("-")[0]
        chat = self.enter_context(people.Chat(self.roost, self.folder / device, name, self.node, registers))
        chat.enter(*lines)
        return chat

    def join(self, device, *lines):
        chat = self.chat(device, *lines)
        chat.prints("connected to")
        if any(line.startswith("/storage") for line in lines):
            chat.prints("copies on this device")
        return chat

    def link(self, device, old, *lines):
        new = self.chat(device, registers=False)
        old.enter(find(new, "(/add-device .*)\n"))
        new.prints("this device is linked")
        new.enter(*lines, "/status")
        return new

    def run(self, device, *words, typed=""):
        name = device.split("-")[0]
        variables = {**os.environ, "XDG_STATE_HOME": str(self.folder / device / name), "ROOST_PASSWORD": PASSWORD}
        result = finish(self.roost, *words, "--user", name, "--node", self.node.url, env=variables, input=typed)
        return result.stdout + result.stderr

    def file(self, name, size=5000):
        return nodes.random_file(self.folder, size).rename(self.folder / name)

    def copies(self, device):
        return sorted(path for path in (self.folder / device).glob("*/roost/*/files/*") if path.name[0] != ".")

    def keeps(self, device, count):
        wait_for(f"{count} copies on {device}", lambda: len(self.copies(device)) == count)
        return self.copies(device)

    def expire(self, uploader, *copies):
        token = request("POST", f"{self.node.url}/v1/sessions", {"name": uploader, "password": PASSWORD}).ok().json()
        for copy in copies:
            request("DELETE", f"{self.node.url}/v1/media/{copy.name}", token=token["token"]).ok()
            wait_for("the end of the file", lambda name=copy.name: not nodes.copies([self.node], name))

    def save(self, chat, name):
        """Returns the bytes."""
        target = self.folder / f"saved-{len(list(self.folder.iterdir()))}"
        chat.enter(f"/save {number_of(chat, name)} {target}")
        chat.prints(f"is saved as {target}")
        return target.read_bytes()


def find(chat, pattern):
    return wait_for(pattern, lambda: re.search(pattern, chat.output.read_text()))[1]


def number_of(chat, name):
    return find(chat, rf"\[(\d+)\] {name}")


def leave(chat):
    chat.process.stdin.close()
    assert chat.process.wait() == 0


@pytest.fixture
def family(start_cluster, roost, tmp_path):
    with Family(roost, start_cluster(1, ["--media-backup-mib", "1"], slots=8).nodes[0], tmp_path) as started:
        yield started


def test_a_copy_opens_without_the_nodes_and_goes_with_its_message(family):
    bob, plan = family.join("bob"), family.file("plan", 1_200_000)
    family.run("robot", "listen", "--count", 0, "--register")
    alice = family.join("alice", "/to robot", f"/send {family.file('other')}", "/to bob", f"/send {plan}")
    [copy] = family.keeps("bob", 1)
    assert plan.read_bytes()[:32] not in copy.read_bytes()
    family.run("robot", "listen", "--count", 1)
    assert not family.copies("robot")

    alice.enter(f"/send {family.file('regret')}")
    family.keeps("bob", 2)
    alice.enter(f"/delete #{number_of(alice, 'regret')}", "/disappear 1h", f"/send {family.file('brief')}")
    bob.prints("] brief")
    assert family.keeps("bob", 1) == [copy]
    family.keeps("alice", 2)
    alice.enter("/logout")
    alice.prints("This device has 2 files")
    family.keeps("alice", 0)

    family.node.kill()
    leave(bob)
    bob = family.chat("bob", "/to alice", "/history", registers=False)
    assert family.save(bob, "plan") == plan.read_bytes()


def test_the_person_sees_sets_and_frees_the_room(family):
    bob = family.join("bob", "/storage 8K", "/to alice")
    bob.prints("0 files, 0 B of 8.0 KiB")
    alice = family.join("alice", "/to bob", f"/send {family.file('first')}")
    first = family.keeps("bob", 1)
    alice.enter(f"/send {family.file('second')}")
    bob.prints("no room for more files")
    bob.enter("/storage")
    bob.prints("alice: 1 file, 5.0 KiB\n* files without a copy so far: 1")
    bob.enter("/storage 1M")
    family.keeps("bob", 2)
    bob.enter("/free")
    bob.prints("may be the last copies")
    family.keeps("bob", 0)

    leave(bob)
    bob = family.chat("bob", registers=False)
    alice.enter(f"/send {family.file('third')}")
    assert family.keeps("bob", 1) != first
    bob.enter("/storage")
    bob.prints("1 file, 5.0 KiB of 1.0 MiB")


@pytest.mark.parametrize("presence", ["everyone", "nobody"])
def test_a_member_supplies_what_the_sender_has_lost(family, presence):
    bob, carol = family.join("bob", "/storage 0"), family.join("carol")
    token = request("POST", f"{family.node.url}/v1/sessions", {"name": "carol", "password": PASSWORD}).ok().json()
    request("PATCH", f"{family.node.url}/v1/me", {"privacy": {"presence": presence}}, token=token["token"]).ok()
    plan = family.file("plan")
    content = plan.read_bytes()
    family.join("alice", "/storage 0", "/group hens bob carol", f"/send {plan}", "/admins-only on")
    [copy] = family.keeps("carol", 1)
    bob.prints("Only admins can write")
    family.expire("alice", copy)
    plan.unlink()
    plant(family, "bob", copy, "asked")
    plant(family, "carol", copy, "given")
    bob.enter(f"/save {number_of(bob, 'plan')} {family.folder}")
    bob.prints("alice no longer has it. Other devices of this conversation are asked")
    if presence == "nobody":
        # It would be stored before this arrives.
        bob.enter("/react 👍")
        carol.prints("👍 bob")
        wait_for("the end of the chore", lambda: "supply ~" not in settings(family, "carol"))
        assert not nodes.copies([family.node], copy.name)
    else:
        wait_for("the upload", lambda: nodes.copies([family.node], copy.name))
        assert family.save(bob, "plan") == content
    assert "newer app" not in bob.output.read_text() + carol.output.read_text()


def execute(family, device, sql, *values):
    [path] = (family.folder / device).glob("*/roost/*/roost.sqlite")
    with contextlib.closing(sqlite3.connect(path, PATIENCE)) as database, database:
        return database.execute(sql, values).fetchall()


def settings(family, device):
    return " ".join(name for [name] in execute(family, device, "SELECT name FROM setting"))


def plant(family, device, copy, word=""):
    """Stores the samples that begin with a word. They then name this copy."""
    for line in SAMPLE.read_text().splitlines():
        name, value = line.split("\t")
        name = name.replace(base64.urlsafe_b64encode(bytes([1]) * 32).decode()[:-1], copy.name)
        name = name.replace("01" * 32, base64.urlsafe_b64decode(copy.name + "=").hex().upper())
        if name.startswith(word):
            execute(family, device, "INSERT OR REPLACE INTO setting VALUES (?, ?)", name, value.encode())


def test_stored_settings_open(family):
    alice = family.join("alice")
    family.join("bob", "/to alice", f"/send {family.file('taken')}", f"/send {family.file('freed')}")
    copies = family.keeps("alice", 2)
    leave(alice)
    family.run("alice", "recovery", "new")
    for copy in copies:
        copy.unlink()
    execute(family, "alice", "UPDATE message SET time = 1")
    plant(family, "alice", copies[0])
    alice = family.chat("alice", "/storage", registers=False)
    alice.prints("Your backup lacks 1 file")
    alice.prints("0 files, 0 B of 8.0 KiB\n* files that are neither here nor on the servers: 1")
    alice.prints("* all your chats have arrived. Messages: 3 of 3. Files: 1 of 1. Left out, because they were deleted")
    alice.prints("* not all your chats have arrived. Messages: 1 of 3.")
    wait_for("the end of the chores", lambda: not re.search("supply |adminDeletion", settings(family, "alice")))
    assert "files without a copy" not in alice.output.read_text()


def test_an_erasure_ends_a_file_that_was_supplied(family):
    bob, phone = family.join("bob"), family.join("alice")
    tablet = family.link("alice-tablet", phone, "/storage 0")
    tablet.prints("copies on this device")
    bob.enter("/to alice", f"/send {family.file('plan')}")
    [copy] = family.keeps("alice", 1)
    family.expire("bob", copy)
    tablet.enter("/storage 1M")
    family.keeps("alice-tablet", 1)
    assert nodes.copies([family.node], copy.name)
    phone.enter("/to bob", "/erase")
    wait_for("the end of the file", lambda: not nodes.copies([family.node], copy.name))


def test_own_devices_supply_each_other_and_answer_for_the_sending_one(family):
    bob, phone = family.join("bob", "/storage 0"), family.join("alice-phone")
    laptop, tablet = family.link("alice-laptop", phone), family.link("alice-tablet", phone, "/storage 0")
    tablet.prints("copies on this device")
    plan = family.file("plan")
    phone.enter("/to bob", f"/send {plan}")
    [copy] = family.keeps("alice-laptop", 1)
    leave(phone)
    family.expire("alice", copy)
    assert family.save(bob, "plan") == plan.read_bytes()
    laptop.prints("sending plan to the servers again, for bob")

    family.expire("alice", copy)
    tablet.enter("/storage 1M")
    assert family.keeps("alice-tablet", 1)[0].read_bytes() == copy.read_bytes()


def test_a_history_goes_on_to_a_device_that_was_closed_and_is_full(family):
    bob, old = family.join("bob"), family.join("alice")
    plan = family.file("plan")
    bob.enter("/to alice", "Early", f"/send {plan}")
    family.expire("bob", *family.keeps("alice", 1))
    leave(bob)
    new = family.link("alice-new", old, "/storage 1K")
    new.prints("copies on this device")
    leave(new)
    old.enter("/copy-chats 1", find(old, r"(/copy-chats \d+)\n"), "/status")
    old.prints("1 is no other linked device")
    old.prints("chats to device")
    leave(old)
    old, new = (family.chat(device, registers=False) for device in ("alice", "alice-new"))
    old.prints("the other device is full. Messages: 2 of 2. Files: 0 of 1.")
    new.enter("/storage 1M")
    for chat in old, new:
        chat.prints("* all your chats have arrived. Messages: 2 of 2. Files: 1 of 1.")
    new.enter("/to bob", "/history")
    new.prints("Early")
    assert family.save(new, "plan") == plan.read_bytes()


def test_a_transfer_brings_freed_files_and_waits_for_a_program_that_keeps_them(family):
    bob, old = family.join("bob"), family.join("alice")
    new = family.link("alice-new", old)
    bob.enter("/to alice", f"/send {family.file('plan')}")
    family.keeps("alice", 1)
    family.keeps("alice-new", 1)
    new.enter("/to bob", "/free")
    family.keeps("alice-new", 0)
    leave(new)
    old.enter(find(old, r"(/copy-chats \d+)\n"))
    variables = {**os.environ, "XDG_STATE_HOME": str(family.folder / "alice-new/alice")}
    with subprocess.Popen([family.roost, "listen", "--user", "alice"], env=variables) as listener:
        try:
            wait_for("the messages", lambda: "taken " in settings(family, "alice-new"))
            bob.enter("Later")
            sql = "SELECT 1 FROM message WHERE text = ?"
            wait_for("a later step", lambda: execute(family, "alice-new", sql, b"Later"))
        finally:
            listener.terminate()
    family.chat("alice-new", registers=False)
    old.prints("* all your chats have arrived. Messages: 1 of 1. Files: 1 of 1.")
    assert len(family.copies("alice-new")) == 1


@pytest.mark.parametrize("stops", ["giver", "taker"])
def test_either_side_gives_a_transfer_up_and_the_other_is_told(family, stops):
    old = family.join("alice", "/to alice", f"/send {family.file('plan')}")
    family.keeps("alice", 1)
    new = family.link("alice-new", old, "/storage 0")
    new.prints("copies on this device")
    old.enter(find(old, r"(/copy-chats \d+)\n"))
    old.prints("the other device is full")
    first, second = (old, new) if stops == "giver" else (new, old)
    first.enter("/copy-chats off")
    second.prints("* not all your chats have arrived. Messages: 1 of 1. Files: 0 of 1.")


def test_a_linked_device_without_a_login_has_no_copy(family):
    old = family.join("alice")
    leave(family.link("alice-new", old))
    device = find(old, r"device (\d+) is linked")
    leave(old)
    [[token]] = execute(family, "alice-new", "SELECT json FROM setting WHERE name = 'token'")
    # As the removal of an idle device, this leaves it in the chain.
    request("DELETE", f"{family.node.url}/v1/sessions", token=json.loads(token)).ok()
    whole = {
        "device": int(device), "isOutgoing": True, "isDismissed": False, "stage": "done",
        "messages": 1, "allMessages": 1, "files": 0, "allFiles": 0, "deleted": 0}
    execute(family, "alice", "INSERT INTO setting VALUES (?, ?)", f"handover {device}", json.dumps(whole).encode())
    old = family.chat("alice", registers=False)
    assert find(old, "(your chats have arrived|has taken your chats, but is logged out)").endswith("logged out")
    old.enter("/logout")
    assert find(old, "(This is your last device|The logout has failed)") == "This is your last device"
    assert old.process.wait() == 0


def test_a_transfer_ends_when_its_giver_is_removed(family):
    old = family.join("alice", "/to alice", f"/send {family.file('plan')}")
    copies = family.keeps("alice", 1)
    new = family.link("alice-new", old)
    family.expire("alice", *copies)
    copies[0].write_bytes(b"damaged")
    old.enter(find(old, r"(/copy-chats \d+)\n"))
    giver = find(new, r"on their way from device (\d+)")
    wait_for("the wish", lambda: "expired " in settings(family, "alice-new"))
    new.enter(f"/remove-device {giver}", PASSWORD)
    new.prints("* not all your chats have arrived. Messages: 1 of 1. Files: 0 of 1.")


def test_a_transfer_begins_again_when_a_part_has_expired(family):
    old = family.join("alice", "/to alice", "Early")
    leave(family.link("alice-new", old))
    old.enter(find(old, r"(/copy-chats \d+)\n"))
    sql = "SELECT CAST(json AS TEXT) ->> '$.list.parts[0].id' FROM setting WHERE name LIKE 'handoverJob %'"
    part = wait_for("a part", lambda: next((name for [name] in execute(family, "alice", sql)), None))
    family.expire("alice", family.folder / part)
    family.chat("alice-new", registers=False)
    old.prints("* all your chats have arrived. Messages: 1 of 1.")


def test_a_logout_names_the_history_that_has_not_arrived(family):
    old = family.join("alice", "/to alice", "Early")
    leave(family.link("alice-new", old))
    old.enter(find(old, r"(/copy-chats \d+)\n"), "/logout")
    old.prints("What has not arrived is lost")


def test_a_damaged_copy_is_replaced_by_the_file_of_the_nodes(family):
    bob, plan = family.join("bob"), family.file("plan")
    family.join("alice", "/to bob", f"/send {plan}")
    [copy] = family.keeps("bob", 1)
    whole = copy.read_bytes()
    copy.write_bytes(whole[:-1])
    assert family.save(bob, "plan") == plan.read_bytes()
    assert not copy.exists() or copy.read_bytes() == whole


def test_a_backup_takes_expired_files_from_their_copies_and_says_what_it_lacks(family):
    bob, old = family.join("bob"), family.file("old")
    alice = family.join("alice", "/to bob", f"/send {old}")
    family.expire("alice", *family.keeps("bob", 1))
    leave(bob)
    made = family.run("bob", "recovery", "new")
    assert "lacks" not in made

    bob = family.chat("bob", registers=False)
    alice.enter(f"/send {family.file('large', 1_200_000)}")
    family.keeps("bob", 2)
    leave(alice)
    leave(bob)
    assert "Your backup lacks 1 file" in family.run("bob", "recovery", "save")
    bob = family.chat("bob", "/logout", registers=False)
    bob.prints("This device has 2 files")
    leave(bob)

    assert "not in the backup: 1." in family.run("bob-new", "recovery", "use", typed=made.splitlines()[0])
    assert family.save(family.chat("bob-new", "/to alice", "/history", registers=False), "old") == old.read_bytes()


def test_a_file_without_room_does_not_keep_a_smaller_one_out_of_the_backup(family):
    bob = family.join("bob")
    family.join("alice", "/to bob", f"/send {family.file('old')}")
    family.expire("alice", *family.keeps("bob", 1))
    family.join("carol", "/to bob", f"/send {family.file('large', 1_200_000)}")
    family.keeps("bob", 2)
    leave(bob)
    assert "Your backup lacks 1 file" in family.run("bob", "recovery", "new")


@pytest.mark.parametrize("limit", ["--media-file-mib", "--media-mib-per-day"])
def test_a_refused_file_does_not_keep_older_ones_out_of_the_backup(family, limit):
    bob = family.join("bob")
    family.join("alice", "/to bob", f"/send {family.file('old')}")
    [small] = family.keeps("bob", 1)
    family.join("carol", "/to bob", f"/send {family.file('large', 2_500_000)}")
    [large] = set(family.keeps("bob", 2)) - {small}
    family.expire("alice", small)
    family.expire("carol", large)
    leave(bob)
    family.node.kill()
    family.node.command += [limit, "2"]
    family.node.start()
    family.node.wait_until_ready()
    assert "Your backup lacks 1 file" in family.run("bob", "recovery", "new")
    [[saved]] = execute(family, "bob", "SELECT CAST(json AS TEXT) ->> 'attachments' FROM setting WHERE name = 'backup'")
    assert small.name in saved and (large.name in saved) == (limit == "--media-file-mib")


def test_an_export_has_the_files_and_names_the_missing_ones(family):
    bob, plan, folder = family.join("bob", "/storage 8K"), family.file("plan"), family.folder / "export"
    alice = family.join("alice", "/to bob", f"/send {plan}")
    family.keeps("bob", 1)
    alice.enter(f"/send {family.file('lost')}")
    family.expire("alice", *family.keeps("alice", 2))
    alice.enter(f"/send {family.file('fresh')}")
    bob.prints("] fresh")
    bob.enter("/to alice", "/reply #1 Good\x1b[2J\u2028plan")
    bob.prints("read alice<")
    bob.enter("/disappear 1h", "Secret", f"/export {folder}")
    bob.prints("5 lines and 2 of 3 files")
    text = (folder / "chat.txt").read_text()
    assert [line.split("] ", 1)[-1] for line in text.splitlines()[:5]] == [
        "alice: <files/1 plan>", "alice: <missing: lost>", "alice: <files/3 fresh>", "bob: Good\ufffd[2J",
        "  | plan [answers alice: plan]"]
    assert "Secret" not in text and (folder / "files/1 plan").read_bytes() == plan.read_bytes()
    bob.enter(f"/export {folder}")
    bob.prints("cannot export to")
    assert (folder / "chat.txt").read_text() == text


def test_an_admin_deletes_the_file_of_a_member_for_everybody(family):
    bob, carol = family.join("bob"), family.join("carol")
    alice = family.join("alice", "/group hens bob carol", "Welcome")
    bob.prints("Welcome")
    bob.enter("/to hens", f"/send {family.file('spam')}")
    [copy] = family.keeps("carol", 1)
    carol.enter(f"/delete-for-all #{number_of(carol, 'spam')}")
    carol.prints("only an admin can delete")
    alice.enter(f"/delete-for-all #{number_of(alice, 'spam')}")
    for name, chat in {"alice": alice, "bob": bob, "carol": carol}.items():
        chat.prints("deleted by an admin")
        family.keeps(name, 0)
    wait_for("the end of the file", lambda: not nodes.copies([family.node], copy.name))


def test_an_admin_cannot_delete_the_line_about_disappearing_messages(family):
    bob, alice = family.join("bob"), family.join("alice", "/group hens bob", "Welcome")
    bob.prints("Welcome")
    bob.enter("/to hens", "/disappear 1h")
    alice.prints("new messages disappear")
    [[line]] = execute(family, "alice", "SELECT max(id) FROM message")
    alice.enter(f"/delete-for-all #{line}")
    assert find(alice, "(can delete only the messages|deleted by an admin)") == "can delete only the messages"
