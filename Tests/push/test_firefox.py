"""Shows that Firefox, with no tab of the chat open, displays the text of an encrypted message from `roost send`. A
local push service stands in for Mozilla's.
"""

import contextlib
import json
import os
import subprocess
import threading
import uuid

import pytest

from harness.marionette import Firefox
from harness.waiting import wait_for

from .services import Service, encode
from .device import Device

from websockets.exceptions import ConnectionClosed
from websockets.sync.server import serve

TEXTS = ["The fox is in the henhouse", "Never mind, it was the cat"]
PREFERENCES = {
    "dom.push.connection.enabled": True, "dom.push.testing.allowInsecureServerURL": True,
    "dom.push.testing.ignorePermission": True, "permissions.default.desktop-notification": 1, "network.proxy.type": 0,
    "network.manage-offline-status": False, "network.dns.disabled": True, "alerts.useSystemBackend": False,
    "devtools.console.stdout.content": True, "browser.startup.page": 0, "browser.newtabpage.enabled": False}
SUBMIT = "document.forms[0]?.requestSubmit(); return document.forms.length"
NOTIFICATIONS = """return [...Services.wm.getEnumerator("alert:alert")].map(({ document }) => [
    document.getElementById("alertTitleLabel")?.value, document.getElementById("alertTextLabel")?.textContent])"""


class PushService(Service):
    """Takes pushes by HTTP, and passes them to Firefox by Mozilla's WebSocket protocol."""

    def __init__(self):
        super().__init__(key=lambda _: "all")
        self.browser = None
        self.server = serve(self.talk, "127.0.0.1", 0, subprotocols=["push-notification"], ping_interval=None)
        self.browser_url = f"ws://127.0.0.1:{self.server.socket.getsockname()[1]}/"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.server.shutdown()
        super().__exit__()

    def talk(self, browser):
        with contextlib.suppress(ConnectionClosed):
            for message in map(json.loads, browser):
                answer = {**message, "status": 200}
                if message.get("messageType") == "hello":
                    browser.send(json.dumps({**answer, "uaid": "0" * 32, "use_webpush": True, "broadcasts": {}}))
                    self.browser = browser
                elif message.get("messageType") in ["register", "unregister"]:
                    browser.send(json.dumps({**answer, "pushEndpoint": f"{self.url}/{message['channelID']}"}))

    def pass_on(self):
        push = self.next("all")
        self.browser.send(json.dumps({
            "messageType": "notification", "channelID": push.path[1:], "version": uuid.uuid4().hex,
            "data": encode(push.body), "headers": {"encoding": push.headers["content-encoding"]}}))


def has_subscribed(observer):
    """Whether another device of the observer's account has keys and a subscription."""
    keys = observer.request("GET", f"/v1/users/{observer.name}/keys")
    devices = [] if keys == "NO_KEYS" else [prekey["device"] for prekey in keys["prekeys"]]
    return any("endpoint" in observer.request("GET", f"/v1/devices/{device}/push") for device in devices)


@pytest.mark.needs("firefox-esr")
def test_a_notification_shows_the_text_without_a_tab(own_network, roost, start_cluster, tmp_path):
    [node] = start_cluster(1, ["--push-private", "127.0.0.1", "--push-delay-seconds", "1"]).nodes
    with PushService() as service:
        bob = Device(node)
        environment = {**os.environ, "XDG_STATE_HOME": str(tmp_path / "alice"), "ROOST_PASSWORD": "correct horse"}
        preferences = {**PREFERENCES, "dom.push.serverURL": service.browser_url}
        with contextlib.closing(Firefox(tmp_path / "firefox", preferences)) as firefox:
            firefox.connect()
            # An earlier subscription would hang.
            wait_for("Firefox at the push service", lambda: service.browser)
            blank = firefox.command("WebDriver:GetWindowHandle")["value"]
            firefox.command("WebDriver:SwitchToWindow", handle=firefox.command("WebDriver:NewWindow")["handle"])
            firefox.command("WebDriver:Navigate", url=f"{node.url}/#/login/{bob.name}/correct%20horse")
            wait_for("the login form", lambda: firefox.run(SUBMIT))
            wait_for("the subscription", lambda: has_subscribed(bob))
            firefox.command("WebDriver:CloseWindow")
            firefox.command("WebDriver:SwitchToWindow", handle=blank)
            # From here on, scripts run in the browser's own window.
            firefox.command("Marionette:SetContext", value="chrome")
            tabs = "return gBrowser.browsers.map(({ currentURI }) => currentURI.spec)"
            wait_for("the tab to close", lambda: all(url.startswith("about:") for url in firefox.run(tabs)))
            print("Open tabs:", firefox.run(tabs), flush=True)
            for text, login in zip(TEXTS, [["--user", "alice", "--register", "--node", node.url], []], strict=True):
                subprocess.run([roost, "send", bob.name, text, *login], env=environment, check=True)
                service.pass_on()
                shown = wait_for(f"a notification with '{text}'", lambda text=text: [
                    (title, body) for title, body in firefox.run(NOTIFICATIONS) if text in (body or "")])
                assert "alice" in shown[0][0], shown
                print("Firefox shows", *shown)
