"""Single sign-on at two real nodes, with a provider that can issue wrong tokens. One node begins each login, and the
other finishes it. Tests/web/app has the browser's side.
"""

import concurrent.futures
import re
import subprocess
import time

import pytest

from harness import build, certificates, nodes
from harness.http_client import request
from harness.waiting import wait_for

from .provider import CLIENT, SECRET, Provider, base64url, new_key

pytestmark = pytest.mark.needs("openssl")
PASSWORD = "correct horse"


def refused(answer, code, text=""):
    assert answer.get("error", {}).get("code") == code and text in answer["error"]["text"], (answer, code, text)


def new_attempt(fresh=False):
    return {"secret": base64url(nodes.RANDOM.randbytes(32)), "fresh": fresh}


class Site:
    def __init__(self, cluster, provider):
        self.nodes, self.provider = cluster.nodes, provider

    def call(self, path, body=None, token=None, method=None, node=-1):
        url = f"{self.nodes[node].url}/v1/{path}"
        return request(method or ("POST" if body else "GET"), url, body, token=token).json() or {}

    def roost(self, *words):
        return subprocess.check_output([build.ROOST, *words, "--data", self.nodes[0].folder / "data"], text=True)

    def visit(self, subject, fresh=False, **changes):
        attempt = new_attempt(fresh)
        url = self.call("sso/start", attempt, node=0)["url"]
        return {**attempt, "code": self.provider.authorize(url, subject, **changes)}

    def sign_on(self, subject, token=None, invitation=None, **changes):
        return self.call("sso/finish", {**self.visit(subject, **changes), "invitation": invitation}, token)

    def log_in(self, name, password):
        return self.call("sessions", {"name": name, "password": password})

    def join(self, name, invitation=None):
        ticket = self.sign_on(name, invitation=invitation)["ticket"]
        assert self.call("sso/users", {"ticket": ticket, "name": name, "invitation": invitation})["user"] == name
        return self.log_in(name, ticket)["token"]

    def logs(self):
        return "".join((node.folder / "log").read_text() for node in self.nodes)


@pytest.fixture(scope="module")
def authority(tmp_path_factory):
    return certificates.Authority(tmp_path_factory.mktemp("sign-on"))


@pytest.fixture(scope="module")
def provider(port, authority):
    with Provider(port + 40, authority.issue("provider")) as started:
        yield started


@pytest.fixture(scope="module")
def site(roost, port, authority, provider):
    """The first test needs nodes that have not met the provider yet. The last one turns passwords off."""
    secret = authority.folder / "secret"
    secret.write_text(f"{SECRET}\r\n", "utf-8-sig")
    secret.chmod(0o600)
    settings = [
        "--oidc-issuer", provider.issuer.rstrip("/"), "--oidc-client-id", CLIENT, "--oidc-client-secret", str(secret),
        "--public-url", f"http://127.0.0.1:{port}"]
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("SSL_CERT_FILE", authority.certificate)
        with nodes.Cluster(roost, 2, port, settings, slots=8) as cluster:
            nodes.register(cluster.nodes[0], "olga")
            yield Site(cluster, provider)


@pytest.fixture(scope="module")
def ada(site):
    """The token of an account that was made by single sign-on."""
    return site.join("ada")


@pytest.fixture(autouse=True)
def logs_have_no_secrets(site):
    yield
    assert not re.search("s3cret|roost-sign-on|eyJ|code/", site.logs())


def test_a_failing_or_false_provider_stops_only_its_logins(site, provider, authority):
    provider.is_down = True
    refused(site.call("sso/start", new_attempt()), "UNAVAILABLE")
    nodes.register(site.nodes[0], "otto")
    provider.is_down, right = False, provider.metadata
    for change in {"issuer": provider.issuer + "other"}, {"token_endpoint": provider.issuer.replace("https", "http")}:
        provider.metadata = {**right, **change}
        refused(site.call("sso/start", new_attempt()), "UNAVAILABLE")
    provider.metadata = right
    provider.tls.load_cert_chain(*authority.issue("nameless", "DNS:other.example,IP:127.0.0.1"))
    refused(site.call("sso/start", new_attempt()), "UNAVAILABLE")
    provider.tls.load_cert_chain(*authority.paths("provider"))
    assert "url" in site.call("sso/start", new_attempt())
    wait_for("the reason in the log", lambda: "check oidc-issuer" in site.logs())


def test_the_subject_decides_and_never_the_name(site, ada):
    assert site.call("me", token=ada)["user"] == "ada"
    assert site.sign_on("ada", preferred_username="olga")["user"] == "ada"
    assert site.sign_on("new", email="Zoë Holm@example.org")["name"] == "zoe.holm"
    for name in "ada", "olga":
        ticket = site.sign_on("impostor", preferred_username=name)["ticket"]
        refused(site.call("sso/users", {"ticket": ticket, "name": name}), "NAME_TAKEN")
        refused(site.log_in(name, ticket), "SIGN_ON_FAILED")
    refused(site.log_in("ada", site.sign_on("ada")["ticket"][:-8] + "A" * 8), "SIGN_ON_FAILED")
    refused(site.log_in("ada", ""), "WRONG_CREDENTIALS")


