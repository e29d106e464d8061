"""What HTTP libraries and browsers expect of both ports."""

import contextlib
import http.client
import json
import socket

import pytest

from harness import nodes, packages
from harness.http_client import request
from harness.operating import admin_port, admin_token
from harness.waiting import PATIENCE

[websocket] = packages.modules("crypto", "websocket")
SHOP = "https://shop.example"
UPGRADE = (
    b"GET /v1/connect HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
    b"Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Protocol: roost.v1.json\r\n\r\n")


@pytest.fixture(scope="module")
def node(roost, port):
    with nodes.Cluster(roost, 1, port, ["--allowed-origins", SHOP], slots=8) as cluster:
        yield cluster.nodes[0]


@pytest.fixture(scope="module")
def token(node):
    return nodes.register(node, "alice")


def used_socket(port):
    """Signs up and reads a refusal on one connection, and then opens a WebSocket on it."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)
    connection.request("POST", "/v1/users", json.dumps({"name": "bob", "password": "correct horse", "session": True}))
    hello = json.dumps({"hello": {"token": json.load(connection.getresponse())["token"]}})
    first = connection.sock
    connection.request("GET", "/v1/me")
    assert json.load(connection.getresponse())["error"]["code"] == "UNAUTHENTICATED"
    opened = websocket.create_connection(
        f"ws://127.0.0.1:{port}/v1/connect", PATIENCE, socket=first, subprotocols=["roost.v1.json"])
    opened.send(hello)
    return opened


def frame_of(kind, opened):
    while kind not in (frame := json.loads(opened.recv())):
        pass
    return frame[kind]


def test_a_used_connection_becomes_a_websocket_that_ends_with_its_node(start_cluster):
    [node] = start_cluster(1, slots=8).nodes
    with contextlib.closing(used_socket(admin_port(node) - 2)) as opened:
        assert frame_of("welcome", opened)["user"] == "bob"
        # Far more than the limits of an HTTP request.
        for number in range(1, 4):
            opened.send(json.dumps({"send": {"to": "bob", "stream": "1", "n": str(number), "body": "AAAA" * 10_000}}))
            assert frame_of("message", opened)["body"] == "AAAA" * 10_000
        node.process.terminate()
        assert frame_of("bye", opened)["reason"] == "this node is stopping"
    assert node.process.wait(PATIENCE) == 0


def test_an_upgrade_waits_for_the_answers_before_it(node, port, token):
    ask = f"GET /v1/me HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {token}\r\n\r\n".encode()
    hello = websocket.ABNF.create_frame(json.dumps({"hello": {"token": token}}), websocket.ABNF.OPCODE_TEXT).format()
    with socket.create_connection(("127.0.0.1", port), PATIENCE) as raw:
        raw.sendall(ask + ask + UPGRADE + hello)
        received = b""
        while b'"welcome"' not in received and (part := raw.recv(4096)):
            received += part
    before, _, after = received.partition(b"HTTP/1.1 101 ")
    assert before.count(b'"user":"alice"') == 2 and b'"welcome"' in after, received


@pytest.mark.parametrize("offset", [0, 2], ids=["client", "admin"])
def test_a_used_connection_answers_health_checks_without_a_token(node, port, offset):
    statuses = []
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port + offset, timeout=PATIENCE)) as connection:
        for method, path in ("GET", "/v1/me"), ("HEAD", "/livez"), ("GET", "/livez"), ("GET", "/readyz"):
            connection.request(method, path)
            answer = connection.getresponse()
            statuses.append((answer.status, bool(answer.read()), answer.will_close))
    assert statuses == [(401, True, False), (200, False, False), (200, True, False), (200, True, False)]


@pytest.mark.parametrize("method, path, body, status", [
    ("POST", "/v1/users", bytes(17_000), 413), ("GET", "/v1//me", None, 404), ("GET", "/v1/connect", None, 426),
    ("GET", "/readyz", None, 200), ("GET", "/v1/me", None, 401), ("GET", "/v1/openapi.json", None, 200),
], ids=lambda value: "body" if isinstance(value, bytes) else None)
def test_only_an_allowed_origin_can_read_each_answer(node, method, path, body, status):
    for origin, allowed in (SHOP, [SHOP]), ("https://other.example", None):
        answer = request(method, node.url + path, body, headers={"Origin": origin})
        assert (answer.status, answer.headers.get_all("Access-Control-Allow-Origin")) == (status, allowed)
        assert "Origin" in answer.headers.get("Vary", "")


def test_a_page_can_read_the_refusal_of_a_long_head(node, port):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)
    with contextlib.closing(connection):
        connection.request("OPTIONS", "/v1/me", headers={"Origin": SHOP, "Access-Control-Request-Method": "GET"})
        assert connection.getresponse().read() == b""
        connection.request("GET", "/v1/me", headers={"Origin": SHOP, "Authorization": "a" * 17_000})
        answer = connection.getresponse()
        assert (answer.status, answer.headers["Access-Control-Allow-Origin"]) == (431, SHOP)


@pytest.mark.parametrize("origin", [{}, {"Origin": SHOP}], ids=["no origin", "origin"])
def test_a_file_varies_with_its_encoding_and_the_origin(node, origin):
    answer = request("GET", node.url + "/session/client.js", headers={"Accept-Encoding": "gzip", **origin})
    assert (answer.headers["Content-Encoding"], answer.headers["Vary"]) == ("gzip", "Accept-Encoding, Origin")


@pytest.mark.parametrize("offset, path", [(0, "/v1/users"), (2, "/admin/v1/users")])
def test_a_client_that_expects_100_gets_it_before_its_body(node, port, offset, path):
    body = json.dumps({"name": f"patient{offset}", "password": "correct horse"}).encode()
    head = (
        f"POST {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {admin_token(node)}\r\n"
        f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\nExpect: 100-continue\r\n\r\n")
    with socket.create_connection(("127.0.0.1", port + offset), PATIENCE) as raw, raw.makefile("rb") as lines:
        raw.sendall(head.encode())
        assert lines.readline() == b"HTTP/1.1 100 Continue\r\n"
        assert lines.readline() == b"\r\n"
        raw.sendall(body)
        assert lines.readline() == b"HTTP/1.1 201 Created\r\n"


@pytest.mark.parametrize("method, path, body, text", [
    ("POST", "/v1/groups", {"name": "a", "members": [4711]}, "members[0] has the wrong type: it must be a string"),
    ("POST", "/v1/groups", {"name": "a", "members": "bob"}, "members has the wrong type: it must be an array"),
    ("POST", "/v1/groups", {"name": None}, "name has the wrong type: it must not be null"),
    ("PATCH", "/v1/me", {"privacy": {"readReceipts": 1}}, "privacy.readReceipts has the wrong type: it must be true"),
    ("PATCH", "/v1/me", {"privacy": []}, "privacy has the wrong type: it must be an object"),
    ("PUT", "/v1/me/prekey", {"prekey": "?"}, "prekey must be base64"),
    ("POST", "/v1/invitations", {"uses": 1.5}, "its numbers must be whole"),
    ("POST", "/admin/v1/import", {"users": [{"name": "a"}, {}]}, "users[1].name is missing"),
    ("POST", "/admin/v1/join-tokens", {"lifetimeS": "1"}, "lifetimeS has the wrong type: it must be a whole number"),
    ("POST", "/admin/v1/user", {"user": "a", "action": "b"}, "action has a value that is not allowed")])
def test_wrong_json_is_refused_with_its_place_and_the_right_type(node, token, method, path, body, text):
    is_admin = path.startswith("/admin/")
    url = f"http://127.0.0.1:{admin_port(node)}" if is_admin else node.url
    answer = request(method, url + path, body, token=admin_token(node) if is_admin else token)
    assert answer.status == 400 and text in answer.json()["error"]["text"], answer.text
