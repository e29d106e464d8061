"""A name was given out again. The server loses that, and the former holder is back."""

import shutil

import pytest

from harness.people import Chat
from harness.waiting import wait_for
from operators.test_losses import operate
from operators.test_rewinds import CutLogs

WARNING = "this may be the name's former holder"


class OlderBackup:
    """The node is restored from a backup of this point."""

    def __init__(self, nodes):
        [self.node] = nodes
        operate(self.node, "backup", self.node.folder / "backup", "--pace", 100)

    def strike(self):
        self.node.kill()
        shutil.rmtree(self.node.folder / "data")
        self.node.start()
        self.node.wait_until_ready("/livez")
        operate(self.node, "restore", self.node.folder / "backup", "--expect", 1, "--slots", 8)
        self.node.wait_until_ready()


def ready(chat: Chat) -> Chat:
    chat.enter("/devices")
    chat.prints("this device")
    return chat


def wait_until_back(chat: Chat) -> None:
    wait_for("the next connection", lambda: chat.output.read_text().count("* connected to") > 1)


def leave(chat: Chat) -> None:
    chat.enter("/quit")
    chat.process.wait()


@pytest.mark.parametrize("loss", [CutLogs, OlderBackup])
def test_messages_to_a_former_holder_wait_for_the_person(start_cluster, person, roost, tmp_path, loss):
    """Alice knew both holders, and Bob only the later one. Her tablet was away, and knows only the former one."""
    [node] = start_cluster(1, slots=8).nodes
    alice, bob, former = [ready(person(name, node)) for name in ("alice", "bob", "erin")]
    others = tmp_path / "others"
    others.mkdir()
    with Chat(roost, others, "alice", node, registers=False) as tablet:
        tablet.prints("It is valid for")
        alice.enter(next(line for line in tablet.output.read_text().splitlines() if "/add-device" in line).strip("* "))
        tablet.prints("this device is linked")
        tablet.enter("/to erin", "for the former one")
        former.prints("for the former one")
        leave(tablet)
    leave(former)

    point = loss([node])
    operate(node, "user", "delete", "erin", "--yes")
    operate(node, "user", "release", "erin", "--yes")
    with Chat(roost, others, "erin", node) as later:
        ready(later)
        for name, chat in ("alice", alice), ("bob", bob):
            chat.enter("/to erin", f"{name} greets the later one")
            if chat is alice:
                chat.prints("has a new holder")
                chat.trust("erin")
            later.prints(f"{name} greets the later one")
    point.strike()

    former = person("erin", node, registers=False)
    for chat in alice, bob:
        wait_until_back(chat)
        chat.enter("secret")
        chat.prints(WARNING)
    # This follows her warning to the tablet on the same stream.
    alice.enter("/to alice", "a note")
    alice.prints("✓ alice< a note")
    with Chat(roost, others, "alice", node, registers=False) as tablet:
        tablet.enter("/to erin", "secret")
        tablet.prints(WARNING)
        former.enter("/to bob", "it is me")
        wait_for("the former holder is served", lambda: "✓ bob< it is me" in former.output.read_text())
        assert "secret" not in former.output.read_text()
        assert not any("✓ erin< secret" in chat.output.read_text() for chat in (alice, bob, tablet))

        bob.trust("erin")
        former.prints("bob> secret")
        bob.prints("it is me")
        assert "alice> secret" not in former.output.read_text()
        tablet.trust("erin")
        former.prints("alice> secret")
        assert "greets the later one" not in former.output.read_text()


@pytest.mark.parametrize("loss", [CutLogs, OlderBackup])
def test_a_name_that_is_given_out_after_the_loss_gets_its_messages(start_cluster, person, roost, tmp_path, loss):
    [node] = start_cluster(1, slots=8).nodes
    alice, former = [ready(person(name, node)) for name in ("alice", "erin")]
    alice.enter("/to erin", "before")
    former.prints("before")
    point = loss([node])
    alice.enter("in the lost time")
    former.prints("in the lost time")
    point.strike()
    wait_until_back(alice)
    alice.enter("afterwards")
    former.prints("afterwards")

    operate(node, "user", "delete", "erin", "--yes")
    operate(node, "user", "release", "erin", "--yes")
    (tmp_path / "others").mkdir()
    with Chat(roost, tmp_path / "others", "erin", node) as later:
        ready(later)
        alice.enter("welcome")
        alice.prints("has a new holder")
        alice.trust("erin")
        later.prints("alice> welcome")
    assert WARNING not in alice.output.read_text()
