"""Checks the claims of Security.md on real nodes, with OpenSSL, curl and tcpdump. They share no code with Roost.

With --long, testssl.sh scans the client port. To renew testssl.txt, copy its report from .build/roost-tests.
"""

import base64
import contextlib
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import ssl
import struct
import subprocess
import tempfile
import time
import unittest
import unittest.mock
import urllib.parse
import urllib.request

import pytest

from harness import http_client, nodes, plaintext
from harness.build import REPORTS, ROOST
from harness.certificates import Authority
from harness.people import Chat, send_plain
from harness.waiting import PATIENCE, wait_for

from .raw_client import RawClient

pytestmark = [pytest.mark.needs("openssl"), pytest.mark.usefixtures("for_unittest")]

HERE = pathlib.Path(__file__).resolve().parent
DO_NOT_RESTART = 3
FAKETIME = f"/usr/lib/{os.uname().machine}-linux-gnu/faketime/libfaketimeMT.so.1"


def run(*command):
    return subprocess.run(
        list(map(str, command)), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
        timeout=600 if command[0] == "testssl" else PATIENCE)


def metric(name, node):
    """A metric of the node; 0 if it has none of that name."""
    token = (node.folder / "data/admin-token").read_text().strip()
    url = f"http://127.0.0.1:{urllib.parse.urlsplit(node.url).port + 2}/metrics"
    match = re.search(rf"(?m)^{re.escape(name)} (\S+)", http_client.request("GET", url, token=token).ok().text)
    return float(match[1]) if match else 0


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.authority = Authority(self.folder)
        self.clients, self.peers = ("127.0.0.1", self.port), ("127.0.0.1", self.port + 1)
        self.enterContext(unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=self.authority.certificate))
        # The report of a crash would keep the ports of the node open, and fail all later tests too.
        os.environ.setdefault("SWIFT_BACKTRACE", "enable=no")
        # The default opener of newer versions of Python keeps the authorities that it has read first.
        urllib.request.install_opener(None)
        self.addCleanup(urllib.request.install_opener, None)
        self.key = self.new_key("cluster.key")

    def new_key(self, name):
        self.succeed(ROOST, "key", "new", self.folder / name)
        return str(self.folder / name)

    def cluster(self, size, *options):
        return self.enterContext(nodes.Cluster(ROOST, size, self.port, options, slots=64)).nodes

    def lone_node(self, number, *options, seed=None):
        node = nodes.Node(ROOST, self.folder, number, self.port, "%s:%d" % (seed or self.peers), options)
        self.addCleanup(node.kill)
        return node

    def succeed(self, *command):
        result = run(*command)
        self.assertEqual(result.returncode, 0, result.stdout)
        return result.stdout

    def refuses_to_start(self, node, text):
        result = run(*node.command)
        self.assertIn(text, result.stdout)
        self.assertEqual(result.returncode, DO_NOT_RESTART)
        return result.stdout

    def logs(self, node, text):
        deadline = time.monotonic() + PATIENCE
        while text not in (log := (node.folder / "log").read_text()) and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertIn(text, log)

    @contextlib.contextmanager
    def tcpdump(self, ports):
        """Captures the traffic of these ports. The file is complete after the `with` block."""
        file, end = self.folder / "capture", b"the end of the capture"
        # The buffer holds a whole test, in case tcpdump gets no processor. With --immediate-mode it would not.
        command = ["tcpdump", "-i", "lo", "-U", "-B", "65536", "-Z", "root", "-w", file,
                   " or ".join(f"port {port}" for port in ports)]
        with subprocess.Popen(command, stderr=subprocess.PIPE) as tcpdump:
            try:
                tcpdump.stderr.readline()
                yield file
                with socket.socket(type=socket.SOCK_DGRAM) as marker:
                    while end not in file.read_bytes() and tcpdump.poll() is None:
                        marker.sendto(end, ("127.0.0.1", ports[0]))
                        time.sleep(0.1)
            finally:
                tcpdump.terminate()
            self.assertIn(b"\n0 packets dropped by kernel", tcpdump.stderr.read())

    def talk(self, cluster):
        return self.succeed(ROOST, "demo", "--nodes", ",".join(node.url for node in cluster))

    def send_file(self, cluster, content):
        """Uploads a file to the first node, and reads it from the last one. Returns the head of a request for it."""
        file = self.folder / "file"
        file.write_bytes(content)
        token = nodes.register(cluster[0], "photographer")
        curl = ["curl", "-sSf", "--cacert", self.authority.certificate, "-H", f"Authorization: Bearer {token}"]
        self.succeed(*curl, "-H", "Tus-Resumable: 1.0.0", "-H", f"Upload-Length: {len(content)}",
                     "-H", f"Upload-Metadata: id {base64.b64encode(nodes.file_id(file).encode()).decode()}",
                     "-H", "Content-Type: application/offset+octet-stream", "--data-binary", f"@{file}",
                     f"{cluster[0].url}/v1/media")
        self.succeed(*curl, "-o", self.folder / "copy", f"{cluster[-1].url}/v1/media/{nodes.file_id(file)}")
        self.assertTrue((self.folder / "copy").read_bytes() == content)
        return f"GET /v1/media/{nodes.file_id(file)} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {token}\r\n\r\n"


