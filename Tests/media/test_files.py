"""Tests the files of real nodes with a faulty stand-in for S3, behind the proxies of cluster/proxy, and against the
rules of TUS.
"""

import base64
import contextlib
import http.client
import os
import pathlib
import subprocess
import tempfile
import unittest
import urllib.parse

import pytest

from harness import nodes
from harness.faulty_s3 import FaultyS3
from harness.http_client import request
from harness.waiting import PATIENCE, wait_for

pytestmark = pytest.mark.usefixtures("for_unittest")

TUS = {"Tus-Resumable": "1.0.0"}
PART = {**TUS, "Content-Type": "application/offset+octet-stream", "Upload-Offset": "0"}


def ask(url, method, path, headers, body=None):
    with contextlib.closing(http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=PATIENCE)) as link:
        link.request(method, path, body, headers)
        answer = link.getresponse()
        answer.read()
        return answer


class Case(unittest.TestCase):
    def start(self, size):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.s3 = self.enterContext(FaultyS3(self.folder))
        cluster = nodes.Cluster(self.program, size, self.port, self.s3.node_options, slots=64)
        self.nodes = self.enterContext(cluster).nodes
        self.bearer = {"Authorization": f"Bearer {nodes.register(self.nodes[0], 'alice')}"}
        wait_for("the check of the bucket", lambda: "files move to S3" in self.log())

    def log(self):
        return (self.nodes[0].folder / "log").read_text()

    def ask(self, method, path, headers, body=None):
        return ask(self.nodes[0].url, method, path, {**self.bearer, **headers}, body)

    def begin(self):
        """Begins an upload. Returns its path, its metadata, and the id and bytes of the file."""
        path = nodes.random_file(self.folder, 1000)
        file = nodes.file_id(path)
        metadata = f"id {base64.b64encode(file.encode()).decode()},days Nw=="
        answer = self.ask("POST", "/v1/media", {**TUS, "Upload-Length": "1000", "Upload-Metadata": metadata})
        return answer.headers["Location"], metadata, file, path.read_bytes()

    def upload(self):
        path, _, file, content = self.begin()
        self.assertEqual(self.ask("PATCH", path, PART, content).status, 204)
        return file


class Bucket(Case):
    def setUp(self):
        self.start(1)

    def puts(self):
        """The results of the node's attempts to store an object."""
        token = (self.nodes[0].folder / "data/admin-token").read_text().strip()
        metrics = request("GET", f"http://127.0.0.1:{self.port + 2}/metrics", token=token).ok().text
        return [line.split("result=")[1] for line in metrics.splitlines() if '"put"' in line]

    def test_a_slow_line_is_no_failure(self):
        # Longer than any other request may take.
        self.s3.seconds = 12
        self.upload()
        self.assertEqual(wait_for("the end of the request", self.puts), ['"done"} 1'])

    def test_the_log_has_the_reason_of_a_refusal_that_begins_later(self):
        self.s3.refusal = "RequestTimeTooSkewed"
        self.upload()
        wait_for("the failure", lambda: "S3 does not work" in self.log())
        self.assertIn("the clock of this machine", self.log())

    def test_versions_cause_one_warning(self):
        for count, (version, warnings) in enumerate([("null", 0), ("3HL4", 1), ("9Tq0", 1)], 1):
            self.s3.version = version
            self.upload()
            wait_for("the object", lambda count=count: self.puts() == [f'"done"}} {count}'])
            wait_for("the warning", lambda warnings=warnings: self.log().count("keeps versions") == warnings)


