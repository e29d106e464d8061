"""Login by an app's token, at two real nodes without a provider. Tests/security/access has the table of proofs."""

import base64
import concurrent.futures
import hmac
import json
import pathlib
import re
import time

import pytest

from harness import certificates, nodes, packages
from harness.http_client import request
from harness.operating import finish
from harness.waiting import wait_for
from operators.restoring.case import admin
from operators.test_lost_accounts import give_back, lose
from push.services import Service
from security.access.holders import ADD, Keys, text
from security.access.routes import is_welcome

from .app import App, secret_file
from .provider import CLIENT, SECRET, Provider, base64url
from .test_single_sign_on import PASSWORD, Site, refused

[rsa, ec, ed25519, serialization, webhooks] = packages.modules(
    "crypto", *(f"cryptography.hazmat.primitives.asymmetric.{name}" for name in ("rsa", "ec", "ed25519")),
    "cryptography.hazmat.primitives.serialization", "standardwebhooks")
HOOK_SECRET = "whsec_" + base64.b64encode(bytes(32)).decode()
PRIVATE = {"RS256": rsa.generate_private_key(65537, 2048), "ES256": ec.generate_private_key(ec.SECP256R1())}


def public(key):
    form = serialization.PublicFormat.SubjectPublicKeyInfo
    return key.public_key().public_bytes(serialization.Encoding.PEM, form).decode()


class Shop(Site):
    def __init__(self, cluster, app, provider=None):
        super().__init__(cluster, provider)
        self.app = app

    def name(self, subject, node=0, **changes):
        url = f"{self.nodes[node].url}/v1/app/users"
        return request("POST", url, self.app.body(subject, **changes)).ok().json()["user"]

    def ticket(self, subject, **changes):
        return self.call("app/tickets", self.app.body(subject, **changes), node=0)

    def enter(self, subject, **more):
        found = self.ticket(subject)
        return self.call("sessions", {"name": found["user"], "password": found["ticket"], **more})

    def link(self, first, *others):
        """Begins the chain of the first login's account."""
        signer = Keys(first)
        changes = [(ADD, signer), *((ADD, Keys(login)) for login in others)]
        entries = list(signer.entries(text("Roost 1 chain") + text(first["user"]), *changes))
        assert self.call("me/keys/0", {"entries": entries}, first["token"], "PUT") == {}


@pytest.fixture(scope="module")
def gateway():
    with Service(key=lambda post: json.loads(post.body)["data"]["user"]) as started:
        yield started


@pytest.fixture(scope="module")
def shop(roost, port, gateway, tmp_path_factory):
    folder = tmp_path_factory.mktemp("app")
    app = App(folder, "".join(map(public, PRIVATE.values())))
    settings = [
        *app.settings, "--sign-up", "closed", "--webhook-url", gateway.url, "--webhook-private", "127.0.0.1",
        "--webhook-secrets", secret_file(folder / "webhook", HOOK_SECRET)]
    with nodes.Cluster(roost, 2, port, settings, slots=8) as cluster:
        yield Shop(cluster, app)


def test_each_subject_has_one_account_of_its_own(shop):
    subjects = "AbC9", "abc9", "auth0|5f7c", "ada@example.org", "\u00e9", "e\u0301", "x" * 255
    url = f"{shop.nodes[0].url}/v1/app/users"
    made = [request("POST", url, shop.app.body(subject, name="Ada")) for subject in subjects]
    names = [answer.json()["user"] for answer in made]
    assert {answer.status for answer in made} == {201} and len(set(names)) == len(subjects)
    assert [shop.enter(subject)["user"] for subject in subjects] == names
    again = request("POST", url, shop.app.body("AbC9", name="Eve"))
    assert (again.status, again.json()) == (200, {"user": names[0]})
    assert shop.call("me", token=shop.enter("AbC9")["token"])["displayName"] == "Ada"
    assert shop.show(names[2])["signOns"] == [{"issuer": "app:shop", "subject": "auth0|5f7c", "isConnected": True}]
    refused(shop.log_in(names[0], shop.ticket("abc9")["ticket"]), "SIGN_ON_FAILED")


def test_a_name_that_cannot_be_shown_stops_no_login(shop):
    shop.name("long", name="\u202eA\n" + "\u00e4" * 100)
    assert shop.call("me", token=shop.enter("long")["token"])["displayName"] == "A" + "\u00e4" * 63


def test_requests_at_the_same_time_get_the_same_account(shop):
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        for subject in "race 1", "race 2", "race 3":
            [name] = set(pool.map(shop.name, [subject] * 8, [0, 1] * 4))
            assert re.findall(r"\bu[0-9a-f]{16}\b", shop.roost("user", "list", "--search", subject)) == [name]


