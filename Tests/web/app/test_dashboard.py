"""Operators use the dashboard in Chromium, and the read token, with real nodes. axe checks each page, and with
--long each dialog. ROOST_SHOTS=FOLDER saves a picture of each screen that it checks.
"""

import contextlib
import http.client
import json
import os
import re

import pytest

from harness import build
from harness.certificates import Authority
from harness.operating import admin_port, admin_request, admin_token, run

from .office import SMALL, Office, ask, frozen
from .review import barriers
from .world import DESKTOP, PASSWORD, PATIENCE, nodes, same, until

MARKUP = "<img src=x onerror=alert(1)>`a`"
LAYOUTS = [("dark", {"width": 320, "height": 568}), ("light", DESKTOP["viewport"])]


@pytest.fixture(scope="module")
def shared_world(chromium, world_options):
    with Office(world_options, is_short=True, browser=chromium) as world:
        world.start(3, slots=8, options=[*SMALL, "--admin-hosts", "admin.example"])
        yield world


@pytest.fixture(scope="module")
def first(shared_world):
    return shared_world.nodes[0]


@pytest.fixture(scope="module")
def link(shared_world):
    return shared_world.link("--for", MARKUP)


@pytest.fixture(scope="module")
def anna(shared_world, link):
    """An operator whose tab stays open through all tests."""
    tab = shared_world.open(link)
    tab.see("nav")
    return tab


def check(tab, is_dialog=False):
    """The short form asks axe only about pages, with the two layouts in turn."""
    same(tab.page.locator("img[src=x]").count(), 0)
    if is_dialog and not build.IS_LONG:
        return
    LAYOUTS.reverse()
    for theme, size in LAYOUTS if build.IS_LONG else LAYOUTS[:1]:
        tab.page.set_viewport_size(size)
        tab.page.emulate_media(color_scheme=theme)
        if folder := os.environ.get("ROOST_SHOTS"):
            title = re.sub(r"\W+", "-", tab.see("h1, dialog h2").inner_text())[:40]
            tab.page.screenshot(path=f"{folder}/{title}-{theme}.png", full_page=not is_dialog)
        same(barriers(tab.page, True), [])


def confirm(anna, deed):
    anna.see("dialog form")
    check(anna, is_dialog=True)
    anna.push(deed)
    anna.see_no("dialog form")


def take_link(anna):
    anna.see("dialog .qr")
    check(anna, is_dialog=True)
    link = anna.see("dialog .link").inner_text()
    anna.press("Escape")
    return link


def outcome(node, path, token="", body=None, **headers):
    status, text = ask(admin_port(node), path, token, body, headers)
    return json.loads(text)["error"]["code"] if status >= 400 else "OK"


def state(node, path):
    return json.loads(admin_request(node, f"/admin/v1/{path}"))


def token_of(tab):
    return tab.page.evaluate("localStorage['roost-dashboard']")


def test_a_link_logs_in_once(world, anna, first, link):
    anna.see("#verdict h1")
    same(anna.page.url, link.split("#")[0])
    same(anna.find(".board > section").count(), 12)
    check(anna)
    late = world.open(link)
    late.see("[role=alert]", "this link was used")
    check(late)
    late.page.fill("#secret", f" <{world.link()}>. ")
    late.push("Log in")
    late.see("#verdict")
    token = token_of(late)
    late.push("Log out")
    late.click("dialog .main")
    late.see("#secret")
    same(outcome(first, "/admin/v1/status", token), "TOKEN_WRONG")
    late.context.close()


def test_the_port_refuses_other_pages_and_hosts(world, anna, first, link, port):
    own, session = link.split("/dashboard")[0], token_of(anna)
    same(outcome(first, "/admin/v1/status", session, Origin=own), "OK")
    same(outcome(first, "/admin/v1/status", admin_token(first), Origin=own), "FROM_WEB_PAGE")
    same(outcome(world.nodes[1], "/admin/v1/status", session), "TOKEN_WRONG")
    for path in "/dashboard", "/admin/v1/status":
        for origin in "null", "https://other.example", first.url:
            same(outcome(first, path, session, Origin=origin), "FROM_WEB_PAGE")
        same(outcome(first, path, session, Host="other.example"), "UNKNOWN_HOST")
        same(outcome(first, path, session, Host="admin.example"), "NEEDS_TLS")
        same(outcome(first, path, session, Host="admin.example", **{"X-Forwarded-Proto": "https"}), "OK")
    same(outcome(first, "/dashboard/../admin/v1/status"), "NOT_FOUND")
    for path in "backup/cluster", "join-tokens", "read-token", "dashboard/links", "users/../join-tokens":
        same(outcome(first, f"/admin/v1/{path}", session, {}), "NOT_ALLOWED")
    policy = anna.page.evaluate("fetch('/dashboard').then((answer) => answer.headers.get('Content-Security-Policy'))")
    assert policy.startswith("default-src 'self';") and "unsafe" not in policy, policy
    same(ask(port, "/dashboard/main.js")[0], 404)


