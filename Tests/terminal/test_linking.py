"""A second terminal of an account, right after its link."""

import re

from harness.people import Chat


def talking(person, node):
    alice, bob = person("alice", node), person("bob", node)
    for chat in alice, bob:
        chat.prints("connected to")
    alice.enter("/to bob", "hello")
    bob.prints("hello")
    return alice, bob


def second_device(roost, folder, node):
    (folder / "tablet").mkdir()
    return Chat(roost, folder / "tablet", "bob", node, registers=False)


def link_command(chat):
    chat.prints("It is valid for")
    return re.search("/add-device .*", chat.output.read_text())[0]


def test_messages_that_the_account_has_seen_stand_before_later_ones(start_cluster, person, roost, tmp_path):
    [node] = start_cluster(1, slots=8).nodes
    alice, bob = talking(person, node)
    with second_device(roost, tmp_path, node) as tablet:
        command = link_command(tablet)
        bob.enter("/to alice", "egg 1")
        alice.prints("egg 1")
        alice.enter("egg 2")
        alice.prints("read bob< egg 2")
        bob.enter(command)
        tablet.prints("this device is linked")
        bob.enter("egg 3")
        alice.enter("egg 4")
        for number in "1234":
            tablet.prints(f"egg {number}")
        tablet.enter("/search egg", "/end")
        tablet.prints("unknown command /end")
    found = re.findall(r"^\| .* #(\d+) .*egg (\d)", tablet.output.read_text(), re.MULTILINE)
    places = {egg: int(place) for place, egg in found}
    assert places["1"] < places["3"] and places["2"] < places["4"], tablet.output.read_text()


def test_an_own_device_without_a_prekey_holds_back_only_notes_to_oneself(start_cluster, person, roost, tmp_path):
    [node] = start_cluster(1, slots=8).nodes
    alice, bob = talking(person, node)
    with second_device(roost, tmp_path, node) as tablet:
        command = link_command(tablet)
    bob.enter(command)
    bob.prints("is linked")
    bob.enter("/to bob", "a note")
    bob.prints("your other device has no keys yet")
    bob.enter("/to alice", "still here")
    alice.prints("still here")
