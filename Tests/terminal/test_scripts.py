"""A script is offline between its runs, and has only its exit code and its output to go by."""

import base64
import contextlib
import json
import os
import re
import signal

import pytest

from harness import build, nodes
from harness.operating import finish
from harness.people import PlainClient
from harness.tap import Tap
from harness.waiting import wait_for
from terminal.test_failures import LOGIN, Device, restart, welcome_only

HOUR, DAY = 3600, 86400


@pytest.fixture
def stack():
    with contextlib.ExitStack() as opened:
        yield opened


@pytest.fixture
def world(start_cluster, tmp_path, stack):
    """A node, and robot and bob, who have written to each other."""
    [node] = start_cluster(1, slots=8).nodes
    robot, bob = (Device(name, node, tmp_path, stack) for name in ["robot", "bob"])
    robot.roost("send", "bob", "hello")
    bob.roost("send", "robot", "hi")
    return node, robot, bob


def chat(device, *lines, options=(), code=0):
    text = "".join(f"{line}\n" for line in lines)
    return finish(build.ROOST, "chat", device.folder.name, *options, input=text, code=code, env=device.environment)


def read(device, text):
    """Listens until the history has a message. Returns its conversation and its lifetime."""
    query = "SELECT conversation, lifetime FROM message WHERE CAST(text AS TEXT) = ?"
    listener, _ = device.start("listen")
    [row] = wait_for(text, lambda: device.sql(query, text))
    listener.kill()
    listener.wait()
    return row


def group_of(device, name):
    query = "SELECT id FROM conversation WHERE id LIKE '~%' AND CAST(title AS TEXT) = ?"
    return device.sql(query, name)[0][0]


def test_a_message_follows_the_timer_that_was_set_before_its_command(world, tmp_path):
    _, robot, bob = world
    chat(bob, "/to robot", "/disappear 1h")
    robot.roost("send", "bob", "secret")
    chat(bob, "/to robot", "/disappear off")
    robot.roost("send", "bob", "lasting")
    chat(bob, "/to robot", "/disappear 1d")
    chat(robot, "/to bob", "typed", "/disappear 1h", "behind the own change")
    chat(bob, "/group team robot", "/disappear 1h")
    file = nodes.random_file(tmp_path, 9)
    robot.roost("send", group_of(bob, "team"), "for all", "--file", file)

    wanted = {"secret": HOUR, "lasting": 0, "behind the own change": HOUR, "typed": DAY, "for all": HOUR}
    wanted[file.name] = HOUR
    for device in bob, robot:
        assert {text: read(device, text)[1] for text in wanted} == wanted


def queue(robot, node, text, *lines):
    """Leaves a text, and those of a chat's lines, in the outbox of a device that has no node."""
    node.kill(signal.SIGTERM)
    robot.roost("send", "bob", text, "--timeout", 0, code=75)
    if lines:
        chat(robot, "/to @bob", *lines, "/quit")
    assert robot.sql("SELECT count(*) FROM outbox") == [(1 + len(lines),)]
    restart(node)


def test_a_message_that_was_queued_offline_follows_the_timer(world):
    node, robot, bob = world
    assert robot.texts(1) == ["hi"]
    chat(bob, "/to robot", "/disappear 1d")
    # Only the longest reply has no room for a lifetime.
    longest = "x" * (50 * 1024 - len('{"about":"AAAAAAAAAAAAAAAAAAAAAA==","text":"","type":"text"}'))
    queue(robot, node, longest, f"/reply {longest.upper()}")
    robot.roost("send", "bob", "flushes")
    assert read(bob, longest)[1] == DAY
    [(failure,)] = robot.sql("SELECT failure FROM message WHERE failure NOT NULL AND replyTo NOT NULL")
    assert "message too long" in failure

    for change, text in ("1h", "a later timer shortens"), ("off", "a later timer does not prolong"):
        queue(robot, node, text)
        chat(bob, "/to robot", f"/disappear {change}")
        robot.roost("send", "bob", "flushes")
        assert read(bob, text)[1] == HOUR


