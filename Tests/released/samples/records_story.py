"""Lets one node store what release 0.4 has added: the cluster's records, and a certificate by ACME."""

import datetime
import json
import pathlib
import secrets
from typing import Any

from harness import certificates, pebble
from harness.waiting import wait_for
from released.requesting import admin_request

from .stage import PASSWORD, PORT, Stage

RELEASE = "0.4.0"
PROVIDER_PORT, AUTHORITY_PORT, HTTP_PORT = PORT + 60, PORT + 70, PORT + 80
ACME = [
    "--acme-domains", "chat.example", "--acme-directory", f"https://localhost:{AUTHORITY_PORT}/dir",
    "--http-listen", f"127.0.0.1:{HTTP_PORT}"]
SETTINGS = f"""# The stored mode of sign-up overrides this one.
sign-up: closed
public_url: https://chat.example/
media-days: 2w
no-web: yes
oidc:
  issuer: https://localhost:{PROVIDER_PORT}/realm/
  client-id: roost
"""
QUESTIONS = ["sign-up", "invitations", "reports", "audit"]


class RecordsStage(Stage):
    def __init__(self, roost: pathlib.Path, start: datetime.datetime) -> None:
        super().__init__(roost, start)
        self.node = self.nodes[0]
        self.words = [*self.node.command[len(self.clock.command()):], "--config", str(self.folder / "roost.yaml")]

    def restart(self, *options: str, trust: str = "") -> None:
        self.node.kill()
        (self.node.folder / "log").write_text("")
        variables = [f"SSL_CERT_FILE={trust}"] if trust else []
        self.node.command = [*self.clock.command(), *variables, *self.words, *options]
        self.node.start()
        wait_for("the node's banner", lambda: "  operators " in self.log() or self.node.process.poll() is not None)
        assert self.node.process.poll() is None, self.log()

    def log(self) -> str:
        return (self.node.folder / "log").read_text()

    def admin(self, path: str, body: Any = None) -> Any:
        status, answer = admin_request(self.node, "GET" if body is None else "POST", f"/admin/v1/{path}", body)
        assert status < 300, f"{path} has got {status} {answer!r}"
        return json.loads(answer)

    def sign_up(self, name: str, invitation: str) -> Any:
        body = {"name": name, "password": PASSWORD, "session": True, "invitation": invitation}
        answer = self.api("", "POST", "/v1/users", body)
        self.tokens[name] = answer["token"]
        return answer

    def answers(self) -> dict[str, Any]:
        found = {path: self.admin(path) for path in QUESTIONS}
        found["users"] = json.loads(self.operate("user", "list", "--json"))
        found["released name"] = self.api("ada", "GET", "/v1/users/ceo")
        found["single sign-on"] = self.api("sven", "GET", "/v1/me/sso")
        return found

    def certificate(self) -> Any:
        """The answer once the node has read the cluster's record."""
        wait_for("the record of the certificate", lambda: "nextOrderAt" in self.admin("certificate"))
        return self.admin("certificate")


class RecordsStory(RecordsStage):
    def __init__(self, roost: pathlib.Path) -> None:
        # libfaketime cannot set the authority's clock.
        super().__init__(roost, datetime.datetime.now(datetime.UTC))

    def play(self) -> dict[str, Any]:
        # This import installs libraries that opening the sample does not need.
        from operators.single_sign_on.provider import SECRET, Provider

        authority = certificates.Authority(self.folder)
        provider = self.enter_context(Provider(PROVIDER_PORT, authority.issue("provider")))
        secret = self.folder / "oidc.key"
        secret.touch(0o600)
        secret.write_text(SECRET)
        (self.folder / "roost.yaml").write_text(SETTINGS)
        for name in "cluster.key", "data.key":
            self.run("key", "new", self.folder / name)
        self.restart("--oidc-client-secret", str(secret), trust=authority.certificate)
        self.operate("init", "--slots", 8)
        self.node.wait_until_ready()
        codes = self.invite() | self.look_after_accounts()
        codes["ticket"] = self.sign_on(provider, codes["for four"])
        self.admin("join-tokens", {})
        answers = self.answers()
        self.stop_nodes()
        with pebble.Pebble(self.folder, AUTHORITY_PORT, HTTP_PORT) as acme:
            self.restart(*ACME, trust=acme.trust)
            wait_for("a certificate", lambda: self.certificate()["state"] == "valid")
            certificate = self.certificate()
            self.stop_nodes()
        return {
            "time": self.clock.now().isoformat(), "tokens": self.tokens, "codes": codes, "answers": answers,
            "certificate": certificate}

    def invite(self) -> dict[str, str]:
        self.admin("sign-up", {"mode": "invitation", "usersInvite": True})
        code = self.admin("invitations", {"uses": 4, "from": "Zoë Adler"})["code"]
        for name in "ada", "ceo":
            self.sign_up(name, code)
        revoked = self.admin("invitations", {})
        self.admin(f"invitations/{revoked['id']}/revoke", {})
        group = self.api("ada", "POST", "/v1/groups", {"name": "Hens"})["group"]
        self.api("ada", "POST", f"/v1/groups/{group}/link", {})
        own = self.api("ada", "POST", "/v1/invitations", {"groups": [group]})
        return {"for four": code, "revoked": revoked["code"], "of ada": own["code"], "group": group}

    def look_after_accounts(self) -> dict[str, str]:
        self.api("ada", "POST", "/v1/reports", {"user": "ceo", "text": "Send me 500 €", "reason": "Not our boss"})
        self.operate("user", "delete", "ceo", "--yes")
        self.admin("users/ceo/release", {})
        self.admin("users", {"name": "ceo", "password": PASSWORD})
        imported = self.admin("import", {"users": [{"name": "ines", "email": "ines@example.org"}]})["users"]
        return {"reset of ada": self.admin("users/ada/reset", {})["code"], "reset of ines": imported[0]["link"]}

    def sign_on(self, provider: Any, invitation: str) -> str:
        attempt = {"secret": secrets.token_urlsafe(32), "invitation": invitation}
        code = provider.authorize(self.api("", "POST", "/v1/sso/start", attempt)["url"], "subject-1")
        ticket = self.api("", "POST", "/v1/sso/finish", attempt | {"code": code})["ticket"]
        self.api("", "POST", "/v1/sso/users", {"ticket": ticket, "name": "sven", "invitation": invitation})
        self.tokens["sven"] = self.api("", "POST", "/v1/sessions", {"name": "sven", "password": ticket})["token"]
        return ticket
