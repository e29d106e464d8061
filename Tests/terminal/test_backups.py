"""No step opens or destroys a chat backup by surprise."""

import os
import pty
import re
import subprocess

import pytest

from harness import build
from harness.operating import finish
from harness.waiting import PATIENCE, wait_for
from operators.restored.service import Service
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal


class Scene(Service):
    def prepare(self):
        """Ada's phone has saved a message that Bob has not got, and that her laptop lacks."""
        self.start(1)
        self.operate("init", "--expect", 1, "--slots", 8)
        self.wait_until_ready()
        login = "--password", PASSWORD, "--node", self.nodes[0].url
        finish(*self.command("listen", "--count", 0, "--user", "bob", "--register", *login, device="bob"))
        phone = Terminal(self, "ada-phone", "--register", *login)
        phone.write("bob", "Early")
        phone.has("bob", "Early", "✓")
        phone.enter("/devices")
        self.phone = phone.see(r"(\d+): .*this device")[1]
        laptop = Terminal(self, "ada-laptop", *login)
        phone.enter(laptop.see(r"(/add-device .*)\n")[1])
        self.laptop = phone.see(r"device (\d+) is linked")[1]
        laptop.see("this device is linked")
        phone.leave()
        laptop.leave()
        self.code = self.script("phone", "new").stdout

    def recovery(self, device, *words, **options):
        login = "--user", "ada", "--node", self.nodes[0].url
        return finish(*self.command("recovery", *words, *login, device=f"ada-{device}"), **options)

    def script(self, device, *words, typed="", code=0):
        return self.recovery(device, *words, "--password", PASSWORD, input=typed, code=code)

    def person(self, device, verb, answers):
        """Types each answer behind its question. In a new session, prompts use the standard streams."""
        command = self.command("recovery", verb, "--user", "ada", "--node", self.nodes[0].url, device=f"ada-{device}")
        (keyboard, terminal), screen = pty.openpty(), self.folder / "screen"
        with open(keyboard, "wb"), open(terminal, "rb"), screen.open("wb") as output:
            process = self.enter_context(
                subprocess.Popen(command, stdin=terminal, stdout=output, stderr=output, start_new_session=True))
            self.callback(process.kill)
            for question, answer in answers.items():
                wait_for(question, lambda asked=question: asked in screen.read_text())
                os.write(keyboard, f"{answer.strip()}\n".encode())
            assert process.wait(PATIENCE) == 0, screen.read_text()
        return screen.read_text()


@pytest.fixture
def scene(own_network, roost, port):
    with Scene(roost, roost, port) as scene:
        scene.prepare()
        yield scene


def test_a_device_saves_for_the_code_of_another_only_after_a_confirmation(scene):
    assert "roost recovery confirm" in scene.script("laptop", "save", code=1).stderr
    assert "Not saved" in scene.script("laptop", "status").stdout
    assert scene.laptop not in scene.script("phone", "list").stdout
    scene.script("laptop", "confirm", typed=scene.code)
    assert scene.laptop in scene.script("phone", "list").stdout
    # This is the state that release 0.7 leaves.
    scene.execute("ada-laptop", "DELETE FROM setting WHERE name = 'knownCode'")
    scene.script("laptop", "save")
    scene.script("phone", "new")
    assert "was replaced" in scene.script("laptop", "confirm", typed=scene.code, code=1).stderr
    scene.script("laptop", "save", code=1)


def test_a_backup_is_named_before_it_goes_and_can_be_taken_over(scene):
    deletion = f"This deletes the backup of device {scene.phone}"
    laptop = Terminal(scene, "ada-laptop")
    assert deletion in laptop.enter("/new-identity", "")
    assert "is removed" in laptop.enter(f"/remove-device {scene.phone}", PASSWORD)
    laptop.leave()
    keyboard, terminal = pty.openpty()
    with open(keyboard, "wb"), open(terminal, "rb"):
        os.write(keyboard, b"no\n")
        asked = scene.recovery("laptop", "off", stdin=terminal, input=None, code=1).stderr
        assert deletion in asked and "cancelled" in asked
        scene.script("laptop", "take-over", typed=scene.code)
        made = scene.recovery("laptop", "new", "--password", PASSWORD, stdin=terminal, input=None)
    assert deletion in made.stderr
    assert "Messages restored: 1." in scene.script("new", "use", typed=made.stdout).stdout


def test_a_recovery_names_the_backup_that_needs_an_earlier_code(scene):
    code = scene.script("laptop", "new").stdout
    assert f"earlier code opens the backup of device {scene.phone}" in scene.script("new", "use", typed=code).stderr
    wrong = scene.script("new", "take-over", typed=code, code=1)
    assert "taken over: 0." in wrong.stdout and f"does not open the backup of device {scene.phone}" in wrong.stderr
    assert "taken over: 1." in scene.script("new", "take-over", typed=scene.code).stdout
    assert "after 14 days" in scene.script("last", "use", "--remove-others", typed=code).stderr
    assert f"{scene.phone} (retired" in scene.script("last", "list", "--retired", typed=scene.code).stdout


def test_a_person_is_asked_for_the_old_code(scene):
    code = scene.script("laptop", "new").stdout
    answers = {"Recovery code": code, "New password": PASSWORD, "leave out": "", "the old code": scene.code}
    assert "Messages restored: 1." in scene.person("new", "use", {**answers, "Another old": ""})
    laptop = Terminal(scene, "ada-laptop")
    [new] = set(re.findall(r"\* (\d+): ", laptop.enter("/devices"))) - {scene.phone, scene.laptop}
    laptop.enter(f"/remove-device {new}", PASSWORD)
    laptop.leave()
    answers = {"type the old code": code, "Replace the code?": "y", "Your password": PASSWORD}
    assert "taken over: 1." in scene.person("laptop", "new", answers)


