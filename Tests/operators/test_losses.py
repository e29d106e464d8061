"""The record of losses on real nodes: where a loss shows, what it closes, and how it ends."""

import base64
import json
import re
import shutil
import signal
import urllib.parse

import pytest

from harness import build, nodes, people
from harness.http_client import Refusal, request
from harness.operating import admin_port, admin_request, fetch, finish, run
from harness.waiting import wait_for

# The first format of the file `losses`: an accepted loss of unknown data, and an open one of a message.
SAMPLE = """
UlNDTAEAAADcAgAAWCyuC3sibG9zc2VzIjpbeyJpZCI6ImZiN2FkODE0LTEiLCJub2RlIjoibjAiLCJjYXVzZSI6ImRhbWFnZWRMb2ciLCJmb3VuZEF0TXMi
OjE3OTg2NzE2Nzg3NDEsImFjY2VwdGVkQXRNcyI6MTc5ODY3MTY4NDUzMCwibG9zdCI6eyJ1bmtub3duU2xvdHMiOltdLCJhY2NvdW50cyI6W10sImlzQ3V0
IjpmYWxzZSwiaG9sZHNBbGxOYW1lcyI6ZmFsc2UsIm1lc3NhZ2VzIjpbXSwiZmlsZXMiOltdfSwicmV2aXNpb24iOjEsIm5vZGVJRCI6ImU2NTQ2MjFjLTJl
N2ItNDhkNi1hMDBmLWNiN2Q0YjA5ZjU5OSIsImxhc3RGb3VuZEF0TXMiOjE3OTg2NzE2Nzg3NDEsInN1bW1hcnkiOiJ1bmtub3duIGRhdGEgaW4gOCBzbG90
cyIsImtleSI6ImZiN2FkODE0In0seyJpZCI6ImZiNmQ4ZTJkLTEiLCJub2RlIjoibjAiLCJjYXVzZSI6ImRhbWFnZWRMb2ciLCJmb3VuZEF0TXMiOjE3OTg2
NzE2ODY3MjEsImxvc3QiOnsidW5rbm93blNsb3RzIjpbXSwiYWNjb3VudHMiOltdLCJpc0N1dCI6ZmFsc2UsImhvbGRzQWxsTmFtZXMiOmZhbHNlLCJtZXNz
YWdlcyI6W3siY291bnQiOjEsInJlY2lwaWVudCI6ImJvYiIsInNlbmRlciI6ImFsaWNlIn1dLCJmaWxlcyI6W119LCJyZXZpc2lvbiI6MSwibm9kZUlEIjoi
ZTY1NDYyMWMtMmU3Yi00OGQ2LWEwMGYtY2I3ZDRiMDlmNTk5IiwibGFzdEZvdW5kQXRNcyI6MTc5ODY3MTY4NjcyMSwic3VtbWFyeSI6ImF0IGxlYXN0IDEg
bWVzc2FnZSIsImtleSI6ImZiNmQ4ZTJkIn1dfQ==
"""


def operate(node, *words, code=0):
    return run(build.ROOST, *words, "--data", node.folder / "data", code=code)


def losses(node):
    return json.loads(operate(node, "losses", "--json"))


def open_loss(node):
    """The one open loss, once nothing more can be added to it."""
    def look():
        answer = losses(node)
        return answer["isComplete"] and answer["losses"]
    [loss] = wait_for("a loss", look, pause=0.3)
    return loss


def gauge(node):
    return float(re.search(r"(?m)^roost_losses (\S+)", admin_request(node, "/metrics"))[1])


def kept(node):
    return list(node.folder.glob("data/damaged/*"))


def sign_up(node, name):
    """`None`, or the code of the refusal."""
    answer = request("POST", node.url + "/v1/users", {"name": name, "password": "correct horse"})
    return None if answer.status == 201 else answer.json()["error"]["code"]


def start(node):
    node.start()
    node.wait_until_ready()


