"""One link brings a person in: that of a group, an invitation, or somebody's own. Then people find each other."""

import json
import subprocess

import pytest

from harness import build, nodes

from .accounts import Account
from .review import review
from .world import PASSWORD, PHONE, Terminal, World, same, until


@pytest.fixture(scope="module")
def shared_world(chromium, world_options):
    with World(world_options, is_short=not build.IS_LONG, browser=chromium) as world:
        world.start(1, slots=8)
        yield world


@pytest.fixture(autouse=True)
def open_at_first(world):
    operate(world, "sign-up", "open", "--no-users-invite")


def operate(world, *words):
    return subprocess.check_output([world.options.roost, *words, "--data", world.nodes[0].folder / "data"], text=True)


def sign_up(tab, display_name):
    tab.page.fill("#display-name", display_name)
    return tab.sign_up()


def person(world, name, display_name, url=None):
    return sign_up(world.visit(world.new_name(name), url=url, **PHONE), display_name)


def make_link(admin, group, label="Make a link"):
    admin.go(f"chat/{group}/details")
    old = admin.find(".side .link").all_text_contents()
    admin.push(label)
    return until("a new link", lambda: set(admin.find(".side .link").all_text_contents()) - set(old)).pop()


def invitations(tab):
    return tab.api("GET", "invitations")["invitations"]


def showing(path, selector, *buttons):
    def show(tab):
        tab.go(path)
        for label in buttons:
            tab.push(label)
        tab.see(selector)
    return show


def test_a_newcomer_goes_from_a_groups_link_to_a_message_with_one_form_and_finds_the_members(world):
    anna, rosa = person(world, "ab1", "Anna Berg"), person(world, "r47", "Grandma Rósa")
    ben, tom = person(world, "b2", "Ben Berg"), Terminal(world, world.new_name("tom"), "--register")
    tom.see("connected")
    operate(world, "sign-up", "invitation", "--users-invite")
    group = anna.make_group("Family", rosa)
    link = make_link(anna, group)
    anna.see(".side .hint", "up to 100 newcomers")
    review(anna, "group-link", lambda tab: tab.see(".side .link ~ .hint").scroll_into_view_if_needed())

    # The same link serves those who have an account.
    ben.page.goto(link)
    ben.push("Come in")
    ben.see(".room h1", "Family")

    lena = world.visit(world.new_name("l9"), url=link, **PHONE)
    lena.see("h1", "Anna Berg invites you")
    review(lena, "group-link-form", lambda tab: tab.see("[role=status]", "Family"))
    sign_up(lena, "Lena Holm").see(".room h1", "Family")
    rosa.open_chat(group)
    lena.tell(rosa, "Here I am")
    rosa.see(".msg .who", "Lena Holm")
    rosa.tell(lena, "Welcome")
    assert "invite" not in lena.page.url
    for first_name, member in ("anna", anna), ("Rosa", rosa), ("BEN", ben):
        for place in "search", "new":
            lena.go(place)
            lena.page.fill(".find input", first_name)
            lena.see(f".list a[href='#/chat/{member.name}']")
        same(lena.find(".list li").count(), 1)
        lena.press("Enter")
        lena.see(f".list a[href='#/chat/{member.name}']:focus")
        lena.press("Enter")
        lena.until(f"location.hash === '#/chat/{member.name}'")

    tom.say(f"/join {link}")
    tom.see("Family")
    Terminal(world, world.new_name("tim"), "--invitation", link).see("connected")
    same([invitation["used"] for invitation in invitations(anna)], [2])


