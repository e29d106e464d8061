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


class LostLetters:
    """What must not go again: messages from before a member came, one to a name's former holder, and an erasure."""

    def __init__(self, service):
        self.service = service
        self.login = "--register", "--password", PASSWORD, "--node", service.nodes[0].url
        self.lark, *self.latecomers = self.sign_up("lark", "dave", "fred", "erin")
        absent, former = self.sign_up("absent", "holder")
        self.lark.enter("/group ducks absent dave", "/link", "/link off")
        self.ducks = self.lark.see(r"/join (\S+) ")[1]
        for chat in self.ducks, "absent":
            self.lark.write(chat, "Hello")
        absent.has("lark", "Hello")
        for member in absent, self.latecomers[0]:
            member.has(self.ducks, "Hello")
        for terminal in absent, former:
            terminal.leave()

    def sign_up(self, *devices):
        terminals = [Terminal(self.service, device, *self.login) for device in devices]
        for terminal in terminals:
            terminal.see("connected to")
        return terminals

    def tell_all(self, text):
        self.lark.write(self.ducks, text)
        for member in self.latecomers:
            member.has(self.ducks, text)

    def write(self):
        service, lark, ducks, (dave, _, erin) = self.service, self.lark, self.ducks, self.latecomers
        file = nodes.random_file(service.folder, 1000).rename(service.folder / "Early-2")
        lark.to(ducks, "Early-1", f"/send {file}")
        dave.has(ducks, "Early-2")
        lark.enter("/remove dave")
        lark.see("lark removed dave")
        lark.enter("Early-3")
        lark.has(ducks, "Early-3", "✓")
        lark.enter("/add dave", "/add fred")
        lark.see("lark added fred")
        erin.enter(re.search(r"/join \S+ \S+", lark.enter("/link"))[0])
        lark.see("erin joined")
        self.tell_all("Welcome")

        lark.to("absent", "/erase")
        lark.has("absent", "erased the conversation", "✓")

        words = "send", "holder", "Payslip", "--user", "clerk", *self.login, "--timeout", PATIENCE
        run(*service.command(*words, device="clerk"))
        for verb in "delete", "release":
            service.operate("user", verb, "holder", "--yes")
        [self.successor] = self.sign_up("holder-next")

    def expect_marks(self):
        # Lost messages would come before this one.
        self.tell_all("Back again")
        for member, numbers in zip(self.latecomers, (["1", "2"], [], []), strict=True):
            history = member.history(self.ducks)
            assert re.findall(" Early-(.)", "".join(history)) == numbers, history
        for number in 1, 2, 3:
            self.lark.has(self.ducks, f"Early-{number}", "not delivered")
        self.lark.has("absent", "erased the conversation", "To repeat it: /erase")
        clerk = Terminal(self.service, "clerk")
        clerk.has("holder", "Payslip", "not delivered")
        assert "Payslip" not in self.successor.printed()
        for terminal in self.lark, clerk, self.successor, *self.latecomers:
            terminal.leave()
