"""Tests how real nodes compare, copy and expire files, and prints what a node's return costs. --long selects
more files, and the cases that wait for a round.
"""

import collections
import hashlib
import shutil
import struct
import tempfile
import time
import unittest
import urllib.parse

import pytest

from harness import nodes
from harness.build import IS_LONG
from harness.http_client import request
from harness.waiting import wait_for

pytestmark = pytest.mark.usefixtures("for_unittest")

NOW = int(time.time() * 1000)
READS = "roost_media_record_reads_total"
OFFERS = 'roost_media_upkeep_requests_total{kind="offer"}'
DIGESTS = 'roost_media_upkeep_requests_total{kind="digests"}'
DONE = 'roost_media_comparisons_total{result="done"}'
OPEN = 'roost_media_comparisons_total{result="open"}'


@pytest.fixture(autouse=True)
def in_memory(monkeypatch):
    """Some disks need minutes to delete this many files. A container's /dev/shm may be too small for them."""
    # After Ctrl-C, unittest does not clean up, and ./Tests/run does not look into /dev/shm.
    parent = "/dev/shm" if shutil.disk_usage("/dev/shm").free > 2 << 30 else None
    with tempfile.TemporaryDirectory(prefix="roost-", dir=parent) as folder:
        monkeypatch.setattr(tempfile, "tempdir", folder)
        yield


def crc32c(data):
    value = 0xFFFFFFFF
    for byte in data:
        value ^= byte
        for _ in range(8):
            value = value >> 1 ^ 0x82F63B78 * (value & 1)
    return value ^ 0xFFFFFFFF


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def plant(numbers, owners, holder=b"alice", until=NOW + 86_400_000):
    """Writes files with their records for stopped nodes. Uploads would take many times as long."""
    for number in numbers:
        content = b"%8d" % number
        digest = hashlib.sha256(content).digest()
        name = hashlib.sha256(digest).hexdigest()
        record = bytes([1, len(content), 1, len(holder)]) + holder + varint(1) + varint(until) + b"\0" + digest
        header = b"RSCL" + struct.pack("<III", 1, len(record), crc32c(f"{name}.info".encode() + record))
        for node in owners:
            folder = node.folder / "data/media" / name[:2]
            folder.mkdir(parents=True, exist_ok=True)
            (folder / name).write_bytes(content)
            (folder / f"{name}.info").write_bytes(header + record)


def stored(node):
    return sum(1 for _ in node.folder.glob("data/media/??/" + "?" * 64))


def metrics(node):
    token = (node.folder / "data/admin-token").read_text().strip()
    url = f"http://127.0.0.1:{urllib.parse.urlsplit(node.url).port + 2}/metrics"
    text = request("GET", url, token=token).ok().text
    lines = [line.split() for line in text.splitlines() if line.startswith("roost_media")]
    return collections.Counter({name: int(float(value)) for name, value in lines})


def start(*stopped):
    for node in stopped:
        node.start()
    for node in stopped:
        node.wait_until_ready()


def stop(*running):
    for node in running:
        node.kill()


class Upkeep(unittest.TestCase):
    def cluster(self, size, *options):
        return self.enterContext(nodes.Cluster(self.program, size, self.port, options)).nodes

    def cost_of_return(self, count, *options):
        """A node returns that has missed five files. Returns what one of the others has done for it."""
        first, second, third = self.cluster(3, *options)
        stop(first, second, third)
        plant(range(5), [first, second])
        plant(range(5, count), [first, second, third])
        start(first, second)
        wait_for("the first comparisons", lambda: metrics(first)[DONE] and metrics(second)[DONE], 0.2)
        before = metrics(first)
        start(third)
        wait_for("the end", lambda: metrics(third)[DONE] >= 2 and metrics(first)[DONE] > before[DONE], 0.2)
        wait_for("the missed files", lambda: stored(third) == count, 0.2)
        cost = metrics(first) - before
        for who, counts in [("another node", cost), ("the node itself", metrics(third))]:
            print(f"{count} files, {who}: {counts[DIGESTS] + counts[OFFERS]} requests, {counts[READS]} records read")
        self.doCleanups()
        return cost

    def test_a_return_costs_the_others_only_what_was_missed(self):
        for count in [2000, 20_000] if IS_LONG else [500]:
            cost = self.cost_of_return(count)
            self.assertLess(max(cost[OFFERS], cost[READS]), 100)

    @pytest.mark.long
    def test_no_digest_is_sent_before_version_7(self):
        cost = self.cost_of_return(2000, "--pretend-versions", "6,6")
        self.assertEqual(cost[DIGESTS], 0)

    @pytest.mark.long
    def test_neither_failed_copies_nor_a_full_queue_lose_a_file(self):
        first, second = self.cluster(2)
        stop(first)
        plant(range(3000), [first])
        obstacle = second.folder / "data/media/copies"
        obstacle.parent.mkdir(exist_ok=True)
        obstacle.touch()
        start(first)
        wait_for("the offers", lambda: metrics(first)[OFFERS] >= 3000 and metrics(first)[OPEN], 0.2)
        obstacle.unlink()
        wait_for("the copies", lambda: stored(second) == 3000, 0.5)

    @pytest.mark.long
    def test_files_end_up_on_their_owners_only(self):
        everyone = self.cluster(4)
        stop(everyone[0])
        plant(range(200), everyone[:1])
        start(everyone[0])
        wait_for("three copies of each", lambda: stored(everyone[0]) < 200 and sum(map(stored, everyone)) == 600, 0.5)

    @pytest.mark.long
    def test_a_round_reads_only_expired_files_and_those_of_deleted_accounts(self):
        (node,) = self.cluster(1)
        request("DELETE", f"{node.url}/v1/me", {"password": "correct horse"}, token=nodes.register(node, "bob")).ok()
        stop(node)
        plant(range(2000), [node])
        plant(range(2000, 2010), [node], until=NOW)
        # The round reaches this file late, when the node can read accounts.
        plant([2020], [node], holder=b"bob")
        start(node)
        wait_for("the deletions", lambda: stored(node) == 2000, 0.5)
        self.assertLess(metrics(node)[READS] - 2011, 100)
