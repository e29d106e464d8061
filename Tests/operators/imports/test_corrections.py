"""`roost user edit` and a second import with `--update` correct accounts."""

import json

import pytest

from harness.http_client import request
from harness.waiting import wait_for

from .importing import PASSWORD, links, load, run, stored

HEADER = "user,display name,email,mobile,state,password\n"


def changes(report):
    return [(user["user"], change["field"], change["from"], change["to"])
            for user in report["users"] for change in user["outcome"].get("changes", [])]


def works(node, link):
    return request("POST", node.url + "/v1/password-reset", {"code": link.partition("#reset=")[2]}).status == 200


def logs_in(node, name, password=PASSWORD):
    return request("POST", node.url + "/v1/sessions", {"name": name, "password": password}).status == 201


def edit(node, name, *words):
    answer = json.loads(run("user", "edit", name, *words, "--json", at=node)[0])
    return [(change["field"], change["from"], change["to"]) for change in answer["changes"]]


def recorded(node, text):
    return json.loads(run("audit", "--json", "--search", text, at=node)[0])["entries"]


def test_a_repeated_import_says_that_it_disables_an_account_that_nobody_has_used(node):
    load(node, HEADER + "unused,,,,active")
    report, messages = load(node, HEADER + "unused,,,,disabled")
    assert changes(report) == [("unused", "state", "active", "disabled")] and "row 2 (unused)" in messages


def test_a_suspension_in_the_column_for_googles_uploads_counts():
    sheet = "Email Address [Required],Status [READ ONLY],New Status [UPLOAD ONLY]\n"
    report = load(None, sheet + "gone@example.org,Active,Suspended\nhere@example.org,Active,")[0]
    assert [user["state"] for user in report["users"]] == ["disabled", "active"]


def test_a_corrected_address_ends_the_link_that_went_to_the_wrong_one(node):
    first = links(load(node, HEADER + "ada,Ada Lee,ada@exmaple.org\nbo,Bo,bo@example.org")[0])
    second = HEADER + "ada,Ada Lee,ada@example.org\nbo,Bo Roy,bo@example.org\nnew,,ada@example.net"
    plan = load(node, second, "--update", "--same-people", "--dry-run")[0]
    printed, messages = run("user", "import", "-", "--update", "--same-people", "--dry-run", at=node, given=second)
    assert "row 2 (ada): e-mail “ada@exmaple.org” becomes “ada@example.org”" in printed
    assert "1 to create, 2 to correct" in messages
    assert links(plan) == {} and works(node, first["ada"]) and stored(node, "new") == []

    report, messages = load(node, second, "--update", "--same-people")
    assert changes(report) == changes(plan) == [
        ("ada", "link", "unused", ""), ("ada", "email", "ada@exmaple.org", "ada@example.org"),
        ("bo", "displayName", "Bo", "Bo Roy")]
    assert list(links(report)) == [user["user"] for user in plan["users"] if user["outcome"].get("getsLink")]
    assert not works(node, first["ada"]) and works(node, links(report)["ada"]) and works(node, first["bo"])
    again = load(node, second, "--update")[0]
    assert changes(again) == [] and links(again) == {}
    load(node, HEADER + "other,,ada@exmaple.org")
    assert wait_for("the entry", lambda: recorded(node, "samePeople")) and not recorded(node, "import/plan")


def test_a_plain_import_corrects_nothing_and_names_the_option(node):
    load(node, HEADER + f"al,Al,al@example.org,,,{PASSWORD}")
    for row, code in [("al,Al Roy,al@example.org", 0), ("al,Al,al@example.net", 1), ("al,,,,disabled", 1)]:
        assert "add --update" in load(node, HEADER + row, code=code)[1]
    assert stored(node, "al") == [("al", "Al", "al@example.org", None, "active")]


def test_an_account_in_use_keeps_its_password_and_what_the_row_lacks(node):
    load(node, HEADER + f"cy,Cy,cy@example.org,+447700900130,,{PASSWORD}")
    report, _ = load(node, HEADER + "cy,,cy@example.org,+447700900131,,another password", "--update", "--new-links")
    assert changes(report) == [("cy", "mobile", "+447700900130", "+447700900131")] and links(report) == {}
    report, messages = load(node, HEADER + "cy,,cy@example.net", "--update", "--same-people", "--new-links")
    assert "roost user take-back cy" in messages and links(report) == {}
    assert logs_in(node, "cy") and not logs_in(node, "cy", "another password")
    assert stored(node, "cy") == [("cy", "Cy", "cy@example.net", "+447700900131", "active")]


