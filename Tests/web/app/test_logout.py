"""Before a last copy goes, the page counts only on devices and backups that the server lists now."""

import pytest

from operators.test_identities import OlderBackup

from . import years
from .accounts import Account
from .years import make_code

HAS_ALL = "Your other device has all your chats"
LATER = "It may lack what came after"


def with_a_copy(world, mira):
    jonas = Account(world, "jonas")
    years.fill(mira, [jonas.name], 2, 1)
    years.rest(mira)
    second = years.link(mira, world.visit(mira.name))
    mira.go("")
    mira.see(".card", HAS_ALL)
    return second, jonas


def ask_to_log_out(tab):
    tab.go("settings")
    tab.click(".list button", "Log out")


@pytest.mark.parametrize("cause", ["login", "restore"])
def test_a_device_that_the_server_does_not_list_has_no_copy(start_cluster, world_of, cause):
    world = world_of(start_cluster(1, slots=8))
    mira = world.person("mira")
    point = OlderBackup(world.nodes)
    second, _ = with_a_copy(world, mira)
    if cause == "login":
        # As the removal of an idle device, this leaves it in the chain.
        second.api("DELETE", "sessions")
    second.page.close()
    if cause == "restore":
        point.strike()
        mira.see(".card", "The server was restored")
    mira.until("document.querySelector('.app').home.watch.known.logins.length === 1")
    assert mira.find(".card", HAS_ALL).count() == 0
    mira.go("settings/devices")
    mira.see(".page .row", "This browser")
    assert mira.find(".page h2", "Copy my chats").count() == 0
    years.log_out(mira, "your only device")


@pytest.mark.slow
def test_a_confirmation_covers_nothing_later_and_needs_the_server(world):
    mira = world.person("mira")
    second, jonas = with_a_copy(world, mira)
    second.page.close()
    ask_to_log_out(mira)
    text = mira.see("dialog", "has them all").inner_text()
    assert LATER not in text and "does not cover what was deleted there" in text
    mira.push("Stay")
    mira.open_chat(jonas.name)
    mira.say("Later")
    mira.see(".msg", "Later")
    ask_to_log_out(mira)
    mira.see("dialog", LATER)
    mira.push("Stay")
    mira.go("")
    mira.see(".card", LATER)
    mira.context.route("**/v1/devices", lambda route: route.abort())
    ask_to_log_out(mira)
    mira.see("[role=alert]", "cannot be reached")
    assert mira.find("dialog").count() == 0


@pytest.mark.slow
def test_the_logout_beside_another_device_names_what_the_backup_lacks(start_cluster, world_of):
    world = world_of(start_cluster(1, options=["--media-backup-mib", "1"], slots=8))
    mira = world.person("mira")
    years.fill(mira, ["hens"], 2, 1, 1_200_000)
    make_code(mira, "1 file is not in your backup")
    years.link(mira, world.visit(mira.name))
    ask_to_log_out(mira)
    assert "1 file is not in your backup" in mira.see("dialog", "Log out of this browser?").inner_text()


@pytest.mark.slow
def test_a_backup_that_the_server_does_not_show_has_no_copy(world):
    mira, jonas = world.person("mira"), Account(world, "jonas")
    years.fill(mira, [jonas.name], 2, 1)
    years.rest(mira)
    make_code(mira)

    def warning():
        mira.go("settings/storage")
        mira.click(".page .row", "Files: 1.")
        text = mira.see("dialog", "Delete its files here").inner_text()
        mira.push("Close")
        mira.go("")
        return text

    assert "last copy" not in warning()
    mira.context.route("**/v1/me/backup", lambda route: route.abort())
    assert "last copy" in warning()


@pytest.mark.slow
def test_the_card_of_chats_that_have_come_does_not_pass_for_those_that_go(world):
    mira = world.person("mira")
    second, _ = with_a_copy(world, mira)
    second.see(".card", "All your chats have arrived")
    mira.page.close()
    second.go("settings/devices")
    second.click(".page .row", "To ")
    second.see(".card", "Your chats are on their way")
    second.click(".card button", "Stop")
    second.until("!document.body.innerText.includes('on their way')")
    assert second.find(".card", "All your chats have arrived").count() == 0


@pytest.mark.parametrize(("head", "shown"), [(None, "Nothing yet"), ("earlier", "The server may lack it")])
def test_the_time_of_a_backup_counts_only_if_the_server_has_it(world, head, shown):
    mira = world.person("mira")
    make_code(mira)
    listing = mira.api("GET", "me/backup")
    listing["backups"] = [{**backup, "head": head} for backup in listing["backups"] if head]
    mira.context.route("**/v1/me/backup", lambda route: (
        route.fulfill(json=listing) if route.request.method == "GET" else route.abort()))
    mira.go("")
    mira.go("settings/recovery")
    assert shown in mira.see(".page .row", "Last change saved").inner_text()
