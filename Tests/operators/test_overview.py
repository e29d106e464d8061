"""An operator reads the overview, the metrics, `roost status --check` and `roost top` while nodes fail."""

import fcntl
import json
import os
import pty
import re
import select
import signal
import struct
import subprocess
import tempfile
import termios
import unittest

import pytest

from harness import build, certificates, nodes, people
from harness.http_client import Refusal
from harness.operating import admin_request, finish
from harness.waiting import PATIENCE, wait_for

pytestmark = pytest.mark.usefixtures("for_unittest")
# A release without the overview. By default, a node pretends to be one.
OLDER = os.environ.get("TESTED_OLDER_NODE")
OPTIONS = ["--loops", "2", "--free-bytes-min", "1000000", "--media-free-percent", "0"]
# A busy machine can cause these at any time.
OF_LOAD = {"slowNode", "slowDisk", "slowSent"}


def roost(node, *words):
    return finish(build.ROOST, *words, "--data", node.folder / "data", code=None)


def overview(node, what, condition):
    """The first overview that meets the condition."""
    def look():
        try:
            view = json.loads(admin_request(node, "/admin/v1/overview"))
        except OSError as error:
            # The node may still be starting.
            assert getattr(error, "code", 503) == 503, error
            return None
        return condition(view) and view
    return wait_for(what, look, pause=0.5)


def problem(node, words):
    view = overview(node, words, lambda view: any(words in found["sentence"] for found in view["problems"]))
    return next(found for found in view["problems"] if words in found["sentence"])


def kinds(view):
    return {found["kind"] for found in view["problems"]} - OF_LOAD


def metrics(node):
    samples = re.findall(r"(?m)^(roost_.*) (\S+)$", admin_request(node, "/metrics"))
    return {name: float(value) for name, value in samples}


def check(node, code, words):
    def matches():
        result = roost(node, "status", "--check")
        return result.returncode == code and words in result.stdout.splitlines()[0]
    wait_for(f"exit code {code} with: {words}", matches, pause=0.5)


def screen(node, columns, rows):
    """The lines of the first page of `roost top` on a terminal."""
    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))
    with subprocess.Popen([build.ROOST, "top", "--data", node.folder / "data"], stdout=theirs) as top:
        os.close(theirs)
        try:
            shown = b""
            while b"\x1b[J" not in shown:
                assert select.select([ours], [], [], PATIENCE)[0], shown
                shown += os.read(ours, 65536)
        finally:
            top.terminate()
            os.close(ours)
    return re.sub(r"\x1b\[2?[HJK]", "", shown.split(b"\x1b[J")[0].decode()).splitlines()