class Tus(Case):
    def setUp(self):
        self.start(1)

    def test_a_client_with_only_post_can_do_everything(self):
        def post(method, path, headers, body=None):
            return self.ask("POST", path, {**headers, "X-HTTP-Method-Override": method}, body)

        path, _, file, content = self.begin()
        self.assertEqual(post("PATCH", path, PART, content[:400]).status, 204)
        self.assertEqual(post("HEAD", path, TUS).headers["Upload-Offset"], "400")
        self.assertEqual(post("PATCH", path, {**PART, "Upload-Offset": "400"}, content[400:]).status, 204)
        self.assertEqual(self.ask("GET", f"/v1/media/{file}", {}).status, 200)
        path = self.begin()[0]
        self.assertEqual([post(method, path, TUS).status for method in ["PUT", "DELETE", "HEAD"]], [405, 204, 404])
        self.assertEqual(post("DELETE", "/v1/me", {}).status, 405, "other resources ignore the header")

    def test_errors_name_the_version(self):
        path = self.begin()[0]
        answers = [
            self.ask("HEAD", "/v1/media/uploads/none", TUS), self.ask("PATCH", path, {**PART, "Upload-Offset": "1"}),
            self.ask("POST", "/v1/media", {}), self.ask("PATCH", path, TUS)]
        self.assertEqual(
            [(answer.status, answer.headers["Tus-Resumable"]) for answer in answers],
            [(status, "1.0.0") for status in [404, 409, 412, 415]])

    def test_head_repeats_the_metadata(self):
        path, metadata, _, _ = self.begin()
        self.assertEqual(self.ask("HEAD", path, TUS).headers["Upload-Metadata"], metadata)


@pytest.mark.needs("nginx", "haproxy")
class Proxies(Case):
    def proxy(self, name, listen, port, *command):
        """Starts a proxy with its shipped file, and returns its URL. The file's path ends the command."""
        text = (nodes.ROOT / "cluster/proxy" / name).read_text()
        text = text.replace(listen, f"{listen.split()[0]} 127.0.0.1:{port}")
        for number, node in enumerate(self.nodes, 1):
            text = text.replace(f"10.0.0.{number}:7400", node.url.removeprefix("http://"))
        # A test machine does not allow that many open files.
        (self.folder / name).write_text(text.replace("200000", "1000").replace("65536", "500"))
        # Debian keeps both programs outside of an ordinary user's PATH.
        environment = {**os.environ, "PATH": f"{os.environ['PATH']}:/usr/sbin"}
        process = self.enterContext(
            subprocess.Popen([*command, self.folder / name], stderr=subprocess.DEVNULL, env=environment))
        self.addCleanup(process.terminate)
        url = f"http://127.0.0.1:{port}"

        def is_ready():
            with contextlib.suppress(OSError):
                return ask(url, "GET", "/readyz", {}).status == 200

        wait_for(name, is_ready)
        return url

    def test_failed_downloads_lock_nobody_out(self):
        self.start(3)
        self.s3.refusal = "InvalidAccessKeyId"
        file = self.upload()

        def has_moved():
            # The nodes would delete their copies only after ten minutes.
            for node in self.nodes:
                for copy in node.folder.glob(f"data/media/??/{base64.urlsafe_b64decode(file + '=').hex()}"):
                    copy.unlink()
            return self.ask("GET", f"/v1/media/{file}", {}).status == 503

        wait_for("a download that needs S3", has_moved)
        nginx = ["nginx", "-e", "stderr", "-g", f"daemon off; pid {self.folder}/pid;", "-c"]
        urls = [
            self.proxy("haproxy.cfg", "bind :8443", self.port + 90, "haproxy", "-db", "-f"),
            self.proxy("nginx.conf", "listen 8444", self.port + 91, *nginx)]
        for url in urls:
            for _ in range(6):
                wait_for("a download that needs S3", has_moved)
                ask(url, "GET", f"/v1/media/{file}", self.bearer)
                self.assertEqual(ask(url, "GET", "/v1/me", self.bearer).status, 200, url)
        # nginx still passes over a dead node while it has marked all as dead.
        self.nodes[0].kill()
        self.assertEqual([ask(urls[1], "GET", "/livez", {}).status for _ in range(6)], [200] * 6)
