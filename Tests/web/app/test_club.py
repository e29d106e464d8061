"""An admin's deletion, the settings that a person's devices share, stars and pins."""

import pytest

from . import years
from .notifications import TAKE_TURNS, wait_until_shown
from .review import review
from .timers import holding
from .world import Terminal, same, until
from .years import act

DELETED = "An admin deleted this message"


def choose(tab, text, item):
    message = tab.see(".msg", text)
    tab.see_no(".log .t:has([href='#t-waiting'], [href='#t-accepted'])")
    message.focus()
    tab.press("Enter")
    tab.page.get_by_role("menuitem", name=tab.word(item), exact=True).click()


def has_settings(tab, chat, expected):
    read = "const chat = home.chats.get(value); return ['isMuted', 'isPinned', 'isArchived'].filter((is) => chat?.[is])"
    until(f"the settings {expected}", lambda: act(tab, read, chat) == expected)


def switch(tab, chat, label, expected):
    """A new setting or presence draws the details again, which would swallow a click."""
    tab.go(f"chat/{chat}/details")
    tab.see(".side .hero", "members" if chat.startswith("~") else "online")
    tab.click(f"#row-{label}")
    has_settings(tab, chat, expected)


def away(tab):
    tab.page.goto(tab.url + "art/icon.svg")


def back(tab, chat):
    tab.page.goto(f"{tab.url}#/chat/{chat}")
    tab.see(".log li")


def show_starred(tab):
    tab.go("settings")
    tab.push("Starred messages")
    tab.see("dialog .hint", "Only you see your stars.")


def test_an_admin_deletes_a_members_message_for_everybody(world):
    mira, jonas, ada = (world.person(name) for name in ("mira", "jonas", "ada"))
    otto = Terminal(world, world.new_name("otto"), "--register")
    otto.see("connected to")
    group = mira.make_group("Coop", jonas, ada, otto)
    for tab in jonas, ada:
        tab.open_chat(group)
    ada.tell(jonas, "Eggs on Friday")
    away(ada)
    jonas.tell(mira, "Buy cheap watches")
    choose(mira, "Eggs on Friday", "Pin")
    jonas.see(".pins")
    choose(jonas, "Eggs on Friday", "Delete")
    jonas.see("dialog", "It stays on your other devices")
    jonas.push("Keep it")
    # As a changed client does.
    act(jonas, """const entry = (await home.client.entries(value)).find(({ text }) => text);
        const { deleteAsAdmin } = await import("/history/outgoing.js");
        await home.client.share(deleteAsAdmin(home.client.database, entry))""", group)
    jonas.see(".event", "Only admins of the group can do this")

    def ask(tab):
        choose(tab, "Buy cheap watches", "Delete")
        tab.see("dialog")

    review(mira, "admin-deletion", ask)
    mira.see("dialog", "Older apps keep showing")
    mira.push("For everyone")
    for tab in mira, jonas:
        tab.see(".msg", DELETED)
    # Ada comes back when Mira is no admin any more, and Jonas is one.
    mira.api("POST", f"groups/{group}/hand-over", {"to": jonas.name})
    back(ada, group)
    for tab in mira, jonas, ada:
        tab.see(".msg", DELETED)
        tab.see(".pins", "Eggs on Friday")
        years.rest(tab, "claim")
        same(tab.texts(), ["Eggs on Friday", DELETED])
    mira.say("That is all")
    otto.see("That is all")
    assert "newer" not in (otto.folder / "output").read_text()


@pytest.mark.slow
def test_devices_share_the_settings_of_chats(world):
    phone, jonas = world.pair(permissions=["notifications"], on_disk=True, has_worker=True)
    ada = world.person("ada")
    jonas.tell(phone, "Soup?")
    switch(phone, jonas.name, "Pinned", ["isPinned"])
    laptop = years.link(phone, world.visit(phone.name))
    has_settings(laptop, jonas.name, ["isPinned"])
    switch(laptop, jonas.name, "Pinned", [])
    switch(laptop, jonas.name, "Archived", ["isArchived"])
    has_settings(phone, jonas.name, ["isArchived"])
    jonas.say("Or stew?")
    for tab in phone, laptop:
        has_settings(tab, jonas.name, [])

    # The service worker learns of a muted chat before it notifies.
    phone.wait_for_worker()
    tools = phone.context.new_cdp_session(phone.page)
    tools.send("ServiceWorker.enable")
    worker = phone.context.service_workers[0]
    worker.evaluate(TAKE_TURNS)
    worker.evaluate(holding("/worker/background.js", 20_000))
    away(phone)
    laptop.go("")
    switch(laptop, jonas.name, "Muted", ["isMuted"])
    switch(laptop, jonas.name, "Archived", ["isMuted", "isArchived"])
    # A setting has no tick. It is at the nodes when a later message to the own account is.
    years.rest(laptop, "claim")
    laptop.open_chat(laptop.name)
    laptop.say("Buy flour")
    laptop.tick("Buy flour", "Sent", "Delivered", "Read")
    laptop.go("")
    jonas.say("Or bread?")
    jonas.tick("Or bread?", "Sent", "Delivered")
    ada.open_chat(phone.name)
    ada.say("The key is under the pot")
    laptop.see(".row.new", "The key")
    tools.send("ServiceWorker.deliverPushMessage", {"origin": phone.url, "registrationId": "0", "data": "{}"})
    wait_until_shown(worker.evaluate, "Ada's", lambda shown: shown == [f"{ada.name}: The key is under the pot"])
    back(phone, ada.name)
    has_settings(phone, jonas.name, ["isMuted", "isArchived"])