@pytest.mark.slow
def test_ending_a_link_ends_its_invitation(world):
    anna, ben = person(world, "anna", "Anna"), person(world, "ben", "Ben")
    operate(world, "sign-up", "invitation", "--users-invite")
    group = anna.make_group("Choir", ben)
    anna.api("PUT", f"groups/{group}/admins/{ben.name}")

    def has_ended(link):
        body = {"name": "late", "password": PASSWORD, "invitation": link}
        answer = anna.context.request.post(f"{world.urls[0]}v1/users", data=json.dumps(body))
        same(answer.json()["error"]["code"], "BAD_INVITATION")

    def only_the_personal_one_is_left():
        until("the withdrawal", lambda: [invitation["id"] for invitation in invitations(anna)] == [personal])

    anna.go(f"chat/{group}/details")
    anna.see(f"#member-{ben.name} .val")
    first = make_link(anna, group)
    personal = anna.api("POST", "invitations", {"uses": 100, "groups": [group]})["id"]
    second = make_link(anna, group, "Make a new link")
    has_ended(first)
    anna.push("Switch the link off")
    only_the_personal_one_is_left()
    has_ended(second)
    late = world.visit("late", url=second, **PHONE)
    late.see("[role=status]", "This link has ended")
    late.see_no("#display-name")

    third = make_link(anna, group)
    anna.page.goto("about:blank")
    ben.go(f"chat/{group}/details")
    ben.push("Switch the link off")
    ben.see("button", "Make a link")
    has_ended(third)
    anna.page.goto(world.urls[0])
    anna.see(".app")
    only_the_personal_one_is_left()

    # The maker's browser is closed while she loses her role.
    fourth = make_link(anna, group)
    anna.page.goto("about:blank")
    ben.see(".side button", "Switch the link off")
    ben.click(f"#member-{anna.name}")
    ben.see("dialog", "can come back by the link")
    ben.push("Make a plain member")
    ben.see_no(f"#member-{anna.name} .val")
    anna.page.goto(world.urls[0])
    anna.see(".app")
    only_the_personal_one_is_left()
    has_ended(fourth)

    fifth = make_link(ben, group, "Make a new link")
    ben.api("PUT", f"groups/{group}/admins/{anna.name}")
    anna.api("DELETE", f"groups/{group}/members/{ben.name}")
    until("the withdrawal", lambda: not invitations(ben))
    has_ended(fifth)


@pytest.mark.slow
def test_a_link_does_nothing_that_the_person_has_not_read_and_chosen(world):
    anna, ben = person(world, "anna", "Anna"), person(world, "ben", "Ben")
    operate(world, "sign-up", "invitation", "--users-invite")
    choir, club = anna.make_group("Choir"), anna.make_group("Club")
    to_choir, to_club = make_link(anna, choir), make_link(anna, club)
    ben.page.goto(to_choir)
    ben.push("Stay out")
    mixed = world.visit("mixed", url=f"{to_choir.rsplit('=', 1)[0]}={to_club.rsplit('=', 1)[1]}")
    status = mixed.see("[role=status]", "You will be in").inner_text()
    assert "Choir" in status and "Club" in status, status
    same([len(anna.api("GET", f"groups/{group}")["members"]) for group in (choir, club)], [1, 1])
    same([invitation["used"] for invitation in invitations(anna)], [0, 0])

    operate(world, "sign-up", "closed")
    mixed.page.reload()
    mixed.see("h1", "Welcome back")
    mixed.see_no("#display-name")
    anna.page.reload()
    anna.see(".side .hint", "works only for people with an account")


@pytest.mark.slow
def test_both_sides_are_told_where_a_link_gives_no_account(world):
    anna = person(world, "anna", "Anna")
    group = anna.make_group("Club")
    link = make_link(anna, group)
    anna.see(".side .hint", "Newcomers can make an account")
    early = person(world, "early", "", url=link)
    early.see(".room h1", "Club")
    early.say("No invitation needed")
    anna.go(f"chat/{group}")
    anna.see(".msg", "No invitation needed")

    operate(world, "sign-up", "invitation")
    anna.go(f"chat/{group}/details")
    anna.see(".side .hint", "Only the people who run this server can give")
    late = world.visit("late", url=link, **PHONE)
    late.see(".card", "Ask its sender to get you an invitation")
    review(late, "group-link-no-account", lambda tab: tab.see(".card"))

    operate(world, "sign-up", "--users-invite")
    anna.page.reload()
    anna.see(".side .hint", "A new one serves newcomers too")
    late.page.reload()
    late.see(".card", "Ask an admin of the group for a new one")
    link = make_link(anna, group, "Make a new link")
    late.push("I have a link")
    late.page.fill("#field-0", f"Come in: <{link}>.")
    late.push("Open it")
    late.see("h1", "Anna invites you")

    # The group's part of a link outlasts its invitation.
    operate(world, "invite", "revoke", link)
    operate(world, "user", "add", "olga", "--password", PASSWORD)
    olga = world.visit("olga", url=link, **PHONE)
    olga.see(".card", "Ask an admin of the group for a new one")
    olga.submit()
    olga.push("Come in")
    olga.see(".room h1", "Club")


