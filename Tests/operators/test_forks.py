"""The server loses changes of bob's devices, and his chain goes on differently."""

import os

import pytest

from harness.operating import run
from harness.people import Chat
from harness.waiting import wait_for
from operators.test_identities import OlderBackup, leave, ready
from operators.test_rewinds import CutLogs

NOTE = "shows other devices of bob"
WARNING = "A removed device or an old recovery code is back"


class Story:
    """Alice and bob share a group. His first device has made a recovery code, and is closed."""

    def __init__(self, node, person, roost, folder):
        self.node, self.roost, self.folder = node, roost, folder
        self.alice = ready(person("alice", node))
        (folder / "first").mkdir()
        with self.chat("first", registers=True) as bob:
            bob.enter("/group club alice")
            self.talk(bob, "at first")
            leave(bob)
        self.code = self.recovery("first", "new")

    def chat(self, device, registers=False):
        return ready(Chat(self.roost, self.folder / device, "bob", self.node, registers))

    def recovery(self, device, *words, typed=""):
        variables = {**os.environ, "XDG_STATE_HOME": str(self.folder / device / "bob")}
        login = ["--user", "bob", "--password", "correct horse", "--node", self.node.url]
        return run(self.roost, "recovery", *words, *login, env=variables, input=typed)

    def recover(self, device, *options):
        self.recovery(device, "use", *options, typed=self.code)
        return self.chat(device)

    def talk(self, bob, when):
        for his, hers in ("alice", "bob"), ("club", "club"):
            bob.enter(f"/to {his}", f"he to {his} {when}")
            self.alice.prints(f"> he to {his} {when}")
            self.alice.enter(f"/to {hers}", f"she to {hers} {when}")
            bob.prints(f"> she to {hers} {when}")


def asks(chat):
    return "nobody has confirmed the members" in chat.output.read_text()


@pytest.fixture
def story(start_cluster, person, roost, tmp_path):
    return Story(start_cluster(1, slots=8).nodes[0], person, roost, tmp_path)


@pytest.mark.parametrize(("loss", "options"), [(OlderBackup, []), (CutLogs, ["--remove-others"])])
def test_a_recovery_that_was_lost_can_be_repeated(story, loss, options):
    point = loss([story.node])
    with story.recover("second", *options) as bob:
        story.talk(bob, "in the lost time")
    point.strike()
    with story.recover("second", *options) as bob:
        # His backup has the list from before the loss. He needs no trust if that is also the first list that he gets.
        bob.enter("/to club", "he is back")
        wait_for("his message or the advice", lambda: "> he is back" in story.alice.output.read_text() or asks(bob))
        if asks(bob):
            bob.enter("/trust club")
        story.alice.prints("> he is back")
        story.talk(bob, "afterwards")
    story.alice.prints(NOTE)


def test_a_device_that_a_replaced_code_adds_gets_nothing_until_people_agree(story):
    point = OlderBackup([story.node])
    story.recovery("first", "new")
    with story.chat("first") as bob:
        story.talk(bob, "in the lost time")
    point.strike()
    with story.recover("second") as added, story.chat("first") as bob:
        added.enter("/to alice", "it is me")
        for chat in story.alice, bob:
            chat.prints(WARNING)
        story.alice.enter("/to bob", "secret", "/to club", "for the known devices")
        bob.prints("for the known devices")
        assert not any(text in added.output.read_text() for text in ("secret", "for the known devices"))
        assert "✓ bob< secret" not in story.alice.output.read_text()

        bob.trust("bob")
        # The chain changes between her warning and her answer.
        warnings = story.alice.output.read_text().count(WARNING)
        leave(bob)
        story.recovery("first", "new")
        story.alice.enter("/safety bob")
        wait_for("the next warning", lambda: story.alice.output.read_text().count(WARNING) > warnings)
        story.alice.enter("/trust bob")
        story.alice.prints("changed since the warning")
        assert "secret" not in added.output.read_text()
        story.alice.trust("bob")
        story.alice.prints("it is me")
        added.prints("secret")
        with story.chat("first") as again:
            story.talk(again, "afterwards")
        added.prints("she to club afterwards")