def test_a_deletion_on_one_device_leaves_only_its_backup(scene):
    [[message]] = scene.execute("ada-phone", "SELECT hash FROM message WHERE text = ?", b"Early")
    [sample] = re.findall(r"^had \w+\t(.*)", (build.ROOT / "Tests/released/records/settings").read_text(), re.MULTILINE)
    scene.execute("ada-laptop", "INSERT INTO payload (hash) VALUES (?)", message)
    scene.execute("ada-laptop", "INSERT INTO setting VALUES ('had ' || hex(?), ?)", message, sample.encode())
    scene.script("laptop", "confirm", typed=scene.code)
    assert "Messages restored: 1." in scene.script("new", "use", typed=scene.code).stdout
    assert "taken over: 1." in scene.script("laptop", "take-over", typed=scene.code).stdout


def test_the_backup_of_a_stolen_device_can_be_left_out(scene):
    [[message]] = scene.execute("ada-phone", "SELECT hash FROM message WHERE text = ?", b"Early")
    scene.execute("ada-laptop", "INSERT INTO payload (hash) VALUES (?)", message)
    scene.script("laptop", "confirm", typed=scene.code)
    assert "has no backup" in scene.script("new", "use", "--without", 12345, typed=scene.code, code=1).stderr
    assert "Messages restored: 1." in scene.script("new", "use", "--without", scene.laptop, typed=scene.code).stdout


def test_a_recovered_message_gets_its_later_ticks(scene):
    scene.script("new", "use", "--remove-others", typed=scene.code)
    ada, bob = Terminal(scene, "ada-new"), Terminal(scene, "bob")
    bob.has("ada", "Early")
    ada.has("bob", "Early", "✓✓")


def test_a_recovered_message_stays_undelivered(scene):
    scene.operate("user", "delete", "bob", "--yes")
    phone = Terminal(scene, "ada-phone")
    phone.has("bob", "Early", "✗")
    phone.leave()
    scene.script("phone", "save")
    scene.script("new", "use", "--remove-others", typed=scene.code)
    Terminal(scene, "ada-new").has("bob", "Early", "✗")


@pytest.mark.parametrize("is_blocked", [False, True])
def test_a_recovery_notices_a_contacts_new_identity(scene, is_blocked):
    if is_blocked:
        phone = Terminal(scene, "ada-phone")
        phone.see("connected to")
        phone.enter("/block bob")
        phone.leave()
    bob = Terminal(scene, "bob-new", "--password", PASSWORD, "--node", scene.nodes[0].url)
    bob.see("/add-device")
    bob.enter("/new-identity", PASSWORD)
    bob.see("waiting for this message")
    if not is_blocked:
        # The phone takes Bob's report, and saves no more.
        scene.execute("ada-phone", "DELETE FROM setting WHERE name IN ('knownCode', 'backup')")
        phone = Terminal(scene, "ada-phone")
        phone.has("bob", "Early", "not delivered")
        phone.leave()
    scene.script("new", "use", "--remove-others", typed=scene.code)
    ada = Terminal(scene, "ada-new")
    ada.has("bob", "(bob has a new identity)")
    ada.has("bob", "Early", "not delivered: bob has a new identity")


def test_a_blocked_reader_who_links_a_device_has_the_message(scene):
    login = "--password", PASSWORD, "--node", scene.nodes[0].url
    phone = Terminal(scene, "ada-phone")
    phone.see("connected to")
    phone.enter("/block bob")
    phone.leave()
    bob, tablet = Terminal(scene, "bob"), Terminal(scene, "bob-tablet", *login)
    bob.enter(tablet.see(r"(/add-device .*)\n")[1])
    tablet.see("this device is linked")
    bob.has("ada", "Early")
    Terminal(scene, "ada-phone").has("bob", "Early", "✓✓")


def test_a_recovered_message_gets_no_tick_from_a_reader_who_has_recovered(scene):
    login = "--user", "bob", "--password", PASSWORD, "--node", scene.nodes[0].url
    code = finish(*scene.command("recovery", "new", *login, device="bob")).stdout
    phone = Terminal(scene, "ada-phone")
    phone.write("bob", "Second")
    phone.has("bob", "Second", "✓")
    phone.leave()
    scene.script("phone", "save")
    finish(*scene.command("recovery", "use", "--remove-others", *login, device="bob-new"), input=code)
    bob = Terminal(scene, "bob-new")
    bob.has("ada", "waiting for this message")
    bob.leave()
    # Both devices take Bob's report, and save no more.
    for device in "ada-phone", "ada-laptop":
        scene.execute(device, "DELETE FROM setting WHERE name IN ('knownCode', 'backup')")
        lost = Terminal(scene, device)
        lost.write("bob", device)
        lost.has("bob", device, "✓")
        lost.leave()
    scene.script("new", "use", "--remove-others", typed=scene.code)
    ada, bob = Terminal(scene, "ada-new"), Terminal(scene, "bob-new")
    ada.write("bob", "Late")
    ada.has("bob", "Late", "✓✓")
    ada.enter("/history")
    assert "✓✓" not in ada.see(r"Second.*\n")[0]