def doctor(node):
    settings = node.folder / "roost.yaml"
    settings.write_text(f"data: {node.folder / 'data'}\n")
    result = finish(build.ROOST, "doctor", "--config", settings, code=None)
    return result.returncode, result.stdout


@pytest.fixture
def without_accounts(start_cluster):
    """A single node whose segment with the account of alice is gone."""
    node = start_cluster(1, slots=8).nodes[0]
    nodes.register(node, "alice")
    node.kill(signal.SIGTERM)
    [segment] = node.folder.glob("data/log/*.segment")
    segment.unlink()
    start(node)
    return node


@pytest.fixture
def stopped_with_damage(start_cluster):
    """A stopped cluster of one node, with one flipped bit in a message from alice that waits for bob."""
    cluster = start_cluster(1, slots=8)
    [node] = cluster.nodes
    nodes.register(node, "bob")
    body = nodes.RANDOM.randbytes(300)
    alice = people.PlainClient("alice", node)
    with alice.socket:
        alice.write({"send": {"to": "bob", "stream": "1", "n": "1", "body": base64.b64encode(body).decode()}})
        alice.read_until(b'"sent"')
    node.kill(signal.SIGTERM)
    [segment] = node.folder.glob("data/log/*.segment")
    content = bytearray(segment.read_bytes())
    content[content.index(body[100:120])] ^= 1
    segment.write_bytes(content)
    return cluster, bytes(content)


@pytest.fixture
def without_message(stopped_with_damage):
    start(stopped_with_damage[0].nodes[0])
    return stopped_with_damage


def test_a_loss_shows_everywhere_until_it_is_accepted(without_message):
    cluster, damaged = without_message
    [node] = cluster.nodes
    loss = open_loss(node)
    assert (loss["node"], loss["cause"]) == ("n0", "damagedLog")
    assert loss["lost"]["messages"] == [{"sender": "alice", "recipient": "bob", "count": 1}]
    wait_for("the log is rid of the damage", lambda: not list(node.folder.glob("data/log/0000000001-*")))

    for end in signal.SIGKILL, signal.SIGTERM:
        node.kill(end)
        start(node)
        assert open_loss(node) == loss and gauge(node) == 1
    assert damaged in [path.read_bytes() for path in kept(node)]
    assert "messages from alice to bob: at least 1" in operate(node, "losses")
    code, findings = doctor(node)
    assert code == 1
    for text in operate(node, "status", "--check", code=2), operate(node, "status"), findings:
        assert "n0 has lost at least 1 message" in text and f"The loss {loss['id']} concerns alice and bob" in text
    view = json.loads(admin_request(node, "/admin/v1/overview"))
    assert (view["severity"], view["problems"][0]["kind"]) == ("critical", "dataLost")
    assert 'roost_problem{kind="dataLost",severity="critical"} 1' in admin_request(node, "/metrics")
    assert sign_up(node, "carol") is None, "no account is lost"

    assert f"Accepted {loss['id']}" in operate(node, "losses", "accept", loss["id"].upper())
    assert not kept(node) and gauge(node) == 0
    assert loss["id"] in operate(node, "audit")
    node.kill()
    start(node)
    answer = losses(node)
    assert (answer["losses"], [each["id"] for each in answer["accepted"]]) == ([], [loss["id"]])
    assert not any(b"alice" in path.read_bytes() for path in node.folder.glob("data/losses*"))
    assert "has lost" not in operate(node, "status") + doctor(node)[1]


@pytest.mark.parametrize("name, words", [
    ("losses.new", "n0 cannot store the record of losses"), ("damaged", "n0 cannot keep a damaged file")])
