"""The chat calls a group by its name wherever it knows it."""

from operators.test_rewinds import CutLogs


def hens(person, node):
    chats = [person(name, node) for name in ("alice", "bob", "carol")]
    for chat in chats:
        chat.enter("/groups")
        chat.prints("no group")
    chats[0].enter("/group hens bob carol", "welcome")
    for chat in chats[1:]:
        chat.prints("welcome")
    return chats


def test_the_line_for_a_missing_message_names_the_group(start_cluster, person):
    # On one loop, a message expires for all members at once.
    [node] = start_cluster(1, ["--loops", "1"], slots=8).nodes
    alice, bob, _ = hens(person, node)
    bob.enter("/quit")
    bob.process.wait()
    alice.enter("/disappear 2s", "gone soon")
    alice.prints("expired undelivered")
    bob = person("bob", node, registers=False)
    bob.prints("a message has expired")
    assert "* hens: (a message has expired" in bob.output.read_text()


def test_the_advice_for_an_unconfirmed_list_names_the_group(start_cluster, person):
    nodes = start_cluster(1, slots=8).nodes
    alice, bob, _ = hens(person, nodes[0])
    point = CutLogs(nodes)
    alice.enter("/remove carol", "/quit")
    bob.prints("removed carol")
    alice.process.wait()
    point.strike()
    bob.prints("check them with")
    assert "check them with /to hens and /members" in bob.output.read_text()


def test_trust_goes_to_the_members_that_were_shown(start_cluster, person):
    [node] = start_cluster(1, slots=8).nodes
    alice, bob, _ = hens(person, node)
    alice.enter("/remove carol")
    bob.prints("removed carol")
    bob.enter("/to hens", "/members", "looked")
    alice.prints("looked")
    alice.enter("/add carol", "she is back")
    bob.prints("she is back")
    bob.enter("/trust")
    bob.prints("the members have changed since you saw them")
    bob.enter("/members", "/trust")
    bob.prints("no longer wait")
