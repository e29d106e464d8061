"""A device that uses `roost chat`."""

import hashlib
import re
import subprocess
from collections.abc import Callable

from harness.waiting import PATIENCE, wait_for

from .stage import Stage

# What the chat says when keys, sessions or the login are not what they were.
WARNINGS = re.compile(
    "new identity|logged out|were deleted|(?<!being restored )from a backup|different (devices|members)"
    "|not added by a member|nobody has confirmed|server has lost|device is new|failed decryptions|not be read",
    re.IGNORECASE)


class Terminal:
    """`device` is a user's name, or that and a dash and more. A chat is a user's name or a group's id."""

    patience: float = PATIENCE

    def __init__(self, stage: Stage, device: str, *options: str) -> None:
        self.stage, self.device, self.user = stage, device, device.split("-")[0]
        self.output = stage.folder / f"{device}.txt"
        self.questions = 0
        with self.output.open("wb") as output:
            self.process = stage.enter_context(subprocess.Popen(
                stage.command("chat", self.user, *options, device=device), stdin=subprocess.PIPE, stdout=output,
                stderr=output, bufsize=0))
        stage.callback(self.process.kill)

    def printed(self) -> str:
        return self.output.read_text("utf-8", "replace")

    def see(self, pattern: str) -> re.Match[str]:
        def search() -> re.Match[str] | None:
            assert self.process.poll() is None, "roost chat has ended"
            return re.search(pattern, self.printed())

        return self.wait_for(pattern, search, pause=0.02)

    def wait_for(self, what: str, search: Callable[[], re.Match[str] | None], pause: float) -> re.Match[str]:
        try:
            return wait_for(what, search, pause, self.patience)
        except AssertionError as error:
            end = self.printed()[-3000:]
            raise AssertionError(f"{error}. The terminal of {self.device} ends with:\n{end}") from None

    def enter(self, *lines: str) -> str:
        """Returns what the chat prints until it has handled the lines."""
        self.questions += 1
        # The chat handles lines in order, and repeats an unknown command in its answer.
        end = f"/end-{self.questions}-"
        start = len(self.printed())
        try:
            self.process.stdin.write("".join(f"{line}\n" for line in [*lines, end]).encode())
        except BrokenPipeError:
            self.process.wait()
        return self.see(end).string[start:]

    def to(self, chat: str, *lines: str) -> str:
        return self.enter(f"/to {chat}" if chat.startswith("~") else f"/to @{chat}", *lines)

    def write(self, chat: str, text: str) -> None:
        self.to(chat, text)

    def history(self, chat: str) -> list[str]:
        return re.findall(r"^\| (.*)", self.to(chat, "/history 200"), re.MULTILINE)

    def search(self, words: str) -> list[str]:
        return re.findall(r"^\| (.*)", self.enter(f"/search {words}"), re.MULTILINE)

    def has(self, chat: str, text: str, detail: str = "") -> str:
        """Waits for a message with this text, and with the detail after it. Returns its number, such as #12."""
        pattern = re.compile(f"(#[0-9]+) .*{re.escape(text)}.*{re.escape(detail)}")
        what = f"{self.device} has “{text}” {detail} in the chat with {chat}"
        return self.wait_for(what, lambda: pattern.search("\n".join(self.history(chat))), pause=0.2)[1]

    def save(self, chat: str, name: str) -> str:
        """Saves a file, and returns its SHA-256."""
        path = self.stage.folder / f"{self.device}-{name}"
        self.enter(f"/save {self.has(chat, name)[1:]} {path}")
        self.see(f"saved as .*{re.escape(path.name)}")
        return hashlib.sha256(path.read_bytes()).hexdigest()

    def safety(self, user: str) -> dict[str, object]:
        answer = self.enter(f"/safety {user}")
        digits = re.search(r"[0-9]{5}( [0-9]{5}){11}", answer)
        return {"number": digits and digits[0], "isVerified": ", verified" in answer}

    def expect_no_warning(self) -> None:
        self.enter("/status")
        warnings = [line for line in self.printed().splitlines() if WARNINGS.search(line)]
        assert not warnings, f"the chat of {self.device} has warned: {warnings}"

    def quit(self) -> None:
        self.expect_no_warning()
        self.leave()

    def leave(self) -> None:
        """Quits, whatever the chat has warned of."""
        self.process.stdin.write(b"/quit\n")
        code = self.process.wait(timeout=PATIENCE)
        assert code == 0, f"the chat of {self.device} has exited with {code}"
