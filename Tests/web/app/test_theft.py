"""A stolen password and a stolen phone, from the first warning to the account's return."""

import json

import pytest

from harness.http_client import request
from harness.operating import finish

from .accounts import Account
from .review import review
from .test_recovery import HISTORY, NEW_PASSWORD, OTHER_CODE, act, link, make_code, recover, save, type_code
from .timers import holding
from .world import PASSWORD, PHONE, nodes, same, until

# What is ended at one node must end at the thief's.
NODES = 3
THEFT = "Somebody else has my account"
THIEFS = "stolen horse"


def look(tab, name, selector, text=None):
    tab.see(selector, text)
    review(tab, f"theft-{name}")


def log_in(world, name, password):
    return request("POST", f"{world.nodes[-1].url}/v1/sessions", {"name": name, "password": password})


def confirm(tab, password=NEW_PASSWORD):
    tab.enter_password(password)
    tab.see_no("dialog")


def renew_code(tab, row):
    tab.push(row)
    tab.page.check("#kept")
    same(tab.find("#old-code").count(), 0)
    confirm(tab)
    tab.see(".done", "Your new code has replaced all earlier ones.")
    same(tab.find(".done").count(), 3)


def test_a_stolen_password_and_the_operator(world):
    mira = world.person("mira", **PHONE)
    mira.open_chat(mira.name)
    mira.say("Marmalade")
    mira.see(".mine:not(:has([href='#t-waiting'], [href='#t-accepted']))")
    code = make_code(mira)
    save(mira)
    mira.go("")
    mira.until("document.querySelector('.app').home.watch.mark")
    thief = world.visit(mira.name, node=-1).log_in()
    look(mira, "a1-login", ".card", "A new device has logged in")
    thief.push("I have no other device")
    confirm(thief, PASSWORD)
    thief.see(".app")
    thief.api("PUT", "me/password", {"password": PASSWORD, "newPassword": THIEFS})

    look(mira, "a2-logged-out", "h1", "This browser was logged out")
    mira.push(THEFT)
    look(mira, "a3-ways", "dialog", "I have a recovery code")
    mira.click("dialog .row", "None of this works")
    look(mira, "a4-operator", "dialog code", f"roost user take-back {mira.name}")
    data = world.nodes[0].folder / "data"
    taken = finish(world.options.roost, "user", "take-back", mira.name, "--yes", "--json", "--data", data)
    thief.see("h1", "This browser was logged out")
    mira.push("I have a link")
    mira.page.fill("#field-0", f"{mira.url}#reset={json.loads(taken.stdout)['code']}")
    mira.press("Enter")
    mira.see("h1", "Choose a new password")
    mira.see_no(".hint", "stay so")
    mira.enter_password(NEW_PASSWORD)
    look(mira, "a5-unlinked", ".gate .card", "I have no other device")
    mira.push("I have no other device")
    confirm(mira)
    look(mira, "a6-finish", ".app .card", "Finish taking your account back")
    mira.push("Go on")
    renew_code(mira, "Make a code")
    mira.push("Bring back lost chats")
    mira.page.fill("#code", code)
    mira.push("Look for backups")
    mira.push("Bring them back")
    mira.see_no("dialog")
    mira.push("Done")
    mira.see(".list .row", "Marmalade")
    mira.see_no(".card", "Finish taking your account back")
    same(log_in(world, mira.name, THIEFS).status, 401)


