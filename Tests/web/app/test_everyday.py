"""Forwarding, polls, mentions, settings of groups, and chats that are archived, deleted or closed."""

import pytest

from .review import review
from .world import Terminal, same


def showing(path, selector, *buttons):
    """Opens a screen for `review`."""
    def show(tab):
        tab.go(path)
        for label in buttons:
            tab.push(label)
        tab.see(selector)
    return show


def from_menu(icon):
    def show(tab):
        tab.see(".msg")
        tab.open_menu()
        tab.click(f".menu button:has([href='#i-{icon}'])")
        tab.see("dialog")
    return show


def test_polls_mentions_and_forwarding(world):
    mira, jonas = world.pair()
    jonas.api("PATCH", "me", {"displayName": "Dr. Jonas Feld"})
    jonas.page.reload()
    mira.tell(jonas, "Hello")
    mira.go("")
    mira.open_chat(jonas.name)
    mira.see(".event", "Only you and Dr. Jonas Feld")
    group = mira.make_group("Sunday table", jonas)
    mira.see(".room h1", "Dr. Jonas Feld")
    mira.page.fill("#write", "*Look*, @fel")
    mira.see("[role=option]", jonas.name)
    review(mira, "mention", lambda tab: (tab.page.fill("#write", "*Look*, @fel"), tab.see("[role=option]")))
    mira.press("Enter", "Enter")
    jonas.see("[aria-label='Mentions you']")
    jonas.open_chat(group)
    jonas.see(".bubble:has(strong) .mention.me", "@Dr. Jonas Feld")
    jonas.say("```\nif hungry:\n    cook(<b>)\n```")
    same(mira.see("code").inner_text(), "if hungry:\n    cook(<b>)")

    review(mira, "reaction", from_menu("plus"))
    mira.page.fill("#reaction", "no")
    mira.push("React")
    mira.page.fill("#reaction", "👩🏽‍🚀")
    mira.push("React")
    jonas.see(".eggs", "👩🏽‍🚀")

    review(mira, "new-poll", showing(f"chat/{group}", "#question", "New poll"))
    for field, text in ("question", "What to cook?"), ("option-0", "Soup"), ("option-1", "Pie"), ("option-2", "Rice"):
        mira.page.fill(f"#{field}", text)
    mira.push("Send the poll")
    for option in "Soup", "Pie":
        jonas.click("[data-vote]", option)
        mira.see(f"[data-vote]:has-text('{option}')", "Dr. Jonas Feld")
    mira.click("[data-vote]", "Pie")
    jonas.see(".poll", "2 votes")
    same(jonas.find("[data-vote] b").all_text_contents(), ["0", "2", "0"])
    review(jonas, "poll", showing(f"chat/{group}", ".poll"))

    jonas.attach({"name": "recipe.txt", "mimeType": "text/plain", "buffer": b"six eggs"})
    jonas.say("")
    mira.see(".file")
    review(mira, "forward", from_menu("forward"))
    mira.push("Forward")
    mira.see("[role=alert]", "Choose")
    mira.click(".targets .row", "Jonas")
    mira.push("Forward")
    mira.see_no("dialog")
    jonas.choose("Delete")
    jonas.push("For everyone")
    jonas.open_chat(mira.name)
    jonas.see(".forwarded")
    with jonas.page.expect_download() as saved:
        jonas.push("Save recipe.txt")
    same(saved.value.path().read_text(), "six eggs")

    review(mira, "export", showing(f"chat/{group}/details", "dialog", "Export chat"))
    with mira.page.expect_download() as saved:
        mira.push("Save as text")
    same(saved.value.suggested_filename, "Roost Sunday table.txt")
    assert "] Dr. Jonas Feld: ```\n  | if hungry:\n  |     cook(<b>)" in saved.value.path().read_text()


@pytest.mark.slow
def test_a_chat_is_archived_erased_and_closed(world):
    mira, jonas = world.pair()
    chat = f"chat/{jonas.name}"
    jonas.tell(mira, "First")
    mira.go(f"{chat}/details")
    mira.click(".side label", "Archived")
    mira.see_no(".list .row", "First")
    review(mira, "archive", showing("archived", ".list li .row"))
    mira.open_chat(jonas.name)
    jonas.say("Second")
    mira.see(".list:has(h1:text-is('Chats')) .row", "Second")

    mira.go(f"{chat}/details")
    mira.push("Export chat")
    mira.page.go_back()
    mira.see_no("dialog")
    mira.push("Export chat")
    mira.push("Not now")
    mira.page.go_back()
    mira.see_no(".side")

    jonas.go(f"chat/{mira.name}/details")
    jonas.push("Erase this chat for both")
    jonas.push("Erase it")
    jonas.see_no(".msg[data-key]")
    review(mira, "erase", showing(chat, "[data-answer]"))
    mira.push("Keep my copy")
    mira.see_no("[data-answer]")
    same(mira.texts(), ["First", "Second"])

    mira.go(f"{chat}/details")
    mira.push(f"Block {jonas.name}")
    mira.push("Block")
    mira.see(".side .row", "Unblock")
    review(mira, "blocked", showing(chat, ".barrier"))
    mira.push("Unblock")
    mira.tell(jonas, "Sorry")

    home = "document.querySelector('.app').home"
    mira.page.evaluate(f"{home}.setBlocked('{jonas.name}', true)")
    mira.go("settings/blocked")
    mira.push(f"Unblock {jonas.name}")
    mira.see(".page", "You have blocked nobody.")
    # Opening the chat would ask the server again.
    same(mira.page.evaluate(f"{home}.barrierOf('{jonas.name}')"), "")
    mira.go(chat)

    jonas.page.evaluate("""async () => (await import("/screens/settings/account-deletion.js"))
        .deleteAccount(document.querySelector(".app").home, "correct horse")""")
    mira.page.reload()
    mira.see(".barrier", "This account was deleted")
    mira.push("Delete for me")
    mira.push("Delete the chat")
    mira.see(".none", "Nobody here yet")


