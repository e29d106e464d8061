"""People link and lose devices, use recovery codes, and change passwords."""

import json

from operators.restoring.case import admin

from ..model import password
from ..step import Declined, Step
from .restoring import require


def log_in_anew(world, name, secret=None):
    """Returns a new device, and the command that links it."""
    account, device = world.model.holder(name), world.new_device(name)
    device.start(account.home, "--password", secret or account.password)
    return device, device.terminal.see(r"(/add-device .*)\n")[1]


def lose_all(world, name):
    for device in world.devices_of(world.model.holder(name)):
        device.stop()


def recovery(world, name, verb):
    account, device = world.model.holder(name), world.device(name)
    if verb == "save" and "recovery confirm" in device.run(account.home, "recovery", "status").stdout:
        # It saves too. Another device has made the code.
        return device.run(account.home, "recovery", "confirm", input=world.result(account, "code")).stdout
    return device.run(account.home, "recovery", verb, "--password", account.password).stdout


def use_code(world, account, device, *options):
    device.run(account.home, "recovery", "use", *options, input=world.result(account, "code"))


def expect_saved_chats(world, account, device):
    device.start(account.home)
    device.look()
    saved = {*world.saved_chats.get(account.saved, [])} - {message.text for message in world.model.deleted()}
    missing = sorted(text for text in saved if not device.line(text))
    world.expect(not missing, "saved chats come back", f"{device.name} lacks {missing}")
    device.deleted.update(world.saved_deletions.get(account.saved, []))


def require_take_back(world):
    require(world, "user", "take-back")
    if any(admin(site.node, "upgrade")["clusterVersion"] < 10 for site in world.serving()):
        raise Declined


def reset_link(site, name, command=("reset-password",)):
    return json.loads(site.attempt("user", *command, name, "--json", code=0).stdout)["code"]


def has_code(model, name):
    return model.is_active(name) and model.holder(name).open("code")


class LinkDevice(Step):
    name: str

    def allowed(self, model):
        return model.is_present(self.name) and len(model.holder(self.name).devices) == 1

    def perform(self, world):
        device, command = log_in_anew(world, self.name)
        world.device(self.name).ask(command, answer=r"device \d+ is linked")
        device.terminal.see("this device is linked")

    def note(self, model):
        model.add_device(model.holder(self.name))


class LoseDevice(Step):
    """The older one. If the person has another, that removes it."""

    name: str

    def allowed(self, model):
        return model.is_present(self.name)

    def perform(self, world):
        account = world.model.holder(self.name)
        lost, *others = world.devices_of(account)
        number = lost.ask("/devices", answer=r"\* (\d+): .*this device")[1]
        lost.stop()
        for other in others:
            other.ask(f"/remove-device {number}", account.password, answer="is removed")

    def note(self, model):
        account = model.holder(self.name)
        lost = account.devices.pop(0)
        account.grants["device", lost] = not account.devices


class NewIdentity(Step):
    """After the loss of all devices."""

    name: str

    def allowed(self, model):
        return model.is_active(self.name)

    def perform(self, world):
        lose_all(world, self.name)
        self.begin(world, world.model.holder(self.name).password)

    def begin(self, world, secret):
        device, _ = log_in_anew(world, self.name, secret)
        device.ask("/new-identity", secret, answer="you have a new identity")

    def note(self, model):
        account = model.holder(self.name)
        account.end_logins()
        account.end("code")
        model.add_device(account)


class SaveChats(Step):
    name: str
    needs = ("make_code",)
    verb = "save"

    def allowed(self, model):
        return model.is_present(self.name) and has_code(model, self.name)

    def perform(self, world):
        lines = world.device(self.name).lines
        world.saved_chats[world.model.now] = {line.text for line in lines if line.mark in (None, "✓", "✓✓")}
        world.saved_deletions[world.model.now] = {*world.device(self.name).deleted}
        world.keep(recovery(world, self.name, self.verb))

    def note(self, model):
        model.holder(self.name).saved = model.now


