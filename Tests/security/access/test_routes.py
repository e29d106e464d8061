"""Each route of both ports, with each kind of proof as its token. routes.txt says whom a route admits."""

import json
import re

import pytest

from harness import build
from harness.http_client import request
from harness.operating import admin_port
from operators.restoring.case import admin
from released.surfaces.node import routes

from .holders import PASSWORD, Account, Keys
from .routes import ROWS, begin, is_admitted, is_welcome

pytestmark = pytest.mark.needs("openssl")
ADMITTED = {
    "login": {"login", "linked device"}, "admin": {"operator"}, "manager": {"operator", "manager"},
    "reader": {"operator", "manager", "reader", "wall screen"}}
SHELLS = build.ROOT / "Sources/Server/Shells"
VERBS = "(?:get|head|post|put|patch|delete)"
# The first argument of whatever adds a route.
ADDED = re.compile(
    rf"(?:\bRoute(?:\.init)?\(|\brouter\s*\.(?:{VERBS}|on|group|addRoutes)\(|\.answer\(\s*{VERBS}:|^ +(?:get|post)\("
    rf"|\bcase \(\.{VERBS},)\s*([^,)]*)", re.MULTILINE)
# These pass a path on, name a constant that has a row, or serve the browser's files.
INDIRECT = {
    ("Route.swift", "RouterPath(path"), ("AdminFeature.swift", "path"), ("RegionResources.swift", "path"),
    ("SignOnResources.swift", "SignOn.returnPath"), ("DashboardDoor.swift", "AdminCaller.sessionPath"),
    ("WebFileResource.swift", "file.path")}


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
    left = Account(site)
    assert site.log_out(sub=left.name) == 200
    found["after the provider's logout"] = left.phone.token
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
    source = "".join(path.read_text() for path in SHELLS.rglob("*.swift"))
    paths = set(re.findall(r'"(/(?:[a-z][a-z0-9/:-]*[a-z0-9])(?:\.json)?)"', source))
    found = {tuple(route.split()) for route in routes(site.nodes[0], paths)}
    found -= {(port, path, "HEAD") for port, path, method in found if method == "GET"}
    assert not (new := sorted(found - set(ROWS))), f"add these to routes.txt: {new}"
    assert sorted(set(ROWS) - found) == [], "these are no routes"


def test_no_path_escapes_the_search_for_routes():
    """The test above finds only plain literals."""
    known = {f'"{path}"' for _, path, _ in ROWS}
    added = {(file.name, path) for file in SHELLS.rglob("*.swift") for path in ADDED.findall(file.read_text())}
    unknown = {(name, path) for name, path in added if re.sub(r":\w+", "*", path) not in known}
    assert unknown == INDIRECT, "write each path as one literal of small letters, and add it to routes.txt"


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
    assert {proof for proof, token in tokens(site).items() if is_welcome(site.nodes[0], token)} == ADMITTED["login"]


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