class EndToEnd(Case):
    def converse(self, cluster):
        """Two people use every kind of message, directly and in a group. Returns what only they may know."""
        alice = self.enterContext(Chat(ROOST, self.folder, "alice", cluster[0]))
        bob = self.enterContext(Chat(ROOST, self.folder, "bob", cluster[-1]))
        for person in (alice, bob):
            person.prints("* connected to")
        secrets = []
        for place, command, reaction in [("bob", "/to bob", "🦉🌙🌲"), ("hens", "/group hens bob", "🐓🌞🌽")]:
            quoted, reply, edit, name, content = (
                f"secret {kind} for {place}" for kind in ("question", "reply", "edit", "name", "content"))
            (self.folder / name).write_text(content * 100)
            alice.enter(command, quoted)
            bob.prints(quoted)
            bob.enter("/to alice" if place == "bob" else "/to hens", f"/react {reaction}", f"/reply {reply}")
            alice.prints(reaction)
            alice.prints(f"“{quoted}”) {reply}")
            alice.enter(f"/edit {edit}", f"/send {self.folder / name}")
            bob.prints(edit)
            bob.prints(name)
            number = re.search(rf"\[(\d+)\] {name}", bob.output.read_text())[1]
            bob.enter(f"/save {number} {self.folder / 'bob'}")
            bob.prints(f"[{number}] is saved")
            self.assertEqual((self.folder / "bob" / name).read_text(), content * 100)
            secrets += [quoted, reply, edit, name, content, reaction]
        return secrets

    @pytest.mark.needs("root", "tcpdump")
    def test_only_the_readers_can_read(self):
        # The control travels masked and in base64, and LZ4 shortens it: a simple search would not find it.
        control = "anybody can read this, " * 40
        client_ports = [self.port + 10 * number for number in range(3)]
        with self.tcpdump(range(self.port, self.port + 30)) as file:
            cluster = self.cluster(3)
            send_plain(cluster, control)
            secrets = self.converse(cluster)
            for node in cluster:
                node.kill()
        capture = file.read_bytes()
        streams = plaintext.tcp_streams(capture)
        places = {
            "from clients": [plaintext.unmasked(data) for (_, port), data in streams if port in client_ports],
            "to clients": [data for (port, _), data in streams if port in client_ports],
            "between nodes": [data for ports, data in streams if not set(ports) & set(client_ports)],
            "all packets": [capture],
            **{f"files of {node.folder.name}": plaintext.stored(node.folder) for node in cluster},
        }
        for name, place in places.items():
            with self.subTest(name):
                self.assertEqual(plaintext.found([control, *secrets], place), [control])
        # The same search finds them on the reader's device. Each edit has replaced a question there.
        kept = [secret for secret in secrets if "question" not in secret]
        self.assertEqual(plaintext.found(kept, plaintext.stored(self.folder / "bob")), kept)