def test_a_bad_token_gets_401_and_its_reason_is_logged(shop):
    token, now = shop.app.token, int(time.time())
    head, claims, _ = token("eve").split(".")
    signed_by_public_key = hmac.digest(public(PRIVATE["RS256"]).encode(), f"{head}.{claims}".encode(), "sha256")
    reasons = {
        "no key of app-login-keys": [
            token("eve", "k" * 64), token("eve", algorithm="none"), token("eve", algorithm="HS512"),
            token("eve", ec.generate_private_key(ec.SECP256R1()), "ES256"), f"{head}.{claims}.AA",
            f"{head}.{claims}.{base64url(signed_by_public_key)}"],
        "it has expired": [token("eve", exp=now - 120), token("eve", exp=None), token("eve", nbf=now + 200)],
        "more than 10 minutes ahead": [token("eve", exp=now + 3600), token("eve", exp=1e300)],
        "another audience": [token("eve", aud=other) for other in ("mail", [], ["roost", "mail"], None)],
        "another issuer": [token("eve", iss="bank")],
        "its sub is not a string": [token(subject) for subject in (42, "", None, "x" * 256)],
        "it is not a JWT": ["no token at all", "ab.cd.ef"],
        "longer than 4096": [token("eve", name="x" * 4000)]}
    for reason, tokens in reasons.items():
        for wrong in tokens:
            for path in "users", "tickets":
                answer = request("POST", f"{shop.nodes[0].url}/v1/app/{path}", {"token": wrong})
                assert answer.status == 401, (reason, answer.text)
                refused(answer.json(), "SIGN_ON_FAILED", reason)
        wait_for(f"{reason} in the log", lambda reason=reason: reason in shop.logs())
    sent = [wrong for tokens in reasons.values() for wrong in tokens]
    assert not [secret for secret in (*sent, claims, shop.app.secret) if secret in shop.logs()]
    assert shop.logs().count("an app's token was refused") < len(sent)
    assert "app:shop" not in shop.roost("user", "list", "--search", "eve")


def test_a_seventh_device_replaces_a_linked_one_last(shop):
    logins = [shop.enter("many", makeRoom=True) for _ in range(6)]
    assert not any("replaced" in login for login in logins)
    shop.link(*logins[:5])
    refused(shop.enter("many"), "TOO_MANY_DEVICES")
    refused(shop.enter("many", makeRoom=True, replace=logins[0]["device"]), "BAD_REQUEST")
    seventh, eighth = (shop.enter("many", makeRoom=True) for _ in range(2))
    assert (seventh["replaced"], eighth["replaced"]) == (logins[5]["device"], seventh["device"])
    assert shop.work(*(login["token"] for login in [*logins, seventh, eighth])) == [True] * 5 + [False, False, True]

    linked = [shop.enter("all linked") for _ in range(6)]
    shop.link(*linked)
    assert is_welcome(shop.nodes[0], linked[0]["token"])
    assert shop.enter("all linked", makeRoom=True)["replaced"] == linked[1]["device"]


def test_operators_win_over_the_app(shop):
    login, old = shop.enter("leaver"), shop.ticket("leaver")["ticket"]
    name = login["user"]
    shop.roost("user", "disable", name)
    refused(shop.ticket("leaver"), "ACCOUNT_DISABLED")
    refused(shop.log_in(name, old), "ACCOUNT_DISABLED")
    assert shop.name("leaver") == name
    shop.roost("user", "enable", name)

    token = shop.use_link("take-back", name, "--yes")
    found = shop.ticket("leaver", fresh=True)
    assert (found["user"], found["disconnected"], shop.work(login["token"])) == (name, True, [False])
    refused(shop.log_in(name, found["ticket"]), "SIGN_ON_FAILED")
    another = shop.ticket("another", fresh=True)["ticket"]
    refused(shop.call("me/app-login", {"ticket": another, "password": PASSWORD}, token, "PUT"), "ALREADY_CONNECTED")
    assert shop.call("me/app-login", {"ticket": found["ticket"], "password": PASSWORD}, token, "PUT") == {}
    assert shop.enter("leaver")["user"] == name

    shop.roost("user", "delete", name, "--yes")
    shop.roost("user", "release", name, "--yes")
    admin(shop.nodes[0], "users", {"name": name, "password": PASSWORD})
    assert shop.enter("leaver")["user"] != name
    refused(shop.log_in(name, shop.ticket("leaver")["ticket"]), "SIGN_ON_FAILED")


def test_a_login_of_the_app_is_tied_to_no_other_account(shop):
    admin(shop.nodes[0], "users", {"name": "staff", "password": PASSWORD})
    customer, ticket = shop.enter("staff"), shop.ticket("staff", fresh=True)["ticket"]
    assert shop.call("me", {"password": ticket}, customer["token"], "DELETE") == {}
    token = shop.log_in("staff", PASSWORD)["token"]
    refused(shop.call("me/app-login", {"ticket": ticket, "password": PASSWORD}, token, "PUT"), "SIGN_ON_FAILED")
    refused(shop.log_in("staff", ticket), "SIGN_ON_FAILED")
    assert shop.name("staff") not in ("staff", customer["user"])


def test_a_lost_account_is_not_replaced_while_it_can_come_back(start_cluster, tmp_path):
    app = App(tmp_path)
    shop = Shop(start_cluster(1, app.settings, 8), app)
    name = shop.name("ada")
    lose(shop.nodes[0], name)
    refused(shop.call("app/users", app.body("ada")), "UNAVAILABLE", "roost losses")
    give_back(shop.nodes[0], name)
    assert shop.name("ada") == name


