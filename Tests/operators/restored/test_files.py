"""A restore loses a file, and the device that has sent it is removed."""

import hashlib
import json

import pytest

from harness import build, nodes
from harness.waiting import wait_for
from released.samples.browser import Browser
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal
from web.app.years import load_on_demand

from .test_devices import device_of, meet, restore, save, write
from .test_missed import sign_up
from .test_other_devices import log_in


def make_file(service, name="plan.bin"):
    path = nodes.random_file(service.folder, 1000).rename(service.folder / name)
    return path, hashlib.sha256(path.read_bytes()).hexdigest()


def keep_nothing(*terminals):
    for terminal in terminals:
        terminal.enter("/storage 0")


def uploads(service, device):
    [(stored,)] = service.execute(device, "SELECT json FROM setting WHERE name = 'files'")
    return json.loads(stored)["outgoing"]


def test_a_message_with_one_tick_goes_again_with_its_file(service):
    ada, bob, laptop = meet(service)
    ada.leave()
    save(service)
    path, digest = make_file(service)
    laptop.to("ada", f"/send {path}")
    laptop.has("ada", "plan.bin", "✓")
    laptop.leave()
    restore(service)
    laptop = Terminal(service, "bob-laptop")
    write(laptop, "ada", "Back")
    device = device_of(laptop)
    wait_for("the uploads", lambda: not uploads(service, "bob-laptop"))
    laptop.leave()
    bob.enter(f"/remove-device {device}", PASSWORD)
    assert Terminal(service, "ada").save("bob", "plan.bin") == digest


@pytest.mark.parametrize("is_removed_first, chat", [
    (False, "person"), (True, "group"),
    pytest.param(False, "group", marks=pytest.mark.long), pytest.param(True, "person", marks=pytest.mark.long)])
def test_both_are_told_when_no_device_can_send_the_file(service, chat, is_removed_first):
    ada, bob, laptop = meet(service)
    keep_nothing(ada, bob)
    to, seen_as = "ada", "bob"
    if chat == "group":
        bob.enter("/group hens ada", "/link", "Hello")
        to = seen_as = bob.see(r"/join (\S+) ")[1]
        laptop.has(to, "Hello")
    save(service)
    path, _ = make_file(service)
    laptop.to(to, f"/send {path}")
    number = ada.has(seen_as, "plan.bin")[1:]
    bob.has(to, "plan.bin", "✓✓")
    device = device_of(laptop)
    laptop.leave()
    restore(service)
    write(bob, "bob", "Back")
    if not is_removed_first:
        ada.enter(f"/save {number} {service.folder / 'saved'}")
        ada.see("bob is asked to send it again")
        write(ada, "bob", "Asked", bob)
        assert "was not s" not in ada.printed() + bob.printed()
    bob.enter(f"/remove-device {device}", PASSWORD)
    if is_removed_first:
        ada.enter(f"/save {number} {service.folder / 'saved'}")
    ada.see("plan.bin was not saved: the servers no longer have this file")
    bob.see("plan.bin was not sent: .*the device that sent it is gone")


@pytest.mark.needs("chromium", "chromium-headless-shell")
def test_a_page_is_told_as_the_reader_and_as_the_author(service):
    ada, bob, laptop = meet(service)
    mira = Browser(service, "mira")
    mira.open()
    mira.sign_up()
    load_on_demand(mira)
    phone, code = log_in(service, "mira-phone")
    mira.add_device(code)
    phone.see("this device is linked")
    mira.write("bob", "Hello")
    bob.has("mira", "Hello")
    bob.write("mira", "Hello")
    keep_nothing(bob)
    save(service)
    path, _ = make_file(service)
    laptop.to("mira", f"/send {path}")
    phone.to("bob", f"/send {make_file(service, 'map.bin')[0]}")
    number = bob.has("mira", "map.bin")[1:]
    for name in "plan.bin", "map.bin":
        mira.has("bob", name)
    devices = [device_of(terminal) for terminal in (laptop, phone)]
    for terminal in laptop, phone:
        terminal.leave()
    restore(service)
    write(bob, "bob", "Back")

    mira.push("Save plan.bin")
    mira.see(".problem", "Roost has asked the sender for it")
    bob.enter(f"/remove-device {devices[0]}", PASSWORD)
    mira.push("Save plan.bin")
    bob.see("plan.bin was not sent: .*the device that sent it is gone")
    mira.see_no(".problem", "Roost has asked the sender for it")
    mira.see(".problem", "The server no longer has this file")

    mira.api("DELETE", f"devices/{devices[1]}", {"password": PASSWORD})
    bob.enter(f"/save {number} {service.folder / 'saved'}")
    mira.see(".event", "A reader cannot get your file")


@pytest.mark.needs("chromium", "chromium-headless-shell")
def test_a_page_sends_a_file_with_one_tick_again(service):
    ada, mira = sign_up(service, "ada"), Browser(service, "mira")
    mira.open()
    mira.sign_up()
    mira.write("ada", "Hello")
    ada.has("mira", "Hello")
    ada.leave()
    save(service)
    path, digest = make_file(service)
    mira.send_file("ada", path)
    mira.tick("plan.bin", "Sent")
    mira.leave()
    restore(service)
    with mira.page.expect_response(lambda response: response.request.method == "POST" and "/media" in response.url):
        mira.open()
    mira.write("ada", "Back")
    mira.tick("Back", "Sent")
    mira.leave()
    assert Terminal(service, "ada").save("mira", "plan.bin") == digest


def test_the_sample_of_the_settings_is_followed(service):
    sample = json.loads((build.ROOT / "Tests/released/records/missed-files").read_text())["settings"]
    ada, bob, laptop = meet(service)
    keep_nothing(ada, bob)
    save(service)
    laptop.to("ada", f"/send {make_file(service)[0]}")
    numbers = ada.has("bob", "plan.bin")[1:], bob.has("ada", "plan.bin", "✓✓")[1:]
    for terminal in ada, bob, laptop:
        terminal.leave()
    restore(service)
    rows = ("ada", "sender", numbers[:1]), ("bob", "missed", numbers[1:]), ("bob", "owesReturn", ())
    for device, word, number in rows:
        values = " ".join([word, *number]), json.dumps(sample[word]).encode()
        service.execute(device, "INSERT OR REPLACE INTO setting VALUES (?, ?)", *values)
    ada, bob = Terminal(service, "ada"), Terminal(service, "bob")
    ada.enter(f"/save {numbers[0]} {service.folder / 'saved'}")
    ada.see("plan.bin was not saved")
    write(ada, "bob", "Afterwards", bob)
    assert "was not sent" not in bob.printed()


@pytest.mark.needs("chromium", "chromium-headless-shell")
def test_a_page_does_not_send_a_message_again_without_its_file(service):
    ada, mira = sign_up(service, "ada"), Browser(service, "mira")
    mira.open()
    mira.sign_up()
    load_on_demand(mira)
    phone, code = log_in(service, "mira-phone")
    mira.add_device(code)
    phone.see("this device is linked")
    write(phone, "ada", "Hello", ada)
    ada.leave()
    save(service)
    phone.to("ada", f"/send {make_file(service)[0]}")
    mira.has("ada", "plan.bin")
    device = device_of(phone)
    phone.leave()
    restore(service)
    mira.write("ada", "Back")
    mira.tick("Back", "Sent")
    mira.api("DELETE", f"devices/{device}", {"password": PASSWORD})
    mira.open()
    mira.has("ada", "plan.bin", "Not delivered")
    mira.push("Send again")
    mira.see(".problem", "The server no longer has this file")
    mira.has("ada", "plan.bin", "Not delivered")
