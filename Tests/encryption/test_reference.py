"""The Python reference talks with `roost chat` through a real node: each must open what the other writes."""

import itertools
import json
import pathlib
import re
import tempfile
import unittest
from base64 import b64decode

import pytest

from harness import network, nodes, packages
from harness.build import IS_LONG, ROOST
from harness.people import Chat

packages.modules("crypto")
from .device import DEVICES_CHANGED, Device, eventually  # noqa: E402
from .reference.chain import REMOVE, safety_number  # noqa: E402
from .reference.client import base64  # noqa: E402
from .reference.crypto import Refused  # noqa: E402

# A client adds 32 members with one request.
LARGE_GROUP = 100 if IS_LONG else 40
COUNTER = itertools.count()


class SwiftDevice(Chat):
    """A `roost chat` with the verbs of a `Device`."""

    def __init__(self, folder, user, node, registers):
        super().__init__(ROOST, folder, user, node, registers)
        self.user, self.folder = user, folder

    @property
    def printed(self):
        return self.output.read_text()

    def find(self, start, pattern):
        """Waits for a text, and returns what the pattern matches behind it."""
        self.prints(start)
        return eventually(lambda: re.search(f"{re.escape(start)}({pattern})", self.printed))[1]

    def say(self, to, text):
        self.enter(f"/to {to}", text)

    def hears(self, text):
        self.prints(text)

    def link(self, enter_code):
        enter_code(re.sub(r"\W", "", self.find("    /add-device ", ".*\n")))

    def add_device(self, code):
        self.enter(f"/add-device {code}")


