"""An operator lists groups, gives one a new admin, and dissolves one."""

import contextlib
import json
import pathlib
import re
import shutil
import subprocess

import pytest

from harness import build, network, nodes
from harness.operating import finish
from harness.waiting import PATIENCE, wait_for
from operators.restoring.case import OPTIONS, admin, ask
from operators.test_rewinds import CutLogs
from terminal.test_failures import Device

NOWHERE = "0123456789abcdef"


@pytest.fixture(scope="module")
def node(roost):
    with network.free_ports() as port, nodes.Cluster(roost, 1, port, OPTIONS, slots=8) as cluster:
        yield cluster.nodes[0]


def operate(node, *words, code=0, typed=""):
    return finish(build.ROOST, *words, "--data", node.folder / "data", code=code, input=typed)


def listed(node, *words):
    return json.loads(operate(node, "group", "list", "--json", *words).stdout)


def make(node, token, name, *members):
    return ask(node, "POST /v1/groups", token, {"name": name, "members": members}).json["group"]


def gather(person, node, title, *names):
    """A signed group of the first person. Returns its address and the chats."""
    chats = [person(name, node) for name in names]
    for chat in chats:
        chat.enter("/groups")
        chat.prints("no group")
    chats[0].enter(" ".join(["/group", title, *names[1:]]), "welcome")
    for chat in chats:
        chat.prints("welcome")
    return listed(node, "--member", names[0])["groups"][0]["group"], chats


def test_a_member_takes_over_from_a_disabled_admin(node, person):
    group, (_, bob, carol) = gather(person, node, "hens", "alice", "bob", "carol")
    assert not listed(node, "--without-admin", "--search", "hens")["groups"]
    operate(node, "user", "disable", "alice")
    table = operate(node, "group", "list", "--without-admin", "--search", "HEN")
    assert table.stdout.splitlines()[1].split() == [group, "3", "alice", "(disabled)", "hens"]
    assert "roost group promote" in table.stderr

    nodes.register(node, "stranger")
    assert "is not in the group" in operate(node, "group", "promote", group, "stranger", code=1).stderr
    assert "no active account" in operate(node, "group", "promote", group, "alice", code=1).stderr
    line = operate(node, "group", "promote", group[1:].upper(), "Bob").stdout.partition("see: ")[2].strip()
    assert re.fullmatch(r"the-operator-\d+ made bob an admin", line)
    assert "an admin already" in operate(node, "group", "promote", group, "bob").stdout
    for chat in bob, carol:
        chat.prints(line)

    # The signed lists still agree, so a newcomer gets keys.
    dora = person("dora", node)
    dora.prints("* connected to")
    bob.enter(f"/to {group}", "/remove alice", "/add dora")
    carol.prints("bob added dora")
    carol.enter(f"/to {group}", "hello dora")
    dora.prints("hello dora")
    assert not listed(node, "--member", "alice")["groups"]
    entry = f"POST /admin/v1/groups/{group}/promote", "user=bob", 200
    assert entry in [(each["request"], each["details"], each["status"]) for each in admin(node, "audit")["entries"]]


def test_a_dissolved_group_takes_no_message_and_no_member(node, person, tmp_path):
    with contextlib.ExitStack() as stack:
        away, token = Device("away", node, tmp_path, stack), nodes.register(node, "guest")
        ask(node, "PATCH /v1/me", token, {"privacy": {"groups": "nobody"}})
        group, (erin, fred) = gather(person, node, "owls", "erin", "fred")
        erin.enter("/add away", "/add guest", "/link", "last words")
        fred.prints("last words")
        assert ask(node, "GET /v1/requests", token).json["invitations"]
        secret = erin.output.read_text().split(f"/join {group} ")[1].split()[0]
        code = admin(node, "invitations", {"groups": [group]})["code"]

        refused = operate(node, "group", "dissolve", group, typed="yes\n", code=1)
        assert '"owls" with 3 members' in refused.stderr and listed(node, "--search", "owls")["total"] == 1
        done = operate(node, "group", "dissolve", group, "--json", typed=f"{group[1:]}\n")
        line = json.loads(done.stdout)["changedBy"] + " dissolved the group"
        assert "restore" in done.stderr
        assert "dissolved already" in operate(node, "group", "dissolve", group).stdout
        assert "was dissolved" in operate(node, "group", "promote", group, "fred", code=1).stderr
        for chat in erin, fred:
            chat.prints(line)
        assert {"last words", line} < set(away.texts(4))
        nodes.register(node, "owls")
        assert "you are not in this group" in away.roost("send", group, "too late", code=1).stderr
        assert f"{group} for a group" in away.roost("send", "owls", "too late", code=1).stderr

    assert not listed(node, "--search", "owls")["groups"] and not listed(node, "--member", "fred")["groups"]
    assert not ask(node, "GET /v1/requests", token).json["invitations"]
    assert ask(node, f"PUT /v1/requests/{group}", token, {}).status == 404
    assert ask(node, f"POST /v1/groups/{group}/join", token, {"secret": secret}).status == 403
    late = ask(node, "POST /v1/users", body={"name": "late", "password": "correct horse", "invitation": code})
    assert late.status == 201 and not listed(node, "--member", "late")["groups"]


