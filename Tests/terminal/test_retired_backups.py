"""Whatever a thief does to the backups, the owner's code brings the chats and their files back."""

import base64
import hashlib
import json

import pytest

from harness import nodes
from harness.http_client import request
from harness.operating import finish
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal

from .test_backups import Scene


class Theft(Scene):
    def prepare(self):
        """Ada's phone has saved a photo. Only the backup holds its files."""
        self.start(1)
        self.operate("init", "--expect", 1, "--slots", 8)
        self.wait_until_ready()
        self.login = "--password", PASSWORD, "--node", self.nodes[0].url
        finish(*self.command("listen", "--count", 0, "--user", "bob", "--register", *self.login, device="bob"))
        self.photo, phone = nodes.random_file(self.folder, 1000), Terminal(self, "ada-phone", "--register", *self.login)
        phone.see("connected to")
        phone.to("bob", f"/send {self.photo}")
        phone.has("bob", self.photo.name, "✓")
        phone.leave()
        self.digest = hashlib.sha256(self.photo.read_bytes()).hexdigest()
        self.photo.unlink()
        self.code = self.script("phone", "new").stdout
        self.saved = saved = self.setting("ada-phone", "backup")
        self.files = [saved["head"], *saved["attachments"], *(part["id"] for part in saved["parts"].values())]
        for file in self.files:
            self.ask("ada-phone", f"DELETE media/{file}").ok()

    def setting(self, device, name):
        return json.loads(self.execute(device, "SELECT * FROM setting WHERE name = ?", name)[0][1])

    def ask(self, device, line, body=None):
        method, path = line.split()
        return request(method, f"{self.nodes[0].url}/v1/{path}", body, token=self.setting(device, "token"))

    def new_identity(self, device):
        chat = Terminal(self, f"ada-{device}", *self.login)
        chat.see("/add-device")
        assert "you have a new identity" in chat.enter("/new-identity", PASSWORD)
        chat.leave()

    def give_name_out(self):
        self.operate("user", "release", "ada", "--yes")
        finish(*self.command("listen", "--count", 0, "--user", "ada", "--register", *self.login, device="ada-new"))

    def expect_photo(self, *options):
        assert "taken over: 1." in self.script("new", "take-over", *options, typed=self.code).stdout
        chat = Terminal(self, "ada-new")
        chat.see("connected to")
        assert chat.save("bob", self.photo.name) == self.digest


@pytest.fixture
def scene(own_network, roost, port):
    with Theft(roost, roost, port) as scene:
        scene.prepare()
        yield scene


def test_a_new_identity_retires_them_and_a_restore_keeps_them(scene):
    scene.new_identity("thief")
    other = scene.script("thief", "new").stdout
    assert "retired" not in scene.script("thief", "list", "--retired", typed=other).stdout
    forged = {"code": scene.saved["code"], "signature": base64.b64encode(bytes(64)).decode()}
    assert scene.ask("ada-thief", "POST me/backup/retired", forged).ok().json() == {"backups": []}
    code = scene.setting("ada-thief", "backup")["code"]
    scene.ask("ada-thief", "PATCH me/backup", {"code": code, "remove": scene.files}).ok()
    scene.operate("backup", scene.folder / "saved", "--pace", 100)
    scene.start(1)
    scene.operate("restore", scene.folder / "saved", "--expect", 1)
    scene.wait_until_ready()
    assert "roost recovery take-over" in scene.script("new", "use", typed=scene.code, code=1).stderr
    scene.new_identity("new")
    scene.expect_photo()


def test_a_stolen_device_empties_its_backup_and_ends_the_code(scene):
    scene.execute("ada-phone", "DELETE FROM message")
    for verb in "save", "save", "off":
        scene.script("phone", verb)
    scene.new_identity("new")
    assert "taken over: 0." in scene.script("new", "take-over", typed=scene.code).stdout
    scene.expect_photo("--earlier")


def test_a_dropped_backup_is_named_and_can_be_read_alone(scene):
    scene.script("thief", "use", "--remove-others", typed=scene.code)
    [stolen] = scene.ask("ada-thief", "GET me/backup").json()["backups"]
    without = "--without", stolen["device"]
    assert "If chats are missing" in scene.script("new", "use", *without, typed=scene.code).stderr
    scene.expect_photo(*without)


def test_they_outlast_the_deletion_of_the_account(scene):
    scene.ask("ada-phone", "DELETE me", {"password": PASSWORD}).ok()
    scene.give_name_out()
    scene.expect_photo()


def test_an_operator_deletes_them(scene):
    scene.ask("ada-phone", "DELETE me", {"password": PASSWORD}).ok()
    scene.operate("user", "delete", "ada", "--yes")
    scene.give_name_out()
    assert "opens no backup" in scene.script("new", "take-over", typed=scene.code, code=1).stderr
