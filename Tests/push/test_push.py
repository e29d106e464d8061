"""Tests push notifications and webhooks with real nodes and local push services. Libraries from PyPI decrypt and verify
what the nodes send.
"""

import base64
import contextlib
import email.utils
import json
import os
import pathlib
import re
import subprocess
import tempfile
import time
import unittest
import unittest.mock
import urllib.parse
import urllib.request

import pytest

from harness import build, network, nodes
from harness.certificates import Authority, openssl
from harness.http_client import request
from harness.waiting import PATIENCE, wait_for

from .services import HTTP2, Service, encode
from .device import Device, frame, take

import jwt
from cryptography.hazmat.primitives.asymmetric import ec
from standardwebhooks import Webhook

# Some endpoints name local addresses that the nodes must refuse. In a network of their own, no other program has them.
pytestmark = [pytest.mark.needs("openssl"), pytest.mark.usefixtures("own_network", "roost")]

SECRETS = ["whsec_" + base64.b64encode(os.urandom(32)).decode() for _ in range(2)]
FCM_PATH = "/v1/projects/hens/messages:send"


def admin(node, path):
    token = (node.folder / "data/admin-token").read_text().strip()
    url = f"http://127.0.0.1:{urllib.parse.urlsplit(node.url).port + 2}{path}"
    return request("GET", url, token=token).ok().text


class Case(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.program, cls.port = build.ROOST, cls.enterClassContext(network.free_ports())
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="roost-push-")))
        authority = Authority(cls.folder)
        cls.certificate = authority.issue("service")
        cls.address_certificate = authority.issue("impostor", "IP:127.0.0.1")
        cls.enterClassContext(unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=authority.certificate))
        # The default opener of newer versions of Python keeps the authorities that it has read first.
        cls.addClassCleanup(urllib.request.install_opener, None)
        cls.services = cls.enterClassContext(contextlib.ExitStack())

    @classmethod
    def serve(cls, *arguments, **options):
        """A service that outlives the nodes, which may repeat a push after its test."""
        return cls.services.enter_context(Service(*arguments, **options))

    @classmethod
    def cluster(cls, size, options):
        return nodes.Cluster(cls.program, size, cls.port, options, slots=64)

    @classmethod
    def secret_file(cls, name, text):
        path = cls.folder / name
        path.touch(0o600)
        path.write_text(text)
        return str(path)


class WithCluster(Case):
    @classmethod
    def start(cls, *options):
        cls.service = cls.serve(certificate=cls.certificate)
        options = ["--push-private", "127.0.0.1", "--push-delay-seconds", "1", "--loops", "2", *options]
        cls.nodes = cls.enterClassContext(cls.cluster(3, options)).nodes
        cls.alice = Device(cls.nodes[0])

    def subscriber(self, *answers, origin=None, name=None):
        device = Device(self.nodes[1], name).subscribe(origin or self.service.url)
        self.service.answers[device.path] = list(answers)
        return device

    def count(self, outcome):
        lines = "".join(admin(node, "/metrics") for node in self.nodes)
        pattern = rf'^roost_pushes_total(?=.*"webPush")(?=.*"{outcome}")\S+ (\d+)'
        return sum(map(int, re.findall(pattern, lines, re.MULTILINE)))

    def first_owner(self, device):
        command = [self.program, "user", "show", device.name, "--json", "--data", self.nodes[0].folder / "data"]
        name = json.loads(subprocess.check_output(command))["owners"][0]
        return next(node for node in self.nodes if node.folder.name == name)

    def assert_silent(self, *devices):
        """Waits at each node for a push that takes longer than any other: one to a person at another device."""
        witnesses = {}
        while len(witnesses) < len(self.nodes):
            witness = self.subscriber()
            witnesses[self.first_owner(witness)] = witness
        with contextlib.ExitStack() as sessions:
            for witness in witnesses.values():
                frame(sessions.enter_context(Device(self.nodes[0], witness.name).session()), "drained")
            self.alice.send(*(witness.name for witness in witnesses.values()))
            for witness in witnesses.values():
                self.service.next(witness.path)
        self.assertEqual([self.service.queue(device.path).qsize() for device in devices], [0] * len(devices))


