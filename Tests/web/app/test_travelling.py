"""A person in a browser logs in at another region, has her chats, contacts and waiting messages, and moves there."""

import json

from harness import regions
from harness.operating import run

from .world import same


def test_chats_and_messages_follow_a_traveller(roost, start_cluster, world_of):
    world = world_of(start_cluster(1, slots=8))
    [europe] = world.nodes
    [asia] = start_cluster(1, slots=8).nodes
    mira, jonas = world.pair()
    mira.api("PUT", f"contacts/{jonas.name}", {})
    mira.tell(jonas, "Before the journey")
    jonas.attach(world.photo())
    jonas.tell(mira, "Take these along")
    regions.link(europe, asia, "asia")
    regions.wait_until_linked([europe, asia])

    abroad = world.visit(mira.name, url=world.page_of(asia.url)).log_in()
    mira.add_device("".join(abroad.see(".digits").inner_text().split()))
    abroad.click(".row", jonas.name)
    abroad.see(".mine", "Before the journey")
    abroad.until("document.querySelector('.msg img')?.naturalWidth === 800")
    same(abroad.api("GET", "contacts")["contacts"], [jonas.name])

    for tab in mira, abroad:
        tab.page.close()
    jonas.say("While you fly")
    jonas.tick("While you fly", "Sent")
    abroad = abroad.another(f"#/chat/{jonas.name}")
    abroad.see(".msg", "While you fly")
    jonas.tick("While you fly", "Read")

    run(roost, "user", "move", mira.name, "--region", "asia", "--data", europe.folder / "data")
    abroad.tell(jonas, "I live here now")
    asia.kill()
    jonas.say("Are you there?")
    jonas.see(".mine:has([href='#t-waiting'], [href='#t-accepted'])", "Are you there?")
    asia.start()
    abroad.see(".msg", "Are you there?")
    same(abroad.texts()[-3:], ["While you fly", "I live here now", "Are you there?"])


def test_the_dashboard_names_the_other_region(roost, start_cluster, world_of):
    world = world_of(start_cluster(1, slots=8))
    [europe] = world.nodes
    data = "--data", europe.folder / "data"
    regions.link(europe, start_cluster(1, slots=8).nodes[0], "asia")
    run(roost, "sign-up", "closed", *data)
    tab = world.visit("operator", url="about:blank")
    tab.page.goto(json.loads(run(roost, "dashboard", "--json", *data))["link"])
    tab.see("#verdict", "asia lets everybody sign up")
    tab.click("nav a", "Invitations")
    tab.see(".sheet .hint", "asia lets everybody sign up")
    tab.see(".scope", "only the region europe, not asia")
