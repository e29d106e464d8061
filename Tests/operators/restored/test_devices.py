"""Ada sends again to Bob, who has two devices.

The variable TESTED_READER can name an earlier release for his laptop in the last test.
"""

import os
import re
import subprocess

import pytest

from harness import build
from harness.follower import Follower
from harness.operating import finish
from operators.restoring.case import admin
from released.requesting import data_of
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal


def meet(service, release=None):
    login = "--password", PASSWORD, "--node", service.nodes[0].url
    ada, bob = (Terminal(service, name, "--register", *login) for name in ("ada", "bob"))
    for terminal in ada, bob:
        terminal.see("connected to")
    write(bob, "ada", "Hello", ada)
    service.client = release or service.roost
    laptop = Terminal(service, "bob-laptop", *login)
    service.client = service.roost
    bob.enter(laptop.see("/add-device .*")[0])
    laptop.see("this device is linked")
    write(bob, "bob", "Linked", laptop)
    return ada, bob, laptop


def write(author, chat, text, *readers):
    author.write(chat, text)
    author.has(chat, text, "✓")
    for reader in readers:
        reader.see(text)


def save(service):
    service.operate("backup", service.folder / "backup", "--pace", 100)


def restore(service):
    service.start(1)
    service.operate("restore", service.folder / "backup", "--expect", 1, "--slots", 8)
    service.wait_until_ready()


def test_the_author_hears_of_copies_that_a_later_member_keeps_back(service):
    ada, bob, laptop = meet(service)
    carol = Terminal(service, "carol", "--register", "--password", PASSWORD, "--node", service.nodes[0].url)
    carol.see("connected to")
    ada.enter("/group hens bob", "/link", "/link off")
    hens = ada.see(r"/join (\S+) ")[1]
    laptop.leave()
    node = service.nodes[0]
    follower = Follower([service.roost, "backup", service.folder / "backup", "--data", data_of(node)])
    try:
        follower.wait_until_saved(lambda: admin(node, "overview"))
        for text in "Early-1", "Early-2":
            write(ada, hens, text, bob)
            ada.has(hens, text, "✓✓")
        ada.enter("/add carol")
        for terminal in ada, carol:
            terminal.see("ada added carol")
        ada.leave()
        follower.wait_until_saved(lambda: admin(node, "overview"))
    finally:
        follower.stop()
    restore(service)
    ada = Terminal(service, "ada")
    ada.see("could not be sent again")
    write(ada, hens, "Later", bob, carol)
    ada.has(hens, "Early-2", "✓✓")
    assert "".join(ada.history(hens)).count("could not be sent again") == 1
    assert "Early" not in carol.printed()


@pytest.mark.parametrize("is_removed_first", [False, True])
def test_the_message_of_a_removed_device_is_marked(service, is_removed_first):
    ada, bob, laptop = meet(service)
    ada.leave()
    save(service)
    write(laptop, "ada", "Orphan", bob)
    device = device_of(laptop)
    laptop.leave()
    if is_removed_first:
        bob.enter(f"/remove-device {device}", PASSWORD)
    bob.leave()
    restore(service)
    bob = Terminal(service, "bob")
    if not is_removed_first:
        write(bob, "bob", "Back")
        assert "may have lost" not in "".join(bob.history("ada"))
        bob.enter(f"/remove-device {device}", PASSWORD)
    bob.has("ada", "Orphan", "may have lost it")


def device_of(terminal):
    terminal.enter("/devices")
    return terminal.see(r"(\d+): .*this device")[1]