def test_a_backlog_that_does_not_end_stops_no_message(start_cluster, tmp_path, stack):
    tap = stack.enter_context(contextlib.closing(Tap()))
    [tap.node] = start_cluster(1, ["--client-advertise", tap.url], slots=8).nodes
    robot, bob = (Device(name, tap, tmp_path, stack) for name in ["robot", "bob"])
    tap.passes = welcome_only
    robot.start("send", "bob", "all the same")
    wait_for("the encryption", lambda: robot.sql("SELECT 1 FROM outbox WHERE hash NOT NULL"))
    tap.passes = lambda _, got: len(got)
    assert bob.texts(1) == ["all the same"]


def test_the_nodes_keep_a_file_by_the_timer_of_its_message(start_cluster, tmp_path, stack):
    tap = stack.enter_context(contextlib.closing(Tap()))
    [tap.node] = start_cluster(1, ["--client-advertise", tap.url], slots=8).nodes
    robot, bob = (Device(name, tap, tmp_path, stack) for name in ["robot", "bob"])
    robot.roost("send", "bob", "hello")
    for change, days in ("1d", [b"3"]), ("off", []):
        chat(bob, "/to robot", f"/disappear {change}")
        tap.connections.clear()
        robot.roost("send", "@bob", "--file", nodes.random_file(tmp_path, 9))
        [fields] = re.findall(rb"(?i)upload-metadata: (.*)\r", b"".join(sent for sent, _ in tap.connections))
        assert [base64.b64decode(text) for text in re.findall(rb"days ([^,]+)", fields)] == days


def test_a_script_answers_the_message_that_has_waited_for_it(world):
    _, robot, bob = world
    assert robot.texts(1) == ["hi"]
    # They do not fit into one window of the connection.
    chat(bob, "/to robot", *map(str, range(70)), "deploy?")
    assert "(re bob: “deploy?”) yes" in chat(robot, "/reply yes", options=["--to", "@bob"]).stdout


def test_a_name_means_a_group_that_the_device_has_not_heard_of(world, tmp_path, stack):
    node, robot, bob = world
    stranger = Device("ops", node, tmp_path, stack)
    chat(bob, "/group ops robot")
    assert "ops is ambiguous" in chat(robot, "/to ops", "for the group").stdout
    assert "Ops is ambiguous" in chat(robot, options=["--to", "Ops"], code=1).stderr
    assert "ops is ambiguous" in robot.roost("send", "ops", "for the group", code=1).stderr
    robot.roost("send", "@ops", "for the person")
    assert stranger.texts(1) == ["for the person"]

    for name, text, lines, options in [
        ("hens", "by /to", ["/to hens", "by /to"], []),
        ("Geese", "by --to", ["by --to"], ["--to", "geese"]),
    ]:
        chat(bob, f"/group {name} robot")
        chat(robot, *lines, options=options)
        assert read(bob, text)[0] == group_of(bob, name)
    chat(bob, "/group ducks robot")
    chat(robot, "/forward #1 ducks")
    assert robot.sql("SELECT conversation FROM message WHERE isForwarded") == [(group_of(bob, "ducks"),)]


def test_a_body_without_encryption_is_named_as_such(world, stack):
    node, robot, _ = world
    assert robot.texts(1) == ["hi"]
    sender = PlainClient("careless", node)
    stack.enter_context(sender.socket)
    for body in "bG93IG9uIGRpc2s=", "bG93IG9uIGRpc2s=", "CAAA":
        sender.write({"send": {"to": "robot", "body": body}})
        sender.read_until(b'"sent"')
    assert "(not encrypted, so not shown" in robot.roost("listen", "--count", 1).stdout
    plain, newer = map(json.loads, robot.roost("listen", "--json", "--count", 2).stdout.splitlines())
    assert (plain["type"], plain["encrypted"]) == ("info", False) and plain["text"].startswith("not encrypted")
    assert newer["text"] == "made by a newer app" and "encrypted" not in newer

    def refusal():
        return robot.roost("send", "careless", "who are you?", "--timeout", 1, code=75).stderr

    wait_for("the cause", lambda: "careless has no keys yet" in refusal())


