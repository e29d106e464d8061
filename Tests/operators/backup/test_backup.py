"""An operator backs a cluster up, to a folder and to S3, and restores it. Files, disks, keys and nodes go wrong."""

import fcntl
import hashlib
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import time
import unittest

import pytest

from harness import build, network, nodes, people
from harness.http_client import request
from harness.memory_s3 import MemoryS3
from harness.operating import admin_request, finish
from harness.waiting import PATIENCE, wait_for

pytestmark = pytest.mark.usefixtures("roost")
# Every later release must restore this backup. Never write it again: add another for a new format.
SAMPLE = pathlib.Path(__file__).with_name("format-1")
SAMPLE_KEY = "5a" * 32
HEADER_BYTES = 46
OPTIONS = ["--media-free-percent", "0", "--free-bytes-min", "10M"]


def command(*words, at=None):
    return [str(word) for word in (build.ROOST, *words, *(["--data", at.folder / "data"] if at else []))]


def roost(*words, at=None, code=0, inside=()):
    return finish(*inside, *command(*words, at=at), code=code, env={"PATH": os.defpath})


def result(*words, **options):
    return [json.loads(line) for line in roost(*words, "--json", **options).stdout.splitlines()][-1]["result"]


def ask(node, path, token="", body=None):
    return request("POST" if body else "GET", node.url + path, body, token=token).ok().json()


def contents(folder):
    return {file.name: hashlib.sha256(file.read_bytes()).digest() for file in folder.iterdir()}


def flipped(content):
    middle = len(content) // 2
    return content[:middle] + bytes([content[middle] ^ 1]) + content[middle + 1:]


def rehashed(index, offset, byte):
    body = index[:offset] + bytes([byte]) + index[offset + 1:-32]
    return body + hashlib.sha256(body).digest()


