"""A name is given out again, and a browser knew its former holder."""

from .test_joining import operate


def test_a_waiting_message_and_a_group_ask_for_the_new_holder(world):
    mira, former = world.person("mira"), world.person("sam")
    mira.open_chat(former.name)
    mira.say("Hello")
    mira.tick("Hello", "Sent", "Delivered", "Read")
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
    group = mira.make_group("Team", holder)
    mira.see(".composer")
    mira.click(".ask a", holder.name)
    mira.see(".msg", "Payslip")
    mira.see(".ask", "its name was given out again")
    assert "Payslip" not in holder.texts()
    mira.push("Go on anyway")
    holder.see(".msg", "Payslip")
    mira.open_chat(group)
    mira.see_no(".ask")
    mira.say("Welcome")
    holder.go("")
    holder.see(".row", "Welcome")