class MakeCode(SaveChats):
    needs = ()
    verb = "new"

    def allowed(self, model):
        return model.is_present(self.name)

    def note(self, model):
        super().note(model)
        model.holder(self.name).renew("code", model.now)


class TakeOverChats(SaveChats):
    """Only with the device's own backup, which must add nothing: others' messages would stand behind its own."""

    def perform(self, world):
        require(world, "recovery", "take-over")
        super().perform(world)
        account, device = world.model.holder(self.name), world.device(self.name)
        code = world.result(account, "code")
        listed = device.run(account.home, "recovery", "list", "--retired", input=code).stdout.splitlines()
        others = [line.split()[1] for line in listed if "this device" not in line]
        words = "recovery", "take-over", *(f"--without={other}" for other in others)
        said = device.run(account.home, *words, input=code).stdout
        world.expect("taken over: 0." in said, "no saved message comes twice", said)


class EndCode(SaveChats):
    def perform(self, world):
        recovery(world, self.name, "off")

    def note(self, model):
        model.holder(self.name).end("code")


class UseCode(Step):
    """After the loss of all devices."""

    name: str
    weight = 4
    needs = ("make_code",)

    def allowed(self, model):
        return has_code(model, self.name)

    def perform(self, world):
        lose_all(world, self.name)
        account, device = world.model.holder(self.name), world.new_device(self.name)
        options = ["--password", password(world.model.now), "--remove-others", *["--skip-damage"] * (not account.saved)]
        use_code(world, account, device, *options)
        expect_saved_chats(world, account, device)

    def note(self, model):
        account = model.holder(self.name)
        account.end_logins()
        account.renew("password", model.now)
        model.add_device(account)


class ChangePassword(Step):
    name: str
    works_in_a_cut = True

    def allowed(self, model):
        return model.is_active(self.name)

    def perform(self, world):
        body = {"password": world.model.holder(self.name).password, "newPassword": password(world.model.now)}
        with world.session(self.name) as token:
            world.route(world.home(self.name), "PUT /v1/me/password", body, token).ok()

    def note(self, model):
        model.holder(self.name).renew("password", model.now)


class ResetPassword(ChangePassword):
    command = ("reset-password",)

    def perform(self, world):
        site = world.home(self.name)
        code = reset_link(site, self.name, self.command)
        world.route(site, "POST /v1/password-reset", {"code": code, "password": password(world.model.now)}).ok()
        world.keep(code)

    def note(self, model):
        super().note(model)
        model.holder(self.name).grants["reset link", model.now] = False


class TakeBack(ResetPassword):
    """The owner then begins a new identity."""

    command = ("take-back", "--yes")
    works_in_a_cut = False

    def perform(self, world):
        require_take_back(world)
        lose_all(world, self.name)
        super().perform(world)
        NewIdentity(self.name).begin(world, password(world.model.now))

    def note(self, model):
        super().note(model)
        NewIdentity(self.name).note(model)


class LogOut(ChangePassword):
    """An operator ends the login of the person's program."""

    needs = ("renew_token",)

    def allowed(self, model):
        return model.is_active(self.name) and any(
            not model.may_be_removed(made) for _, made in model.holder(self.name).open("token"))

    def perform(self, world):
        require(world, "user", "log-out")
        site, token = world.home(self.name), world.result(world.model.holder(self.name), "token")
        devices = world.route(site, "GET /v1/devices", token=token).ok().json()["devices"]
        site.operate("user", "log-out", self.name, next(each["device"] for each in devices if each.get("current")))

    def note(self, model):
        model.holder(self.name).end("token")


class RenewToken(ChangePassword):
    """A program of the person logs out, if it was logged in, and logs in."""

    def perform(self, world):
        for _, time in world.model.holder(self.name).open("token"):
            answer = world.route(world.home(self.name), "DELETE /v1/sessions", token=world.results[time])
            if not (answer.status == 401 and world.model.may_be_removed(time)):
                answer.ok()
        world.keep(world.log_in(self.name))

    def note(self, model):
        model.holder(self.name).renew("token", model.now)
