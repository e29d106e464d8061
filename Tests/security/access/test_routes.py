"""Each route of both ports, with each kind of proof as its token. routes.txt says whom a route admits."""

import contextlib
import http.client
import json
import pathlib
import re

import pytest

from harness import build, packages
from harness.http_client import request
from harness.operating import admin_port
from harness.waiting import PATIENCE
from operators.restoring.case import admin
from released.surfaces.node import routes

from .holders import PASSWORD, Account, Keys

client, errors = packages.modules("crypto", "websockets.sync.client", "websockets.exceptions")
pytestmark = pytest.mark.needs("openssl")
LINES = [line.split() for line in (pathlib.Path(__file__).parent / "routes.txt").read_text().splitlines()]
ROWS = {(row[0], row[2], method): row[1] for row in LINES if row and row[0] != "#" for method in row[3:]}
ADMITTED = {
    "login": {"login", "linked device"}, "admin": {"operator"}, "manager": {"operator", "manager"},
    "reader": {"operator", "manager", "reader", "wall screen"}}
REFUSALS = re.compile(b'"(UNAUTHENTICATED|ACCOUNT_DISABLED|TOKEN_MISSING|TOKEN_WRONG|NOT_ALLOWED)"')


def begin(node, port, path, method, token, body=b"[", length=1):
    """By default the body is no JSON, so that little changes."""
    connection = http.client.HTTPConnection("127.0.0.1", admin_port(node) - 2 * (port == "client"), timeout=PATIENCE)
    is_part = "uploads" in path
    fields = {
        "Content-Type": "application/offset+octet-stream" if is_part else "application/json", "Upload-Offset": "0",
        "Tus-Resumable": "1.0.0", **({"Authorization": f"Bearer {token}"} if token else {})}
    target = path.replace("/v1/media/*", "/v1/media/" + "A" * 43).replace("*", "1")
    if method in ("GET", "HEAD"):
        connection.request(method, target, None, fields)
    else:
        connection.request(method, target, body, {**fields, "Content-Length": length})
    return connection


def is_admitted(connection):
    answer = connection.getresponse()
    body = answer.read()
    connection.close()
    assert answer.status not in (429, 500), body
    return not (REFUSALS.search(body) if body else answer.status in (401, 403))


def dashboard(node, name, **terms):
    code = admin(node, "dashboard/links", {"name": name, **terms})["path"].split("=")[1]
    url = f"http://127.0.0.1:{admin_port(node)}/dashboard/login"
    return request("POST", url, {"code": code}).ok().json()["token"]


def tokens(site):
    node, account = site.nodes[0], Account(site)
    found = {proof: holder.secret for proof, holder in account.holders.items()}
    found |= {"nothing": "", "login": account.login.token, "linked device": account.laptop.token}
    del found["recovery code"]  # It only signs.
    for end in ["take-back"], ["disable"], ["delete"], ["delete", "release"]:
        ended = Account(site)
        for verb in end:
            ended.operate(verb)
        found[f"after {verb}"] = ended.phone.token
    assert site.call("users", {"name": ended.name, "password": PASSWORD, "session": True})["token"]
    renewed = Keys(site.log_in(account.name, PASSWORD))
    assert account.owner.log_in(device=str(renewed.id))
    account.operate(f"devices/{account.phone.id}/log-out")
    found |= {"renewed": renewed.token, "logged out": account.phone.token}
    found |= {"former reader": admin(node, "read-token", {})["token"], "former manager": dashboard(node, "former")}
    admin(node, "dashboard/log-out", {"name": "former"})
    return found | {
        "reader": admin(node, "read-token", {"replace": True})["token"], "manager": dashboard(node, "anna"),
        "wall screen": dashboard(node, "lobby", readOnly=True)}


def test_each_route_has_a_row(site):
    source = "".join(path.read_text() for path in (build.ROOT / "Sources/Server/Shells").rglob("*.swift"))
    paths = set(re.findall(r'"(/(?:[a-z][a-z0-9/:-]*[a-z0-9]))"', source))
    found = {tuple(route.split()) for route in routes(site.nodes[0], paths)}
    found -= {(port, path, "HEAD") for port, path, method in found if method == "GET"}
    assert not (new := sorted(found - set(ROWS))), f"add these to routes.txt: {new}"
    assert sorted(set(ROWS) - found) == [], "these are no routes"


def test_the_hostile_clients_know_each_route():
    source = (build.ROOT / "Sources/Testing/RoostHostile/Attacker+Routes.swift").read_text()
    listed = re.findall(r'"(/\S*) ([A-Z ]+)"', source)
    known = {("client", path, method) for path, methods in listed for method in methods.split()}
    assert known == {route for route in ROWS if route[0] == "client"}


def test_each_route_admits_whom_its_row_names(site):
    held, wrong = tokens(site), []
    # Two routes end the caller's login.
    for route in sorted(ROWS, key=lambda route: route[2] == "DELETE" and "/session" in route[1]):
        admitted = {proof for proof, token in held.items() if is_admitted(begin(site.nodes[0], *route, token))}
        if odd := admitted ^ (set(held) if ROWS[route] == "anybody" else ADMITTED[ROWS[route]]):
            wrong.append((route, odd))
    assert not wrong, str(wrong)


def test_a_websocket_admits_only_a_login(site):
    def is_welcome(token):
        url = site.nodes[0].url.replace("http", "ws") + "/v1/connect"
        with client.connect(url, subprotocols=["roost.v1.json"], proxy=None, open_timeout=PATIENCE) as socket:
            socket.send(json.dumps({"hello": {"token": token}}))
            with contextlib.suppress(errors.ConnectionClosed):
                return "welcome" in json.loads(socket.recv(PATIENCE))
        return False

    assert {proof for proof, token in tokens(site).items() if is_welcome(token)} == ADMITTED["login"]


def test_a_slow_request_does_not_outlast_a_login_to_the_dashboard(site):
    node, body = site.nodes[0], json.dumps({"user": Account(site).name, "action": "delete"}).encode()
    slow = begin(node, "admin", "/admin/v1/user", "POST", dashboard(node, "slow"), body[:1], len(body))
    admin(node, "status")
    assert admin(node, "dashboard/log-out", {"name": "slow"})["ended"] == 1
    slow.send(body[1:])
    assert not is_admitted(slow)


def test_refusals_and_exports_are_recorded_and_a_reader_cannot_flood_the_record(start_cluster):
    [node] = start_cluster(1, slots=8).nodes
    assert not is_admitted(begin(node, "admin", "/admin/v1/join-tokens", "POST", dashboard(node, "anna")))
    reader = admin(node, "read-token", {})["token"]
    assert not any(is_admitted(begin(node, "admin", "/admin/v1/user", "POST", reader)) for _ in range(50))
    admin(node, "users?cursor=1")
    entries = [(each.get("by"), each["request"], each["status"]) for each in admin(node, "audit")["entries"]]
    assert {("anna", "POST /admin/v1/join-tokens", 403), (None, "GET /admin/v1/users", 200)} <= set(entries)
    assert entries.count((None, "POST /admin/v1/user", 403)) == 29
