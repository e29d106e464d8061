"""An operator's own certificate, in the forms that people save, and requests without TLS."""

import codecs
import os
import pathlib
import re
import socket
import subprocess

import pytest

from harness import nodes
from harness.certificates import Authority, openssl
from harness.waiting import PATIENCE, wait_for

from .case import DOMAIN, Case, plain

pytestmark = pytest.mark.needs("openssl")
BOM = codecs.BOM_UTF8
DO_NOT_RESTART = 3


class OwnFiles(Case):
    def setUp(self):
        super().setUp()
        root, upper, self.issuer = (Authority(self.folder, name) for name in ["root", "upper", "lower"])
        self.trust(root.certificate)
        self.upper, self.lower = (
            openssl("x509", "-in", child.certificate, "-CA", parent.certificate, "-CAkey", parent.key, "-clrext",
                    "-extfile", self.write("extensions", b"basicConstraints=critical,CA:TRUE"))
            for child, parent in [(upper, root), (self.issuer, upper)])
        self.leaf, self.key = self.issue()
        self.chain = self.leaf + self.lower + self.upper

    def issue(self):
        return [pathlib.Path(path).read_bytes() for path in self.issuer.issue("leaf", f"DNS:{DOMAIN}")]

    def write(self, name, content):
        (self.folder / name).touch(0o600)
        (self.folder / name).write_bytes(content)
        return self.folder / name

    def options(self, chain, key):
        certificate = ["--tls-certificate", str(self.write("chain.pem", chain))]
        return certificate + ([] if key is None else ["--tls-key", str(self.write("key.pem", key))])

    def test_every_form_gives_clients_the_same_chain(self):
        leaf, lower, upper, chain, key = self.leaf, self.lower, self.upper, self.chain, self.key
        node = self.node(0)
        command = node.command
        for name, files in {
            "byte order marks": (BOM + leaf + BOM + lower + BOM + upper, BOM + key),
            "UTF-16": (chain.decode().replace("\n", "\r\n").encode("utf-16"), key.decode().encode("utf-16")),
            "reversed, with a repetition": (upper + lower + leaf + leaf, key),
            "joined without line ends": (leaf.strip() + lower.strip() + BOM + upper.strip(), key),
            "indented, with CR": (b"subject=x\r" + chain.replace(b"\n", b" \r\r\t"), key.replace(b"\n", b"\n  ")),
            "one file": (lower + key.strip() + upper + leaf, None),
        }.items():
            with self.subTest(name):
                node.kill()
                node.command = command + self.options(*files)
                node.start()
                shown = subprocess.run(
                    ["openssl", "s_client", "-showcerts", "-connect", f"127.0.0.1:{node.port}"], input=b"",
                    capture_output=True, timeout=PATIENCE).stdout
                self.assertEqual(b"".join(re.findall(rb"(?s)-----BEGIN.*?END CERTIFICATE-----\n", shown)), chain)
                self.assertEqual(node.serial(), node.report()["serial"])

    def test_a_refusal_names_the_file_and_the_cause(self):
        locked = ["pkey", "-in", self.write("open.key", self.key), "-aes128", "-passout", "pass:secret"]
        second = self.leaf.count(b"\n") + 1
        node = self.node(0)
        for chain, key, text in [
            (self.chain, openssl(*locked), "key.pem: the private key has a passphrase"),
            (self.chain, openssl(*locked, "-traditional"), "key.pem: the private key has a passphrase"),
            (self.chain, self.key[:100], "key.pem: the PEM private key at line 1"),
            (self.chain, self.chain, "key.pem: it contains no private key"),
            (self.chain, self.issue()[1], "belongs to another certificate"),
            (self.chain, None, "name the key's file with --tls-key"),
            (self.key, self.chain, "chain.pem: it contains no certificate"),
            (self.leaf + self.lower[:200], self.key, f"chain.pem: the PEM certificate at line {second} "),
        ]:
            with self.subTest(text):
                self.assertIn(text, self.command(*node.command[1:], *self.options(chain, key), code=DO_NOT_RESTART))

    def test_plain_http_gets_a_redirect_or_the_reason(self):
        node = self.node(0, *self.options(self.chain, self.key), "--public-url", f"https://{DOMAIN}")
        with socket.create_server(("127.0.0.1", node.http_port)):
            node.start()
            wait_for("the report of the taken port", lambda: "httpFailure" in node.report())
            self.assertIn("http-listen", self.command("certificate", "--data", node.data, code=1))
            for method, body in [("GET", None), ("POST", b"x" * 20000)]:
                status, _, text = plain(node.port, "/", method, body=body)
                self.assertEqual((status, "https://" in text), (503, True))
            self.assertIn("speaks HTTPS", self.command(
                "send", "bob", "hi", "--user", "alice", "--password", "correct horse",
                "--node", f"127.0.0.1:{node.port}", code=None))
        wait_for("the free port", lambda: "httpFailure" not in node.report())
        for method, path in [("GET", "/"), ("GET", "/a/b?c=%0d%0a"), ("POST", "/v1/users"), ("GET", "/v1/connect")]:
            status, headers, _ = plain(node.http_port, path, method, {"Host": "other.test"})
            self.assertEqual((status, headers["Location"]), (308, f"https://{DOMAIN}{path}"))
        self.assertIn("set acme-domains", self.command("certificate", "renew", "--data", node.data, code=1))

    def test_the_hook_of_certbot_renews_a_running_node(self):
        target = self.folder / "tls.pem"

        def deploy():
            return subprocess.run([nodes.ROOT / "cluster/certbot/deploy-hook", target, str(os.getgid())],
                                  env={**os.environ, "RENEWED_LINEAGE": self.folder}, capture_output=True).returncode

        node = self.node(0, "--tls-certificate", target)
        seen = [None]
        for leaf, key in [self.issue(), self.issue()]:
            self.write("fullchain.pem", leaf + self.lower + self.upper)
            self.write("privkey.pem", key)
            self.assertEqual(deploy(), 0)
            if not node.process:
                node.start()
            wait_for("a new certificate", lambda: node.serial() not in seen)
            seen.append(node.serial())
        before = target.read_bytes()
        (self.folder / "fullchain.pem").unlink()
        self.assertNotEqual(deploy(), 0)
        self.assertEqual([file.read_bytes() for file in self.folder.glob("tls.pem*")], [before])
