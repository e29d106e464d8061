"""An account with every kind of proof, and somebody who has some of them and tries all ways to a deed."""

import base64
import dataclasses
import hashlib
import os
import re

from harness import build, packages
from harness.http_client import request
from harness.operating import admin_port, admin_token
from operators.restoring.case import admin

[ed25519] = packages.modules("crypto", "cryptography.hazmat.primitives.asymmetric.ed25519")
PASSWORD, NEW, SIGNED = "correct-horse", "battery-staple", "signed-horse"
ADD, REMOVE = b"\1", b"\2"
REFUSALS = {
    "UNAUTHENTICATED", "WRONG_CREDENTIALS", "BAD_KEYS", "NO_KEYS", "BAD_RESET_LINK", "CODE_PROTECTED", "CODE_ENDED",
    "ACCOUNT_DISABLED", "TOKEN_WRONG", "SIGN_ON_FAILED"}
SECTION = (build.ROOT / "Sources/Docs/Run/Security.md").read_text().split("## What each proof may do")[1]
HEAD, _, *ROWS = ([cell.strip() for cell in line.split("|")[1:-1]] for line in SECTION.split("\n\n")[1].splitlines())
TABLE = {proof: {row[0]: row[column] for row in ROWS} for column, proof in enumerate(HEAD) if proof}
DEEDS = [row[0] for row in ROWS]


def does(holder, deed):
    return bool(getattr(holder, re.sub(r"\W", "_", deed))())


def text(value):
    return bytes([len(value)]) + value.encode()


def encoded(data):
    return base64.b64encode(data).decode()


class Keys:
    """Those of a login, or without one of a recovery code."""

    def __init__(self, login=None):
        self.id = int(login["device"]) if login else int.from_bytes(b"code" + os.urandom(4))
        self.token, self.key = login and login["token"], ed25519.Ed25519PrivateKey.generate()

    def entries(self, last, *changes):
        for verb, device in changes:
            public = device.key.public_key().public_bytes_raw() * 2 if verb == ADD else bytes(64)
            last = hashlib.sha256(last).digest() + verb + device.id.to_bytes(8) + public + self.id.to_bytes(8)
            last += self.key.sign(text("Roost 1 entry") + last)
            yield encoded(last)


class Account:
    def __init__(self, site):
        self.site, self.node, self.name = site, site.nodes[0], os.urandom(6).hex()
        self.create()
        self.phone, self.laptop, self.login = (Keys(site.log_in(self.name, PASSWORD)) for _ in range(3))
        self.code, self.chain = Keys(), [text("Roost 1 chain") + text(self.name)]
        self.owner = Holder(self, self.phone, PASSWORD, self.phone)
        assert self.owner.append((ADD, self.phone), (ADD, self.laptop), (ADD, self.code))
        assert self.owner.connect_sign_on(self.name)
        nothing = Holder(self, self.login, "no-password", self.login)
        self.holders = {
            "login": nothing,
            "password": nothing.also(secret=PASSWORD),
            "sign-on": nothing.also(secret=site.sign_on(self.name, fresh=True)["ticket"]),
            "linked device": nothing.also(device=self.laptop, signer=self.laptop),
            "recovery code": nothing.also(signer=self.code),
            "reset link": nothing.also(secret=self.operate("reset")["code"]),
            "operator": nothing.also(secret=admin_token(self.node))}

    def create(self):
        self.site.call("users", {"name": self.name, "password": PASSWORD})

    def operate(self, verb):
        path = "user" if verb in ("disable", "delete") else f"users/{self.name}/{verb}"
        answer = admin(self.node, path, {"user": self.name, "action": verb})
        assert answer["user"] == self.name
        return answer

    def take_back(self):
        assert self.owner.also(secret=self.operate("take-back")["code"]).reset()


class AppAccount(Account):
    """An app has made it. It has got a password, and was connected to the app again."""

    def create(self):
        self.subject, site = self.name, self.site
        login, ticket = site.enter(self.subject), site.ticket(self.subject, fresh=True)["ticket"]
        self.name, token = login["user"], login["token"]
        assert not site.call("me/password", {"password": ticket, "newPassword": PASSWORD}, token, "PUT")
        assert not site.call("me/app-login", {"ticket": ticket, "password": PASSWORD}, token, "PUT")
        assert not site.call("sessions", token=token, method="DELETE")

    def holder(self, **claims):
        return self.holders["login"].also(secret=self.site.ticket(self.subject, **claims)["ticket"])


@dataclasses.dataclass
class Holder:
    account: Account
    device: Keys
    secret: str
    signer: Keys

    def also(self, **proofs):
        return dataclasses.replace(self, **proofs)

    def send(self, line, body):
        (method, path), node = line.split(), self.account.node
        if path.startswith("/admin"):
            return request(method, f"http://127.0.0.1:{admin_port(node)}{path}", body, token=self.secret)
        return request(method, f"{node.url}/v1/{path}", body, token=self.device.token)

    def ask(self, line, **body):
        """The answer, unless the proof is refused. Any other error would prove nothing."""
        answer = self.send(line, {"password": self.secret, **body})
        assert answer.status < 300 or answer.json()["error"]["code"] in REFUSALS, f"{line}: {answer.text}"
        return answer.status < 300 and answer

    def append(self, *changes):
        chain = self.account.chain
        entries = list(self.signer.entries(chain[-1], *changes))
        if answer := self.ask(f"PUT me/keys/{len(chain) - 1}", entries=entries):
            chain += map(base64.b64decode, entries)
        return answer

    def reset(self, **more):
        return self.ask("POST password-reset", code=self.secret, password=NEW, **more)

    def log_in(self, **more):
        return self.ask("POST sessions", name=self.account.name, **more) or self.reset(session=True, **more)

    def set_the_password(self):
        signer = {"name": self.account.name, "device": str(self.signer.id), "password": SIGNED}
        if asked := self.ask("POST recovery", **signer):
            signed = text("Roost 1 password") + base64.b64decode(asked.json()["challenge"]) + SIGNED.encode()
            return self.ask("POST recovery", **signer, signature=encoded(self.signer.key.sign(signed)))
        return self.ask("PUT me/password", newPassword=NEW) or self.reset()

    def connect_sign_on(self, subject=None):
        ticket = self.account.site.sign_on(subject or os.urandom(6).hex(), fresh=True)["ticket"]
        return self.ask("PUT me/sso", ticket=ticket)

    def link_a_device(self):
        return self.append((ADD, self.account.login))

    def save_a_backup_of_chats(self):
        return self.ask("PATCH me/backup", code=str(self.account.code.id))

    def log_a_linked_device_out(self):
        phone = self.account.phone
        return (
            self.ask(f"DELETE devices/{phone.id}") or self.append((REMOVE, phone)) or self.log_in(replace=str(phone.id))
            or self.ask(f"POST /admin/v1/users/{self.account.name}/devices/{phone.id}/log-out"))

    def replace_the_code(self):
        """A code cannot sign after its own removal, so it links a device first."""
        account = self.account
        if self.signer is account.code and self.link_a_device():
            return self.also(signer=account.login).replace_the_code()
        return self.append((REMOVE, account.code), (ADD, Keys()))

    def begin_a_new_identity(self):
        [entry] = self.device.entries(self.account.chain[0], (ADD, self.device))
        return self.ask("POST me/identity", entry=entry)

    def delete_the_account(self):
        return self.ask("DELETE me") or self.ask("POST /admin/v1/user", user=self.account.name, action="delete")
