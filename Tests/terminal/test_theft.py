"""A thief has alice's password, device or recovery code, and an operator helps her."""

import concurrent.futures
import contextlib
import http.client
import json
import os
import sqlite3
import threading

import pytest

from harness import build
from harness.http_client import request
from harness.operating import finish
from harness.people import Chat
from harness.waiting import PATIENCE, wait_for
from operators.restoring.case import admin

FIRST, THIEFS, LAST = "correct horse", "stolen horse", "battery staple"
UNREADABLE = "bob: (could not be read: ask bob to send it again)"


class Scene:
    def __init__(self, node, folder):
        self.node, self.folder = node, folder

    def on(self, device, *words, password=FIRST, typed="", code=0):
        variables = {**os.environ, "XDG_STATE_HOME": str(self.folder / device), "ROOST_PASSWORD": password}
        user = "bob" if device == "bob" else "alice"
        return finish(
            build.ROOST, *words, "--user", user, "--node", self.node.url, env=variables, input=typed, code=code)

    def operate(self, verb, *words, code=0):
        result = finish(
            build.ROOST, "user", verb, "alice", *words, "--json", "--data", self.node.folder / "data", input="",
            code=code)
        return result.stderr if code else json.loads(result.stdout)

    def ask(self, line, body=None, token=None):
        method, path = line.split()
        return request(method, f"{self.node.url}/v1/{path}", body, token=token)

    def execute(self, device, sql, *values):
        [path] = (self.folder / device).rglob("roost.sqlite")
        with contextlib.closing(sqlite3.connect(path, PATIENCE)) as database, database:
            return database.execute(sql, values).fetchall()

    def log_in(self, password=FIRST):
        return self.ask("POST sessions", {"name": "alice", "password": password})

    def use(self, link):
        return self.ask("POST password-reset", {"code": link["code"], "password": LAST})


@pytest.fixture
def scene(start_cluster, tmp_path):
    """Her phone has saved one message for `scene.code`."""
    scene = Scene(start_cluster(1, ["--logins-per-minute", "0"], slots=8).nodes[0], tmp_path)
    admin(scene.node, "sign-up", {"usersInvite": True})
    for device in "phone", "bob":
        scene.on(device, "listen", "--count", 0, "--register")
    scene.on("phone", "send", "bob", "hello")
    scene.code = scene.on("phone", "recovery", "new").stdout
    return scene


@pytest.mark.parametrize("device", ["new", "phone"])
def test_a_thief_keeps_nothing_and_the_owner_gets_her_chats(scene, device):
    scene.on("thief", "recovery", "use", "--remove-others", password=THIEFS, typed=scene.code)
    token, old_link = scene.log_in(THIEFS).json()["token"], scene.operate("reset-password")
    invitation = {"code": scene.ask("POST invitations", {}, token).ok().json()["code"]}
    assert "nothing was changed" in scene.operate("take-back", code=1)
    assert scene.operate("disable")["recoveryCode"] == "active"
    link = scene.operate("take-back", "--yes")
    shown = scene.operate("enable")
    assert (shown["devices"], shown["recoveryCode"], shown["isTakenBack"]) == ([], "ended", True)

    def expect_locked_out():
        assert scene.log_in(THIEFS).status == scene.ask("GET me", token=token).status == 401
        assert "BAD_RESET_LINK" in scene.use(old_link).text
        assert "BAD_INVITATION" in scene.ask("POST sign-up/invitation", invitation).text
        refusal = scene.on("other", "recovery", "use", password=THIEFS, typed=scene.code, code=1)
        assert "taken the account back" in refusal.stderr

    expect_locked_out()
    scene.use(link).ok()
    expect_locked_out()
    back = scene.on(device, "recovery", "use", password=LAST, typed=scene.code)
    assert "Messages restored: 1." in back.stdout and "roost recovery new" in back.stderr
    expect_locked_out()
    code = scene.on(device, "recovery", "new", password=LAST).stdout
    assert "Messages restored: 1." in scene.on("later", "recovery", "use", typed=code).stdout


def chat_with_bob(scene, device, typed=""):
    variables = {**os.environ, "XDG_STATE_HOME": str(scene.folder / device)}
    return finish(
        build.ROOST, "chat", "alice", "--to", "bob", "--node", scene.node.url, env=variables, input=typed).stdout


def history(scene, device):
    lines = chat_with_bob(scene, device, "/history\n").splitlines()
    return [line.split(" ", 3)[3] for line in lines if line.startswith("| ")]


def wait_on_second_device(scene):
    """Bob writes while no device of hers is logged in, and stays away."""
    scene.on("bob", "listen", "--count", 1)
    scene.use(scene.operate("take-back", "--yes")).ok()
    scene.on("bob", "send", "alice", "for the phone")
    scene.on("second", "recovery", "use", password=LAST, typed=scene.code)
    scene.on("second", "send", "bob", "what was that?")
    assert "bob: (waiting for this message)" in history(scene, "second")


def acknowledge_on_second_device(scene):
    """A short command can end before its `ack`. The nodes would then keep the message for the next device."""
    [(stream, number)] = scene.execute("bob", "SELECT origin, originNumber FROM message WHERE author = 'bob'")
    token = scene.ask("POST sessions", {"name": "bob", "password": FIRST}).json()["token"]
    with Chat(build.ROOST, scene.folder, "alice", scene.node, registers=False, device="second"):
        wait_for("the ack", lambda: scene.ask(
            f"GET messages/alice:{stream}:{number}", token=token).ok().json()["readers"][0]["delivered"])