@pytest.mark.parametrize("returns", [False, True])
def test_a_device_that_was_away_is_told_unless_the_author_returns(service, returns):
    ada, bob, laptop = meet(service)
    for terminal in ada, bob:
        terminal.leave()
    save(service)
    write(laptop, "ada", "Unknown")
    device = device_of(laptop)
    laptop.leave()
    restore(service)
    bob = Terminal(service, "bob")
    write(bob, "bob", "Back")
    if returns:
        laptop = Terminal(service, "bob-laptop")
        bob.see("Unknown")
        for text in "Returned", "Settled":
            write(laptop, "bob", text, bob)
    assert "was restored from" not in bob.printed()
    bob.enter(f"/remove-device {device}", PASSWORD)
    write(bob, "bob", "Removed")
    assert bob.printed().count("was restored from") == (not returns)


def test_a_recovered_device_hears_of_a_restore_behind_its_chat_backup(service):
    _, bob, laptop = meet(service)
    for terminal in bob, laptop:
        terminal.leave()
    code = finish(*service.command("recovery", "new", "--password", PASSWORD, device="bob")).stdout.split("\n")[0]
    save(service)
    restore(service)
    login = "--user", "bob", "--password", PASSWORD, "--node", service.nodes[0].url
    command = service.command("recovery", "use", "--remove-others", *login, device="bob-new")
    used = subprocess.run(command, input=code, capture_output=True, text=True, check=True)
    new = Terminal(service, "bob-new")
    write(new, "bob", "Back")
    assert "was restored from" in used.stderr + new.printed()


def test_a_script_hears_of_the_lost_message_of_another_device(service):
    ada, bob, laptop = meet(service)
    ada.leave()
    save(service)
    write(laptop, "ada", "Orphan", bob)
    bob.enter(f"/remove-device {device_of(laptop)}", PASSWORD)
    bob.leave()
    restore(service)
    output = service.folder / "events"
    command = service.command("listen", "--json", device="bob")
    with output.open("wb") as file:
        listener = service.enter_context(subprocess.Popen(command, stdout=file))
    service.callback(listener.kill)
    event = bob.wait_for("the event", lambda: re.search('.*"notDelivered".*', output.read_text()), 0.1)[0]
    assert '"Orphan"' in event and '"restored"' in event


def test_nothing_waits_for_a_device_whose_login_was_lost(service):
    login = "--password", PASSWORD, "--node", service.nodes[0].url
    ada, bob = (Terminal(service, name, "--register", *login) for name in ("ada", "bob"))
    for terminal in ada, bob:
        terminal.see("connected to")
    write(bob, "ada", "Hello", ada)
    save(service)
    tablet = Terminal(service, "bob-tablet", *login)
    bob.enter(tablet.see("/add-device .*")[0])
    tablet.see("this device is linked")
    write(ada, "bob", "Lost time", bob, tablet)
    tablet.leave()
    restore(service)
    write(ada, "bob", "Afterwards", bob)
    write(bob, "ada", "Answer", ada)
    bob.wait_for("an empty outbox", lambda: not service.execute("bob", "SELECT id FROM outbox"), 0.1)


def test_the_message_of_a_device_from_the_lost_time_is_marked(service):
    ada, bob, _ = meet(service)
    save(service)
    tablet = Terminal(service, "bob-tablet", "--password", PASSWORD, "--node", service.nodes[0].url)
    bob.enter(tablet.see("/add-device .*")[0])
    tablet.see("this device is linked")
    write(tablet, "ada", "Delivered", bob, ada)
    bob.has("ada", "Delivered", "✓✓")
    ada.leave()
    write(tablet, "ada", "Orphan", bob)
    tablet.leave()
    restore(service)
    bob.has("ada", "Orphan", "may have lost it")
    for text in "First", "Second":
        write(bob, "ada", text)
        bob.leave()
        bob = Terminal(service, "bob")
        bob.see("connected to")
    assert "".join(bob.history("ada")).count("could not be sent again") == 1


