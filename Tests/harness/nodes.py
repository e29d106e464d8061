"""Starts Roost nodes for scripts."""

import argparse
import base64
import hashlib
import os
import pathlib
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time

from . import build
from .http_client import request
from .waiting import PATIENCE

ROOT = build.ROOT
MIB = 1 << 20
TICKS = os.sysconf("SC_CLK_TCK")
# Contents differ from each other, but each run has the same ones.
RANDOM = random.Random(1)


class Node:
    """One node, and its process."""

    def __init__(self, binary, folder, number, port, seeds, options):
        scheme = "https" if "--tls-certificate" in options else "http"
        self.url = f"{scheme}://127.0.0.1:{port + 10 * number}"
        self.folder = pathlib.Path(folder) / f"n{number}"
        self.folder.mkdir()
        self.command = [
            str(binary), "node", "--name", f"n{number}", "--data", str(self.folder / "data"),
            "--listen", f"127.0.0.1:{port + 10 * number}", "--peer-listen", f"127.0.0.1:{port + 10 * number + 1}",
            "--seeds", seeds, "--password-cost", "4", *options]
        self.process = None

    def start(self):
        with open(self.folder / "log", "ab") as log:
            self.process = subprocess.Popen(self.command, stdout=log, stderr=log, stdin=subprocess.DEVNULL)

    def kill(self, number=signal.SIGKILL):
        if self.process is not None:
            self.process.send_signal(number)
            self.process.wait()
            self.process = None

    def freeze(self):
        """Sends SIGSTOP, and waits until all threads have stopped: on a busy machine they work on for a moment."""
        self.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def wait_until_ready(self, path="/readyz", seconds=PATIENCE):
        deadline = time.monotonic() + seconds
        while True:
            try:
                request("GET", self.url + path, timeout=2).ok()
                return
            except OSError:
                if time.monotonic() > deadline or self.process.poll() is not None:
                    log = (self.folder / "log").read_text()
                    raise AssertionError(
                        f"{self.url} is not ready (exit code: {self.process.poll()}). Its log ends:\n{log[-2000:]}")
                time.sleep(0.05)

    def cpu_seconds(self):
        """The processor time of the node so far."""
        return cpu_seconds(self.process.pid)

    def memory(self):
        """The resident memory in bytes."""
        return memory(self.process.pid)


def cpu_seconds(pid):
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / TICKS


def memory(pid):
    return int(pathlib.Path(f"/proc/{pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")


class Cluster:
    """A new cluster in a temporary directory, removed at the end of the `with` block."""

    def __init__(self, binary, size, port, options=(), slots=4096):
        self.binary = binary
        self.slots = slots
        self.folder = tempfile.mkdtemp(prefix="roost-nodes-")
        seeds = ",".join(f"127.0.0.1:{port + 10 * number + 1}" for number in range(size))
        self.nodes = [Node(binary, self.folder, number, port, seeds, options) for number in range(size)]

    def __enter__(self):
        try:
            for node in self.nodes:
                node.start()
            for node in self.nodes:
                node.wait_until_ready("/livez")
            first = self.nodes[0]
            subprocess.run(
                [str(self.binary), "init", "--expect", str(len(self.nodes)), "--data", str(first.folder / "data"),
                 "--slots", str(self.slots)],
                check=True, stdout=subprocess.DEVNULL)
            for node in self.nodes:
                node.wait_until_ready()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            node.kill()
        shutil.rmtree(self.folder)


def register(node, name):
    """Creates an account. Returns the token of its first device."""
    body = {"name": name, "password": "correct horse", "session": True}
    return request("POST", node.url + "/v1/users", body).ok().json()["token"]


def file_id(path):
    """The SHA-256 of the SHA-256 digests of each MiB, in base64url."""
    digests = hashlib.sha256()
    with open(path, "rb") as file:
        while part := file.read(MIB):
            digests.update(hashlib.sha256(part).digest())
    return base64.urlsafe_b64encode(digests.digest()).decode().rstrip("=")


def copies(cluster, file):
    name = base64.urlsafe_b64decode(file + "=").hex()
    return [path for node in cluster if (path := node.folder / "data/media" / name[:2] / name).exists()]


def random_file(folder, count):
    """A new file of random bytes."""
    path = pathlib.Path(folder) / f"{count}-{time.monotonic_ns()}"
    with open(path, "wb") as file:
        for start in range(0, count, MIB):
            file.write(RANDOM.randbytes(min(MIB, count - start)))
    return path


def is_draft(path):
    return subprocess.run([path, "--version"], capture_output=True).stdout.strip().endswith(b"-draft")


def program(path):
    if not os.access(path, os.X_OK):
        raise argparse.ArgumentTypeError(f"cannot run {path}. Build it with ./cluster/build, or pass another path.")
    if is_draft(pathlib.Path(path).resolve()):
        print(f"DRAFT, not optimized: {path}. Its figures do not show Roost's speed.", flush=True)
    return pathlib.Path(path).resolve()


def script_parser(description, name=None):
    """A parser without arguments, for a script that starts nodes."""
    # Without this, the nodes would outlive a script that is terminated.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    return argparse.ArgumentParser(name, description=description, formatter_class=argparse.RawDescriptionHelpFormatter)


def add_program(parser):
    parser.add_argument(
        "roost", nargs="?", type=program, default=str(build.ROOST),
        help="the program to run (default: ROOST_BIN, or the release build)")


def argument_parser(description, port=18300):
    """A parser for the arguments that tools and benchmarks share. One with fixed ports passes None."""
    parser = script_parser(description)
    add_program(parser)
    if port is not None:
        parser.add_argument("--port", type=int, default=port, help=f"the first of 100 ports to use (default: {port})")
    return parser
