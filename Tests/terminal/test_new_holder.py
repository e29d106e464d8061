"""A name is given out again. What was meant for its former holder waits for the person."""

import contextlib
import json

import pytest

from harness import build, nodes
from harness.operating import finish
from harness.people import Chat
from harness.waiting import wait_for
from operators.test_identities import leave, ready
from terminal.test_failures import LOGIN, Device, give_out_again, operate, restart

WARNING = "the name sam has a new holder"
KEPT = 75
SAMPLE = build.ROOT / "Tests/released/records/login-time"


@pytest.fixture
def node(start_cluster):
    return start_cluster(1, slots=8).nodes[0]


@pytest.fixture
def stack():
    with contextlib.ExitStack() as opened:
        yield opened


def expect_hold(chat: Chat, holder: Chat, text: str) -> None:
    chat.prints(WARNING)
    holder.enter("/to bob", "I am new")
    chat.prints("I am new")
    chat.enter("/group Team sam", "for the team")
    holder.prints("for the team")
    assert f"✓ sam< {text}" not in chat.output.read_text()
    assert text not in holder.output.read_text()
    chat.trust("sam")
    holder.prints(text)


def test_a_send_waits_for_trust_and_a_stranger_does_not(node, person, stack, tmp_path):
    bob, stranger = (Device(name, node, tmp_path, stack) for name in ("bob", "eve"))
    Device("sam", node, tmp_path / "former", stack)
    bob.roost("send", "sam", "hello")
    give_out_again(node, "sam")
    holder = ready(person("sam", node))
    # A slow machine gets more time.
    sends = (bob.roost("send", "sam", "payslip", "--timeout", seconds, code=KEPT) for seconds in (3, 10, 60))
    assert any(WARNING in send.stderr for send in sends)
    stranger.roost("send", "sam", "welcome")
    holder.prints("welcome")
    chat = person("bob", node, registers=False)
    expect_hold(chat, holder, "payslip")
    leave(chat)
    bob.roost("send", "sam", "no second question")


def test_an_edit_for_the_former_holder_is_refused(node, person, stack, tmp_path):
    former = Device("sam", node, tmp_path / "former", stack)
    Device("bob", node, tmp_path, stack).roost("send", "sam", "hello")
    former.roost("listen", "--count", 1)
    give_out_again(node, "sam")
    ready(person("sam", node))
    chat = person("bob", node, registers=False)
    chat.enter("/to sam", "/edit payslip")
    chat.prints("your change of a message: the name sam has a new holder")


def test_a_message_that_has_waited_for_the_former_holders_keys_waits_on(node, person):
    nodes.register(node, "sam")
    bob = ready(person("bob", node))
    bob.enter("/to sam", "payslip")
    bob.prints("sam has no keys yet")
    bob.process.kill()
    bob.process.wait()
    give_out_again(node, "sam")
    holder = ready(person("sam", node))
    expect_hold(person("bob", node, registers=False), holder, "payslip")


def test_a_second_device_that_never_had_the_former_keys_waits_too(node, person, roost, stack, tmp_path):
    bob, others = ready(person("bob", node)), tmp_path / "others"
    Device("sam", node, others, stack)
    with Chat(roost, others, "bob", node, registers=False) as tablet:
        tablet.prints("It is valid for")
        bob.enter(next(line for line in tablet.output.read_text().splitlines() if "/add-device" in line).strip("* "))
        tablet.prints("this device is linked")
        bob.enter("/to bob", "linked")
        tablet.prints("< linked")
        leave(tablet)
    bob.enter("/to sam", "hello")
    bob.prints("✓ sam< hello")
    give_out_again(node, "sam")
    holder = ready(person("sam", node))
    with Chat(roost, others, "bob", node, registers=False) as tablet:
        tablet.enter("/to sam", "payslip")
        expect_hold(tablet, holder, "payslip")


def welcome_the_next_sam(node, person):
    give_out_again(node, "sam")
    holder, chat = ready(person("sam", node)), person("bob", node, registers=False)
    chat.enter("/to sam", "welcome")
    chat.prints(WARNING)
    chat.trust("sam")
    holder.prints("welcome")
    return holder, chat


def test_no_old_message_is_continued_after_trust(node, person, stack, tmp_path):
    former = Device("sam", node, tmp_path / "former", stack)
    Device("bob", node, tmp_path, stack).roost("send", "sam", "hello")
    former.texts(1)
    holder, chat = welcome_the_next_sam(node, person)
    chat.enter("/edit welcome again", "/edit #1 payslip", "/react #1 👍", "/reply #1 salary", "the end")
    chat.prints("not sent to sam: ")
    holder.prints("welcome again")
    holder.prints("the end")
    assert chat.output.read_text().count(f"your change of a message: {WARNING}") == 2
    assert "salary" not in holder.output.read_text()


def test_a_history_that_comes_after_the_new_holders_keys_holds_messages(node, person, stack, tmp_path):
    former, lost = (Device(name, node, tmp_path / "before", stack) for name in ("sam", "bob"))
    former.roost("send", "bob", "send me the payslip")
    lost.texts(1)
    code = lost.roost("recovery", "new", *LOGIN[-2:]).stdout
    give_out_again(node, "sam")
    holder = ready(person("sam", node))
    finish(
        build.ROOST, "recovery", "use", "--user", "bob", "--node", node.url, *LOGIN[-2:], input=code,
        env={**lost.environment, "XDG_STATE_HOME": str(tmp_path / "bob")})
    chat = person("bob", node, registers=False)
    chat.enter("/safety sam", "/to sam", "payslip")
    expect_hold(chat, holder, "payslip")