def test_a_damaged_segment_stays_until_its_loss_is_on_disk(stopped_with_damage, name, words):
    cluster, damaged = stopped_with_damage
    [node] = cluster.nodes
    [segment] = node.folder.glob("data/log/*.segment")
    # Rights do not stop root, but a link to itself does.
    obstacle = node.folder / "data" / name
    obstacle.symlink_to(name)
    node.start()
    node.wait_until_ready("/livez")
    check = [build.ROOST, "status", "--check", "--data", node.folder / "data"]
    wait_for("writes that wait", lambda: re.search(
        f"{words} .*symbolic links.*it stores nothing", finish(*check, code=None).stdout), pause=0.5)
    assert segment.exists()

    obstacle.unlink()
    wait_for("the log is rid of the damage", lambda: not segment.exists())
    assert damaged in [path.read_bytes() for path in kept(node)]
    wait_for("the end of the problem", lambda: "cannot" not in finish(*check, code=2).stdout, pause=0.5)
    node.kill()
    start(node)
    assert open_loss(node)["lost"]["messages"] == [{"sender": "alice", "recipient": "bob", "count": 1}]


def test_a_member_that_records_no_losses_is_named_and_fails_nothing(start_cluster, tmp_path):
    first, _, old = start_cluster(3, slots=8).nodes
    nodes.register(first, "alice")
    version = json.loads(admin_request(first, "/admin/v1/overview"))["ring"]["version"]
    old.kill(signal.SIGTERM)
    # Without the capability `questions` it answers none, as an earlier release answers none about losses.
    old.command += ["--pretend-versions", f"{version},{version},identities,gaps,admission,backup"]
    start(old)
    wait_for("its answer", lambda: not losses(first)["unreached"], pause=0.3)
    assert not losses(first)["isComplete"]
    assert "More may be lost: n2 runs a release that records no losses" in operate(first, "losses")
    for _ in range(2):
        operate(first, "backup", tmp_path / "backups", "--keep", 1)
    assert len(list(tmp_path.glob("backups/*.index"))) == 2
    check = [build.ROOST, "status", "--check", "--data", first.folder / "data"]
    wait_for("a check that passes", lambda: finish(*check, code=None).returncode == 0, pause=0.5)
    assert "Not checked: the losses of n2." in operate(first, "status")


def test_a_second_loss_changes_the_id_although_it_lists_the_same(without_accounts):
    node = without_accounts
    first = open_loss(node)
    run(build.ROOST, "user", "add", "alice", "--data", node.folder / "data", input="correct horse\n")
    node.kill(signal.SIGTERM)
    max(node.folder.glob("data/log/*.segment")).unlink()
    start(node)
    second = open_loss(node)
    assert (second["key"], second["lost"]) == (first["key"], first["lost"])
    assert second["lastFoundAtMs"] > first["lastFoundAtMs"]
    assert "NO_SUCH_LOSS" in operate(node, "losses", "accept", first["id"], code=1)


def test_only_an_operator_gives_out_a_lost_name(without_accounts):
    node = without_accounts
    open_loss(node)
    assert [sign_up(node, name) for name in ("alice", "bob")] == ["SIGN_UP_CLOSED"] * 2
    run(build.ROOST, "user", "add", "alice", "--data", node.folder / "data", input="correct horse\n")
    assert sign_up(node, "alice") == "NAME_TAKEN"
    operate(node, "losses", "accept", "--all")
    assert sign_up(node, "bob") is None


def test_a_wrong_id_or_token_accepts_nothing(without_accounts):
    node = without_accounts
    loss = open_loss(node)
    for ids in ["nonsense"], [loss["key"]], [f"{loss['key']}-{loss['revision'] - 1}"], [loss["id"], "../ring"], [""]:
        assert "NO_SUCH_LOSS" in operate(node, "losses", "accept", *ids, code=1)
    for words in [], ["--all", loss["id"]]:
        assert "either the ids" in operate(node, "losses", "accept", *words, code=64)
    with pytest.raises(Refusal, match="400"):
        admin_request(node, "/admin/v1/losses/accept", {"ids": loss["id"]})
    reader = operate(node, "read-token").strip()
    with pytest.raises(Refusal, match="403"):
        fetch(f"http://127.0.0.1:{admin_port(node)}/admin/v1/losses/accept", reader, {"ids": [loss["id"]]})
    assert open_loss(node) == loss


