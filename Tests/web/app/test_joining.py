"""People get into a server in Chromium: by invitation, by a reset link, and through oidc-provider-mock. They also
report a message, and meet the new holder of a name. axe checks each screen at the size of a phone, and with --long
in a second layout. ROOST_SHOTS=FOLDER saves a picture of each.
"""

import json
import os
import re
import socket
import subprocess
import sys
import tempfile

import pytest

from harness import build, packages

from .review import barriers
from .world import PHONE, World, same, until

IS_LINKED = "document.querySelector('.app')?.home.client.trust.standing === 'listed'"


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@pytest.fixture(scope="session")
def provider_package():
    """Its scope puts it before `own_network`, where pip reaches nothing."""
    return packages.install("oidc")


@pytest.fixture(scope="module")
def shared_world(provider_package, chromium, world_options):
    # Links and the provider lead to the node's own page.
    world_options.from_disk = False
    with World(world_options, is_short=not build.IS_LONG, browser=chromium) as world:
        port = world_options.port + 40
        world.spawn(
            [sys.executable, "-m", "oidc_provider_mock", "--port", str(port)], stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL, env={**os.environ, "PYTHONPATH": str(provider_package)})
        secret = world.enter_context(tempfile.NamedTemporaryFile("w"))
        print("any secret", file=secret, flush=True)
        world.start(1, slots=8, options=[
            "--oidc-issuer", f"http://localhost:{port}", "--oidc-client-id", "roost",
            "--oidc-client-secret", secret.name, "--oidc-label", "Acme"])
        operate(world, "sign-up", "invitation", "--users-invite")
        until("the provider listens", lambda: is_listening(port))
        yield world


def operate(world, *words):
    data = world.nodes[0].folder / "data"
    return subprocess.check_output([world.options.roost, *words, "--data", data], text=True)


def link_of(world, *words):
    return re.search(r"http\S+#\S+", operate(world, *words))[0]


def visit(world, name, url=None):
    tab = world.visit(name, url=url, **PHONE)
    # The mock's pages name a style sheet on the internet.
    tab.context.route(re.compile("^https:"), lambda route: route.abort())
    return tab


def look(tab, screen, selector, text=None):
    tab.see(selector, text)
    if folder := os.environ.get("ROOST_SHOTS"):
        tab.page.screenshot(path=f"{folder}/{screen}.png")
    same(barriers(tab.page, True), [])
    if build.IS_LONG:
        tab.page.set_viewport_size({"width": 320, "height": 568})
        tab.page.emulate_media(color_scheme="dark")
        same(barriers(tab.page, True), [])
        tab.page.set_viewport_size(PHONE["viewport"])
        tab.page.emulate_media(color_scheme="light")


def authorize(page, subject):
    page.fill("input[name=sub]", subject)
    page.evaluate("setTimeout(() => document.querySelector('input[name=sub]').form.requestSubmit())")


def sign_on(tab, subject):
    tab.push("Continue with Acme")
    authorize(tab.page, subject)


def confirm(tab, subject):
    with tab.page.expect_popup() as popup:
        tab.push("Confirm with Acme")
    authorize(popup.value, subject)
    tab.see("dialog", "Confirmed")


