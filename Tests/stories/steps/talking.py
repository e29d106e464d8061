"""People write, send files, block, report, and come and go."""

import hashlib
import itertools
import json

from harness import nodes
from harness.gateway import Gateway
from harness.http_client import request
from operators.restoring.case import upload

from ..sites import knows
from ..step import Declined, Step


class Write(Step):
    name: str
    chat: str
    weight = 2
    works_in_a_cut = True

    def allowed(self, model):
        return model.is_present(self.name) and self.chat in model.chats(self.name)

    def perform(self, world):
        self.enter(world, world.model.text(self.name, self.chat))

    def enter(self, world, line):
        world.device(self.name).ask(f"/to {world.address(self.chat)}", line, answer="talking to")

    def note(self, model):
        model.write(self.name, self.chat)


class WriteToAll(Step):
    name: str
    works_in_a_cut = True

    def urge(self, model):
        return 1 if model.messages and model.messages[-1].time == model.now - 1 else 5

    def allowed(self, model):
        return model.is_present(self.name) and model.chats(self.name)

    def subjects(self, model):
        return {self.name, *model.chats(self.name)}

    def perform(self, world):
        for chat in world.model.chats(self.name):
            Write(self.name, chat).perform(world)

    def note(self, model):
        for chat in model.chats(self.name):
            model.write(self.name, chat)


class SendFile(Write):
    weight = 1
    works_in_a_cut = False

    def perform(self, world):
        path = world.folder / world.model.text(self.name, self.chat)
        path.write_text(path.name)
        self.enter(world, f"/send {path}")

    def note(self, model):
        model.write(self.name, self.chat, has_file=True)
        model.store_file(self.name)


class WriteAsBot(Write):
    """The device runs the gateway in place of its chat. It writes through the Bot API and a hook, and is killed."""

    weight = 1
    works_in_a_cut = False

    def perform(self, world):
        if not knows(world.roost, "bot"):
            raise Declined
        device, chat = world.device(self.name), world.address(self.chat)
        text, site = world.model.text(self.name, self.chat), world.sites[device.region]
        device.quit()
        # A hook stays with the holder that its name had at first. So it is new, and is used before keys are fetched.
        for secrets in (world.folder / device.name).glob("roost/*/bot.json"):
            secrets.unlink()
        login = "--user", device.user, "--node", site.node.url
        with Gateway(world.command(device=device.name), world.folder / "gateway.txt", site.port + 35, login) as bot:
            bot.start("--hook", chat)
            request("POST", bot.hooks[chat], f"{text}_alert".encode()).ok()
            bot.insist("sendMessage", chat_id=chat, text=text)
        device.earlier_output += bot.log.read_text()

    def note(self, model):
        model.write(self.name, self.chat)
        model.write(self.name, self.chat)
        model.messages[-1].text += "_alert"


class Upload(Step):
    """As a program does, so that the checks know the file's id."""

    name: str
    weight = 4

    def allowed(self, model):
        return model.is_active(self.name)

    def perform(self, world):
        path = world.folder / f"upload-{world.model.now}"
        # A node goes through its files by the hashes of their ids. It reaches this one two seconds after its start.
        for number in itertools.count():
            path.write_text(f"{path.name} {number}")
            if 16 <= hashlib.sha256(nodes.file_id(path).encode()).digest()[0] < 24:
                break
        with world.session(self.name) as token:
            world.keep(upload(world.home(self.name).node, token, path))

    def note(self, model):
        model.holder(self.name).grants["file", model.now] = True
        model.store_file(self.name)


class DeleteFiles(Step):
    name: str
    needs = ("upload",)

    def allowed(self, model):
        return model.is_active(self.name) and model.holder(self.name).open("file")

    def perform(self, world):
        with world.session(self.name) as token:
            for _, time in world.model.holder(self.name).open("file"):
                if time in world.model.files:
                    world.route(world.home(self.name), f"DELETE /v1/media/{world.results[time]}", token=token).ok()

    def note(self, model):
        model.holder(self.name).end("file")


class GoOffline(Step):
    name: str
    weight = 7

    def allowed(self, model):
        return model.is_present(self.name)

    def perform(self, world):
        for device in world.devices_of(world.model.holder(self.name)):
            device.quit()

    def note(self, model):
        model.holder(self.name).is_online = False


class ComeOnline(Step):
    name: str
    needs = ("go_offline",)

    def allowed(self, model):
        return model.is_active(self.name) and not model.holder(self.name).is_online

    def note(self, model):
        model.holder(self.name).is_online = True


class Block(Step):
    name: str
    other: str

    def allowed(self, model):
        return model.is_present(self.name) and self.other in {*model.chats(self.name)} - model.holder(self.name).blocked

    def perform(self, world):
        world.device(self.name).ask(f"/block {self.other}", answer="is blocked")

    def note(self, model):
        model.holder(self.name).blocked.add(self.other)


class Unblock(Step):
    name: str
    other: str
    needs = ("block",)

    def allowed(self, model):
        return model.is_present(self.name) and self.other in model.holder(self.name).blocked

    def perform(self, world):
        world.device(self.name).ask(f"/unblock {self.other}", answer="no longer blocked")

    def note(self, model):
        model.holder(self.name).blocked.remove(self.other)


class Report(Step):
    name: str
    other: str
    needs = ("write_to_all",)

    def messages(self, model):
        reader = model.holder(self.name)
        return [
            message for message in model.messages
            if message.author.name == self.other and reader.devices[-1] in message.due.get(reader, [])]

    def allowed(self, model):
        return model.is_present(self.name) and self.messages(model)

    def perform(self, world):
        device, message = world.device(self.name), self.messages(world.model)[-1]
        if not (line := device.line(message.text)):
            raise Declined
        answer = device.terminal.enter(f"/report #{line.number} rude")
        site = world.sites[device.region]
        reports = json.loads(site.attempt("reports", "--json", code=0).stdout)["reports"]
        found = [report for report in reports if line.text in report["text"]]
        world.expect(found, "a report reaches the operators", answer)
        # Release 0.7 lacks the field.
        if found and "userAccount" in found[0] and message.author.state != "unknown":
            expected = "present" if message.author.exists else "gone"
            world.expect(found[0]["userAccount"] == expected, "a report is about its author's account", str(found))
        if "is reported" in answer:
            site.operate("reports", "close", "--from", self.name)
