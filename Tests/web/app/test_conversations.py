"""Everyday use."""

import os
import pathlib
import re
import subprocess

from .world import PHONE, Terminal, nodes, same

NODES = 3


def test_register_and_talk(world):
    mira, jonas = world.person("mira"), world.person("jonas", node=1, **PHONE)
    mira.click("a[href='#/new']")
    mira.page.fill(".find input", jonas.name)
    mira.press("Enter")
    mira.page.fill("#write", "Are you back on Friday?")
    mira.press("Enter")
    mira.tick("Friday", "Delivered")
    jonas.click(".row.new", "Unread: 1")
    mira.tick("Friday", "Read")
    same(jonas.page.title(), "Roost")
    with mira.glimpsing(".room .last", "is writing"), mira.glimpsing(".bubble.typing"):
        jonas.page.fill("#write", "Yes")
    jonas.say("At eight: https://trains.example/fri-1812.")
    mira.see(".msg a[href='https://trains.example/fri-1812']")
    mira.see(".room .last", "online")

    mira.choose("Reply")
    mira.tell(jonas, "With both hens")
    jonas.see(".quote", "At eight")
    jonas.click(".bubble > p", "both hens")
    jonas.click(".menu button", "❤️")
    mira.see(".eggs button", "❤️")
    mira.page.press("#write", "ArrowUp")
    mira.see(".above", "Edit message")
    mira.tell(jonas, "With Wilma")
    jonas.see(".meta", "Edited")
    mira.choose("Delete")
    mira.push("For everyone")
    jonas.see(".gone", "deleted this message")
    jonas.see_no(".bubble", "Wilma")
    mira.choose("Delete")
    mira.push("For everyone")
    mira.see_no("dialog")

    mira.go(f"chat/{jonas.name}/details")
    mira.page.select_option(".side select", label="1 hour")
    for person in jonas, mira:
        person.see(".event", "disappear after 1 hour")
    mira.say("Gone soon")
    jonas.see(".msg:has(use[href='#i-timer'])", "Gone soon")
    mira.press("Control+k")
    mira.page.fill(".find input", "friday")
    mira.click("mark", "Friday")
    mira.see(".msg:focus", "Friday")


def test_group(world):
    mira, jonas = world.pair()
    ada = world.person("ada", node=1)
    mira.tell(jonas, "I make a group")
    group = mira.make_group("Sunday table", jonas)
    mira.say("Who is in?")
    jonas.click(".row.new", "Sunday table")
    jonas.see(".event", f"{mira.name} added you")
    jonas.see(".msg:has(.who)", "Who is in?")
    mira.tick("Who is in?", "Read")

    mira.click(".room h1 a")
    mira.push("Make a link")
    ada.go(mira.see(".side .link").inner_text().split("#/")[1])
    ada.push("Come in")
    mira.see(".side", "3 members")
    mira.tell(ada, "Welcome")
    mira.see(".seen", "Read by 2 of 2")
    ada.tell(jonas, "I have bread")
    same(ada.texts(), ["Welcome", "I have bread"])
    mira.click(f"#member-{ada.name}")
    mira.push("Remove")
    ada.see(".event", "removed you")
    mira.tell(jonas, "Just us")

    jonas.page.press("#write", "Alt+ArrowDown")
    jonas.see(".msg", "I make a group")
    jonas.press("F6")
    jonas.see(".list :focus")
    jonas.press("Shift+F6")
    jonas.see("#write:focus")

    # A link does nothing by itself.
    secret = mira.api("POST", f"groups/{group}/link", {})["secret"]
    ada.go(f"join/{group}/{secret}")
    ada.push("Stay out")
    ada.until("location.hash === '#/'")
    ada.go("chat/..%2Fme")
    ada.until("location.hash === '#/'")


def test_stranger_asks_first(world):
    mira, jonas = world.pair()
    jonas.go("settings/privacy")
    with jonas.page.expect_response(lambda response: response.request.method == "PATCH"):
        jonas.page.get_by_label("Write to you without asking").select_option("contacts")
    jonas.go("")
    mira.say("This is Mira from the seed library")
    jonas.click(".row", "Wants to write to you")
    jonas.see(".msg", "seed library")
    mira.tick("seed library", "Sent")
    jonas.push("Accept")
    jonas.see("roost-room .msg", "seed library")
    mira.tick("seed library", "Read")


def test_roost_chat(world):
    mira = world.person("mira")
    bob = Terminal(world, world.new_name("bob"), "--register", "--to", mira.name)
    bob.see("connected to")
    bob.say("From the terminal 🐓")
    mira.click(".row.new", "From the terminal 🐓")
    mira.say("From the browser")
    bob.see(f"{mira.name}> From the browser")
    bob.say("/react 👍")
    mira.see(".mine .eggs", "👍")

    bob.say(f"/send {world.photo()}")
    mira.until("document.querySelector('.photo img')?.naturalWidth === 800")
    content = nodes.RANDOM.randbytes(100_000)
    mira.attach({"name": "plan.bin", "mimeType": "application/octet-stream", "buffer": content})
    mira.say("")
    number = re.search(r"\[(\d+)\]", bob.see("plan.bin"))[1]
    bob.say(f"/save {number} {bob.folder}")
    assert pathlib.Path(bob.see("is saved as").split("saved as ")[1]).read_bytes() == content

    mira.push("Compare your safety number")
    bob.say("/safety")
    for digits in mira.see(".digits").inner_text().split():
        bob.see(digits)
    mira.push("They are the same")

    bob.say(f"/group hens {mira.name}")
    mira.click(".row", "hens")
    mira.see(".room h1", "hens")
    mira.say("To the group")
    bob.see("> To the group")
    bob.say("/to hens")
    bob.say("From the group")
    mira.see(".group .msg", "From the group")
    bob.say("/quit")


def test_demonstration_after_cluster_up(world):
    environment = {
        **os.environ, "ROOST_BIN": str(world.options.roost), "ROOST_CLUSTER_DIR": str(world.folder / "up"),
        "ROOST_CLUSTER_PORT": str(world.options.port + 50), "ROOST_PASSWORD_COST": "4"}
    try:
        output = subprocess.check_output([nodes.ROOT / "cluster/up"], env=environment, text=True, timeout=600)
        node, login = re.search(r"(http://\S+)/(#/login/\S+)", output).groups()
        guest = world.visit("guest", url=world.page_of(node) + login)
        guest.push("Log in")
        assert "login" not in guest.page.url, "the password is still in the address"
        guest.click(".row.new")
        guest.see(".msg:not(.mine) .bubble:not(.gone) > p")
    finally:
        subprocess.run([nodes.ROOT / "cluster/down"], env=environment, stdout=subprocess.DEVNULL, check=True)
