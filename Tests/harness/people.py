"""People who talk through a cluster: with `roost chat`, and with a client that does not encrypt."""

import base64
import json
import os
import re
import socket
import struct
import subprocess
import time
import urllib.parse

from . import nodes
from .plaintext import masked
from .waiting import PATIENCE, wait_for


class Chat:
    """A `roost chat` of a new user or a new device. It ends with the `with` block."""

    def __init__(self, roost, folder, name, node, registers=True, device=None):
        options = ["--register"] if registers else []
        self.output = folder / f"{name}.txt"
        with open(self.output, "wb") as output:
            self.process = subprocess.Popen(
                [roost, "chat", name, *options, "--password", "correct horse", "--node", node.url],
                stdin=subprocess.PIPE, stdout=output, stderr=output, bufsize=0,
                env={**os.environ, "XDG_STATE_HOME": str(folder / (device or name))})

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.stdin.close()
        self.process.wait()

    def enter(self, *lines):
        self.process.stdin.write("".join(f"{line}\n" for line in lines).encode())

    def trust(self, name):
        """Answers a warning, and again if another one had come before it."""
        def answers():
            return re.findall("no longer wait|changed since the warning", self.output.read_text())

        def is_taken():
            count = len(answers())
            self.enter(f"/trust {name}")
            return wait_for("an answer to /trust", lambda: answers()[count:]) == ["no longer wait"]

        wait_for(f"{name} is trusted", is_taken)

    def prints(self, text):
        deadline = time.monotonic() + PATIENCE
        while text not in (printed := self.output.read_text("utf-8", "replace")):
            assert time.monotonic() < deadline and self.process.poll() is None, f"{text!r} is not in:\n{printed}"
            time.sleep(0.05)


class PlainClient:
    """A new user whose message bodies are not encrypted."""

    def __init__(self, name, node):
        self.node, self.token = node, nodes.register(node, name)
        self.connect()
        self.read_until(b"drained")

    def connect(self):
        self.socket = socket.create_connection(("127.0.0.1", urllib.parse.urlsplit(self.node.url).port), PATIENCE)
        self.socket.sendall(
            "GET /v1/connect HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAECAwQFBgcICQoLDA0ODw==\r\n"
            "Sec-WebSocket-Protocol: roost.v1.json\r\n"
            f"Authorization: Bearer {self.token}\r\n\r\n".encode())
        self.read_until(b"\r\n\r\n")
        self.write({"hello": {}})

    def write(self, frame):
        # Spaces make every frame long enough for a length of two bytes.
        payload, key = json.dumps(frame).encode().ljust(126), b"\x91\xa2\xb3\xc4"
        self.socket.sendall(struct.pack(">BBH", 0x81, 0x80 | 126, len(payload)) + key + masked(payload, key))

    def read_until(self, text):
        received = b""
        while text not in received:
            part = self.socket.recv(65536)
            assert part, received
            received += part


def send_plain(cluster, text):
    """Sends a message without encryption through the first node, and receives it through the last one."""
    sender, reader = PlainClient("careless", cluster[0]), PlainClient("reader", cluster[-1])
    with sender.socket, reader.socket:
        body = base64.b64encode(text.encode())
        sender.write({"send": {"to": "reader", "stream": "1", "n": "1", "body": body.decode()}})
        sender.read_until(b'"sent"')
        reader.read_until(b'"message"')