def test_a_namesake_gets_nothing_of_an_account(node):
    first = links(load(node, HEADER + f"dee,Dee Ash,dee@example.org,,,{PASSWORD}\neli,Eli Fox,eli@example.org,"
                       "+447700900132\ngil,,gil@example.org,,disabled")[0])
    run("user", "add", "fay", at=node, given=PASSWORD)
    before = stored(node, "dee", "eli", "fay", "gil")
    messages = load(node, HEADER + "fay,Fay,fay@example.net\ndee,Dee Ash,dee@example.org")[1]
    assert messages.count("may be another person's") == 1 and "roost user show fay" in messages
    second = HEADER + ("dee,Dee Ash,dee@example.net,,suspended\neli,Eli Fox,eli@example.net,+447700900132\n"
                       "fay,Fay,fay@example.net\ngil,,,,active")
    report, messages = load(node, second, "--update", "--enable", "--new-links", code=1)
    assert messages.count("may be another person's") == 4 and "roost user edit eli --email" in messages
    assert links(report) == {} and stored(node, "dee", "eli", "fay", "gil") == before and works(node, first["eli"])


def test_a_row_that_disables_an_account_without_its_address_says_that_it_may_be_a_namesake(node):
    run("user", "add", "kim", at=node, given=PASSWORD)
    report, messages = load(node, HEADER + "kim,Kim,kim@example.org,,suspended", "--update")
    assert changes(report) == [("kim", "state", "active", "disabled")] and "may be another person's" in messages


def test_a_plain_import_warns_if_it_completes_an_unused_account_that_may_be_a_namesakes(node):
    load(node, HEADER + "lou,,,+447700900139")
    assert "may be another person's" in load(node, HEADER + "lou,,lou@example.org")[1]


def test_an_update_names_the_account_of_a_leaver_whom_the_directory_has_renamed(node):
    load(node, HEADER + "mo,Mo Ode,mo@example.org\npia,Pia,pia@example.org")
    sheet = HEADER + "zz-mo,Mo Ode,zz-mo@example.org,,suspended\npia.l,,pia@example.org,,suspended"
    for words in ["--dry-run"], [], []:
        messages = load(node, sheet, "--update", *words, code=1)[1]
        assert "roost user disable mo\n" in messages and "roost user disable pia\n" in messages
        assert "have no good row, and stay active" in messages


def test_each_update_with_a_leaver_lists_the_active_accounts_without_a_row(node):
    load(node, HEADER + "aaron,Aaron Wu")
    sheet = HEADER + "zz.aaron,LEFT Aaron Wu,,,suspended"
    load(node, sheet)
    assert "stay active: aaron" in load(node, sheet, "--update")[1]


def test_an_update_names_the_first_account_of_somebody_whose_name_follows_a_new_address(node):
    sheet = "display name,email,state\nTim Ek,{}@example.org,{}"
    load(node, sheet.format("tim", "active"))
    for state in "active", "suspended":
        assert "roost user disable tim\n" in load(node, sheet.format("tim.ek", state), "--update")[1]
    assert wait_for("the entry", lambda: recorded(node, "disabled=tim.ek"))


def test_an_update_names_the_account_that_has_the_number_of_a_new_one(node):
    load(node, HEADER + "ula,Ula Ek,ula@example.org,+447700900138")
    messages = load(node, HEADER + "ula.berg,Ula Berg,ula.berg@example.org,+447700900138", "--update")[1]
    assert "roost user disable ula\n" in messages


def test_an_update_names_the_account_of_a_leaver_whose_name_a_newcomer_has(node):
    load(node, HEADER + f"wkay,Will Kay,will@example.org,,,{PASSWORD}")
    messages = load(node, HEADER + "wkay_old,Will Kay,,,suspended\nwkay,Wendy Kay", "--update")[1]
    assert "roost user disable wkay\n" in messages


def test_a_suspended_person_is_disabled_and_returns_only_by_the_option_and_a_cell(node):
    load(node, HEADER + f"gus,Gus,gus@example.org,,,{PASSWORD}\nguy,,,+447700900133")
    suspended = HEADER + "gus,Gus,gus@example.org,+447700900133,Suspended"
    load(node, suspended, "--update", "--dry-run")
    assert logs_in(node, "gus")
    assert changes(load(node, suspended, "--update")[0]) == [("gus", "state", "active", "disabled")]
    active = HEADER + "gus,Gus Hale,gus@example.org,,active"
    assert "add --update" in load(node, active, "--enable", code=64)[1]
    for sheet, words in [(active, []), (active.removesuffix("active"), ["--enable"])]:
        assert "stays disabled" in load(node, sheet, "--update", *words)[1]
        assert not logs_in(node, "gus")
    # A newcomer may have the leaver's name and address.
    assert "has had a holder" in load(node, active, "--update", "--enable", code=1)[1] and not logs_in(node, "gus")
    load(node, active, "--update", "--enable", "--same-people")
    assert stored(node, "gus") == [("gus", "Gus Hale", "gus@example.org", None, "active")] and logs_in(node, "gus")