def test_wrong_tokens_are_refused(site, provider, ada):
    now = int(time.time())
    cases = {
        "expired": [{"exp": now - 120}, {"exp": None}, {"exp": "never"}, {"nbf": now + 3600}],
        "signed": [{"signer": (None, "none")}, {"signer": (new_key("RS256"), "RS256")},
                   {"signer": (provider.keys()["keys"][-1]["n"], "HS256")}],
        "issuer": [{"iss": provider.issuer + "other"}, {"iss": None}],
        "audience": [{"aud": "other"}, {"aud": []}, {"aud": None}, {"aud": [CLIENT, "other"]}, {"azp": "other"}],
        "nonce": [{"nonce": "other"}, {"nonce": None}],
        "subject": [{"sub": ""}, {"sub": None}],
        "asked": [{"fresh": True, "auth_time": now - 3600}],
    }
    for reason, changes in cases.items():
        for change in changes:
            refused(site.sign_on("ada", **change), "SIGN_ON_FAILED", reason)
    assert site.sign_on("ada", aud=[CLIENT, "other"], azp=CLIENT)["user"] == "ada"
    wait_for("the reason in the log", lambda: "another audience" in site.logs())


def test_a_code_works_once_and_only_with_its_secret(site, ada):
    for change in new_attempt(), {"fresh": True}:
        refused(site.call("sso/finish", {**site.visit("ada"), **change}), "SIGN_ON_FAILED")
    refused(site.call("sso/start", {"secret": "short"}), "BAD_REQUEST")
    attempt = site.visit("ada")
    assert site.call("sso/finish", attempt)["user"] == "ada"
    refused(site.call("sso/finish", attempt), "SIGN_ON_FAILED")


def test_a_new_key_works_and_the_old_one_fails_at_once(site, provider, ada):
    for algorithm in "PS256", "ES256":
        old = provider.key, provider.algorithm
        provider.rotate(algorithm)
        assert site.sign_on("ada")["user"] == "ada"
        refused(site.sign_on("ada", signer=old), "SIGN_ON_FAILED", "signed")


def test_a_person_gets_one_account(site):
    token = site.join("counter")
    for person in range(30 if build.IS_LONG else 2):
        ticket, names = site.sign_on(f"twin{person}")["ticket"], [f"twin{person}.{n}" for n in range(4)]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for n, name in enumerate(names):
                pool.submit(site.call, "sso/users", {"ticket": ticket, "name": name}, node=n % 2)
        # All of them may have lost the race, so each is repeated.
        made = [name for name in names if "user" in site.call("sso/users", {"ticket": ticket, "name": name})]
        found = [name for name in names if "user" in site.call(f"users/{name}", token=token)]
        assert made == found == [site.sign_on(f"twin{person}")["user"]], (made, found)


def test_only_a_fresh_login_confirms_and_a_released_name_is_lost(site, ada):
    token = site.join("ben")
    for login in site.sign_on("ben"), site.sign_on("ada", fresh=True):
        refused(site.call("me", {"password": login["ticket"]}, token, "DELETE"), "SIGN_ON_FAILED")
    ticket = site.sign_on("ben", fresh=True)["ticket"]
    assert site.call("me", {"password": ticket}, token, "DELETE") == {}
    site.roost("user", "release", "ben", "--yes")
    nodes.register(site.nodes[0], "ben")
    refused(site.log_in("ben", ticket), "SIGN_ON_FAILED")
    assert "name" in site.sign_on("ben")


def test_a_disabled_account_stays_closed(site):
    site.join("dora")
    site.roost("user", "disable", "dora")
    ticket = site.sign_on("dora")["ticket"]
    refused(site.log_in("dora", ticket), "ACCOUNT_DISABLED")
    refused(site.call("sso/users", {"ticket": ticket, "name": "dora2"}), "ALREADY_CONNECTED")


def test_connecting_needs_the_password_and_ends_with_it(site):
    token = nodes.register(site.nodes[0], "carl")
    ticket = site.sign_on("carl", token, fresh=True)["ticket"]
    for password, code in ("a guess", "WRONG_CREDENTIALS"), (ticket, "SIGN_ON_FAILED"):
        refused(site.call("me/sso", {"ticket": ticket, "password": password}, token, "PUT"), code)
    assert site.call("me/sso", {"ticket": ticket, "password": PASSWORD}, token, "PUT") == {}
    assert site.log_in("carl", ticket)["user"] == "carl" and site.call("me/sso", token=token)["connected"]
    assert site.call("me/password", {"password": PASSWORD, "newPassword": "another one"}, token, "PUT") == {}
    refused(site.log_in("carl", ticket), "SIGN_ON_FAILED")
    assert not site.call("me/sso", token=token)["connected"]


def test_strangers_need_an_invitation(site, ada):
    early = {"ticket": site.sign_on("stranger")["ticket"], "name": "stranger"}
    for mode, code in ("closed", "SIGN_UP_CLOSED"), ("invitation", "INVITATION_NEEDED"):
        site.roost("sign-up", mode)
        refused(site.sign_on("stranger"), code)
        refused(site.call("sso/users", early), code)
        assert site.log_in("ada", site.sign_on("ada")["ticket"])["user"] == "ada"
    invitation = re.search(r"#invite=(\S+)", site.roost("invite"))[1]
    site.join("guest", invitation)
    refused(site.sign_on("stranger", invitation=invitation), "BAD_INVITATION")
    refused(site.call("sso/users", {**early, "invitation": invitation}), "BAD_INVITATION")
    site.roost("sign-up", "open")


def test_in_place_of_passwords_and_across_a_restart(site, provider, ada, monkeypatch):
    attempt = site.visit("ada")
    provider.metadata["token_endpoint_auth_methods_supported"] = ["client_secret_post"]
    monkeypatch.setenv("ROOST_OIDC_ONLY", "true")
    site.nodes[-1].kill()
    site.nodes[-1].start()
    site.nodes[-1].wait_until_ready()
    assert site.log_in("ada", site.call("sso/finish", attempt)["ticket"])["user"] == "ada"
    refused(site.log_in("olga", PASSWORD), "PASSWORDS_OFF")
    refused(site.call("users", {"name": "paul", "password": PASSWORD}), "PASSWORDS_OFF")
    site.join("paul")