@pytest.mark.slow
def test_a_stolen_phone_and_a_linked_device(world):
    mira = world.person("mira", **PHONE)
    code, phone = make_code(mira), link(world, mira)
    mira.see_no("dialog")
    mira.go("")

    def steal():
        phone.go("settings/recovery")
        phone.push("I have forgotten my password")
        confirm(phone, THIEFS)

    def set_password():
        mira.page.fill("#code", code)
        confirm(mira)
        mira.see(".done", "The present password was set in this browser.")

    steal()
    look(mira, "b1-password", ".card", "Your password was changed")
    token = log_in(world, mira.name, THIEFS).json()["token"]
    mira.until("document.querySelector('.app').home.watch.known.newLogins.length === 1")
    mira.push(THEFT)
    review(mira, "theft-b2-guide", lambda tab: tab.see(".row", "My password no longer works"))
    same(mira.find(".done").count(), 0)
    mira.push("My password no longer works")
    look(mira, "b3-new-password", "dialog #code")
    set_password()
    # The step opens again while the phone is linked.
    steal()
    mira.push("My password no longer works")
    set_password()
    mira.push("Log out my other devices")
    look(mira, "b4-log-out", "dialog #password")
    confirm(mira)
    phone.see("h1", "This browser was logged out")
    same(request("GET", f"{world.nodes[0].url}/v1/me", token=token).status, 401)
    renew_code(mira, "Replace the code")
    review(mira, "theft-b5-done")
    mira.push("Done")
    mira.page.reload()
    mira.until("document.querySelector('.app')?.home.watch.mark")
    same(act(mira, "return [home.watch.isPasswordNew, home.watch.known.newLogins]"), [False, []])


@pytest.mark.slow
def test_earlier_versions_undo_the_deletions_of_a_stolen_phone(world):
    mira, jonas = world.pair()
    jonas.tell(mira, "His")
    mira.tell(jonas, "Hers")
    mira.tick("Hers", "Read")
    code, phone = make_code(mira), link(world, mira)
    mira.see_no("dialog")

    def texts(tab):
        return [entry[1] for entry in act(tab, HISTORY, jonas.name) if "erased" not in entry[1]]

    def delete(tab, chat, text):
        tab.open_chat(chat)
        tab.see(".msg", text)
        act(tab, """const about = (await home.client.entries(value[0])).find(({ text }) => text === value[1]).message;
            await home.client.send({ to: value[0], kind: "DELETION", about, body: { text: "" } })""", [chat, text])

    def bring_back(tab, reads_all=True):
        tab.go("settings/recovery")
        tab.click(".room .row", "Bring back lost chats")
        tab.page.fill("#code", code)
        tab.push("Look for backups")
        tab.see("dialog .switch[id^=row-Also]").set_checked(reads_all)
        tab.push("Bring them back")
        tab.see_no("dialog")
        return texts(tab)

    delete(phone, jonas.name, "Hers")
    delete(jonas, mira.name, "His")
    until("the deletions", lambda: texts(mira) == [])
    same([bring_back(mira, reads_all=False), bring_back(mira)], [[], ["Hers"]])
    phone.go(f"chat/{jonas.name}/details")
    phone.push("Erase this chat for both")
    phone.push("Erase it")
    until("the erasure", lambda: texts(mira) == [])
    save(mira)
    # The next browser must find the erasure in the backup.
    mira.page.route("**/v1/me/backup", lambda route: (
        route.abort() if route.request.method == "PATCH" else route.continue_()))
    same([bring_back(mira), bring_back(mira)], [["His", "Hers"]] * 2)
    new = recover(world, mira.name, code)
    same([texts(new), bring_back(new)], [[], ["His", "Hers"]])


@pytest.mark.slow
def test_the_guide_leads_on_after_a_password_without_the_code(world):
    mira = world.person("mira", **PHONE)
    code = make_code(link(world, mira))
    mira.see_no("dialog")
    mira.go("settings/theft")
    mira.push("My password no longer works")
    confirm(mira)
    look(mira, "d1-protected", ".hint", "First set the password again")
    sample = json.loads((nodes.ROOT / "Tests/released/records/password-by-device").read_text())
    act(mira, """const { mark, atMs } = JSON.parse(localStorage["roost password"]);
        localStorage["roost password"] = JSON.stringify({ ...value, mark, atMs })""", sample)
    mira.push("Log out my other devices")
    confirm(mira)
    mira.see_no(".room .row", "Replace the code")
    mira.push("I have a recovery code")
    mira.page.fill("#code", code)
    confirm(mira)
    renew_code(mira, "Replace the code")


