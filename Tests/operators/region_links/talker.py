"""A user who sends numbered messages without encryption."""

import base64
import json
import time
from typing import Any

from harness.nodes import Node
from harness.people import PlainClient
from harness.waiting import PATIENCE, wait_for


class Talker(PlainClient):
    def __init__(self, name: str, node: Node) -> None:
        super().__init__(name, node)
        self.name = name
        self.reader = self.socket.makefile("rb")
        self.unread: list[dict[str, Any]] = []

    def close(self) -> None:
        self.reader.close()
        self.socket.close()

    def next(self, *kinds: str) -> dict[str, Any]:
        """The next frame of one of these kinds."""
        while not (found := [frame for frame in self.unread if frame.keys() & set(kinds)]):
            head, length = self.reader.read(2)
            if length > 125:
                length = int.from_bytes(self.reader.read(2 if length == 126 else 8), "big")
            payload = self.reader.read(length)
            assert head != 0x88, f"{self.name} was disconnected: {payload!r}"
            if head == 0x81:
                self.unread.append(json.loads(payload))
        self.unread.remove(found[0])
        return found[0]

    def post(self, to: str, number: int, size: int = 8, retry: bool = False) -> None:
        body = base64.b64encode(bytes(size)).decode()
        self.write({"send": {"to": to, "stream": "1", "n": str(number), "body": body, "retry": retry}})

    def send(self, to: str, number: int, size: int = 8) -> None:
        """Repeats the message until it is `sent`."""
        deadline = time.monotonic() + PATIENCE
        self.post(to, number, size)
        while error := self.next("sent", "error").get("error"):
            assert error["code"] == "UNAVAILABLE" and time.monotonic() < deadline, error
            time.sleep(0.1)
            if "n" not in error:
                print(f"{self.name} was disconnected: {error}")
                wait_for("a new session", self.connect_again)
            self.post(to, number, size, retry=True)

    def connect_again(self) -> bool:
        """A node without a majority sends its clients away. Nothing was acknowledged, so all messages come again."""
        self.close()
        self.node.wait_until_ready()
        self.connect()
        self.reader, self.unread = self.socket.makefile("rb"), []
        return "welcome" in self.next("welcome", "error")

    def numbers(self, count: int) -> list[int]:
        return [int(self.next("message")["message"]["n"]) for _ in range(count)]
