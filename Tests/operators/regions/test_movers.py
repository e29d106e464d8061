"""The restore of asia takes who has moved there since its backup from the backups of europe."""

import re
import time

from harness.people import Chat
from harness.regions import wait_until_linked
from harness.waiting import wait_for
from operators.restoring.case import admin

from .globe import person
from .lost_region import Pair, found, members, read, say


class Movers(Pair):
    def restore_with_movers(self):
        """Returns the warnings of the restore. The link must list no loss."""
        warnings = self.restore(self.asia, "--movers-from", self.europe.folder / "backups")
        self.assertNotIn("lost accounts", self.link(self.europe, self.asia, "asia"))
        wait_until_linked([self.europe, self.asia])
        return warnings

    def test_the_former_homes_backups_bring_back_who_has_moved_since_the_backup(self):
        mover, earlier, _ = (person(self.europe, name) for name in ("mover", "earlier", "freed"))
        group = found(self.ada, mover)
        say(self.bob, "mover", "waiting")
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        for name in "earlier", "freed":
            self.operate(self.europe, "user", "move", name, "--region", "asia")
        self.operate(self.asia, "user", "disable", "earlier")
        self.release(self.asia, "freed")
        self.back_up()
        self.move("asia")
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        self.assertIn("since the backup: mover. ", self.restore_with_movers())
        self.assertEqual(earlier.request("GET", "/v1/me"), "ACCOUNT_DISABLED")
        self.operate(self.asia, "user", "show", "freed", code=1)
        self.assertEqual(self.home(self.europe, "mover"), "asia")
        self.move("europe")
        with mover.session() as socket:
            read(socket, "waiting")
        say(self.ada, group, "later")
        with mover.session() as socket:
            read(socket, "later")
        self.assertEqual(members(mover, group), ["ada", "mover"])

    def test_neither_a_former_holder_nor_a_contact_with_one_comes_back_with_the_movers(self):
        mover, _, _ = (person(self.europe, name) for name in ("mover", "sam", "carol"))
        for name in "ada", "carol":
            mover.request("PUT", f"/v1/contacts/{name}")
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        for name in "sam", "carol":
            self.release(self.europe, name)
            person(self.europe, name)
        self.back_up()
        for name in "mover", "sam":
            self.operate(self.europe, "user", "move", name, "--region", "asia")
        self.operate(self.europe, "backup", self.europe.folder / "now")
        targets = [word for name in ("backups", "now") for word in ("--movers-from", self.europe.folder / name)]
        self.assertIn("cannot be brought back: sam.", self.restore(self.asia, *targets))
        self.assertIn("lost accounts: sam.", self.link(self.europe, self.asia, "asia"))
        wait_until_linked([self.europe, self.asia])
        contacts = str(mover.request("GET", "/v1/contacts"))
        self.assertEqual(("'ada'" in contacts, "'carol'" in contacts), (True, False))

    def test_a_mover_inherits_nothing_of_a_former_holder_from_the_restored_region(self):
        person(self.europe, "mover")
        self.bob.request("PUT", "/v1/contacts/mover")
        self.back_up()
        self.release(self.europe, "mover")
        mover, backups = person(self.europe, "mover"), self.europe.folder / "backups"
        self.operate(self.europe, "backup", backups)
        self.move("asia")
        self.operate(self.europe, "backup", backups)
        self.assertIn("cannot be brought back: mover.", self.restore(self.asia, "--movers-from", backups))
        self.assertIn("lost accounts: mover.", self.link(self.europe, self.asia, "asia"))
        wait_until_linked([self.europe, self.asia])
        self.assertEqual(mover.request("GET", "/v1/me"), "UNAUTHENTICATED")

    def test_a_former_holder_who_comes_back_is_no_contact_of_a_mover(self):
        self.back_up()
        self.release(self.asia, "bob")
        person(self.asia, "bob")
        mover = person(self.europe, "mover")
        for name in "ada", "bob":
            mover.request("PUT", f"/v1/contacts/{name}")
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        self.move("asia")
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        self.restore_with_movers()
        contacts = str(mover.request("GET", "/v1/contacts"))
        self.assertEqual(("'ada'" in contacts, "'bob'" in contacts), (True, False))

    def test_a_mover_does_not_take_the_place_of_a_former_holder_in_the_backup(self):
        self.back_up()
        self.release(self.asia, "bob")
        person(self.asia, "bob")
        self.operate(self.europe, "user", "move", "bob", "--region", "europe")
        backups = self.europe.folder / "backups"
        self.operate(self.europe, "backup", backups)
        self.operate(self.europe, "user", "move", "bob", "--region", "asia")
        self.operate(self.europe, "backup", backups)
        self.assertIn("cannot be brought back: bob.", self.restore(self.asia, "--movers-from", backups))

    def test_the_latest_state_of_a_mover_comes_back_also_after_a_second_loss(self):
        mover, options = person(self.europe, "mover"), []

        def save_europe(name):
            self.operate(self.europe, "backup", self.europe.folder / name)
            options.extend(["--movers-from", self.europe.folder / name])

        self.back_up()
        save_europe("early")
        self.operate(self.europe, "user", "disable", "mover")
        save_europe("late")
        self.move("asia")
        for attempt in "first", "second":
            save_europe(attempt)
            self.assertIn("since the backup: mover. ", self.restore(self.asia, *options))
            self.assertNotIn("lost accounts", self.link(self.europe, self.asia, "asia"))
            wait_until_linked([self.europe, self.asia])
            self.assertEqual(mover.request("GET", "/v1/me"), "ACCOUNT_DISABLED")
            del options[4:]

    def test_a_search_for_movers_names_what_it_cannot_know_and_refuses_other_targets(self):
        third, backups = self.enterContext(self.cluster(2)).nodes[0], self.europe.folder / "backups"
        self.operate(third, "backup", third.folder / "backups")
        self.operate(self.europe, "backup", backups)
        self.back_up()
        self.assertIn("No target says", self.restore(self.asia, "--movers-from", third.folder / "backups"))
        for wrong in third, self.asia:
            words = "--movers-from", backups, "--movers-from", wrong.folder / "backups"
            refusal = self.operate(self.asia, "restore", self.asia.folder / "backups", *words, code=1)
            self.assertIn("has no backups of another region of this service", refusal)
        self.link(self.europe, self.asia, "asia")
        wait_until_linked([self.europe, self.asia])
        self.link(self.europe, third, "america")
        self.operate(self.europe, "backup", backups)
        self.assertIn("name its target too", self.restore(self.asia, "--movers-from", backups))
        max(backups.rglob("*.pack")).unlink()
        self.assertIn("is missing. Somebody who has moved may be", self.restore(self.asia, "--movers-from", backups))

    def test_the_former_homes_follower_has_the_last_state_of_who_has_moved(self):
        mover = person(self.europe, "mover", "mover@example.org")
        say(self.bob, "mover", "waiting")
        self.back_up()
        with self.following(self.europe):
            newcomer = person(self.europe, "newcomer")
            self.operate(self.europe, "user", "disable", "ada")
            for name in "ada", "mover", "newcomer":
                self.operate(self.europe, "user", "move", name, "--region", "asia")
        self.assertIn("since the backup: ada, mover, newcomer. ", self.restore_with_movers())
        self.assertEqual(self.ada.request("GET", "/v1/me"), "ACCOUNT_DISABLED")
        self.assertEqual(newcomer.request("GET", "/v1/me")["user"], "newcomer")
        self.assertEqual(mover.request("GET", "/v1/me")["email"], "mover@example.org")
        with mover.session() as socket:
            read(socket, "waiting")

    def test_a_sender_repeats_what_has_waited_for_a_mover_since_the_former_homes_backup(self):
        with Chat(self.roost, self.folder, "amy", self.europe) as amy:
            with Chat(self.roost, self.folder, "mover", self.europe) as mover:
                self.wait_for_keys("amy", "mover")
                amy.enter("/to mover", "first")
                mover.prints("first")
            self.operate(self.europe, "backup", self.europe.folder / "backups")
            amy.enter("in no backup")
            wait_for("its tick", lambda: re.search("✓ .*in no backup", amy.output.read_text()))
            sent_at = time.time() * 1000
            self.back_up()
            self.move("asia")
            self.operate(self.europe, "backup", self.europe.folder / "backups")
            self.restore_with_movers()
            # Senders also repeat the minute before that time, so the message alone would not show it.
            self.assertLess(admin(self.asia, "overview")["backup"]["atMs"], sent_at)
            with Chat(self.roost, self.folder, "mover", self.asia, registers=False) as mover:
                mover.prints("in no backup")
