"""Authors hear of losses that neither the latest lost time nor their ticks show."""

import pytest

from released.samples.browser import Browser
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal


def sign_up(service, name):
    terminal = Terminal(service, name, "--register", "--password", PASSWORD, "--node", service.nodes[0].url)
    terminal.see("connected to")
    return terminal


def back_up(service, name):
    service.operate("backup", service.folder / name, "--pace", 100)


def restore(service, name):
    service.start(1)
    service.operate("restore", service.folder / name, "--expect", 1, "--slots", 8)
    service.wait_until_ready()


@pytest.mark.needs("chromium", "chromium-headless-shell")
def test_a_missed_restore_marks_what_cannot_go_again_until_its_reader_is_back(service):
    ada, mira = sign_up(service, "ada"), Browser(service, "mira")
    mira.open()
    mira.sign_up()
    back_up(service, "without bob")
    bob = sign_up(service, "bob")
    ada.enter("/group hens bob", "/link", "Hello")
    hens = ada.see(r"/join (\S+) ")[1]
    bob.see("Hello")
    for author in ada, mira:
        bob.write(author.user, "Welcome")
        author.has("bob", "Welcome")
    bob.leave()
    back_up(service, "with bob")
    for chat in hens, "bob":
        ada.write(chat, "Lost")
        ada.has(chat, "Lost", "✓")
    mira.write("bob", "Lost")
    mira.tick("Lost", "Sent")
    ada.leave()
    mira.leave()

    restore(service, "without bob")
    back_up(service, "later")
    restore(service, "later")
    ada = Terminal(service, "ada")
    mira.open()
    ada.has(hens, "Lost", "may have lost it")
    for author in ada, mira:
        author.has("bob", "Lost", "deleted")
        author.leave()

    restore(service, "with bob")
    ada, bob = Terminal(service, "ada"), Terminal(service, "bob")
    mira.open()
    for author in ada, mira:
        bob.has(author.user, "Lost")
    ada.has("bob", "Lost", "✓✓")


def test_a_rewind_names_a_former_member_in_spite_of_two_ticks(service):
    ada, bob, cyd = (sign_up(service, name) for name in ("ada", "bob", "cyd"))
    ada.enter("/group hens bob cyd", "/link", "Hello")
    hens = ada.see(r"/join (\S+) ")[1]
    for reader in bob, cyd:
        reader.see("Hello")
    ada.has(hens, "Hello", "✓✓")
    ada.enter("/remove cyd")
    ada.write(hens, "Without cyd")
    ada.has(hens, "Without cyd", "✓✓")
    assert "cyd is no longer in the group" not in ada.printed()
    service.operate("losses", "declare", "--yes")
    ada.see("cyd is no longer in the group")