class Backups(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.port = cls.enterClassContext(network.free_ports())
        cluster = cls.enterClassContext(nodes.Cluster(build.ROOST, 1, cls.port, OPTIONS, slots=8))
        [cls.node] = cluster.nodes
        people.send_plain(cluster.nodes, "The key is under the stone.")
        cls.token = nodes.register(cls.node, "alice")
        ask(cls.node, "/v1/groups", cls.token, {"name": "hens", "members": ["reader"]})
        cls.video = nodes.random_file(cluster.folder, nodes.MIB + 1000)
        cls.video_name = roost("media", "put", cls.video, "--node", cls.node.url, "--token", cls.token).stdout.strip()

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="roost-backup-")))
        self.target = self.folder / "night shift"

    def save(self, *words):
        return result("backup", *words, "--pace", 100, at=self.node)

    def refused(self, text, *words, code=2, **options):
        self.assertIn(text, roost(*words, code=code, **options).stderr)

    def key(self, digits):
        file = self.folder / f"{digits[:2]}.key"
        file.touch(0o600)
        # As Windows PowerShell saves it.
        file.write_text(f"{digits}\r\n", "utf-16")
        return ["--key", file]

    def waiting_node(self):
        node = nodes.Node(build.ROOST, self.folder, 1, self.port, f"127.0.0.1:{self.port + 11}", OPTIONS)
        self.addCleanup(node.kill)
        node.start()
        node.wait_until_ready("/livez")
        return node

    def assert_restored(self, node):
        node.wait_until_ready()
        self.assertEqual([group["name"] for group in ask(node, "/v1/groups", self.token)["groups"]], ["hens"])
        roost("media", "get", "--node", node.url, "--token", self.token, "--", self.video_name, self.folder / "video")
        self.assertTrue((self.folder / "video").read_bytes() == self.video.read_bytes())

    def test_an_increment_is_small_and_restores_with_what_it_builds_on(self):
        key = self.key("11" * 32)
        nodes.register(self.node, "leaver")
        first = self.save(self.target, *key, "--keep", 2)
        self.assertEqual((first["groups"], first["files"]), (1, 1))
        self.assertEqual(first["writtenBytes"], sum(file.stat().st_size for file in self.target.iterdir()))
        self.save(self.target, *key)
        token = nodes.register(self.node, "latecomer")
        roost("user", "delete", "leaver", "--yes", at=self.node)
        (self.target / "backup-notes.txt").touch(0o600)
        self.assertLess(self.save(self.target, *key)["writtenBytes"], first["writtenBytes"] / 100)
        for verb in "list", "verify":
            self.assertEqual([each["number"] for each in result("backup", verb, self.target, *key)["backups"]], [2, 3])
        self.assertIn("backup-notes.txt", contents(self.target))
        self.assertEqual(self.target.stat().st_mode & 0o777, 0o700)
        for file in self.target.iterdir():
            self.assertEqual(file.stat().st_mode & 0o777, 0o600)
            self.assertFalse(b"latecomer" in file.read_bytes())

        node = self.waiting_node()
        said = roost("restore", self.target, *key, "--expect", 1, "--slots", 16, at=node).stdout
        self.assertIn("Back: accounts and devices that were removed", said)
        self.assert_restored(node)
        self.assertEqual(ask(node, "/v1/me", token)["user"], "latecomer")
        self.assertIn("deleted", roost("user", "show", "leaver", at=node).stdout)
        self.assertEqual(result("backup", self.target, *key, "--without-media", at=node)["files"], 0)

    def test_an_unusable_backup_is_refused_by_name_before_anything_is_written(self):
        key, node = self.key("11" * 32), self.waiting_node()
        self.save(self.target, *key)
        # As release 0.7 writes it.
        for spare in self.target.glob("*.spare"):
            spare.unlink()
        restore = ["restore", self.target, "--expect", 1]
        index, pack = self.target / "backup-000001.index", max(self.target.iterdir(), key=os.path.getsize)
        for file, change, text in [
            (pack, flipped, "damaged"), (pack, lambda content: content[:-1], "cut off"), (pack, None, "missing"),
            (index, lambda _: b"", "damaged"), (index, None, "missing"),
            (index, lambda content: rehashed(content, 8, 2), "from a newer release"),
            (index, lambda content: rehashed(content, 60, content[60] ^ 1), "damaged"),
        ]:
            content = file.read_bytes()
            file.unlink()
            if change:
                file.write_bytes(change(content))
            self.refused(f"{file} is {text}", *restore, *key, at=node)
            self.refused(f"{file} is {text}", "backup", "verify", self.target, *key, at=node)
            file.write_bytes(content)
        for wrong in [], self.key("22" * 32):
            self.refused(f"{index} is encrypted with key", *restore, *wrong, at=node)
            self.refused(f"{index} is encrypted with key", "backup", self.target, *wrong, at=self.node)
        self.refused("has no backup 9", *restore, *key, "--number", 9, at=node)
        self.refused("NO_RING", "ring", at=node, code=1)
        self.refused("has data", "restore", self.target, *key, at=self.node, code=1)

    def test_a_new_backup_does_not_build_on_a_damaged_file(self):
        self.save(self.target)
        self.refused("is not encrypted", "backup", "verify", self.target, *self.key("11" * 32))
        pack = max(self.target.iterdir(), key=os.path.getsize)
        pack.write_bytes(flipped(pack.read_bytes()))
        self.assertIn(f"{pack} is damaged", roost("backup", self.target, at=self.node).stderr)
        found = result("backup", "verify", self.target, code=2, at=self.node)
        self.assertEqual([(each["number"], each["files"]) for each in found["backups"]], [(2, 1)])
        self.assertEqual([(each["number"], each["file"]) for each in found["faults"]], [(1, str(pack))])

    @pytest.mark.needs("root")
    def test_a_full_disk_leaves_the_backup_before_whole(self):
        self.save(self.target)
        script = """cd "$0"; mkdir disk; mount -t tmpfs -o size=1536k tmpfs disk || exit 9; cp night*/* disk
            "$@"; code=$?; cp -r disk after; exit $code"""
        self.refused("no space is left", "backup", "disk", "--full", "--keep", 1, at=self.node, code=1,
                     inside=["unshare", "--mount", "sh", "-c", script, self.folder])
        self.assertEqual(contents(self.folder / "after"), contents(self.target))

    @pytest.mark.needs("root")
    def test_a_backup_leaves_room_on_the_disk_of_the_node(self):
        self.assertIn("same disk as the node", roost("backup", self.target, at=self.node).stderr)
        # The command takes the disk from the directory in which it finds the node's address and token.
        script = f"""cd "$0"; mkdir disk; mount -t tmpfs -o size=20m tmpfs disk || exit 9
            fallocate -l 17m disk/ballast; cp {self.node.folder}/data/{{admin-token,ports*}} disk; "$@" """
        self.refused("the node needs the space", "backup", "disk/night", "--data", "disk", code=1,
                     inside=["unshare", "--mount", "bash", "-c", script, self.folder])

    def test_a_folder_has_one_writer_and_one_cluster(self):
        shutil.copytree(SAMPLE, self.target)
        with open(self.target / "backup.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.refused("Another backup is running", "backup", self.target, at=self.node, code=75)
        self.refused("another cluster", "backup", self.target, *self.key(SAMPLE_KEY), at=self.node, code=1)
        self.assertEqual(contents(self.target), contents(SAMPLE))

    def test_mistakes_are_named(self):
        for text, code, *words in [
            ("must be a folder", 64, "s3:/hens"), ("--pace", 64, self.target, "--pace", 0),
            ("must be a folder", 64, "vault:/backups"), ("no such command", 64, "status"), ("without ~", 64, "~/x"),
            ("--keep", 64, self.target, "--keep", 0), ("not a folder", 1, self.video),
            ("has the node's data", 1, self.node.folder / "data"),
            ("no keys for S3", 1, "s3://hens", "--s3-endpoint", self.node.url),
        ]:
            self.refused(text, "backup", *words, at=self.node, code=code)
        self.refused("does not exist", "backup", "verify", self.target)
        self.refused("contains no complete backup", "backup", "verify", self.folder)

    def test_the_cluster_learns_of_a_backup(self):
        self.save(self.target)

        def target():
            return json.loads(admin_request(self.node, "/admin/v1/overview")).get("backup", {}).get("target")

        wait_for("the backup in the overview", lambda: target() == str(self.target), pause=0.3)

    def test_a_bucket_has_one_writer_and_a_killed_one_leaves_nothing(self):
        bucket = self.enterContext(MemoryS3(self.folder))
        reached, killed = threading.Event(), threading.Event()

        def hold_index(request):
            if request.path.endswith("000001.spare") and not reached.is_set():
                reached.set()
                killed.wait(PATIENCE)
                return 500

        bucket.before = hold_index
        first = subprocess.Popen(command("backup", *bucket.target, at=self.node), stdout=subprocess.DEVNULL)
        self.addCleanup(first.kill)
        self.assertTrue(reached.wait(PATIENCE))
        self.refused("Another backup is running", "backup", *bucket.target, at=self.node, code=75)
        first.kill()
        first.wait()
        killed.set()
        bucket.objects["night/backup.lock-elsewhere-1"] = b"", time.time() - 1000
        written = self.save(*bucket.target)["writtenBytes"]
        self.assertEqual(sum(len(content) for content, _ in bucket.objects.values()), written)
        self.assertEqual([key for key in bucket.objects if "lock" in key], [])

    def test_a_backup_waits_for_a_node_that_restarts(self):
        bucket = self.enterContext(MemoryS3(self.folder))

        def kill_once(_):
            bucket.before = lambda _: None
            self.node.kill()

        bucket.before = kill_once
        with subprocess.Popen(command("backup", *bucket.target, at=self.node), stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, text=True) as backup:
            warning = backup.stderr.readline()
            self.node.kill()
            self.node.start()
            said, errors = backup.communicate(timeout=2 * PATIENCE)
        self.node.wait_until_ready()
        self.assertIn("Trying again", warning)
        self.assertRegex(said, "1 group, .* 1 file", errors)

    def test_an_interrupted_restore_serves_nobody_and_can_run_again(self):
        bucket, node = self.enterContext(MemoryS3(self.folder)), self.waiting_node()
        self.save(*bucket.target)
        # Only the restore of a file reads the first entry of a pack alone.
        bucket.before = lambda request: request.headers.get("range", "").startswith(f"bytes={HEADER_BYTES}-") and 403
        self.refused("The restore is not complete", "restore", *bucket.target, "--expect", 1, at=node, code=1)
        self.assertEqual(request("GET", node.url + "/v1/me", token=self.token).status, 503)
        self.refused("a restore is unfinished", "backup", self.target, at=node, code=1)
        self.refused("another backup", "restore", SAMPLE, *self.key(SAMPLE_KEY), at=node, code=1)
        bucket.before = lambda _: None
        self.assertEqual(result("restore", *bucket.target, "--expect", 1, at=node)["files"], 1)
        self.assert_restored(node)

    def test_the_stored_sample_fills_an_empty_cluster(self):
        node = self.waiting_node()
        roost("init", "--slots", 8, at=node)
        found = result("restore", SAMPLE, *self.key(SAMPLE_KEY), at=node)
        self.assertEqual([found[name] for name in ("number", "users", "groups", "files")], [2, 4, 1, 1])
        node.wait_until_ready()
        # Devices, messages and files expire. Passwords and groups do not.
        for name, groups in ("alice", ["hens"]), ("latecomer", []):
            token = ask(node, "/v1/sessions", body={"name": name, "password": "correct horse"})["token"]
            self.assertEqual([group["name"] for group in ask(node, "/v1/groups", token)["groups"]], groups)