@pytest.mark.slow
def test_invitations_reports_and_a_new_holder(world):
    mira = visit(world, "mira")
    look(mira, "by-invitation", ".card", "You need an invitation")
    mira.push("I have a link")
    mira.page.fill("#field-0", f"Come in: <{link_of(world, 'invite')}>.")
    mira.push("Open it")
    mira.see("h1", "You are invited")
    mira.sign_up().api("PATCH", "me", {"displayName": "Mira <b>Holm"})
    assert "invite" not in mira.page.url
    group = mira.make_group("Sunday table")
    mira.go("new")
    look(mira, "new-chat", "a", "Invite somebody")
    mira.click("a", "Invite somebody")
    mira.push("Make an invitation")
    mira.page.select_option("#row-Group", group)
    look(mira, "invite", "dialog")
    mira.push("Make the link")
    look(mira, "invite-link", "dialog .qr")
    link = mira.see("dialog .link").inner_text()
    mira.push("Close")
    look(mira, "invitations", ".row", "Used by 0 of 1")
    mira.push("Make an invitation")
    mira.page.select_option("#row-For", "10")
    mira.push("Make the link")
    mira.see("dialog .qr")
    mira.push("Close")
    mira.click(".row:has-text('of 10') button")
    mira.see_no(".row", "of 10")

    jonas, late = visit(world, "jonas", link), visit(world, "late", link)
    look(jonas, "invited", "h1", "Mira <b>Holm invites you")
    late.see("p", "Sunday table")
    jonas.sign_up().see(".room h1", "Sunday table")
    mira.open_chat(group)
    mira.see(".log", "came in")
    mira.tell(jonas, "Welcome")
    jonas.tell(mira, "Buy my eggs")
    late.submit()
    look(late, "used", "h1", "This invitation has ended")

    mira.choose("Report")
    mira.page.fill("#reason", "Advertising")
    look(mira, "report", "dialog")
    mira.push("Report it")
    mira.see_no("dialog")
    reports = operate(world, "reports", "--json")
    assert all(part in reports for part in ("Buy my eggs", "Advertising", "jonas", "mira")), reports

    mira.open_chat("jonas")
    mira.say("Stop that")
    mira.tick("Stop that", "Delivered")
    mira.go("")
    operate(world, "user", "delete", "jonas", "--yes")
    with mira.page.expect_response("**/v1/users/jonas"):
        mira.open_chat("jonas")
    mira.go("")
    operate(world, "user", "release", "jonas", "--yes")
    late.name = "jonas"
    late.page.goto(link_of(world, "invite"))
    late.sign_up().open_chat("mira")
    mira.open_chat("jonas")
    look(mira, "new-holder", ".ask", "This may be another person")
    mira.push("Go on anyway")
    late.tell(mira, "I am new here")
    mira.see(".log", "was given out again")
    mira.tell(late, "Hello")


@pytest.mark.slow
def test_a_login_at_the_provider_gives_an_account_and_no_keys(world):
    ada = visit(world, "ada")
    sign_on(ada, "Ada@example.org")
    look(ada, "stranger", "h1", "By invitation only")
    ada.page.goto(link_of(world, "invite"))
    sign_on(ada, "Ada@example.org")
    look(ada, "name", "h1", "Choose your user name")
    same(ada.page.input_value("#name"), "ada")
    ada.push("Create account")
    ada.until(IS_LINKED)

    second = visit(world, "ada", f"{world.urls[0]}v1/sso/return?code=of-another&state=browser")
    second.see("h1", "This login began elsewhere")
    second.push("Open Roost")
    sign_on(second, "Ada@example.org")
    second.see("h1", "Is it you, ada?")
    second.push("I have no other device")
    look(second, "confirm", "dialog")
    confirm(second, "Ada@example.org")
    second.push("Begin again")
    second.until(IS_LINKED)
    second.go("settings/profile")
    second.push("Add a password")
    confirm(second, "Ada@example.org")
    second.page.fill("#field-1", "for the terminal")
    second.push("Add it")
    second.see("button", "Change password")
    second.see(".hint", "You can log in with Acme")
    second.push("Change password")
    second.page.fill("#field-0", "for the terminal")
    second.page.fill("#field-1", "the next one")
    second.push("Change it")
    second.see("dialog", "Connect Acme")
    third = visit(world, "ada")
    sign_on(third, "Ada@example.org")
    third.enter_password("the next one")
    third.see("h1", "Is it you, ada?")


