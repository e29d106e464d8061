"""Checks sign-up modes, invitations, reset links and released names on three real nodes."""

import datetime
import json
import pathlib
import re
import secrets
import subprocess
import tempfile

import pytest

from harness.nodes import Cluster
from harness.people import Chat, PlainClient
from harness.waiting import wait_for
from released.samples.clock import Clock

from .server import PASSWORD, add_user, admin, ask, at_once, log_in, request, restart, roost, same, sign_up


@pytest.fixture(scope="module")
def nodes(roost, port):
    """The tests that open the sign-up, or leave a node with other options, come last."""
    with Cluster(roost, 3, port, ["--sign-up", "invitation", "--accounts-per-minute", "0"], slots=64) as cluster:
        yield cluster.nodes


def chat(node, name, registers=False):
    """A new device."""
    return Chat(node.command[0], pathlib.Path(tempfile.mkdtemp(dir=node.folder)), name, node, registers)


def used(node, invitation):
    return next(one["used"] for one in admin(node, "invitations")["invitations"] if one["id"] == invitation["id"])


def scan(printed, folder):
    rows = [line for line in printed.splitlines() if line.startswith("█")]
    pixels = [bytes(255 * (cell in light) for cell in row for _ in range(4)) * 4
              for row in rows for light in ("█▀", "█▄")]
    (folder / "code.pgm").write_bytes(f"P5 {4 * len(rows[0])} {8 * len(rows)} 255\n".encode() + b"".join(pixels))
    return subprocess.check_output(["zbarimg", "-q", "--raw", "--nodbus", folder / "code.pgm"], text=True).strip()


def test_a_stranger_gets_no_account(nodes):
    token = add_user(nodes[0], "insider")
    listed = admin(nodes[0], "invitations", {})
    for node in nodes:
        for name, code in (("stranger", None), ("stranger", ""), ("insider", None)):
            same(sign_up(node, name, code, withoutPassword=True), "INVITATION_NEEDED")
        for code in (" ", "0" * 32, listed["id"], listed["code"][:-1], "\u0301" * 2000):
            same(sign_up(node, "stranger", code), "BAD_INVITATION")
        body = {"name": "stranger", "password": PASSWORD}
        same(ask(node, "users", body, token), "INVITATION_NEEDED")
        same(request(f"{node.url}/admin/v1/users", body, None, None), "NOT_FOUND")
        same(ask(node, "invitations", {}), "UNAUTHENTICATED")
        same(ask(node, "invitations", {}, token), "INVITATIONS_OFF")
        same(ask(node, "password-reset", {**body, "code": f"stranger.{listed['code']}"}), "BAD_RESET_LINK")
        same(log_in(node, "stranger"), "WRONG_CREDENTIALS")
    assert "closed" in roost(nodes[0], "sign-up", "Closed")
    for node in nodes:
        same(sign_up(node, "stranger", listed["code"]), "SIGN_UP_CLOSED")
    assert "roost sign-up invitation" in roost(nodes[1], "invite", fails=True)
    same(admin(nodes[0], "sign-up", {"mode": "shut"}), "BAD_REQUEST")
    same(admin(nodes[0], "user?user=stranger"), "UNKNOWN_USER")
    roost(nodes[2], "sign-up", "invitation")


@pytest.mark.needs("zbar-tools")
def test_an_invitation_is_scanned_and_ends(nodes):
    first, second, _ = nodes
    printed = roost(first, "invite", "--uses", "3", "--expires", "2 days", "--from", "Zoë")
    link = scan(printed, first.folder)
    same(link, printed.splitlines()[-1])
    same(ask(second, "sign-up/invitation", {"code": link})["inviterName"], "Zoë")
    same(sign_up(second, "scanner", f" <{link.upper()}>.\r\n"), {"user": "scanner"})
    assert "1 of 3" in roost(second, "invite", "list")
    roost(second, "invite", "revoke", link)
    same(sign_up(first, "late", link), "BAD_INVITATION")
    assert "1 of 3" not in roost(second, "invite", "list")
    assert not any(link[-32:] in (node.folder / "log").read_text() for node in nodes)
    code = json.loads(roost(first, "invite", "--expires", "1s", "--json"))["code"]
    wait_for("the expiry", lambda: ask(second, "sign-up/invitation", {"code": code}) == "BAD_INVITATION")
    same(sign_up(first, "late", code), "BAD_INVITATION")
    for terms in ({"uses": 0}, {"uses": 1001}, {"lifetimeS": -1}, {"lifetimeS": 2**63 - 1}, {"groups": ["bob"]}):
        same(admin(first, "invitations", terms), "BAD_REQUEST")


