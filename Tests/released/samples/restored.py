"""Writes and opens what release 0.6 has added: encrypted backups, and a node that was restored from one."""

import datetime
import hashlib
import pathlib
import re
import shutil
from typing import Any

from harness import nodes
from harness.waiting import wait_for
from released.requesting import data_of, request

from . import archive, idling
from .expecting import expect
from .stage import PASSWORD, PORT, Stage
from .terminal import WARNINGS, Terminal

RELEASE = "0.6.0"
NOTE = "The key is under the third hen.\n"


class RestoredStage(Stage):
    def __init__(self, roost: pathlib.Path, start: datetime.datetime) -> None:
        super().__init__(roost, start)
        del self.nodes[1:]
        self.node = self.nodes[0]
        self.group = ""
        self.backups = [self.folder / "backups", "--key", self.folder / "backup.key"]

    def start_empty(self) -> None:
        self.node.kill()
        shutil.rmtree(data_of(self.node), ignore_errors=True)
        self.node.start()
        self.node.wait_until_ready("/livez")

    def restore(self) -> None:
        self.start_empty()
        self.operate("restore", *self.backups, "--expect", 1)

    def answers(self) -> dict[str, Any]:
        return {path: self.api("cleo", "GET", path) for path in ["/readyz", "/v1/me", "/v1/contacts", "/v1/push/key"]}

    def talk(self, text: str) -> None:
        ada, ben = Terminal(self, "ada"), Terminal(self, "ben")
        for writer, reader, to, seen in (ben, ada, "ada", "ben"), (ada, ben, self.group, self.group):
            writer.write(to, text)
            reader.has(seen, text)
        for terminal in ada, ben:
            assert not WARNINGS.search(terminal.printed().replace("from a backup", "")), terminal.printed()
            terminal.leave()


class RestoredStory(RestoredStage):
    def play(self) -> dict[str, Any]:
        for name in "cluster.key", "data.key", "backup.key":
            self.run("key", "new", self.folder / name)
        self.start_empty()
        self.operate("init", "--slots", 8)
        self.meet()
        reader, answers = self.operate("read-token").strip(), self.answers()
        self.talk("before the backup")
        self.operate("backup", *self.backups)
        self.talk("after the backup")
        self.restore()
        self.talk("after the restore")
        (self.folder / "note.txt").write_text(NOTE)
        self.run("send", "ben", "--file", self.folder / "note.txt", device="ada")
        self.operate("backup", *self.backups)
        self.run("send", "ben", "this one waits", device="ada")
        self.operate("backup", *self.backups)
        self.stop_nodes()
        return {
            "time": self.clock.now().isoformat(), "tokens": self.tokens, "reader": reader, "answers": answers,
            "group": self.group}

    def meet(self) -> None:
        login = ["--register", "--password", PASSWORD, "--node", self.node.url]
        ada, ben = (Terminal(self, name, *login) for name in ["ada", "ben"])
        ada.enter("/contact ben")
        ben.enter("/contact ada")
        self.group = re.search(r"~\w+", ada.enter("/group hens ben", "/groups"))[0]
        for terminal in ada, ben:
            terminal.quit()
        self.tokens["cleo"] = nodes.register(self.node, "cleo")
        self.api("cleo", "PUT", "/v1/contacts/ada", {})


class RestoredCopy(RestoredStage):
    def __init__(
        self, roost: pathlib.Path, sample: pathlib.Path, contents: dict[str, Any], start: datetime.datetime
    ) -> None:
        super().__init__(roost, start)
        self.sample, self.contents, self.tokens, self.group = sample, contents, contents["tokens"], contents["group"]
        archive.unpack(sample, self.folder)
        self.steps = [self.go_on_with_the_restored_node, self.restore_the_backup_and_go_on]

    def go_on_with_the_restored_node(self) -> None:
        self.start_nodes()
        if not idling.is_finalized(self):
            idling.finalize(self)
        self.go_on()
        self.operate("backup", *self.backups)

    def restore_the_backup_and_go_on(self) -> None:
        self.stop_nodes()
        for part in "terminals", "backups":
            shutil.rmtree(self.folder / part)
        archive.unpack(self.sample, self.folder)
        self.run("backup", "verify", *self.backups, "--number", 1)
        self.restore()
        self.go_on()

    def go_on(self) -> None:
        expect(self.answers(), self.contents["answers"], "answers")
        ben = Terminal(self, "ben")
        ben.has("ada", "this one waits")
        expect(ben.save("ada", "note.txt"), hashlib.sha256(NOTE.encode()).hexdigest(), "the waiting file")
        (self.folder / "ben-note.txt").unlink()
        ben.leave()
        self.talk("in a later release")
        url = f"http://127.0.0.1:{PORT + 2}"
        wait_for("the token that reads", lambda: request(url, "GET", "/metrics", self.contents["reader"])[0] == 200)
