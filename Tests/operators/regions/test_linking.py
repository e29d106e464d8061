"""Operators link regions, lose one, and restore one."""

import json

from harness import nodes
from harness.operating import run
from harness.people import Chat
from harness.regions import peer_address, wait_until_linked
from harness.waiting import wait_for
from operators.restoring.case import admin, ask
from push.device import Device, frame

from .globe import PASSWORD, Globe, person, post

FIRST = "--own-name", "europe"


class Linking(Globe):
    def setUp(self) -> None:
        self.europe = self.start(0)

    def start(self, place: int, key: str | None = "shared") -> nodes.Node:
        return self.enterContext(self.cluster(place, key=key)).nodes[0]

    def names(self, node: nodes.Node) -> list[str]:
        return [region["name"] for region in admin(node, "regions")["regions"] if not region["retired"]]

    def test_a_wrong_version_name_or_address_is_refused_with_the_reason(self) -> None:
        for versions, reason in ("6,8", "regions need 9"), ("40,41", "too new"):
            with self.cluster(1, "--pretend-versions", versions) as other:
                self.assertIn(reason, self.link(self.europe, other.nodes[0], "asia", *FIRST, code=1))
        self.assertIn("does not answer", self.link(self.europe, other.nodes[0], "asia", *FIRST, code=1))
        asia = self.start(1)
        self.assertIn("--own-name", self.link(self.europe, asia, "asia", code=1))
        self.assertIn("another region is called europe", self.link(self.europe, asia, " Europe", *FIRST, code=1))
        self.assertIn("a-z", self.link(self.europe, asia, "far east", *FIRST, code=1))
        self.assertIn("belongs to this cluster", self.link(self.europe, self.europe, "asia", *FIRST, code=1))
        command = "region", "link", "--name", "asia", *FIRST
        self.assertIn("peer port", self.operate(self.europe, *command, asia.url, code=64))
        self.assertIn("peer port", self.operate(self.europe, *command, asia.url.removeprefix("http://"), code=1))
        self.assertIn("--yes", self.operate(self.europe, *command, peer_address(asia), code=1))
        self.assertIn("asia", self.link(self.europe, asia, "asia", *FIRST, "--dry-run"))
        self.assertIn("has no regions", self.operate(asia, "user", "move", "bob", "--region", "europe", code=1))
        self.assertEqual(self.names(self.europe) + self.names(asia), [])

    def test_a_cluster_with_another_key_is_linked_once_it_has_taken_ours(self) -> None:
        with self.cluster(1, key=None) as keyless:
            for own, other in (self.europe, keyless.nodes[0]), (keyless.nodes[0], self.europe):
                self.assertIn("same cluster key", self.link(own, other, "asia", *FIRST, code=1))
        asia = self.start(1, key="other")
        self.assertIn("same cluster key", self.link(self.europe, asia, "asia", *FIRST, code=1))
        advice = run(self.roost, "key", "add", self.key("other"), "--from", self.key("shared"))
        run(self.roost, "key", "use", self.key("other"), advice.split()[-1])
        request = {"address": peer_address(asia), "name": "asia", "ownName": "europe"}
        wait_for("the node reads its keys", lambda: admin(self.europe, "regions/plan", request) != "WRONG_KEY", 0.3)
        self.link(self.europe, asia, "asia", *FIRST)
        wait_until_linked([self.europe, asia])

    def test_names_and_addresses_in_both_are_listed_and_can_be_resolved(self) -> None:
        asia = self.start(1)
        person(self.europe, "ada", email="a@example.org")
        priya = person(asia, "priya", email="a@example.org")
        for node in self.europe, asia:
            for name in "bob", "former":
                nodes.register(node, name)
        self.operate(self.europe, "user", "delete", "former", "--yes")
        plan = self.link(self.europe, asia, "asia", *FIRST, code=1)
        for text in "bob in asia", "former in europe (deleted)", "a@example.org", "user release bob", "--drop-handles":
            self.assertIn(text, plan)
        request = {"address": peer_address(asia), "name": "asia", "ownName": "europe", "dropHandles": True}
        self.assertEqual(admin(self.europe, "regions/link", request), "NAMES_IN_BOTH")
        self.assertEqual(priya.request("GET", "/v1/me")["email"], "a@example.org")

        self.operate(asia, "user", "delete", "bob", "--yes")
        self.operate(asia, "user", "release", "bob", "--yes")
        self.operate(self.europe, "user", "release", "former", "--yes")
        self.link(self.europe, asia, "asia", *FIRST, "--drop-handles")
        wait_until_linked([self.europe, asia])
        self.assertEqual([self.home(asia, "bob"), self.home(self.europe, "former")], ["europe", "asia"])
        self.assertEqual(priya.request("PUT", "/v1/me/email", {"email": "a@example.org"}), "EMAIL_TAKEN")
        priya.send("bob")
        self.operate(asia, "user", "delete", "priya", "--yes")
        self.operate(asia, "user", "release", "priya", "--yes")
        self.assertIn("releasedAtMs", person(self.europe, "priya").request("GET", "/v1/users/priya"))

    def test_messages_outlast_a_move_to_where_a_namesake_was_released(self) -> None:
        asia = self.start(1)
        ada, bob = person(self.europe, "ada"), person(self.europe, "bob")
        ada.send("bob")
        nodes.register(asia, "bob")
        self.operate(asia, "user", "delete", "bob", "--yes")
        self.operate(asia, "user", "release", "bob", "--yes")
        self.link(self.europe, asia, "asia", *FIRST)
        wait_until_linked([self.europe, asia])
        self.operate(self.europe, "user", "move", "bob", "--region", "asia")
        # A replay that meets the mark last drops what is dated before it.
        released = ada.request("GET", "/v1/users/bob")["releasedAtMs"]
        with bob.session() as socket:
            self.assertGreater(int(frame(socket, "message")["sentAtMs"]), int(released))

    def test_a_half_made_link_without_keys_is_completed_by_the_same_command(self) -> None:
        asia, self.europe = self.start(1, key=None), self.start(2, key=None)
        ring = asia.folder / "data/ring"
        before = ring.read_bytes()
        self.link(self.europe, asia, "asia", *FIRST)
        # As if the node had died before it stored the list.
        asia.kill()
        ring.write_bytes(before)
        for name in ("ring.copy", "vote", "vote.copy"):
            (asia.folder / "data" / name).unlink()
        asia.start()
        asia.wait_until_ready()
        self.assertIn("repeat the last link", self.operate(self.europe, "region", "list"))
        self.assertEqual(json.loads(self.link(self.europe, asia, "asia", *FIRST, "--json"))["conflicts"], [])
        wait_until_linked([self.europe, asia])

    def test_a_third_region_comes_and_is_given_up(self) -> None:
        asia, america = self.start(1), self.start(2)
        ada, sam = person(self.europe, "ada"), person(america, "sam")
        self.link(self.europe, asia, "asia", *FIRST)
        self.assertIn("regions of its own", self.link(america, asia, "asia", "--own-name", "america", code=1))
        self.assertIn("another region is called", self.link(asia, america, "europe", code=1))
        self.link(asia, america, "america")
        wait_until_linked([self.europe, asia, america])
        self.assertEqual(self.names(self.europe), ["europe", "asia", "america"])
        sam.send("ada")
        self.operate(asia, "user", "move", "ada", "--region", "america")
        person(self.europe, "lost")
        self.assertIn("still answers", self.operate(asia, "region", "unlink", "europe", "--yes", code=1))

        self.europe.kill()
        self.assertEqual(post(asia, "users", name="new", password=PASSWORD), "UNAVAILABLE")
        self.assertIn("does not answer", self.operate(america, "user", "move", "ada", "--region", "europe", code=1))
        for _ in range(2):
            self.operate(asia, "region", "unlink", "europe", "--yes")
        self.assertEqual(self.names(america), ["asia", "america"])
        wait_until_linked([asia, america])
        person(america, "lost")
        ada.node = asia
        with ada.session() as socket:
            self.assertEqual(frame(socket, "message")["from"], "sam")
        self.europe.start()
        self.europe.wait_until_ready()
        self.assertIn("was unlinked", self.link(asia, self.europe, "europe", code=1))

    def test_a_restored_region_serves_only_after_its_link(self) -> None:
        asia = self.start(1)
        ada, priya, mover = Device(self.europe), Device(asia), Device(asia)
        self.link(self.europe, asia, "asia", *FIRST)
        wait_until_linked([self.europe, asia])
        ada.send(priya.name)
        self.operate(asia, "backup", asia.folder / "backups")
        self.operate(asia, "user", "move", mover.name, "--region", "europe")
        mover.request("PATCH", "/v1/me", {"displayName": "After the backup"})

        self.restore(asia, "--alone")
        self.assertEqual(priya.request("GET", "/v1/me")["user"], priya.name)
        self.assertIn("region link HOST:PORT --name asia", self.restore(asia))
        self.assertEqual(ask(asia, "GET /readyz").status, 503)
        self.assertIn(f"{mover.name} in asia: will be removed", self.link(self.europe, asia, "asia"))
        wait_until_linked([self.europe, asia])
        self.assertEqual(mover.request("GET", "/v1/me")["displayName"], "After the backup")
        priya.node = self.europe
        with priya.session() as socket:
            self.assertEqual(frame(socket, "message")["from"], ada.name)
        self.operate(asia, "user", "move", mover.name, "--region", "asia")
        self.assertEqual(mover.request("GET", "/v1/me")["displayName"], "After the backup")

    def test_a_backup_from_before_the_first_link_knows_who_has_moved_away(self) -> None:
        asia = self.start(1)
        mover, priya = Device(asia), Device(asia)
        self.operate(asia, "backup", asia.folder / "backups")
        self.link(self.europe, asia, "asia", *FIRST)
        wait_until_linked([self.europe, asia])
        self.operate(asia, "user", "move", mover.name, "--region", "europe")
        for options in [], ["--closed"]:
            self.restore(asia, *options)
            self.link(self.europe, asia, "asia")
            wait_until_linked([self.europe, asia])
            self.assertEqual(self.home(asia, mover.name), "europe")
            priya.send(mover.name)

    def test_a_release_frees_a_name_that_had_moved_into_a_restored_region(self) -> None:
        asia = self.start(1)
        for name in "ada", "bob", "late":
            nodes.register(self.europe, name)
        self.link(self.europe, asia, "asia", *FIRST)
        wait_until_linked([self.europe, asia])
        for name in "ada", "bob":
            self.operate(asia, "user", "move", name, "--region", "asia")
        self.operate(asia, "backup", asia.folder / "backups")
        for name, region in ("late", "asia"), ("ada", "europe"), ("ada", "asia"):
            self.operate(asia, "user", "move", name, "--region", region)
        self.restore(asia)
        self.link(self.europe, asia, "asia")
        wait_until_linked([self.europe, asia])

        for region in "europe", "asia":
            self.operate(asia, "user", "move", "ada", "--region", region)
        for name, node in ("ada", asia), ("bob", self.europe):
            self.operate(asia, "user", "delete", name, "--yes")
            self.operate(asia, "user", "release", name, "--yes")
            self.assertIn("releasedAtMs", person(node, name).request("GET", f"/v1/users/{name}"))
        self.operate(asia, "user", "move", "ada", "--region", "europe")
        self.operate(self.europe, "losses", "accept", "--all")
        person(asia, "late")

    def test_no_connection_outlasts_a_region(self) -> None:
        asia = self.start(1)
        ada, traveller = Device(self.europe), Device(asia)
        self.link(self.europe, asia, "asia", *FIRST)
        wait_until_linked([self.europe, asia])
        self.operate(asia, "backup", asia.folder / "backups")
        traveller.node = self.europe
        with ada.session() as local, traveller.session() as abroad:
            frame(abroad, "drained")
            self.restore(asia)
            self.link(self.europe, asia, "asia")
            for socket in abroad, local:
                self.assertIn("a region was lost", frame(socket, "bye")["reason"])
        wait_until_linked([self.europe, asia])
        with traveller.session() as abroad, Chat(self.roost, self.europe.folder, "eve", self.europe) as chat:
            chat.prints("* connected to")
            ada.send(traveller.name)
            self.assertEqual(frame(abroad, "message")["from"], ada.name)
            asia.kill()
            self.operate(self.europe, "region", "unlink", "asia", "--yes")
            self.assertIn("a region was lost", frame(abroad, "bye")["reason"])
            chat.prints("not connected (a region was lost")