def test_a_message_that_waits_leaves_a_line_in_the_backup(scene):
    wait_on_second_device(scene)
    code = scene.on("second", "recovery", "new", password=LAST).stdout
    scene.on("third", "recovery", "use", "--remove-others", password=LAST, typed=code)
    assert history(scene, "third")[1] == UNREADABLE
    scene.on("bob", "send", "alice", "back again")
    scene.on("third", "listen", "--count", 1)
    assert history(scene, "third").count(UNREADABLE) == 1


def test_the_author_names_a_waiting_message_that_no_backup_has(scene):
    wait_on_second_device(scene)
    acknowledge_on_second_device(scene)
    scene.on("third", "recovery", "use", "--remove-others", password=LAST, typed=scene.code)
    with Chat(build.ROOST, scene.folder, "bob", scene.node, registers=False):
        # `roost send` prints no lines, so the next chat must.
        wait_for("the line", lambda: scene.on("third", "send", "alice", "a note") and (
            "could not be read" in chat_with_bob(scene, "third")))
    assert UNREADABLE in history(scene, "third")


def test_a_witness_reads_its_backlog_before_it_answers(scene):
    scene.on("bob", "listen", "--count", 1)
    scene.on("bob", "send", "alice", "hi")
    scene.on("phone", "listen", "--count", 1)
    scene.use(scene.operate("take-back", "--yes")).ok()
    scene.on("second", "recovery", "use", password=LAST, typed=scene.code)
    scene.on("second", "send", "bob", "reply")
    scene.on("third", "recovery", "use", "--remove-others", password=LAST, typed=scene.code)
    with Chat(build.ROOST, scene.folder, "bob", scene.node, registers=False) as bob:
        bob.prints("reply")
        wait_for("the line", lambda: "the backup is older" in chat_with_bob(scene, "third"))


def test_a_stored_request_is_answered_after_the_next_start(scene):
    sample = json.loads((build.ROOT / "Tests/released/records/latest-requests").read_text())["terminal"]
    scene.on("bob", "listen", "--count", 1)
    scene.on("bob", "send", "alice", "hi")
    scene.execute("bob", "UPDATE message SET time = 1, hash = randomblob(16) WHERE author = 'alice'")
    scene.execute("bob", "INSERT INTO setting VALUES ('latestRequests', ?)", json.dumps(sample).encode())
    scene.execute("phone", "INSERT INTO setting VALUES ('witness bob', ?)", b"true")
    with Chat(build.ROOST, scene.folder, "bob", scene.node, registers=False):
        wait_for("the line", lambda: "the backup is older" in chat_with_bob(scene, "phone"))


def test_a_failed_backup_does_not_say_that_messages_are_delayed(scene):
    scene.use(scene.operate("take-back", "--yes")).ok()
    scene.on("alice", "recovery", "use", password=LAST, typed=scene.code)
    with Chat(build.ROOST, scene.folder, "alice", scene.node, registers=False) as alice:
        alice.prints("make a new code to save")
        assert "* cannot save the backup: your recovery code has ended" in alice.output.read_text()


@pytest.mark.parametrize("words", [["reset-password"], ["take-back", "--yes"]], ids=lambda words: words[0])
def test_a_link_lifts_the_protection_of_a_code(scene, words):
    scene.on("phone", "recovery", "password", password=THIEFS)
    scene.use(scene.operate(*words)).ok()
    scene.ask("DELETE me", {"password": LAST}, scene.log_in(LAST).json()["token"]).ok()


def test_a_login_on_its_way_does_not_outlast_the_password(scene):
    tokens, is_over = [], threading.Event()

    def renew(device):
        while not is_over.is_set():
            answer = scene.ask("POST sessions", {"name": "alice", "password": FIRST, "device": device})
            tokens.append(answer.json().get("token"))

    devices = [scene.log_in().json()["device"] for _ in range(3)]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        results = pool.map(renew, devices)
        try:
            wait_for("logins", lambda: any(tokens))
            scene.use(scene.operate("take-back", "--yes")).ok()
        finally:
            is_over.set()
    assert len(list(results)) == 3 and scene.operate("show")["devices"] == []


@pytest.mark.parametrize("line", ["DELETE /v1/me", "POST /v1/invitations", "PATCH /v1/me"])
def test_a_slow_request_does_not_outlast_its_login(scene, line):
    login, body = scene.log_in().json(), json.dumps({"password": FIRST}).encode()
    slow = http.client.HTTPConnection(scene.node.url.removeprefix("http://"), timeout=PATIENCE)
    headers = {"Authorization": f"Bearer {login['token']}", "Content-Type": "application/json"}
    slow.request(*line.split(), body[:1], {**headers, "Content-Length": len(body)})
    assert len(scene.operate("log-out", login["device"])["devices"]) == 1
    slow.send(body[1:])
    assert slow.getresponse().status == 401 and scene.operate("show")["state"] == "active"
    slow.close()
    assert "device" in scene.operate("log-out", login["device"], code=1)


def test_an_older_cluster_takes_nothing_back(start_cluster, tmp_path):
    scene = Scene(start_cluster(1, ["--pretend-versions", "6,8"], slots=8).nodes[0], tmp_path)
    scene.on("phone", "listen", "--count", 0, "--register")
    assert "finalize" in scene.operate("take-back", "--yes", code=1)
    scene.log_in().ok()