class WebPush(WithCluster):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        library, source = cls.folder / "name_server.so", pathlib.Path(__file__).with_name("name_server.c")
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, source], check=True)
        with unittest.mock.patch.dict(os.environ, LD_PRELOAD=str(library)):
            cls.start("--push-contact", "mailto:admin@example.org")

    def test_a_push_is_encrypted_and_signed_with_the_key_of_the_cluster(self):
        (key,) = {Device(node).request("GET", "/v1/push/key")["key"] for node in self.nodes}
        bob, begun = self.subscriber(), time.time()
        self.alice.send(bob.name)
        push = self.service.next(bob.path)
        self.assertEqual(bob.decrypt(push), {"type": "waiting"})
        token = re.fullmatch(f"vapid t=(.*), k={key}", push.headers["authorization"])[1]
        public = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), base64.urlsafe_b64decode(key + "="))
        claims = jwt.decode(token, public, ["ES256"], audience=self.service.url, subject="mailto:admin@example.org")
        self.assertLess(claims["exp"], time.time() + 86400)
        self.assertAlmostEqual(int(push.headers["ttl"]), 7 * 86400, delta=time.time() - begun + 1)
        with bob.session() as socket:
            take(socket)
        self.alice.send(bob.name, lifetimeS=600)
        second = self.service.next(bob.path)
        self.assertAlmostEqual(int(second.headers["ttl"]), 600, delta=time.time() - begun + 1)
        self.assertEqual(second.headers["topic"], push.headers["topic"])

    def test_a_service_sees_one_token_from_a_node(self):
        bob, tokens = self.subscriber(), set()
        for _ in range(2):
            self.alice.send(bob.name)
            tokens.add(self.service.next(bob.path).headers["authorization"])
            with bob.session() as socket:
                take(socket)
        self.assertEqual(len(tokens), 1)

    def test_what_a_session_leaves_is_pushed(self):
        bob = self.subscriber()
        with bob.session() as socket:
            frame(socket, "drained")
            self.alice.send(bob.name)
            frame(socket, "message")
            ended = time.monotonic()
        self.assertGreater(self.service.next(bob.path).time, ended)

    def test_only_unread_messages_of_others_are_pushed_and_only_once(self):
        member, control, author, blocker, reader, online, unsubscribed = (self.subscriber() for _ in range(7))
        laptop = Device(self.nodes[2], author.name)
        group = laptop.request("POST", "/v1/groups", {"name": "hens", "members": [member.name]})["group"]
        created = time.monotonic()
        laptop.send(group, group, self.alice.name)
        self.assertGreater(self.service.next(member.path).time, created)
        self.alice.send(control.name, kind="CONTROL")
        blocker.request("PUT", f"/v1/blocks/{self.alice.name}")
        unsubscribed.request("DELETE", unsubscribed.resource)
        with Device(self.nodes[2], reader.name).session() as desktop, online.session() as socket:
            frame(desktop, "drained")
            frame(socket, "drained")
            self.alice.send(blocker.name, unsubscribed.name, online.name, reader.name)
            take(desktop, read=True)
            self.assert_silent(member, control, author, blocker, reader, online, unsubscribed)

    def test_404_and_410_end_the_subscription(self):
        for status in [404, 410]:
            bob = self.subscriber((status, {}, b""))
            self.assertEqual(bob.request("GET", bob.resource)["endpoint"], self.service.url + bob.path)
            self.alice.send(bob.name)
            wait_for("the end of the subscription", bob.is_unsubscribed)
        self.assertEqual(self.count("gone"), 2)

    def test_429_and_503_are_retried_as_told(self):
        def until_a_date(socket):
            date = email.utils.formatdate(time.time() + 8, usegmt=True)
            socket.sendall(f"HTTP/1.1 503 Later\r\nretry-after: {date}\r\ncontent-length: 0\r\n\r\n".encode())

        # Without the header the pause is at most 5.5 s. A date in the past gives the shortest pause.
        pauses = {
            self.subscriber((429, {"retry-after": "7"}, b"")): 7, self.subscriber(until_a_date): 7,
            self.subscriber((503, {"retry-after": "Sun, 06 Nov 1994 08:49:37 GMT"}, b"")): 1}
        self.alice.send(*(device.name for device in pauses))
        for device, pause in pauses.items():
            first, second = self.service.next(device.path), self.service.next(device.path)
            self.assertGreaterEqual(second.time - first.time, pause)
        self.assertEqual(self.count("throttled"), 1)

    def test_a_private_address_gets_no_connection(self):
        private = self.serve("127.0.0.2")
        # Only the resolver knows that the last two are addresses.
        hosts = ["127.0.0.2", "[::ffff:127.0.0.2]", "[::1]", "0.0.0.0", "2130706434", "0x7f.2"]
        devices = [self.subscriber(origin=f"https://{host}:{private.port}") for host in hosts]
        devices.append(self.subscriber((307, {"location": private.url}, b"")))
        expected = {"blocked": self.count("blocked") + len(hosts), "refused": self.count("refused") + 1}
        self.alice.send(*(device.name for device in devices))
        wait_for("all outcomes", lambda: all(self.count(outcome) >= count for outcome, count in expected.items()))
        self.assertEqual(private.connections, 0)
        logs = "".join((node.folder / "log").read_text() for node in self.nodes)
        self.assertIn("--push-private", logs)
        self.assertFalse([device for device in devices if device.path in logs], "an endpoint is a secret")

    def test_a_name_that_turns_private_gets_no_second_connection(self):
        service, blocked = self.serve(), self.count("blocked")
        bob = self.subscriber(origin=f"http://rebinding.test:{service.port}")
        service.answers[bob.path] = [(503, {"retry-after": "1", "connection": "close"}, b"")]
        self.alice.send(bob.name)
        service.next(bob.path)
        wait_for("the refusal of the retry", lambda: self.count("blocked") > blocked)

    def test_a_certificate_for_the_address_does_not_replace_one_for_the_name(self):
        impostor = self.serve(certificate=self.address_certificate)
        bob, failed = self.subscriber(origin=impostor.url), self.count("failed")
        self.alice.send(bob.name)
        wait_for("the attempt", lambda: impostor.queues or impostor.connections and self.count("failed") > failed)
        self.assertEqual(impostor.queues, {})

    def test_a_silent_service_or_name_server_delays_nobody(self):
        slow, timeouts = self.serve(key=lambda _: "all"), []
        slow.answers["all"] = [lambda socket: timeouts.append(socket.recv(1))] * 20
        names = [self.subscriber(origin=url).name for url in [slow.url, "https://silent.test"] * 20]
        fast = self.serve(certificate=self.certificate)
        bob = self.subscriber(origin=fast.url)
        self.alice.send(*names)
        slow.next("all")
        self.alice.send(bob.name)
        fast.next(bob.path)
        self.assertEqual(timeouts, [])

    def test_an_endless_answer_is_cut_off(self):
        for head, piece in [(b"HTTP/1.1 200 OK\r\n\r\n", b"x" * 25), (b"", b"HTTP/1.1 100 Continue\r\n\r\n")]:
            results = []

            def flood(socket):
                try:
                    socket.sendall(head + piece * 1_000_000)
                    results.append("read to the end")
                except OSError:
                    results.append("cut off")

            self.alice.send(self.subscriber(flood).name)
            self.assertEqual(wait_for("the end of the answer", lambda: results), ["cut off"])

    def test_a_malformed_answer_harms_nobody(self):
        done, hostile = b"HTTP/1.1 201 Created\r\ncontent-length: 0\r\n\r\n", self.serve()
        answers = [
            b"", b"\xff" * 999, done * 3, b"HTTP/1.1 101 Go\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n" + done,
            b"HTTP/1.1 500 No\r\nretry-after: 18446744073709551615\r\ncontent-length: 9\r\n\r\n",
            b"HTTP/1.1 500 No\r\nretry-after: Sun, 06 Nov 999999999 08:49:37 GMT\r\n\r\n", done]
        for answer in answers:
            bob = Device(self.nodes[0]).subscribe(hostile.url)
            hostile.answers[bob.path] = [lambda socket, answer=answer: socket.sendall(answer)]
            self.alice.send(bob.name)
            hostile.next(bob.path)
        for node in self.nodes:
            node.wait_until_ready()

    def test_a_subscription_ends_with_its_device_or_token(self):
        bob = self.subscriber()
        # More than the register has room for.
        for _ in range(7):
            other = self.subscriber(name=bob.name)
            bob.request("DELETE", f"/v1/devices/{other.id}")
        self.assertEqual(bob.request("GET", other.resource), "UNKNOWN_DEVICE")
        self.assertFalse(bob.is_unsubscribed())
        self.assertTrue(Device(self.nodes[0], bob.name, device=bob.id).is_unsubscribed())

    def test_a_bad_subscription_is_refused(self):
        bob, url = Device(self.nodes[0]), self.service.url
        bodies = [
            bob.subscription("https://user@example.org"), bob.subscription(url, auth="c2hvcnQ"),
            bob.subscription(url, p256dh=encode(b"\4" * 65)), {"apns": {"token": "0f"}}, {"pigeon": {}}]
        for body in bodies:
            self.assertEqual(bob.request("PUT", bob.resource, body), "BAD_SUBSCRIPTION", body)
        other = Device(self.nodes[0], bob.name)
        self.assertEqual(other.request("PUT", bob.resource, bob.subscription(url)), "BAD_SUBSCRIPTION")
        self.assertEqual(self.alice.request("GET", bob.resource), "UNKNOWN_DEVICE")