def test_the_link_of_a_leaver_does_not_return_with_the_account(node):
    row = HEADER + "ned,,ned@example.org,,"
    old = links(load(node, row)[0])["ned"]
    load(node, row + "suspended", "--update")
    new = links(load(node, row + "active", "--update", "--enable")[0])
    assert not works(node, old) and works(node, new["ned"])


def test_a_used_link_may_have_gone_to_a_wrong_number(node):
    load(node, HEADER + f"oz,,,+447700900160,,{PASSWORD}")
    assert "roost user take-back oz" in run("user", "edit", "oz", "--mobile", "+447700900161", at=node)[1]


def test_a_correction_takes_nothing_from_another_account(node):
    first = links(load(node, HEADER + "hal,Hal,hal@example.org,+447700900140\nivy,Ivy,ivy@example.org")[0])
    messages = load(node, HEADER + "ivy,Ivy,hal@example.org", "--update", "--same-people", code=1)[1]
    assert "roost user edit hal --no-email" in messages and works(node, first["ivy"])
    assert "leaving out the number" in load(node, HEADER + "ivy,Ivy Orr,ivy@example.org,+447700900140", "--update")[1]
    assert stored(node, "hal", "ivy") == [
        ("hal", "Hal", "hal@example.org", "+447700900140", "active"),
        ("ivy", "Ivy Orr", "ivy@example.org", None, "active")]


def test_swapped_numbers_are_bad_rows_until_one_is_free(node):
    first = links(load(node, HEADER + "uma,,,+447700900171\nvic,,,+447700900172")[0])
    swapped = HEADER + "uma,,,+447700900172\nvic,,,+447700900171"
    assert "roost user edit vic --no-mobile" in load(node, swapped, "--update", "--same-people", code=1)[1]
    for name in first:
        run("user", "edit", name, "--no-mobile", at=node)
    load(node, swapped, "--update", "--same-people")
    assert [row[3] for row in stored(node, "uma", "vic")] == ["+447700900172", "+447700900171"]
    assert not any(works(node, link) for link in first.values())


def test_an_edit_sets_and_removes_details_and_is_recorded_without_them(node):
    run("user", "add", "jo", at=node, given=PASSWORD)
    link = json.loads(run("user", "reset-password", "jo", "--json", at=node)[0])["link"]
    details = "--email", "Jo@Example.org", "--mobile", "+44 7700 900150", "--display-name", "Jo Ünal"
    assert edit(node, "Jo", *details) == [
        ("email", "", "jo@example.org"), ("mobile", "", "+447700900150"), ("displayName", "", "Jo Ünal")]
    assert edit(node, "jo", *details) == [] and works(node, link)
    assert "roost user reset-password jo" in run("user", "edit", "jo", "--no-mobile", at=node)[0]
    assert stored(node, "jo") == [("jo", "Jo Ünal", "jo@example.org", None, "active")]
    assert not works(node, link) and logs_in(node, "jo")
    entries = wait_for("the entries", lambda: len(found := recorded(node, "users/jo/edit")) == 3 and found)
    assert "email=" in entries[0]["details"] and "example" not in str(entries).lower()


def test_a_disabled_account_is_edited_only_when_it_is_enabled(node):
    link = links(load(node, HEADER + "kit,Kit,kit@exmaple.org,+447700900151\nlee,,lee@example.org,,disabled")[0])["kit"]
    run("user", "disable", "kit", at=node)
    assert "add --enable" in run("user", "edit", "kit", "--email", "lee@example.org", at=node, code=1)[1]
    assert edit(node, "lee", "--no-email") == [("email", "lee@example.org", "")]
    edit(node, "kit", "--email", "lee@example.org", "--enable")
    assert stored(node, "kit", "lee") == [
        ("kit", "Kit", "lee@example.org", "+447700900151", "active"), ("lee", "", None, None, "disabled")]
    assert not works(node, link)


@pytest.mark.parametrize(("words", "code", "cause"), [
    (["max"], 64, "say what to change"), (["max", "--email", ""], 64, "use --no-email"),
    (["max", "--mobile", "1", "--no-mobile"], 64, "not both"), (["nobody", "--no-email"], 1, "user not found"),
    (["max", "--display-name", "M", "--mobile", "020 7946 0000"], 1, "begins with its country"),
    (["max", "--display-name", "\x1b[2J", "--no-email"], 1, "a display name has")])
def test_a_bad_edit_changes_nothing(node, words, code, cause):
    load(node, HEADER + "max,Max,max@example.org")
    assert cause in run("user", "edit", *words, at=node, code=code)[1]
    assert stored(node, "max") == [("max", "Max", "max@example.org", None, "active")]
