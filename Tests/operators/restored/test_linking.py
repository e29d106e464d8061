"""A new device is away when an old one adds it."""

import datetime

import pytest

from released.samples.clock import Clock
from released.samples.terminal import Terminal

from .test_devices import restore, save, write
from .test_missed import sign_up
from .test_other_devices import log_in


def add_absent(service):
    ada, bob = sign_up(service, "ada"), sign_up(service, "bob")
    laptop, code = log_in(service, "bob-laptop")
    laptop.leave()
    bob.enter(f"/add-device {code}")
    bob.see("is linked")
    return ada, bob


@pytest.mark.needs("libfaketime")
def test_it_is_linked_after_its_code_has_ended_and_shows_what_left_it_out(service):
    ada, bob = add_absent(service)
    ada.write("bob", "Left out")
    bob.write("ada", "Answer")
    ada.has("bob", "Left out", "read")
    ada.leave()
    later = Clock(datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=11), service.folder)
    command = service.command
    service.command = lambda *words, device: later.command() + command(*words, device=device)
    laptop = Terminal(service, "bob-laptop")
    service.command = command
    laptop.has("ada", "waiting for this message")
    Terminal(service, "ada")
    laptop.has("ada", "Left out")


def test_it_says_what_to_do_if_another_request_has_replaced_its_answer(service):
    add_absent(service)
    log_in(service, "bob-tablet")
    Terminal(service, "bob-laptop").see("the confirmation is lost: log out, log in")


def test_it_gets_what_was_written_since_its_login_although_a_restore_has_lost_that(service):
    ada, bob = sign_up(service, "ada"), sign_up(service, "bob")
    laptop, code = log_in(service, "bob-laptop")
    laptop.leave()
    save(service)
    bob.enter(f"/add-device {code}")
    ada.write("bob", "Between")
    ada.has("bob", "Between", "✓✓")
    ada.leave()
    restore(service)
    write(bob, "ada", "Back")
    laptop = Terminal(service, "bob-laptop")
    laptop.see("This device is new")
    laptop.see("was restored from a backup")
    assert "is linked" in bob.enter(f"/add-device {code}").replace("is linked already", "")
    laptop.see("this device is linked")
    write(Terminal(service, "ada"), "bob", "Afterwards", laptop)
    assert "Between" in str(laptop.history("ada"))
