"""People write during blocks of the lost time. They do not know of them, so they send it all again."""

import re

import pytest

from harness.http_client import request
from harness.waiting import wait_for
from released.samples.browser import Browser
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal

pytestmark = pytest.mark.needs("chromium", "chromium-headless-shell")


def meet(service, has_page=True):
    login = "--register", "--password", PASSWORD, "--node", service.nodes[0].url
    ada, eve = Terminal(service, "ada", *login), Terminal(service, "eve", *login)
    mira = Browser(service, "mira") if has_page else None
    if mira:
        mira.open()
        mira.sign_up()
    for terminal in ada, eve:
        terminal.see("connected to")
    return ada, eve, mira


def restore(service):
    service.start(1)
    service.operate("restore", service.folder / "backup", "--expect", 1, "--slots", 8)
    service.wait_until_ready()


def log_in(service, name):
    return request("POST", f"{service.nodes[0].url}/v1/sessions", {"name": name, "password": PASSWORD}).json()["token"]


def test_what_a_block_has_dropped_stays_dropped(service):
    ada, eve, mira = meet(service)

    def write(name, text):
        eve.write(name, text)
        eve.has(name, text, "✓")

    for reader in ada, mira:
        write(reader.user, "Hello")
        reader.has("eve", "Hello")
    service.operate("backup", service.folder / "backup", "--pace", 100)
    ada.enter("/block eve")
    write("ada", "Dropped first")
    ada.enter("/unblock eve")
    ada.leave()
    write("ada", "Allowed")
    # The restore loses this block. The second call waits for the page's note of it.
    mira.page.evaluate("document.querySelector('.app').home.setBlocked('eve', true)")
    mira.page.evaluate("document.querySelector('.app').home.client.catchUp()")
    write("mira", "Dropped second")
    eve.leave()

    restore(service)
    mira.open()
    ada, eve = Terminal(service, "ada"), Terminal(service, "eve")
    write("mira", "Allowed")
    for reader in ada, mira:
        reader.has("eve", "Allowed")
        assert "Dropped" not in str(reader.history("eve"))
        eve.has(reader.user, "Dropped", "could not")
    assert "block" not in str(eve.history("ada") + eve.history("mira"))


@pytest.mark.parametrize("block", ["lasts", "comes back", "ends before the receipt", "is before the backup"])
def test_an_author_who_blocks_the_reader_gets_no_tick_for_a_dropped_message(service, block):
    ada, eve, mira = meet(service)
    home = "document.querySelector('.app').home"
    for author in eve, mira:
        author.write("ada", "Hello")
        ada.has(author.user, "Hello")
    eve.enter("/block ada")
    mira.page.evaluate(f"{home}.setBlocked('ada', true)")
    service.operate("backup", service.folder / "backup", "--pace", 100)
    if block == "comes back":
        eve.enter("/unblock ada")
        mira.page.evaluate(f"{home}.setBlocked('ada', false)")
    ada.enter("/block eve")
    ada.enter("/block mira")
    ada.leave()

    def write(text):
        eve.write("ada", text)
        mira.page.evaluate(f"{home}.client.send({{ to: 'ada', body: {{ text: '{text}' }} }})")
        eve.has("ada", text, "✓")
        mira.find(".mine", text).get_by_label("Sent").wait_for()

    write("Dropped")
    if block == "is before the backup":
        token = log_in(service, "ada")
        for author in eve, mira:
            assert request("DELETE", f"{service.nodes[0].url}/v1/blocks/{author.user}", token=token).status == 204
        service.operate("backup", service.folder / "backup", "--pace", 100)
    restore(service)
    if block == "comes back":
        eve.see("your block of ada")
        mira.find(".event", "Your block of").wait_for()
    write("Later")
    if block == "ends before the receipt":
        eve.leave()
        mira.leave()
    ada = Terminal(service, "ada")
    for author in eve, mira:
        ada.has(author.user, "Later")
    if block == "ends before the receipt":
        for author in eve, mira:
            token = log_in(service, author.user)
            assert request("DELETE", f"{service.nodes[0].url}/v1/blocks/ada", token=token).status == 204
        eve = Terminal(service, "eve")
        mira.open()
        mira.to("ada")
    eve.has("ada", "Later", "✓✓")
    mira.find(".mine", "Later").get_by_label(re.compile("Delivered|Read")).wait_for()
    eve.has("ada", "Dropped", "may have lost it")
    mira.has("ada", "Dropped", "Not delivered")
    assert "Dropped" not in ada.printed()


@pytest.mark.parametrize("has_page", [False, True])
def test_a_device_that_has_missed_an_unblock_shows_the_gap(service, has_page):
    ada, eve, mira = meet(service, has_page)
    name = "mira" if has_page else "ada"
    laptop = Terminal(service, f"{name}-laptop", "--password", PASSWORD, "--node", service.nodes[0].url)
    code = laptop.see("/add-device (.*)")[1]
    if has_page:
        mira.page.evaluate("(code) => document.querySelector('.app').home.client.addDevice(code)", code)
    else:
        ada.enter(f"/add-device {code}")
    laptop.see("this device is linked")
    away = mira if has_page else ada
    eve.write(name, "Hello")
    for reader in away, laptop:
        reader.has("eve", "Hello")
    service.operate("backup", service.folder / "backup", "--pace", 100)
    laptop.enter("/block eve")
    eve.write(name, "Dropped")
    eve.has(name, "Dropped", "✓")
    wait_for("the line of the block", lambda: "block" in str(away.history("eve")))
    away.leave()
    laptop.enter("/unblock eve")
    laptop.leave()
    eve.write(name, "Allowed")
    eve.has(name, "Allowed", "✓")

    restore(service)
    if has_page:
        mira.open()
    else:
        away = Terminal(service, "ada")
    eve.has(name, "Allowed", "could not")
    laptop = Terminal(service, f"{name}-laptop")
    laptop.has("eve", "Allowed")
    eve.has(name, "Allowed", "✓✓")
    gap = "1 message was lost" if has_page else "a message is missing"
    wait_for("the gap", lambda: gap in str(away.history("eve")))
    assert "Dropped" not in str(away.history("eve") + laptop.history("eve"))
    assert "missing" not in str(laptop.history("eve"))
