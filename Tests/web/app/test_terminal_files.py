"""A terminal and a browser give each other their history, and files that have expired."""

import pytest

from harness import nodes
from harness.http_client import request

from . import years
from .test_keeping import has_copies, saved, send
from .world import PASSWORD, Terminal, same, until


def copies(terminal):
    return [path for path in terminal.folder.glob("roost/*/files/*") if path.name[0] != "."]


@pytest.mark.slow
def test_a_history_and_its_files_go_from_a_browser_to_a_terminal_and_on_to_a_browser(world):
    mira, jonas = world.pair()
    mira.go("")
    # More than the terminal reads at once.
    years.fill(mira, [jonas.name], 600, 3, part=300)
    mira.open_chat(jonas.name)
    send(mira, "plan.pdf")
    has_copies(mira, 4)
    years.expire(world, mira)

    laptop = Terminal(world, mira.name)
    mira.add_device(laptop.see("/add-device").split(maxsplit=2)[-1])
    laptop.see("* all your chats have arrived. Messages: 601 of 601. Files: 4 of 4.")
    mira.go("")
    mira.see(".card", "Your other device has all your chats")
    laptop.say(f"/to {jonas.name}")
    laptop.say(f"/export {laptop.folder / 'export'}")
    laptop.see("601 lines and 4 of 4 files")
    same(next(laptop.folder.glob("export/files/*.pdf")).read_bytes(), b"soup at eight")
    assert "newer" not in (laptop.folder / "output").read_text()

    history = years.summary(mira)
    years.expire(world, mira)
    mira.page.goto("about:blank")
    phone = world.visit(mira.name).log_in()
    laptop.say(" ".join(["/add-device", *phone.see(".digits").inner_text().split()]))
    laptop.say(laptop.see("/copy-chats").split(": ")[-1])
    phone.see(".card", "All your chats have arrived")
    same(years.summary(phone), history)


def test_a_terminal_and_a_browser_take_each_other_s_proof(world):
    mira, ada = world.person("mira"), world.person("ada")
    otto = Terminal(world, world.new_name("otto"), "--register")
    otto.see("connected to")
    years.load_on_demand(ada)
    group = mira.make_group("Coop", ada, otto)
    send(mira, "plan.pdf")
    has_copies(mira, 1)
    years.rest(mira)
    until("a copy", lambda: copies(otto))
    years.expire(world, mira)
    # Otherwise she loads the supplied file, and answers in Ada's place.
    years.load_on_demand(mira)
    mira.page.evaluate("caches.delete('files')")
    ada.open_chat(group)
    ada.push("Save plan.pdf")
    has_copies(ada, 1)
    same(saved(ada, "plan.pdf"), b"soup at eight")

    [copy] = copies(otto)
    copy.unlink()
    until("all copies of the file", lambda: len(nodes.copies(world.nodes, copy.name)) == len(world.nodes))
    url = world.nodes[0].url
    token = request("POST", f"{url}/v1/sessions", {"name": otto.name, "password": PASSWORD}).ok().json()["token"]
    request("DELETE", f"{url}/v1/media/{copy.name}", token=token).ok()
    until("no copy of the file", lambda: not nodes.copies(world.nodes, copy.name))
    otto.say(f"/save {otto.see('plan.pdf').split('[')[1].split(']')[0]} {otto.folder}")
    otto.see("are asked for a copy")
    until("the copy of the browser", lambda: copies(otto))
