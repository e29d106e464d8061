"""A Chromium whose tab can freeze. Playwright keeps all its tabs visible, so this speaks DevTools' protocol itself."""

import base64
import itertools
import json
import os
import pathlib
import select
import subprocess

from harness.waiting import PATIENCE

from .notifications import TAKE_TURNS, wait_until_shown
from .world import LAUNCH, until
from .plain import FIND, PlainPage, PlainTab


class DevToolsPage(PlainPage):
    def __init__(self, profile, options):
        # Chromium reads commands from descriptor 3, and answers on 4.
        super().__init__(subprocess.Popen(
            ["sh", "-c", 'exec chromium "$@" 3<&0 4>&1 </dev/null >/dev/null 2>&1', "sh", "--headless", "--no-sandbox",
             "--no-first-run", "--disable-background-networking", "--disable-component-update",
             "--remote-debugging-pipe", f"--user-data-dir={profile}", *options, "about:blank"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0, start_new_session=True))
        self.ids = itertools.count(1)
        self.unread = b""
        self.session = None

    def command(self, method, session=None, **parameters):
        request = {"id": next(self.ids), "method": method, "params": parameters}
        self.process.stdin.write(json.dumps({**request, "sessionId": session} if session else request).encode() + b"\0")
        while True:
            while b"\0" not in self.unread:
                assert select.select([self.process.stdout], [], [], PATIENCE)[0], f"no answer to {request}"
                part = os.read(self.process.stdout.fileno(), 1 << 16)
                assert part, "Chromium has ended"
                self.unread += part
            text, _, self.unread = self.unread.partition(b"\0")
            answer = json.loads(text)
            if answer.get("id") == request["id"]:
                assert "result" in answer, answer
                return answer["result"]

    def attach_to(self, kind, url):
        target = until(f"a {kind} at {url}", lambda: [
            target["targetId"] for target in self.command("Target.getTargets")["targetInfos"]
            if target["type"] == kind and target["url"].startswith(url)])[0]
        return self.command("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]

    def evaluate(self, expression, argument=None, session=None):
        call = f"((value) => typeof value === 'function' ? value({json.dumps(argument)}) : value)({expression})"
        answer = self.command(
            "Runtime.evaluate", session or self.session, expression=call, awaitPromise=True, returnByValue=True)
        assert "exceptionDetails" not in answer, answer
        return answer["result"].get("value")

    def goto(self, url):
        self.session = self.session or self.attach_to("page", "about:blank")
        self.command("Page.navigate", self.session, url=url)
        until(url, lambda: self.evaluate("location.href") == url)
        self.watch()

    def press(self, key):
        text = {"Enter": "\r"}[key]
        for kind in "keyDown", "keyUp":
            self.command("Input.dispatchKeyEvent", self.session, type=kind, key=key, text=text)

    def click(self, selector, text=None):
        script = f"(wanted) => ({FIND})(wanted).slice(-1).map((part) => part.click()).length"
        until(f"a click on {selector} {text}", lambda: self.evaluate(script, [selector, text]))

    def screenshot(self, path):
        self.command("Page.bringToFront", self.session)
        pathlib.Path(path).parent.mkdir(parents=True, exist_ok=True)
        pathlib.Path(path).write_bytes(base64.b64decode(self.command("Page.captureScreenshot", self.session)["data"]))


class Phone(PlainTab):
    """A new person who has allowed notifications. Chromium's push service is Google's, so DevTools delivers pushes."""

    def __init__(self, world, name):
        name = world.new_name(name)
        page = DevToolsPage(world.folder / name, LAUNCH["args"])
        world.contexts.append(page)
        page.command("Browser.grantPermissions", permissions=["notifications"])
        super().__init__(page, name, world.urls[0])
        self.sign_up().wait_for_worker()
        page.command("ServiceWorker.enable", page.session)
        self.worker = page.attach_to("service_worker", self.url)
        self.in_worker(TAKE_TURNS)

    def in_worker(self, expression):
        return self.page.evaluate(expression, session=self.worker)

    def become(self, state):
        """`frozen` also hides the tab, and `active` leaves it hidden."""
        self.page.command("Page.setWebLifecycleState", self.page.session, state=state)

    def deliver_push(self, data="{}"):
        self.page.command(
            "ServiceWorker.deliverPushMessage", self.page.session, origin=self.url, registrationId="0", data=data)

    def shows(self, text):
        wait_until_shown(self.in_worker, text, lambda shown: any(text in line for line in shown))


def phone_and_friend(world):
    mira, jonas = Phone(world, "mira"), world.person("jonas", node=-1)
    for person, other in (mira, jonas), (jonas, mira):
        person.open_chat(other.name)
    mira.tell(jonas, "Is it ready?")
    return mira, jonas
