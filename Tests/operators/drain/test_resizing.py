"""./cluster/add and ./cluster/remove, as the README gives them."""

import json

from harness import build
from harness.waiting import wait_for

from .case import LocalCluster


class Resizing(LocalCluster):
    def setUp(self):
        self.start(build.ROOST)
        wait_for("all links", lambda: self.names("serving") == ["n1", "n2", "n3"], 0.5)

    def names(self, state):
        return sorted(node["name"] for node in json.loads(self.roost("status", "--json")) if node["state"] == state)

    def test_a_node_joins_and_leaves(self):
        self.script("add")
        wait_for("the new member", lambda: "n4" in self.names("serving"), 0.5)
        self.assertIn("Removed n4", self.script("remove", "n4"))
        wait_for("three members", lambda: self.names("serving") == ["n1", "n2", "n3"], 0.5)

    def test_a_node_that_never_joined_is_removed(self):
        self.launch("n4")
        wait_for("the new node", lambda: self.names("waiting") == ["n4"], 0.5)
        self.assertIn("Removed n4", self.script("remove", "n4"))
        wait_for("its end", lambda: self.names("waiting") == [], 0.5)
