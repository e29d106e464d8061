"""A restore or a rewind may undo the use of a link."""

import pytest

from harness import build, nodes
from operators.damage.servers import admin, eventually
from operators.restoring.case import ask

from .followed_site import Site
from .test_setbacks import nightly


@pytest.fixture
def site(roost, port):
    with Site(roost, port) as site:
        site.begin(1)
        nodes.register(site.node, "alice")
        yield site


def new_link(site):
    return eventually(admin, site.node, "users/alice/reset", {})["code"]


def use(site, code):
    answer = ask(site.node, "POST /v1/password-reset", body={"code": code, "password": "another horse"})
    assert answer.status != 503
    return answer


def expect_only_new_links(site, old):
    refusal = eventually(use, site, old)
    assert refusal.status == 403 and "was restored" in str(refusal.json)
    assert eventually(use, site, new_link(site)).status == 200


def test_a_restore_and_a_rewind_end_reset_links(site):
    used, people = new_link(site), {"users": [{"name": "ines"}]}
    admin(site.node, "import", people)
    nightly(site)
    assert use(site, used).status == 200
    site.restore()
    site.wait_until_ready()
    expect_only_new_links(site, used)
    assert use(site, admin(site.node, "import", people)["users"][0]["link"]).status == 200
    earlier = new_link(site)
    site.ask("losses", "declare", "--yes")
    expect_only_new_links(site, earlier)


def test_a_restore_names_the_open_invitations_before_people_come_in(site):
    ended, revived = (admin(site.node, "invitations", {}) for _ in range(2))
    site.ask("invite", "revoke", ended["id"])
    nightly(site)
    site.ask("invite", "revoke", revived["id"])
    said = str(site.restore("--closed").get("warnings"))
    assert revived["id"] in said and ended["id"] not in said and "roost invite revoke" in said
    site.ask("invite", "revoke", revived["id"])
    site.ask("reopen")
    site.wait_until_ready()
    assert ask(site.node, "POST /v1/sign-up/invitation", body={"code": revived["code"]}).status == 403


def test_the_sample_of_an_account_that_was_taken_back_stays_locked(site):
    site.target = [build.ROOT / "Tests/released/taken-back-1"]
    site.restore()
    shown = eventually(admin, site.node, "user?user=alice")
    assert (shown["devices"], shown["recoveryCode"], shown["isTakenBack"]) == ([], "ended", True)