def fill(nodes, places, groups):
    """Twice as many people as there are places use one link, 200 at a time."""
    first = nodes[0]
    add_user(first, f"host{places}")
    invitation = admin(first, "invitations", {"uses": places, "groups": groups})
    code = invitation["code"]
    same(sign_up(first, f"host{places}", code), "NAME_TAKEN")
    same(sign_up(first, "hasty", code, password="short"), "PASSWORD_TOO_SHORT")
    same(used(first, invitation), 0)
    answers = []
    for start in range(0, 2 * places, 200):
        answers += at_once(nodes, 200, lambda node, n, start=start: sign_up(node, f"g{places}-{start + n}", code))
    same(answers.count("BAD_INVITATION"), places)
    same(sum(admin(first, f"user?user=g{places}-{n}") != "UNKNOWN_USER" for n in range(2 * places)), places)
    same(used(first, invitation), places)


def test_a_crowd_gets_exactly_the_places(nodes):
    first = nodes[0]
    token = add_user(first, "founder")
    group = ask(first, "groups", {"name": "Crowd", "members": []}, token)["group"]
    ask(first, f"groups/{group}/link", {}, token)
    fill(nodes, 100, [group])
    wait_for("all in the group", lambda: len(ask(first, f"groups/{group}", token=token)["members"]) == 101, 1)


@pytest.mark.long
def test_the_largest_invitation_is_filled(nodes):
    fill(nodes, 1000, [])


def test_rivals_for_a_name_use_one_place(nodes):
    links = [admin(nodes[0], "invitations", {"uses": 2}) for _ in range(2)]
    answers = at_once(nodes, 12, lambda node, n: sign_up(node, "popular", links[n % 2]["code"]))
    same(answers.count("NAME_TAKEN"), 11)
    same(sum(used(nodes[0], link) for link in links), 1)


def test_users_invite_within_their_share(nodes):
    first, second, _ = nodes
    ida, other = add_user(first, "ida", displayName="Ida Berg"), add_user(first, "other")
    roost(first, "sign-up", "--users-invite")
    made = [ask(second, "invitations", {"from": "The operator"}, ida) for _ in range(10)]
    same(ask(second, "invitations", {}, ida), "TOO_MANY_INVITATIONS")
    same(ask(first, "sign-up/invitation", {"code": made[0]["code"]})["inviterName"], "Ida Berg")
    same(sign_up(first, "friend", made[0]["code"]), {"user": "friend", "inviter": "ida"})
    same(ask(second, "invitations", {}, ida)["used"], 0)
    same(ask(first, "invitations", token=other), {"invitations": []})
    same(ask(first, f"invitations/{made[1]['id']}", None, other, "DELETE"), "UNKNOWN_INVITATION")
    same(ask(first, f"invitations/{made[1]['id']}", None, ida, "DELETE"), {})
    same(sign_up(first, "foe", made[1]["code"]), "BAD_INVITATION")
    group = ask(first, "groups", {"name": "Ida's", "members": ["other"]}, ida)["group"]
    ask(first, f"groups/{group}/link", {}, ida)
    same(ask(first, "invitations", {"groups": [group]}, other), "NOT_AN_ADMIN")
    admin(first, "user", {"user": "ida", "action": "disable"})
    same(sign_up(first, "foe", made[2]["code"]), "BAD_INVITATION")
    code = ask(first, "invitations", {}, other)["code"]
    roost(first, "sign-up", "--no-users-invite")
    same(sign_up(first, "foe", code), "BAD_INVITATION")


def test_the_invited_talk_in_an_encrypted_group(nodes):
    first, second, _ = nodes
    admin(first, "users", {"name": "coach", "password": PASSWORD})
    with chat(first, "coach") as coach:
        coach.enter("/group Team", "/groups")
        group = wait_for("the group", lambda: re.search("~[0-9a-f]{16}", coach.output.read_text()))[0]
        assert "open its link" in roost(first, "invite", "--group", group, fails=True)
        coach.enter("/link")
        coach.prints("anybody can join")
        code = json.loads(roost(first, "invite", "--group", group, "--uses", "2", "--json"))["code"]
        same(ask(second, "sign-up/invitation", {"code": code})["groups"], ["Team"])
        same(sign_up(second, "player", code), {"user": "player"})
        with chat(second, "player") as player:
            player.enter(f"/to {group}", "glad to be here")
            coach.prints("glad to be here")
            coach.enter("training is at six", "/link off")
            player.prints("training is at six")
        wait_for("a closed link", lambda: ask(second, "sign-up/invitation", {"code": code})["groups"] == [])
        same(sign_up(second, "reserve", code)["groupsNotJoined"], ["Team"])


