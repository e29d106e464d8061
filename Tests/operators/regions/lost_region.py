"""What the tests of a lost region share."""

import base64
import contextlib
import subprocess
import time

from harness.regions import wait_until_linked
from harness.waiting import wait_for
from operators.restoring.case import admin
from push.device import frame

from .globe import Globe, person, write


def found(founder, *members):
    body = {"name": "hens", "members": [member.name for member in members]}
    return founder.request("POST", "/v1/groups", body)["group"]


def members(device, group):
    return sorted(member["user"] for member in device.request("GET", f"/v1/groups/{group}")["members"])


def say(device, group, text):
    device.send(group, body=base64.b64encode(text.encode()).decode())


def read(socket, last):
    """Acks all up to this text, and returns the messages by their texts."""
    got = {}
    while last not in got:
        message = frame(socket, "message")
        write(socket, ack={"device": message["device"], "stream": message["stream"], "upTo": message["n"]})
        if "kind" not in message:
            got[base64.b64decode(message["body"]).decode()] = message
    return got


class Pair(Globe):
    """Ada lives in europe, and bob in asia."""

    def setUp(self):
        self.europe, self.asia = (self.enterContext(self.cluster(place)).nodes[0] for place in (0, 1))
        self.link(self.europe, self.asia, "asia", "--own-name", "europe")
        wait_until_linked([self.europe, self.asia])
        self.ada, self.bob = person(self.europe, "ada"), person(self.asia, "bob")

    def back_up(self):
        self.operate(self.asia, "backup", self.asia.folder / "backups")

    def come_back(self, *words):
        self.restore(self.asia)
        printed = self.link(self.europe, self.asia, "asia", *words)
        wait_until_linked([self.europe, self.asia])
        return printed

    def give_up(self):
        self.asia.kill()
        return self.operate(self.europe, "region", "unlink", "asia", "--yes")

    def release(self, node, name):
        for step in "delete", "release":
            self.operate(node, "user", step, name, "--yes")

    def settle(self, group):
        """Waits until the sequence would repeat no number."""
        wait_for("all is finished", lambda: admin(self.europe, f"group?group={group}")["underWay"] == 0)

    @contextlib.contextmanager
    def following(self, node=None):
        """Backs a region up, by default asia, and saves the changes of the block."""
        node = node or self.asia

        def wait_until_saved():
            # A slow report names too late a time.
            for _ in range(2):
                now = time.time() * 1000
                wait_for("the changes are saved", lambda now=now: (
                    admin(node, "overview").get("follower", {}).get("savedAtMs", 0) > now), 0.2)

        words = "backup", node.folder / "backups", "--follow", "--pace", "100", "--data", node.folder / "data"
        with subprocess.Popen([self.roost, *words]) as follower:
            try:
                wait_until_saved()
                yield
                wait_until_saved()
            finally:
                follower.kill()

    def move(self, region):
        self.operate(self.europe, "user", "move", "mover", "--region", region)

    def add_africa(self):
        africa = self.enterContext(self.cluster(2)).nodes[0]
        self.link(self.europe, africa, "africa")
        wait_until_linked([self.europe, self.asia, africa])
        return africa

    def wait_for_keys(self, *names):
        wait_for("all have keys", lambda: all(
            isinstance(self.ada.request("GET", f"/v1/users/{name}/keys"), dict) for name in names))
