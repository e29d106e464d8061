"""After a restore, only entries that the nodes had accepted go into a chain without the password."""

import base64

from operators.test_identities import OlderBackup

from .holders import ADD, REMOVE, Account, Keys, encoded


def fetch(account, device, option="&proofs=true"):
    answer = account.site.call(f"users/{account.name}/keys?from=0{option}", token=device.token)
    account.chain[1:] = map(base64.b64decode, answer["entries"])
    return answer.get("proofs")


def upload(account, device, proofs, *changes):
    fetch(account, device, "")
    entries = list(device.entries(account.chain[-1], *changes))
    names = [encoded(verb + other.id.to_bytes(8)) for verb, other in changes]
    body = {"entries": entries, "proofs": proofs and [proofs.get(name, min(proofs.values())) for name in names]}
    answer = account.site.call(f"me/keys/{len(account.chain) - 1}", body, device.token, "PUT")
    assert not answer or answer["error"]["code"] == "WRONG_CREDENTIALS", answer
    return not answer


def test_lost_entries_return_and_new_ones_need_the_password(site):
    plain, forked, old, mixed = accounts = [Account(site) for _ in range(4)]
    for account in plain, forked:
        fetch(account, account.phone)
    for account in plain, forked, mixed:
        fetch(account, account.laptop)
    assert not fetch(plain, forked.phone)
    backup, code = OlderBackup(site.nodes), Keys()
    for account in accounts:
        assert account.owner.append((REMOVE, account.code), (ADD, code), (REMOVE, account.laptop))
    proofs = {account: fetch(account, account.phone) for account in (plain, forked)}
    backup.strike()

    # The laptop is stolen. It poses as a client of release 0.7, or shows the proofs of other entries.
    twin = Keys()
    twin.id = code.id
    for shown in None, proofs[plain]:
        assert not upload(plain, plain.laptop, shown, (REMOVE, plain.phone))
        assert not upload(plain, plain.laptop, shown, (REMOVE, plain.code), (ADD, twin))
    for account in plain, mixed:
        assert not upload(account, account.laptop, proofs[forked], (REMOVE, account.code))

    fetch(forked, forked.phone)
    # A device from after the restore has no right but the proofs.
    forked.phone = Keys(site.log_in(forked.name, forked.owner.secret))
    assert forked.owner.append((ADD, forked.phone))
    # This phone got the new release only after the restore.
    fetch(mixed, mixed.phone)
    for account in plain, forked, old, mixed:
        lost = (REMOVE, account.code), (ADD, code), (REMOVE, account.laptop)
        assert upload(account, account.phone, proofs.get(account), *lost)
        assert site.work(account.phone.token, account.laptop.token) == [True, False]
