"""What commands say about the other regions."""

import json
import os

from harness import nodes
from harness.operating import finish
from harness.regions import peer_address, wait_until_linked
from harness.waiting import wait_for
from operators.restoring.case import admin

from .globe import PASSWORD, Globe


class Answers(Globe):
    def setUp(self):
        self.europe, self.asia = (self.enterContext(self.cluster(place)).nodes[0] for place in range(2))

    def join(self):
        self.link(self.europe, self.asia, "asia", "--own-name", "europe")
        wait_until_linked([self.europe, self.asia])

    def said(self, *words, code=0):
        return finish(self.roost, *words, "--data", self.europe.folder / "data", code=code)

    def test_a_region_that_admits_more_people_is_named(self):
        plan = "region", "link", peer_address(self.asia), "--name", "asia", "--own-name", "europe", "--dry-run"
        self.assertEqual(self.said(*plan).stderr, "")
        self.operate(self.asia, "sign-up", "invitation", "--users-invite")
        self.assertIn("europe lets everybody sign up, unlike asia", self.said(*plan).stderr)
        self.assertEqual(self.said("sign-up", "closed").stderr, "")
        gap = {"region": "asia", "stricter": "europe", "admits": "invited people"}
        self.assertEqual(json.loads(self.said(*plan, "--json").stdout)["signUp"]["gaps"], [gap])
        self.join()
        warning = "asia lets invited people sign up, unlike europe"
        wait_for("status names asia", lambda: warning in self.said("status").stdout, 0.5)
        for words in ["sign-up"], ["region", "list"]:
            answer = self.said(*words, "--json")
            self.assertIn(warning, answer.stderr)
            self.assertIsInstance(json.loads(answer.stdout), dict)
        self.assertIn("asia lets people whom users invite", self.said("sign-up", "invitation").stderr)
        self.assertEqual(self.said("sign-up", "--users-invite").stderr, "")
        wait_for("the notice ends", lambda: "regionSignUp" not in str(admin(self.europe, "overview")), 0.3)
        self.asia.kill()
        self.assertIn("asia could not be asked", self.said("sign-up", "closed").stderr)
        advice = "`roost restore` on new nodes there"
        wait_for("status offers a restore", lambda: advice in self.said("status", "--check", code=None).stdout, 0.5)

    def test_an_answer_for_one_region_says_so(self):
        nodes.register(self.asia, "bob")
        self.assertEqual(self.said("user", "list").stderr, "0 accounts\n")
        export = self.said("user", "export").stdout
        self.join()
        scope = "This covers only the region europe, not asia."
        wait_for("the overview has asia", lambda: admin(self.europe, "overview").get("regions"))
        for words in "user list --search bob", "user list --count", "reports", "audit", "invite list", "losses":
            answer = self.said(*words.split(), "--json")
            self.assertIn(scope, answer.stderr, words)
            self.assertIsInstance(json.loads(answer.stdout), dict)
        answer = self.said("user", "export")
        self.assertEqual((answer.stdout, answer.stderr), (export, f"{scope}\n"))
        self.assertIn(scope, self.said("reports", "close", "--all").stderr)
        self.assertIn(scope, self.said("backup", self.europe.folder / "backups").stderr)
        self.assertIn("asia", self.said("queue", "show", "bob", code=1).stderr)

    def test_a_terminal_keeps_its_device_and_saves_its_chats_when_its_first_region_is_unlinked(self):
        def use(name, node, *words, device="first", **options):
            own = os.environ | {"XDG_STATE_HOME": str(self.folder / name / device), "ROOST_PASSWORD": PASSWORD}
            return finish(self.client, *words, "--user", name, "--node", node.url, env=own, **options)

        def send(name, node, *words, code=0):
            return use(name, node, "send", "ada", "hello", *words, code=code).stderr

        self.join()
        for name, node in ("ada", self.europe), ("bob", self.asia), ("lost", self.asia):
            send(name, node, "--register")
        code = use("bob", self.asia, "recovery", "new").stdout
        self.operate(self.asia, "user", "move", "bob", "--region", "europe")
        self.asia.kill()
        self.said("region", "unlink", "asia", "--yes")
        use("bob", self.europe, "recovery", "save")
        self.assertEqual(len(admin(self.europe, "user?user=bob")["devices"]), 1)
        recovered = use("bob", self.europe, "recovery", "use", device="second", input=code)
        self.assertIn("Messages restored: 1", recovered.stdout + recovered.stderr)
        send("bob", self.europe)
        self.assertIn("was logged out", send("lost", self.europe, code=1))
        self.assertIn("If the account is gone", send("lost", self.europe, "--register", code=1))
        wait_for("lists name no region", lambda: "region" not in self.said("user", "list").stderr)