def test_the_webhook_hears_once_of_a_person_without_keys(shop, gateway):
    seller, buyer, later = shop.enter("seller"), shop.name("buyer"), shop.name("later")
    gateway.answers[buyer] = [(503, {}, b"")]

    def ask(name):
        refused(shop.call(f"users/{name}/keys", token=seller["token"]), "NO_KEYS")
        return gateway.queue(name).qsize()

    ask(seller["user"])
    wait_for("a second attempt", lambda: ask(buyer) >= 2, 0.2)
    first, second = gateway.next(buyer), gateway.next(buyer)
    event = webhooks.Webhook(HOOK_SECRET).verify(second.body, second.headers)
    assert (event["type"], event["data"]) == ("user.waiting", {"user": buyer})
    assert first.headers["webhook-id"] == second.headers["webhook-id"]
    shop.call("keys", {"users": [buyer, later]}, seller["token"])
    gateway.next(later)
    assert gateway.queue(buyer).empty() and gateway.queue(seller["user"]).empty()


def test_a_message_to_a_person_without_keys_calls_the_webhook(shop, gateway, person):
    admin(shop.nodes[0], "users", {"name": "clerk", "password": PASSWORD})
    clerk, buyer = person("clerk", shop.nodes[0], registers=False), shop.name("new buyer")
    clerk.enter(f"/to {buyer}", "your order has left")
    assert json.loads(gateway.next(buyer).body)["type"] == "user.waiting"


def test_the_rates_of_tickets_and_accounts(start_cluster, tmp_path):
    app = App(tmp_path)
    shop = Shop(start_cluster(1, [*app.settings, "--accounts-per-minute", "1", "--logins-per-minute", "1"], 8), app)
    wait_for("the limit of tickets", lambda: "error" in shop.ticket("busy"), 0)
    refused(shop.ticket("busy"), "RATE_LIMITED")
    assert "ticket" in shop.ticket("calm")
    answers = (shop.call("app/users", app.body(str(number))) for number in range(300))
    refused(next(answer for answer in answers if "error" in answer), "RATE_LIMITED")
    assert shop.name("busy")


@pytest.mark.parametrize(("content", "advice"), [
    ("hunter2", "32 to 512"), ("ssh-ed25519 " + "hunter2" * 9, "32 to 512"), ("", "1 to 3 keys"),
    (("hunter2" * 9 + "\n") * 4, "1 to 3 keys"), (public(rsa.generate_private_key(65537, 1024)), "2048 bits"),
    ("-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----", "-pubout"),
    *(("".join(public(key).splitlines()[1:-1]), "needs the lines")
      for key in (*PRIVATE.values(), ed25519.Ed25519PrivateKey.generate()))], ids=range(9))
def test_a_wrong_key_file_is_explained(roost, tmp_path, content, advice):
    file = secret_file(tmp_path / "keys", content)
    settings = "--app-login-issuer", "shop", "--app-login-keys", file, "--data", tmp_path / "data"
    result = finish(roost, "config", "check", *settings, code=None)
    said = result.stdout + result.stderr
    assert result.returncode and advice in said and "hunter2" not in said, said


@pytest.mark.needs("openssl")
def test_the_app_and_a_provider_have_their_own_people_and_rules(start_cluster, port, tmp_path, monkeypatch):
    authority, app = certificates.Authority(tmp_path), App(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", authority.certificate)
    with Provider(port + 40, authority.issue("provider")) as provider:
        settings = [
            "--app-login-keys", app.keys, "--app-login-issuer", provider.issuer, "--oidc-issuer", provider.issuer,
            "--oidc-client-id", CLIENT, "--oidc-client-secret", secret_file(tmp_path / "oidc", SECRET),
            "--oidc-only", "--oidc-confirm-by-password"]
        shop = Shop(start_cluster(1, settings, 8), app, provider)
        staff, customer = shop.join("ada"), shop.enter("ada")
        assert customer["user"] != "ada" and not shop.call("me/sso", token=customer["token"])["connected"]
        ticket = shop.ticket("ada", fresh=True)["ticket"]
        refused(shop.call("sso/users", {"ticket": ticket, "name": "chosen"}), "SIGN_ON_FAILED")
        refused(shop.log_in(customer["user"], ticket.replace("app-login", "sign-on")), "SIGN_ON_FAILED")
        assert (shop.log_out(sub="ada"), shop.work(staff, customer["token"])) == (200, [False, True])
        assert shop.call("me", {"password": ticket}, customer["token"], "DELETE") == {}


def test_keys_are_replaced_and_accounts_stay(shop):
    """The last test, because it leaves the nodes with another key."""
    name, new = shop.name("stayer"), ed25519.Ed25519PrivateKey.generate()
    assert {shop.name("stayer", key=key, algorithm=algorithm) for algorithm, key in PRIVATE.items()} == {name}
    secret_file(pathlib.Path(shop.app.keys), public(new))
    shop.restart()
    assert shop.name("stayer", key=new, algorithm="EdDSA") == name
    refused(shop.ticket("stayer"), "SIGN_ON_FAILED")
