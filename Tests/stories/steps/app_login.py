"""A customer of an app comes by its token, while the people of the story do other things."""

from ..step import Declined, Step


class VisitApp(Step):
    """The customer has one account in all regions, and keeps it unless data was lost."""

    region: str

    def allowed(self, model):
        return model.serves(self.region)

    def perform(self, world):
        if not world.app:
            raise Declined
        site, body = world.sites[self.region], world.app.body("auth0|5f7c", exp=int(world.now().timestamp()) + 300)
        found = world.route(site, "POST /v1/app/tickets", body).ok().json()
        name, former = found["user"], world.customer
        login = {"name": name, "password": found["ticket"], "makeRoom": True}
        token = world.route(site, "POST /v1/sessions", login).ok().json()["token"]
        if former not in (None, name):
            is_gone = world.route(site, f"GET /v1/users/{former}", token=token).status == 404
            is_lost = world.model.has_gone_back and is_gone
            world.expect(is_lost, "an app's person keeps the account", f"{former} has become {name}")
        for other in world.serving():
            named = world.route(other, "POST /v1/app/users", body).ok().json()["user"]
            world.expect(named == name, "an app's person has one account", f"{name} and {named}")
        world.customer = name
