"""What authors and readers see when a message does not arrive."""

import pytest

from .world import Tab, Terminal, same


def test_lost_phone(world):
    mira, jonas = world.pair()
    group = mira.make_group("Sunday table", jonas)
    mira.say("Who is in?")
    mira.tick("Who is in?", "Delivered", "Read")
    jonas.page.close()
    mira.say("Bring bread")
    mira.tick("Bring bread", "Sent")
    mira.open_chat(jonas.name)
    mira.say("Are you there?")
    mira.tick("Are you there?", "Sent")
    mira.page.evaluate("""() => new MutationObserver(() => {
        window.wasTicked ||= [...document.querySelectorAll(".mine:has([aria-label=Delivered], [aria-label=Read])")]
            .some((message) => message.textContent.includes("Are you there?"));
    }).observe(document, { childList: true, subtree: true, attributes: true })""")

    phone = world.visit(jonas.name, node=-1).log_in()
    phone.push("I have no other device")
    phone.enter_password()
    phone.see(".app")
    phone.open_chat(mira.name)
    phone.see(".msg .gone")
    mira.tick("Are you there?", "Not delivered")
    mira.see(".seen", "has a new identity")
    assert not mira.page.evaluate("window.wasTicked")
    mira.push("Send again")
    phone.see(".msg", "Are you there?")
    mira.tick("Are you there?", "Read")
    mira.see_no("[data-again]")
    same(mira.texts().count("Are you there?"), 1)

    for person in mira, phone:
        person.open_chat(group)
    phone.see(".msg .gone")
    mira.see(".event", "new identity")
    mira.tick("Bring bread", "Not delivered")


@pytest.mark.slow
def test_a_group_message_expires_for_members(world):
    mira, jonas = world.pair()
    jonas.api("PATCH", "me", {"privacy": {"presence": "nobody"}})
    bob = Terminal(world, world.new_name("bob"), "--register", "--to", mira.name)
    bob.see("connected to")
    group = mira.make_group("Sunday table", jonas, bob)
    jonas.open_chat(group)
    mira.tell(jonas, "Who is in?")
    bob.see("Who is in?")
    context = jonas.page.context
    jonas.page.close()
    bob.say(f"/to {group}\n/disappear 3s")
    mira.see(".event", "disappear after")
    bob.process.kill()
    mira.say("Bring bread")
    mira.see(".seen", f"It disappeared before {bob.name} had it")

    back = Tab(context, jonas.name, jonas.url)
    back.open_chat(group)
    mira.see(".seen", f"It disappeared before {bob.name} and {jonas.name} had it")


@pytest.mark.slow
def test_late_member_gets_the_lifetime(world):
    mira, jonas = world.pair()
    group = mira.make_group("Sunday table", jonas)
    ada = world.person("ada")
    mira.click(".room h1 a")
    mira.page.select_option(".side select", label="1 hour")
    mira.push("Make a link")
    ada.go(mira.see(".side .link").inner_text().split("#/")[1])
    ada.push("Come in")
    ada.see(".event", "disappear after 1 hour")
    ada.say("Gone soon")
    jonas.open_chat(group)
    jonas.see(".msg:has(use[href='#i-timer'])", "Gone soon")
