"""Two ticks speak for one of Bob's devices."""

import pytest

from released.samples.browser import Browser
from released.samples.terminal import Terminal

from .test_devices import meet, restore, save, write
from .test_missed import sign_up
from .test_other_devices import log_in

EDIT = "/edit Lost"
NOTICE = "may be missing"


def test_a_device_of_which_the_sender_never_heard_gets_the_message(service):
    ada, bob = sign_up(service, "ada"), sign_up(service, "bob")
    write(ada, "bob", "Hello", bob)
    laptop, code = log_in(service, "bob-laptop")
    bob.enter(f"/add-device {code}")
    laptop.see("this device is linked")
    laptop.leave()
    save(service)
    ada.write("bob", "Lost")
    ada.has("bob", "Lost", "✓✓")
    restore(service)
    write(ada, "bob", "Afterwards", bob)
    laptop = Terminal(service, "bob-laptop")
    laptop.see("Afterwards")
    assert "Lost" in str(laptop.history("ada"))


def test_a_message_that_need_not_go_again_still_becomes_read(service):
    ada, bob = sign_up(service, "ada"), sign_up(service, "bob")
    write(bob, "ada", "Hello", ada)
    bob.to("bob")
    ada.write("bob", "Unread")
    ada.has("bob", "Unread", "✓✓")
    save(service)
    restore(service)
    for terminal in ada, bob:
        terminal.see("(?s)connected to.*connected to")
    bob.to("ada")
    ada.has("bob", "Unread", "read")


def test_the_other_device_gets_it_if_that_one_is_removed(service):
    ada, bob, laptop = meet(service)
    laptop.leave()
    save(service)
    ada.write("bob", "Lost")
    ada.has("bob", "Lost", "✓✓")
    ada.leave()
    restore(service)
    write(bob, "bob", "Back")
    bob.process.stdin.write(b"/logout\n")
    assert bob.process.wait(timeout=bob.patience) == 0
    write(Terminal(service, "ada"), "bob", "Afterwards")
    laptop = Terminal(service, "bob-laptop")
    laptop.see("Afterwards")
    assert "Lost" in str(laptop.history("ada"))


def meet_mira(service):
    ada, page = sign_up(service, "ada"), Browser(service, "mira")
    page.open()
    page.sign_up()
    phone, code = log_in(service, "mira-phone")
    page.add_device(code)
    phone.see("this device is linked")
    ada.write("mira", "Hello")
    for device in page, phone:
        device.has("ada", "Hello")
    return ada, page, phone


@pytest.mark.needs("chromium", "chromium-headless-shell")
@pytest.mark.parametrize("away, lost", [
    ("terminal", "Lost"), ("page", EDIT),
    pytest.param("page", "Lost", marks=pytest.mark.long), pytest.param("terminal", EDIT, marks=pytest.mark.long)])
def test_a_device_is_told_of_a_message_that_only_the_other_one_has(service, away, lost):
    ada, page, phone = meet_mira(service)
    absent, present = (phone, page) if away == "terminal" else (page, phone)
    absent.leave()
    save(service)
    ada.write("mira", lost)
    present.has("ada", "Lost")
    ada.leave()
    restore(service)
    if away == "terminal":
        Terminal(service, "mira-phone").see(NOTICE)
    else:
        page.open()
        page.see("body", NOTICE)
