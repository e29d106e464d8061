"""A thief with one proof locks the owner out. An operator takes the account back, and the owner uses the code."""

from ..access_checks import succeeds
from ..device import Device
from ..model import password
from .devices import (
    ChangePassword,
    MakeCode,
    ResetPassword,
    TakeBack,
    UseCode,
    expect_saved_chats,
    has_code,
    lose_all,
    require_take_back,
    reset_link,
    use_code,
)

STOLEN, RULE = "stolen horse", "a thief keeps nothing"


class StealPassword(UseCode):
    weight = 2

    def allowed(self, model):
        return model.is_present(self.name) and has_code(model, self.name) and model.holder(self.name).saved

    def set_password(self, world, account):
        """Returns the linked device that the thief then has, if any."""
        body = {"password": account.password, "newPassword": STOLEN, "removeDevices": True}
        world.route(world.home(self.name), "PUT /v1/me/password", body, world.log_in(self.name)).ok()

    def perform(self, world):
        require_take_back(world)
        account, home = world.model.holder(self.name), world.home(self.name)
        lose_all(world, self.name)
        thief = self.set_password(world, account)
        login = {"name": self.name, "password": STOLEN}
        token = world.route(home, "POST /v1/sessions", login).ok().json()["token"]

        spare = {"code": reset_link(home, self.name)}
        ResetPassword.perform(TakeBack(self.name), world)
        late, code = Device(world, self.name, f"late{world.model.now}"), world.result(account, "code")
        for region, site in world.sites.items():
            if world.model.serves(region):
                answers = world.route(site, "POST /v1/sessions", login), world.route(site, "GET /v1/me", token=token)
                world.expect(world.route(site, "POST /v1/password-reset", spare).status == 403, RULE, "a reset link")
                said = late.run(region, "recovery", "use", "--password", STOLEN, input=code, code=None).stderr
                is_out = all(answer.status == 401 for answer in answers) and "taken the account back" in said
                world.expect(is_out, RULE, f"that of {self.name}, in {region}: {said}")
        if thief:
            world.expect(not succeeds(thief.run(account.home, "recovery", "status", code=None)), RULE, thief.name)
        super().perform(world)
        now = world.model.now
        world.saved_chats[now] = world.saved_chats[account.saved]
        world.keep(world.devices[now].run(account.home, "recovery", "new", "--password", password(now)).stdout)

    def note(self, model):
        super().note(model)
        MakeCode(self.name).note(model)


class StealDevice(StealPassword):
    def set_password(self, world, account):
        world.device(self.name).run(account.home, "recovery", "password", "--password", STOLEN)
        return world.device(self.name)


class StealCode(StealPassword):
    def set_password(self, world, account):
        thief = Device(world, self.name, f"thief{world.model.now}")
        use_code(world, account, thief, "--password", STOLEN, "--remove-others")
        return thief


class StealResetLink(StealPassword):
    weight = 1

    def set_password(self, world, account):
        home = world.home(self.name)
        world.route(home, "POST /v1/password-reset", {"code": reset_link(home, self.name), "password": STOLEN}).ok()


class StealLogin(ChangePassword):
    """A bare token takes nothing from the owner, who ends it without an operator."""

    def perform(self, world):
        home, token = world.home(self.name), world.log_in(self.name)
        listed = world.route(home, "GET /v1/devices", token=token).ok().json()
        removals = [f"DELETE /v1/devices/{device}" for device in listed.get("linked", [])[:1]]
        for line in "PUT /v1/me/password", "DELETE /v1/me", *removals:
            answer = world.route(home, line, {"password": STOLEN, "newPassword": STOLEN}, token)
            world.expect(answer.status in (401, 403), RULE, f"{line} answers {answer.status} {answer.text}")
        [stolen] = [each["device"] for each in listed["devices"] if each.get("current")]
        with world.session(self.name) as own:
            world.route(home, f"DELETE /v1/devices/{stolen}", token=own).ok()
        world.keep(token)

    def note(self, model):
        model.holder(self.name).grants["token", model.now] = False


class WreckByPassword(StealPassword):
    """The thief also tries to destroy the backups. The owner begins a new identity, and takes the retired ones over."""

    weight = 1

    def perform(self, world):
        require_take_back(world)
        account, now = world.model.holder(self.name), world.model.now
        lose_all(world, self.name)
        # The nodes refuse all this to a stolen device, which has set the password.
        if linked := self.set_password(world, account):
            for verb in "new", "off":
                linked.run(account.home, "recovery", verb, "--password", STOLEN, code=None)
        thief = Device(world, self.name, f"wrecker{now}")
        thief.start(account.home, "--password", STOLEN)
        thief.terminal.see("/add-device")
        thief.ask("/new-identity", STOLEN, answer="you have a new identity|the recovery code stays")
        thief.stop()

        TakeBack(self.name).perform(world)
        device = world.devices[now]
        device.run(account.home, "recovery", "take-over", "--skip-damage", input=world.result(account, "code"))
        world.keep(device.run(account.home, "recovery", "new", "--password", password(now)).stdout)
        expect_saved_chats(world, account, device)
        world.saved_chats[now] = world.saved_chats[account.saved]


class WreckByDevice(WreckByPassword, StealDevice):
    pass


class WreckByCode(WreckByPassword, StealCode):
    pass
