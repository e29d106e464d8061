"""`roost node drain`, `undrain` and `/readyz?caught-up` on three nodes."""

import base64
import contextlib
import http.client
import json
import subprocess
import unittest

import pytest

from harness import build, nodes
from harness.operating import run
from harness.people import PlainClient
from harness.waiting import PATIENCE, wait_for

WEB_SOCKET = {
    "Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
    "Sec-WebSocket-Key": "AAECAwQFBgcICQoLDA0ODw==", "Sec-WebSocket-Protocol": "roost.v1.json"}


def status(node: nodes.Node, path: str = "/readyz") -> int:
    with contextlib.closing(http.client.HTTPConnection(node.url.removeprefix("http://"), timeout=PATIENCE)) as link:
        link.request("GET", path, headers=WEB_SOCKET if path == "/v1/connect" else {})
        with link.getresponse() as answer:
            return answer.status


def send(client: PlainClient, to: str, number: int) -> None:
    client.write({"send": {"to": to, "stream": "1", "n": str(number), "body": base64.b64encode(bytes(2000)).decode()}})
    client.read_until(b'"sent"')


@pytest.mark.usefixtures("for_unittest")
class Drains(unittest.TestCase):
    def setUp(self) -> None:
        options = ["--loops", "2", "--accounts-per-minute", "0"]
        self.nodes = self.enterContext(nodes.Cluster(build.ROOST, 3, self.port, options, slots=64)).nodes
        wait_for("all links", lambda: all(each["state"] == "serving" for each in self.statuses()), pause=0.2)

    def command(self, words: str) -> list[str]:
        return [str(build.ROOST), *words.split(), "--data", str(self.nodes[0].folder / "data")]

    def roost(self, words: str, code: int = 0) -> str:
        return run(*self.command(words), code=code)

    def statuses(self) -> list[dict]:
        return json.loads(self.roost("status --json"))

    def client(self, name: str, number: int) -> PlainClient:
        client = PlainClient(name, self.nodes[number])
        self.enterContext(client.socket)
        return client

    def test_clients_leave_and_the_slots_stay(self) -> None:
        node = self.nodes[1]
        clients = [self.client(f"early{number}", 1) for number in range(5)]
        plan = json.loads(self.roost("node drain N1 --over 5m --plan --json"))["plan"]
        self.assertEqual([plan[key] for key in ("clients", "takers", "noticeS", "overS")], [5, ["n0", "n2"], 15, 300])
        self.assertEqual(status(node), 200)

        self.roost("node drain n1 --notice 1h --detach")
        self.assertEqual((status(node), status(node, "/livez")), (503, 200))
        clients.append(self.client("late", 1))
        self.roost("node drain n1 --notice 0 --over 24h --detach")
        wait_for("a refusal", lambda: status(node, "/v1/connect") == 503)
        wait_for("only the six clients", lambda: self.statuses()[1]["sessions"] == 6, pause=0.2)
        send(clients[0], "late", 1)

        self.roost("node drain n1 --over 1s --detach")
        for client in clients:
            client.read_until(b'"bye"')
            client.socket.close()
        result = json.loads(self.roost("node drain n1 --json").splitlines()[-1])["result"]
        self.assertEqual(result, {"node": "n1", "phase": "drained", "clients": 0, "dismissed": 6, "leftS": 0})
        self.assertEqual(self.statuses()[1]["state"], "serving")
        wait_for("the drain in the status", lambda: "roost node undrain n1" in self.roost("status"), pause=0.5)

        self.roost("node safe-to-stop n0")
        self.roost("node drain n2 --detach")
        self.assertIn("no other node takes clients", self.roost("node safe-to-stop n0", code=1))

        # From here on, every majority needs the drained node.
        self.nodes[2].kill()
        send(self.client("other", 0), "late", 1)
        self.assertIn("n1 is drained, n2 does not answer", self.roost("node drain n0", code=1))
        self.assertIn("n2 does not answer", self.roost("node drain n2", code=1))
        self.assertEqual(status(self.nodes[0]), 200)
        self.assertIn("n0 is drained", self.roost("node drain --notice=0 --over=0 --force"))
        self.assertIn("takes clients again", self.roost("node undrain n1"))
        self.assertEqual((status(node), status(node, "/v1/connect")), (200, 101))

    def test_mistakes_and_an_early_end_are_named(self) -> None:
        self.assertIn("no member is called n1&x", self.roost("node drain n1&x", code=1))
        for time in "soon", "-1", "2d", "5G":
            self.assertIn("such as 90s or 5m", self.roost(f"node drain n1 --over={time}", code=64))
        self.assertIn("was not drained", self.roost("node undrain n1"))
        with subprocess.Popen(
                self.command("node drain n1 --notice 2m"), stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as waiting:
            wait_for("the notice", lambda: status(self.nodes[1]) == 503)
            self.roost("node undrain n1")
            self.assertIn(b"ended early", waiting.communicate()[0])
        self.assertEqual(waiting.returncode, 1)

    def test_a_restarted_node_serves_before_it_has_caught_up(self) -> None:
        node = self.nodes[2]
        self.roost("rebalance limit 1")
        wait_for("the limit on all nodes", lambda: all(each["epoch"] == 2 for each in self.statuses()), pause=0.2)
        self.roost("node drain n2 --detach")
        node.kill()
        nodes.register(self.nodes[0], "away")
        writer = self.client("writer", 0)
        for number in 1, 2, 3:
            send(writer, "away", number)
        node.start()
        node.wait_until_ready()
        self.assertEqual(status(node, "/readyz?caught-up"), 503)
        self.roost("rebalance limit none")
        node.wait_until_ready("/readyz?caught-up")
        # Without the others it can fetch nothing more.
        for other in self.nodes[:2]:
            other.kill()
        own = json.loads(run(build.ROOST, "status", "--json", "--data", node.folder / "data"))
        self.assertEqual(own[-1]["pendingMessages"], 3)
