"""Links two regions of three nodes, and breaks their links in several ways."""

import base64
import contextlib
import json
import pathlib
import re
import shutil
import signal
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from harness import network, nodes
from harness.build import ROOST
from harness.operating import admin_request, fetch, run
from harness.waiting import wait_for

from .talker import Talker

pytestmark = pytest.mark.usefixtures("roost")


def overview(node: nodes.Node) -> dict[str, Any]:
    return json.loads(admin_request(node, "/admin/v1/overview"))


def other_region(node: nodes.Node) -> dict[str, Any]:
    return overview(node).get("regions", [{}])[0]


def total(region: list[nodes.Node], metric: str, *labels: str) -> float:
    lines = [line for node in region for line in admin_request(node, "/metrics").splitlines()]
    return sum(
        float(line.split()[-1]) for line in lines
        if line.startswith(metric + "{") and all(f'"{label}"' in line for label in labels))


class RegionLinks(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.port = cls.enterClassContext(network.free_ports())
        cls.keys = [cls.folder / "europe.key", cls.folder / "asia.key"]
        for key in cls.keys:
            run(ROOST, "key", "new", key)
        shutil.copy(cls.keys[1], cls.folder / "asia-alone.key")
        for key, other in cls.keys, reversed(cls.keys):
            run(ROOST, "key", "add", key, "--from", other)
        options = ["--accounts-per-minute", "0"]
        cls.europe, cls.asia = (
            cls.enterClassContext(nodes.Cluster(
                ROOST, 3, cls.port + 50 * place,
                [*options, "--cluster-key", str(key), "--loops", str(1 + 2 * place)], slots=8)).nodes
            for place, key in enumerate(cls.keys))
        seed = f"127.0.0.1:{cls.port + 51}"
        cls.roost("region", "link", seed, "--name", "asia", "--own-name", "europe", "--yes")

    @classmethod
    def roost(cls, *words: str) -> str:
        return run(ROOST, *words, "--data", cls.europe[0].folder / "data")

    def setUp(self) -> None:
        self.wait_for_links()

    def wait_for_links(self) -> None:
        def are_whole() -> bool:
            members = overview(self.europe[0])["nodes"] + overview(self.asia[0])["nodes"]
            return all(member.get("figures", {}).get("regions", [{}])[0].get("reached") == 3 for member in members)
        wait_for("every node reaches all of the other region", are_whole, 0.3)

    def wait_for_headline(self, pattern: str) -> None:
        wait_for(pattern, lambda: re.search(pattern, overview(self.europe[0])["headline"]), 0.5)

    def talker(self, name: str, node: nodes.Node) -> Talker:
        return self.enterContext(contextlib.closing(Talker(name, node)))

    def test_status_top_and_metrics_show_the_link(self) -> None:
        for command in ["status"], ["top", "--once"]:
            self.assertRegex(self.roost(*command), r"europe +this region .*\nasia +linked +3 of 3 +[\d.]+ ms")
        wait_for("the gauges", lambda: total(self.europe, "roost_region_up", "asia") == 3, 0.5)

    def test_a_group_message_crosses_once(self) -> None:
        author = self.talker("author", self.europe[1])
        readers = [self.talker(f"reader{number}", self.asia[number % 3]) for number in range(6)]
        wish = {"name": "all", "members": [member.name for member in [author, *readers]]}
        founder = nodes.register(self.europe[0], "founder")
        group = json.loads(fetch(self.europe[0].url + "/v1/groups", founder, wish))["group"]
        size, costs = 20_000, []
        for number in range(1, 6):
            before = total(self.europe, "roost_region_bytes_total", "sent", "group")
            author.send(group, number, size)
            for reader in readers:
                while len(base64.b64decode(reader.next("message")["message"].get("body", ""))) != size:
                    pass
            costs.append(total(self.europe, "roost_region_bytes_total", "sent", "group") - before)
        # On a busy machine, some are repeated.
        self.assertTrue(size < min(costs) < 1.1 * size, costs)

    def test_messages_outlive_their_door(self) -> None:
        own = next(node for node in overview(self.europe[0])["nodes"] if node["name"] == "n0")
        address = own["figures"]["regions"][0]["door"]
        door = next(node for node in self.asia if address in node.command)
        alice = self.talker("alice", self.europe[0])
        bob = self.talker("bob", next(node for node in self.asia if node is not door))
        for number in range(1, 21):
            if number == 10:
                door.kill()
            alice.send("bob", number)
            bob.send("alice", number)
        door.start()
        door.wait_until_ready()
        self.assertEqual(bob.numbers(20), list(range(1, 21)))
        self.assertEqual(alice.numbers(20), list(range(1, 21)))

    def test_a_stopped_region_is_shown_and_stops_nobody_else(self) -> None:
        gateway = self.europe[0]
        carol, dave, erin = (self.talker(name, gateway) for name in ("carol", "dave", "erin"))
        far = self.talker("far", self.asia[0])
        carol.send("far", 1)
        with ThreadPoolExecutor() as pool, contextlib.ExitStack() as pause:
            for node in self.asia:
                node.freeze()
                pause.callback(node.process.send_signal, signal.SIGCONT)
            sending = pool.submit(carol.send, "far", 2)
            wait_for("a request waits", lambda: other_region(gateway)["waiting"], 0.5)
            self.wait_for_headline(r"the region asia is cut off \(the nodes of asia are silent")
            dave.send("erin", 1)
            self.assertEqual(erin.numbers(1), [1])
        sending.result()
        self.assertEqual(far.numbers(2), [1, 2])

    def test_a_wrong_key_is_named(self) -> None:
        both = self.keys[1].rename(self.folder / "both.key")
        self.addCleanup(both.rename, self.keys[1])
        (self.folder / "asia-alone.key").rename(self.keys[1])
        self.wait_for_headline(r"asia is cut off \(the cluster keys")
        self.assertEqual(other_region(self.europe[0])["reached"], 0)