def test_a_reset_link_works_once(nodes):
    first = nodes[0]
    admin(first, "users", {"name": "a.b", "withoutPassword": True})
    same(log_in(first, "a.b", ""), "WRONG_CREDENTIALS")
    same(admin(first, "users/nobody/reset", {}), "UNKNOWN_USER")
    old, link = (admin(first, "users/a.b/reset", {})["link"] for _ in range(2))
    same(ask(first, "password-reset", {"code": old}), "BAD_RESET_LINK")
    same(ask(first, "password-reset", {"code": link}), {"user": "a.b"})
    same(ask(first, "password-reset", {"code": link, "password": "short"}), "PASSWORD_TOO_SHORT")
    answers = at_once(nodes, 6, lambda node, n: ask(node, "password-reset", {"code": link, "password": f"secret {n}"}))
    same(answers.count("BAD_RESET_LINK"), 5)
    same(log_in(first, "a.b", f"secret {answers.index({'user': 'a.b'})}")["user"], "a.b")
    brief = admin(first, "users/a.b/reset", {"lifetimeS": 1})["code"]
    wait_for("the expiry", lambda: ask(first, "password-reset", {"code": brief}) == "BAD_RESET_LINK")


def test_a_person_without_password_and_devices_talks_again(nodes):
    first, second, _ = nodes
    admin(first, "sign-up", {"mode": "open"})
    with chat(first, "son", True) as son:
        son.enter("/devices")
        son.prints("this device")
        with chat(second, "father", True) as father:
            father.enter("/to son", "from the old phone")
            son.prints("from the old phone")
        token = log_in(first, "father")["token"]
        ask(first, "me/password", {"password": PASSWORD, "newPassword": "soon forgotten"}, token, "PUT")
        same(log_in(first, "father"), "WRONG_CREDENTIALS")
        ask(second, "password-reset", {"code": admin(first, "users/father/reset", {})["code"], "password": PASSWORD})
        with chat(second, "father") as father:
            father.enter("/new-identity", PASSWORD)
            father.prints("you have a new identity")
            father.enter("/to son", "from the new phone")
            son.prints("from the new phone")
            son.enter("/to father", "welcome back")
            father.prints("welcome back")
        assert "another person" not in son.output.read_text()


def release(node, name):
    admin(node, "user", {"user": name, "action": "delete"})
    same(sign_up(node, name), "NAME_TAKEN")
    return admin(node, f"users/{name}/release", {})


def test_former_contacts_are_warned_and_talk_to_the_next_holder(nodes):
    first, second, third = nodes
    admin(first, "sign-up", {"mode": "open"})
    with chat(first, "writer", True) as writer, chat(third, "reader", True) as reader:
        with chat(second, "ceo", True) as former:
            former.enter("/devices")
            former.prints("this device")
            for name, contact in (("writer", writer), ("reader", reader)):
                contact.enter("/to ceo", f"old words of {name}")
                former.prints(f"old words of {name}")
        same(release(first, "ceo")["formerContacts"], 2)
        with chat(second, "ceo", True) as holder:
            holder.enter("/to reader", "new here")
            reader.prints("new here")
            reader.prints("has a new holder")
            for name, contact in (("writer", writer), ("reader", reader)):
                contact.enter(f"new words of {name}")
                contact.prints("has a new holder")
                contact.trust("ceo")
                holder.prints(f"new words of {name}")
            holder.enter("/group Board writer", "first meeting")
            writer.prints("first meeting")
            assert "old words" not in holder.output.read_text()


