"""What people have stored on the nodes, and which of it a node still has."""

import base64
import dataclasses
import functools
import hashlib
import itertools
import random

from harness import nodes
from harness.http_client import Refusal, request

from .device import Device
from .servers import admin, eventually

PASSWORD = "correct horse"
TUS = {"Tus-Resumable": "1.0.0"}
# Below 2^32, a receipt about a group's message would not name the member.
STREAM = 1 << 40
SENDER, READER, ACKER, DISABLED, IDLE, QUIET = "alice", "bob", "carol", "dave", "erin", "frank"


def content(label, length):
    """Bytes that do not compress, so they can be found in a file."""
    return random.Random(label).randbytes(length)


@dataclasses.dataclass(frozen=True)
class Fact:
    # The user or group whose records hold it, or the id of a file.
    owner: str
    what: str

    def __repr__(self):
        return f"{self.what} of {self.owner}"


@dataclasses.dataclass(frozen=True, repr=False)
class Message(Fact):
    # The reader, or its group.
    to: str
    number: int
    body: bytes


@dataclasses.dataclass(frozen=True, repr=False)
class File(Fact):
    body: bytes

    @property
    def name(self):
        return base64.urlsafe_b64decode(self.owner + "=").hex()


def file_of(label, length):
    body = content(label, length)
    digests = b"".join(hashlib.sha256(body[at:at + nodes.MIB]).digest() for at in range(0, length, nodes.MIB))
    return File(base64.urlsafe_b64encode(hashlib.sha256(digests).digest()).decode().rstrip("="), label, body)


PICTURE, PHOTO = file_of("the picture", 9000), file_of("the photo", nodes.MIB + 20_000)
UNFINISHED, UNFINISHED_BYTES = file_of("the unfinished upload", 20_000), 12_000


def ask(node, method, path, token=None, body=None, headers=None):
    """The first answer that does not tell the client to try again."""
    def once():
        answer = request(method, node.url + path, body, token=token, headers=headers)
        if answer.status == 503:
            raise Refusal(answer.status, f"{method} {path}: ".encode() + answer.body)
        return answer
    return eventually(once)


def error(answer):
    return answer.json()["error"]["code"] if answer.status >= 400 else None


