"""Asia is lost after its backup. Europe has gone on, and its groups and people know more."""

import base64
import json
import os
import re
import resource

import pytest

from harness.operating import finish
from harness.people import Chat
from harness.regions import peer_address, wait_until_linked
from harness.waiting import wait_for
from operators.restoring.case import admin, ask
from push.device import Device, frame

from .globe import PASSWORD, person, post, write
from .lost_region import Pair, found, members, read, say


def counts(socket, group, messages, **awaited):
    """How many members have each message, as soon as the awaited counts are among these."""
    write(socket, watch={"users": [group]})
    found = {}
    while not awaited.items() <= found.items():
        steps = frame(socket, "groupReceipt").get("delivered", [])
        for text, message in messages.items():
            covering = [step for step in steps if int(step["upTo"]) >= int(message["n"])]
            found[text] = covering[-1].get("members", 0) if covering else 0
    return found


class LostRegion(Pair):
    def talk_across_a_restore(self, group):
        with self.ada.session() as socket:
            write(socket, send={"to": group, "body": base64.b64encode(b"saved").decode()})
            own = read(socket, "saved")
            counts(socket, group, own, saved=1)
        self.settle(group)
        self.back_up()
        say(self.ada, group, "lost")
        with self.ada.session() as socket:
            own |= read(socket, "lost")
        self.settle(group)
        self.come_back()
        say(self.ada, group, "later")
        with self.bob.session() as reader, self.ada.session() as author:
            got = read(reader, "later")
            own |= read(author, "later")
            shown = counts(author, group, own, saved=2, later=2)
        self.assertEqual(list(got), ["saved", "later"])
        self.assertLess(shown["lost"], 2)
        return got["later"], own["lost"]

    def test_a_group_of_another_region_goes_on_and_tells_the_reader_what_is_lost(self):
        later, lost = self.talk_across_a_restore(found(self.ada, self.bob))
        self.assertEqual(later["lostFrom"], lost["n"])

    def test_a_restored_group_counts_nobody_for_a_message_that_it_has_lost(self):
        group = found(self.bob, self.ada)
        later, lost = self.talk_across_a_restore(group)
        self.operate(self.europe, "region", "close", "asia", "--into", "europe", "--yes")
        with self.ada.session() as author:
            self.assertLess(counts(author, group, {"later": later, "lost": lost}, later=2)["lost"], 2)

    def test_a_terminal_that_stays_connected_sends_again_what_the_other_region_has_lost(self):
        chats = "west", "east", "kim"
        with Chat(self.roost, self.folder, "eve", self.europe) as eve:
            with Chat(self.client, self.folder, "kim", self.asia) as kim:
                self.wait_for_keys("eve", "kim")
                eve.enter("/group west kim", "first")
                kim.prints("first")
                kim.enter("/group east eve", "second")
                eve.prints("second")
            with self.following():
                self.operate(self.asia, "user", "disable", "bob")
                for chat in chats:
                    eve.enter(f"/to {chat}", f"lost in {chat}")
                    wait_for("its tick", lambda chat=chat: re.search(f"✓ .*lost in {chat}", eve.output.read_text()))
            self.come_back()
            self.assertEqual(self.bob.request("GET", "/v1/me"), "ACCOUNT_DISABLED")
            with Chat(self.client, self.folder, "kim", self.asia, registers=False) as kim:
                for chat in chats:
                    kim.prints(f"lost in {chat}")
                    eve.enter(f"/to {chat}", f"later in {chat}")
                    kim.prints(f"later in {chat}")
                self.assertEqual(kim.output.read_text().count("lost in"), len(chats))
            self.assertNotIn("was restored", eve.output.read_text())

    def test_a_follower_saves_the_older_messages_of_who_moves_in(self):
        returner = person(self.asia, "mover")
        say(self.bob, "ada", "before the backup")
        with self.following():
            self.operate(self.europe, "user", "move", "ada", "--region", "asia")
            self.move("europe")
            say(self.bob, "mover", "abroad")
            self.move("asia")
        self.come_back()
        for device, text in (self.ada, "before the backup"), (returner, "abroad"):
            self.assertEqual(admin(self.asia, f"queue?user={device.name}")["messages"], 1)
            with device.session() as socket:
                read(socket, text)

    def terminal(self, node, *words, device="first", **options):
        login = "--user", "mover", "--password", PASSWORD, "--node", node.url
        environment = {**os.environ, "XDG_STATE_HOME": str(self.asia.folder / device)}
        return finish(self.roost, *words, *login, env=environment, **options).stdout

    def new_code(self, node):
        return re.search(r"\w{4}([- ]\w{4}){5,}", self.terminal(node, "recovery", "new"))[0] + "\n"

    def test_the_saved_chat_backup_of_who_leaves_and_returns_still_opens(self):
        self.terminal(self.asia, "send", "mover", "saved", "--register")
        code = self.new_code(self.asia)
        with self.following():
            for text in "later", "latest":
                self.terminal(self.asia, "send", "mover", text)
                self.terminal(self.asia, "recovery", "save")
            self.move("europe")
            self.move("asia")
        self.come_back()
        self.assertIn("Messages restored: 1.", self.terminal(self.asia, "recovery", "use", device="next", input=code))

    def test_a_chat_backup_for_a_new_code_from_abroad_is_not_displaced(self):
        self.terminal(self.asia, "send", "mover", "saved", "--register")
        self.new_code(self.asia)
        with self.following():
            self.move("europe")
            self.terminal(self.europe, "send", "mover", "abroad")
            code = self.new_code(self.europe)
            self.move("asia")
        self.come_back()
        self.assertIn("Messages restored: 2.", self.terminal(self.asia, "recovery", "use", device="next", input=code))

    def test_the_lists_of_groups_and_people_agree_again(self):
        leaver, former = Device(self.europe), person(self.europe, "sam")
        east = found(self.bob, self.ada, leaver, former)
        for name in "ada", "sam":
            self.bob.request("PUT", f"/v1/contacts/{name}", {})
        self.back_up()
        west = found(self.ada, self.bob)
        self.operate(self.europe, "user", "delete", leaver.name, "--yes")
        self.release(self.europe, "sam")
        person(self.europe, "sam")
        self.assertIn("No group and no contact", self.come_back())
        self.assertEqual(members(self.bob, east), ["ada", "bob"])
        self.assertEqual(self.bob.request("GET", "/v1/contacts")["contacts"], ["ada"])
        self.assertCountEqual([one["group"] for one in self.bob.request("GET", "/v1/groups")["groups"]], [east, west])
        self.assertEqual([admin(self.europe, "losses")[key] for key in ("losses", "accepted")], [[], []])
        self.bob.request("PUT", "/v1/contacts/sam", {})
        self.link(self.europe, self.asia, "asia")
        self.assertEqual(self.bob.request("GET", "/v1/contacts")["contacts"], ["ada", "sam"])

    def test_a_next_holder_hears_nothing_of_a_restored_group(self):
        former = person(self.europe, "sam")
        former.node = self.asia
        east, own = found(former, self.bob, self.ada), found(former)
        self.back_up()
        self.release(self.europe, "sam")
        stranger = person(self.europe, "sam")
        self.come_back()
        self.bob.request("PATCH", f"/v1/groups/{east}", {"name": "geese"})
        self.assertEqual(self.ada.request("GET", f"/v1/groups/{east}")["name"], "geese")
        say(self.ada, east, "later")
        with self.bob.session() as socket:
            read(socket, "later")
        self.settle(east)
        self.assertEqual(stranger.request("GET", f"/v1/groups/{own}"), "UNKNOWN_GROUP")
        with stranger.session() as socket:
            while "drained" not in (got := json.loads(socket.recv(60))):
                self.assertNotIn("message", got)

    def test_a_next_holder_keeps_what_is_rightful_when_the_other_region_is_restored_too(self):
        person(self.europe, "sam")
        self.back_up()
        self.release(self.europe, "sam")
        sam = person(self.europe, "sam")
        self.come_back()
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        east = found(self.bob, sam)
        self.bob.request("PUT", "/v1/contacts/sam", {})
        self.restore(self.europe)
        self.link(self.asia, self.europe, "europe")
        wait_until_linked([self.europe, self.asia])
        self.assertEqual(members(self.bob, east), ["bob", "sam"])
        self.assertEqual(self.bob.request("GET", "/v1/contacts")["contacts"], ["sam"])

    def test_a_former_holder_who_comes_back_inherits_nothing_from_the_later_one(self):
        self.back_up()
        self.release(self.asia, "bob")
        west = found(self.ada, person(self.asia, "bob"))
        self.ada.request("PUT", "/v1/contacts/bob", {})
        self.asia.kill()
        say(self.ada, west, "for the later one")
        self.assertIn("former accounts back: bob.", self.come_back())
        self.assertEqual(self.bob.request("GET", f"/v1/groups/{west}"), "UNKNOWN_GROUP")
        self.assertEqual(self.ada.request("GET", "/v1/contacts")["contacts"], [])
        # A backlog would arrive before the first event of a new membership.
        self.assertNotIsInstance(self.ada.request("PUT", f"/v1/groups/{west}/members/bob"), str)
        wait_for("the event", lambda: admin(self.asia, "queue?user=bob")["messages"])
        (since,) = (m["since"] for m in admin(self.europe, f"group?group={west}")["members"] if m["user"] == "bob")
        with self.bob.session() as socket:
            self.assertEqual(int(frame(socket, "message")["stream"]), since)
        self.assertEqual(admin(self.asia, "queue?user=bob")["messages"], 1)
        rightful = found(self.ada, self.bob)
        self.come_back()
        self.assertEqual(members(self.ada, rightful), ["ada", "bob"])

    def test_a_deleted_namesake_who_has_moved_is_not_taken_for_the_restored_person(self):
        person(self.asia, "same")
        self.back_up()
        self.release(self.asia, "bob")
        person(self.asia, "bob")
        for name in "bob", "same":
            self.operate(self.asia, "user", "move", name, "--region", "europe")
            self.operate(self.europe, "user", "delete", name, "--yes")
        self.restore(self.asia)

        def dropped():
            plan = admin(self.europe, "regions/plan", {"address": peer_address(self.asia), "name": "asia"})
            return {conflict["value"]: conflict["dropped"] for conflict in plan["conflicts"]}

        self.assertEqual(dropped(), {"bob": False, "same": True})
        # From now on, a namesake needs no release.
        self.operate(self.europe, "region", "unlink", "asia", "--yes")
        self.assertEqual(dropped(), {"bob": False, "same": False})

    def test_a_removed_member_cannot_use_the_invitation_again(self):
        self.bob.request("PATCH", "/v1/me", {"privacy": {"groups": "contacts"}})
        west = found(self.ada, self.bob)
        self.back_up()
        self.assertEqual(self.bob.request("PUT", f"/v1/requests/{west}")["group"], west)
        self.ada.request("DELETE", f"/v1/groups/{west}/members/bob")
        self.come_back()
        self.assertEqual(self.bob.request("PUT", f"/v1/requests/{west}"), "UNKNOWN_REQUEST")

    def expect_closed_until_accepted(self, group, *names):
        for name in names:
            self.assertIsInstance(post(self.europe, "users", name=name, password=PASSWORD), str)
        person(self.europe, "unknown")
        (loss,) = admin(self.europe, "losses")["losses"]
        self.assertEqual(loss["lost"]["accounts"], list(names))
        self.operate(self.europe, "losses", "accept", loss["id"])
        for name in names:
            self.assertEqual(person(self.europe, name).request("GET", f"/v1/groups/{group}"), "UNKNOWN_GROUP")

    def test_a_stranger_gets_no_seat_of_an_unlinked_region(self):
        west = found(self.ada, self.bob)
        self.assertIn("lost accounts: bob.", self.give_up())
        self.expect_closed_until_accepted(west, "bob")

    def test_a_stranger_gets_no_seat_of_somebody_who_came_after_the_backup(self):
        self.back_up()
        west = found(self.ada, person(self.asia, "mia"), person(self.europe, "mover"))
        self.operate(self.europe, "user", "move", "mover", "--region", "asia")
        self.assertIn("lost accounts: mia, mover.", self.come_back())
        self.expect_closed_until_accepted(west, "mia", "mover")

    def test_the_link_names_a_lost_mover_whom_nobody_lists(self):
        for name in "freed", "mover":
            person(self.europe, name)
        self.operate(self.europe, "user", "move", "freed", "--region", "asia")
        self.release(self.asia, "freed")
        self.back_up()
        words = "user", "move", "mover", "--region", "asia", "--data", self.europe.folder / "data"
        advice = finish(self.roost, *words).stderr
        self.assertIn("lost accounts: mover.", self.come_back())
        self.assertIn("Back up asia", advice)
        self.link(self.europe, self.asia, "asia")
        self.assertEqual(post(self.asia, "users", name="mover", password=PASSWORD), "SIGN_UP_CLOSED")

    def test_nobody_signs_up_while_the_region_with_the_loss_cannot_be_asked(self):
        def is_told_to_retry():
            """Europe keeps its link, but accepts no connection for the question. Rarely, asia has one already."""
            # A node stops if it cannot open a file that it must write.
            if self.europe.process.poll() is not None:
                self.restart(self.europe)
            self.restart(self.asia)
            wait_until_linked([self.europe, self.asia])
            files = self.europe.process.pid, resource.RLIMIT_NOFILE
            limits = resource.prlimit(*files)
            resource.prlimit(*files, (3, limits[1]))
            answer = ask(self.asia, "POST /v1/users", body={"name": "mia", "password": PASSWORD})
            resource.prlimit(*files, limits)
            self.assertIn(answer.status, (403, 503))
            return answer.status == 503 and "region europe cannot say" in str(answer.json)

        self.operate(self.europe, "losses", "declare", "--yes")
        wait_for("the refusal", is_told_to_retry)

    def test_a_stranger_gets_no_seat_in_a_region_that_is_restored_alone(self):
        west = found(self.ada, self.bob)
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        self.asia.kill()
        self.assertIn("lost accounts: bob.", self.restore(self.europe, "--alone"))
        self.expect_closed_until_accepted(west, "bob")

    def test_an_interrupted_search_of_a_region_that_is_alone_can_be_repeated(self):
        found(self.ada, self.bob)
        person(self.europe, "mover")
        self.operate(self.europe, "user", "move", "mover", "--region", "asia")
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        self.asia.kill()
        self.restore(self.europe)
        # The node cannot store the loss with which the search begins.
        obstacle = self.europe.folder / "data/losses"
        obstacle.unlink(missing_ok=True)
        obstacle.mkdir()
        self.assertEqual(admin(self.europe, "restoration/finish?alone=true", {}), "UNAVAILABLE")
        obstacle.rmdir()
        self.assertIn("lost accounts: bob.", self.operate(self.europe, "reopen", "--alone"))
        self.assertEqual(post(self.europe, "users", name="mover", password=PASSWORD), "NAME_TAKEN")
        self.operate(self.europe, "user", "release", "mover", "--yes")
        mover = person(self.europe, "mover")
        self.restart(self.europe)
        self.assertEqual(mover.request("GET", "/v1/me")["user"], "mover")

    def test_a_lost_name_can_be_freed_after_all_regions_were_restored(self):
        west = found(self.ada, self.bob)
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        self.back_up()
        self.asia.kill()
        self.restore(self.europe, "--alone")
        self.come_back("--own-name", "europe")
        self.assertEqual(admin(self.europe, "losses")["losses"], [])
        self.give_up()
        self.expect_closed_until_accepted(west, "bob")

    def test_a_region_from_before_a_move_does_not_displace_the_later_state(self):
        person(self.europe, "mover")
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        for name, end in ("ada", ["disable"]), ("mover", ["delete", "--yes"]):
            self.operate(self.europe, "user", "move", name, "--region", "asia")
            self.operate(self.asia, "user", *end, name)
        self.back_up()
        self.asia.kill()
        self.restore(self.europe, "--alone")
        self.restore(self.asia)
        refusal = self.link(self.europe, self.asia, "asia", "--own-name", "europe", code=1)
        self.assertIn("first asia with --alone", refusal)
        self.assertNotIn("will be removed", refusal)
        self.restore(self.asia, "--alone")
        self.restore(self.europe)
        link = self.asia, self.europe, "europe", "--own-name", "asia"
        self.assertIn("To keep it deleted, add --drop-names", self.link(*link, code=1))
        self.link(*link, "--drop-names")
        wait_until_linked([self.europe, self.asia])
        for name, state in ("ada", "disabled"), ("mover", "deleted"):
            self.assertIn(state, self.operate(self.asia, "user", "show", name))
        self.assertEqual(self.home(self.europe, "ada"), "asia")

    def test_a_name_of_a_forgotten_region_is_free_after_the_link_of_a_new_one(self):
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        self.asia.kill()
        self.restore(self.europe, "--alone")
        africa = self.enterContext(self.cluster(2)).nodes[0]
        self.link(self.europe, africa, "africa", "--own-name", "europe")
        wait_until_linked([self.europe, africa])
        person(self.europe, "bob")
        self.assertEqual(self.home(africa, "bob"), "europe")

    def restart(self, node):
        node.kill()
        node.start()
        node.wait_until_ready()

    def emigrate(self):
        """Leaves an account, a contact and a waiting message in europe's log."""
        mover = person(self.europe, "mover")
        mover.request("PUT", "/v1/contacts/ada", {})
        say(self.bob, "mover", "for the former one")
        self.move("asia")
        return mover

    def expect_no_heritage(self, former, later, *others):
        say(self.ada, "mover", "for the later one")
        self.restart(self.europe)
        if others:
            wait_until_linked([self.europe, *others])
        self.assertEqual(later.request("GET", "/v1/contacts")["contacts"], [])
        self.assertEqual(later.request("GET", "/v1/groups")["groups"], [])
        self.assertEqual(former.request("GET", "/v1/me"), "UNAUTHENTICATED")
        with later.session() as socket:
            self.assertEqual(list(read(socket, "for the later one")), ["for the later one"])

    def test_a_next_holder_who_moves_to_the_former_home_inherits_nothing_from_its_log(self):
        self.back_up()
        former = self.emigrate()
        self.come_back()
        self.operate(self.europe, "losses", "accept", "--all")
        later = person(self.europe, "mover")
        self.move("europe")
        self.expect_no_heritage(former, later, self.asia)

    @pytest.mark.long
    def test_a_next_holder_whom_a_closing_moves_to_the_former_home_inherits_nothing_from_its_log(self):
        self.back_up()
        former = self.emigrate()
        self.come_back()
        self.operate(self.europe, "losses", "accept", "--all")
        later = person(self.europe, "mover")
        self.operate(self.europe, "region", "close", "asia", "--into", "europe", "--yes")
        self.expect_no_heritage(former, later, self.asia)

    def test_the_name_of_who_has_moved_into_an_unlinked_region_is_free_once_the_loss_is_accepted(self):
        former = self.emigrate()
        west = found(self.ada, former)
        self.give_up()
        self.assertIn("roost losses", self.operate(self.europe, "user", "release", "mover", "--yes", code=1))
        self.operate(self.europe, "losses", "accept", "--all")
        self.assertEqual(members(self.ada, west), ["ada"])
        self.expect_no_heritage(former, person(self.europe, "mover"))

    @pytest.mark.long
    def test_any_region_releases_a_stranded_name_that_no_loss_lists(self):
        africa = self.add_africa()
        former = self.emigrate()
        for region in "africa", "asia":
            self.move(region)
        self.give_up()
        self.assertEqual(post(africa, "users", name="mover", password=PASSWORD), "NAME_TAKEN")
        self.operate(africa, "user", "release", "mover", "--yes")
        self.expect_no_heritage(former, person(self.europe, "mover"), africa)

    @pytest.mark.long
    def test_a_name_that_has_only_passed_through_an_unlinked_region_is_free_after_its_release(self):
        africa = self.add_africa()
        self.emigrate()
        self.move("africa")
        self.give_up()
        self.release(africa, "mover")
        person(self.europe, "mover")
        self.assertEqual(self.home(self.europe, "mover"), "africa")

    def test_a_new_region_with_the_namesake_of_a_lost_person_waits_for_the_acceptance(self):
        west = found(self.ada, self.bob)
        self.give_up()
        africa = self.enterContext(self.cluster(2)).nodes[0]
        namesake = person(africa, "bob")
        self.assertIn("roost losses in region europe", self.link(self.europe, africa, "africa", code=1))
        self.operate(self.europe, "losses", "accept", "--all")
        self.link(self.europe, africa, "africa")
        wait_until_linked([self.europe, africa])
        self.assertEqual(namesake.request("GET", f"/v1/groups/{west}"), "UNKNOWN_GROUP")

    def test_a_next_holder_inherits_nothing_if_the_region_with_the_earlier_backup_is_linked_first(self):
        africa = self.add_africa()
        east = found(self.bob, person(africa, "sam"), person(africa, "kim"))
        for name in "sam", "kim":
            self.bob.request("PUT", f"/v1/contacts/{name}", {})
        self.back_up()
        self.release(africa, "sam")
        person(africa, "sam")
        self.restore(self.asia)
        self.operate(self.europe, "region", "unlink", "asia", "--yes")
        wait_until_linked([self.europe, africa])
        # This name changes hands between asia's restore and its link.
        self.release(africa, "kim")
        person(africa, "kim")
        self.operate(africa, "backup", africa.folder / "backups")
        self.restore(africa)
        self.operate(self.europe, "region", "unlink", "africa", "--yes")
        self.link(self.europe, self.asia, "asia")
        self.link(self.europe, africa, "africa")
        wait_until_linked([self.europe, self.asia, africa])
        self.assertEqual(self.bob.request("GET", "/v1/contacts")["contacts"], [])
        self.assertEqual(members(self.bob, east), ["bob"])

    def test_a_name_that_is_given_back_inherits_nothing_of_the_holder_before_the_lost_one(self):
        admin(self.asia, "sign-up", {"usersInvite": True})
        former, inviter = person(self.europe, "mover"), person(self.europe, "inviter")
        east = found(self.bob, self.ada, former)
        for name in "ada", "mover":
            self.bob.request("PUT", f"/v1/contacts/{name}")
        inviter.node = self.asia
        code = inviter.request("POST", "/v1/invitations")["code"]
        self.back_up()
        for name in "mover", "inviter":
            self.release(self.europe, name)
            person(self.europe, name)
            self.operate(self.europe, "user", "move", name, "--region", "asia")
        self.ada.request("PUT", "/v1/contacts/mover")
        self.assertIn("lost accounts: inviter, mover.", self.come_back())
        self.give_back("inviter", "mover")
        self.assertEqual(self.bob.request("GET", "/v1/contacts")["contacts"], ["ada"])
        self.assertEqual(members(self.bob, east), ["ada", "bob"])
        self.assertEqual(post(self.asia, "sign-up/invitation", code=code), "BAD_INVITATION")
        self.assertEqual(self.ada.request("GET", "/v1/contacts")["contacts"], ["mover"])

    def test_a_restored_region_forgets_the_former_holders_of_a_region_that_was_given_up(self):
        africa, names = self.add_africa(), ("early", "late")
        east = found(self.bob, self.ada, *(person(africa, name) for name in names))
        for name in names:
            self.bob.request("PUT", f"/v1/contacts/{name}")
        self.back_up()
        for name in names:
            self.release(africa, name)
            person(africa, name)
            self.ada.request("PUT", f"/v1/contacts/{name}")
        africa.kill()
        self.asia.kill()
        self.operate(self.europe, "region", "unlink", "africa", "asia", "--yes")
        self.give_back("early")
        self.come_back()
        self.give_back("late")
        self.assertEqual(self.bob.request("GET", "/v1/contacts")["contacts"], [])
        self.assertEqual(members(self.bob, east), ["ada", "bob"])
        self.assertEqual(self.ada.request("GET", "/v1/contacts")["contacts"], ["early", "late"])

    def test_a_next_holder_keeps_what_is_rightful_if_the_release_was_lost_with_its_region(self):
        self.back_up()
        person(self.asia, "sam")
        self.release(self.asia, "sam")
        self.come_back()
        east = found(self.bob, person(self.europe, "sam"))
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        self.restore(self.europe)
        self.link(self.asia, self.europe, "europe")
        wait_until_linked([self.europe, self.asia])
        self.assertEqual(members(self.bob, east), ["bob", "sam"])

    def test_a_name_that_a_lone_region_gives_back_inherits_nothing_of_an_earlier_backup(self):
        africa = self.add_africa()
        east = found(self.bob, self.ada, person(africa, "sam"))
        self.back_up()
        self.release(africa, "sam")
        found(self.ada, person(africa, "sam"))
        self.operate(self.europe, "backup", self.europe.folder / "backups")
        africa.kill()
        self.restore(self.asia)
        self.restore(self.europe, "--alone")
        self.give_back("sam")
        self.link(self.europe, self.asia, "asia", "--own-name", "europe")
        wait_until_linked([self.europe, self.asia])
        self.assertEqual(members(self.bob, east), ["ada", "bob"])

    def give_back(self, *names):
        for name in names:
            self.operate(self.europe, "user", "add", name, "--password", PASSWORD)

    def test_a_link_drops_nobody_for_a_namesake_unless_it_is_told_to(self):
        west = found(self.ada, self.bob)
        kept, dropped = person(self.asia, "kept"), person(self.asia, "dropped")
        east = found(self.bob, kept, dropped)
        self.back_up()
        self.give_up()
        stranger, _ = person(self.europe, "dropped"), person(self.europe, "kept")
        self.restore(self.asia)
        self.assertIn("--drop-names", self.link(self.europe, self.asia, "asia", code=1))
        self.release(self.europe, "kept")
        answer = json.loads(self.link(self.europe, self.asia, "asia", "--drop-names", "--json"))
        wait_until_linked([self.europe, self.asia])
        self.assertEqual(answer["lostNames"] + admin(self.europe, "losses")["losses"], [])
        self.assertEqual([members(kept, east), members(self.bob, west)], [["bob", "kept"], ["ada", "bob"]])
        self.assertEqual(stranger.request("GET", "/v1/groups")["groups"], [])
