"""Clusters that follow each other on the same ports, and one folder of backups."""

import base64
import contextlib
import http.client
import json
import pathlib
import tempfile
import unittest
import urllib.parse
from typing import Any

import pytest

from harness import nodes
from harness.operating import admin_token, run
from harness.waiting import PATIENCE, wait_for

OPTIONS = ["--loops", "1", "--free-bytes-min", "1", "--media-free-percent", "0", "--sends-per-second", "0"]
TUS = {"Tus-Resumable": "1.0.0"}


def connect(node: nodes.Node, offset: int = 0) -> http.client.HTTPConnection:
    return http.client.HTTPConnection("127.0.0.1", urllib.parse.urlsplit(node.url).port + offset, PATIENCE)


def ask(node: nodes.Node, request: str, token: str = "", body: Any = None, headers: dict | None = None) -> Any:
    """The answer to `METHOD PATH`, with `content` and `json`. Paths of operators get their port and token."""
    method, path = request.split()
    if is_admin := path.startswith("/admin"):
        token = token or admin_token(node)
    fields = {"Content-Type": "application/json", "Authorization": f"Bearer {token}"} | (headers or {})
    with contextlib.closing(connect(node, 2 * is_admin)) as link:
        link.request(method, path, json.dumps(body) if isinstance(body, dict) else body, fields)
        answer = link.getresponse()
        answer.content = answer.read()
    answer.json = json.loads(answer.content) if "json" in answer.headers.get("Content-Type", "") else None
    return answer


def admin(node: nodes.Node, path: str, body: Any = None) -> Any:
    """The JSON of the answer, or the code of the error."""
    answer = ask(node, f"{'GET' if body is None else 'POST'} /admin/v1/{path}", body=body)
    return answer.json if answer.status < 300 else answer.json["error"]["code"]


def upload(node: nodes.Node, token: str, path: pathlib.Path, days: int = 30) -> str:
    file = nodes.file_id(path)
    metadata = f"id {base64.b64encode(file.encode()).decode()},days {base64.b64encode(b'%d' % days).decode()}"
    terms = TUS | {"Upload-Length": path.stat().st_size, "Upload-Metadata": metadata}
    place = ask(node, "POST /v1/media", token, headers=terms).headers["Location"]
    part = TUS | {"Content-Type": "application/offset+octet-stream", "Upload-Offset": "0"}
    answer = ask(node, f"PATCH {place}", token, path.read_bytes(), part)
    assert answer.status == 204, answer.content
    return file


@pytest.mark.usefixtures("for_unittest")
class Case(unittest.TestCase):
    program: pathlib.Path
    port: int

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="roost-restoring-")))
        self.backups = self.folder / "backups"
        self.nodes: list[nodes.Node] = []
        self.addCleanup(self.stop)

    def stop(self) -> None:
        for node in self.nodes:
            node.kill()

    def waiting(self, size: int, *options: str) -> list[nodes.Node]:
        """Replaces all nodes by new ones without a ring."""
        self.stop()
        folder, seed = tempfile.mkdtemp(dir=self.folder), f"127.0.0.1:{self.port + 1}"
        self.nodes = [nodes.Node(self.program, folder, n, self.port, seed, [*OPTIONS, *options]) for n in range(size)]
        for node in self.nodes:
            node.start()
            node.wait_until_ready("/livez")
        return self.nodes

    def serving(self, size: int, *options: str) -> list[nodes.Node]:
        self.waiting(size, *options)
        self.operate("init", "--expect", size, "--slots", 8)
        return self.nodes

    def operate(self, *words: object, code: int = 0) -> str:
        return run(self.program, *words, "--data", self.nodes[0].folder / "data", code=code)

    def back_up(self) -> dict[str, Any]:
        return json.loads(self.operate("backup", self.backups, "--pace", 100, "--json").splitlines()[-1])["result"]

    def restore(self, *options: object, code: int = 0) -> str:
        return self.operate("restore", self.backups, "--expect", len(self.nodes), *options, code=code)

    def store(self, token: str, length: int) -> tuple[str, bytes]:
        """Uploads a file to all of its owners."""
        path = nodes.random_file(self.folder, length)
        file = upload(self.nodes[0], token, path)
        wait_for("all copies", lambda: len(nodes.copies(self.nodes, file)) == min(3, len(self.nodes)))
        return file, path.read_bytes()

    def expect_file(self, token: str, file: str, content: bytes) -> None:
        for node in self.nodes:
            answer = ask(node, f"GET /v1/media/{file}", token)
            self.assertTrue(answer.content == content, f"{node.url}: {answer.status} {answer.json}")
