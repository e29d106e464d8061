"""Each cell of the manual's table of proofs, on a real node."""

import base64
import time

import pytest

from .holders import DEEDS, NEW, PASSWORD, REMOVE, SIGNED, TABLE, Account, AppAccount, Keys, does, encoded, text

pytestmark = pytest.mark.needs("openssl")


def possible(holder):
    return [deed for deed in DEEDS if does(holder, deed)]


@pytest.mark.parametrize("proof", TABLE)
def test_a_proof_does_what_its_column_says(site, proof):
    for deed, cell in TABLE[proof].items():
        assert does(Account(site).holders[proof], deed) == (cell == "yes"), deed
        if cell not in ("yes", "no"):
            assert cell == "with the password" and does(Account(site).holders[proof].also(secret=PASSWORD), deed), deed


@pytest.mark.parametrize("proof", [proof for proof in TABLE if proof != "operator"])
@pytest.mark.parametrize("end", ["owner", "take-back", "disable", "delete"])
def test_an_ended_proof_does_nothing(site, proof, end):
    account = Account(site)
    if end == "owner":
        assert account.owner.append((REMOVE, account.laptop), (REMOVE, account.code))
        assert account.owner.set_the_password()
    elif end == "take-back":
        account.take_back()
    else:
        account.operate(end)
    assert possible(account.holders[proof]) == []


def test_an_apps_token_does_what_sign_on_does(site):
    found = {deed: does(AppAccount(site).holder(fresh=True), deed) for deed in DEEDS}
    assert found == {deed: cell == "yes" for deed, cell in TABLE["sign-on"].items()}


@pytest.mark.parametrize("age", [None, 600, -600])
def test_an_apps_token_without_a_recent_auth_time_only_logs_in(site, age):
    holder = AppAccount(site).holder(auth_time=age and int(time.time()) - age)
    assert possible(holder) == ["log in", "log a linked device out"]


def test_a_device_that_is_logged_out_but_still_in_the_chain_does_nothing(site):
    account = Account(site)
    account.operate(f"devices/{account.laptop.id}/log-out")
    holder = account.holders["linked device"].also(device=account.login)
    assert possible(holder) == [] and not holder.also(secret=PASSWORD).append((REMOVE, account.code))


@pytest.mark.parametrize("proof", [proof for proof in TABLE if proof != "operator"])
def test_only_the_code_adds_something_to_a_login_from_after_a_take_back(site, proof):
    account = Account(site)
    account.take_back()
    account.login = Keys(site.log_in(account.name, NEW))
    holder = account.holders[proof].also(device=account.login)
    found = [deed for deed in DEEDS[:4] if does(holder, deed)]
    assert found == ["link a device"] * (proof == "recovery code")


def test_a_reset_link_renews_a_linked_device_only_with_its_signature(site):
    account = Account(site)
    phone, link = account.phone, account.holders["reset link"].secret
    body = {"code": link, "password": NEW, "session": True, "device": str(phone.id)}
    challenge = base64.b64decode(site.call("password-reset", body)["challenge"])
    signed = text("Roost 1 login") + text(account.name) + phone.id.to_bytes(8) + challenge
    for signer in account.laptop, phone:
        answer = site.call("password-reset", {**body, "signature": encoded(signer.key.sign(signed))})
        assert answer.get("device") == (str(phone.id) if signer is phone else None)


@pytest.mark.parametrize("deed", DEEDS[-3:])
@pytest.mark.parametrize("winner", ["recovery code", "reset link"])
def test_a_password_that_a_device_has_set_leaves_the_way_back(site, deed, winner):
    account = Account(site)
    device = account.holders["linked device"]
    assert device.set_the_password()
    assert not does(device.also(secret=SIGNED), deed)
    assert account.holders[winner].also(secret=account.operate("reset")["code"]).set_the_password()
    assert does(device.also(secret=NEW if winner == "reset link" else SIGNED), deed)