def test_a_loss_spreads_and_outlives_its_finder(without_message):
    cluster, _ = without_message
    [finder] = cluster.nodes
    loss = open_loss(finder)
    port = urllib.parse.urlsplit(finder.url).port
    second, third = (nodes.Node(build.ROOST, cluster.folder, n, port, f"127.0.0.1:{port + 1}", []) for n in (1, 2))
    for node in second, third:
        cluster.nodes.append(node)
        node.start()
    wait_for("the new nodes", lambda: "roost add n1 n2" in operate(finder, "status"), pause=0.5)
    operate(finder, "add", "n1", "n2", "--yes")
    wait_for("the record on each disk", lambda: all(kept(node) for node in cluster.nodes))

    for node in cluster.nodes:
        node.kill()
    for node in second, third:
        node.start()
    for node in second, third:
        node.wait_until_ready()
    answer = wait_for("n1's answer", lambda: "n1" not in (found := losses(third))["unreached"] and found, pause=0.3)
    assert (answer["losses"], answer["isComplete"], answer["unreached"]) == ([loss], False, ["n0"])
    assert "n0 has lost at least 1 message" in operate(second, "status", "--check", code=2)
    assert "n0 learns of it when it answers again" in operate(third, "losses", "accept", loss["id"])
    wait_for("n1 to know", lambda: gauge(second) == 0)

    start(finder)
    wait_for("the finder to delete its files", lambda: not kept(finder))
    assert [losses(node)["losses"] for node in cluster.nodes] == [[]] * 3


@pytest.mark.parametrize("gone", [["losses"], ["damaged"], ["losses", "losses.copy"]], ids="+".join)
def test_a_loss_outlives_damage_to_its_record(without_accounts, gone):
    node = without_accounts
    loss = open_loss(node)
    # Otherwise the next start finds the damage again.
    wait_for("the log is whole", lambda: "missing" not in finish(
        build.ROOST, "log", "inspect", node.folder / "data", code=None).stdout, pause=0.3)
    node.kill()
    for name in gone:
        path = node.folder / "data" / name
        if path.is_dir():
            shutil.rmtree(path)
        else:
            path.write_bytes(b"damaged")
    start(node)
    found = open_loss(node)
    assert (found["key"], found["cause"]) == (loss["key"], "damagedLog" if len(gone) == 1 else "lostRecord")
    assert sign_up(node, "alice") == "SIGN_UP_CLOSED"
    wait_for("the mark", lambda: kept(node))


def test_a_record_that_cannot_be_opened_ends_the_start_and_stays(without_accounts):
    node = without_accounts
    loss = open_loss(node)
    node.kill(signal.SIGTERM)
    record, aside = node.folder / "data/losses", node.folder / "aside"
    record.rename(aside)
    record.mkdir()
    result = finish(*node.command, code=None)
    assert result.returncode != 0 and str(record) in result.stderr
    record.rmdir()
    aside.rename(record)
    start(node)
    assert open_loss(node) == loss


def test_the_first_format_of_the_record_is_read(start_cluster):
    node = start_cluster(1, slots=8).nodes[0]
    node.kill()
    (node.folder / "data/losses").write_bytes(base64.b64decode(SAMPLE))
    start(node)
    loss = open_loss(node)
    assert (loss["id"], loss["cause"], loss["foundAtMs"]) == ("fb6d8e2d-1", "damagedLog", 1798671686721)
    assert loss["lost"]["messages"] == [{"sender": "alice", "recipient": "bob", "count": 1}]
    assert [each["summary"] for each in losses(node)["accepted"]] == ["unknown data in 8 slots"]
