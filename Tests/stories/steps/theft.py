"""A thief with one proof locks the owner out. The owner gets the account back, with or without an operator."""

from security.access.holders import DEEDS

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
from .thief import RULE, Thief, expect_ended, token_of

STOLEN = "stolen horse"


class StealPassword(UseCode):
    weight = 2

    def allowed(self, model):
        return model.is_present(self.name) and has_code(model, self.name) and model.holder(self.name).saved

    def try_routes(self, world, account):
        with world.session(self.name) as token:
            Thief.with_login(world, self.name, token, account.password).try_all("password")

    def set_password(self, world, account):
        """Returns the linked device or the token that the thief then has, if any."""
        body = {"password": account.password, "newPassword": STOLEN, "removeDevices": True}
        token = world.log_in(self.name)
        world.route(world.home(self.name), "PUT /v1/me/password", body, token).ok()
        return token

    def break_in(self, world, account):
        """Returns the thief's linked device or None, and all the thief's tokens."""
        lose_all(world, self.name)
        self.try_routes(world, account)
        held = self.set_password(world, account)
        device = held if isinstance(held, Device) else None
        login = world.route(world.home(self.name), "POST /v1/sessions", {"name": self.name, "password": STOLEN})
        return device, [*filter(None, [token_of(device) if device else held]), login.ok().json()["token"]]

    def expect_nothing_left(self, world, tokens):
        expect_ended(world, self.name, tokens)
        for site in world.serving():
            answer = world.route(site, "POST /v1/sessions", {"name": self.name, "password": STOLEN})
            world.expect(answer.status == 401, RULE, f"the password of {self.name} gets {answer.status}")

    def perform(self, world):
        require_take_back(world)
        account, home = world.model.holder(self.name), world.home(self.name)
        thief, tokens = self.break_in(world, account)
        login, token = {"name": self.name, "password": STOLEN}, tokens[-1]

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
        self.expect_nothing_left(world, tokens)

    def note(self, model):
        super().note(model)
        MakeCode(self.name).note(model)


class StealDevice(StealPassword):
    def try_routes(self, world, account):
        Thief.with_device(world, world.device(self.name)).try_all("linked device")

    def set_password(self, world, account):
        world.device(self.name).run(account.home, "recovery", "password", "--password", STOLEN)
        return world.device(self.name)


class StealCode(StealPassword):
    def try_routes(self, world, account):
        with world.session(self.name) as token:
            Thief.with_code(world, self.name, token, world.result(account, "code")).try_all("recovery code")

    def set_password(self, world, account):
        thief = Device(world, self.name, f"thief{world.model.now}")
        use_code(world, account, thief, "--password", STOLEN, "--remove-others")
        return thief


class StealResetLink(StealPassword):
    weight = 1

    def try_routes(self, world, account):
        link = reset_link(world.home(self.name), self.name)
        with world.session(self.name) as token:
            Thief.with_login(world, self.name, token, link).try_all("reset link")

    def set_password(self, world, account):
        home = world.home(self.name)
        world.route(home, "POST /v1/password-reset", {"code": reset_link(home, self.name), "password": STOLEN}).ok()


class StealLogin(ChangePassword):
    """A bare token takes nothing from the owner, who ends it without an operator."""

    def perform(self, world):
        home, token = world.home(self.name), world.log_in(self.name)
        thief = Thief.with_login(world, self.name, token)
        thief.try_all("login")
        with world.session(self.name) as own:
            world.route(home, f"DELETE /v1/devices/{thief.device.id}", token=own).ok()
        expect_ended(world, self.name, [token])
        world.keep(token)

    def note(self, model):
        model.holder(self.name).grants["token", model.now] = False


class WreckByPassword(StealPassword):
    """The thief also tries to destroy the backups. The owner begins a new identity, and takes the retired ones over."""

    weight = 1

    def perform(self, world):
        require_take_back(world)
        account, now = world.model.holder(self.name), world.model.now
        linked, tokens = self.break_in(world, account)
        # The nodes refuse all this to a stolen device, which has set the password.
        if linked:
            for verb in "new", "off":
                linked.run(account.home, "recovery", verb, "--password", STOLEN, code=None)
        thief = Device(world, self.name, f"wrecker{now}")
        thief.start(account.home, "--password", STOLEN)
        thief.terminal.see("/add-device")
        thief.ask("/new-identity", STOLEN, answer="you have a new identity|the recovery code stays")
        thief.stop()
        tokens.append(token_of(thief))

        TakeBack(self.name).perform(world)
        device = world.devices[now]
        device.run(account.home, "recovery", "take-over", "--skip-damage", input=world.result(account, "code"))
        world.keep(device.run(account.home, "recovery", "new", "--password", password(now)).stdout)
        expect_saved_chats(world, account, device)
        world.saved_chats[now] = world.saved_chats[account.saved]
        self.expect_nothing_left(world, tokens)


class WreckByDevice(WreckByPassword, StealDevice):
    pass


class WreckByCode(WreckByPassword, StealCode):
    pass


class OustPassword(StealPassword):
    """The recovery code wins without an operator."""

    weight = 1

    def perform(self, world):
        require_take_back(world)
        _, tokens = self.break_in(world, world.model.holder(self.name))
        UseCode.perform(self, world)
        self.expect_nothing_left(world, tokens)

    def note(self, model):
        UseCode.note(self, model)


class OustDevice(OustPassword, StealDevice):
    """Meanwhile the thief tries to end the code, with the new password."""

    def set_password(self, world, account):
        device = super().set_password(world, account)
        Thief.with_device(world, device).also(secret=STOLEN).expect_refusal(DEEDS[-3:], "a password set by a device")
        return device
