"""A tour of every screen, for the test of accessibility and for the screenshots."""

from . import films

# The key in a slot has 32 bytes. With another one, the message cannot be read.
WRONG_KEY = "(bytes) => bytes.length === 32 ? new Uint8Array(32) : bytes"
# The headless shell has denied notifications from the start, so the page would not offer them.
MAY_ASK = "Object.defineProperty(Notification, 'permission', { value: 'default' })"


def tour(world):
    """Yields each screen's name, as in the prototype, and the tab that shows it."""
    mira = world.visit(world.new_name("mira"), has_worker=True, script=world.is_short and MAY_ASK)
    mira.see("#name")
    yield "create", mira
    mira.log_in().see("[role=alert]", "not right")
    yield "wrong", mira
    mira.click(".tabs a", "Create account")
    mira.sign_up()
    yield "empty", mira
    jonas, ada = world.person("jonas"), world.person("ada")
    for person, name in (mira, "Mira Holm"), (jonas, "Jonas Feld"), (ada, "Ada Okafor"):
        person.api("PATCH", "me", {"displayName": name})
    yield from chats(world, mira, jonas, ada)
    yield from settings(world, mira)
    yield from trouble(world, mira, jonas, ada)


def chats(world, mira, jonas, ada):
    for title, text in ("Book circle", "Chapter nine by Thursday?"), ("Allotment 14", "The water is back on"):
        ada.make_group(title, mira)
        ada.say(text)
    ada.open_chat(mira.name)
    ada.say("The key is under the blue pot")
    group = ada.make_group("Sunday table", mira, jonas)
    jonas.open_chat(group)
    ada.say("Who is in for Sunday? I count five, or seven with the twins.")
    ada.tell(jonas, "I bring the cheese that frightens Jonas.")
    jonas.tell(ada, "It did not frighten me. It looked at me.")
    jonas.open_chat(mira.name)
    jonas.say("Are you back on Friday? The hens have started again.")
    jonas.attach(world.photo())
    jonas.say("Five this morning. One is blue!")
    mira.see(".row", "One is blue")
    mira.page.reload()
    mira.see(".card")
    yield "notify", mira
    mira.push("Not now")
    mira.see_no(".card")
    yield "chats", mira

    mira.open_chat(jonas.name)
    mira.see(".perch.new")
    yield "unread", mira
    mira.choose("❤️")
    mira.tell(jonas, "Blue! That must be Wilma. I am home by eight.")
    jonas.choose("Reply")
    jonas.tell(mira, "Then the soup goes on at half past seven.")
    mira.go("")
    mira.open_chat(jonas.name)
    mira.until("document.querySelector('.photo img')?.naturalWidth === 800")
    yield "chat", mira
    mira.open_menu()
    yield "menu", mira
    mira.click(".menu button", "Delete")
    yield "delete", mira
    mira.push("Keep it")
    mira.choose("Select")
    mira.click(".msg", "Five this morning")
    yield "choosing", mira
    mira.press("Escape")
    mira.page.click(".msg:has(.eggs)", button="right")
    mira.click(".menu button", "Who has reacted")
    yield "reactions", mira
    mira.press("Escape")
    # A narrow head hides this button.
    mira.page.dispatch_event(".room > .bar .roomy", "click")
    mira.see(".grid img")
    yield "grid", mira
    mira.press("Escape")
    mira.choose("Reply")
    mira.push("Emoji")
    yield "emoji", mira
    mira.page.press("#write", "Escape")
    mira.attach(world.photo())
    mira.attach({"name": "Gutter plan.pdf", "mimeType": "application/pdf", "buffer": bytes(212_000)})
    yield "attach", mira
    mira.push("Remove eggs.jpg")
    mira.attach(films.padded(world.folder, "upright.mp4", 5_000_000))
    mira.see(".shrinker")
    yield "attach-video", mira
    mira.push("Remove upright.mp4")
    mira.tell(jonas, "نلتقي غدًا في المحطة إذن")
    mira.click(".photo button")
    mira.see(".viewer img")
    yield "photo", mira
    mira.press("Escape")
    mira.click(".room h1 a")
    mira.see(".side")
    yield "contact", mira
    mira.click(".side button", "Safety number")
    mira.see(".qr")
    yield "safety", mira
    mira.push("They are the same")

    for person in jonas, mira:
        person.open_chat(group)
    mira.say("Six chairs and a crate. Who has a bench?")
    mira.see(".seen", "Read by 2")
    yield "group", mira
    for item in "Star", "Pin":
        mira.choose(item)
    mira.see(".pins", "Six chairs")
    yield "pinned", mira
    mira.go("settings")
    mira.push("Starred messages")
    mira.see("dialog li")
    yield "starred", mira
    mira.click("dialog a")
    mira.click(".seen")
    mira.see("dialog li")
    yield "readers", mira
    mira.press("Escape")
    mira.click(".room h1 a")
    mira.see(".side", "3 members")
    yield "group-info", mira
    ada.go(f"chat/{group}/details")
    ada.push("Add people")
    yield "add-people", ada
    ada.press("Escape")
    ada.see_no("dialog")
    ada.open_chat(group)
    for name, path in ("new-chat", "new"), ("new-group", "new-group"):
        mira.go(path)
        yield name, mira
    mira.go("search")
    for name, text, result in ("search", "blue", "mark"), ("search-none", "fox", ".list .none"):
        mira.page.fill(".find input", text)
        mira.see(result)
        yield name, mira
    mira.wait_for_worker()
    mira.go("")
    mira.page.evaluate("fetch('/share', { method: 'POST', body: new URLSearchParams({ text: 'Seed swap' }) })")
    mira.page.reload()
    mira.see(".targets")
    yield "share-to", mira
    mira.press("Escape")


