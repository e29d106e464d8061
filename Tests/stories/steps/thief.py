"""What a thief tries on the routes. Tests/security/access has the requests, and reads the manual's table of proofs."""

import base64
import contextlib
import dataclasses
import json
import re
import sqlite3
import types
import weakref

from harness import packages
from released.surfaces.node import NO_ROUTE
from security.access.holders import REMOVE, TABLE, Holder, Keys, does, ed25519, text
from security.access.routes import ROWS, answer_to, begin, is_refusal, is_welcome

hashes, hkdf = packages.modules(
    "crypto", "cryptography.hazmat.primitives.hashes", "cryptography.hazmat.primitives.kdf.hkdf")
RULE, TABLE_RULE = "a thief keeps nothing", "a proof does only what the table says"
LOG_OUT = "client", "/v1/sessions", "DELETE"
# In this order, a DELETE undoes its PUT.
ROUTES = sorted((route for route in ROWS if route[0] == "client" and route != LOG_OUT), reverse=True)
NO_SECRET = "no-password"
# The names and proofs of each story's thieves so far.
CALLERS = weakref.WeakKeyDictionary()


def stored(device, query):
    """A value from the database of a device that is not running."""
    folder = device.world.folder / device.name
    [path] = {path.resolve() for path in folder.glob("roost/*/roost.sqlite")}
    with contextlib.closing(sqlite3.connect(path)) as database:
        return database.execute(query).fetchone()[0]


def token_of(device):
    return json.loads(stored(device, "SELECT json FROM setting WHERE name = 'token'"))


def is_missing(status, body):
    """A node lacks the routes of later releases, and those of sign-on if it has no provider."""
    return status == 405 or NO_ROUTE in body


def call(world, node, route, token, passing=(429,)):
    """Several thefts in a row reach a rate limit, whose answer says nothing about the token."""
    def attempt():
        found = answer_to(begin(node, *route, token), errors=(500,))
        return found[0] not in passing and found

    return world.wait_for(f"another answer than {passing} to {route}", attempt, 0.3)


def expect_ended(world, name, tokens):
    """No route of any region takes one of the tokens. One that is for anybody answers as it does to anybody."""
    def answer(site, route, token):
        return call(world, site.node, route, token, (429,) if ROWS[route] == "anybody" else (429, 503))

    def opens(site, route, token):
        found = answer(site, route, token)
        if is_refusal(*found) or is_missing(*found):
            return False
        return ROWS[route] != "anybody" or found[0] not in (503, answer(site, route, "")[0])

    for region in filter(world.model.serves, world.sites):
        site = world.sites[region]
        for token in tokens:
            opened = ["the WebSocket"] * is_welcome(site.node, token)
            opened += [f"{route[2]} {route[1]}" for route in [*ROUTES, LOG_OUT] if opens(site, route, token)]
            world.expect(not opened, RULE, f"a token of {name} opens in {region}: {', '.join(opened)}")


def keys(device, token=None, seed=None):
    found = Keys({"device": device, "token": token})
    if seed:
        found.key = ed25519.Ed25519PrivateKey.from_private_bytes(seed)
    return found


@dataclasses.dataclass
class Thief(Holder):
    world: object

    @classmethod
    def with_login(cls, world, name, token, secret=NO_SECRET):
        """The token shows the thief the account's chain and devices."""
        def get(path):
            return world.route(site, f"GET /v1/{path}", token=token).ok().json()

        site, entries = world.home(name), []
        while more := get(f"users/{name}/keys?prekeys=false&from={len(entries)}")["entries"]:
            entries += map(base64.b64decode, more)
        listed = get("devices")
        [login] = [keys(each["device"], token) for each in listed["devices"] if each.get("current")]
        others = [keys(each["device"]) for each in listed["devices"] if not each.get("current")]
        code = next((each for each in others if each.id.to_bytes(8).startswith(b"code")), None)
        phone = next((each for each in others if each is not code and str(each.id) in listed.get("linked", [])), None)
        account = types.SimpleNamespace(
            name=name, node=site.node, chain=[text("Roost 1 chain") + text(name), *entries], login=login, code=code,
            phone=phone)
        return cls(account, login, secret, login, world)

    @classmethod
    def with_device(cls, world, device):
        thief = cls.with_login(world, device.user, token_of(device))
        # The record begins with the user, the device's id and the length of its signing key.
        seed = stored(device, "SELECT bytes FROM record WHERE name = x'000000'")[len(text(device.user)) + 9:][:32]
        return thief.signing(keys(thief.device.id, seed=seed))

    @classmethod
    def with_code(cls, world, name, token, code):
        letters = re.sub(r"\W", "", code).encode()
        derived = hkdf.HKDF(hashes.SHA256(), 36, text(name), text("Roost 1 recovery")).derive(letters)
        signer = keys(int.from_bytes(b"code" + derived[32:]), seed=bytes([derived[0] | 1]) + derived[1:32])
        return cls.with_login(world, name, token).signing(signer)

    def signing(self, signer):
        public = signer.key.public_key().public_bytes_raw()
        assert any(public in entry for entry in self.account.chain), "the chain lacks the stolen key"
        return self.also(signer=signer)

    def send(self, line, body):
        def attempt():
            answer = Holder.send(self, line, body)
            return answer.status not in (429, 503) and answer

        return self.world.wait_for(f"another answer than 429 or 503 to {line}", attempt, 0.2)

    def connect_sign_on(self):
        world = self.world
        if not world.sign_on or world.model.silent:
            return False
        ticket = world.sign_on.ticket(world.home(self.account.name), f"thief{world.model.now}", self.device.token)
        return self.ask("PUT me/sso", ticket=ticket)

    def save_a_backup_of_chats(self):
        return self.account.code and super().save_a_backup_of_chats()

    def log_a_linked_device_out(self):
        return self.account.phone and super().log_a_linked_device_out()

    def replace_the_code(self):
        """Only its first half, which needs no device to be linked."""
        return self.account.code and self.append((REMOVE, self.account.code))

    def expect_refusal(self, deeds, proof):
        for deed in deeds:
            self.world.expect(not does(self, deed), TABLE_RULE, f"{proof} of {self.account.name}: {deed}")

    def call_routes(self, proof):
        """A second thief with the same proof only reads. An account's limit for changes lasts for a dozen rounds."""
        name, earlier = self.account.name, CALLERS.setdefault(self.world, set())
        for route in ROUTES:
            if route[2] == "GET" or (name, proof) not in earlier:
                is_refused = is_refusal(*call(self.world, self.account.node, route, self.device.token))
                self.world.expect(not is_refused, TABLE_RULE, f"{route} refuses a login of {name}")
        earlier.add((name, proof))

    def try_all(self, proof):
        """Calls each route with names that nobody has, and then tries all that the table bars."""
        # In a cut, the search for such a name would wait for the silent region.
        if not self.world.model.silent:
            self.call_routes(proof)
        self.expect_refusal([deed for deed, cell in TABLE[proof].items() if cell != "yes"], proof)