@pytest.mark.parametrize("is_away", [False, True])
def test_both_refuse_what_a_block_has_dropped(service, is_away):
    ada, bob, laptop = meet(service)
    save(service)
    if is_away:
        laptop.leave()
    bob.enter("/block ada")
    write(ada, "bob", "Dropped")
    if is_away:
        bob.enter("/unblock ada")
        write(bob, "bob", "Ended")
    else:
        # A note follows the list of blocks in its stream.
        write(bob, "bob", "Begun", laptop)
        laptop.enter("/unblock ada")
        write(laptop, "bob", "Ended", bob)
        laptop.leave()
    bob.leave()
    write(ada, "bob", "Allowed")
    ada.leave()

    # The copies of the first restore are lost too.
    restore(service)
    ada = Terminal(service, "ada")
    write(ada, "bob", "Between")
    ada.leave()
    restore(service)
    bob, laptop = Terminal(service, "bob"), Terminal(service, "bob-laptop")
    bob.see("connected to")
    write(bob, "bob", "Back", laptop)
    ada = Terminal(service, "ada")
    for reader in laptop, bob:
        reader.has("ada", "Allowed")
        assert "Dropped" not in reader.printed()
    ada.has("bob", "Allowed", "✓✓")
    ada.has("bob", "Dropped", "could not")
    assert not re.search("Dropped.*✓✓|✓✓.*Dropped|block", ada.printed())


def test_a_fast_clock_skips_nothing(service):
    ada, bob, laptop = meet(service)
    laptop.leave()
    service.execute("bob-laptop", "UPDATE setting SET json = CAST(json + 3600000 AS BLOB) WHERE name = 'unlistedAt'")
    service.execute("bob-laptop", """
        WITH RECURSIVE numbers(n) AS (SELECT 1 UNION SELECT n + 1 FROM numbers WHERE n < 10000)
        INSERT INTO setting SELECT 'earlier ' || n, ? FROM numbers""", b"true")
    save(service)
    ada.write("bob", "Missed")
    ada.has("bob", "Missed", "✓✓")
    for terminal in ada, bob:
        terminal.leave()
    restore(service)
    ada, laptop = Terminal(service, "ada"), Terminal(service, "bob-laptop")
    write(ada, "bob", "Afterwards", laptop)
    assert "Missed" in str(laptop.history("ada"))
    for terminal in ada, laptop:
        terminal.leave()
    assert service.execute("bob-laptop", "SELECT name FROM setting WHERE name GLOB 'earlier *'") == []
    sample = (build.ROOT / "Tests/released/records/sent-on").read_text().strip()
    assert service.execute("ada", "SELECT sentOn FROM message WHERE text = ?", b"Missed") == [(sample,)]


def test_the_lists_of_copies_and_of_blocks_get_no_line(service):
    ada, bob, laptop = meet(service, os.environ.get("TESTED_READER"))
    ada.enter("/group hens bob", "/link")
    hens = ada.see(r"/join (\S+) ")[1]
    chats = {"bob": "ada", hens: hens}
    save(service)
    bob.enter("/block ada", "/unblock ada")
    write(bob, "bob", "Ended", laptop)
    for chat in chats:
        write(ada, chat, f"Once in {chat}", laptop)
    restore(service)
    for chat, seen_as in chats.items():
        write(ada, chat, f"Afterwards in {chat}", laptop)
        assert str(laptop.history(seen_as)).count("Once") == 1
    assert not re.search("newer app|not be read|failed decryptions", laptop.enter("/status") + laptop.printed())


def test_a_device_that_was_away_hears_that_a_block_has_dropped_what_waited(service):
    ada, bob, laptop = meet(service)
    write(ada, "bob", "Before", bob, laptop)
    laptop.leave()
    save(service)
    write(ada, "bob", "Missed", bob)
    bob.enter("/block ada")
    restore(service)
    laptop = Terminal(service, "bob-laptop")
    laptop.see("your block of ada has dropped any messages")
    write(bob, "bob", "All told", laptop)
    assert ["your block" in line for line in laptop.history("ada")].count(True) == 1
    assert "your block" not in str(bob.history("ada"))
