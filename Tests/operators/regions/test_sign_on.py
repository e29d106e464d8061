"""One person at the provider keeps one account when regions come and go."""

import os
import unittest.mock

import pytest

from harness.certificates import Authority
from harness.regions import wait_until_linked
from operators.single_sign_on.provider import CLIENT, SECRET, Provider
from operators.single_sign_on.test_single_sign_on import Site, refused

from .globe import Globe


@pytest.mark.needs("openssl")
class SignOn(Globe):
    def test_a_link_names_two_accounts_and_a_tie_outlasts_its_region(self):
        authority, secret = Authority(self.folder), self.folder / "secret"
        self.enterContext(unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=authority.certificate))
        provider = self.enterContext(Provider(self.port + 90, authority.issue("provider")))
        secret.touch(0o600)
        secret.write_text(SECRET)
        options = (
            "--oidc-issuer", provider.issuer, "--oidc-client-id", CLIENT, "--oidc-client-secret", str(secret),
            "--public-url", f"http://127.0.0.1:{self.port}")
        west, east = (Site(self.enterContext(self.cluster(place, *options)), provider) for place in (0, 1))
        [europe], [asia] = west.nodes, east.nodes
        for site, name in (west, "west"), (east, "east"):
            site.call("sso/users", {"ticket": site.sign_on("4712")["ticket"], "name": name})
        token, _ = east.join("ada"), east.join("dora")
        plan = self.link(europe, asia, "asia", "--own-name", "europe")
        wait_until_linked([europe, asia])
        for name in "ada", "dora":
            self.operate(asia, "user", "move", name, "--region", "europe")
        self.operate(europe, "user", "disable", "dora")
        self.operate(europe, "backup", europe.folder / "backups", "--pace", 100)
        asia.kill()

        def check():
            ticket = west.sign_on("dora")["ticket"]
            refused(west.call("sso/users", {"ticket": ticket, "name": "dora2"}), "ALREADY_CONNECTED")
            self.assertEqual((west.sign_on("ada")["user"], west.work(token)), ("ada", [True]))
            self.assertEqual((west.log_out(sub="ada"), west.work(token)), (200, [False]))

        self.operate(europe, "region", "unlink", "asia", "--yes")
        check()
        self.restore(europe, "--alone")
        europe.wait_until_ready()
        check()
        self.assertRegex(plan, r"4712 +west.*east.*")
