"""A light load: two people who talk, one whom pushes wake, and uploads. All try again after an error, as apps do."""

import base64
import contextlib
import http.client
import json
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

from harness import nodes, packages
from harness.waiting import PATIENCE, wait_for

from .stage import Host, Stage

websockets, client = packages.modules("crypto", "websockets", "websockets.sync.client")
# Seconds until a client gives up its connection.
TIMEOUT = 10


def repeat(action: Callable[[], None], pause: float) -> threading.Event:
    """Repeats the action in a thread, until the returned event is set."""
    end = threading.Event()

    def work() -> None:
        while not end.wait(pause):
            with contextlib.suppress(OSError, http.client.HTTPException, websockets.WebSocketException):
                action()

    threading.Thread(target=work, daemon=True).start()
    return end


def read_until(socket: Any, kind: str) -> None:
    """Acknowledges all messages on the way."""
    while True:
        frame = json.loads(socket.recv(TIMEOUT))
        if message := frame.get("message"):
            place = {"device": message["device"], "stream": message["stream"], "upTo": message["n"]}
            socket.send(json.dumps({"ack": place}))
        if "error" in frame:
            raise ConnectionError(frame)
        if kind in frame:
            return


class Person:
    def __init__(self, name: str, host: Host) -> None:
        self.name, self.host, self.address, self.token = name, host, host.stage.client_address(), ""
        body = json.dumps({"name": name, "password": "correct horse", "session": True}).encode()
        with self.request("POST", "/v1/users", {"Content-Type": "application/json"}, body) as answer:
            self.token = json.load(answer)["token"]

    def request(self, method: str, path: str, headers: dict[str, str], body: bytes | None = None) -> Any:
        headers = {"Authorization": f"Bearer {self.token}", **headers}
        request = urllib.request.Request(f"https://{self.host.address}:7400{path}", body, headers, method=method)
        return urllib.request.urlopen(request, timeout=PATIENCE, context=self.host.stage.tls)

    @contextlib.contextmanager
    def session(self) -> Iterator[Any]:
        url = f"wss://{self.host.address}:7400/v1/connect"
        with client.connect(url, ssl=self.host.stage.tls, subprotocols=["roost.v1.json"], max_queue=None,
                            source_address=(self.address, 0)) as socket:
            socket.send(json.dumps({"hello": {"token": self.token}}))
            read_until(socket, "drained")
            yield socket

    def look_in(self) -> None:
        with self.session():
            pass

    def upload(self) -> None:
        path, tus = nodes.random_file(self.host.stage.folder, 1000), {"Tus-Resumable": "1.0.0"}
        metadata = f"id {base64.b64encode(nodes.file_id(path).encode()).decode()}"
        with self.request("POST", "/v1/media", {**tus, "Upload-Length": "1000", "Upload-Metadata": metadata}) as begun:
            part = {**tus, "Content-Type": "application/offset+octet-stream", "Upload-Offset": "0"}
            self.request("PATCH", begun.headers["Location"], part, path.read_bytes()).close()


class Crowd:
    def __init__(self, stage: Stage) -> None:
        self.alice, self.bob = Person("alice", stage.n1), Person("bob", stage.n2)
        self.delivered = 0
        repeat(self.write, 0.5)
        repeat(self.read, 0.5)
        repeat(self.alice.upload, 1)
        # A device gets its next push only after it has connected.
        repeat(Person("carol", stage.n1).look_in, 2)

    def write(self) -> None:
        with self.alice.session() as socket:
            while True:
                for name in ("bob", "bob", "carol"):
                    socket.send(json.dumps({"send": {"to": name, "body": "aGk="}}))
                    read_until(socket, "sent")
                    time.sleep(0.2)

    def read(self) -> None:
        with self.bob.session() as socket:
            while True:
                read_until(socket, "message")
                self.delivered += 1

    def wait_for_delivery(self) -> None:
        before = self.delivered
        wait_for("a message from alice to bob", lambda: self.delivered > before)
