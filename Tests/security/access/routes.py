"""The rows of routes.txt, and how to try a token on each."""

import contextlib
import http.client
import json
import pathlib
import re

from harness import packages
from harness.operating import admin_port
from harness.waiting import PATIENCE

client, errors = packages.modules("crypto", "websockets.sync.client", "websockets.exceptions")
LINES = [line.split() for line in (pathlib.Path(__file__).parent / "routes.txt").read_text().splitlines()]
ROWS = {(row[0], row[2], method): row[1] for row in LINES if row and row[0] != "#" for method in row[3:]}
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


def answer_to(connection, errors=(429, 500)):
    with contextlib.closing(connection):
        answer = connection.getresponse()
        body = answer.read()
    assert answer.status not in errors, body
    return answer.status, body


def is_refusal(status, body):
    return bool(REFUSALS.search(body)) if body else status in (401, 403)


def is_admitted(connection):
    return not is_refusal(*answer_to(connection))


def is_welcome(node, token):
    url = node.url.replace("http", "ws") + "/v1/connect"
    with client.connect(url, subprotocols=["roost.v1.json"], proxy=None, open_timeout=PATIENCE) as socket:
        socket.send(json.dumps({"hello": {"token": token}}))
        with contextlib.suppress(errors.ConnectionClosed):
            return "welcome" in json.loads(socket.recv(PATIENCE))
    return False
