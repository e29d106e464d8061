"""The nodes and the devices' directories of a service that loses its disks."""

import contextlib
import json
import pathlib
import shutil
import sqlite3
import tempfile
import types

from harness import nodes
from harness.operating import run
from released.requesting import data_of, request

# Neither a nearly full disk nor a busy machine may refuse or delay a request.
OPTIONS = ["--loops", "1", "--free-bytes-min", "1", "--media-free-percent", "0", "--sends-per-second", "0"]


class Service(contextlib.ExitStack):
    """Offers what `samples.terminal` and `samples.browser` need of their stage, with the real clock."""

    def __init__(self, roost, client, port):
        super().__init__()
        self.roost, self.client, self.port = roost, client, port
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="roost-restored-")))
        self.clock = types.SimpleNamespace(script=str)
        self.nodes, self.options = [], OPTIONS

    def start(self, size):
        """Deletes all nodes with their disks, and starts new ones without a ring."""
        for node in self.nodes:
            node.kill()
            shutil.rmtree(node.folder)
        seeds = ",".join(f"127.0.0.1:{self.port + 10 * number + 1}" for number in range(size))
        self.nodes = [
            nodes.Node(self.roost, self.folder, number, self.port, seeds, self.options) for number in range(size)]
        for node in self.nodes:
            self.callback(node.kill)
            node.start()
        self.wait_until_ready("/livez")

    def wait_until_ready(self, path="/readyz"):
        for node in self.nodes:
            node.wait_until_ready(path)

    def command(self, *arguments, device):
        return ["env", f"XDG_STATE_HOME={self.folder / device}", str(self.client), *map(str, arguments)]

    def operate(self, *arguments):
        return run(self.roost, *arguments, "--data", data_of(self.nodes[0]))

    def execute(self, device, sql, *values):
        [path] = (self.folder / device).rglob("roost.sqlite")
        with contextlib.closing(sqlite3.connect(path)) as database, database:
            return database.execute(sql, values).fetchall()

    def get(self, token, path):
        status, answer = request(self.nodes[-1].url, "GET", path, token, None)
        return json.loads(answer) if status == 200 else status
