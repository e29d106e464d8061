"""What must work in every engine. These scenarios run in Chromium and in WebKit: see plain.py for their means."""

import pytest

from harness import build

from . import photos, years
from .accounts import Account
from .world import same

NODES = 3
SHOWS_PHOTO = "document.querySelector('.photo img')?.naturalWidth === 80"
PHOTO_STATE = """() => {
    const all = (selector) => [...document.querySelectorAll(selector)];
    return {
        problems: all(".problem, .note, .banner").map((part) => part.textContent).filter(Boolean),
        images: all(".photo img").map(({ src, complete, naturalWidth }) => [src.slice(0, 5), complete, naturalWidth]),
        messages: all(".msg").map((part) => part.textContent),
    };
}"""


def see_photo(tab, whose):
    try:
        tab.until(SHOWS_PHOTO)
    except AssertionError as error:
        raise AssertionError(f"no photo on {whose}: {tab.page.evaluate(PHOTO_STATE)}") from error


@pytest.mark.long
def test_sign_up_and_reload(world):
    mira, jonas = world.person("mira"), world.person("jonas", node=-1)
    # The first message needs the device's own keys, which then come from the database.
    for person, other in (mira, jonas), (jonas, mira):
        person.page.reload()
        person.open_chat(other.name)
    mira.tell(jonas, "Before")
    jonas.page.reload()
    jonas.tell(mira, "After")
    jonas.tick("After", "Delivered", "Read")
    for person in mira, jonas:
        same(person.texts(), ["Before", "After"])

    height = "document.querySelector('#write').offsetHeight"
    one_line = mira.page.evaluate(height)
    mira.page.fill("#write", "One\nTwo\nThree")
    mira.until(f"{height} > {one_line}")
    # As Safari reports the Enter that confirms Chinese or Japanese input.
    same(mira.page.evaluate("""() => {
        const field = document.querySelector("#write");
        const event = new KeyboardEvent("keydown", { key: "Enter", cancelable: true });
        field.dispatchEvent(Object.defineProperty(event, "keyCode", { value: 229 }));
        return field.value;
    }"""), "One\nTwo\nThree")
    mira.tell(jonas, "One line")
    mira.until(f"{height} === {one_line}")


@pytest.mark.long
def test_a_photo_and_a_second_device(world):
    mira, jonas = world.pair()
    photo = photos.take(world.folder, "hen.jpg")
    mira.attach(photo)
    mira.go("")
    mira.see(".row", "Draft: 1 file")
    mira.page.reload()
    mira.open_chat(jonas.name)
    mira.see(".tray li")
    mira.tell(jonas, "This is Wilma")
    see_photo(jonas, "the reader's page")
    photos.check_cleaned(photos.newest_file(jonas), photo)

    second = world.visit(mira.name).log_in()
    second.see(".digits")
    # The code must outlast a visit to another app, during which a phone may end the page.
    code = second.page.evaluate("document.querySelector('.digits').innerText")
    second.page.reload()
    mira.add_device("".join(code.split()))
    second.see(".row", "This is Wilma")
    second.open_chat(jonas.name)
    second.see(".msg", "This is Wilma")
    see_photo(second, "the second device")
    second.page.reload()
    second.tell(jonas, "From the second")
    mira.open_chat(jonas.name)
    mira.see(".msg", "From the second")
    jonas.tell(second, "To both")
    mira.see(".msg", "To both")
    mira.see_no(".tray li")
    same(mira.texts(), ["This is Wilma", "From the second", "To both"])


def test_random_bytes_that_begin_with_zero_give_keys(world):
    same(world.visit("nobody").page.evaluate("""async () => {
        const keys = await import("/encryption/primitives.js");
        const secret = (first) => Uint8Array.from({ length: 32 }, (_, i) => (i === 0 ? first : i));
        // X25519 ignores the lowest three bits.
        const [one, other] = await Promise.all([0, 6].map((first) => keys.agreementPublic(secret(first))));
        const draws = [0, 0, 9];
        const seed = keys.signingSecret({ bytes: () => secret(draws.shift()) });
        return [`${one}` === `${other}`, (await keys.signingPublic(seed)).length];
    }"""), [True, 32])


def test_a_change_of_phones_and_a_recovery_keep_every_message_and_file(world):
    old, jonas = world.person("mira"), Account(world, "jonas")
    messages, files = (600, 3) if build.IS_LONG else (40, 2)
    years.fill(old, [jonas.name], messages, files, part=300)
    years.rest(old)
    history = years.summary(old)
    same(history[:2], [messages, files])
    years.expire(world, old)

    new = years.link(old, world.visit(old.name))
    new.see(".card", "All your chats have arrived")
    old.see(".card", f"Messages: {messages}. Files: {files}.")
    years.log_out(old, "has confirmed that it has them all")
    years.check_kept(new, history)

    years.expire(world, new)
    code = years.make_code(new)
    new.page.goto("about:blank")
    third = world.visit(old.name).log_in()
    years.type_code_after_login(third, code)
    third.see("dialog", f"{messages} messages are back")
    third.see(".app")
    years.rest(third)
    years.check_kept(third, history)