def test_pieces_of_a_backup_share_a_connection_and_are_not_recorded(world, first):
    fields = {"Authorization": f"Bearer {admin_token(first)}", "Content-Type": "application/octet-stream"}
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", admin_port(first), timeout=PATIENCE)) as line:
        line.request("GET", "/admin/v1/backup/cluster", None, fields)
        answer = line.getresponse()
        answer.read()
        same((answer.status, answer.will_close), (200, False))
        line.request("POST", "/admin/v1/restore/nothing", bytes(30_000), fields)
        same(line.getresponse().status, 404)
    assert "restore/nothing" not in world.roost("audit")


def test_users_are_managed_and_their_names_stay_text(world, anna, first):
    anna.go("users")
    anna.see("main :is(.none, .box-rows)")
    anna.push("Add a user")
    anna.page.fill("#field-0", "not a name")
    anna.push("Add")
    anna.see("dialog [role=alert]", "a-z")
    anna.page.fill("#field-0", " Mallory ")
    anna.page.fill("#field-1", MARKUP)
    confirm(anna, "Add")
    assert take_link(anna).startswith(first.url)
    nodes.register(first, "w" * 64)
    anna.page.reload()
    anna.see(".row", MARKUP)
    check(anna)
    anna.page.fill("[type=search]", "ONERROR")
    same(anna.find(".row .name").all_inner_texts(), ["mallory"])
    steps = {
        "Disable": "disabled", "Take back": "disabled", "Enable": "active", "Make a password link": "active",
        "Delete": "deleted"}
    for deed, result in steps.items():
        anna.click("#user-mallory")
        anna.see("dialog dd", MARKUP)
        check(anna, is_dialog=True)
        anna.push(f"{deed}…")
        if deed == "Delete":
            anna.push(deed)
            anna.see("dialog [role=alert]", "type mallory")
            anna.page.fill("#typed-name", "mallory")
        confirm(anna, deed)
        if deed in ("Take back", "Make a password link"):
            take_link(anna)
        same(state(first, "user?user=mallory")["state"], result)
    same({entry["by"] for entry in state(first, "audit")["entries"] if "mallory" in entry["details"]}, {MARKUP})
    nodes.register(first, "robbed")
    anna.page.reload()
    anna.click("#user-robbed")
    anna.push("Log a device out…")
    anna.page.select_option("#chosen-device", index=1)
    confirm(anna, "Log a device out")
    same(state(first, "user?user=robbed")["devices"], [])


def test_a_report_is_read_and_closed(world, anna, first, port):
    nodes.register(first, "troll")
    ask(port, "/v1/reports", nodes.register(first, "mira"), {"user": "troll", "text": MARKUP, "reason": MARKUP})
    run(build.ROOST, "user", "delete", "troll", "--yes", "--data", first.folder / "data")
    anna.go("reports")
    anna.see("article", "troll (that account is gone)")
    same(anna.page.locator("article .inline").all_inner_texts(), ["mira"])
    same(anna.see("blockquote").inner_text(), MARKUP)
    check(anna)
    anna.push("Close…")
    confirm(anna, "Close the report")
    anna.see(".none")
    same(state(first, "reports")["reports"], [])


def test_an_invitation_lets_people_in_until_it_is_revoked(world, anna, port):
    def signs_up(name, **more):
        return ask(port, "/v1/users", body={"name": name, "password": PASSWORD, **more})[0] < 300

    anna.go("invitations")
    anna.click(".row", "Who may sign up")
    anna.page.select_option("dialog select", "invitation")
    confirm(anna, "Save")
    anna.push("Invite")
    anna.page.fill("#uses", "5")
    confirm(anna, "Make the link")
    code = take_link(anna).split("=")[1]
    anna.see(".row", "Used by 0 of 5")
    check(anna)
    same([signs_up("stranger"), signs_up("guest", invitation=code)], [False, True])
    anna.push("Revoke…")
    confirm(anna, "Revoke")
    assert not signs_up("late", invitation=code)
    world.roost("sign-up", "open")


