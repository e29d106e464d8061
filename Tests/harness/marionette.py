"""Starts and drives Debian's firefox-esr."""

import json
import os
import signal
import socket
import subprocess

from .waiting import PATIENCE, wait_for


class Firefox:
    """A headless Firefox, driven through its Marionette port."""

    def __init__(self, profile, preferences):
        self.profile, self.stream = profile, None
        profile.mkdir()
        pairs = {**preferences, "marionette.port": 0}.items()
        (profile / "user.js").write_text("".join(f"user_pref({json.dumps(pair)[1:-1]});\n" for pair in pairs))
        self.process = subprocess.Popen(
            ["firefox-esr", "--headless", "--marionette", "--remote-allow-system-access", "--profile", profile],
            env={**os.environ, "HOME": str(profile), "MOZ_DISABLE_CONTENT_SANDBOX": "1"}, start_new_session=True)

    def connect(self):
        file = self.profile / "MarionetteActivePort"
        port = int(wait_for("Firefox", lambda: file.exists() and file.read_text()))
        # The connection stays open until its stream is closed.
        with socket.create_connection(("127.0.0.1", port), PATIENCE) as connection:
            self.stream = connection.makefile("rwb")
        self.read()
        self.command("WebDriver:NewSession")
        self.command("WebDriver:SetTimeouts", script=PATIENCE * 1000)

    def read(self):
        length = b""
        while (byte := self.stream.read(1)) not in b":":
            length += byte
        return json.loads(self.stream.read(int(length)))

    def command(self, name, **parameters):
        text = json.dumps([0, 1, name, parameters]).encode()
        self.stream.write(b"%d:%s" % (len(text), text))
        self.stream.flush()
        _, _, error, result = self.read()
        assert error is None, error
        return result

    def run(self, script):
        return self.command("WebDriver:ExecuteScript", script=script, args=[])["value"]

    def close(self):
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        if self.stream:
            self.stream.close()