@pytest.mark.slow
def test_groups_are_made_of_people_whom_one_knows(world):
    anna, rosa = person(world, "ab1", "Anna Berg"), Account(world, "r47", "Grandma Rosa")
    ben, carl = person(world, "b2", "Ben Berg"), Account(world, "c3", "Carl")
    anna.make_group("Family", rosa, ben)
    ben.see(".row", "Family")
    review(ben, "new-group", showing("new-group", "fieldset li"))
    ben.page.fill("#group-name", "Surprise")
    ben.page.fill("#people-filter", "rosa")
    ben.see_no("fieldset li", "Anna")
    ben.click("fieldset label", "Grandma Rosa")
    ben.push("Create")
    ben.see(".room h1", "Surprise")
    details = f"chat/{ben.page.url.rsplit('/', 1)[1]}/details"
    review(ben, "add-people", showing(details, "dialog li", "Add people"))
    ben.see_no("dialog li", "Grandma Rosa")
    ben.page.fill("#people-filter", "berg anna")
    ben.see("dialog li", "Anna Berg")
    ben.press("Enter", "Space")
    ben.page.fill("#group-others", carl.name)
    ben.push("Add")
    ben.see(".side", "4 members")


@pytest.mark.slow
def test_a_member_is_offered_for_a_mention_a_forward_and_beside_a_namesake(world):
    anna, rosa, stranger = person(world, "ab1", "Anna"), person(world, "r47", "Grandma Rósa"), Account(world, "grand")
    anna.make_group("Family", rosa)
    anna.see(".room .bar", "Grandma")
    anna.page.fill("#write", "@rosa")
    anna.see("#mentions", "Grandma Rósa")
    anna.say("Cake at four")
    anna.see(".mine", "Cake at four")
    anna.choose("Forward")
    anna.page.fill("#forward-to", "rosa")
    anna.click("dialog label", "Grandma Rósa")
    anna.push("Forward")
    rosa.see(f".row[href='#/chat/{anna.name}']", "Cake at four")

    anna.go("new")
    anna.page.fill(".find input", stranger.name)
    anna.press("Enter")
    for other in stranger, rosa:
        anna.see(f".list a[href='#/chat/{other.name}']")
    assert anna.page.url.endswith("#/new")


@pytest.mark.slow
def test_an_invitation_opens_the_chat_and_each_may_add_the_other(world):
    anna = person(world, "anna", "Anna Berg")
    operate(world, "sign-up", "invitation", "--users-invite")
    code = anna.api("POST", "invitations", {"uses": 2})["code"]
    ben = world.visit(world.new_name("ben"), url=f"{world.urls[0]}#invite={code}", **PHONE)
    review(ben, "invitation-form", lambda tab: tab.see("[role=status]", "👋"))
    sign_up(ben, "Ben Holm").see("dialog", "Anna Berg")
    review(ben, "contact-offer")
    ben.push("Not now")
    ben.see(".room h1", "Anna Berg")
    anna.click(".row.new", "Ben Holm")
    anna.see("dialog", "to your contacts?")
    with anna.glimpsing(".toast", "Added to your contacts"):
        anna.push("Add to contacts")
    anna.tell(ben, "There you are")
    same([tab.api("GET", "contacts")["contacts"] for tab in (anna, ben)], [[ben.name], []])

    # A name that the nodes refuse costs neither the account nor the way to the inviter.
    eve = world.visit(world.new_name("eve"), url=f"{world.urls[0]}#invite={code}")
    eve.see("#name")
    with eve.glimpsing(".toast", "characters that are not allowed"):
        sign_up(eve, "Eve\u202e")
    eve.see(".room h1", "Anna Berg")


