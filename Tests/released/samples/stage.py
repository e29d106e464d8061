"""The processes around one copy of a sample."""

import contextlib
import datetime
import errno
import json
import pathlib
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import Any, Self

from harness import nodes
from harness.waiting import PATIENCE
from released.requesting import data_of, request

from .clock import Clock
from .push import PushService

# The ring, the terminals and the push subscription of a sample contain these ports.
PORT = 18500
PUSH_PORT = 18590
PASSWORD = "correct horse"
# A variable, because earlier releases would refuse the flag.
NO_CACHE = "ROOST_CACHED_ACCOUNTS=0"


@contextlib.contextmanager
def fixed_ports() -> Iterator[None]:
    """Waits until no other stage has the ports, also none of another checkout or user. Like a port, the name of an
    abstract socket belongs to one network, and becomes free when its process ends."""
    with socket.socket(socket.AF_UNIX) as claim:
        while not claim.getsockname():
            try:
                claim.bind(f"\0roost-ports-{PORT}")
            except OSError as error:
                if error.errno != errno.EADDRINUSE:
                    raise
                time.sleep(0.2)
        yield


class Stage(contextlib.ExitStack):
    """A temporary folder, a clock, three nodes that have not started, and a push service.

    Create it inside of `fixed_ports`: its clock runs at once, and must not run during that wait."""

    def __init__(self, roost: pathlib.Path, start: datetime.datetime, options: list[str] | None = None) -> None:
        """`options` replace the nodes' usual ones."""
        super().__init__()
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="roost-released-")))
        self.roost = roost
        self.clock = Clock(start, self.folder)
        self.tokens: dict[str, str] = {}
        seeds = ",".join(f"127.0.0.1:{PORT + 10 * number + 1}" for number in range(3))
        options = options or [
            "--cluster-key", str(self.folder / "cluster.key"), "--data-key", str(self.folder / "data.key"),
            "--push-private", "127.0.0.1", "--push-delay-seconds", "1", "--loops", "1",
            # Neither a nearly full disk nor a busy machine may refuse or delay a request.
            "--free-bytes-min", "1", "--media-free-percent", "0", "--sends-per-second", "0"]
        self.nodes = [nodes.Node(roost, self.folder, number, PORT, seeds, options) for number in range(3)]
        for node in self.nodes:
            node.command[:0] = [*self.clock.command(), NO_CACHE]
            self.callback(node.kill)

    def __enter__(self) -> Self:
        self.push = self.enter_context(PushService(PUSH_PORT))
        return self

    def start_nodes(self) -> None:
        for node in self.nodes:
            node.start()
        for node in self.nodes:
            node.wait_until_ready()

    def stop_nodes(self) -> None:
        for node in self.nodes:
            node.kill(signal.SIGTERM)

    def command(self, *arguments: object, device: str = "none") -> list[str]:
        """The command line of `roost`. Each terminal device has a directory of its own."""
        state = f"XDG_STATE_HOME={self.folder / 'terminals' / device}"
        return [*self.clock.command(), state, str(self.roost), *map(str, arguments)]

    def run(self, *arguments: object, device: str = "none", code: int = 0) -> str:
        result = subprocess.run(
            self.command(*arguments, device=device), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, encoding="utf-8", timeout=PATIENCE, check=False)
        words = " ".join(map(str, arguments))
        assert result.returncode == code, f"roost {words} has exited with {result.returncode}:\n{result.stdout}"
        return result.stdout

    def sends_in_background(self, device: str) -> bool:
        """Whether `roost send-kept` finishes what a command of the device has left."""
        wanted = f"send-kept\0--\0{self.folder / 'terminals' / device}/".encode()
        for process in pathlib.Path("/proc").iterdir():
            with contextlib.suppress(OSError):
                if process.name.isdigit() and wanted in (process / "cmdline").read_bytes():
                    return True
        return False

    def operate(self, *arguments: object) -> str:
        """Runs a command of operators at the first node."""
        return self.run(*arguments, "--data", data_of(self.nodes[0]))

    def api(self, user: str, method: str, path: str, body: Any = None) -> Any:
        """Makes a request that must succeed."""
        status, answer = request(self.nodes[0].url, method, path, self.tokens.get(user, ""), body)
        assert status < 300, f"{method} {path} of {user} has got {status} {answer!r}"
        return json.loads(answer) if answer else None
