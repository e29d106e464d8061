"""A group at home in europe goes on while asia is silent."""

import base64
import re

from harness import regions
from harness.operating import admin_request, finish
from harness.waiting import wait_for
from push.device import Device, frame

from .globe import Globe, write


def body(number):
    return base64.b64encode(f"egg {number}".encode()).decode()


class TwoRegions(Globe):
    def start_europe(self):
        return self.enterContext(self.cluster(0)).nodes[0]

    def setUp(self):
        self.europe, self.asia = self.start_europe(), self.enterContext(self.cluster(1)).nodes[0]
        regions.link(self.europe, self.asia, "asia")
        regions.wait_until_linked([self.europe, self.asia])
        self.ada, self.priya, self.ravi = Device(self.europe), Device(self.asia), Device(self.asia)
        self.group = self.create(self.ada, self.priya, self.ravi)

    def create(self, admin, *members):
        return admin.request("POST", "/v1/groups", {"name": "hens", "members": [m.name for m in members]})["group"]

    def send(self, numbers):
        with self.ada.session() as socket:
            for number in numbers:
                write(socket, send={"to": self.group, "stream": "1", "n": str(number), "body": body(number)})
                if number % 50 == 0 or number == numbers[-1]:
                    while int(frame(socket, "sent")["upTo"]) < number:
                        pass

    def receives(self, member, numbers):
        """Returns the id of the last message. Events do not count."""
        texts = []
        with member.session() as socket:
            while len(texts) < len(numbers):
                message = frame(socket, "message")
                write(socket, ack={"device": message["device"], "stream": message["stream"], "upTo": message["n"]})
                if base64.b64decode(message["body"]).startswith(b"egg"):
                    texts.append(message["body"])
        self.assertEqual(texts, [body(number) for number in numbers])
        return f"{self.group}:{message['device']}:{message['stream']}:{message['n']}"

    def pending(self):
        lines = admin_request(self.europe, "/metrics")
        return sum(map(int, re.findall(r"^roost_mailbox_pending_messages\S* (\d+)", lines, re.MULTILINE)))

    def reached(self, message):
        answer = self.ada.request("GET", f"/v1/messages/{message}")
        return answer != "RATE_LIMITED" and {reader["user"] for reader in answer["readers"] if reader["delivered"]}


class BeforeFinalizing(TwoRegions):
    def start_europe(self):
        node = self.enterContext(self.cluster(0, "--pretend-versions", "6,9")).nodes[0]
        node.kill()
        place = node.command.index("--pretend-versions")
        del node.command[place:place + 2]
        node.start()
        node.wait_until_ready()
        return node

    def fill_the_window(self):
        self.asia.kill()
        self.send(range(1, 551))
        self.receives(self.ada, range(1, 501))
        self.ada.request("DELETE", f"/v1/groups/{self.group}/members/{self.ravi.name}")
        self.assertFalse(self.is_in_force())

    def is_in_force(self):
        return self.ada.request("GET", f"/v1/groups/{self.group}")["inForce"]

    def catch_up(self):
        self.asia.start()
        self.asia.wait_until_ready()
        self.receives(self.priya, range(1, 551))

    def test_the_window_waits_and_no_group_can_move(self):
        for name, into in ("asia", "europe"), ("europe", "asia"):
            refusal = self.operate(self.europe, "region", "close", name, "--into", into, "--yes", code=1)
            self.assertIn("roost upgrade finalize", refusal)
        self.fill_the_window()
        self.catch_up()

    def test_finalizing_turns_the_window_into_a_backlog(self):
        self.fill_the_window()
        said = finish(self.roost, "upgrade", "finalize", "--yes", "--data", self.europe.folder / "data")
        self.assertIn("asia may run an older release", said.stderr)
        wait_for("the removal", self.is_in_force)
        self.catch_up()


class Backlog(TwoRegions):
    def test_more_than_a_window_passes_a_restart_and_changes_of_members(self):
        jonas, path = Device(self.europe), f"/v1/groups/{self.group}"
        self.asia.kill()
        self.send(range(1, 551))
        self.ada.request("PUT", f"{path}/members/{jonas.name}")
        self.ada.request("DELETE", f"{path}/members/{self.ravi.name}")
        wait_for("the changes", lambda: self.ada.request("GET", path)["inForce"])
        self.europe.kill()
        self.europe.start()
        self.europe.wait_until_ready()
        self.send(range(551, 561))
        self.receives(jonas, range(551, 561))
        last = self.receives(self.ada, range(1, 561))
        wait_for("a tick of jonas alone", lambda: self.reached(last) == {jonas.name})

        self.asia.start()
        self.asia.wait_until_ready()
        self.receives(self.priya, range(1, 561))
        self.receives(self.ravi, range(1, 551))
        wait_for("both ticks", lambda: self.reached(last) == {jonas.name, self.priya.name})
        wait_for("the end of the backlog", lambda: self.pending() == 0)

    def test_the_author_learns_of_a_message_whose_lifetime_ends_in_the_backlog(self):
        jonas = Device(self.europe)
        group = self.create(self.ada, jonas, self.priya)
        self.asia.kill()
        with self.ada.session() as socket:
            def is_missed_by(member):
                receipt = frame(socket, "receipt")
                return receipt["reader"] == member.name and receipt.get("expired") == [{"from": "1", "upTo": "1"}]

            write(socket, send={"to": group, "stream": str(2**40), "n": "1", "body": body(1), "lifetimeS": 1})
            wait_for("the expiry at home", lambda: is_missed_by(jonas))
            self.asia.start()
            self.asia.wait_until_ready()
            wait_for("the expiry abroad", lambda: is_missed_by(self.priya))

    def test_an_unlink_drops_the_backlog(self):
        self.asia.kill()
        self.send(range(1, 101))
        self.receives(self.ada, range(1, 101))
        wait_for("the backlog", lambda: self.pending() >= 100)
        self.operate(self.europe, "region", "unlink", "asia", "--yes")
        wait_for("the end of the backlog", lambda: self.pending() == 0)

    def test_a_partial_list_names_the_groups_out_of_reach(self):
        far = self.create(self.priya, self.ada)
        self.assertEqual(self.ada.request("GET", "/v1/groups?partial=true")["unreachable"], [])
        self.asia.kill()
        answer = self.ada.request("GET", "/v1/groups?partial=true")
        self.assertEqual(([entry["group"] for entry in answer["groups"]], answer["unreachable"]), ([self.group], [far]))
        self.assertEqual(self.ada.request("GET", "/v1/groups"), "UNAVAILABLE")