@pytest.mark.slow
def test_a_groups_link_outlasts_a_login_at_the_provider(world):
    vera = visit(world, "vera", link_of(world, "invite")).sign_up()
    vera.go(f"chat/{vera.make_group('Choir')}/details")
    vera.push("Make a link")
    nina = visit(world, "nina", vera.see(".side .link").inner_text())
    sign_on(nina, "nina@example.org")
    nina.see("h1", "Choose your user name")
    nina.see("[role=status]", "Choir")
    nina.page.fill("#display-name", "Nina Roth")
    nina.push("Create account")
    nina.see(".room h1", "Choir")
    vera.see(".side .row", "Nina Roth")


def test_a_browser_keeps_its_keys_and_messages_when_its_login_ends(world, monkeypatch):
    ines = visit(world, "ines", link_of(world, "invite"))
    sign_on(ines, "ines@example.org")
    ines.push("Create account")
    ines.until(IS_LINKED)
    kai = visit(world, "kai", link_of(world, "invite")).sign_up()
    ines.open_chat("kai")
    kai.open_chat("ines")
    ines.tell(kai, "Before")

    def end_login():
        with monkeypatch.context() as patch:
            patch.setenv("ROOST_OIDC_LOGIN_SECONDS", "1")
            world.nodes[0].kill()
            world.revive()
            look(ines, "login-ended", "p", "wait for your login")
        world.nodes[0].kill()
        world.revive()

    end_login()
    kai.say("Meanwhile")
    sample = json.loads((build.ROOT / "Tests/released/records/sign-on/browser-account").read_text())
    stored = ines.page.evaluate("""() => new Promise((resolve) => {
        indexedDB.open("roost").onsuccess = ({ target: { result } }) => {
            result.transaction("account").objectStore("account").get("current").onsuccess =
                ({ target }) => resolve(target.result);
            result.close();
        };
    })""")
    same({key: bool(stored[key]) for key in sample}, {key: bool(value) for key, value in sample.items()})
    ines.page.reload()
    ines.push("Log in again")
    sign_on(ines, "ines@example.org")
    ines.until(IS_LINKED)
    ines.open_chat("kai")
    for text in "Before", "Meanwhile":
        ines.see(".log", text)
    ines.tell(kai, "Back")
    end_login()
    ines.page.goto("about:blank")
    ines.page.goto(link_of(world, "user", "reset-password", "ines"))
    ines.enter_password()
    ines.until(IS_LINKED)
    [device] = json.loads(operate(world, "user", "show", "ines", "--json"))["devices"]
    same(device["device"], stored["device"])
    # A device that was removed while its page was closed learns only that its token is refused.
    ines.page.goto("about:blank")
    operate(world, "user", "log-out", "ines", device["device"])
    ines.page.goto(world.urls[0])
    ines.see("p", "the server has removed it")


@pytest.mark.slow
def test_a_reset_link_works_once_also_where_passwords_are_off(world, monkeypatch):
    operate(world, "user", "add", "olga", "--password", "forgotten by now")
    operate(world, "sign-up", "closed")
    monkeypatch.setenv("ROOST_OIDC_ONLY", "true")
    world.nodes[0].kill()
    world.revive()
    link = link_of(world, "user", "reset-password", "olga")
    olga = visit(world, "olga", link)
    look(olga, "reset", "h1", "Choose a new password")
    olga.enter_password()
    olga.until(IS_LINKED)
    # A browser that is logged in stays the same device.
    olga.page.goto(link_of(world, "user", "reset-password", "olga"))
    olga.enter_password("the third one")
    olga.push("Open Roost")
    olga.see(".app")
    olga.go("settings/profile")
    olga.push("Connect Acme")
    confirm(olga, "4711")
    olga.enter_password("the third one")
    look(olga, "connected", ".hint", "You can log in with Acme")

    second = visit(world, "olga", link)
    second.see("h1", "This link has ended")
    second.push("Go to the login")
    look(second, "closed", ".card", "no new accounts")
    second.see_no("#password")
    sign_on(second, "4711")
    second.see("h1", "Is it you, olga?")
