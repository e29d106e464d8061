"""A device that uses the browser client, in Chromium."""

import hashlib
import pathlib

from harness import build
from harness.waiting import PATIENCE
from web.app import world

from .stage import Stage

STORAGE = pathlib.Path(__file__).with_name("storage.js")
# With this cookie the page loads from a node, but reaches none afterwards.
OFFLINE = """if (location.protocol === "http:" && document.cookie.includes("offline")) {
    WebSocket = class extends EventTarget { send() {} close() {} };
    fetch = () => Promise.reject(new TypeError("Failed to fetch"));
    XMLHttpRequest.prototype.send = function () { this.dispatchEvent(new ProgressEvent("error")); };
}"""
HISTORY = """(items) => items.map((item) => {
    const texts = (selector) => [...item.querySelectorAll(selector)].map((part) => part.textContent.trim());
    const labels = (selector) => [...item.querySelectorAll(selector)].map((part) => part.getAttribute("aria-label"));
    if (item.matches(".event")) return item.textContent;
    return [
        ...texts(".meta, .bubble > .sr"), ...texts(".forwarded, .quote .cut").map((text) => `(${text})`),
        ...texts(".bubble > p, .file .cut, .file .num, .eggs button"), ...labels(".photo button, .meta .t"),
    ].join(" | ");
})"""


class Browser(world.Tab):
    """Begins on a page of the node that runs no script. A chat is a user's name or a group's id."""

    def __init__(self, stage: Stage, user: str) -> None:
        browser = stage.enter_context(world.launch_chromium(is_short=not build.IS_LONG))
        # A service worker would have the real clock. It stores nothing but a copy of the page.
        context = browser.new_context(
            **world.DESKTOP, reduced_motion="reduce", locale="en-GB", timezone_id="UTC", service_workers="block")
        context.set_default_timeout(PATIENCE * 1000)
        self.errors: list[str] = []
        context.on("weberror", lambda error: self.errors.append(str(error.error)))
        context.add_init_script(f"{stage.clock.script()}\n{OFFLINE}\n{STORAGE.read_text()}")
        self.user, self.home, self.file = user, stage.nodes[:2][-1].url, stage.folder / "browser.json"
        super().__init__(context, user, f"{self.home}/livez")

    def open(self, is_online: bool = True) -> None:
        self.leave()
        self.context.clear_cookies()
        if not is_online:
            self.context.add_cookies([{"name": "offline", "value": "1", "url": self.home}])
        self.page.goto(self.home)
        self.see(".app, .gate")

    def leave(self) -> None:
        self.page.goto(f"{self.home}/livez")
        assert not self.errors, f"the page has failed: {self.errors}"

    def reveal_keys(self) -> None:
        """A dump needs this before the page makes its keys."""
        self.context.add_init_script(f"{STORAGE.read_text()}\nif (isSecureContext) sampleStorage.revealKeys();")

    def dump(self) -> None:
        self.leave()
        self.file.write_text(self.page.evaluate("sampleStorage.dump()"), "utf-8")

    def restore(self) -> None:
        """Creates the databases with the schema and the version of the sample, before the client sees them."""
        self.leave()
        self.page.evaluate("(text) => sampleStorage.restore(text)", self.file.read_text("utf-8"))

    def to(self, chat: str) -> None:
        self.go(f"chat/{chat}")
        self.until(f"document.querySelector('roost-room')?.name === '{chat}'")
        self.see(".log li")

    def write(self, chat: str, text: str) -> None:
        self.to(chat)
        self.say(text)
        self.see(".mine", text)

    def send_file(self, chat: str, path: pathlib.Path) -> None:
        self.to(chat)
        self.attach(path)
        self.say("")

    def history(self, chat: str) -> list[str]:
        self.to(chat)
        lines = self.find(".log .msg[data-key], .log .event:has(span)").evaluate_all(HISTORY)
        # The lists have the wording of the releases that showed only the first word of a name.
        return [line.replace("Alice Ångström 🐓", "Alice") for line in lines]

    def chats(self) -> list[str]:
        """The rows of the list of chats: the title, the last message or the draft, and the marks."""
        self.go("")
        self.see("roost-chat-list a.row")
        return self.find("roost-chat-list a.row").evaluate_all("""(rows) => rows.map((row) =>
            [...row.querySelectorAll(".name, .last, .count, .i[aria-label]")]
                .map((part) => part.getAttribute("aria-label") ?? part.textContent).join(" | "))""")

    def has(self, chat: str, text: str, detail: str = "") -> None:
        self.to(chat)
        self.find(".msg", text).filter(has_text=detail).first.wait_for()

    def save(self, chat: str, name: str) -> str:
        """Saves a file, and returns its SHA-256."""
        self.to(chat)
        with self.page.expect_download() as download:
            self.push(f"Save {name}")
        return hashlib.sha256(download.value.path().read_bytes()).hexdigest()

    def safety(self, user: str) -> dict[str, object]:
        self.go(f"chat/{user}/details")
        row = self.see(".side button", "Safety number")
        is_verified = "Not compared" not in row.inner_text()
        row.click()
        number = " ".join(self.see(".digits").inner_text().split())
        self.press("Escape")
        return {"number": number, "isVerified": is_verified}
