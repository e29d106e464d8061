"""The promises about access and stored data. They are asked of every region at the end of a story."""

import contextlib
import re
import shutil
import time

from harness.operating import finish
from harness.waiting import wait_for

from .device import Device
from .model import NAMES, password

REFUSAL = re.compile("not the recovery code|not logged in|logged out|disabled")


def succeeds(result):
    """A command that fails for another reason than a refusal proves nothing."""
    assert not result.returncode or REFUSAL.search(result.stderr), f"this is no refusal: {result.stderr}"
    return not result.returncode


def opens(world, region, owner, kind, made):
    """Tries a grant."""
    site, secret = world.sites[region], world.results.get(made)
    match kind:
        case "device":
            # A device that is refused forgets its login, and would not try it in the next region.
            copy = Device(world, owner.name, f"copy{made}{region}{world.model.now}")
            shutil.copytree(world.folder / world.devices[made].name, world.folder / copy.name)
            return succeeds(copy.run(region, "recovery", "status", code=None))
        case "code":
            words = "recovery", "use", "--password", password(0), "--skip-damage"
            return succeeds(Device(world, owner.name, f"code{made}").run(region, *words, input=secret, code=None))
        case "password":
            line, body = "POST /v1/sessions", {"name": owner.name, "password": password(made)}
        case "sign-on":
            line, body = "POST /v1/sessions", {"name": owner.name, "password": world.sign_on.ticket(site, secret)}
        case "token":
            line, body = "GET /v1/me", None
        case "reset link":
            line, body = "POST /v1/password-reset", {"code": secret}
        case "invitation":
            line, body = "POST /v1/sign-up/invitation", {"code": secret["code"]}
        case "group link":
            line, body = f"POST /v1/groups/{world.results[owner.born]}/preview", {"secret": secret}
    answer = world.route(site, line, body, secret if kind == "token" else None)
    assert answer.status in (200, 201, 401, 403, 404), f"{line} answers {answer.status} {answer.text}"
    if kind in ("password", "sign-on") and answer.status == 201:
        world.route(site, "DELETE /v1/sessions", token=answer.json()["token"]).ok()
    return answer.status < 300


def try_grants(world, owner, is_shut_out=False):
    for (kind, made), is_open in owner.grants.items():
        # Steps use the open devices and codes. Files have a check of their own.
        if kind == "file" or (is_open and kind in ("device", "code")):
            continue
        should_open = is_open and not is_shut_out
        if should_open and kind == "token" and world.model.may_be_removed(made):
            continue
        rule = f"an open {kind} works" if should_open else f"an ended {kind} stays ended"
        for region in world.model.regions:
            detail = f"that of {owner.name} from step {made}, in {region}"
            world.expect(opens(world, region, owner, kind, made) == should_open, rule, detail)


def disabled_people(world):
    for account in world.model.accounts:
        if account.state == "disabled":
            try_grants(world, account, is_shut_out=True)


def grants(world):
    model = world.model
    for owner in *model.regions.values(), *model.groups.values():
        try_grants(world, owner)
    for account in model.accounts:
        if model.state(account.name) not in ("lost", "unknown") and account.state != "unknown":
            try_grants(world, account, is_shut_out=account.state != "active")


def seats_and_blocks(world):
    model = world.model
    for name in filter(model.is_active, NAMES):
        account, site = model.holder(name), world.home(name)
        with world.session(name) as token:
            blocked = world.route(site, "GET /v1/blocks", token=token).ok().json()["blocked"]
            world.expect(set(blocked) == account.blocked, "blocks stay as they were set", f"{name} blocks {blocked}")
            listed = world.route(site, "GET /v1/groups", token=token).ok().text
            for group in [group for group in model.groups.values() if account not in group.doubtful]:
                address, detail = world.address(group.name), f"{name} in {group.name}"
                answer = world.route(site, f"GET /v1/groups/{address}", token=token)
                has_seat = answer.status not in (403, 404) and answer.ok()
                if account in group.members:
                    world.expect(has_seat, "a member keeps the seat", detail)
                    is_listed = address in listed or account in group.unlisted
                    world.expect(is_listed, "a member's list has the group", detail)
                else:
                    world.expect(not has_seat and address not in listed, "no seat is kept or inherited", detail)


def sent_files(world):
    for message in world.model.messages:
        if message.has_file and message.time in world.model.files:
            for device in world.connected():
                if device.user != message.author.name and (line := device.line(message.text)):
                    path = world.folder / f"{device.name}-{message.text}"
                    device.terminal.enter(f"/save {line.number} {path}")
                    device.terminal.see(f"saved as .*{path.name}")
                    world.expect(path.read_text() == message.text, "a sent file can be opened", path.name)


def uploads(world):
    model = world.model
    files = [
        (account, made, is_open) for account in model.accounts if account.state not in ("lost", "unknown")
        for (kind, made), is_open in account.grants.items() if kind == "file" and made in model.files]
    if not files or not model.present():
        return

    def answers(made):
        return [world.route(site, f"GET /v1/media/{world.results[made]}", token=token) for site in world.serving()]

    def is_gone(made):
        return all(answer.status == 404 for answer in answers(made))

    with world.session(model.present()[0].name) as token:
        # A deleted account's files go in a node's next round. A start begins one, which may pass a file too early.
        orphans = [made for account, made, _ in files if not account.exists]
        deadline, seconds = time.monotonic() + world.patience, 4
        while not all(map(is_gone, orphans)) and time.monotonic() < deadline:
            for site in world.serving():
                site.restart()
                with contextlib.suppress(AssertionError):
                    wait_for("the round", lambda: all(map(is_gone, orphans)), 0.5, seconds)
            seconds *= 2
        for account, made, is_open in files:
            detail = f"that of {account.name} from step {made}"
            if is_open:
                content = (world.folder / f"upload-{made}").read_bytes()
                world.expect(all(each.body == content for each in answers(made)), "an upload can be opened", detail)
            else:
                world.expect(is_gone(made), "a deleted file stays deleted", detail)


def backups(world):
    for region in world.model.backups:
        result = finish(*world.clock_words, world.roost, "backup", "verify", world.sites[region].backups, code=None)
        world.expect(result.returncode == 0, "a backup can be opened", result.stdout + result.stderr)


def answers_of_regions(world):
    model = world.model
    for name, region in model.regions.items():
        site = world.sites[name]
        said = site.operate("user", "list")
        for account in [model.holder(user) for user in NAMES if model.exists(user)]:
            is_named = re.search(rf"\b{account.name}\b", said) or (account.home != name and "covers only" in said)
            detail = f"{name} lacks {account.name}:\n{said}"
            world.expect(is_named, "a list is whole, or says which region it covers", detail)
        mode = world.route(site, "GET /v1/sign-up").ok().json()["mode"]
        world.expect((mode == "open") == region.is_open, "the mode of sign-up stays", f"{name} has {mode}")
        for other in model.regions.values():
            if other.is_open and not region.is_open:
                said = site.operate("sign-up")
                world.expect(f"{other.name} lets" in said, "sign-up names a region that admits more people", said)


def alarms(world):
    """Their causes are over by now."""
    for site in world.serving():
        site.wait_until_saved()
        world.wait_for("the alarms end", lambda site=site: not site.problems() & {"twoGenerations", "backupLags"}, 1)


# An ended code that works would take the account, so `grants` is last.
ALL = seats_and_blocks, sent_files, alarms, backups, answers_of_regions, uploads, grants
