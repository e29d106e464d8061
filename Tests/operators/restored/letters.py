"""Messages that are `sent` after the backup, while their reader is away."""

import hashlib
import re

from harness import nodes
from harness.operating import run
from harness.waiting import PATIENCE
from released.samples.browser import Browser
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal


class Letters:
    """Wren writes in a terminal, Mira in a browser, and a script with `roost send`. Rook reads."""

    def __init__(self, service):
        self.service = service
        login = "--register", "--password", PASSWORD, "--node", service.nodes[0].url
        self.wren, rook = Terminal(service, "wren", *login), Terminal(service, "rook", *login)
        self.mira = Browser(service, "mira")
        # The other nodes do not come back.
        self.mira.home = service.nodes[0].url
        self.mira.open()
        self.mira.sign_up()
        for terminal in self.wren, rook:
            terminal.see("connected to")
        self.script_sends("rook", "Hello", "--user", "script", *login)
        self.wren.write("rook", "Hello")
        self.mira.write("rook", "Hello")
        for writer in "script", "wren", "mira":
            rook.has(writer, "Hello")
        rook.leave()
        self.file = nodes.random_file(service.folder, 1000).rename(service.folder / "plan.bin")

    def script_sends(self, *words):
        run(*self.service.command("send", *words, "--timeout", PATIENCE, device="script"))

    def write(self):
        wren, mira = self.wren, self.mira
        self.script_sends("rook", "Letter 1")
        wren.to("rook", "Letter 0")
        wren.has("rook", "Letter 0", "✓")
        wren.enter("/edit Letter 1", "Letter 9")
        wren.has("rook", "Letter 9", "✓")
        wren.enter("/delete", f"/send {self.file}")
        wren.has("rook", "plan.bin", "✓")
        mira.write("rook", "Letter 1")
        mira.tick("Letter 1", "Sent")

    def write_without_nodes(self):
        for writer in self.wren, self.mira:
            writer.write("rook", "Letter 2")

    def expect_each_once(self):
        # The script's next message has another recipient.
        self.script_sends("wren", "Hello")
        rook = Terminal(self.service, "rook")
        for writer, numbers in ("script", ["1"]), ("wren", ["1", "2"]), ("mira", ["1", "2"]):
            rook.has(writer, f"Letter {numbers[-1]}")
            assert re.findall("Letter (.)", "".join(rook.history(writer))) == numbers, rook.history(writer)
        assert "Letter 9" not in rook.printed()
        assert rook.save("wren", "plan.bin") == hashlib.sha256(self.file.read_bytes()).hexdigest()
        self.wren.has("rook", "Letter 1", "✓✓")
        self.mira.tick("Letter 1", "Delivered", "Read")
        self.mira.go("")
        self.mira.see(".list .row")
        assert not self.mira.find(".card", "was restored").count()
        for terminal in self.wren, rook:
            terminal.quit()
