"""A region is lost while the authors' other devices are away."""

import pytest

from released.samples.browser import Browser
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal

from .service import Service
from .test_free_names import begin, link
from .test_missed import sign_up

GROUP_GONE = "server has lost this group"


def log_in(service, device):
    terminal = Terminal(service, device, "--password", PASSWORD, "--node", service.nodes[0].url)
    return terminal, terminal.see("/add-device (.*)")[1]


@pytest.mark.needs("chromium", "chromium-headless-shell")
def test_each_device_is_told_and_none_shows_what_was_never_sent(own_network, roost, port):
    with Service(roost, roost, port) as europe, Service(roost, roost, port + 10) as asia:
        begin(europe)
        link(europe, asia)
        ada, mira, bob = sign_up(europe, "ada"), Browser(europe, "mira"), sign_up(asia, "bob")
        mira.open()
        mira.sign_up()
        (laptop, code), (phone, other_code) = log_in(europe, "ada-laptop"), log_in(europe, "mira-phone")
        ada.enter(f"/add-device {code}")
        mira.add_device(other_code)
        for device in laptop, phone:
            device.see("this device is linked")
        bob.enter("/group owls ada mira", "/link", "Hello")
        owls = bob.see(r"/join (\S+) ")[1]
        for device in ada, laptop, phone, mira:
            device.has(owls, "Hello")
        for device in bob, ada, mira:
            device.leave()

        for author in laptop, phone:
            for chat in owls, "bob":
                author.write(chat, f"Waits of {author.user}")
                author.has(chat, f"Waits of {author.user}", "✓")
        asia.nodes[0].kill()
        for author in laptop, phone:
            author.write("bob", "Never")
        for author in laptop, phone:
            author.see("only 0 of 1 nodes")
        europe.operate("region", "unlink", "asia", "--yes")
        laptop.see(GROUP_GONE)

        ada = Terminal(europe, "ada")
        ada.has("bob", "Waits of ada", "the account of bob was deleted")
        ada.see(GROUP_GONE)
        mira.open()
        mira.has("bob", "Waits of mira", "Not delivered")
        mira.to(owls)
        mira.see(".event", GROUP_GONE)
        assert not [line for device in (ada, mira) for line in device.history("bob") if "Never" in line]
