"""What the people of a sample do. Alice has two terminals, Bob and Dave one each, and Mira a browser.
Erin loses her terminal while Frank and Mira write to her.
"""

import contextlib
import hashlib
import json
import os
import pathlib
import shutil
import signal
import sqlite3
from typing import Any

from harness import nodes
from harness.waiting import wait_for

from . import idling
from .browser import Browser
from .stage import PASSWORD, Stage
from .terminal import Terminal

PICTURE = nodes.ROOT / "Sources/Web/art/icon-192.png"
UNICODE = "Grüße, 鶏小屋, دجاجة, e\u0301, 👩‍🌾"
LOST = "For a lost device"
# The keys of a subscription: the generator of P-256, and 16 bytes.
PUSH_KEYS = {
    "p256dh": "BGsX0fLhLEJH-Lzm5WOkQPJ3A32BLeszoPShOUXYmMKWT-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU",
    "auth": "AAECAwQFBgcICQoLDA0ODw"}


class Story:
    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self.files: dict[str, str] = {}

    def play(self) -> dict[str, Any]:
        """Leaves the stopped nodes and the clients' data in the stage's folder. Returns what later steps must know."""
        for step in (
            self.found_cluster, self.set_up_accounts, self.talk_in_terminals, self.add_node, self.talk_with_browser,
            self.talk_in_group, self.lose_a_device, self.leave_messages,
        ):
            print(f"  {step.__name__.replace('_', ' ')}", flush=True)
            step()
        return {
            "time": self.stage.clock.now().isoformat(), "tokens": self.stage.tokens, "group": self.hens,
            "link": self.link, "files": self.files, "safety": self.safety, "lost": LOST, **self.undelivered()}

    def file(self, name: str, size: int) -> pathlib.Path:
        path = self.stage.folder / name
        path.write_bytes(os.urandom(size))
        self.files[name] = hashlib.sha256(path.read_bytes()).hexdigest()
        return path

    def register(self, user: str, node: int) -> Terminal:
        url = self.stage.nodes[node].url
        terminal = Terminal(self.stage, user, "--register", "--password", PASSWORD, "--node", url)
        terminal.see("connected to")
        wait_for(f"{user} has keys", lambda: "this device" in terminal.enter("/devices"))
        terminal.quit()
        # Only the database has the token, and the client keeps it locked while it runs.
        [path] = self.stage.folder.glob(f"terminals/{user}/roost/*/roost.sqlite")
        with contextlib.closing(sqlite3.connect(f"file:{path}?immutable=1", uri=True)) as database:
            [token] = database.execute("SELECT json FROM setting WHERE name = 'token'").fetchone()
        self.stage.tokens[user] = json.loads(token)
        return Terminal(self.stage, user)

    def found_cluster(self) -> None:
        stage = self.stage
        for name in "cluster.key", "data.key":
            stage.run("key", "new", stage.folder / name)
        for node in stage.nodes[:2]:
            node.start()
        for node in stage.nodes[:2]:
            node.wait_until_ready("/livez")
        stage.operate("init", "--expect", 2, "--slots", 256)

    def set_up_accounts(self) -> None:
        stage = self.stage
        self.alice, self.bob, self.dave = self.register("alice", 0), self.register("bob", 1), self.register("dave", 0)
        for user in "mallory", "disabled", "deleted":
            stage.tokens[user] = nodes.register(stage.nodes[0], user)
        stage.operate("user", "disable", "disabled")
        stage.api("deleted", "DELETE", "/v1/me", {"password": PASSWORD})
        self.alice.enter("/name Alice Ångström 🐓", f"/picture {PICTURE}", "/contact bob", "/block mallory")
        stage.api("alice", "PUT", "/v1/me/email", {"email": "alice@example.org"})
        stage.api("alice", "PUT", "/v1/me/mobile", {"mobile": "+493012345678"})
        privacy = {"firstMessages": "contacts", "groups": "contacts", "findableByMobile": "contacts"}
        stage.api("alice", "PATCH", "/v1/me", {"privacy": privacy | {"findableByEmail": "everyone"}})
        stage.api("dave", "PATCH", "/v1/me", {"privacy": {"readReceipts": False, "presence": "nobody"}})
        device = stage.api("bob", "GET", "/v1/me")["device"]
        subscription = {"webPush": {"endpoint": f"{stage.push.url}/bob", **PUSH_KEYS}}
        stage.api("bob", "PUT", f"/v1/devices/{device}/push", subscription)

        linking = Terminal(stage, "alice-laptop", "--password", PASSWORD, "--node", stage.nodes[1].url)
        self.alice.enter(linking.see("/add-device .*")[0])
        linking.see("this device is linked")
        linking.process.stdin.close()
        linking.process.wait()
        self.laptop = Terminal(stage, "alice-laptop")

    def talk_in_terminals(self) -> None:
        alice, bob = self.alice, self.bob
        alice.write("bob", "Are the hens in?")
        bob.to("alice", f"/reply {bob.has('alice', 'hens in?')} All five", UNICODE)
        alice.enter(f"/react {alice.has('bob', 'All five')} 👍")
        bob.has("alice", "All five", "👍")
        self.laptop.write("bob", "From the lpatop")
        bob.has("alice", "lpatop")
        self.laptop.enter("/edit From the laptop")
        bob.has("alice", "From the laptop")
        bob.write("alice", "A mistake")
        alice.has("bob", "A mistake")
        bob.enter("/delete")
        alice.has("bob", "deleted")
        # Longer than one encrypted chunk.
        alice.to("bob", f"/send {self.file('plan.bin', 70_000)}")
        assert bob.save("alice", "plan.bin") == self.files["plan.bin"]
        alice.enter("/safety bob", "/verify bob")

    def add_node(self) -> None:
        node = self.stage.nodes[2]
        node.start()
        wait_for("n2 is known", lambda: "n2" in self.stage.operate("status"))
        self.stage.operate("add", "n2", "--yes")
        node.wait_until_ready()

    def talk_with_browser(self) -> None:
        alice, bob = self.alice, self.bob
        self.mira = mira = Browser(self.stage, "mira")
        mira.reveal_keys()
        mira.open()
        mira.sign_up()
        self.stage.tokens["mira"] = mira.page.evaluate("document.querySelector('.app').home.account.token")
        alice.enter("/contact mira")
        mira.write("alice", "Do you sell eggs?")
        alice.enter(f"/reply {alice.has('mira', 'sell eggs?')} Six a day")
        mira.has("alice", "Six a day")
        mira.choose("❤️")
        alice.has("mira", "Six a day", "❤️")
        alice.enter(f"/forward {alice.has('bob', UNICODE)} @mira")
        mira.has("alice", "Grüße")
        mira.write("alice", "I take two")
        mira.tick("I take two", "Read")
        mira.page.press("#write", "ArrowUp")
        mira.see(".above", "Edit message")
        mira.say("I take four")
        alice.enter(f"/react {alice.has('mira', 'I take four')} 🥚")
        mira.has("alice", "I take four", "🥚")
        alice.to("mira", f"/send {self.file('fetched.bin', 3000)}")
        assert mira.save("alice", "fetched.bin") == self.files["fetched.bin"]
        alice.to("mira", f"/send {self.file('unfetched.bin', 2000)}")
        mira.has("alice", "unfetched.bin")
        mira.send_file("alice", PICTURE)
        alice.has("mira", PICTURE.name)
        self.files[PICTURE.name] = hashlib.sha256(PICTURE.read_bytes()).hexdigest()
        mira.push("Compare your safety number")
        mira.push("They are the same")
        mira.see_no("dialog")

        bob.to("mira", "/disappear 7d", "Gone in a week")
        mira.has("bob", "Gone in a week")
        mira.write("bob", "So is this")
        bob.has("mira", "So is this")
        mira.go("chat/bob/details")
        mira.page.get_by_label("Pinned").click()
        self.safety = {
            "alice": {"bob": alice.safety("bob"), "mira": alice.safety("mira")}, "bob": {"alice": bob.safety("alice")},
            "mira": {"alice": mira.safety("alice")}}

    def talk_in_group(self) -> None:
        alice, bob, mira = self.alice, self.bob, self.mira
        alice.enter("/group hens bob mira", "/admin bob", f"/group-picture {PICTURE}", "/link")
        self.hens, self.link = alice.see(r"/join (\S+) (\S+)").groups()
        alice.write(self.hens, "Who feeds on Sunday?")
        bob.to(self.hens, f"/reply {bob.has(self.hens, 'on Sunday?')} I do")
        mira.has(self.hens, "I do")
        mira.write(self.hens, "I bring corn")
        bob.enter(f"/react {bob.has(self.hens, 'I bring corn')} 🌽")
        for device in alice, self.laptop, mira:
            device.has(self.hens, "I bring corn", "🌽")

    def lose_a_device(self) -> None:
        stage, mira = self.stage, self.mira
        erin, frank = self.register("erin", 0), self.register("frank", 1)
        erin.write("frank", "Here I am")
        erin.write("mira", "Here I am")
        for author in frank, mira:
            author.has("erin", "Here I am")
        erin.quit()
        frank.to("erin", "/disappear 1s", "Gone at once")
        frank.has("erin", "has disappeared")
        frank.to("erin", "/disappear off", LOST)
        frank.has("erin", LOST, "✓")
        mira.write("erin", LOST)
        mira.tick(LOST, "Sent")
        shutil.rmtree(stage.folder / "terminals/erin")
        erin = Terminal(stage, "erin", "--password", PASSWORD, "--node", stage.nodes[0].url)
        erin.see("/new-identity")
        erin.enter("/new-identity", PASSWORD)
        frank.see(f"not delivered to erin: {LOST}")
        mira.tick(LOST, "Not delivered")
        mira.attach(self.file("attached.bin", 500))
        for terminal in erin, frank:
            terminal.leave()

    def leave_messages(self) -> None:
        """One device after the other goes away, and the remaining ones write to it."""
        bob, dave, mira, hens = self.bob, self.dave, self.mira, self.hens
        self.alice.quit()
        self.laptop.quit()
        for chat, text in ("alice", "Mira waits for Alice"), (hens, "Mira waits in the group"):
            mira.write(chat, text)
            mira.tick(text, "Sent", "Delivered")
        bob.has(hens, "Mira waits in the group")
        # The browser has this one, but Mira has not read it.
        mira.go("")
        bob.write("mira", "Delivered, not read")
        bob.has("mira", "Delivered, not read", "✓✓")

        mira.open(is_online=False)
        mira.write("alice", "From Mira's outbox")
        mira.write(hens, "From Mira's outbox to the group")
        mira.send_file("alice", self.file("unsent.bin", 1000))
        mira.to(hens)
        mira.page.fill("#write", "Half a thought")
        mira.go("")
        mira.see(".row", "Half a thought")
        mira.dump()

        # This node copies the remaining messages from the others, and so stores them in other kinds of records.
        absent = self.stage.nodes[2]
        absent.kill(signal.SIGTERM)
        for chat, text in ("alice", "Bob waits for Alice"), ("mira", "Bob waits for Mira"), (hens, "Bob waits too"):
            bob.write(chat, text)
            bob.has(chat, text, "✓")
        bob.to("alice", f"/send {self.file('waiting.bin', 1500)}")
        bob.has("alice", "waiting.bin", "✓")
        bob.quit()

        for chat, text in ("bob", "Dave's first words"), ("alice", "Dave asks first"):
            dave.write(chat, text)
            dave.has(chat, text, "✓")
        dave.enter("/group foxes alice")
        dave.quit()
        absent.start()
        absent.wait_until_ready()
        wait_for("the same messages on all nodes", lambda: len(set(idling.pending(self.stage))) == 1)
        idling.wait_until_idle(self.stage)
        self.stage.stop_nodes()
        self.stage.run("send", "alice", "From Bob's outbox", "--timeout", 2, device="bob", code=75)
        self.stage.run("send", "alice", "--file", self.file("spooled.bin", 800), "--timeout", 2, device="bob", code=75)

    def undelivered(self) -> dict[str, Any]:
        """For each device, the chat and the text of the messages that it has yet to get."""
        hens = self.hens
        for_alice = [
            ["mira", "Mira waits for Alice"], ["bob", "Bob waits for Alice"], ["bob", "waiting.bin"],
            [hens, "Mira waits in the group"], [hens, "Bob waits too"]]
        in_group = [hens, "From Mira's outbox to the group"]
        to_alice = [
            ["bob", "From Bob's outbox"], ["bob", "spooled.bin"], ["mira", "From Mira's outbox"],
            ["mira", "unsent.bin"], in_group]
        return {
            "waiting": {
                "alice": for_alice, "alice-laptop": for_alice, "bob": [["dave", "Dave's first words"]],
                "mira": [["bob", "Bob waits for Mira"], [hens, "Bob waits too"]]},
            "outboxes": {"alice": to_alice, "alice-laptop": to_alice, "bob": [in_group]}}
