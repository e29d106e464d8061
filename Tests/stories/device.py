"""A real device: its directory, its `roost chat` while that runs, and what it has shown."""

import collections
import re

from harness.operating import finish
from released.samples.terminal import Terminal

LINE = re.compile(r"#(\d+) .*?(page\d+x-\d+-\w+-\w+)(?:.*?  (…|✓✓|✓|✗|expired))?")
ADVICE = re.compile(r"/(?:trust|verify) (\w+)(?:$|\. Then)|check them with /to (\S+)", re.MULTILINE)
LOST_CHANGE = re.compile(r"your change of #(\d+) has not reached")
Line = collections.namedtuple("Line", "number text mark")


class Device:
    def __init__(self, world, user, time):
        self.world, self.user, self.name = world, user, f"{user}-{time}"
        self.terminal = self.region = None
        self.earlier_output = ""
        self.lines = []
        # The texts that /copy-chats has brought. They stand behind those that the device had.
        self.copied = set()
        # The texts that an admin has deleted here, or on the source of its history.
        self.deleted = set()
        self.looked_at = self.advised_at = 0

    def start(self, region, *options):
        self.region = region
        self.terminal = Terminal(self.world, self.name, "--node", self.world.sites[region].node.url, *options)
        self.terminal.patience = self.world.patience
        self.terminal.see("connected to|This device is new")

    def stop(self):
        if self.terminal:
            self.terminal.process.kill()
            self.terminal.process.wait()
            self.earlier_output, self.terminal = self.output(), None

    def quit(self):
        if self.terminal:
            self.terminal.leave()
            self.stop()

    def output(self):
        return self.earlier_output + (self.terminal.printed() if self.terminal else "")

    def is_connected(self):
        states = re.findall(r"^\* (connected to|connecting|not connected)", self.terminal.printed(), re.MULTILINE)
        return states[-1:] == ["connected to"]

    def run(self, region, *words, **options):
        """Runs another command than the chat."""
        self.quit()
        login = "--user", self.user, "--node", self.world.sites[region].node.url
        return finish(*self.world.command(*words, *login, device=self.name), **options)

    def ask(self, *lines, answer):
        """Types the lines, and again if the chat says so. Returns the match of the pattern `answer`."""
        def attempt():
            printed = self.terminal.enter(*lines)
            found = re.search(answer, printed)
            may_repeat = re.search("retry|try again|nobody has confirmed the members of ~", printed)
            assert found or may_repeat, f"{self.name} typed {lines}, and got:\n{printed}"
            if not found:
                self.follow_advice()
            return found

        return self.terminal.wait_for(f"an answer to {lines}", attempt, 0.5)

    def look(self, in_any_case=False):
        """Reads the history. The chat prints each change, so it is usually asked only after new output."""
        if len(self.output()) == self.looked_at and not in_any_case:
            return
        pages = dict.fromkeys(message.text.split("-")[0] for message in self.world.model.messages)
        before = len(self.output())
        self.terminal.enter(*(f"/search {page}" for page in pages))
        printed = self.output()[before:]
        found = [LINE.search(line) for line in printed.splitlines() if line.startswith("| ")]
        self.lines = sorted(Line(int(match[1]), match[2], match[3]) for match in found if match)
        has_news = re.search(r"^[^|*]", printed, re.MULTILINE)
        self.looked_at = before if has_news else before + len(printed)

    def line(self, text):
        return next((line for line in self.lines if line.text == text), None)

    def follow_advice(self):
        """Trusts the groups and new holders for which messages wait. After a loss of data, it trusts all people.

        It also repeats a deletion that has not reached everybody."""
        output = self.output()
        for number in LOST_CHANGE.findall(output, self.advised_at):
            self.terminal.enter(f"/delete-for-all #{number}")
        for user, group in ADVICE.findall(output, self.advised_at):
            if group or self.world.model.has_gone_back or f"the name {user} has a new holder" in output:
                self.terminal.enter(f"/trust {user or group}")
        self.advised_at = output.rfind("\n")
