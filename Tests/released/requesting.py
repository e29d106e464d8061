"""HTTP requests to a node on loopback."""

import http.client
import json
import pathlib
import urllib.parse
from typing import Any

from harness import nodes
from harness.waiting import PATIENCE


def request(url: str, method: str, path: str, token: str = "", body: Any = None) -> tuple[int, bytes]:
    """Returns the status and the body of the answer."""
    headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
    connection = http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=PATIENCE)
    try:
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        answer = connection.getresponse()
        return answer.status, answer.read()
    finally:
        connection.close()


def data_of(node: nodes.Node) -> pathlib.Path:
    return node.folder / "data"


def admin_request(node: nodes.Node, method: str, path: str, body: Any = None) -> tuple[int, bytes]:
    """A request to the admin port, which is two above the client port."""
    url = f"http://127.0.0.1:{urllib.parse.urlsplit(node.url).port + 2}"
    return request(url, method, path, (data_of(node) / "admin-token").read_text().strip(), body)