class BetweenNodes(Case):
    def capture(self, *options):
        """Returns what tcpdump sees on the peer ports during a conversation and an upload."""
        with self.tcpdump([self.port + 10 * number + 1 for number in range(3)]) as file:
            with nodes.Cluster(ROOST, 3, self.port, ["--zone", "zone-in-gossip", *options], slots=64) as cluster:
                self.send_file(cluster.nodes, b"bytes of a photo " * 1000)
                send_plain(cluster.nodes, "I leave the key under the stone.")
        return file.read_bytes()

    @pytest.mark.needs("root", "tcpdump", "curl")
    def test_a_capture_shows_no_name_and_no_text(self):
        words = [b"careless", b"photographer", b"under the stone", b"bytes of a photo", b"zone-in-gossip"]
        plain, sealed = self.capture(), self.capture("--cluster-key", self.key)
        self.assertEqual([word for word in words if word in plain], words)
        self.assertEqual([word for word in words if word in sealed], [])
        self.assertGreater(len(sealed), len(plain) / 2)

    def test_strangers_are_refused_logged_and_counted(self):
        with socket.socket(type=socket.SOCK_DGRAM) as spy:
            spy.bind(("127.0.0.1", 0))
            spy.settimeout(PATIENCE)
            source = self.lone_node(3, "--cluster-key", self.key, seed=spy.getsockname())
            source.start()
            datagram = spy.recv(2000)
            source.kill()
            [node] = self.cluster(1, "--cluster-key", self.key)
            for copy in [datagram, datagram, datagram[:-1] + bytes([datagram[-1] ^ 1])]:
                spy.sendto(copy, self.peers)
        self.lone_node(1, "--cluster-key", self.new_key("other.key")).start()
        self.lone_node(2).start()
        reasons = {"replayed": "was replayed", "forged": "is forged", "unknownKey": "needs cluster key",
                   "notSealed": "is not sealed"}
        for reason, text in reasons.items():
            self.logs(node, text)
            self.assertGreater(metric(f'roost_gossip_datagrams_dropped_total{{reason="{reason}"}}', node), 0)

        own = ["-cert", self.authority.certificate, "-key", self.authority.key]
        for options, text in [([], "has no certificate"), (own, "self-signed"), (["-tls1_2"], "not speak TLS 1.3")]:
            run("openssl", "s_client", "-quiet", "-connect", "%s:%d" % self.peers, *options)
            self.logs(node, text)
        self.assertEqual(metric("roost_peer_refusals_total", node), 3)
        status = self.succeed(ROOST, "status", "--json", "--data", node.folder / "data")
        self.assertFalse({"n1", "n2"} & {row["name"] for row in json.loads(status)})
        self.talk([node])

    def test_a_node_without_a_safe_key_does_not_start(self):
        self.refuses_to_start(
            self.lone_node(0, "--peer-listen", f"0.0.0.0:{self.port + 1}", "--advertise", "%s:%d" % self.peers),
            "roost key new")
        os.chmod(self.key, 0o644)
        self.refuses_to_start(self.lone_node(1, "--cluster-key", self.key), "chmod 600")

    @pytest.mark.needs("libfaketime")
    def test_a_node_renews_its_certificate_while_the_key_file_is_missing(self):
        clock = self.folder / "clock"
        clock.write_text("+0")
        node = self.lone_node(0, "--cluster-key", self.key)
        # libfaketime changes the environment of the first program that it meets. Swift would then find no arguments.
        node.command[:0] = ["env", f"LD_PRELOAD={FAKETIME}", f"FAKETIME_TIMESTAMP_FILE={clock}", "FAKETIME_NO_CACHE=1",
                            "FAKETIME_DONT_FAKE_MONOTONIC=1", "env"]
        node.start()
        node.wait_until_ready("/livez")
        os.remove(self.key)
        self.logs(node, "keeping the previous --cluster-key")

        def expiry():
            shown = run("openssl", "s_client", "-connect", "%s:%d" % self.peers).stdout
            return ssl.cert_time_to_seconds(re.search(r"NotAfter: (.* GMT)", shown)[1])

        first = expiry()
        clock.write_text("+20d")
        wait_for("a new certificate", lambda: expiry() != first, pause=0.3)
        self.assertAlmostEqual((expiry() - first) / 86400, 20, delta=1)

    def test_a_node_that_checks_its_key_file_during_its_exit_does_not_crash(self):
        library = self.folder / "slow_exit.so"
        self.succeed("gcc", "-shared", "-fPIC", HERE / "slow_exit.c", "-o", library)
        node = self.lone_node(0, "--cluster-key", self.key)
        node.command[:0] = ["env", f"LD_PRELOAD={library}", f"WATCHED_FILE={self.key}"]
        node.start()
        self.logs(node, "operators")
        node.process.terminate()
        self.assertEqual(node.process.wait(PATIENCE), 0)
        self.logs(node, "checked during the exit")

    def test_commands_never_lose_a_key(self):
        before = pathlib.Path(self.key).read_text()
        self.assertIn("exists already", run(ROOST, "key", "new", self.key).stdout)
        old, new = json.loads(self.succeed(ROOST, "key", "add", self.key, "--json"))["keys"]
        self.assertIn("is active", run(ROOST, "key", "remove", self.key, old).stdout)
        self.succeed(ROOST, "key", "use", self.key, new)
        self.succeed(ROOST, "key", "remove", self.key, old)
        self.assertEqual(pathlib.Path(f"{self.key}.{old}.removed").read_text(), before)

    def test_operators_can_use_their_own_authority(self):
        cluster = []
        for number, algorithm in enumerate([["rsa:2048"], ["ed25519"]]):
            certificate, key = self.authority.paths(number)
            node = self.lone_node(number, "--cluster-key", self.key, "--peer-certificate", certificate,
                                  "--peer-key", key, "--peer-ca", self.authority.certificate)
            name = re.search(r"URI:\S+", self.refuses_to_start(node, "does not exist"))[0]
            self.authority.issue(number)
            self.refuses_to_start(node, "does not name this node")
            Authority(self.folder, "other").issue(number, name)
            self.refuses_to_start(node, "other nodes would refuse it")
            self.authority.issue(number, name, algorithm=algorithm)
            node.start()
            node.wait_until_ready("/livez")
            cluster.append(node)
        self.succeed(ROOST, "init", "--expect", 2, "--slots", 64, "--data", cluster[0].folder / "data")
        for node in cluster:
            node.wait_until_ready()
        self.talk(cluster)
        # The cluster key alone no longer opens a link.
        stranger = self.lone_node(2, "--cluster-key", self.key)
        stranger.start()
        self.logs(cluster[0], "foreign certificate")