def test_the_next_holder_inherits_nothing_even_after_a_restart(nodes):
    first, second, _ = nodes
    admin(first, "sign-up", {"mode": "open", "usersInvite": True})
    old, colleague = add_user(first, "cfo", displayName="Former"), add_user(first, "colleague")
    ask(first, "contacts/cfo", {}, colleague, "PUT")
    ask(first, "contacts/colleague", {}, old, "PUT")
    ask(first, "groups", {"name": "Money", "members": ["cfo"]}, colleague)
    invitation, reset = ask(first, "invitations", {}, old)["code"], admin(first, "users/cfo/reset", {})["code"]
    bank = PlainClient("bank", first)

    def send(stream, number):
        bank.write({"send": {"to": "cfo", "stream": str(stream), "n": str(number), "body": "AAAA"}})
        bank.read_until(b'"sent"')

    with bank.socket:
        for stream, number in ((1, 1), (1, 2), (2, 1)):
            send(stream, number)
        same(admin(first, "users/cfo/release", {}), "NAME_TAKEN")
        same(release(second, "cfo")["user"], "cfo")
        new = add_user(first, "cfo")
        send(1, 3)
    unread = ask(second, "unread", token=new)
    same(unread["total"], 1)
    restart(nodes)
    same(ask(second, "unread", token=new), unread)
    same(ask(second, "me", token=old), "UNAUTHENTICATED")
    same(ask(second, "me", token=new)["displayName"], "")
    for path in ("contacts", "groups", "invitations"):
        same(ask(second, path, token=new)[path], [])
    same(ask(second, "contacts", token=colleague), {"contacts": []})
    same(sign_up(second, "heir", invitation), "BAD_INVITATION")
    same(ask(second, "password-reset", {"code": reset}), "BAD_RESET_LINK")


def test_a_full_member_stops_new_accounts_and_nothing_else(nodes):
    first, _, full = nodes
    token = add_user(first, "resident")
    invitation = admin(first, "invitations", {})
    restart([full], "--memory-limit", "1M")
    assert "the memory is nearly full" in (full.folder / "log").read_text()
    for node in nodes:
        # Nobody has asked for a status yet, so the full node must have told the others by itself.
        wait_for("a refusal", lambda node=node: admin(
            node, "users", {"name": f"early-{secrets.token_hex(8)}", "password": PASSWORD}) == "SERVER_FULL")
        same(sign_up(node, "latecomer", invitation["code"]), "SERVER_FULL")
        same(admin(node, "import", {"users": [{"name": "latecomer"}]})["users"][0]["error"]["code"], "SERVER_FULL")
        assert "token" in log_in(node, "resident")
        assert "group" in ask(node, "groups", {"name": "Residents"}, token)
    same(used(first, invitation), 0)
    wait_for("the advice", lambda: "The memory of n2 is nearly full" in roost(first, "status"))
    restart([full])
    wait_for("room", lambda: all(
        [status.get("memoryFull") for status in admin(node, "status")] == [False] * 3 for node in nodes))
    same(sign_up(first, "latecomer", invitation["code"]), {"user": "latecomer"})


def test_an_older_member_prevents_a_stricter_mode(nodes):
    first = nodes[0]
    admin(first, "sign-up", {"mode": "open"})
    add_user(first, "gone")
    version = admin(first, "upgrade")["clusterVersion"]
    restart(nodes[2:], "--pretend-versions", f"{version},{version}")
    wait_for("the hello", lambda: admin(first, "sign-up")["ignoredBy"] == ["n2"])
    assert "older release on n2" in roost(first, "sign-up", "invitation", fails=True)
    same(release(first, "gone"), "OLDER_RELEASE")
    same(ask(first, "sign-up")["mode"], "open")


def test_only_single_sign_on_refuses_passwords(nodes):
    node = nodes[2]
    add_user(node, "employee")
    restart([node], "--oidc-only", "--oidc-issuer", nodes[0].url, "--oidc-client-id", "roost")
    same(log_in(node, "employee"), "PASSWORDS_OFF")
    same(sign_up(node, "intern", admin(node, "invitations", {})["code"]), "PASSWORDS_OFF")


@pytest.mark.long
@pytest.mark.needs("libfaketime")
def test_a_wrong_clock_costs_the_next_holder_no_message(nodes):
    first = nodes[0]
    admin(first, "sign-up", {"mode": "open"})
    add_user(first, "early")
    ahead = Clock(datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=1), first.folder).command()
    restart(nodes[:1], clock=ahead)
    same(release(first, "early"), "CLOCKS_DIFFER")
    restart(nodes[1:], clock=ahead)
    same(release(first, "early")["user"], "early")
    restart(nodes)
    token, sender = add_user(first, "early"), PlainClient("punctual", first)
    with sender.socket:
        sender.write({"send": {"to": "early", "stream": "1", "n": "1", "body": "AAAA"}})
        sender.read_until(b'"sent"')
    restart(nodes)
    same(ask(first, "unread", token=token)["total"], 1)
