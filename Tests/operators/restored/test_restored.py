"""Devices go on after a restore, or after a single node has lost the end of its log, although they are ahead of it.

Alice and Dave use terminals, Mira a browser, and the bot `roost send` and `roost listen`. Eve only asks the resources.
The variable TESTED_CLIENT can name an earlier release for the terminals and the bot.
"""

import hashlib
import json
import os
import re
import shutil
import signal
import subprocess

import pytest

from harness import build, nodes
from harness.operating import finish, run
from harness.waiting import PATIENCE, wait_for
from released.samples.browser import Browser
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal

from .service import Service

CARD = "The server was restored from a backup"
# Only the group "swans" is lost.
TROUBLE = re.compile(
    r"new identity|logged out|different (devices|members)|(?<!swans: \(the )server has lost|not be read|not sent")


class Story:
    size = 3
    # Dave has changed nothing in the lost time.
    tells_all = False

    def __init__(self, service, backlog):
        self.backlog = [f"Egg {number}." for number in range(backlog)]
        self.service = service
        self.has_old_clients = service.client != service.roost
        self.restores = 0
        self.heard = service.folder / "bot.json"

    def login(self):
        return "--password", PASSWORD, "--node", self.service.nodes[0].url

    def register(self, user):
        terminal = Terminal(self.service, user, "--register", *self.login())
        wait_for(f"{user} has keys", lambda: self.has_prekeys(user, 1))
        return terminal

    def has_prekeys(self, user, count):
        keys = self.service.get(self.eve, f"/v1/users/{user}/keys")
        return keys != 404 and len(keys["prekeys"]) == count

    def link(self, device):
        terminal = Terminal(self.service, device, *self.login())
        self.alice.enter(terminal.see("/add-device .*")[0])
        terminal.see("this device is linked")
        return terminal

    def browser_does(self, command, *values):
        script = "([command, values]) => document.querySelector('.app').home.client[command](...values)"
        return self.mira.page.evaluate(script, [command, list(values)])

    def create_group(self, name, members):
        self.alice.enter(f"/group {name} {members}")
        return next(group["group"] for group in self.get("/v1/groups")["groups"] if group["name"] == name)

    def get(self, path):
        return self.service.get(self.mira_token, path)

    def members(self, group):
        return sorted(member["user"] for member in self.get(f"/v1/groups/{group}")["members"])

    def bot_sends(self, to, text, *options):
        run(*self.service.command("send", to, text, "--timeout", PATIENCE, *options, device="bot"))

    def bot_has(self):
        events = map(json.loads, self.heard.read_text().split("\n")[:-1])
        return [event["text"] for event in events if event["event"] == "message"]

    def bot_listens_until(self, *checks):
        command = self.service.command("listen", "--json", device="bot")
        with self.heard.open("ab") as output, subprocess.Popen(command, stdout=output, stderr=subprocess.PIPE) as bot:
            try:
                for check in checks:
                    check()
            finally:
                bot.terminate()

    def bot_gets(self, *texts):
        return lambda: wait_for(f"the bot has {texts}", lambda: set(texts) <= set(self.bot_has()))

    def talk(self, words):
        """Alice and Mira write to each other and to the hens."""
        for chat, readers_chat in ("mira", "alice"), (self.hens, self.hens):
            self.alice.write(chat, f"Alice {words}")
            self.mira.has(readers_chat, f"Alice {words}")
            self.mira.write(readers_chat, f"Mira {words}")
            self.alice.has(chat, f"Mira {words}")

    def people_talk(self):
        service = self.service
        service.start(self.size)
        service.operate("init", "--expect", self.size, "--slots", 16)
        service.wait_until_ready()
        self.eve = nodes.register(service.nodes[0], "eve")
        self.alice, self.dave = self.register("alice"), self.register("dave")
        [first] = service.get(self.eve, "/v1/users/alice/keys")["prekeys"]
        self.link("alice-stolen").leave()
        [self.stolen] = {key["device"] for key in service.get(self.eve, "/v1/users/alice/keys")["prekeys"]} - {
            first["device"]}
        self.laptop = self.link("alice-laptop")
        self.mira = Browser(service, "mira")
        self.mira.open()
        self.mira.sign_up()
        self.mira_token = self.mira.page.evaluate("document.querySelector('.app').home.account.token")
        self.bot_sends("alice", "Bot before", "--user", "bot", "--register", *self.login())
        self.hens, self.geese = self.create_group("hens", "mira bot eve"), self.create_group("geese", "mira eve")
        self.ducks = self.browser_does("createGroup", "ducks", ["alice", "eve"])["group"]
        self.alice.to(self.hens, *self.backlog)
        self.talk("before")
        self.alice.to(self.hens, "/remove eve")
        self.file = nodes.random_file(service.folder, 70_000).rename(service.folder / "plan.bin")
        self.alice.to("mira", f"/send {self.file}")
        self.mira.has("alice", "plan.bin")
        self.alice.write("bot", "Waits for the bot")
        self.alice.has("bot", "Waits for the bot", "✓")
        self.safety = self.alice.safety("mira")

    def save(self):
        self.service.operate("backup", self.service.folder / "backup", "--pace", 100)

    def go_back(self):
        self.service.start(5)
        self.service.operate("restore", self.service.folder / "backup", "--expect", 5, "--slots", 32)

    def they_go_on_after_the_backup(self):
        alice = self.alice
        self.save()
        self.talk("in lost time")
        alice.write("bot", "Lost on its way")
        alice.has("bot", "Lost on its way", "✓")
        self.swans = self.create_group("swans", "mira bot")
        alice.write(self.swans, "Alice in a lost group")
        self.mira.has(self.swans, "Alice in a lost group")
        self.mira.write(self.swans, "Mira in a lost group")
        self.mira.tick("Mira in a lost group", "Sent")
        self.dave.write("alice", "Dave begins a stream")
        alice.has("dave", "Dave begins a stream")
        alice.to(self.hens, "/admin mira")
        alice.to(self.geese, "/remove eve", "/add dave")
        self.browser_does("removeMember", self.ducks, "eve")
        self.browser_does("addMembers", self.ducks, ["dave"])
        alice.enter(f"/remove-device {self.stolen}", PASSWORD)
        wait_for("the removal", lambda: self.has_prekeys("alice", 2))
        self.link("alice-young").leave()
        self.young = nodes.register(self.service.nodes[0], "young")
        self.talk_in_changed_groups("without Eve")
        self.talk("knows the devices")

    def talk_in_changed_groups(self, words):
        self.mira.write(self.geese, f"Mira {words}")
        self.alice.write(self.ducks, f"Alice {words}")
        self.dave.has(self.geese, f"Mira {words}")
        self.dave.has(self.ducks, f"Alice {words}")
        self.alice.has(self.geese, f"Mira {words}")
        self.mira.has(self.ducks, f"Alice {words}")

    def the_nodes_go_back(self):
        """Mira and Dave stay, and connect by themselves."""
        for terminal in self.alice, self.laptop:
            terminal.leave()
        self.go_back()
        self.service.wait_until_ready()
        self.restores += 1
        self.words = f"after restore {self.restores}"
        wait_for("the later account is gone", lambda: self.service.get(self.young, "/v1/me") == 401)

    def a_shorter_chain_stops_nobody(self):
        self.mira.write("alice", f"Mira first {self.words}")
        self.mira.tick(f"Mira first {self.words}", "Sent")
        self.dave.write("alice", f"Dave {self.words}")
        self.dave.has("alice", f"Dave {self.words}", "✓")
        self.alice, self.laptop = Terminal(self.service, "alice"), Terminal(self.service, "alice-laptop")
        self.alice.has("mira", f"Mira first {self.words}")
        self.alice.has("dave", f"Dave {self.words}")

    def the_stolen_device_is_removed_again(self):
        wait_for("the whole chain", lambda: self.get("/v1/users/alice/keys")["length"] == 5)
        stolen = finish(*self.service.command("listen", device="alice-stolen"), code=None)
        assert stolen.returncode != 0 and self.words not in stolen.stdout, stolen

    def everybody_talks_and_no_tick_is_false(self):
        alice, mira, hens, words = self.alice, self.mira, self.hens, self.words
        self.talk(words)
        self.laptop.has("mira", f"Alice {words}")
        alice.write("bot", f"To the bot {words}")
        texts = ["Waits for the bot", "Alice before", "Mira before", f"Mira {words}", f"To the bot {words}"]
        texts += [*self.backlog, "Mira in lost time"]
        if not self.has_old_clients:
            texts += ["Lost on its way", "Alice in lost time"]
        self.bot_listens_until(
            self.bot_gets(*texts), lambda: alice.has("bot", f"To the bot {words}", "✓✓"),
            lambda: alice.has(hens, f"Alice {words}", "✓✓"), lambda: mira.tick(f"Mira {words}", "Delivered", "Read"))
        assert all(self.bot_has().count(text) == 1 for text in texts), self.bot_has()
        mira.tick("Mira in lost time", "Delivered", "Read")
        assert self.bot_has().index("Mira in lost time") < self.bot_has().index(f"Mira {words}")
        if not self.has_old_clients:
            for terminal in alice, self.laptop:
                terminal.has("bot", "Lost on its way", "✓✓")
                terminal.has(hens, "Alice in lost time", "✓✓")
        for device in alice, self.laptop, mira:
            assert sum("in lost time" in line for line in device.history(hens)) == 2, device.history(hens)
        for to, chat in ("alice", "bot"), (hens, hens):
            self.bot_sends(to, f"Bot {words}")
            alice.has(chat, f"Bot {words}")
        mira.has(hens, f"Bot {words}")
        assert mira.save("alice", "plan.bin") == hashlib.sha256(self.file.read_bytes()).hexdigest()
        assert alice.safety("mira") == self.safety

    def returned_members_are_removed_again(self):
        self.mira.to(self.geese)
        self.mira.see(".event", "has brought eve back")
        if self.has_old_clients:
            self.alice.see("nobody has confirmed")
            self.alice.to(self.geese, "/remove eve", "/trust")
        else:
            self.alice.has(self.ducks, "has brought eve back")
        for group in self.geese, self.ducks:
            wait_for("the members", lambda group=group: self.members(group) == ["alice", "mira"])
        self.mira.see(".event", "has taken dave out")
        self.alice.write(self.geese, f"Confirmed {self.words}")
        self.mira.has(self.geese, f"Confirmed {self.words}")
        self.mira.write(self.ducks, f"Confirmed {self.words}")
        self.alice.has(self.ducks, f"Confirmed {self.words}")
        self.alice.to(self.geese, "/add dave")
        self.browser_does("addMembers", self.ducks, ["dave"])
        self.talk_in_changed_groups(f"without Eve {self.words}")

    def people_are_told_once(self):
        self.mira.has(self.swans, "Mira in a lost group", "may have lost it")
        if not self.has_old_clients and self.restores == 1:
            self.alice.see("Alice in a lost group.*may have lost it")
            self.alice.see("swans: .the server has lost this group")
        self.mira.go("")
        self.mira.see(".card", CARD).get_by_role("button", name="Close").click()
        self.mira.see_no(".card", CARD)
        self.mira.open()
        self.mira.write("alice", f"Mira last {self.words}")
        self.alice.has("mira", f"Mira last {self.words}")
        assert not self.mira.find(".card", CARD).count()
        if not self.has_old_clients:
            assert self.alice.printed().count("was restored from") == 1, self.alice.printed()
            assert self.dave.printed().count("was restored from") == self.restores * self.tells_all, self.dave.printed()
        for terminal in self.alice, self.laptop, self.dave:
            assert not TROUBLE.search(terminal.printed()), terminal.printed()
        wait_for("nothing is unread", lambda: self.get("/v1/unread")["total"] == 0)


