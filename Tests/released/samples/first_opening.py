"""Opens a copy of the sample of release 0.1, whose clients did not encrypt."""

import datetime
import json
import pathlib
from typing import Any

from harness.waiting import wait_for
from released.requesting import admin_request, request

from . import archive, first_story, idling, inventory
from .expecting import expect
from .stage import PASSWORD, Stage
from .terminal import Terminal

PLAIN = "(not encrypted)"


def translated(recorded: Any) -> Any:
    """An answer of release 0.1, with the names that later releases do not allow as Upgrade.md describes them."""
    if isinstance(recorded, dict):
        answer = {key: translated(value) for key, value in recorded.items()}
        if answer.get("name") == "hens" and isinstance(answer["members"], int):
            answer["members"] -= 1
        return answer
    if isinstance(recorded, list):
        names = [item.get("user") if isinstance(item, dict) else item for item in recorded]
        return [translated(item) for item, name in zip(recorded, names, strict=True) if name != first_story.DOTS]
    return {first_story.INVISIBLE: "?", first_story.TWO_LINES: "two?lines"}.get(recorded, recorded)


class FirstCopy(Stage):
    def __init__(
            self, roost: pathlib.Path, sample: pathlib.Path, contents: dict[str, Any], start: datetime.datetime,
    ) -> None:
        super().__init__(roost, start, first_story.OPTIONS)
        self.contents, self.tokens, self.group = contents, contents["tokens"], contents["group"]
        archive.unpack(sample, self.folder)
        self.steps = [
            self.import_a_terminal_without_nodes, self.find_everything_in_the_nodes, self.receive_what_waited,
            self.go_on_talking, self.link_the_second_device, self.finalize_and_start_again]

    def terminal(self, device: str) -> Terminal:
        return Terminal(self, device, "--node", self.nodes[0].url)

    def restart(self, loops: int) -> None:
        self.stop_nodes()
        for node in self.nodes:
            node.command[node.command.index("--loops") + 1] = str(loops)
        self.start_nodes()

    def import_a_terminal_without_nodes(self) -> None:
        alice = self.terminal("alice")
        alice.has("bob", f"hello bob {PLAIN}", "✓✓ read")
        alice.has("bob", "bob: hello alice")
        alice.has("bob", "from the laptop", "✓✓ read  (from another device)")
        alice.has("bob", "unsent to bob", "…")
        alice.has(self.group, "bob@hens: hello hens")
        alice.quit()
        assert not list(self.folder.glob("terminals/alice/roost/*.json*")), "the old state is still there"

    def find_everything_in_the_nodes(self) -> None:
        self.restart(loops=3)
        recorded = translated(self.contents["nodes"])
        # Release 0.1 also counted the groups that Dave has left.
        current = ["alice", *(entry["group"] for entry in recorded["dave /v1/groups"]["groups"])]
        counts = [count for count in recorded["dave /v1/unread"]["conversations"] if count["with"] in current]
        recorded["dave /v1/unread"] = {"conversations": counts, "total": sum(count["unread"] for count in counts)}
        # Listing the groups removes a dissolved one from Dave's list. Each owner counts it until it has that change.
        self.api("dave", "GET", "/v1/groups")
        wait_for("all owners to leave out the dissolved group", lambda: all(
            json.loads(request(node.url, "GET", "/v1/unread", self.tokens["dave"])[1]) == recorded["dave /v1/unread"]
            for node in self.nodes))
        expect(inventory.of_nodes(self, list(recorded)), recorded, "nodes")
        self.expect_no_damage()

    def receive_what_waited(self) -> None:
        self.alice, self.bob, self.carol = (self.terminal(name) for name in ["alice", "bob", "carol"])
        self.bob.has("alice", f"waits for bob {PLAIN}")
        for text in ["waits in the group", "disappears in a week"]:
            self.bob.has(self.group, f"alice@hens: {text} {PLAIN}")
        self.alice.has("carol", "read while alice is away", "✓✓ read")
        self.alice.has("bob", "waits for bob", "✓✓ read")
        self.alice.has("bob", "unsent to bob", "✓✓ read")
        for reader in [self.bob, self.carol]:
            reader.has(self.group, "unsent to the hens")
        texts = [line.split(": ", 1)[1].removesuffix("  ✓✓ read") for line in self.bob.history("alice")]
        old = ["hello bob", "hello alice", "from the laptop", "waits for bob"]
        expect(texts, [*(f"{text} {PLAIN}" for text in old), "unsent to bob"], "bob's chat with alice")
        erased = self.bob.search("to be erased")
        assert not erased, f"an erased message is back: {erased}"

    def go_on_talking(self) -> None:
        self.bob.write("alice", "encrypted at last")
        self.bob.has("alice", "encrypted at last", "✓✓ read")
        self.carol.write(self.group, "new in the group")
        for reader in [self.alice, self.bob]:
            reader.has(self.group, "new in the group")
        for terminal in [self.alice, self.bob, self.carol]:
            terminal.expect_no_warning()

    def link_the_second_device(self) -> None:
        laptop = self.terminal("alice-laptop")
        self.alice.enter(laptop.see("/add-device .*")[0])
        laptop.see("this device is linked")
        laptop.has("bob", f"waits for bob {PLAIN}")
        self.bob.write("alice", "to both devices")
        laptop.has("bob", "to both devices")

    def finalize_and_start_again(self) -> None:
        outcome = idling.finalize(self)
        assert outcome["previousVersion"] == 5 < outcome["clusterVersion"], outcome
        self.bob.quit()
        self.carol.quit()
        idling.wait_until_idle(self, online=1)
        self.restart(loops=1)
        # One record holds this message for all members, and the next start divides them among several shards.
        self.alice.write(self.group, "after the upgrade")
        self.alice.has(self.group, "after the upgrade", "✓")
        idling.wait_until_idle(self, online=1)
        self.restart(loops=4)
        self.expect_no_damage()
        for name in ["bob", "carol"]:
            self.terminal(name).has(self.group, "after the upgrade")
        self.api("dave", "POST", f"/v1/groups/{self.group}/join", {"secret": self.contents["link"]})
        assert self.api("", "POST", "/v1/sessions", {"name": "dave", "password": PASSWORD})["token"]
        unread = request(self.nodes[1].url, "GET", "/v1/unread", self.tokens["dave"])[1]
        assert b'"alice"' in unread, f"the message for dave is gone: {unread!r}"

    def expect_no_damage(self) -> None:
        for node in self.nodes:
            errors = [line for line in (node.folder / "log").read_text().splitlines() if " error: " in line]
            assert not errors, f"{node.folder.name} has logged {errors}"
            assert b"roost_registers_unreadable_total 0" in admin_request(node, "GET", "/metrics")[1]
