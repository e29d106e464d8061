"""Nodes with a `roost backup --follow`."""

import json
import re

from harness.follower import Follower
from harness.http_client import request
from harness.operating import admin_request, finish
from operators.restored.service import Service

PASSWORD = "correct horse"


class Site(Service):
    def __init__(self, roost, port):
        super().__init__(roost, roost, port)
        self.backups = self.folder / "backups"
        self.target = [self.backups]
        self.follower = None
        self.callback(self.stop_following)

    @property
    def node(self):
        return self.nodes[0]

    def begin(self, size):
        self.start(size)
        self.operate("init", "--expect", size, "--slots", 8)
        self.wait_until_ready()

    def ask(self, *words, code=0):
        return finish(self.roost, *words, "--data", self.node.folder / "data", code=code)

    def start_following(self, log=None):
        self.follower = Follower([self.roost, "backup", *self.target, "--data", self.node.folder / "data"], log)

    def follow(self):
        self.start_following()
        self.wait_until_saved()

    def stop_following(self):
        if self.follower:
            self.follower.stop()

    def overview(self):
        return json.loads(admin_request(self.nodes[-1], "/admin/v1/overview"))

    def wait_until_saved(self):
        self.follower.wait_until_saved(self.overview)

    def restore(self, *options):
        """Destroys all disks first."""
        self.stop_following()
        self.start(1)
        said = self.ask("restore", *self.target, "--expect", 1, "--json", *options)
        return json.loads(said.stdout.splitlines()[-1])["result"]

    def users(self):
        listed = json.loads(admin_request(self.node, "/admin/v1/users"))["users"]
        return {each["user"]: each["state"] for each in listed}

    def status(self, token):
        return request("GET", self.node.url + "/v1/me", token=token).status

    def recovery(self, *words, device="alice", **options):
        login = ["--user", "alice", "--password", PASSWORD, "--node", self.node.url]
        return finish(*self.command("recovery", *words, *login, device=device), **options)

    def new_code(self, *options):
        return re.search(r"\w{4}([- ]\w{4}){5,}", self.recovery("new", *options).stdout)[0]

    def series(self):
        return len(list(self.backups.glob("*.head")))
