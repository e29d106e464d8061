"""A terminal hears from the nodes of new passwords and logins."""

import contextlib
import json
import os
import sqlite3

import pytest

from harness import build, nodes
from harness.http_client import request
from harness.operating import finish
from harness.people import Chat, PlainClient
from harness.waiting import wait_for

PASSWORD = "correct horse"
CHANGED = "your password was changed"


@pytest.fixture
def node(start_cluster):
    return start_cluster(1, ["--logins-per-minute", "0"], slots=8).nodes[0]


def run(node, folder, *words, typed=""):
    variables = {**os.environ, "XDG_STATE_HOME": str(folder / "alice"), "ROOST_PASSWORD": PASSWORD}
    return finish(build.ROOST, *words, "--user", "alice", "--node", node.url, env=variables, input=typed)


def log_in(node, name="alice"):
    return request("POST", f"{node.url}/v1/sessions", {"name": name, "password": PASSWORD}).ok().json()


def use_reset_link(node, name="alice"):
    link = finish(build.ROOST, "user", "reset-password", name, "--json", "--data", node.folder / "data").stdout
    request("POST", f"{node.url}/v1/password-reset", {"code": json.loads(link)["code"], "password": PASSWORD}).ok()


def test_a_terminal_hears_of_all_changes_but_its_own(node, person, tmp_path):
    run(node, tmp_path, "listen", "--count", 0, "--register")
    code = run(node, tmp_path, "recovery", "new").stdout
    run(node, tmp_path, "recovery", "password")
    thief = log_in(node)
    alice = person("alice", node, registers=False)
    alice.prints(f"/remove-device {thief['device']}")
    alice.prints(f"device {log_in(node)['device']} has logged in")
    assert CHANGED not in alice.output.read_text()
    change = {"password": PASSWORD, "newPassword": PASSWORD}
    for count, set_password in enumerate([
        lambda: request("PUT", f"{node.url}/v1/me/password", change, token=thief["token"]).ok(),
        lambda: use_reset_link(node),
        lambda: run(node, tmp_path / "thief", "recovery", "use", typed=code),
        lambda: run(node, tmp_path / "thief", "recovery", "password"),
    ], 1):
        set_password()
        wait_for(f"warning {count}", lambda count=count: alice.output.read_text().count(CHANGED) == count)
    alice.prints("was added and can read your messages")


@pytest.mark.parametrize("proof", ["code", "link"])
def test_a_password_that_a_command_has_set_here_causes_no_warning(node, tmp_path, proof):
    run(node, tmp_path, "listen", "--count", 0, "--register")
    code = run(node, tmp_path, "recovery", "new").stdout
    new = tmp_path / "new"
    if proof == "code":
        new.mkdir()
        with Chat(build.ROOST, new, "alice", node, False) as chat:
            chat.prints("/add-device")
            chat.enter("/quit")
            chat.process.wait()
    run(node, new, "recovery", "use", typed=code)
    if proof == "link":
        made = finish(build.ROOST, "user", "reset-password", "alice", "--json", "--data", node.folder / "data").stdout
        variables = {**os.environ, "XDG_STATE_HOME": str(new / "alice"), "ROOST_PASSWORD": PASSWORD}
        finish(build.ROOST, "new-password", json.loads(made)["code"], "--node", node.url, env=variables)
    assert CHANGED not in run(node, new, "send", "alice", "one").stderr
    assert CHANGED in run(node, tmp_path, "send", "alice", "two").stderr


def test_a_terminal_hears_once_that_another_device_has_ended_the_code(node, tmp_path):
    ended = "has ended your recovery code"
    run(node, tmp_path, "listen", "--count", 0, "--register")
    code = run(node, tmp_path, "recovery", "new").stdout
    run(node, tmp_path / "thief", "recovery", "use", typed=code)
    run(node, tmp_path / "thief", "recovery", "off")
    assert ended not in run(node, tmp_path / "thief", "send", "alice", "one").stderr
    printed = run(node, tmp_path, "send", "alice", "two").stderr
    assert ended in printed and "roost recovery take-over" in printed and "if that was not you: quit" in printed
    assert ended not in run(node, tmp_path, "send", "alice", "three").stderr

    sample = json.loads((nodes.ROOT / "Tests/released/records/ended-code").read_text())["terminal"]
    [path] = {path.resolve() for path in (tmp_path / "alice").rglob("*.sqlite")}
    with contextlib.closing(sqlite3.connect(path)) as database:
        [[row]] = database.execute("SELECT json FROM setting WHERE name = 'knownLogins'")
    known = json.loads(row)
    stored = json.dumps({"endedCode": known["endedCode"], "warnings": known["warnings"][-1:]})
    assert json.loads(stored.replace(str(known["endedCode"]), str(sample["endedCode"]))) == sample


def test_stored_warnings_reach_a_script_once_and_stay_for_the_chat(node, person, tmp_path):
    run(node, tmp_path, "listen", "--count", 0, "--register")
    sample = json.loads((nodes.ROOT / "Tests/released/records/known-logins").read_text())["terminal"]
    [path] = (tmp_path / "alice").rglob("*.sqlite")
    with contextlib.closing(sqlite3.connect(path)) as database, database:
        [[device]] = database.execute("SELECT json FROM setting WHERE name = 'device'")
        row = json.dumps({**sample, "device": int(json.loads(device))}).encode()
        database.execute("INSERT OR REPLACE INTO setting VALUES ('knownLogins', ?)", [row])
    printed = run(node, tmp_path, "send", "alice", "one").stderr
    assert CHANGED in printed and "device 8 has" in printed and "device 7 has" not in printed
    assert "logged in" not in run(node, tmp_path, "send", "alice", "two").stderr
    person("alice", node, registers=False).prints("device 7 has logged in")


def test_only_a_client_that_asks_gets_hints(node):
    client, nonce = PlainClient("bob", node), str(int.from_bytes(b"logins", "big"))
    with client.socket:
        use_reset_link(node, "bob")
        client.write({"ping": {"nonce": "7"}})
        received = b""
        while b'"7"' not in received:
            received += client.socket.recv(65536) or pytest.fail("the node has closed the connection")
        assert nonce.encode() not in received
        client.write({"ping": {"nonce": nonce}})
        client.read_until(nonce.encode())
        use_reset_link(node, "bob")
        client.read_until(nonce.encode())
