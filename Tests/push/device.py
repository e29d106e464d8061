"""A client with a push subscription, written from the protocol's page."""

import contextlib
import itertools
import json
import os

from harness.http_client import request
from harness.waiting import PATIENCE, wait_for

from .services import encode

import http_ece
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from websockets.sync.client import connect

NUMBERS = itertools.count()


def frame(socket, kind):
    """Skips to the next frame of this kind."""
    while kind not in (received := json.loads(socket.recv(PATIENCE))):
        assert "error" not in received, received
    return received[kind]


class Device:
    """The first device of a new account, or with `name` a further one."""

    def __init__(self, node, name=None, **login):
        self.node, self.token, self.name = node, "", name or f"user{next(NUMBERS)}"
        body = {"name": self.name, "password": "correct horse", "session": True, **login}
        answer = self.request("POST", "/v1/sessions" if name else "/v1/users", body)
        self.token, self.id = answer["token"], answer["device"]
        self.resource, self.path = f"/v1/devices/{self.id}/push", f"/{self.name}/{self.id}"
        self.key, self.secret = ec.generate_private_key(ec.SECP256R1()), os.urandom(16)

    def request(self, method, path, body=None):
        """Returns the answer's JSON, None if it has none, or the code of an error."""
        answer = request(method, self.node.url + path, body, token=self.token)
        return answer.json() if answer.status < 300 else answer.json()["error"]["code"]

    def subscription(self, origin, **changes):
        point = self.key.public_key().public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)
        fields = {"endpoint": origin + self.path, "p256dh": encode(point), "auth": encode(self.secret)}
        return {"webPush": {**fields, **changes}}

    def subscribe(self, origin=None, **body):
        answer = self.request("PUT", self.resource, body or self.subscription(origin))
        assert answer is None, answer
        return self

    def is_unsubscribed(self):
        return self.request("GET", self.resource) == "NO_SUBSCRIPTION"

    def decrypt(self, request):
        return json.loads(http_ece.decrypt(request.body, private_key=self.key, auth_secret=self.secret))

    @contextlib.contextmanager
    def session(self):
        url = self.node.url.replace("http", "ws") + "/v1/connect"
        with connect(url, subprotocols=["roost.v1.json"], proxy=None, max_queue=None, open_timeout=PATIENCE) as socket:
            socket.send(json.dumps({"hello": {"token": self.token}}))
            frame(socket, "welcome")
            yield socket

    def send(self, *recipients, **fields):
        """Tries again if a stream could not be opened, as for some seconds after a region's return."""
        left = list(recipients)

        def attempt():
            with self.session() as socket:
                while left:
                    socket.send(json.dumps({"send": {"to": left[0], "body": "aGk=", **fields}}))
                    while "sent" not in (answer := json.loads(socket.recv(PATIENCE))):
                        if error := answer.get("error"):
                            assert error["code"] == "UNAVAILABLE" and "try again" in error["text"], answer
                            return False
                    del left[0]
            return True

        wait_for(f"the messages to {recipients}", attempt, 0.5)


def take(socket, read=False):
    """Acks the next message."""
    message = frame(socket, "message")
    place = {"device": message["device"], "stream": message["stream"], "upTo": message["n"]}
    socket.send(json.dumps({"ack": place}))
    if read:
        socket.send(json.dumps({"read": {"from": message["from"], **place}}))