def test_a_logged_out_browser_keeps_no_message_in_its_page(world):
    # The line for screen readers must still be there at the logout.
    mira, jonas = world.pair(script=holding("/screens/chat/room.js", 20_000))
    other = link(world, mira)
    mira.see_no("dialog")
    mira.open_chat(jonas.name)
    # The second one waits for its turn.
    for text in "Marmalade", "More Marmalade":
        jonas.tell(mira, text)
    mira.until("document.querySelector('#news').textContent.includes('Marmalade')")
    device = act(mira, """(await import("/elements/dialogs.js")).toast("Marmalade");
        return home.account.device""")
    act(other, "await home.client.removeDevice(...value)", [device, PASSWORD])
    mira.see("h1", "This browser was logged out")
    for pause in 0, 2000:
        mira.page.wait_for_timeout(pause)
        assert "Marmalade" not in mira.page.content()
    same(mira.page.title(), "Roost")


@pytest.mark.slow
def test_only_the_code_confirms_a_code_and_it_leads_back_from_the_login(world):
    mira = world.person("mira", **PHONE)
    code = make_code(link(world, mira))
    mira.see_no("dialog")
    mira.go("")
    look(mira, "c1-code", ".card", "Another device has made a recovery code")
    mira.push("It is mine")
    mira.page.fill("#code", mira.page.evaluate(OTHER_CODE))
    mira.press("Enter")
    look(mira, "c2-wrong-code", "dialog [role=alert]", "your account has another code")
    same(act(mira, "return home.backups.save().catch(({ code }) => code)"), "CODE_UNCONFIRMED")

    new = world.visit(mira.name, **PHONE)
    new.click(".tabs a", "Log in")
    look(new, "c3-login", "button", THEFT)
    new.push(THEFT)
    new.click("dialog .row", "I have a recovery code")
    type_code(new, code)
    for label in "Bring them back", "Done", "Go on":
        new.push(label)
    renew_code(new, "Replace the code")


@pytest.mark.slow
def test_a_browser_hears_that_another_one_has_ended_the_code(world):
    mira, ended = world.person("mira"), "Another device has ended your recovery code"
    make_code(mira)
    phone = link(world, mira)
    mira.see_no("dialog")
    mira.go("")
    mira.until("document.querySelector('.app').home.watch.mark")
    phone.go("settings/recovery")
    phone.push("Turn recovery off")
    confirm(phone, PASSWORD)
    mira.see(".card", ended)
    same(act(phone, "return home.watch.isCodeEnded"), False)
    sample = json.loads((nodes.ROOT / "Tests/released/records/ended-code").read_text())["browser"]
    act(mira, "home.watch.know(value)", sample)
    mira.find(".card", ended).get_by_text("That was me").click()
    mira.see_no(".card", ended)


def test_an_admin_withdraws_an_invitation(world):
    mira, jonas = world.person("mira"), Account(world, "jonas")
    jonas.api("PATCH", "me", {"privacy": {"groups": "nobody"}})
    group = mira.make_group("Hens", jonas)
    same(len(jonas.api("GET", "requests")["invitations"]), 1)
    mira.go(f"chat/{group}/details")
    mira.push("Withdraw an invitation")
    mira.page.fill("#group-others", jonas.name)
    mira.press("Enter")
    mira.see_no("dialog")
    mira.see(".event", "was withdrawn")
    same(jonas.api("GET", "requests")["invitations"], [])


def test_an_absent_browser_hears_at_its_return(world):
    """The stored mark is not that of the present password."""
    mira = world.person("mira")
    mira.until("document.querySelector('.app').home.watch.mark")
    sample = json.loads((nodes.ROOT / "Tests/released/records/known-logins").read_text())["browser"]
    sample["roost logins"]["device"] = act(mira, "return home.account.device")
    act(mira, "Object.assign(localStorage, value)", {name: json.dumps(value) for name, value in sample.items()})
    mira.page.reload()
    for title in "Your password was changed", "A new device has logged in":
        mira.see(".card", title)
        mira.push("That was me")
    mira.see(".card", "Finish taking your account back")
