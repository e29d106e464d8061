"""The nodes of one case, and what their operator does."""

import json
import os
import shutil
import signal
import time

from harness import nodes, operating, waiting
from harness.http_client import Refusal

SLOTS = 8
OPTIONS = [
    "--loops", "1", "--free-bytes-min", "1", "--media-free-percent", "0", "--poll-interval-ms", "0", "--no-web"]
REFUSED = 3


def eventually(check, *arguments):
    """Repeats a check until it passes, and returns its result. At the deadline, its last failure counts."""
    deadline, pause = time.monotonic() + waiting.PATIENCE, 0.05
    while True:
        try:
            return check(*arguments)
        except (AssertionError, OSError):
            if time.monotonic() > deadline:
                raise
        time.sleep(pause)
        pause = min(1.3 * pause, 1)


def copy(source, target):
    """Copies a file or a folder. A reserve stays a file without blocks, because it has hundreds of MiB."""
    def copy_file(source, target):
        if os.path.basename(source) != "reserve":
            return shutil.copy(source, target)
        with open(target, "wb") as file:
            file.truncate(os.path.getsize(source))

    if source.is_dir():
        shutil.copytree(source, target, copy_function=copy_file)
    else:
        copy_file(source, target)


def data(node):
    return node.folder / "data"


def names(some):
    return ",".join(node.folder.name for node in some)


def is_running(node):
    return node.process is not None and node.process.poll() is None


def admin(node, path, body=None):
    return json.loads(operating.admin_request(node, f"/admin/v1/{path}", body))


class Site:
    """It has the 100 ports from `port` on. Its nodes end with the `with` block, and their folders stay."""

    def __init__(self, roost, folder, port):
        self.roost, self.folder, self.port = roost, folder, port
        self.backups = folder / "backups"
        self.nodes = []
        folder.mkdir()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            node.kill()

    def node(self, source=None, is_alone=False):
        """A further node that is not started, with a copy of the data directory `source`."""
        seeds = "" if is_alone else ",".join(f"127.0.0.1:{self.port + 10 * number + 1}" for number in range(3))
        node = nodes.Node(self.roost, self.folder, len(self.nodes), self.port, seeds, OPTIONS)
        self.nodes.append(node)
        if source:
            copy(source, data(node))
        return node

    def run(self, *words, at=None, code=0):
        """Runs a command, with the data directory of a node."""
        return operating.finish(self.roost, *words, *(["--data", data(at)] if at else []), code=code)

    def verify(self, *options, code=0):
        """Names a folder without a node, so that it asks none of other tests. Release 0.7 asks nobody."""
        no_node = ["--data", self.backups] if "--data" in self.run("backup", "verify", "--help").stdout else []
        return self.run("backup", "verify", self.backups, *no_node, *options, code=code)

    def start(self, *started):
        for node in started:
            node.start()
        for node in started:
            node.wait_until_ready()

    def stop(self, node):
        process = node.process
        process.send_signal(signal.SIGTERM)
        code = process.wait(waiting.PATIENCE)
        node.process = None
        assert code == 0, f"{node.folder.name} has ended with {code}"

    def restart(self, node):
        self.stop(node)
        self.start(node)

    def meet(self, newcomers, at):
        """Starts nodes with empty directories, and waits until a member knows them."""
        def are_known():
            known = {entry["address"] for entry in admin(at, "status") if "standing" not in entry}
            assert all(node.command[node.command.index("--peer-listen") + 1] in known for node in newcomers), known

        for node in newcomers:
            node.start()
        eventually(are_known)

    def change(self, verb, at, **fields):
        """Changes the ring, and waits until the data has moved."""
        def is_at_rest():
            progress = admin(at, "ring/progress")
            is_moving = any(entry.get("standing") in ("joining", "leaving") for entry in progress["nodes"])
            assert progress["epoch"] >= epoch and not progress["left"] and not is_moving, f"{verb} stalls: {progress}"

        def decide():
            try:
                return admin(at, "ring/change", {"verb": verb, **fields})["epoch"]
            except Refusal as refusal:
                # The nodes may not yet know who runs.
                if any(code in str(refusal) for code in ("UNAVAILABLE", "NODE_ALIVE", "NODE_DEAD")):
                    raise
                raise RuntimeError(f"{verb} is refused") from refusal

        epoch = eventually(decide)
        eventually(is_at_rest)

    def grow(self, count, at):
        newcomers = [self.node() for _ in range(count)]
        self.meet(newcomers, at)
        self.change("add", at, node=names(newcomers))
        for node in newcomers:
            node.wait_until_ready()
        return newcomers

    def remove(self, node, at):
        self.change("remove", at, node=node.folder.name)
        assert node.process.wait(waiting.PATIENCE) == 0, f"{node.folder.name} has not left with 0"

    def back_up(self, node, *options):
        return self.run("backup", self.backups, "--pace", 100, "--wait", "30s", *options, at=node)

    def indexes(self):
        return sorted(self.backups.glob("*.index"))

    def spare(self):
        """A node that waits for a restore."""
        node = self.node(is_alone=True)
        node.start()
        node.wait_until_ready("/livez")
        return node

    def restore(self, node, *options, code=0):
        return self.run("restore", self.backups, "--expect", 1, *options, at=node, code=code)

    def expect_health(self, node):
        eventually(lambda: self.run("status", "--check", at=node))

    def losses(self, node):
        """The open ones. Release 0.7 has no record of them."""
        try:
            return admin(node, "losses")["losses"]
        except Refusal as refusal:
            if refusal.status != 404:
                raise
            return []

    def logs(self):
        return "".join(
            f"\n--- {log}\n{log.read_text(errors='replace')[-2500:]}" for log in sorted(self.folder.glob("n*/log")))