class OverviewTests(unittest.TestCase):
    def cluster(self, size):
        return nodes.Cluster(build.ROOST, size, self.port, OPTIONS, slots=64)

    def test_any_node_shows_the_figures_of_all(self):
        first, second, third = self.enterContext(self.cluster(3)).nodes
        problem(second, "no backup")
        admin_request(first, "/admin/v1/last-backup", {"target": "/srv/\x1b[31m", "bytes": 5})
        with self.assertRaisesRegex(Refusal, "400"):
            admin_request(first, "/admin/v1/last-backup", {"bytes": -1})
        check(third, 0, "OK: All is well: 3 nodes")

        nodes.register(first, "sleeper")
        sender, reader = people.PlainClient("sender", first), people.PlainClient("reader", third)
        self.enterContext(sender.socket)
        self.enterContext(reader.socket)
        for stream, (name, count) in enumerate([("reader", 1), ("sleeper", 7)], 1):
            for number in range(1, count + 1):
                sender.write({"send": {"to": name, "stream": str(stream), "n": str(number), "body": "aGk="}})
                sender.read_until(b'"sent"')
        reader.read_until(b'"message"')
        overview(second, "traffic", lambda view: view["traffic"]["messagesIn"] and view["sent"].get("p99Ms"))
        self.assertIn(metrics(first)["roost_sent_seconds_count"], range(1, 9))
        self.assertEqual(metrics(third)["roost_delivery_seconds_count"], 1)
        for name in "log_sync_seconds_sum", "loop_pause_seconds_count", 'disk_free_bytes{disk="log"}':
            self.assertGreater(metrics(second)["roost_" + name], 0)
        wait_for("the disk for files", lambda: metrics(second).get('roost_disk_free_bytes{disk="media"}'), pause=0.5)
        text = admin_request(second, "/metrics")
        self.assertEqual(re.findall(r"# HELP (\w+)", text), re.findall(r"# TYPE (\w+)", text))

        overview(second, "totals", lambda view: (view["accounts"], view["waiting"]["messages"]) == (3, 8))
        overview(second, "mailboxes", lambda view: [box["messages"] for box in view["waiting"]["fullest"]] == [7, 1])
        self.assertEqual(roost(first, "user", "disable", "sender").returncode, 0)
        overview(second, "the operator's action", lambda view: "sender" in str(view["changes"]))
        self.assertNotRegex(admin_request(second, "/admin/v1/overview?names=no"), "sleeper|=sender")
        page = roost(second, "top").stdout
        self.assertIn("sleeper 7, reader 1", page)
        self.assertNotIn("\x1b", page)
        lines = screen(second, columns=50, rows=12)
        self.assertEqual((len(lines), [line for line in lines if len(line) >= 50]), (11, []))
        self.assertIn("3 accounts", lines[0])

    def test_nodes_hang_die_and_return(self):
        first, second, third = self.enterContext(self.cluster(3)).nodes
        admin_request(first, "/admin/v1/last-backup", {})
        third.freeze()
        check(first, 1, "n2 hangs")
        third.kill()
        since = problem(first, "n2 is not running")["sinceMs"]
        view = overview(first, "n1 answers", lambda view: view["silent"] == ["n2"])
        self.assertEqual(
            {node["name"]: node["safeToStop"] for node in view["nodes"]}, {"n2": True, "n0": False, "n1": False})

        second.kill()
        wait_for("gauges without a visitor", lambda: metrics(first)["roost_slots_without_majority"] == 64, pause=0.5)
        self.assertEqual(metrics(first)['roost_peer_up{peer="n1"}'], 0)
        check(first, 2, "n1 and n2 are not running, so all users cannot log in")
        check(second, 3, "UNKNOWN")
        self.assertEqual(roost(first, "status").returncode, 0)
        self.assertIn("backup", json.loads(roost(first, "status", "--check", "--json").stdout))

        second.start()
        view = overview(second, "the past of n0", lambda view: view["problems"] and since in [
            found["sinceMs"] for found in view["problems"]])
        self.assertIn("n1 has started (start 2)", [change["text"] for change in view["changes"]])
        third.command[third.command.index("--free-bytes-min") + 1] = str(1 << 45)
        third.start()
        check(first, 1, "the disk of n2 is full")
        self.assertEqual([name for name in metrics(first) if re.search("peer_away|noMajority", name)], [])

    def test_an_older_node_gets_no_question_and_is_listed(self):
        cluster = self.cluster(2)
        new, old = cluster.nodes
        if OLDER:
            old.command[0] = OLDER
        else:
            old.command += ["--pretend-versions", "6,7"]
        with cluster:
            view = overview(new, "both nodes", lambda view: not view["silent"] and "fewCopies" in kinds(view))
            self.assertEqual(
                {node["name"]: (node["slots"], "figures" in node) for node in view["nodes"]},
                {"n0": (64, True), "n1": (64, False)})
            self.assertNotIn("malformed", (old.folder / "log").read_text())

    @pytest.mark.needs("openssl")
    def test_one_node_with_an_expiring_certificate(self):
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="roost-overview-"))
        authority = certificates.Authority(folder)
        certificate, key = authority.issue("node", days=3)
        node = nodes.Node(build.ROOST, folder, 0, self.port, f"127.0.0.1:{self.port + 1}", [
            *OPTIONS, "--tls-certificate", certificate, "--tls-key", key])
        node.start()
        self.addCleanup(node.kill)
        self.assertEqual(problem(node, "no cluster yet")["command"], "roost init --expect 1")
        roost(node, "init", "--slots", "64")
        check(node, 1, "certificate of n0 expires in 3 days")
        self.assertIn('roost_certificate_expiry_timestamp_seconds{port="client"}', metrics(node))
        self.assertIn("have only one copy", roost(node, "status").stdout)
        authority.issue("node")
        node.process.send_signal(signal.SIGHUP)
        overview(node, "the new certificate", lambda view: kinds(view) == {"noBackup", "fewCopies"})
