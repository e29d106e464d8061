"""Eve writes during blocks of the lost time. She does not know of them, so she sends it all again."""

import pytest

from released.samples.browser import Browser
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal

from .service import Service


@pytest.mark.needs("chromium")
def test_what_a_block_has_dropped_stays_dropped(own_network, roost, port):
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

        service.start(1)
        service.operate("restore", service.folder / "backup", "--expect", 1, "--slots", 8)
        service.wait_until_ready()
        mira.open()
        ada, eve = Terminal(service, "ada"), Terminal(service, "eve")
        write("mira", "Allowed")
        for reader in ada, mira:
            reader.has("eve", "Allowed")
            assert "Dropped" not in str(reader.history("eve"))
            eve.has(reader.user, "Dropped", "could not")
        assert "block" not in str(eve.history("ada") + eve.history("mira"))
