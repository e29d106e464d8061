"""A chat that is too long to draw at once."""

import pytest

from .world import Terminal, same

COUNT = 620
NUMBERS = """[...document.querySelectorAll(".log .msg")]
    .flatMap(({ textContent }) => /Egg (\\d+)!/.exec(textContent)?.[1] ?? []).map(Number)"""


def drawn(tab):
    numbers = tab.page.evaluate(NUMBERS)
    same(numbers, list(range(numbers[0], numbers[-1] + 1)))
    return numbers[0], numbers[-1]


def is_in_sight(tab, number):
    tab.until(f"""[...document.querySelectorAll(".log .msg")].some((message) => {{
        const {{ top, bottom }} = message.getBoundingClientRect();
        return message.textContent.includes("Egg {number}!") && top >= 0 && bottom <= innerHeight;
    }})""")


def scroll(tab, to, number):
    tab.until(f"(document.querySelector('.log').scrollTop = {to}, {NUMBERS}.includes({number}))")


@pytest.mark.slow
def test_a_chat_opens_at_the_first_unread_message_and_at_any_result(world):
    mira = world.person("mira")
    bob = Terminal(world, world.new_name("bob"), "--register", "--to", mira.name)
    bob.see("connected to")
    for number in range(1, COUNT + 1):
        bob.say(f"Egg {number}!")
    for count in range(100, COUNT, 100):
        mira.until(f"/Unread: (\\d+)/.exec(document.querySelector('.row.new')?.textContent)?.[1] >= {count}")
    mira.click(".row.new", f"Unread: {COUNT}")
    mira.see("#new", f"{COUNT} new")
    is_in_sight(mira, 1)
    assert drawn(mira)[1] < 200
    mira.until("/Unread: (5[5-9]|6[01])\\d/.test(document.querySelector('.row.new')?.textContent)")

    scroll(mira, 1e6, COUNT)
    assert drawn(mira)[0] > 1
    scroll(mira, 0, 1)
    assert drawn(mira)[1] < COUNT
    bob.say("Late")
    mira.see(".jump .count", "1")
    mira.say("Thanks")
    mira.tick("Thanks", "Delivered", "Read")
    is_in_sight(mira, COUNT)
    mira.see_no(".row.new")

    mira.go("search")
    mira.page.fill(".find input", "Egg 111!")
    mira.click("[role=search] .row", "Egg 111!")
    is_in_sight(mira, 111)
    assert drawn(mira)[1] < 300
    mira.click(".jump")
    is_in_sight(mira, COUNT)


def test_a_chat_that_nobody_looks_at_keeps_its_first_unread_message_in_sight(world):
    mira = world.person("mira")
    bob = Terminal(world, world.new_name("bob"), "--register", "--to", mira.name)
    bob.see("connected to")
    bob.say("Hello")
    mira.click(".row.new", "Hello")
    mira.see_no(".row.new")
    mira.page.evaluate("void (document.hasFocus = () => false)")
    for number in range(1, 61):
        bob.say(f"Egg {number}!")
    mira.see(".row.new", "Unread: 60")
    mira.page.evaluate("delete document.hasFocus, dispatchEvent(new Event('focus'))")
    mira.until("/Unread: [2-5]\\d/.test(document.querySelector('.row.new')?.textContent)")
    is_in_sight(mira, 1)
