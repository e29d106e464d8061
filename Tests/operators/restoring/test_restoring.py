"""Tests the stages of a restore, the cluster's own secrets, and media on disks and in S3."""

import concurrent.futures
import contextlib
import json
import os
import shutil
import unittest.mock

import pytest

from harness import build, nodes
from harness.memory_s3 import MemoryS3
from harness.pebble import Pebble
from harness.nodes import copies
from harness.waiting import wait_for
from operators.setup.hosts import Host

from .case import Case, admin, ask, connect, upload

BACKUP = {"origin": "11111111-2222-4333-8444-555555555555", "generation": 0, "backupAtMs": 1000}
ACCOUNT = {"name": "late", "password": "correct horse"}
UPGRADE = {
    "Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
    "Sec-WebSocket-Key": "AAECAwQFBgcICQoLDA0ODw==", "Sec-WebSocket-Protocol": "roost.v1.json"}


class Stages(Case):
    def expect_closed(self) -> None:
        for node in self.nodes:
            answers = [ask(node, "GET /v1/connect", headers=UPGRADE)] + [
                ask(node, f"GET {path}") for path in ["/readyz", "/v1/me", "//v1/me", "/livez", "/"]]
            self.assertEqual([answer.status for answer in answers], [503, 503, 503, 503, 200, 200])
            self.assertEqual(admin(node, "users", ACCOUNT), "UNAVAILABLE")

    def test_the_first_ring_is_closed_until_the_finish_also_after_a_restart(self) -> None:
        first, second = self.waiting(2)
        self.assertEqual(admin(first, "restoration/begin", BACKUP), "NO_RING")
        for wrong in {"origin": "x"}, {"generation": 2**63 - 1}, {"backupAtMs": 2**43}, {"create": {"expect": 0}}:
            self.assertEqual(admin(first, "restoration/begin", BACKUP | wrong), "BAD_REQUEST")
        facts = admin(first, "restoration/begin", BACKUP | {"create": {"expect": 2, "slots": 8}})
        self.expect_closed()
        second.kill()
        second.start()
        second.wait_until_ready("/livez")
        self.assertEqual(admin(second, "restoration/begin", BACKUP), facts)
        self.expect_closed()
        self.assertEqual(admin(second, "ring")["epoch"], 1)
        self.assertEqual(admin(first, "restoration/begin", BACKUP | {"backupAtMs": 2000}), "OTHER_RESTORE")
        self.assertEqual(admin(first, "backup/cluster"), "RESTORING")
        self.assertEqual(admin(first, "restore/files", b"no part"), "BAD_REQUEST")
        for asked, other in (first, second), (second, first):
            self.assertEqual(admin(asked, "restoration/finish", {}), facts)
            self.assertEqual(
                ask(other, "GET /readyz").json | {"draft": None},
                {"cluster": BACKUP["origin"], "ready": True, "reasons": [], "draft": None})
        self.assertNotEqual(facts["cluster"], BACKUP["origin"])
        self.assertEqual(admin(first, "restoration/begin", BACKUP), "HAS_DATA")
        self.assertEqual(admin(first, "restore/files", b"no part"), "NOT_RESTORING")

    def test_a_sign_up_that_has_begun_does_not_slip_in(self) -> None:
        (node,) = self.serving(1)
        with contextlib.closing(connect(node)) as link:
            body = json.dumps(ACCOUNT).encode()
            link.request("POST", "/v1/users", None, {"Content-Type": "application/json", "Content-Length": len(body)})
            self.assertEqual(admin(node, "restoration/begin", BACKUP)["generation"], 1)
            link.send(body)
            # On a busy machine, the body comes too late.
            self.assertIn(link.getresponse().status, [503, 408])
        self.expect_closed()

    def test_a_sign_up_before_all_have_closed_calls_the_restore_off(self) -> None:
        first, second, third = self.serving(3)
        ready = ask(first, "GET /readyz").json
        third.kill()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            begun = pool.submit(
                wait_for, "a refusal", lambda: admin(first, "restoration/begin", BACKUP) == "HAS_DATA")
            # These take longer than the first check of that request, which then waits for the third node.
            for _ in range(5):
                self.assertEqual(admin(first, "restoration/check", BACKUP), {"resumes": False})
            token = nodes.register(second, "alice")
            third.start()
            begun.result()
        self.assertEqual([ask(second, "GET /readyz").json, ask(second, "GET /v1/me", token).status], [ready, 200])
        epoch = admin(first, "ring")["epoch"]
        self.assertEqual(admin(first, "restoration/begin", BACKUP), "HAS_DATA")
        self.assertEqual(admin(first, "ring")["epoch"], epoch)

    def test_an_older_cluster_is_refused(self) -> None:
        (node,) = self.serving(1, "--pretend-versions", "6,7")
        self.assertEqual(admin(node, "backup/cluster"), "UNSUPPORTED_VERSION")
        self.assertEqual(admin(node, "restoration/begin", BACKUP), "UNSUPPORTED_VERSION")


