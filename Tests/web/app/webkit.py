"""The people of world.py in WebKit, the engine of Safari. Debian's WebKitGTK speaks WebDriver."""

import base64
import contextlib
import glob
import os
import pathlib
import subprocess

from harness.http_client import request
from harness.waiting import PATIENCE

from .world import World, until
from .plain import FIND, PlainPage, PlainTab

ELEMENT = "element-6066-11e4-a52e-4f735466cecf"
KEYS = {"Enter": "\ue007", "Escape": "\ue00c"}
# Without a desktop and without a graphics card.
ENVIRONMENT = {
    "WEBKIT_DISABLE_COMPOSITING_MODE": "1", "WEBKIT_DISABLE_DMABUF_RENDERER": "1", "NO_AT_BRIDGE": "1",
    "GIO_USE_PROXY_RESOLVER": "dummy", "DBUS_SESSION_BUS_ADDRESS": "disabled:"}


class DriverError(Exception):
    """WebDriver has refused a command."""


class WebKitPage(PlainPage):
    """Its storage is that of a private window."""

    def __init__(self, folder, display, port):
        folder.mkdir()
        environment = {**os.environ, **ENVIRONMENT, "DISPLAY": display, "HOME": folder, "XDG_RUNTIME_DIR": folder}
        with open(folder / "log", "w") as log:
            super().__init__(subprocess.Popen(
                ["WebKitWebDriver", f"--port={port}"], env=environment, stdout=log, stderr=log, start_new_session=True))
        self.address = f"http://127.0.0.1:{port}"

    def open(self):
        def is_listening():
            with contextlib.suppress(OSError):
                return self.command("GET", "status")

        until("WebKit's driver", is_listening)
        options = {"binary": glob.glob("/usr/lib/*/webkit2gtk-4.*/MiniBrowser")[0], "args": ["--automation"]}
        wanted = {"webkitgtk:browserOptions": options, "timeouts": {"script": PATIENCE * 1000}}
        self.address += "/session/" + self.command("POST", "session", capabilities={"alwaysMatch": wanted})["sessionId"]

    def command(self, method, path, **parameters):
        body = parameters if method == "POST" else None
        answer = request(method, f"{self.address}/{path}", body, timeout=2 * PATIENCE)
        if answer.status >= 300:
            raise DriverError(answer.json()["value"])
        return answer.json()["value"]

    def evaluate(self, expression, argument=None):
        script = f"const value = ({expression}); return typeof value === 'function' ? value(arguments[0]) : value"
        return self.command("POST", "execute/sync", script=script, args=[argument])

    def goto(self, url):
        self.command("POST", "url", url=url)
        self.watch()

    def reload(self):
        self.collect_failures()
        self.command("POST", "refresh")
        self.watch()

    def press(self, key):
        strokes = [{"type": kind, "value": KEYS[key]} for kind in ("keyDown", "keyUp")]
        self.command("POST", "actions", actions=[{"type": "key", "id": "keyboard", "actions": strokes}])

    def click(self, selector, text=None):
        def has_clicked():
            try:
                for element in self.evaluate(FIND, [selector, text])[-1:]:
                    self.command("POST", f"element/{element[ELEMENT]}/click")
                    return True
            except DriverError as error:
                # The page has drawn the element again.
                if error.args[0]["error"] != "stale element reference":
                    raise
            return False

        until(f"a click on {selector} {text}", has_clicked)

    def set_input_files(self, selector, path):
        element = until(selector, lambda: self.evaluate("(selector) => document.querySelector(selector)", selector))
        self.command("POST", f"element/{element[ELEMENT]}/value", text=str(path))

    def screenshot(self, path):
        pathlib.Path(path).parent.mkdir(parents=True, exist_ok=True)
        pathlib.Path(path).write_bytes(base64.b64decode(self.command("GET", "screenshot")))


class WebKitWorld(World):
    def start_browser(self):
        screen = self.spawn(
            ["Xvfb", "-displayfd", "1", "-screen", "0", "1280x900x24", "-nolisten", "tcp"], stdout=subprocess.PIPE)
        # It removes its socket only if it is not killed.
        self.callback(screen.wait)
        self.callback(screen.terminate)
        self.display = f":{int(screen.stdout.readline())}"
        self.visits = 0

    def visit(self, name, node=0):
        self.visits += 1
        page = WebKitPage(self.folder / f"webkit-{self.visits}", self.display, self.options.port + 50 + self.visits)
        self.contexts.append(page)
        page.open()
        return PlainTab(page, name, self.urls[node])
