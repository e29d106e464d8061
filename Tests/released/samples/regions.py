"""Writes and opens what release 0.7 has added: two regions and an unlinked one, a moved user, and a file's copy."""

import datetime
import hashlib
import json
import pathlib
import re
import shutil
from typing import Any

from harness import nodes, regions
from released.requesting import data_of

from . import archive
from .expecting import expect
from .stage import PASSWORD, Stage
from .terminal import Terminal

RELEASE = "0.7.0"
NOTE = "The hens travel too.\n"


class RegionsStage(Stage):
    """Each node is a cluster of its own."""

    def __init__(self, roost: pathlib.Path, start: datetime.datetime) -> None:
        super().__init__(roost, start)
        for node in self.nodes:
            node.command[node.command.index("--seeds") + 1] = regions.peer_address(node)
        self.group = ""

    def answers(self) -> dict[str, Any]:
        found = {path: self.api("cleo", "GET", path) for path in ["/readyz", "/v1/me", "/v1/contacts"]}
        homes = {name: json.loads(self.operate("user", "show", name, "--json"))["region"] for name in ["ada", "ben"]}
        return {**found, "homes": homes, "list": json.loads(self.operate("region", "list", "--json"))}

    def talk(self, text: str) -> None:
        ada, ben = Terminal(self, "ada"), Terminal(self, "ben")
        for writer, reader, to, seen in (ben, ada, "ada", "ben"), (ada, ben, self.group, self.group):
            writer.write(to, text)
            reader.has(seen, text)
        expect(ben.save("ada", "note.txt"), hashlib.sha256(NOTE.encode()).hexdigest(), "the file")
        (self.folder / "ben-note.txt").unlink()
        for terminal in ada, ben:
            terminal.quit()


class RegionsStory(RegionsStage):
    def play(self) -> dict[str, Any]:
        for name in "cluster.key", "data.key":
            self.run("key", "new", self.folder / name)
        self.link()
        self.meet()
        (self.folder / "note.txt").write_text(NOTE)
        self.run("send", "ben", "--file", self.folder / "note.txt", device="ada")
        self.talk("before the moves")
        self.run("send", "ben", "this one waits", device="ada")
        for name, region in ("ben", "europe"), ("ada", "asia"):
            self.operate("user", "move", name, "--region", region)
        answers = self.answers()
        self.stop_nodes()
        return {"time": self.clock.now().isoformat(), "tokens": self.tokens, "answers": answers, "group": self.group}

    def link(self) -> None:
        for node in self.nodes:
            node.start()
            node.wait_until_ready("/livez")
            self.run("init", "--slots", 8, "--data", data_of(node))
            node.wait_until_ready()
        for node, name in (self.nodes[2], "atlantis"), (self.nodes[1], "asia"):
            self.operate("region", "link", regions.peer_address(node), "--name", name, "--own-name", "europe", "--yes")
        lost = self.nodes.pop()
        lost.kill()
        shutil.rmtree(lost.folder)
        self.operate("region", "unlink", "atlantis", "--yes")
        regions.wait_until_linked(self.nodes)

    def meet(self) -> None:
        login = ["--register", "--password", PASSWORD, "--node"]
        ada, ben = Terminal(self, "ada", *login, self.nodes[0].url), Terminal(self, "ben", *login, self.nodes[1].url)
        ben.enter("/status")
        ada.enter("/contact ben")
        ben.enter("/contact ada")
        self.group = re.search(r"~\w+", ada.enter("/group hens ben", "/groups"))[0]
        for terminal in ada, ben:
            terminal.quit()
        self.tokens["cleo"] = nodes.register(self.nodes[1], "cleo")
        self.api("cleo", "PUT", "/v1/contacts/ada", {})


class RegionsCopy(RegionsStage):
    def __init__(
        self, roost: pathlib.Path, sample: pathlib.Path, contents: dict[str, Any], start: datetime.datetime
    ) -> None:
        super().__init__(roost, start)
        self.contents, self.tokens, self.group = contents, contents["tokens"], contents["group"]
        del self.nodes[2]
        archive.unpack(sample, self.folder)
        self.steps = [self.find_the_regions_and_the_homes, self.move_back_and_go_on]

    def find_the_regions_and_the_homes(self) -> None:
        self.start_nodes()
        regions.wait_until_linked(self.nodes)
        expect(self.answers(), self.contents["answers"], "answers")

    def move_back_and_go_on(self) -> None:
        self.operate("user", "move", "ben", "--region", "asia")
        ben = Terminal(self, "ben")
        ben.has("ada", "this one waits")
        ben.quit()
        self.talk("in a later release")