@pytest.mark.slow
def test_ones_own_link_opens_a_chat(world):
    anna, ben = person(world, "anna", "Anna Berg"), person(world, "ben", "Ben")
    review(anna, "new-chat", showing("new", ".list a.row"))
    anna.click("a", "My link")
    link = anna.see(".page .link").inner_text()
    review(anna, "own-link", showing("settings/link", ".qr"))
    ben.go("new")
    ben.page.fill(".find input", link)
    ben.press("Enter")
    ben.see(".room h1", "Anna Berg")

    lena = world.visit(world.new_name("lena"), url=link, **PHONE)
    lena.see("[role=status]", f"@{anna.name}")
    review(lena, "own-link-form", lambda tab: tab.see("[role=status]"))
    sign_up(lena, "Lena").see(".room h1", "Anna Berg")
    lena.say("Hello")
    anna.go("")
    anna.see(".row.new", "Hello")

    operate(world, "sign-up", "invitation")
    anna.go("settings/link")
    anna.see(".hint", "only for people with an account")
    world.visit("late", url=link).see(".card", "Ask its sender")


@pytest.mark.slow
def test_an_invitation_does_not_vouch_for_another_group_of_the_same_name(world):
    anna, mallory = person(world, "anna", "Anna"), person(world, "mallory", "Mallory")
    operate(world, "sign-up", "invitation", "--users-invite")
    real, false = anna.make_group("Family"), mallory.make_group("Family")
    to_real, to_false = make_link(anna, real), make_link(mallory, false)
    personal = anna.api("POST", "invitations", {})["code"]
    for code, answer, members in (to_real.rsplit("=", 1)[1], "Stay out", 1), (personal, "Come in", 2):
        lena = person(world, "lena", "Lena", url=f"{to_false.rsplit('=', 1)[0]}={code}")
        lena.see("dialog", "may not be for this group")
        same(len(mallory.api("GET", f"groups/{false}")["members"]), 1)
        if answer == "Stay out":
            review(lena, "group-link-warning")
        lena.push(answer)
        lena.see(".room h1" if answer == "Come in" else ".list .row", "Family")
        same(len(mallory.api("GET", f"groups/{false}")["members"]), members)


@pytest.mark.slow
def test_a_failed_lookup_opens_nobodys_chat(world):
    anna, joanna = person(world, "ab1", "Berg"), Account(world, "j5", "Joanna +4915112345678")
    anna.make_group("Family", joanna)
    anna.go("new")

    def look_for(text):
        anna.page.fill(".find input", text)
        anna.see(".list li", "Joanna")
        anna.press("Enter")

    look_for("+4915112345678")
    anna.see(".list .alert", "Nobody can be found by this number")
    look_for("ann")
    anna.see(".list li a:focus", joanna.name)
    anna.see_no(".list .alert")
    limited = {"error": {"code": "RATE_LIMITED", "message": "too many requests"}}
    for fail in lambda route: route.fulfill(status=429, json=limited), lambda route: route.abort():
        anna.go("")
        anna.go("new")
        anna.page.route("**/v1/users/ann", fail)
        look_for("ann")
        anna.see(".list .alert")
        assert anna.page.url.endswith("#/new")


@pytest.mark.slow
def test_a_choice_of_nobody_is_refused(world):
    anna, ben, carl = person(world, "anna", "Anna"), Account(world, "ben", "Ben"), Account(world, "carl", "Carl")
    anna.make_group("Family", ben)
    anna.go("new-group")
    anna.page.fill("#group-name", "Club")
    anna.click("fieldset label", "Ben")
    anna.page.fill("#people-filter", carl.name)
    anna.push("Create")
    anna.see(".list .alert", "Nobody is chosen for")
    anna.go("")
    anna.go(f"chat/{anna.make_group('Club')}/details")
    for title, deed in ("Withdraw an invitation", "Withdraw"), ("Add people", "Add"):
        anna.push(title)
        anna.push(deed)
        anna.see("dialog [role=alert]", "Choose a person in the list")
        anna.page.fill("#people-filter", carl.name)
        anna.push(deed)
        anna.see("dialog [role=alert]", "Nobody is chosen for")
        if deed == "Withdraw":
            anna.push("Close")
    anna.page.fill("#group-others", carl.name)
    anna.push("Add")
    anna.see(".side", "2 members")


def test_a_stored_link_opens_with_its_invitation(world):
    sample = json.loads((nodes.ROOT / "Tests/released/records/browser-link").read_text())
    anna = person(world, "anna", "Anna")
    operate(world, "sign-up", "invitation", "--users-invite")
    group = anna.make_group("Club")
    make_link(anna, group)
    home = "document.querySelector('.app').home"
    written = anna.page.evaluate(f"group => {home}.chats.get(group).link", group)
    assert written["invitation"].keys() >= sample["link"]["invitation"].keys(), written
    anna.page.evaluate(f"([group, fields]) => {home}.client.keep(group, fields)", [group, sample])
    anna.page.reload()
    anna.see(".side .link", f"{group}/{sample['link']['secret']}%23/join/invite={sample['link']['invitation']['code']}")