class OtherServices(WithCluster):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.gateway = cls.serve("127.0.0.2", key=lambda request: json.loads(request.body)["data"]["user"])
        cls.apple = cls.serve(certificate=cls.certificate, handler=HTTP2)
        cls.google = cls.serve(certificate=cls.certificate)
        cls.apple_key = cls.secret_file(
            "apple.p8", openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256").decode())
        account = {
            "project_id": "hens", "client_email": "roost@hens.example", "token_uri": cls.google.url + "/token",
            "private_key": openssl("genpkey", "-algorithm", "RSA").decode()}
        cls.google_key = cls.secret_file("google.pem", account["private_key"])
        cls.start(
            "--webhook-url", cls.gateway.url, "--webhook-secrets", cls.secret_file("secrets", "\n".join(SECRETS)),
            "--webhook-private", "127.0.0.2", "--apns-url", cls.apple.url, "--apns-key", cls.apple_key,
            "--apns-key-id", "KEY", "--apns-team", "TEAM", "--apns-topic", "org.example.hens",
            "--fcm-url", cls.google.url, "--fcm-credentials", cls.secret_file("google.json", json.dumps(account)))

    def test_a_webhook_has_two_signatures_and_keeps_its_id(self):
        bob = Device(self.nodes[0])
        self.gateway.answers[bob.name] = [(404, {"retry-after": "1"}, b"")]
        self.alice.send(bob.name)
        first, second = self.gateway.next(bob.name), self.gateway.next(bob.name)
        for secret in SECRETS:
            event = Webhook(secret).verify(second.body, second.headers)
            self.assertEqual((event["type"], event["data"]), ("device.waiting", {"user": bob.name, "device": bob.id}))
        self.assertEqual(first.headers["webhook-id"], second.headers["webhook-id"])
        self.assertLess(first.headers["webhook-timestamp"], second.headers["webhook-timestamp"])
        bob.subscribe(self.gateway.url)
        wait_for("the refusal of a user's endpoint in the webhook's network", lambda: self.count("blocked"))

    def test_a_gateway_has_15_seconds(self):
        bob, ends = Device(self.nodes[0]), []
        self.gateway.answers[bob.name] = [lambda socket: ends.append((socket.recv(1), time.monotonic()))]
        begun = time.monotonic()
        self.alice.send(bob.name)
        self.assertGreaterEqual(wait_for("the end of the connection", lambda: ends)[0][1] - begun, 15)

    def test_all_nodes_use_one_token_at_apns(self):
        owners, tokens, connections = [], set(), set()
        while len(set(owners)) < 3 or len(owners) < 8:
            bob = Device(self.nodes[0])
            bob.subscribe(apns={"token": bob.id})
            self.apple.answers[f"/3/device/{bob.id}"] = [(410, {}, b'{"reason":"Unregistered"}')]
            self.alice.send(bob.name)
            push = self.apple.next(f"/3/device/{bob.id}")
            wait_for("the end of the subscription", bob.is_unsubscribed)
            owners.append(self.first_owner(bob))
            tokens.add(push.headers["authorization"].removeprefix("bearer "))
            connections.add(push.client)
        (token,) = tokens
        jwt.decode(token, openssl("pkey", "-in", self.apple_key, "-pubout"), ["ES256"], issuer="TEAM")
        self.assertEqual(jwt.get_unverified_header(token)["kid"], "KEY")
        self.assertEqual(push.headers["apns-topic"], "org.example.hens")
        self.assertEqual(json.loads(push.body)["aps"]["mutable-content"], 1)
        self.assertEqual(len(connections), 3)
        self.assertEqual(bob.request("PUT", bob.resource, {"apns": {"token": "../x"}}), "BAD_SUBSCRIPTION")

    def test_fcm_gets_a_new_access_token_after_401(self):
        self.google.answers = {
            "/token": [(200, {}, b'{"access_token":"%d","expires_in":3599}' % number) for number in [1, 2]],
            FCM_PATH: [(401, {"retry-after": "1"}, b""), (404, {}, b'{"errorCode": "UNREGISTERED"}')]}
        bob = Device(self.nodes[0]).subscribe(fcm={"token": "a:b"})
        self.alice.send(bob.name)
        (assertion,) = urllib.parse.parse_qs(self.google.next("/token").body)[b"assertion"]
        jwt.decode(
            assertion, openssl("pkey", "-in", self.google_key, "-pubout"), ["RS256"], issuer="roost@hens.example",
            audience=self.google.url + "/token")
        first, second = self.google.next(FCM_PATH), self.google.next(FCM_PATH)
        self.assertEqual([push.headers["authorization"] for push in [first, second]], ["Bearer 1", "Bearer 2"])
        message = json.loads(second.body)["message"]
        self.assertEqual((list(message["android"]), second.time - first.time >= 10), (["priority", "ttl"], True))
        self.assertEqual((message["token"], message["data"]), ("a:b", {"type": "waiting"}))
        wait_for("the end of the subscription", bob.is_unsubscribed)

    def test_pushes_survive_the_death_of_the_owner_and_of_all_nodes(self):
        later = (503, {"retry-after": "3600"}, b"")
        bob, control = self.subscriber(later, later), self.subscriber()
        self.gateway.answers[bob.name] = [later, later]
        self.alice.send(control.name, kind="CONTROL")
        self.alice.send(bob.name)

        def attempt():
            key = self.service.next(bob.path).headers["authorization"].split(" k=")[1]
            return key, self.gateway.next(bob.name).headers["webhook-id"]

        first = attempt()
        self.first_owner(bob).kill()
        self.assertEqual(attempt(), first)
        for step in [nodes.Node.kill, nodes.Node.start, nodes.Node.wait_until_ready]:
            for node in self.nodes:
                step(node)
        self.assertEqual(attempt(), first)
        self.assert_silent(control)


class Settings(Case):
    def test_a_wrong_setting_stops_the_start_and_shows_no_secret(self):
        wrong = self.secret_file("wrong", "hunter2")
        for options, advice in [
            (["--webhook-url", "https://a.example"], "--webhook-secrets"),
            (["--webhook-url", "http://a.example/hunter2", "--webhook-secrets", wrong], "--webhook-private"),
            (["--webhook-url", "https://a.example", "--webhook-secrets", wrong], "whsec_"),
            (["--fcm-credentials", wrong], "service account"),
        ]:
            result = subprocess.run(
                [self.program, "node", *options], capture_output=True, text=True, cwd=self.folder, timeout=PATIENCE)
            self.assertIn(advice, result.stderr)
            self.assertNotIn("hunter2", result.stderr)

    def test_the_log_tells_servers_and_reasons_apart(self):
        first, second = self.serve(), self.serve()
        cases = [
            (first, 403, "BadJwtToken", "failed"), (first, 403, "BadVapidPublicKey", "failed"),
            (second, 403, "BadJwtToken", "failed"), (second, 406, "TooManyRequests", "throttled")]
        options = ["--push-private", "127.0.0.1", "--push-contact", "mailto:root@localhost"]
        with self.cluster(1, options) as cluster:
            [node] = cluster.nodes
            for service, status, reason, outcome in cases:
                bob = Device(node).subscribe(service.url)
                service.answers[bob.path] = [(status, {}, json.dumps({"reason": reason, "more": "hunter2"}).encode())]
                Device(node).send(bob.name)
                line = "(?m)^" + "".join(rf"(?=.*{word}\b)" for word in [service.url, reason, outcome])
                wait_for(line, lambda: re.search(line, (node.folder / "log").read_text()))
            log = (node.folder / "log").read_text()
        self.assertIn("contact is at localhost", log)
        self.assertNotIn("hunter2", log)

    def test_the_overview_says_that_a_service_works_only_after_an_accepted_push(self):
        service = self.serve()
        with self.cluster(1, ["--push-private", "127.0.0.1", "--push-delay-seconds", "1"]) as cluster:
            [node] = cluster.nodes

            def has_worked():
                services = json.loads(admin(node, "/admin/v1/overview"))["services"]
                return next(each.get("hasWorked") for each in services if each["name"] == "webPush")

            self.assertIsNone(has_worked())
            for status, expected in [(400, False), (201, True), (400, False)]:
                bob = Device(node).subscribe(service.url)
                service.answers[bob.path] = [(status, {}, b"")]
                Device(node).send(bob.name)
                wait_for(f"the result of status {status}", lambda expected=expected: has_worked() is expected)

    @pytest.mark.needs("root")
    def test_a_private_authority_adds_to_those_of_the_system(self):
        system = self.folder / "system"
        system.mkdir()
        public = Authority(system, "ca-certificates")
        pathlib.Path(public.certificate).rename(system / "ca-certificates.crt")
        public.certificate = system / "ca-certificates.crt"
        cluster = self.cluster(1, ["--push-private", "127.0.0.1"])
        [node] = cluster.nodes
        node.command[:0] = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/ssl/certs && exec "$@"', system]
        with cluster:
            for shown in [self.certificate, public.issue("public")]:
                service = self.serve(certificate=shown)
                bob = Device(node).subscribe(service.url)
                Device(node).send(bob.name)
                wait_for("the attempt", lambda: service.queues or "not accepted" in (node.folder / "log").read_text())
                self.assertEqual(list(service.queues), [bob.path])

    def test_an_idle_device_is_warned(self):
        service = self.serve()
        # The warning starts a week before the end, which is at once.
        options = ["--push-private", "127.0.0.1", "--device-idle-days", "7"]
        with self.cluster(1, options) as cluster:
            idle = Device(cluster.nodes[0]).subscribe(service.url)
            with Device(cluster.nodes[0], idle.name).session():
                self.assertEqual(idle.decrypt(service.next(idle.path)), {"type": "ending"})

    def test_s3_needs_a_certificate_for_its_name_too(self):
        keys = self.secret_file("s3", "aws_access_key_id = a\naws_secret_access_key = b\n")
        # The stand-in answers 501 to every request of S3.
        for shown, expected in [
            (self.address_certificate, "failedToValidateHostname"), (self.certificate, r"\b501\b[^Z]"),
        ]:
            options = ["--media-store", "s3://hens", "--s3-endpoint", self.serve(certificate=shown).url]
            with self.cluster(1, [*options, "--s3-credentials", keys]) as cluster:
                wait_for(expected, lambda: re.search(expected, (cluster.nodes[0].folder / "log").read_text()))
                cluster.nodes[0].wait_until_ready()
