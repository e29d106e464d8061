"""What the tests of regions share."""

import json
import os
import pathlib
import shutil
import tempfile
import unittest
from typing import Any

import pytest

from harness import build, network, nodes
from harness.operating import finish, run
from harness.regions import peer_address
from operators.restoring.case import OPTIONS, ask
from push.device import Device

PASSWORD = "correct horse"


def person(node: nodes.Node, name: str, email: str = "") -> Device:
    nodes.register(node, name)
    device = Device(node, name)
    assert not email or device.request("PUT", "/v1/me/email", {"email": email})["user"] == name
    return device


def post(node: nodes.Node, path: str, **body: object) -> Any:
    """The answer to a stranger, or the code of the error."""
    answer = ask(node, f"POST /v1/{path}", body=body)
    return answer.json if answer.status < 300 else answer.json["error"]["code"]


def write(socket: Any, **frame: object) -> None:
    socket.send(json.dumps(frame))


@pytest.mark.usefixtures("roost")
class Globe(unittest.TestCase):
    roost = build.ROOST
    # Another release for the terminals.
    client = os.environ.get("TESTED_CLIENT", roost)

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="roost-regions-")))
        cls.port = cls.enterClassContext(network.free_ports())

    @classmethod
    def key(cls, name: str) -> str:
        if not (cls.folder / name).exists():
            run(cls.roost, "key", "new", cls.folder / name)
        return str(cls.folder / name)

    @classmethod
    def cluster(cls, place: int, *options: str, size: int = 1, key: str | None = "shared") -> nodes.Cluster:
        """`place` is 0 to 2. The rings differ in size."""
        keys = ["--cluster-key", cls.key(key)] if key else []
        return nodes.Cluster(cls.roost, size, cls.port + 30 * place, [*OPTIONS, *keys, *options], slots=8 << place)

    def operate(self, node: nodes.Node, *words: object, code: int = 0) -> str:
        return run(self.roost, *words, "--data", node.folder / "data", code=code)

    def link(self, own: nodes.Node, other: nodes.Node, name: str, *words: str, code: int = 0) -> str:
        return self.operate(own, "region", "link", peer_address(other), "--name", name, "--yes", *words, code=code)

    def home(self, node: nodes.Node, name: str) -> str:
        return json.loads(self.operate(node, "user", "show", name, "--json"))["region"]

    def restore(self, node: nodes.Node, *words: str) -> str:
        node.kill()
        shutil.rmtree(node.folder / "data")
        node.start()
        node.wait_until_ready("/livez")
        data = "--data", node.folder / "data"
        return finish(self.roost, "restore", node.folder / "backups", "--expect", 1, *words, *data).stderr
