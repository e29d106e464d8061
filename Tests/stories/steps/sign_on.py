"""People connect single sign-on, use it, lose it to a thief, and are logged out by its provider."""

from ..access_checks import opens
from ..step import Step
from .devices import NewIdentity, lose_all, require_take_back
from .theft import STOLEN, StealPassword


def is_connected(model, name):
    return model.is_active(name) and model.holder(name).open("sign-on")


def ticket(world, name):
    return world.sign_on.ticket(world.home(name), world.result(world.model.holder(name), "sign-on"))


class ConnectSignOn(Step):
    name: str

    def allowed(self, model):
        return model.is_active(self.name) and not is_connected(model, self.name)

    def perform(self, world):
        # Release 0.7 does not note whose an account is.
        require_take_back(world)
        home, subject = world.home(self.name), f"subject{world.model.now}"
        with world.session(self.name) as token:
            password = world.model.holder(self.name).password
            body = {"ticket": world.sign_on.ticket(home, subject, token), "password": password}
            world.route(home, "PUT /v1/me/sso", body, token).ok()
        world.keep(subject)

    def note(self, model):
        model.holder(self.name).renew("sign-on", model.now)


class UseSignOn(NewIdentity):
    """Its ticket stands for the password."""

    needs = ("connect_sign_on",)

    def allowed(self, model):
        return is_connected(model, self.name)

    def perform(self, world):
        lose_all(world, self.name)
        self.begin(world, ticket(world, self.name))


class LeaveProvider(UseSignOn):
    """Nothing lets the person in until the provider does."""

    def perform(self, world):
        account = world.model.holder(self.name)
        lose_all(world, self.name)
        world.sign_on.log_out(world.serving()[-1], world.result(account, "sign-on"))
        for kind, made in account.open("password") + account.open("token") + account.open("device"):
            for region in world.model.regions:
                detail = f"the {kind} of {self.name}, in {region}"
                world.expect(not opens(world, region, account, kind, made), "a logout ends all logins", detail)
        super().perform(world)


class StealSignOn(StealPassword):
    weight = 1
    needs = (*StealPassword.needs, "connect_sign_on")

    def allowed(self, model):
        return super().allowed(model) and is_connected(model, self.name) and not model.silent

    def set_password(self, world, account):
        home, proof = world.home(self.name), ticket(world, self.name)
        token = world.route(home, "POST /v1/sessions", {"name": self.name, "password": proof}).ok().json()["token"]
        body = {"password": proof, "newPassword": STOLEN, "removeDevices": True}
        world.route(home, "PUT /v1/me/password", body, token).ok()
        return token