@pytest.mark.usefixtures("roost")
class Reference(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        port = cls.enterClassContext(network.free_ports())
        [cls.node] = cls.enterClassContext(nodes.Cluster(ROOST, 1, port, slots=64)).nodes
        cls.observer = Device(cls.node, "observer")

    def swift(self, name, registers=True):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        user = f"{name}{next(COUNTER)}" if registers else name
        device = self.enterContext(SwiftDevice(folder, user, self.node, registers))
        if registers:
            device.prints("* connected to")
            eventually(lambda: self.observer.prekeys(user))
        return device

    def python(self, name, registers=True, has_keys=True):
        device = Device(self.node, f"{name}{next(COUNTER)}" if registers else name, registers)
        self.addCleanup(device.close)
        if registers and has_keys:
            device.begin_chain()
        return device

    def linked(self, make, old):
        count = len(self.observer.prekeys(old.user))
        new = make(old.user, registers=False)
        new.link(old.add_device)
        eventually(lambda: len(self.observer.prekeys(old.user)) > count)
        return new

    def talk(self, to, writers, readers):
        """Each writer says something, and all other devices read it. Returns the last text."""
        for writer in writers:
            text = f"grüße 🐔 {next(COUNTER)}."
            writer.say(to, text)
            for reader in {*writers, *readers} - {writer}:
                reader.hears(text)
        return text

    def group_of(self, admin, *members):
        """A group that a Python device creates."""
        group = admin.ask("POST", "/v1/groups", {"name": "hens"})["group"]
        admin.add(group, *(member.user for member in members))
        return group

    def assert_locked_out(self, removed, reader, text):
        """The keys of a removed device do not open a later message, even if the server hands it over."""
        message = reader.hears(text)
        with self.assertRaisesRegex(Refused, "session"):
            removed.client.open_group(message.sender, message.device, message.to, reader.bodies[message.id])

    def test_people_with_one_to_three_devices(self):
        alice, bob = [self.swift("alice")], [self.python("bob")]
        # Each implementation also links a device of the other one.
        for makers in [(), (self.swift, self.python), (self.python, self.swift)]:
            for devices, make in zip((alice, bob), makers, strict=False):
                devices.append(self.linked(make, devices[0]))
            for _ in range(2):
                self.talk(alice[0].user, bob, alice)
                self.talk(bob[0].user, alice, bob)
        alice[0].enter("/safety")
        alice[0].prints(safety_number(*(bob[0].client.chain(each[0].user).identity for each in (alice, bob))))

    def test_edits_reactions_and_files(self):
        alice, bob = self.swift("alice"), self.python("bob")
        self.talk(bob.user, [alice], [bob])
        about = base64(bob.say(alice.user, "at eight"))
        bob.send(alice.user, {"type": "edit", "about": about, "text": "at nine"})
        alice.prints("(edited) at nine")
        alice.enter("/react 👍", "/reply fine")
        bob.gets(type="reaction", about=about, text="👍")
        bob.gets(type="text", about=about, text="fine")
        data = nodes.RANDOM.randbytes(150_000)
        bob.send(alice.user, bob.upload("egg.bin", data))
        number = alice.find(f"{bob.user}> [", "[0-9]+")
        alice.enter(f"/save {number} {alice.folder}")
        alice.prints("is saved as")
        self.assertEqual((alice.folder / "egg.bin").read_bytes(), data)
        alice.enter(f"/send {alice.folder / 'egg.bin'}")
        self.assertEqual(bob.download(bob.gets(type="file", name="egg.bin").content), data)

    def test_a_group_of_swift_with_invitation_link_block_and_removal(self):
        alice, bob, carol, dave = self.swift("alice"), *map(self.python, ["bob", "carol", "dave"])
        carol.ask("PATCH", "/v1/me", {"privacy": {"groups": "nobody", "firstMessages": "nobody"}})
        alice.enter(f"/group hens {bob.user} {carol.user}")
        alice.prints(f"invited: {carol.user}")
        group = carol.ask("GET", "/v1/requests")["invitations"][0]["group"]
        bob.ask("PUT", f"/v1/blocks/{alice.user}")
        alice.enter(f"/admin {bob.user}")
        self.talk(group, [alice, bob], [])
        carol.ask("PUT", f"/v1/requests/{group}")
        self.assertEqual(carol.gets(type="answer").views, "same")
        self.talk(group, [carol, alice, bob], [])
        alice.enter("/link")
        dave.ask("POST", f"/v1/groups/{group}/join", {"secret": alice.find(f"/join {group} ", "[0-9a-f]{32}")})
        self.talk(group, [dave, alice], [bob, carol])
        bob.ask("DELETE", f"/v1/groups/{group}/members/{dave.user}")
        self.assert_locked_out(dave, bob, self.talk(group, [bob, alice], [carol]))
        carol.ask("DELETE", "/v1/me", {"password": "correct horse"})
        eventually(lambda: carol.user not in bob.members(group)[2])
        self.assert_locked_out(carol, bob, self.talk(group, [bob, alice], []))

    def test_a_group_of_python_whose_members_change_devices(self):
        alice, bob, carol = self.swift("alice"), self.python("bob"), self.swift("carol")
        group = self.group_of(bob, alice)
        bob.catch_up(group)
        secret = bob.ask("POST", f"/v1/groups/{group}/link", bob.client.sign_change(group, opens_link=True))["secret"]
        carol.enter(f"/join {group} {secret}")
        eventually(lambda: carol.user in bob.members(group)[2])
        bob.ask("DELETE", f"/v1/groups/{group}/link")
        self.talk(group, [bob, alice, carol], [])
        tablet, stolen = self.linked(self.swift, alice), self.linked(self.python, bob)
        stolen.client.members(group)
        stolen.post(group, DEVICES_CHANGED, kind="CONTROL")
        self.talk(group, [stolen, tablet, carol, bob, alice], [])
        bob.append(REMOVE, stolen.id)
        bob.post(group, DEVICES_CHANGED, kind="CONTROL")
        # Bob stays silent, so the announcement is all that carol learns.
        bob.ask("PATCH", f"/v1/groups/{group}", {"name": "roosters"})
        carol.prints("roosters")
        self.assert_locked_out(stolen, bob, self.talk(group, [carol], [alice, tablet]))

    def test_swift_accepts_an_invitation_of_python(self):
        alice, bob, carol = self.swift("alice"), self.python("bob"), self.swift("carol")
        carol.enter("/privacy groups nobody")
        self.talk(bob.user, [carol], [bob])
        group = self.group_of(bob, alice, carol)
        self.assertNotIn(carol.user, bob.members(group)[2])
        carol.enter(f"/accept {group}")
        eventually(lambda: carol.user in bob.members(group)[2])
        bob.send(group, {"type": "answer"}, kind="CONTROL")
        self.talk(group, [carol, alice, bob], [])

    def test_a_group_of_many_strangers(self):
        alice, keyless = self.swift("alice"), self.python("keyless", has_keys=False)
        members = [self.python("hen") for _ in range(LARGE_GROUP - 2)]
        readers = members[::11]
        for reader in readers:
            reader.ask("PATCH", "/v1/me", {"privacy": {"firstMessages": "nobody"}})
        alice.enter(f"/group hens {' '.join(member.user for member in [keyless, *members])}", "good morning")
        for reader in readers:
            message = reader.hears("good morning")
            self.assertEqual(reader.ask("GET", "/v1/requests")["messages"], [])
        group = message.to
        # A member who had no keys asks for the message later.
        keyless.begin_chain()
        keyless.expected_failures = {"session"}
        keyless.catch_up(group)
        resend = {"type": "resend", "ids": [base64(message.id)]}
        keyless.post(group, keyless.client.seal_slots(group, resend, [(alice.user, message.device)])[1], kind="CONTROL")
        self.assertEqual(json.loads(b64decode(keyless.gets(type="resent").content["content"])), message.content)
        self.talk(group, [keyless, alice], readers)

    def test_a_hostile_member_forges_nothing_and_stops_nothing(self):
        alice, bob, mallory = self.swift("alice"), self.python("bob"), self.python("mallory")
        group = self.group_of(bob, alice, mallory)
        ids = [bob.say(group, "genuine"), bob.say(alice.user, "genuine too")]
        alice.say(bob.user, "private")
        ids.append(bob.hears("private").id)
        bob.expected_failures = {"format", "session"}
        stolen = mallory.bodies[mallory.hears("genuine").id]
        for to in group, alice.user:
            for body in b"forged", b'{"type":"text","text":"forged"}', b"\1\xff", stolen:
                mallory.post(to, body)
            for id in map(base64, ids):
                mallory.send(to, {"type": "edit", "about": id, "text": "forged"})
                mallory.send(to, {"type": "deletion", "about": id})
                mallory.send(to, {"type": "resent", "id": id, "content": base64(b'{"type":"text","text":"forged"}')})
            mallory.send(to, {"type": "erasure"})
            for number in -1, 2**31, 2**32 - 1, 2**63 - 1, 2**64 - 1, 1e300:
                key = base64(bytes(32))
                mallory.send(to, {"type": "file", "id": key, "key": key, "size": str(number)})
                mallory.send(to, {"type": "file", "id": key, "key": key, "size": "1", "durationMs": number})
                mallory.send(to, {"type": "lifetime", "lifetimeS": number})
        mallory.send(alice.user, {"type": "resend", "ids": [base64(ids[-1])]}, kind="CONTROL")
        self.talk(alice.user, [mallory], [alice])
        self.talk(group, [mallory, bob, alice], [])
        self.talk(mallory.user, [alice], [mallory])
        self.assertFalse([each for each in mallory.messages if "content" in each.content])
        alice.enter("/search genuine", "/search private")
        for text in f"{bob.user}@hens: genuine", f"{bob.user}: genuine too", f"{bob.user}: private":
            alice.prints(text)
        self.assertNotRegex(alice.printed, f"> .*forged|< .*forged|{mallory.user}.*> genuine")
