"""A stranger takes a name that a loss has left free. Those who knew its holder were connected all the time."""

import pytest

from harness.regions import peer_address, wait_until_linked
from harness.waiting import wait_for
from released.samples.browser import Browser
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal

from .service import Service
from .test_missed import back_up, restore, sign_up


def begin(service):
    service.start(1)
    service.operate("init", "--expect", 1, "--slots", 8)
    service.wait_until_ready()


@pytest.mark.needs("chromium")
@pytest.mark.parametrize("loss", ["restore", "unlink"])
def test_messages_to_the_next_holder_wait(own_network, roost, port, loss):
    with Service(roost, roost, port) as europe, Service(roost, roost, port + 10) as asia:
        begin(europe)
        ada, mira = sign_up(europe, "ada"), Browser(europe, "mira")
        mira.open()
        mira.sign_up()
        if loss == "unlink":
            begin(asia)
            europe.operate(
                "region", "link", peer_address(asia.nodes[0]), "--name", "asia", "--own-name", "europe", "--yes")
            wait_until_linked(europe.nodes + asia.nodes)
        back_up(europe, "without bob")
        bob = sign_up(asia if loss == "unlink" else europe, "bob")
        for reader in ada, mira:
            bob.write(reader.user, "Hello")
            reader.has("bob", "Hello")
        bob.leave()

        connections = ada.printed().count("connected to")
        if loss == "unlink":
            asia.nodes[0].kill()
            europe.operate("region", "unlink", "asia", "--yes")
        else:
            restore(europe, "without bob")
        wait_for("ada's return", lambda: ada.printed().count("connected to") > connections)
        mira.open()
        ada.write("bob", "Nobody")
        ada.see("no account named bob")
        mira.to("bob")
        mira.find("#write").wait_for(state="hidden")
        mira.page.evaluate("document.querySelector('.app').home.client.catchUp()")
        stranger = Terminal(europe, "bob-stranger", "--register", "--password", PASSWORD, "--node", europe.nodes[0].url)
        stranger.see("connected to")

        ada.leave()
        ada = Terminal(europe, "ada")
        mira.open()
        for author in ada, mira:
            author.write("bob", f"Secret of {author.user}")
        ada.see("Messages wait until you trust it")
        mira.see(".event", "The server has gone back")
        assert "Secret" not in stranger.printed()
        ada.enter("/trust bob")
        stranger.see("Secret of ada")
        assert "Secret of mira" not in stranger.printed()
