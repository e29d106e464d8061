"""Nodes with HTTPS, and what a client and an operator see of them."""

import contextlib
import http.client
import json
import os
import pathlib
import re
import socket
import ssl
import subprocess
import tempfile
import unittest.mock

import pytest

from harness import nodes
from harness.pebble import is_open
from harness.waiting import PATIENCE, wait_for

DOMAIN = "chat.test"


def plain(port, path, method="GET", headers=None, body=None):
    """Returns status, headers and text of a request without TLS."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)) as connection:
        connection.request(method, path, body, headers or {})
        answer = connection.getresponse()
        return answer.status, answer.headers, answer.read().decode()


class Node(nodes.Node):
    def __init__(self, roost, folder, number, port, options):
        self.port = port + 10 * number
        self.http_port = self.port + 3
        options = ["--http-listen", f"127.0.0.1:{self.http_port}", "--loops", "1", *map(str, options)]
        super().__init__(roost, folder, number, port, f"127.0.0.1:{port + 1}", options)
        self.data = self.folder / "data"

    def start(self):
        super().start()
        wait_for("the client port", lambda: is_open(self.port) or self.process.poll() is not None)
        assert self.process.poll() is None, self.log()

    def log(self):
        return (self.folder / "log").read_text()

    def connect(self, domain=DOMAIN, verifies=True):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(os.environ["SSL_CERT_FILE"])
        if not verifies:
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        return context.wrap_socket(socket.create_connection(("127.0.0.1", self.port), PATIENCE), server_hostname=domain)

    def serial(self, domain=DOMAIN):
        """The serial number that a client sees; None if it does not trust the certificate."""
        with contextlib.suppress(ssl.SSLCertVerificationError), self.connect(domain) as connection:
            return connection.getpeercert()["serialNumber"]

    def request(self, path, body=None, verifies=True):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as connection:
            connection.sock = self.connect(verifies=verifies)
            connection.request(
                "POST" if body else "GET", path, body and json.dumps(body), {"Content-Type": "application/json"})
            answer = connection.getresponse()
            return answer.status, answer.read()

    def is_ready(self):
        return self.request("/readyz", verifies=False)[0] == 200

    def admin(self, path, body=None):
        token = (self.data / "admin-token").read_text().strip()
        headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
        return plain(self.port + 2, path, "POST" if body else "GET", headers, body and json.dumps(body))[2]

    def report(self):
        return json.loads(self.admin("/admin/v1/certificate"))

    def metric(self, name):
        return float(re.search(rf"(?m)^{re.escape(name)} (\S+)", self.admin("/metrics"))[1])


@pytest.mark.usefixtures("for_unittest")
class Case(unittest.TestCase):
    program: pathlib.Path
    port: int

    def run(self, result=None):
        try:
            return super().run(result)
        finally:
            self.doCleanups()

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def trust(self, file):
        self.enterContext(unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=file))

    def node(self, number, *options):
        node = Node(self.program, self.folder, number, self.port, options)
        self.addCleanup(node.kill)
        return node

    def command(self, *words, code=0):
        result = subprocess.run(
            [self.program, *map(str, words)], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, text=True, timeout=PATIENCE,
            env={**os.environ, "XDG_STATE_HOME": str(self.folder)})
        if code is not None:
            self.assertEqual(result.returncode, code, result.stdout)
        return result.stdout