class LostEnd(Story):
    size = 1
    tells_all = True

    def save(self):
        [node] = self.service.nodes
        node.freeze()
        shutil.copytree(node.folder / "data" / "log", self.service.folder / "log")
        node.process.send_signal(signal.SIGCONT)

    def go_back(self):
        [node] = self.service.nodes
        node.kill()
        shutil.rmtree(node.folder / "data" / "log")
        shutil.copytree(self.service.folder / "log", node.folder / "data" / "log")
        node.start()


@pytest.mark.needs("chromium", "chromium-headless-shell")
@pytest.mark.parametrize("kind", [Story, LostEnd], ids=["restore", "lost-end"])
def test_devices_go_on_after_a_restore(own_network, roost, port, kind):
    with Service(roost, os.environ.get("TESTED_CLIENT", roost), port) as service:
        story = kind(service, backlog=300 if build.IS_LONG else 3)
        restore = [
            story.the_nodes_go_back, story.a_shorter_chain_stops_nobody,
            story.the_stolen_device_is_removed_again, story.everybody_talks_and_no_tick_is_false,
            story.returned_members_are_removed_again, story.people_are_told_once]
        rounds = 2 if build.IS_LONG else 1
        for step in story.people_talk, story.they_go_on_after_the_backup, *restore * rounds:
            step()
            print("ok:", step.__name__.replace("_", " "), flush=True)
