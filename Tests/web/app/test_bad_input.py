"""What must do no harm. Deleted storage and tabs that open at once are in test_devices.py."""

import random

import pytest

from .world import nodes, same

MARKUP = "\"><img src=x onerror=alert(1)><u>&amp;"
# Changes the type in a payload, as a newer client would write it.
NEWER_TYPE = """(bytes) => Uint8Array.from(
    String.fromCharCode(...bytes).replace('"type":"text"', '"type":"poll"'), (letter) => letter.charCodeAt(0))"""


def test_markup_in_every_field(world):
    mira, jonas = world.person("mira"), world.person("jonas")

    def is_text(tab, selector):
        tab.see(selector, MARKUP)
        same(tab.page.locator("u, [onerror], [href^=javascript]").count(), 0)

    mira.go("settings/profile")
    for field in "Mobile", "E-mail", "Name":
        mira.press("Escape")
        mira.click(f"#row-{field}")
        mira.page.fill("dialog[open] input", MARKUP)
        mira.press("Enter")
    is_text(mira, "#row-Name")
    mira.api("PATCH", f"devices/{mira.api('GET', 'devices')['devices'][0]['device']}", {"name": MARKUP})
    mira.add_device(MARKUP)
    mira.see("dialog [role=alert]", "20 characters")
    mira.press("Escape")
    is_text(mira, ".page .hint")
    mira.go("new")
    mira.page.fill(".find input", MARKUP)
    mira.press("Enter")
    mira.see(".list [role=alert]")

    mira.make_group(MARKUP, jonas)
    mira.find(".log").evaluate("""(log, text) => {
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([text], text, { type: "text/html" }));
        const drag = { dataTransfer, bubbles: true };
        for (const type of ["dragover", "drop"]) log.dispatchEvent(new DragEvent(type, drag));
    }""", MARKUP)
    is_text(mira, ".tray")
    mira.say(f"{MARKUP} javascript:alert(1) https://a.example/{MARKUP}")
    jonas.click(".row", MARKUP)
    for place in ".room h1", ".who", ".file", ".bubble > p", ".list .last":
        is_text(jonas, place)
    jonas.choose("Reply")
    is_text(jonas, ".above")
    jonas.say("Nice try")
    is_text(mira, ".quote")
    jonas.go("search")
    jonas.page.fill(".find input", MARKUP)
    is_text(jonas, "mark")


@pytest.mark.slow
def test_a_pasted_table_stays_text_and_a_name_can_be_digits(world):
    mira = world.person("mira")
    name = str(random.randrange(10**11, 10**12))
    nodes.register(world.nodes[0], name)
    mira.click("a[href='#/new']")
    mira.page.fill(".find input", name)
    mira.press("Enter")
    paste = """(field, text) => {
        const clipboardData = new DataTransfer();
        clipboardData.setData("text/plain", text);
        clipboardData.setData("text/html", "<p></p>");
        clipboardData.items.add(new File(["1"], "image.png", { type: "image/png" }));
        return field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, cancelable: true }));
    }"""
    texts = "Eggs\t12", "12:30", "https://hens.example/image.png", ""
    same([mira.find("#write").evaluate(paste, text) for text in texts], [True, True, False, False])


@pytest.mark.slow
def test_paste_of_10_mb_and_unknown_type(world):
    mira, jonas = world.pair()
    mira.find("#write").evaluate("""(field) => {
        const clipboardData = new DataTransfer();
        clipboardData.setData("text/plain", "0123456789".repeat(1e6));
        field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, cancelable: true }));
    }""")
    mira.see(".tray", "10 MB")
    mira.push("Remove Pasted text.txt")
    mira.say("long " * 12_000)
    mira.see(".composer [role=alert]", "too long")

    with mira.tampering(NEWER_TYPE):
        mira.say("Soup or salad?")
        jonas.see(".msg", "from a newer app")
    mira.tell(jonas, "Life goes on")


def test_clocks_that_are_a_day_off(world):
    mira, jonas = (
        world.person(name, script=f"{{ const {{ now }} = Date; Date.now = () => now() + {days} * 864e5 }}")
        for name, days in [("mira", 1), ("jonas", -1)])
    mira.open_chat(jonas.name)
    jonas.open_chat(mira.name)
    for writer, reader in (mira, jonas), (jonas, mira):
        writer.tell(reader, f"A tpyo of {writer.name}")
        writer.choose("Edit")
        writer.tell(reader, f"A typo of {writer.name}")
        same(writer.find(".perch time").last.inner_text(), "Today")
