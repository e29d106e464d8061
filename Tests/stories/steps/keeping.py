"""People copy, free and export their chats, and admins delete messages."""

import re

from ..model import Deletion
from ..step import Declined, Step
from .groups import is_led


def command(device, *lines, answer=r"\Z"):
    """Release 0.7 lacks the command of the last line."""
    if device.ask(*lines, answer=f"(unknown command {lines[-1].split()[0]})|{answer}")[1]:
        raise Declined


def texts(device):
    device.look(in_any_case=True)
    return [line.text for line in device.lines]


class CopyChats(Step):
    """From the older device to the newer one."""

    name: str
    needs = ("link_device",)

    def allowed(self, model):
        return model.is_present(self.name) and len(model.holder(self.name).devices) == 2

    def perform(self, world):
        old, new = world.devices_of(world.model.holder(self.name))
        number = new.ask("/devices", answer=r"\* (\d+): .*this device")[1]
        given, had = texts(old), texts(new)
        starts = {device: len(device.output()) for device in (old, new)}
        command(old, f"/copy-chats {number}")
        for device, start in starts.items():
            said = world.wait_for(
                f"the end of the copy on {device.name}",
                lambda device=device, start=start: re.search(".*your chats have arrived.*", device.output()[start:]))[0]
            world.expect(said.startswith("* all"), "a copy is whole", f"{device.name}: {said}")
        got, deleted = texts(new), {message.text for message in world.model.deleted()}
        wrong = [text for text in given if got.count(text) != 1 and text not in deleted]
        world.expect(not wrong, "a copy brings each message once", f"{new.name}: {wrong}")
        new.copied |= {*got} - {*had}
        new.deleted |= old.deleted - {*had}


class Export(Step):
    name: str
    chat: str
    needs = ("send_file",)

    def messages(self, model):
        account, chat = model.holder(self.name), model.chat(self.chat)
        return [
            message for message in model.messages if account in message.allowed
            and (message.chat is chat or (message.author, message.chat) == (chat, account))]

    def allowed(self, model):
        return model.is_present(self.name) and self.chat in model.chats(self.name) and self.messages(model)

    def perform(self, world):
        device, folder = world.device(self.name), world.folder / f"export-{world.model.now}"
        shown = texts(device)
        command(device, f"/to {world.address(self.chat)}", f"/export {folder}", answer=r"has \d+ lines")
        written = (folder / "chat.txt").read_text()
        for message in self.messages(world.model):
            count, detail = len(re.findall(rf"{message.text}\b", written)), f"{device.name}, {message.text}:\n{written}"
            is_right = count == (message.text in shown) or count == texts(device).count(message.text) == 1
            world.expect(is_right, "an export has each shown message once", detail)
            if claim := re.search(rf"<(files/\d+ {message.text})>", written):
                path = folder / claim[1]
                world.expect(path.exists() and path.read_text() == message.text, "an exported file is right", detail)
            elif count and message.has_file:
                world.expect(message.time not in world.model.files, "an export has the files of the nodes", detail)


class Free(Export):
    def allowed(self, model):
        return super().allowed(model) and any(message.has_file for message in self.messages(model))

    def perform(self, world):
        device, model = world.device(self.name), world.model
        shown = texts(device)
        # Otherwise a copy may come at any time.
        is_settled = all(each.time in model.files or each.deletion for each in model.messages if each.has_file)
        if is_settled:
            world.wait_for("the copies", lambda: "without a copy" not in device.terminal.enter("/storage"), 0.2)
        command(device, f"/to {world.address(self.chat)}", "/free", answer="the copies are deleted|has no copy")
        again = device.terminal.enter("/free")
        world.expect("has no copy" in again or not is_settled, "freeing deletes the copies", again)
        lost = {*shown} - {*texts(device)}
        world.expect(not lost, "freeing leaves the messages", f"{device.name} lacks {lost}")


class DeleteForAll(Step):
    """The admin deletes the latest message of another member."""

    group: str
    needs = "make_group", "write"

    def messages(self, model):
        group = model.groups[self.group]
        return [
            message for message in model.messages
            if message.chat is group and group.admin in message.due and message.time > max(model.pauses, default=0)]

    def allowed(self, model):
        return is_led(model, self.group) and self.messages(model)

    def subjects(self, model):
        return {self.group, *(member.name for member in model.groups[self.group].members)}

    def perform(self, world):
        group, text = world.model.groups[self.group], self.messages(world.model)[-1].text
        device = world.device(group.admin.name)
        if not (line := device.line(text)):
            raise Declined
        readers = [each for each in world.connected() if each.line(text)]
        command(device, f"/delete-for-all #{line.number}", answer="(?s:This deletes(?!.*(?:retry|try again)))")
        for reader in readers:
            if world.model.is_member(reader.user, self.group):
                reader.deleted.add(text)

    def note(self, model):
        group, message = model.groups[self.group], self.messages(model)[-1]
        message.due = {}
        due = {time for member in group.members for time in member.devices}
        message.deletion = Deletion(time=model.now, device=group.admin.devices[-1], due=due)
        model.files.pop(message.time, None)
