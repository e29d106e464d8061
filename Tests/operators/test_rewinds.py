"""People go on in their group after all owners that had its last changes have lost them."""

import json
import os
import signal
import subprocess

import pytest

from harness.nodes import register
from harness.operating import admin_request, run
from harness.waiting import PATIENCE, wait_for
from operators.damage import segments
from operators.damage.servers import eventually
from operators.test_losses import losses, operate, start

NOTICE = "messages of the time since may be missing"


class CutLogs:
    """Each log loses what was written after this point."""

    def __init__(self, nodes):
        self.nodes = nodes
        self.sizes = {path: path.stat().st_size for node in nodes for path in segments.paths(node.folder / "data")}

    def strike(self):
        for node in self.nodes:
            node.kill()
        for path, size in self.sizes.items():
            os.truncate(path, size)
        for node in self.nodes:
            node.start()
        for node in self.nodes:
            node.wait_until_ready()
        wait_for("the end of the repairs", lambda: losses(self.nodes[0])["isComplete"], pause=0.3)
        operate(self.nodes[0], "losses", "accept", "--all")


class StaleSurvivor:
    """The first node stops at this point, and later the others are lost."""

    def __init__(self, nodes):
        self.nodes = nodes
        nodes[0].kill(signal.SIGTERM)

    def strike(self):
        survivor, *others = self.nodes
        for node in others:
            node.kill()
        survivor.start()
        survivor.wait_until_ready("/livez")
        eventually(operate, survivor, "forget", "n1", "n2", "--accept-loss", "--yes")


@pytest.mark.parametrize("size, loss", [(1, CutLogs), (3, CutLogs), (3, StaleSurvivor)])
def test_a_group_goes_on_without_the_member_whose_removal_was_lost(start_cluster, person, size, loss):
    nodes = start_cluster(size, slots=8).nodes
    alice, bob, carol = chats = [person(name, nodes[0]) for name in ("alice", "bob", "carol")]
    for chat in chats:
        chat.enter("/groups")
        chat.prints("no group")
    alice.enter("/group club bob carol", "welcome")
    for chat in bob, carol:
        chat.prints("welcome")

    point = loss(nodes)
    alice.enter("second")
    carol.prints("second")
    alice.enter("/remove carol")
    bob.prints("removed carol")
    alice.enter("third", "fourth")
    bob.prints("fourth")
    point.strike()

    for chat in alice, bob:
        chat.prints(NOTICE)
    wait_for("the repeated removal", lambda: bob.output.read_text().count("removed carol") == 2)
    alice.enter("we go on")
    bob.prints("we go on")
    bob.enter("/to club", "so we do")
    alice.prints("so we do")
    assert not any(text in carol.output.read_text() for text in ("we go on", "so we do"))

    nodes[0].kill()
    start(nodes[0])
    alice.enter("/group later bob", "a new group")
    bob.prints("a new group")
    assert json.loads(admin_request(nodes[0], "/admin/v1/overview")).get("backup") is None, "a rewind is no backup"


def test_a_chat_that_starts_after_the_loss_tells_of_it_once(start_cluster, person, roost, tmp_path):
    nodes = start_cluster(1, slots=8).nodes
    for name in "bob", "alice":
        chat = person(name, nodes[0])
        chat.enter("/groups", "/quit")
        chat.prints("no group")
        chat.process.wait()
    point = CutLogs(nodes)
    register(nodes[0], "carol")
    point.strike()
    # The client connects while the chat looks for Bob, so the notice is both stored and an event.
    words = "env", f"XDG_STATE_HOME={tmp_path / 'alice'}", roost, "chat", "alice", "--to", "bob", "--linger", "2"
    output = tmp_path / "later.txt"
    with output.open("wb") as file, subprocess.Popen(words, stdin=subprocess.PIPE, stdout=file) as later:
        try:
            wait_for("the notice", lambda: NOTICE in output.read_text())
            later.stdin.close()
            assert later.wait(PATIENCE) == 0
        finally:
            later.kill()
    assert output.read_text().count(NOTICE) == 1, output.read_text()


def test_a_warning_that_another_command_has_received_is_printed_once(start_cluster, person, roost, tmp_path):
    def as_bob(*words):
        return run("env", f"XDG_STATE_HOME={tmp_path / 'bob'}", roost, *words)

    def events_up_to(text):
        alice.enter(text)
        lines = [json.loads(line) for line in as_bob("listen", "--json", "--count", 1).splitlines()]
        assert lines[-1]["text"] == text
        return [line["event"] for line in lines]

    nodes = start_cluster(1, slots=8).nodes
    alice, bob, _ = chats = [person(name, nodes[0]) for name in ("alice", "bob", "carol")]
    for chat in chats:
        chat.enter("/groups")
        chat.prints("no group")
    alice.enter("/group club bob carol", "welcome")
    bob.prints("welcome")
    bob.enter("/to club", "seen")
    alice.prints("seen")
    bob.enter("/quit")
    bob.process.wait()
    point = CutLogs(nodes)
    register(nodes[0], "dave")
    point.strike()
    alice.prints("may have brought removed people back")
    as_bob("send", "alice", "hello")
    assert events_up_to("first") == ["groupRestored", "message"]
    assert events_up_to("second") == ["message"]