def test_the_end_of_an_account_names_the_members_who_could_not_read_it_yet(node):
    token = nodes.register(node, "leaver")
    nodes.register(node, "present")
    operate(node, "user", "import", "-", typed="user\nabsent\n")
    make(node, token, "geese", "present", "absent")
    update = "import", "-", "--update"
    for words in (*update, "--dry-run"), update, ("disable", "leaver"), ("delete", "leaver", "--yes"):
        result = operate(node, "user", *words, typed="user,state\nleaver,disabled\n")
        assert "have no device yet: absent. " in result.stderr


def test_the_pages_of_the_list_have_each_group_once(node):
    token = nodes.register(node, "founder")
    made = sorted(make(node, token, f"flock {number}") for number in range(5))
    first = listed(node, "--search", "flock", "--limit", 3)
    second = listed(node, "--member", "founder", "--limit", 3, "--after", first["next"][1:])
    assert [each["group"] for each in first["groups"] + second["groups"]] == made
    assert (first["total"], second.get("next")) == (5, None)


def test_a_mistake_is_named(node):
    assert "roost group list" in operate(node, "group", "dissolve", "hens", code=64).stderr
    assert "no such group" in operate(node, "group", "dissolve", NOWHERE, "--yes", code=1).stderr
    assert "user not found" in operate(node, "group", "list", "--member", "nobody", code=1).stderr
    assert admin(node, "groups?cursor=8") == "BAD_REQUEST"
    assert admin(node, "groups/alice/dissolve", {}) == "BAD_GROUP"


@pytest.mark.needs("conda:node22")
def test_the_javascript_client_follows_an_operator(node, conda_programs, tmp_path):
    script = pathlib.Path(__file__).with_name("group-members.js")
    command = ["node", "--no-warnings", script, node.url]
    with subprocess.Popen(command, cwd=tmp_path, stdout=subprocess.PIPE, text=True) as process:
        try:
            group = process.stdout.readline().strip()
            operate(node, "group", "promote", group, "js-ben")
            assert process.stdout.readline() == "has removed\n"
            operate(node, "group", "dissolve", group, "--yes")
            assert process.wait(PATIENCE) == 0
        finally:
            process.kill()


def test_a_restore_brings_a_group_back_until_the_command_is_repeated(node, person):
    group, [gina] = gather(person, node, "swans", "gina")
    operate(node, "backup", node.folder / "backups", "--pace", 100)
    operate(node, "group", "dissolve", group, "--yes")
    gina.prints("dissolved the group")
    node.kill()
    shutil.rmtree(node.folder / "data")
    node.start()
    node.wait_until_ready("/livez")
    operate(node, "restore", node.folder / "backups", "--expect", 1, "--closed")
    assert listed(node, "--search", "swans")["total"] == 1
    operate(node, "group", "dissolve", group, "--yes")
    operate(node, "reopen")
    wait_for("two authors", lambda: len(set(re.findall(r"(\S+) dissolved the group", gina.output.read_text()))) == 2)
    assert listed(node, "--search", "swans")["total"] == 0


def test_the_next_holder_of_a_name_hears_nothing_of_a_group_after_a_closed_restore(node, person):
    group, (hanna, _) = gather(person, node, "board", "hanna", "ivo")
    operate(node, "backup", node.folder / "backups-2", "--pace", 100)
    node.kill()
    shutil.rmtree(node.folder / "data")
    node.start()
    node.wait_until_ready("/livez")
    operate(node, "restore", node.folder / "backups-2", "--expect", 1, "--closed")
    operate(node, "user", "delete", "ivo", "--yes")
    refusal = operate(node, "user", "release", "ivo", "--yes", code=1).stderr
    assert group in refusal and "roost reopen" in refusal
    operate(node, "reopen")
    operate(node, "user", "release", "ivo", "--yes")
    nodes.register(node, "ivo")
    hanna.prints("ivo left")
    assert json.loads(operate(node, "queue", "show", "ivo", "--json").stdout)["messages"] == 0


@pytest.mark.long
def test_a_change_after_a_rewind_is_told(start_cluster, person):
    [node] = start_cluster(1, OPTIONS, slots=8).nodes
    group, (_, bob) = gather(person, node, "hens", "alice", "bob")
    point = CutLogs([node])
    nodes.register(node, "forgotten")
    point.strike()
    author = json.loads(operate(node, "group", "dissolve", group, "--yes", "--json").stdout)["changedBy"]
    bob.prints(f"{author} dissolved the group")