class Secrets(Case):
    def test_the_records_of_the_backup_hold_after_each_of_two_restores(self) -> None:
        (node,) = self.serving(1)
        token = nodes.register(node, "alice")
        file, content = self.store(token, 100)
        link = ask(node, f"POST /v1/media/{file}/link", token, {}).json["path"]
        admin(node, "sign-up", {"mode": "invitation"})
        code, reader = admin(node, "invitations", {"uses": 2})["code"], admin(node, "read-token", {})["token"]
        key, origin = ask(node, "GET /v1/push/key", token).json, ask(node, "GET /readyz").json
        self.back_up()

        (node,) = self.serving(1)
        unwanted = admin(node, "invitations", {})["code"]
        admin(node, "sign-up", {"mode": "closed"})
        self.operate("restore", self.backups)
        self.assertEqual(ask(node, "GET /v1/push/key", token).json, key)
        refusal = ask(node, "POST /v1/users", body=ACCOUNT | {"invitation": unwanted})
        self.assertEqual(refusal.json["error"]["code"], "BAD_INVITATION")
        self.assertIn("restoration/begin", str(admin(node, "audit")))
        self.back_up()

        (node,) = self.waiting(1)
        self.assertEqual(ask(node, "GET /v1/me", token).status, 503)
        self.assertIn("--expect", self.operate("restore", self.backups, code=1))
        self.restore()
        self.assertEqual([ask(node, "GET /v1/push/key", token).json, ask(node, "GET /readyz").json], [key, origin])
        self.assertEqual(admin(node, "backup/cluster")["generation"], 2)
        self.assertEqual(ask(node, f"GET {link}").content, content)
        self.assertEqual(ask(node, "POST /v1/users", body=ACCOUNT).status, 403)
        self.assertEqual(ask(node, "POST /v1/users", body=ACCOUNT | {"invitation": code}).status, 201)
        wait_for("the token that reads", lambda: ask(node, "GET /admin/v1/status", reader).status == 200)

    @pytest.mark.needs("pebble", "openssl")
    def test_setup_waits_for_the_backup_and_a_host_keeps_its_own_certificate(self) -> None:
        pebble = self.enterContext(Pebble(self.folder, self.port + 45, self.port + 3))
        self.enterContext(unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=pebble.trust))
        words = ["chat.example", "--acme-directory", pebble.directory, "--skip-checks", "--set=password-cost=4"]
        old, new = (Host(self.program, self.folder / name, self.port, pebble.name_server) for name in ["old", "new"])
        for host in old, new:
            self.addCleanup(host.stop)
        old.setup(*words)
        old.post("/admin/v1/users", ACCOUNT)
        old.ask("backup", self.backups)
        old.stop()

        new.setup(*words)
        new.ask("restore", self.backups)
        # This request reads the cluster's record.
        answer = new.post("/admin/v1/certificate/renew", {"ifFailed": True})
        self.assertEqual([answer["state"], answer.get("clusterFailure"), pebble.issued()], ["valid", None, 2])
        new.stop()

        shutil.rmtree(old.data)
        self.assertIn("roost setup --restore", old.setup(code=1))
        for options in ["--restore"], []:
            self.assertIn("roost restore BACKUP --expect 1", old.setup(*options))
        old.ask("restore", self.backups, "--expect", "1")
        self.assertIn("Roost runs at", old.setup())
        self.assertIn("late", old.ask("user", "list"))
        self.assertEqual(pebble.issued(), 3, "the backup's certificate is in use")


class Media(Case):
    def test_files_return_with_their_holders_from_a_good_copy(self) -> None:
        first, second, third = self.serving(3)
        alice, bob = nodes.register(first, "alice"), nodes.register(first, "bob")
        large, content = self.store(alice, (40 if build.IS_LONG else 2) * nodes.MIB + 1)
        deleted, _ = self.store(alice, 100)
        with open(copies([first], large)[0], "r+b") as copy:
            copy.write(b"damage")
        self.assertEqual(self.back_up()["files"], 2)
        first.kill()
        self.assertEqual(ask(second, f"DELETE /v1/media/{deleted}", alice).status, 204)
        path = nodes.random_file(self.folder, 1000)
        shared = upload(second, alice, path)
        upload(second, bob, path, days=3)
        third.kill()
        self.assertEqual(admin(second, "backup/files?slot=0"), "UNAVAILABLE")
        first.start()
        first.wait_until_ready()
        again = self.back_up()
        self.assertEqual(again["files"], 2)
        self.assertLess(again["writtenBytes"], nodes.MIB / 10)
        record = ask(first, f"GET /admin/v1/backup/files/{shared}").content

        node = self.waiting(4)[0]
        self.restore("--slots", 16)
        self.expect_file(bob, large, content)
        wait_for("three copies", lambda: len(copies(self.nodes, large)) == 3)
        self.assertEqual(ask(node, f"GET /admin/v1/backup/files/{shared}").content, record)
        self.assertEqual(ask(node, f"GET /v1/media/{deleted}", alice).status, 404)
        self.assertEqual(ask(node, f"DELETE /v1/media/{shared}", alice).status, 204)
        self.expect_file(bob, shared, path.read_bytes())

    def test_files_go_from_disks_to_a_bucket_to_the_same_bucket_and_back(self) -> None:
        s3 = self.enterContext(MemoryS3(self.folder))
        token = nodes.register(self.serving(1)[0], "alice")
        file, content = self.store(token, nodes.MIB + 1)
        self.back_up()
        for count, size in enumerate([2, 1], 1):
            node = self.waiting(size, *s3.node_options)[0]
            if size == 1:
                s3.before = lambda _: 403
                self.assertIn("media bucket", self.restore("--wait", "1s", code=1))
                s3.before = lambda _: None
            self.restore()
            self.assertTrue([stored for stored, _ in s3.objects.values()] == [content] * count)
            self.assertIn(admin(node, "ring")["cluster"], list(s3.objects)[-1])
            wait_for("empty disks", lambda: not copies(self.nodes, file))
            self.expect_file(token, file, content)
            shutil.rmtree(self.backups)
            self.back_up()
        s3.objects.clear()

        (node,) = self.waiting(1, "--media-free-percent", "90")
        disk = shutil.disk_usage(self.folder)
        if disk.free < 0.85 * disk.total:
            self.assertIn("no room for the files", self.restore(code=1))
        node.kill()
        del node.command[-2:]
        node.start()
        node.wait_until_ready("/livez")
        self.restore()
        self.expect_file(token, file, content)