@pytest.mark.slow
def test_a_groups_invitation_lets_no_stranger_raise_the_contact_question(world):
    anna, eve = person(world, "anna", "Anna"), person(world, "eve", "Eve")
    operate(world, "sign-up", "invitation", "--users-invite")
    person(world, "lena", "Lena", url=make_link(anna, anna.make_group("Club"))).see(".room h1", "Club")
    anna.go(f"chat/{eve.name}")
    # The offer ends only with its answer, unless there is none to make.
    anna.page.evaluate("""async (author) => {
        const { meetNewcomer } = await import("/screens/login/first-meeting.js");
        meetNewcomer(document.querySelector(".app").home, { chat: author, author }).then(() => window.isMet = true);
    }""", eve.name)
    anna.until("window.isMet || !!document.querySelector('dialog')")
    same(anna.find("dialog").count(), 0)


@pytest.mark.slow
def test_an_ended_link_says_whom_to_ask_where_links_give_no_accounts(world):
    anna = person(world, "anna", "Anna")
    link = make_link(anna, anna.make_group("Club"))
    anna.push("Switch the link off")
    anna.see_no(".side .link")
    operate(world, "sign-up", "invitation")
    world.visit("late", url=link).see(".card", "an invitation from the people who run this server")


@pytest.mark.slow
def test_a_link_stays_until_its_admin_agrees_to_one_without_an_invitation(world):
    anna = person(world, "anna", "Anna")
    club, choir = anna.make_group("Club"), anna.make_group("Choir")
    old = make_link(anna, club)
    operate(world, "sign-up", "invitation", "--users-invite")
    for _ in range(9):
        anna.api("POST", "invitations", {})
    make_link(anna, choir)
    # Its own invitation makes room for the next one.
    assert "invite=" in make_link(anna, choir, "Make a new link")
    anna.go(f"chat/{club}/details")
    anna.push("Make a new link")
    anna.see("dialog", "Too many of your invitations are open")
    review(anna, "group-link-no-room")
    anna.push("Not now")
    same(anna.api("POST", f"groups/{club}/preview", {"secret": old.rsplit("/", 1)[1]})["name"], "Club")
    anna.push("Make a new link")
    anna.push("Make the link")
    anna.see_no(".side .link", old)
    assert "invite=" not in anna.see(".side .link").inner_text()
    anna.see_no(".side .alert")
    review(anna, "invitations-with-group", showing("settings/invite", ".page .row:has-text('Choir')"))


@pytest.mark.slow
def test_a_pasted_link_keeps_its_name_and_its_server(world):
    dotted, ben = person(world, "dot.", "Dotted"), person(world, "ben", "Ben")
    dotted.go("settings/link")
    link = dotted.see(".page .link").inner_text()
    for text in f"Write to {link}.", f"{ben.url}#/chat/dot.":
        ben.go("")
        ben.go("new")
        ben.page.fill(".find input", text)
        ben.press("Enter")
        ben.see(".room h1", "Dotted")
    other = f"https://other.example/?from={ben.url}"
    ben.go("new")
    ben.page.fill(".find input", f"{other}#/chat/{ben.name}")
    ben.press("Enter")
    ben.see(".list .alert", "This link is for")

    operate(world, "sign-up", "invitation")
    late = world.visit("late")
    late.push("I have a link")
    late.page.fill("#field-0", f"{other}#reset=secret")
    late.push("Open it")
    late.see("dialog [role=alert]", "This link is for")
    assert "secret" not in late.page.url


@pytest.mark.slow
def test_a_contact_without_a_chat_is_offered_for_a_forward(world):
    anna, ben = person(world, "anna", "Anna"), person(world, "ben", "Ben")
    anna.api("PUT", f"contacts/{ben.name}")
    anna.make_group("Notes")
    anna.say("Cake at four")
    anna.see(".mine", "Cake at four")
    anna.choose("Forward")
    anna.click("dialog label", "Ben")
    anna.push("Forward")
    ben.see(f".row[href='#/chat/{anna.name}']", "Cake at four")
