"""What those who stay see of an account that a loss has taken, and of a stranger who takes its name."""

import subprocess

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


def link(europe, asia):
    begin(asia)
    europe.operate("region", "link", peer_address(asia.nodes[0]), "--name", "asia", "--own-name", "europe", "--yes")
    wait_until_linked(europe.nodes + asia.nodes)


def test_a_listener_hears_of_a_message_whose_keys_went_with_its_author(own_network, roost, port):
    with Service(roost, roost, port) as europe, Service(roost, roost, port + 10) as asia:
        begin(europe)
        link(europe, asia)
        sign_up(europe, "ada").leave()
        bob = sign_up(asia, "bob")
        bob.write("ada", "Hello")
        bob.has("ada", "Hello", "✓")
        bob.leave()
        asia.nodes[0].kill()
        europe.operate("region", "unlink", "asia", "--yes")
        errors = europe.folder / "errors.txt"
        with errors.open("wb") as file:
            listener = europe.enter_context(subprocess.Popen(europe.command("listen", device="ada"), stderr=file))
        europe.callback(listener.kill)
        wait_for("the warning", lambda: "bob> (waiting for this message)" in errors.read_text())


@pytest.mark.needs("chromium", "chromium-headless-shell")
@pytest.mark.parametrize("loss", ["restore", "unlink"])
def test_messages_to_the_next_holder_wait(own_network, roost, port, loss):
    with Service(roost, roost, port) as europe, Service(roost, roost, port + 10) as asia:
        begin(europe)
        ada, mira = sign_up(europe, "ada"), Browser(europe, "mira")
        mira.open()
        mira.sign_up()
        if loss == "unlink":
            link(europe, asia)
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
