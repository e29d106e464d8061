"""People write without a pause, and all disks are lost without a wait for the follower."""

import re
import time

import pytest

from harness import nodes, regions
from harness.operating import run
from released.samples.browser import Browser
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal

from .followed_site import Site

# The manual promises ten.
SECONDS = 15


@pytest.fixture(params=["one-region", "two-regions"])
def sites(request, own_network, roost, port):
    """The site that is lost, and the home of one writer."""
    with Site(roost, port) as lost, Site(roost, port + 40) as other:
        run(roost, "key", "new", lost.folder / "key")
        lost.options = other.options = [*lost.options, "--cluster-key", str(lost.folder / "key")]
        lost.begin(3)
        if request.param == "two-regions":
            other.begin(1)
            link(lost, other)
        yield lost, other if other.nodes else lost


def link(lost, other):
    if other is not lost:
        regions.link(other.node, lost.node, "asia")
        regions.wait_until_linked([*other.nodes, *lost.nodes])


def sign_up(site, name):
    terminal = Terminal(site, name, "--register", "--password", PASSWORD, "--node", site.node.url)
    terminal.see("connected to")
    return terminal


@pytest.mark.long
@pytest.mark.needs("chromium", "chromium-headless-shell")
def test_a_disabled_person_stays_out_and_each_message_arrives_once(sites):
    lost, other = sites
    token = nodes.register(lost.node, "disabled")
    writers = [sign_up(lost, "wren"), sign_up(other, "lark"), Browser(lost, "mira")]
    present, absent = sign_up(lost, "present"), sign_up(lost, "absent")
    writers[-1].home = lost.node.url
    writers[-1].open()
    writers[-1].sign_up()
    written = {writer: [] for writer in writers}

    def write(count=1):
        for writer, texts in written.items():
            new = [f"{writer.user}-{len(texts) + each}." for each in range(1 if writer is writers[-1] else count)]
            texts += new
            for reader in present, absent:
                writer.write(reader.user, "\n".join(new))

    def expect_all(reader, earlier=""):
        for writer, texts in written.items():
            reader.see(re.escape(texts[-1]))
            assert re.findall(rf"{writer.user}-\d+\.", earlier + reader.printed()) == texts

    write()
    expect_all(absent)
    absent.leave()
    earlier = absent.printed()
    lost.follow()
    write(20)
    lost.ask("user", "disable", "disabled")
    end = time.monotonic() + SECONDS
    while time.monotonic() < end:
        write(20)
    lost.restore()
    link(lost, other)
    lost.wait_until_ready()
    assert lost.status(token) == 403
    write()
    expect_all(present)
    expect_all(Terminal(lost, "absent"), earlier)
    print(f"Messages: {2 * sum(map(len, written.values()))}")
