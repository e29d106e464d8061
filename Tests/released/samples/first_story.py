"""What release 0.1 does to write its sample. It has no keys, no files and no browser client."""

import json
from typing import Any

from harness.waiting import wait_for
from released.requesting import request

from . import inventory
from .stage import PASSWORD, Stage
from .terminal import Terminal

RELEASE = "0.1.0"
OPTIONS = ["--loops", "1", "--free-bytes-min", "1", "--sends-per-second", "0", "--accounts-per-minute", "0"]
# Release 0.1 allowed these names, and later releases do not.
DOTS = "..."
INVISIBLE = "\u3164"
TWO_LINES = "two\nlines"


class FirstStory:
    def __init__(self, stage: Stage) -> None:
        self.stage, self.api = stage, stage.api

    def play(self) -> dict[str, Any]:
        stage = self.stage
        for node in stage.nodes:
            node.start()
        for node in stage.nodes:
            node.wait_until_ready("/livez")
        stage.run("init", "--expect", 3, "--slots", 64, "--node", stage.nodes[0].url)
        for node in stage.nodes:
            node.wait_until_ready()
        terminals = [self.terminal(name, "--register") for name in ["alice", "bob", "carol", DOTS]]
        self.make_accounts()
        groups = self.make_groups()
        self.talk(*terminals, groups["hens"])
        own = ["me", "devices", "contacts", "blocks", "groups", "unread"]
        questions = [
            *(f"{user} /v1/{path}" for user in ["alice", "bob", "carol", "dave"] for path in own),
            *(f"alice /v1/groups/{group}" for group in groups.values()),
            "bob /v1/users?email=alice@example.org", "dave /v1/users?email=alice@example.org",
            "dave /v1/users?mobile=%2B493012345678", "disabled /v1/me", "deleted /v1/me"]
        answers = inventory.of_nodes(stage, questions)
        # One log keeps an open end.
        stage.nodes[2].kill()
        stage.stop_nodes()
        alice = Terminal(stage, "alice", "--node", stage.nodes[0].url)
        alice.enter("/to bob", "unsent to bob", "/to hens", "unsent to the hens")
        alice.quit()
        return {
            "time": stage.clock.now().isoformat(), "tokens": stage.tokens, "group": groups["hens"], "link": self.link,
            "nodes": answers}

    def terminal(self, device: str, *options: str) -> Terminal:
        terminal = Terminal(self.stage, device, "--node", self.stage.nodes[0].url, "--password", PASSWORD, *options)
        terminal.see("connected to")
        [state] = (self.stage.folder / "terminals" / device).glob("roost/*.json")
        self.stage.tokens[device] = json.loads(state.read_bytes())["credentials"]["token"]
        return terminal

    def make_accounts(self) -> None:
        for name in ["dave", "mallory", "disabled", "deleted"]:
            account = {"name": name, "password": PASSWORD, "session": True}
            self.stage.tokens[name] = self.api("", "POST", "/v1/users", account)["token"]
        self.api("alice", "PATCH", "/v1/me", {"displayName": "Alice Ōe", "avatar": "tulip"})
        self.api("alice", "PUT", "/v1/me/email", {"email": "alice@example.org"})
        self.api("alice", "PUT", "/v1/me/mobile", {"mobile": "+493012345678"})
        self.api(
            "dave", "PATCH", "/v1/me",
            {"displayName": INVISIBLE, "privacy": {"presence": "contacts", "readReceipts": False}})
        for name in ["bob", DOTS]:
            self.api("alice", "PUT", f"/v1/contacts/{name}")
        self.api("alice", "PUT", "/v1/blocks/mallory")
        self.api("deleted", "DELETE", "/v1/me", {"password": PASSWORD})
        self.stage.run("user", "disable", "disabled", "--node", self.stage.nodes[0].url)

    def make_groups(self) -> dict[str, str]:
        members = {"hens": ["bob", "carol", "dave", DOTS], TWO_LINES: ["dave"], "dissolved": ["dave"]}
        groups = {
            name: self.api("alice", "POST", "/v1/groups", {"name": name, "members": people})["group"]
            for name, people in members.items()}
        self.api("alice", "DELETE", f"/v1/groups/{groups['dissolved']}")
        self.api("alice", "DELETE", f"/v1/groups/{groups['hens']}/members/dave")
        self.link = self.api("alice", "POST", f"/v1/groups/{groups['hens']}/link")["secret"]
        return groups

    def talk(self, alice: Terminal, bob: Terminal, carol: Terminal, dots: Terminal, group: str) -> None:
        laptop = self.terminal("alice-laptop")
        alice.enter("/to bob", "hello bob")
        alice.see("read bob< hello bob")
        bob.enter("/to alice", "hello alice", f"/to {group}", "hello hens")
        for reader in [alice, laptop, carol]:
            reader.see("> hello hens")
        laptop.enter("/to bob", "from the laptop")
        alice.see("elsewhere .*read bob< from the laptop")
        laptop.quit()
        dots.enter("/to bob", "from dots")
        bob.see("> from dots")
        dots.quit()
        carol.enter("/to bob", "to be erased")
        bob.see("> to be erased")
        bob.enter("/to carol", "/erase")
        carol.see("has erased")
        bob.quit()
        carol.quit()
        alice.enter("/to carol", "read while alice is away", "/to dave", "waits for dave")
        alice.enter("/to bob", "waits for bob", f"/to {group}", "waits in the group")
        alice.enter("/disappear 7d", "disappears in a week")
        for text in ["read while alice is away", "waits for dave", "waits for bob", "disappears in a week"]:
            alice.see(f"✓ .*< {text}")
        alice.quit()
        carol = self.terminal("carol")
        carol.see("> disappears in a week")
        carol.see("> read while alice is away")
        url, token = self.stage.nodes[0].url, self.stage.tokens["carol"]
        wait_for("carol has read all", lambda: b"alice" not in request(url, "GET", "/v1/unread", token)[1])
        carol.quit()