def settings(world, mira):
    for page in "", "profile", "privacy", "notifications", "storage", "blocked":
        mira.go(f"settings/{page}".rstrip("/"))
        mira.see(".page .set")
        yield page or "settings", mira
    mira.go("settings/link")
    mira.see(".page .qr")
    yield "own-link", mira
    mira.click(".list button", "Log out")
    yield "log-out", mira
    mira.push("Stay")
    phone = world.visit(mira.name, user_agent="Android Firefox").log_in()
    code = " ".join(phone.see(".digits").inner_text().split())
    yield "link-this", phone
    mira.go("settings/devices")
    mira.push("Add a device")
    mira.page.fill("#code", code)
    yield "link", mira
    mira.push("Add this device")
    phone.see(".app")
    mira.see_no("h2", "wait to be added")
    yield "devices", mira
    mira.click(".page button", "Remove")
    mira.enter_password()
    phone.see("h1", "logged out")
    yield "removed", phone
    phone.push("Delete the chats")
    phone.push("Delete")
    phone.see("h1", "Welcome back")
    phone.page.evaluate("localStorage.setItem('roost user', 'mira')")
    phone.page.reload()
    phone.see("h1", "cleared")
    yield "evicted", phone
    phone.page.goto(phone.url.replace("127.0.0.1", "hollybank.example"))
    phone.see("h1", "Roost needs HTTPS")
    yield "insecure", phone
    phone.page.close()


def trouble(world, mira, jonas, ada):
    found = world.visit(jonas.name).log_in()
    found.push("I have no other device")
    yield "recover", found
    found.enter_password()
    for person, other in (found, mira), (mira, found):
        person.open_chat(other.name)
    found.say("My phone fell into the pond.")
    mira.see(".ask")
    yield "identity", mira

    mira.open_chat(ada.name)
    ada.open_chat(mira.name)
    mira.tell(ada, "Found it, thank you")
    with ada.tampering(WRONG_KEY):
        ada.say("Mind the cat")
        mira.see(".msg", "Waiting for this message")
    yield "waiting", mira

    mira.api("PATCH", "me", {"privacy": {"firstMessages": "contacts"}})
    karin = world.person("k.weller")
    karin.open_chat(mira.name)
    karin.say("Hello, this is Karin from the seed library. Your beans have come.")
    mira.click(".row", "Wants to write to you")
    mira.see(".msg", "beans")
    yield "request", mira

    mira.open_chat(ada.name)
    world.nodes[0].kill()
    mira.say("Shall I water the tomatoes?")
    mira.attach(world.photo())
    mira.say("")
    mira.see(".banner")
    yield "offline", mira
