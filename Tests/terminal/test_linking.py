"""What a newly linked terminal shows of the time before."""

import re

from harness.people import Chat


def test_messages_that_the_account_has_seen_stand_before_later_ones(start_cluster, person, roost, tmp_path):
    [node] = start_cluster(1, slots=8).nodes
    alice, bob = person("alice", node), person("bob", node)
    for chat in alice, bob:
        chat.prints("connected to")
    alice.enter("/to bob", "hello")
    bob.prints("hello")
    (tmp_path / "tablet").mkdir()
    with Chat(roost, tmp_path / "tablet", "bob", node, registers=False) as tablet:
        tablet.prints("It is valid for")
        bob.enter("/to alice", "egg 1")
        alice.prints("egg 1")
        alice.enter("egg 2")
        alice.prints("read bob< egg 2")
        bob.enter(re.search("/add-device .*", tablet.output.read_text())[0])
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
