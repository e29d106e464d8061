"""People write during blocks of the lost time. They do not know of them, so they send it all again."""

import re

import pytest

from released.samples.browser import Browser
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal

from .service import Service

pytestmark = pytest.mark.needs("chromium")


@pytest.fixture
def people(own_network, roost, port):
    with Service(roost, roost, port) as service:
        service.start(1)
        service.operate("init", "--expect", 1, "--slots", 8)
        service.wait_until_ready()
        login = "--register", "--password", PASSWORD, "--node", service.nodes[0].url
        ada, eve = Terminal(service, "ada", *login), Terminal(service, "eve", *login)
        mira = Browser(service, "mira")
        mira.open()
        mira.sign_up()
        for terminal in ada, eve:
            terminal.see("connected to")
        yield service, ada, eve, mira


def restore(service):
    service.start(1)
    service.operate("restore", service.folder / "backup", "--expect", 1, "--slots", 8)
    service.wait_until_ready()


def test_what_a_block_has_dropped_stays_dropped(people):
    service, ada, eve, mira = people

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


@pytest.mark.parametrize("comes_back", [False, True])
def test_an_author_who_blocks_the_reader_gets_no_tick_for_a_dropped_message(people, comes_back):
    service, ada, eve, mira = people
    home = "document.querySelector('.app').home"
    for author in eve, mira:
        author.write("ada", "Hello")
        ada.has(author.user, "Hello")
    eve.enter("/block ada")
    mira.page.evaluate(f"{home}.setBlocked('ada', true)")
    service.operate("backup", service.folder / "backup", "--pace", 100)
    if comes_back:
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
    restore(service)
    if comes_back:
        eve.see("your block of ada")
        mira.find(".event", "Your block of").wait_for()
    write("Later")
    ada = Terminal(service, "ada")
    for author in eve, mira:
        ada.has(author.user, "Later")
    eve.has("ada", "Later", "✓✓")
    mira.find(".mine", "Later").get_by_label(re.compile("Delivered|Read")).wait_for()
    eve.has("ada", "Dropped", "not delivered")
    mira.has("ada", "Dropped", "Not delivered")
    assert "Dropped" not in ada.printed()