def test_stop_on_error_ends_a_chat_at_its_first_failure(world, tmp_path):
    _, robot, bob = world
    strict = ["--stop-on-error"]
    for lines, failure in [
        (["/to nobody", "hello"], "line 2 has failed: .*nobody"),
        (["/group x nobody"], "line 1 has failed: user not found"),
        (["/to bob", "/save 1"], "line 2 has failed"),
        (["/to nobody", f"/send-original {nodes.random_file(tmp_path, 9)}"], "line 2 has failed: .*nobody"),
    ]:
        assert re.search(failure, chat(robot, *lines, "/to bob", "skipped", options=strict, code=1).stderr)
    assert "has no answer" in chat(robot, "/remove-device 7", options=strict, code=1).stderr
    chat(robot, "/group x nobody", "/to bob", "without the flag")
    chat(robot, "/group x bob", "/to bob", "with the flag", "/quit", options=strict)
    read(bob, "with the flag")
    texts = bob.sql("SELECT CAST(text AS TEXT) FROM message WHERE author = 'robot' AND text NOT NULL ORDER BY id")
    assert texts == [("hello",), ("without the flag",), ("with the flag",)]


def test_stop_on_error_blames_no_line_for_an_older_message(world):
    node, robot, bob = world
    nodes.register(node, "keyless")
    chat(robot, "/to keyless", "this one waits", "/quit")
    chat(robot, "/group x bob", "this one leaves", options=["--stop-on-error"])
    assert robot.sql("SELECT count(*) FROM outbox WHERE conversation = 'keyless'") == [(1,)]
    read(bob, "this one leaves")
    assert "unsent messages and files: 1" in chat(robot, options=["--stop-on-error"], code=1).stderr


def test_a_job_without_its_directory_leaves_no_device_behind(world, tmp_path):
    node, robot, _ = world

    def job(folder, *words, lines=""):
        environment = {**os.environ, "XDG_STATE_HOME": str(tmp_path / folder)}
        return finish(build.ROOST, *words, "--node", node.url, *LOGIN[1:], input=lines, code=1, env=environment).stderr

    for words in ["send", "bob", "hi"], ["listen"]:
        errors = job(words[0], *words, "--user", "robot")
        assert "logged out again" in errors and f"Keep {tmp_path / words[0]}" in errors
    assert "not linked" not in chat(robot, "/devices").stdout.replace("and is not linked", "")

    # The chat can link a device, so it keeps one. A later failure does not end that.
    lines = "/new-identity\nnot the password\n"
    assert "line 2 has failed: wrong password" in job("send", "chat", "robot", "--stop-on-error", lines=lines)
    assert "logged out" not in job("send", "send", "bob", "hi")
    for _ in range(4):
        nodes.request("POST", node.url + "/v1/sessions", {"name": "robot", "password": LOGIN[-1]}).ok()
    [(own,)] = robot.sql("SELECT CAST(json AS TEXT) FROM setting WHERE name = 'device'")
    errors = job("full", "send", "bob", "hi", "--user", "robot")
    assert re.findall(r"(\d+) \(Terminal, linked\)", errors) == re.findall(r"\d+", own)
    assert errors.count("(Terminal)") == 1


def test_a_file_gets_a_free_name_behind_a_thousand_others(world, tmp_path):
    _, robot, bob = world
    inbox, picture = tmp_path / "inbox", tmp_path / "door.txt"
    inbox.mkdir()
    for name in ["door.txt", *(f"door ({number}).txt" for number in range(2, 1001))]:
        (inbox / name).touch()
    picture.write_text("a visitor")
    robot.roost("send", "bob", "--file", picture)
    bob.roost("listen", "--save", inbox, "--count", 2)
    assert (inbox / "door (1001).txt").read_text() == "a visitor"
