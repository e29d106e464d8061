"""A client that keeps nothing and does not encrypt, so a test can find its messages in files."""

import base64
import json
import socket
import struct
import urllib.parse

from harness.waiting import PATIENCE


class Device:
    """One connection. It begins by reading up to `drained`. A lost connection raises OSError."""

    def __init__(self, node, token):
        self.socket = socket.create_connection(("127.0.0.1", urllib.parse.urlsplit(node.url).port), PATIENCE)
        self.reader = self.socket.makefile("rb")
        self.frames = []
        try:
            self.socket.sendall(
                "GET /v1/connect HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAECAwQFBgcICQoLDA0ODw==\r\n"
                f"Sec-WebSocket-Protocol: roost.v1.json\r\nAuthorization: Bearer {token}\r\n\r\n".encode())
            if b" 101 " not in (status := self.reader.readline()):
                raise ConnectionError(f"no upgrade: {status!r}")
            while self.reader.readline().strip():
                pass
            self.write("hello", window=256)
            self.read(lambda kind, _: kind == "drained")
        except BaseException:
            self.__exit__()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.reader.close()
        self.socket.close()

    def received(self, kind):
        return [fields for name, fields in self.frames if name == kind]

    def bodies(self):
        return [base64.b64decode(message.get("body", "")) for message in self.received("message")]

    def write(self, kind, **fields):
        # Spaces make every frame long enough for a length of two bytes. A mask of zeros changes nothing.
        payload = json.dumps({kind: fields}).encode().ljust(126)
        self.socket.sendall(struct.pack(">BBHI", 0x81, 0x80 | 126, len(payload), 0) + payload)

    def read(self, is_last):
        """Reads frames up to one for which `is_last(kind, fields)` holds, and returns that."""
        while True:
            first, length = self.take(2)
            if length >= 126:
                length = int.from_bytes(self.take(2 if length == 126 else 8))
            payload = self.take(length)
            if first & 15 == 8:
                raise ConnectionError(f"closed with {int.from_bytes(payload[:2])} after {self.received('error')}")
            if first & 15 == 1:
                self.frames += json.loads(payload).items()
                if is_last(*self.frames[-1]):
                    return self.frames[-1]

    def take(self, count):
        if len(taken := self.reader.read(count)) < count:
            raise ConnectionError("the node has closed the connection")
        return taken

    def send(self, to, stream, number, body, retry=False):
        """Returns None for `sent`, or the code of the error."""
        self.write("send", to=to, stream=str(stream), n=str(number), body=base64.b64encode(body).decode(), retry=retry)
        _, answer = self.read(lambda kind, fields: fields.get("to") == to and (
            kind == "error" or kind == "sent" and int(fields["upTo"]) >= number))
        return answer.get("code")
