"""Runs `roost bot serve`, and talks to it as a program does."""

import http.client
import json
import pathlib
import re
import signal
import subprocess
from collections.abc import Callable, Sequence
from typing import Any

from .http_client import Answer, request
from .nodes import Node
from .waiting import PATIENCE, wait_for

PASSWORD = "correct horse"


class Gateway:
    """`program` has the words that run roost for one device. The gateway ends with the `with` block."""

    def __init__(self, program: Sequence[object], log: pathlib.Path, port: int, login: Sequence[object] = ()) -> None:
        self.program, self.log, self.port, self.login = list(map(str, program)), log, port, list(map(str, login))
        self.url = f"http://127.0.0.1:{port}"
        self.process: subprocess.Popen[bytes] | None = None
        self.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)
        self.token = ""
        self.hooks: dict[str, str] = {}
        # One above the last update that `take` has returned.
        self.offset = 0

    @classmethod
    def of_new_user(
        cls, roost: pathlib.Path, folder: pathlib.Path, name: str, nodes: Sequence[Node], port: int,
    ) -> "Gateway":
        """It uses the same device as a `people.Chat` with this folder and name."""
        urls = ",".join(node.url for node in nodes)
        program = "env", f"XDG_STATE_HOME={folder / name}", f"ROOST_PASSWORD={PASSWORD}", roost
        return cls(program, folder / f"{name}-gateway.txt", port, ["--user", name, "--node", urls, "--register"])

    def __enter__(self) -> "Gateway":
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def command(self, *options: str) -> list[str]:
        return [*self.program, "bot", "serve", "--listen", f"127.0.0.1:{self.port}", *self.login, *options]

    def start(self, *options: str) -> "Gateway":
        """Returns when it listens. Standard output and standard error of this run go to `log`."""
        with self.log.open("wb") as log:
            process = subprocess.Popen(self.command(*options), stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.process = process

        def has_begun() -> bool:
            assert process.poll() is None, f"the gateway has ended:\n{self.log.read_text()}"
            lines = re.findall("(?m)^(?:Bot API|Token|Hook for).*\n", self.log.read_text())
            return len(lines) >= (1 if "--hide-secrets" in options else 2 + options.count("--hook"))

        wait_for("the gateway", has_begun, pause=0.02)
        if token := re.search(r"(?m)^Token: (\d+:\S+)$", self.log.read_text()):
            self.token = token[1]
            self.hooks = dict(re.findall(r"(?m)^Hook for (.+): (http\S+)$", self.log.read_text()))
        return self

    def kill(self, number: int = signal.SIGKILL) -> int | None:
        """Returns the exit code."""
        self.connection.close()
        process, self.process = self.process, None
        if process is None:
            return None
        process.send_signal(number)
        return process.wait(PATIENCE)

    def restart(self, *options: str) -> "Gateway":
        self.kill()
        return self.start(*options)

    def address(self, method: str) -> str:
        return f"{self.url}/bot{self.token}/{method}"

    def ask(self, method: str, **options: object) -> Answer:
        """Any status is an answer. Each request has a new connection, so threads may call this."""
        return request("POST", self.address(method), options)

    def call(self, method: str, **options: object) -> Any:
        """The result of a method that must succeed."""
        return self.ask(method, **options).ok().json()["result"]

    def insist(self, method: str, **options: object) -> Any:
        """As `call`, and again while the answer says that nothing was sent."""
        def attempt() -> Answer | None:
            answer = self.ask(method, **options)
            return None if answer.status in (429, 503) else answer

        return wait_for(f"another answer than 429 or 503 to {method}", attempt, pause=0.2).ok().json()["result"]

    def call_in_turn(self, method: str, **options: object) -> Any:
        """As `call`, over one lasting connection."""
        self.connection.request(
            "POST", f"/bot{self.token}/{method}", json.dumps(options).encode(), {"Content-Type": "application/json"})
        with self.connection.getresponse() as answer:
            return Answer(answer.status, answer.headers, answer.read()).ok().json()["result"]

    def take(self, is_last: Callable[[Any], object]) -> list[Any]:
        """The next updates, up to the first for which the condition holds. It confirms them."""
        taken: list[Any] = []

        def has_ended() -> bool:
            for update in self.call("getUpdates", offset=self.offset, timeout=1):
                taken.append(update)
                self.offset = update["update_id"] + 1
                if is_last(update):
                    return True
            return False

        try:
            wait_for("an update", has_ended, pause=0)
        except AssertionError as error:
            raise AssertionError(f"{error}. It got {taken}, and has printed:\n{self.log.read_text()}") from None
        self.call("getUpdates", offset=self.offset, limit=1)
        return taken