class ForClients(Case):
    def setUp(self):
        super().setUp()
        self.files = self.authority.issue("node")
        self.tls = ["--tls-certificate", self.files[0], "--tls-key", self.files[1]]

    def connect(self):
        connection = http.client.HTTPSConnection(*self.clients, timeout=PATIENCE)
        self.addCleanup(connection.close)
        connection.connect()
        return connection

    @pytest.mark.needs("curl")
    def test_people_talk_and_send_files(self):
        cluster = self.cluster(3, "--cluster-key", self.key, *self.tls)
        cluster[0].url = f"https://localhost:{self.port}"
        self.talk(cluster)
        self.send_file(cluster, nodes.RANDOM.randbytes(5 * nodes.MIB))

    def test_our_client_refuses_a_wrong_certificate(self):
        self.authority.issue("node", "IP:127.0.0.1,DNS:chat.example")
        self.cluster(1, *self.tls)
        self.assertIn("for another host", run(ROOST, "demo", "--nodes", f"https://localhost:{self.port}").stdout)
        os.environ["SSL_CERT_FILE"] = Authority(self.folder, "other").certificate
        self.assertIn("not trusted", run(ROOST, "demo", "--nodes", f"https://127.0.0.1:{self.port}").stdout)

    def test_our_client_takes_every_kind_of_key_that_a_node_does(self):
        curves = [["ec", "-pkeyopt", f"ec_paramgen_curve:P-{bits}"] for bits in [384, 521]]
        for number, algorithm in enumerate([["rsa:2048"], ["ed25519"], *curves]):
            self.authority.issue("node", algorithm=algorithm)
            with self.subTest(algorithm), nodes.Cluster(ROOST, 1, self.port, self.tls, slots=64) as cluster:
                self.succeed("env", f"XDG_STATE_HOME={self.folder}", ROOST, "chat", f"user{number}", "--register",
                             "--password", "correct horse", "--node", cluster.nodes[0].url)

    def test_only_modern_versions_and_ciphers_are_spoken(self):
        self.authority.issue("node", algorithm=["rsa:2048"])
        self.cluster(1, *self.tls)
        for version, ciphers, is_spoken in [
            ("1_3", "ALL", True), ("1_2", "ALL", True), ("1_1", "ALL", False), ("1_2", "ALL:!ECDHE", False),
            ("1_2", "ALL:!AESGCM:!CHACHA20", False),
        ]:
            result = run("openssl", "s_client", "-connect", "%s:%d" % self.clients, f"-tls{version}", "-cipher",
                         f"{ciphers}:@SECLEVEL=0")
            self.assertEqual(result.returncode == 0, is_spoken, (version, ciphers))

    def test_a_reset_while_the_node_closes_harms_nobody(self):
        cluster = self.cluster(1, *self.tls, "--sends-per-second", "0")
        context = ssl.create_default_context()
        head = b"GET /v1/x HTTP/1.1\r\nHost: x\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n"
        for _ in range(500):
            with RawClient(self.clients, context) as client:
                client.reset_at_close()
                request, malformed = client.encrypt(head), client.encrypt(b"zz\r\n")
                client.socket.sendall(request)
                while (part := client.read()) and b"}" not in part:
                    pass
                with contextlib.suppress(ConnectionError):
                    client.socket.send(malformed)
        self.talk(cluster)

    @pytest.mark.needs("curl")
    def test_a_client_that_closes_its_half_gets_the_whole_response(self):
        content = nodes.RANDOM.randbytes(1_500_000)
        head = self.send_file(self.cluster(1, *self.tls), content).encode()
        for notifies in (True, False):
            with RawClient(self.clients, ssl.create_default_context()) as client:
                client.socket.sendall(client.encrypt(head) + (client.close_notify() if notifies else b""))
                client.socket.shutdown(socket.SHUT_WR)
                response = b""
                while part := client.read():
                    response += part
                    time.sleep(0.002)
                self.assertTrue(response.endswith(content), (notifies, len(response)))

    def test_records_with_hardly_any_data_end_the_connection(self):
        self.cluster(1, *self.tls)
        for length, is_answered in [(1000, True), (15000, False)]:
            head = b"GET /livez HTTP/1.1\r\nHost: " + b"x" * length + b"\r\n\r\n"
            with RawClient(self.clients, ssl.create_default_context()) as client:
                with contextlib.suppress(ConnectionError):
                    client.socket.sendall(b"".join(client.encrypt(bytes([byte])) for byte in head))
                self.assertEqual(client.read() != b"", is_answered)

    def test_the_header_of_a_proxy_comes_before_tls(self):
        self.cluster(1, *self.tls, "--trusted-proxies", "127.0.0.1")
        header = b"\r\n\r\n\0\r\nQUIT\n\x21\x11" + struct.pack(">H8BHH", 12, 192, 0, 2, 7, 127, 0, 0, 1, 1, 443)
        with socket.create_connection(self.clients, timeout=PATIENCE) as plain:
            plain.sendall(header)
            with ssl.create_default_context().wrap_socket(plain, server_hostname="localhost") as secure:
                secure.sendall(b"GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n")
                self.assertIn(b" 200 ", secure.recv(100))

    def test_a_certificate_is_renewed_without_a_stop_and_a_broken_one_is_refused(self):
        [node] = self.cluster(1, *self.tls)
        days = 'roost_certificate_days_left{port="client"}'
        old = self.connect()
        first = old.sock.getpeercert()
        renewed = self.authority.issue("renewed", days=10)
        expired = self.authority.issue("expired", days=-1)
        for certificate, text in [(renewed[0], "another certificate"), (expired[0], "has expired"), (__file__, "PEM")]:
            old.request("GET", "/livez")
            old.getresponse().read()
            shutil.copy(certificate, self.files[0])
            self.logs(node, text)
            self.assertEqual(self.connect().sock.getpeercert(), first)
        self.assertGreaterEqual(metric('roost_key_reloads_refused_total{setting="tls-certificate"}', node), 3)
        self.assertEqual(round(metric(days, node)), 90)

        for source, target in zip(renewed, self.files):
            os.replace(source, target)
        node.process.send_signal(signal.SIGHUP)
        self.logs(node, "expires in 9 days")
        self.assertNotEqual(self.connect().sock.getpeercert(), first)
        self.assertEqual(round(metric(days, node)), 10)
        old.request("GET", "/livez")
        self.assertEqual((old.getresponse().status, old.sock.getpeercert()), (200, first))

    @pytest.mark.long
    @pytest.mark.needs("testssl.sh")
    def test_a_scan_finds_nothing_of_medium_severity(self):
        [node] = self.cluster(1, *self.tls)
        findings = self.folder / "findings.json"
        report = run("testssl", "--quiet", "--color", 0, "--warnings", "off", "--nodns", "none", "--ip", "127.0.0.1",
                     "--add-ca", self.authority.certificate, "--jsonfile", findings, f"localhost:{self.port}").stdout
        REPORTS.mkdir(parents=True, exist_ok=True)
        (REPORTS / "testssl.txt").write_text(report)
        rows = json.loads(findings.read_text())
        self.assertGreater(len(rows), 100)
        self.assertEqual([row for row in rows if row["severity"] in ("MEDIUM", "HIGH", "CRITICAL", "FATAL")], [])
        self.talk([node])