def test_the_former_holders_messages_are_marked(node, person, stack, tmp_path):
    former, bob = Device("sam", node, tmp_path / "former", stack), Device("bob", node, tmp_path, stack)
    former.roost("send", "bob", "before")
    bob.texts(1)
    bob.roost("send", "sam", "hello")
    holder, chat = welcome_the_next_sam(node, person)
    holder.enter("/to bob", "after")
    chat.prints("sam> after")
    chat.enter("/history", f"/export {tmp_path / 'export'}")
    chat.prints("0 of 0 files")
    for text in chat.output.read_text(), (tmp_path / "export/chat.txt").read_text():
        assert " sam (deleted account): before" in text and " sam: after" in text


def log_in_again(device):
    """The output of the start that logs in. The one before learns of the logout."""
    def chat():
        words = build.ROOST, "chat", device.folder.name, *LOGIN
        result = finish(*words, input="/to bob\n/history\n", code=None, env=device.environment)
        return result.stdout + result.stderr

    wait_for("the logout", lambda: chat() and not device.sql("SELECT 1 FROM setting WHERE name = 'token'"))
    return chat()


@pytest.mark.parametrize("leftover", ["messages and no time of login", "only the time of login"])
def test_the_next_holder_gets_nothing_from_the_leavers_directory(node, stack, tmp_path, leftover):
    _, sam = (Device(name, node, tmp_path, stack) for name in ("bob", "sam"))
    assert sam.sql("DELETE FROM setting WHERE name = 'loggedInAtMs' RETURNING 1") == [(1,)]
    if leftover == "only the time of login":
        name, value = json.loads(SAMPLE.read_text())["setting"]
        sam.sql("INSERT INTO setting VALUES (?, ?)", name, value.encode())
    else:
        sam.roost("send", "bob", "salary")
    before = sam.sql("SELECT * FROM message")
    give_out_again(node, "sam")
    holder = Device("sam", node, tmp_path / "next", stack)
    refusal = log_in_again(sam)
    assert "the history of an earlier account with the name sam" in refusal and "salary" not in refusal
    assert len(sam.sql("SELECT * FROM message")) == len(before)
    devices = finish(build.ROOST, "chat", "sam", input="/devices\n", env=holder.environment).stdout
    assert devices.count("Terminal") == 1, devices


def test_the_next_holder_keeps_her_own_history_across_a_logout(node, stack, tmp_path):
    for name in "bob", "sam":
        Device(name, node, tmp_path, stack)
    give_out_again(node, "sam")
    holder = Device("sam", node, tmp_path / "next", stack)
    holder.roost("send", "bob", "my own words")
    # Her clock was five minutes behind.
    holder.sql("UPDATE setting SET json = CAST(json - 300000 AS BLOB) WHERE name = 'loggedInAtMs'")
    [(device,)] = holder.sql("SELECT json FROM setting WHERE name = 'device'")
    operate(node, "log-out", "sam", str(json.loads(device)))
    assert "my own words" in log_in_again(holder)


def test_the_next_holder_keeps_her_history_if_a_restore_makes_the_operator_repeat_the_release(node, stack, tmp_path):
    for name in "bob", "sam":
        Device(name, node, tmp_path, stack)
    data = "--data", node.folder / "data"
    finish(build.ROOST, "backup", tmp_path / "backup", *data)
    give_out_again(node, "sam")
    holder = Device("sam", node, tmp_path / "next", stack)
    holder.roost("send", "bob", "my own words")
    node.kill()
    (node.folder / "data").rename(tmp_path / "lost")
    node.start()
    node.wait_until_ready("/livez")
    finish(build.ROOST, "restore", tmp_path / "backup", "--expect", 1, *data)
    give_out_again(node, "sam")
    nodes.register(node, "sam")
    assert "my own words" in log_in_again(holder)


@pytest.mark.parametrize("way", ["spool", "file", "stored note"])
def test_a_first_message_that_was_written_before_the_release_waits(node, stack, tmp_path, way):
    bob, _ = (Device(name, node, tmp_path, stack) for name in ("bob", "sam"))
    node.kill()
    if way == "spool":
        bob.roost("send", "sam", "payslip", "--timeout", 1, code=KEPT)
    elif way == "file":
        finish(build.ROOST, "chat", "bob", input=f"/to sam\n/send-original {__file__}\n/quit\n", env=bob.environment)
    restart(node)
    give_out_again(node, "sam")
    Device("sam", node, tmp_path / "next", stack)
    if way == "stored note":
        name, value = json.loads(SAMPLE.with_name("meant-holder").read_text())["setting"]
        bob.sql("INSERT INTO setting VALUES (?, ?)", name, value.encode())
        bob.roost("send", "bob", "a note for which nothing waits is dropped")
        assert not bob.sql("SELECT 1 FROM setting WHERE name = ?", name)
        node.kill()
        bob.sql("INSERT INTO setting VALUES (?, ?)", name, value.encode())
        finish(build.ROOST, "chat", "bob", input="/to sam\npayslip\n/quit\n", env=bob.environment)
        restart(node)
    _, output = bob.start("listen")
    wait_for("the warning", lambda: WARNING in output())
    query = "SELECT status FROM message WHERE conversation = 'sam' AND status NOT NULL"
    wait_for("the held message", lambda: bob.sql(query) == [(0,)])