@pytest.mark.slow
def test_everybody_sees_the_pins_and_only_admins_pin_where_only_they_write(world):
    mira, jonas = world.pair()
    mira.tell(jonas, "Soup at eight")
    choose(jonas, "Soup at eight", "Pin")
    for tab in mira, jonas:
        tab.see(".pins", "Soup at eight")
    mira.click("#unpin")
    mira.click("dialog button", "Unpin")
    jonas.see_no(".pins")

    group = mira.make_group("Coop", jonas)
    jonas.open_chat(group)
    for text in "Feed at six", "Water daily", "Shut the door":
        mira.tell(jonas, text)
        choose(mira, text, "Pin")
        # A pin counts when it is sent.
        mira.see(".pins", text)
    mira.tell(jonas, "Count the hens")
    choose(mira, "Count the hens", "Pin")
    mira.see("dialog", "Feed at six")
    review(mira, "replace-pin")
    mira.push("Replace it")
    for text in "Count the hens", "Shut the door", "Water daily":
        jonas.click("#pinned", text)
        jonas.see(".msg.found", text)
    review(jonas, "pins", lambda tab: tab.see(".pins"))
    mira.go(f"chat/{group}/details")
    mira.click("#row-Only-admins-write")
    jonas.see(".barrier", "Only admins")
    jonas.see_no("#unpin")
    jonas.see(".msg", "Feed at six").focus()
    jonas.press("Enter")
    jonas.see(".menu button", "Star")
    same(jonas.page.get_by_role("menuitem", name="Pin", exact=True).count(), 0)
    jonas.press("Escape")
    mira.open_chat(group)
    choose(mira, "Count the hens", "Delete")
    mira.push("For everyone")
    for tab in mira, jonas:
        tab.see(".pins", "1/2")
    choose(mira, "Feed at six", "Pin")
    jonas.see(".pins", "Feed at six")


@pytest.mark.slow
def test_stars_pins_settings_and_deletions_survive_a_new_phone_and_a_recovery(world):
    old, jonas = world.person("mira"), world.person("jonas")
    group = old.make_group("Coop", jonas)
    jonas.open_chat(group)
    for text in "The code is 1471", "Feed at six", "Buy cheap watches":
        jonas.tell(old, text)
        choose(old, text, "Star")
        old.see(".msg:has(.starred)", text)
    choose(old, "Feed at six", "Pin")
    old.see(".pins", "Feed at six")
    choose(old, "Buy cheap watches", "Delete")
    old.push("For everyone")
    old.see(".msg", DELETED)
    switch(old, group, "Muted", ["isMuted"])
    old.go("")
    # More than a chat draws at first.
    years.fill(old, [group], 150, 0)
    jonas.see(".pins")
    jonas.see_no(".starred")

    def check(tab, *stars):
        has_settings(tab, group, ["isMuted"])
        show_starred(tab)
        until("the stars", lambda: tab.find(".stars .last").all_text_contents() == list(stars))
        tab.click("dialog a", "The code is 1471")
        tab.see(".msg.found:has(.starred)", "The code is 1471")
        tab.see(".pins", "Feed at six")
        tab.see(".msg", DELETED)

    new = years.link(old, world.visit(old.name))
    check(new, "Feed at six", "The code is 1471")
    review(new, "starred", show_starred)
    new.find(".stars li", "Feed at six").get_by_role("button").click()
    new.press("Escape")
    check(old, "The code is 1471")

    code = years.make_code(new)
    for tab in old, new:
        away(tab)
    found = world.visit(old.name).log_in()
    years.type_code_after_login(found, code)
    found.see("dialog", "messages are back")
    found.press("Escape")
    check(found, "The code is 1471")