def test_the_read_token_opens_only_figures(world, first, link, roost):
    old = world.roost("read-token")
    same(world.roost("read-token", node=world.nodes[1]), old)
    token = world.roost("read-token", "--replace")
    for node in world.nodes:
        until("the node takes the new token", lambda node=node: outcome(node, "/metrics", token) == "OK")
        same(outcome(node, "/metrics", old), "TOKEN_WRONG")
    (world.folder / "token").write_text(token)
    status = [roost, "status", "--node", link.split("/dashboard")[0], "--token-file", world.folder / "token"]
    assert "n2" in run(*status)
    wall = world.open(world.link("--read-only", "--for", "lobby"))
    wall.see("#verdict")
    same(wall.find("nav, .panel button").count(), 0)
    until("the admin sees the name", lambda: "lobby" in json.dumps(state(first, "overview")))
    for reader in token, token_of(wall):
        status, text = ask(admin_port(first), "/admin/v1/overview?names=yes", reader)
        same((status, "lobby" in text), (200, False))
        for path in "users", "user?user=mira", "queue?user=mira", "audit", "reports", "invitations", "backup/cluster":
            same(outcome(first, f"/admin/v1/{path}", reader), "NOT_ALLOWED")
        for path in "drain", "ring/change", "read-token", "dashboard/links":
            same(outcome(first, f"/admin/v1/{path}", reader, {}), "NOT_ALLOWED")
    world.roost("dashboard", "--log-out", "--for", "Lobby")
    wall.see("#secret")
    wall.page.goto(f"{wall.page.url}#token={token}")
    wall.see(".source", "Read only")
    wall.context.close()


@pytest.mark.needs("openssl")
def test_a_node_with_tls_is_added_drained_and_removed(world, anna, first, port):
    certificate, key = Authority(world.folder).issue("node", "DNS:admin.example")
    spare = world.spare_node(
        *SMALL, "--tls-certificate", certificate, "--tls-key", key, "--admin-hosts", "admin.example",
        "--admin-listen", f"0.0.0.0:{port + 32}")
    secure = until("the link has HTTPS", lambda: re.match("https://admin.example:.*", world.link(node=spare)))[0]
    remote = world.open(secure, ignore_https_errors=True)
    remote.see("#verdict")
    remote.context.close()
    anna.go("")
    anna.push("Limit…")
    anna.page.select_option("dialog select", label="16 MiB a second")
    confirm(anna, "Set the limit")
    same(state(first, "ring/progress")["bytesPerSecondMax"], 16 << 20)
    world.roost("rebalance", "pause")
    anna.push("Add n3…")
    anna.see("dialog tr", "n3")
    assert "n3" not in state(first, "ring")["members"]
    confirm(anna, "Add")
    anna.push("Resume…")
    confirm(anna, "Resume")
    until("n3 is a member", lambda: [
        node["standing"] for node in state(first, "ring/progress")["nodes"]] == ["member"] * 4)
    for choice, deed in ("Drain over 30 seconds…", "Drain"), ("End the drain…", "End the drain"):
        anna.push("Actions for n3")
        anna.push(choice)
        confirm(anna, deed)
        same(state(first, "drain?node=n3")["phase"] == "open", deed != "Drain")
    anna.push("Actions for n3")
    anna.push("Remove from the cluster…")
    confirm(anna, "Remove")
    until("n3 has left", lambda: "n3" not in state(first, "ring")["members"])
    spare.kill()


def test_the_page_works_while_nodes_hang(world, anna, first):
    with frozen(world.nodes[2]):
        anna.go("")
        anna.see("#verdict h1", "n2")
        anna.see(".nodes tbody tr:first-child", "n2")
        anna.see(".changes", MARKUP)
        check(anna)
        anna.go("invitations")
        anna.see(".row", "Who may sign up")
        anna.see(".alarm", "n2")
    with frozen(first):
        anna.go("")
        anna.see(".alarm", "n0 has not answered")
        anna.see("#verdict h1", "not known")
        check(anna)
    anna.see_no(".alarm")


def test_tokens_and_logins_need_no_majority_after_a_restart(world, anna, first, link):
    token = world.roost("read-token")
    for node in world.nodes:
        node.kill()
    first.start()
    first.wait_until_ready("/livez")
    same(outcome(first, "/metrics", token), "OK")
    same(world.roost("read-token"), token)
    same(outcome(first, "/dashboard/login", body={"code": world.link().split("=")[1]}), "OK")
    anna.see("#verdict[data-severity=critical] h1", "n1 and n2")
    check(anna)
    anna.go("users")
    anna.see("main button", "Try again")
    log = (first.folder / "log").read_text()
    same([secret for secret in (token, token_of(anna), admin_token(first), link.split("=")[1]) if secret in log], [])
