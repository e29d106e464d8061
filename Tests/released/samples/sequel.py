"""What the people of a sample do after the upgrade. No terminal gets a password, so none can log in again."""

from typing import TYPE_CHECKING, Any

from harness.waiting import PATIENCE, wait_for
from released.requesting import request

from .expecting import expect
from .stage import PASSWORD, Stage
from .terminal import Terminal

if TYPE_CHECKING:
    from .browser import Browser


class Sequel:
    """Without a browser Mira stays away, and her outbox is not sent."""

    def __init__(self, stage: Stage, mira: "Browser | None", contents: dict[str, Any]) -> None:
        self.stage, self.mira, self.contents, self.hens = stage, mira, contents, contents["group"]
        self.devices: dict[str, Terminal | Browser] = {"mira": mira} if mira else {}
        self.steps = [
            self.receive_what_waited, self.wake_by_push, self.empty_the_outboxes, self.fetch_files, self.talk,
            self.answer_old_messages, self.keep_identities, self.let_a_stranger_in, self.keep_passwords_and_names]
        if "lost" in contents:
            self.steps.insert(self.steps.index(self.talk), self.make_up_for_losses)

    def receive_what_waited(self) -> None:
        """Each device connects alone. So it needs its old keys: no sender could encrypt a message again."""
        for name, messages in self.contents["waiting"].items():
            if name == "mira":
                if not self.mira:
                    continue
                self.mira.open()
            device = self.mira if name == "mira" else Terminal(self.stage, name)
            for chat, text in messages:
                device.has(chat, text)
            if name != "mira":
                device.quit()

    def wake_by_push(self) -> None:
        # The process that finishes Bob's spool would receive the message, which then needs no push.
        wait_for("Bob's device to go offline", lambda: not self.stage.sends_in_background("bob"))
        # The nodes send no second push before the device has connected, which Bob's has done since the earlier ones.
        if self.mira:
            self.mira.write("bob", "Wake up")
        else:
            self.stage.run("send", "bob", "Wake up", "--timeout", PATIENCE, device="alice")
        key = self.contents["nodes"]["bob /v1/push/key"]["key"]
        pushes = self.stage.push.pushes
        wait_for("a push for Bob", lambda: any(path == "/bob" and f"k={key}" in header for path, header in pushes))

    def empty_the_outboxes(self) -> None:
        self.devices |= {name: Terminal(self.stage, name) for name in self.contents["terminals"]}
        for name, messages in self.contents["outboxes"].items():
            for chat, text in messages:
                if self.mira or chat == "bob":
                    self.devices[name].has(chat, text)

    def fetch_files(self) -> None:
        files = [
            ("alice-laptop", "bob", "plan.bin"), ("alice", "bob", "waiting.bin"), ("alice", "mira", "icon-192.png")]
        if self.mira:
            files += [("alice", "mira", "unsent.bin"), ("mira", "alice", "unfetched.bin")]
        for name, chat, file in files:
            expect(self.devices[name].save(chat, file), self.contents["files"][file], f"{file} of {name}")

    def make_up_for_losses(self) -> None:
        """What did not reach Erin goes out again, and so do the files of a draft and of `roost send`."""
        lost, files = self.contents["lost"], self.contents["files"]
        erin, frank = Terminal(self.stage, "erin"), Terminal(self.stage, "frank")
        frank.to("erin", "/again")
        erin.has("frank", lost)
        if self.mira:
            self.mira.to("erin")
            self.mira.tick(lost, "Not delivered")
            self.mira.push("Send again")
            erin.has("mira", lost)
            self.mira.see(".tray li")
            self.mira.say("")
            expect(erin.save("mira", "attached.bin"), files["attached.bin"], "the file of Mira's draft")
        expect(self.devices["alice"].save("bob", "spooled.bin"), files["spooled.bin"], "the file of Bob's spool")
        for terminal in erin, frank:
            terminal.leave()

    def talk(self) -> None:
        """Each member's device writes to the other members and to the group."""
        members = {name: device for name, device in self.devices.items() if name != "dave"}
        users = sorted({device.user for device in members.values()})
        written = [
            (name, device.user, chat) for name, device in members.items() for chat in [*users, self.hens]
            if chat != device.user]
        for name, _, chat in written:
            members[name].write(chat, f"Now {name} writes to {chat}.")
        for device in members.values():
            for name, author, chat in written:
                if chat == self.hens or device.user in (author, chat):
                    device.has(author if chat == device.user else chat, f"Now {name} writes to {chat}.")
        self.devices["bob"].has("alice", "Now bob writes to alice.", "✓✓ read")
        if self.mira:
            self.mira.to("alice")
            self.mira.tick("Now mira writes to alice.", "Read")

    def answer_old_messages(self) -> None:
        alice, bob = self.devices["alice"], self.devices["bob"]
        if self.mira:
            alice.enter(f"/react {alice.has('mira', 'sell eggs?')} 🐣")
            self.mira.has("alice", "sell eggs?", "🐣")
        bob.enter(f"/reply {bob.has('alice', 'From the laptop')} Still there")
        alice.has("bob", "From the laptop", "Still there")

    def keep_identities(self) -> None:
        for name, numbers in self.contents["safety"].items():
            if self.mira or name != "mira":
                found = {user: self.devices[name].safety(user) for user in numbers}
                expect(found, numbers, f"safety numbers of {name}")
        if self.mira:
            for chat in "alice", "bob", self.hens:
                troubles = [line for line in self.mira.history(chat) if any(
                    words in line for words in ("identity", "different", "not be read", "Not sent"))]
                expect(troubles, [], f"warnings in the browser's chat with {chat}")
        for name in self.contents["terminals"]:
            self.devices[name].expect_no_warning()
        for user in "alice", "bob", "dave", "mira":
            question = f"{user} /v1/devices"
            expect(self.stage.api(user, "GET", "/v1/devices"), self.contents["nodes"][question], question)

    def let_a_stranger_in(self) -> None:
        """Dave's request, his invitation and the link of the group are still valid."""
        alice, dave = self.devices["alice"], self.devices["dave"]
        [foxes] = [invitation["group"] for invitation in self.contents["nodes"]["alice /v1/requests"]["invitations"]]
        alice.enter("/accept @dave", f"/accept {foxes}")
        alice.has("dave", "Dave asks first")
        members = self.stage.api("dave", "GET", f"/v1/groups/{foxes}")["members"]
        expect(sorted(member["user"] for member in members), ["alice", "dave"], "the members of foxes")
        dave.enter(f"/join {self.hens} {self.contents['link']}")
        if self.mira:
            self.mira.to(self.hens)
            self.mira.see(".event", "came in by the link")
        else:
            alice.see("dave joined with the invite link")
        (self.mira or alice).write(self.hens, "Welcome, Dave")
        dave.has(self.hens, "Welcome, Dave")
        if self.mira:
            self.mira.leave()

    def keep_passwords_and_names(self) -> None:
        self.stage.api("", "POST", "/v1/sessions", {"name": "mallory", "password": PASSWORD})
        account = {"name": "deleted", "password": PASSWORD}
        status, _ = request(self.stage.nodes[0].url, "POST", "/v1/users", body=account)
        expect(status, 409, "the name of a deleted account")