@dataclasses.dataclass
class Story:
    """One sender writes all messages. Reading them acknowledges nothing, so it can be repeated."""

    tokens: dict = dataclasses.field(default_factory=dict)
    facts: list = dataclasses.field(default_factory=list)
    numbers: dict = dataclasses.field(default_factory=dict)
    group: str = ""
    upload: str = ""

    def copy(self):
        return dataclasses.replace(self, tokens=dict(self.tokens), facts=list(self.facts), numbers=dict(self.numbers))

    @property
    def messages(self):
        return [fact for fact in self.facts if isinstance(fact, Message)]

    @property
    def files(self):
        return [fact for fact in self.facts if isinstance(fact, File)]

    def message(self, to, number):
        return next(message for message in self.messages if (message.to, message.number) == (to, number))

    def begin(self, node):
        self.sign_up(node, SENDER, IDLE)
        self.write(node, IDLE, 3)
        # These stay outside of the bundle. They also keep the log so live that the cleaner moves no record.
        self.write(node, IDLE, 2, length=48_500)
        self.store(node, PICTURE)

    def go_on(self, node):
        self.sign_up(node, READER, ACKER, DISABLED, QUIET)
        ask(node, "PUT", f"/v1/blocks/{DISABLED}", self.tokens[QUIET]).ok()
        self.facts.append(Fact(QUIET, "the block"))
        members = {"name": "hens", "members": [READER, ACKER]}
        self.group = request("POST", node.url + "/v1/groups", members, token=self.tokens[SENDER]).ok().json()["group"]
        self.facts.append(Fact(self.group, "the group"))
        self.write(node, READER, 2)

    def end(self, node):
        admin(node, "user", {"user": DISABLED, "action": "disable"})
        self.facts.append(Fact(DISABLED, "the suspension"))
        self.write(node, ACKER, 1)
        self.acknowledge(node, self.facts.pop())
        self.write(node, ACKER, 2)
        self.write(node, self.group, 3)
        self.store(node, PHOTO)
        # A second holder changes the file's record.
        self.append(node, self.begin_upload(node, PICTURE, ACKER), PICTURE, 0, user=ACKER).ok()
        self.upload = self.begin_upload(node, UNFINISHED)
        self.append(node, self.upload, UNFINISHED, 0, UNFINISHED_BYTES).ok()
        self.write(node, READER, 3)

    def sign_up(self, node, *names):
        for name in names:
            self.tokens[name] = nodes.register(node, name)
            self.facts.append(Fact(name, "the account"))

    def write(self, node, to, count, length=1200):
        """Each message waits for its `sent`, so it gets a block of its own."""
        with eventually(Device, node, self.tokens[SENDER]) as device:
            for number in range(self.numbers.get(to, 0) + 1, self.numbers.get(to, 0) + count + 1):
                body = content(f"{'group' if to == self.group else to} {number}", length)
                assert (code := deliver(device, to, STREAM, number, body)) is None, f"{code} for {number} to {to}"
                self.numbers[to] = number
                for reader in (READER, ACKER) if to == self.group else (to,):
                    self.facts.append(Message(reader, f"message {number} to {to} in the mailbox", to, number, body))

    def acknowledge(self, node, message):
        with Device(node, self.tokens[SENDER]) as sender, Device(node, self.tokens[message.owner]) as reader:
            [frame] = [frame for frame in reader.received("message") if frame["stream"] == str(STREAM)]
            reader.write("ack", device=frame["device"], stream=frame["stream"], upTo=frame["n"])
            sender.read(lambda kind, fields: kind == "receipt" and fields["reader"] == message.owner)

    def begin_upload(self, node, file, user=SENDER):
        metadata = f"id {base64.b64encode(file.owner.encode()).decode()}"
        terms = {"Upload-Length": len(file.body), "Upload-Metadata": metadata}
        return ask(node, "POST", "/v1/media", self.tokens[user], headers=TUS | terms).ok().headers["Location"]

    def append(self, node, place, file, start, end=None, user=SENDER):
        terms = {"Content-Type": "application/offset+octet-stream", "Upload-Offset": start}
        return ask(node, "PATCH", place, self.tokens[user], file.body[start:end], TUS | terms)

    def store(self, node, file):
        self.append(node, self.begin_upload(node, file), file, 0).ok()
        self.facts.append(file)

    def finish_upload(self, node):
        """A client goes on with its upload, or is told to begin again. Either way, it stores the right bytes."""
        state = ask(node, "HEAD", self.upload, self.tokens[SENDER], headers=TUS)
        if state.status != 404:
            answer = self.append(node, self.upload, UNFINISHED, int(state.ok().headers["Upload-Offset"]))
            if error(answer) not in ("WRONG_HASH", "UPLOAD_GONE"):
                answer.ok()
                return self.facts.append(UNFINISHED)
        self.store(node, UNFINISHED)

    def missing(self, node):
        """The facts that this node does not show."""
        @functools.cache
        def account(name):
            code = error(ask(node, "GET", "/v1/me", self.tokens[name]))
            assert code in (None, "UNAUTHENTICATED", "ACCOUNT_DISABLED"), f"{name} gets {code}"
            return code

        @functools.cache
        def mailbox(name):
            if account(name):
                return []
            with eventually(Device, node, self.tokens[name]) as device:
                return device.bodies()

        @functools.cache
        def any_token():
            found = next((token for name, token in self.tokens.items() if not account(name)), None)
            return found or newcomer(node)

        def holds(fact):
            if isinstance(fact, Message):
                return fact.body in mailbox(fact.owner)
            if isinstance(fact, File):
                return ask(node, "GET", f"/v1/media/{fact.owner}", any_token()).body == fact.body
            if fact.what == "the account":
                return account(fact.owner) != "UNAUTHENTICATED"
            if fact.what == "the suspension":
                return account(fact.owner) == "ACCOUNT_DISABLED"
            if fact.what == "the block":
                return ask(node, "GET", "/v1/blocks", self.tokens[fact.owner]).json().get("blocked") == [DISABLED]
            return eventually(members, node, fact.owner) == {SENDER, READER, ACKER}

        return [fact for fact in self.facts if not holds(fact)]

    def expect_all(self, node, where):
        missing = self.missing(node)
        assert not missing, f"{where} lacks {missing}"

    def write_on(self, node, missing=(), has_loss=False):
        """A later message must reach each reader. A stream that has lost messages may have to begin again."""
        def has_arrived(reader, body):
            with Device(node, self.tokens[reader]) as device:
                assert body in device.bodies(), f"a later message does not reach {reader}"

        is_known = Fact(SENDER, "the account") not in missing
        with eventually(Device, node, self.tokens[SENDER] if is_known else newcomer(node)) as device:
            for to, number in self.numbers.items():
                reader = READER if to == self.group else to
                needed = {Fact(reader, "the account"), Fact(to, "the group")}
                if needed.intersection(missing) or to == self.group and not is_known:
                    continue
                body = content(f"later to {to}", 100)
                code = deliver(device, to, STREAM, number + 1 if is_known else 1, body)
                if (missing or has_loss) and code in ("SEQ_GAP", "SEQ_REUSED"):
                    code = deliver(device, to, STREAM + 1, 1, body)
                assert code is None, f"a later message to {to} gets {code}"
                eventually(has_arrived, reader, body)

    def expect_told(self, node, lost):
        """The sender must get receipts that list these messages as not delivered."""
        def is_told():
            with Device(node, self.tokens[SENDER]) as device:
                receipts = device.received("receipt")
            # A receipt whose device is the group has the group's numbers, of which the first is its creation.
            shifts = {str(int(self.group[1:], 16)): 1}
            told = {
                (receipt["reader"], number - shifts.get(receipt["device"], 0))
                for receipt in receipts for run in receipt.get("expired", [])
                for number in range(int(run["from"]), int(run["upTo"]) + 1)}
            untold = [message for message in lost if (message.owner, message.number) not in told]
            assert not untold, f"the sender is not told of {untold}: {receipts}"
        eventually(is_told)

    def expect_lost_time(self, node):
        """No receipt comes for the messages to a lost account. After a rewind, their sender asks."""
        with eventually(Device, node, self.tokens[SENDER]) as device:
            assert device.received("welcome")[0].get("lostTimes"), "the sender hears of no lost time"


def deliver(device, to, stream, number, body):
    """Sends until the answer is final."""
    tries = itertools.count()

    def once():
        code = device.send(to, stream, number, body, retry=next(tries) > 0)
        assert code not in ("UNAVAILABLE", "OVERLOADED"), f"a message to {to} gets {code}"
        return code
    return eventually(once)


def members(node, group):
    try:
        return {member["user"] for member in admin(node, f"group?group={group}")["members"]}
    except Refusal as refusal:
        if refusal.status != 404:
            raise
        return set()


def newcomer(node):
    """The token of an account that an operator creates."""
    name = f"new{random.getrandbits(48)}"
    admin(node, "users", {"name": name, "password": PASSWORD})
    return ask(node, "POST", "/v1/sessions", body={"name": name, "password": PASSWORD}).ok().json()["token"]