@pytest.mark.slow
def test_a_waiting_message_is_taken_back(world):
    # The page's connections go to a path that the node refuses.
    away = """window.WebSocket = class extends WebSocket {
        constructor(url, ...more) { super(sessionStorage.away ? new URL("/none", url) : url, ...more) } }"""
    mira, jonas = world.pair(script=away)
    mira.page.evaluate("sessionStorage.away = 1")
    mira.page.reload()
    mira.say("Never mind")
    mira.see(".msg", "Never mind").click(button="right")
    mira.click(".menu button", "Do not send")
    mira.see_no(".msg")
    mira.page.evaluate("delete sessionStorage.away, dispatchEvent(new Event('online'))")
    mira.tell(jonas, "Hello")
    same(jonas.texts(), ["Hello"])


def refusal(tab, *request):
    return tab.page.evaluate(
        "(request) => document.querySelector('.app').home.api.request(...request).catch(({ code }) => code)", request)


@pytest.mark.slow
def test_a_group_in_which_only_admins_write(world):
    tom = Terminal(world, world.new_name("tom"), "--register")
    mira = world.person("mira")
    tom.see("connected to")
    group = mira.make_group("School news", tom)
    details = f"chat/{group}/details"
    review(mira, "describe", showing(details, "dialog", "Edit the description"))
    mira.page.fill("#description", "Dates for class 4b.\nAsk *Mira* first.")
    mira.push("Save")
    mira.click(".side label", "Only admins write")
    mira.see(".event", "You let only admins write")
    mira.push("Make a link")
    link = mira.see(".link").text_content()
    mira.page.reload()
    mira.see(".link", link)
    review(mira, "group-settings", showing(details, ".about"))

    guest = world.visit("guest", url=link)
    guest.see("[role=status]", "invited to the group “School news”")
    review(guest, "invited", lambda tab: tab.see("[role=status]", "School news"))
    jonas = world.person("jonas")
    jonas.go(link.split("#/")[1])
    jonas.see("dialog", "Dates for class 4b")
    jonas.push("Stay out")
    review(jonas, "join", showing(link.split("#/")[1], "dialog .about"))
    jonas.push("Come in")
    jonas.see(".barrier", "Only admins")
    same(refusal(jonas, "PATCH", f"groups/{group}", {"adminsOnly": False}), "NOT_AN_ADMIN")
    same(refusal(jonas, "POST", f"groups/{group}/preview", {"secret": "wrong"}), "BAD_LINK")
    for description in "é" * 1025, "\x1b[2J":
        same(refusal(mira, "PATCH", f"groups/{group}", {"description": description}), "BAD_REQUEST")

    tom.say(f"/to {group}\n/describe\nMay I?")
    tom.see("Dates for class 4b")
    tom.see("only admins can write in this group")
    mira.say("📊 Trip?\n1️⃣ Zoo\n2️⃣ Farm")
    tom.see("Trip? 1. Zoo (0) | 2. Farm (0)")
    tom.say("/vote 2")
    jonas.click("[data-vote]", "Farm")
    tom.see("2. Farm (2)")
    client = "document.querySelector('.app').home.client"
    send = f"(to) => {client}.send({{ to, body: {{ text: 'Psst' }} }}).catch((error) => error.code)"
    same(jonas.page.evaluate(send, group), "NOT_AN_ADMIN")
    # As a client of an earlier release does.
    for content in {"type": "lifetime", "lifetimeS": 5}, {"type": "text", "text": "Psst"}:
        jonas.page.evaluate(f"([to, content]) => {client}.signal(to, content)", [group, content])
    assert "not an admin" in tom.see("Psst")
    mira.see(".event", "wrote although only admins may")
    same(mira.texts(), [])
    mira.see_no(".event", "disappear")
    mira.push("Show it")
    mira.see(".msg", "Psst")

    mira.api("PUT", f"groups/{group}/admins/{tom.name}")
    tom.say("/poll Lunch? | Yes | No\n/admins-only off")
    jonas.see(".poll", "Lunch?")
    jonas.tell(mira, "At last")
    tom.say("/link")
    mira.see_no(".link")
    tom.say(f"/remove {jonas.name}")
    jonas.see(".barrier", "no longer in this group. Your messages with one tick may not reach")
    review(jonas, "left", showing(details, ".side .hero"))
    jonas.see_no(".side .row", "Leave the group")
    jonas.push("Delete for me")
    jonas.push("Delete the chat")
    jonas.see(".none", "Nobody here yet")
