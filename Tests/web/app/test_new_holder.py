"""A name is given out again, and a browser knew its former holder."""

import json

import pytest

from .test_joining import operate
from .test_recovery import link


@pytest.mark.slow
def test_a_former_holders_words_do_not_stand_under_the_next_ones_name(world):
    mira, former = world.person("mira"), world.person("sam")
    group = mira.make_group("Team", former)
    former.open_chat(group)
    former.tell(mira, "Soup?")
    former.page.goto("about:blank")
    for verb in "delete", "release":
        operate(world, "user", verb, former.name, "--yes")
    holder = world.visit(former.name).sign_up()
    holder.api("PATCH", "me", {"displayName": "Karl"})
    mira.page.evaluate("(name) => document.querySelector('.app').home.refresh(name)", holder.name)
    mira.see(".msg .who", "Deleted account")
    mira.see_no(".log", "Karl")
    mira.see(".log .face")
    mira.see_no(f".log .face[data-of='{holder.name}']")


@pytest.mark.slow
def test_only_direct_messages_to_the_new_holder_wait(world):
    mira, former = world.person("mira"), world.person("sam")
    mira.open_chat(former.name)
    mira.say("Hello")
    # A linked device would not get a message that is marked as lost.
    mira.tick("Hello", "Delivered")
    mira.go("")
    former.page.goto("about:blank")
    for verb in "delete", "release":
        operate(world, "user", verb, former.name, "--yes")
    holder = world.visit(former.name).sign_up()
    holder.open_chat(mira.name)
    holder.say("I am new")
    holder.tick("I am new", "Sent", "Delivered")

    # As a message does that was written offline, this passes the page's own question.
    home = "document.querySelector('.app').home"
    mira.page.evaluate(f"(to) => {home}.send({{ to, body: {{ text: 'Payslip' }} }})", holder.name)
    mira.until(f"{home}.client.trust.held.get('{holder.name}') === 'newHolder'")
    mira.make_group("Team", holder)
    mira.say("Welcome")
    mira.see_no(".ask")
    holder.go("")
    holder.see(".row", "Welcome")
    holder.open_chat(mira.name)
    holder.see(".msg", "I am new")
    mira.open_chat(holder.name)
    mira.see(".msg", "I am new")
    mira.see(".msg", "Payslip")
    mira.see(".ask", "its name was given out again")
    assert "Payslip" not in holder.texts()
    mira.push("Go on anyway")
    holder.see(".msg", "Payslip")

    mira.page.evaluate(f"""async (to) => {{
        const about = (await {home}.client.entries(to, 99)).find(({{ text }}) => text === "Hello").message;
        await {home}.client.send({{ to, about, kind: "EDIT", body: {{ text: "Salary" }} }});
    }}""", holder.name)
    mira.see(".event", "This name has a new holder")
    mira.see(".msg", "Hello")

    # It gets the old conversation, but has only ever seen the new holder's keys.
    second = link(world, mira)
    second.open_chat(holder.name)
    second.see(".msg", "Hello")
    second.page.evaluate(f"(name) => {home}.client.safetyNumber(name)", holder.name)
    second.page.evaluate(f"(to) => {home}.send({{ to, body: {{ text: 'Contract' }} }})", holder.name)
    second.see(".ask", "its name was given out again")
    assert "Contract" not in holder.texts()
    second.push("Go on anyway")
    holder.see(".msg", "Contract")
    second.tell(holder, "No second question")


def test_the_next_holder_gets_none_of_the_chats_in_the_leavers_browser(world):
    mira, tab = world.person("mira"), world.person("sam")
    mira.open_chat(tab.name)
    mira.say("Salary")
    tab.open_chat(mira.name)
    tab.see(".msg", "Salary")
    for verb in "delete", "release":
        operate(world, "user", verb, tab.name, "--yes")
    tab.push("Log in again")
    tab.click(".tabs a", "Create account")
    tab.submit()
    tab.see("dialog", "the chats of an earlier account with this name")
    tab.click("dialog button", "Keep them")
    tab.push("Log in again")
    assert not json.loads(operate(world, "user", "show", tab.name, "--json"))["devices"]
    tab.submit()
    tab.click("dialog button", "Delete")
    tab.until("document.querySelector('.app')?.home.client.trust.standing === 'listed'")
    assert tab.page.evaluate("(name) => document.querySelector('.app').home.client.entries(name, 99)", mira.name) == []


@pytest.mark.slow
def test_a_first_file_that_was_chosen_before_the_release_waits(world):
    mira, former = world.person("mira"), world.person("sam")
    mira.open_chat(former.name)
    mira.context.route("**/v1/media**", lambda route: route.abort())
    mira.attach({"name": "payslip.txt", "mimeType": "text/plain", "buffer": b"4,000"})
    mira.say("")
    mira.see_no(".tray li")
    former.page.goto("about:blank")
    for verb in "delete", "release":
        operate(world, "user", verb, former.name, "--yes")
    holder = world.visit(former.name).sign_up()
    mira.context.unroute("**/v1/media**")
    mira.page.reload()
    mira.until(f"document.querySelector('.app')?.home.client.trust.held.get('{holder.name}') === 'newHolder'")
