"""A script cannot look at the screen, so it must neither reach a wrong reader nor take a failure for success."""

import shutil

from harness import build
from harness.operating import finish
from terminal.test_failures import Device


def pipe(device, *lines, code=0):
    typed = "".join(f"{line}\n" for line in lines)
    return finish(build.ROOST, "chat", device.folder.name, input=typed, code=code, env=device.environment)


def test_a_stranger_with_the_name_of_a_group_gets_nothing(start_cluster, tmp_path):
    [node] = start_cluster(1, slots=8).nodes
    alice, bob, carol, stranger = (Device(name, node, tmp_path, None) for name in ("alice", "bob", "carol", "team"))
    pipe(alice, "/group Team bob carol")
    assert "team is ambiguous" in bob.roost("send", "team", "secret", code=1).stderr
    assert "team is ambiguous" in pipe(carol, "/to team", "secret").stdout

    stranger.roost("send", "bob", "now you know me")
    bob.roost("listen", "--count", 1)
    bob.roost("send", "team", "secret", code=1)
    bob.roost("send", "@team", "for the person")
    bob.roost("send", "team", "known by now")
    pipe(carol, "/contact team")
    carol.roost("send", "team", "for a contact")
    assert sorted(stranger.texts(3)) == ["for a contact", "for the person", "known by now"]


def test_the_sample_of_a_waiting_send_goes_to_the_person_and_not_to_the_group(start_cluster, tmp_path):
    [node] = start_cluster(1, slots=8).nodes
    alice, _, stranger = (Device(name, node, tmp_path, None) for name in ("alice", "bob", "team"))
    pipe(alice, "/group Team bob")
    alice.roost("send", "bob", "first")
    [spool] = alice.folder.rglob("spool")
    shutil.copytree(build.ROOT / "Tests/released/records/spool", spool, dirs_exist_ok=True)
    alice.roost("send", "@team", "later")
    assert sorted(stranger.texts(2)) == ["for the person", "later"]


def test_a_logout_that_fails_exits_with_1(start_cluster, tmp_path):
    [node] = start_cluster(1, slots=8).nodes
    alice, bob = (Device(name, node, tmp_path, None) for name in ("alice", "bob"))
    pipe(alice, "/logout")
    node.kill()
    assert "the logout has failed" in pipe(bob, "/logout", code=1).stderr
