"""Connects the reference implementation to a node. Anything that it cannot read or check raises an error."""

import collections
import contextlib
import json
import threading
import time
from base64 import b32encode, b64decode, urlsafe_b64encode

import websocket
from harness.http_client import request
from harness.waiting import PATIENCE, wait_for

from .reference.chain import ADD, Keys, link_answer, link_request
from .reference.client import Client, base64
from .reference.crypto import Refused, random
from .reference.file import file_id, open_file, seal_file

PASSWORD = "correct horse"
DEVICES_CHANGED = b"\3"
REPORT = 4


def eventually(look):
    return wait_for("the condition", look)


def media_name(id):
    return urlsafe_b64encode(id).decode().rstrip("=")


class Device:
    """A device that is logged in. It needs `begin_chain` or linking before it can read and write."""

    def __init__(self, node, user, registers=True):
        self.url, self.user, self.headers = node.url, user, {}
        path = "/v1/users" if registers else "/v1/sessions"
        login = self.ask("POST", path, {"name": user, "password": PASSWORD, "session": True})
        self.headers = {"Authorization": f"Bearer {login['token']}"}
        self.id = int(login["device"])
        self.client = Client(user, self.id, self)
        self.socket = None
        self.closed = threading.Event()
        self.linked_at_ms = 0
        self.numbers, self.watermarks = collections.Counter(), collections.Counter()
        self.messages, self.bodies = [], {}
        # The codes of the failures that a test provokes.
        self.expected_failures = set()

    # --- Resources ---

    def request(self, method, path, body=None, headers=()):
        return request(method, self.url + path, body, headers={**self.headers, **dict(headers)})

    def ask(self, method, path, body=None, tolerated=None):
        answer = self.request(method, path, body)
        if answer.status < 300:
            return answer.json() or {}
        error = answer.json()["error"]
        assert error["code"] == tolerated, f"{method} {path}: {error}"
        return {}

    def chain(self, user, start):
        keys = self.ask("GET", f"/v1/users/{user}/keys?from={start}", tolerated="NO_KEYS")
        return map(b64decode, keys.get("entries", []))

    def prekeys(self, user):
        keys = self.ask("GET", f"/v1/users/{user}/keys", tolerated="NO_KEYS")
        return {int(each["device"]): b64decode(each["prekey"]) for each in keys.get("prekeys", [])}

    def prekey(self, user, device):
        return eventually(lambda: self.prekeys(user).get(device))

    def members(self, group):
        shown = self.ask("GET", f"/v1/groups/{group}")
        return int(shown["version"]), shown["hasLink"], [member["user"] for member in shown["members"]]

    def add(self, group, *users):
        """Adds or invites people."""
        while users:
            self.catch_up(group)
            answer = self.ask("POST", f"/v1/groups/{group}/members", self.client.sign_change(group, users))
            done = answer.get("invited", []) + [member["user"] for member in answer["members"]]
            users = [user for user in users if user not in done]

    def upload(self, name, data):
        """Returns the content of the message that names the file."""
        key = random()
        stored = seal_file(key, data)
        id = file_id(stored)
        tus = {"Tus-Resumable": "1.0.0"}
        headers = {"Upload-Length": str(len(stored)), "Upload-Metadata": f"id {base64(media_name(id).encode())}"}
        path = self.request("POST", "/v1/media", headers=tus | headers).ok().headers["Location"]
        headers = {"Upload-Offset": "0", "Content-Type": "application/offset+octet-stream"}
        self.request("PATCH", path, stored, tus | headers).ok()
        return {"type": "file", "id": base64(id), "key": base64(key), "size": str(len(data)), "name": name}

    def download(self, content):
        id = b64decode(content["id"])
        stored = self.request("GET", f"/v1/media/{media_name(id)}").ok().body
        return open_file(b64decode(content["key"]), id, int(content["size"]), stored)

    # --- Devices ---

    def append(self, *change):
        entry = self.client.entry(*change)
        length = len(self.client.chains[self.user].entries)
        self.ask("PUT", f"/v1/me/keys/{length}", {"entries": [base64(entry)], "password": PASSWORD})

    def publish_prekey(self):
        prekey = self.client.prekey.publish(self.user, self.id, self.client.sign_secret)
        self.ask("PUT", "/v1/me/prekey", {"prekey": base64(prekey)})

    def begin_chain(self):
        self.append(ADD, self.id, self.client.keys)
        self.publish_prekey()

    def link(self, enter_code):
        """Links this new device. `enter_code` carries the code to an old one."""
        code, keys = b32encode(random())[:20].decode(), self.client.keys
        tag = link_request(code, self.user, self.id, keys)
        self.ask("PUT", "/v1/me/link", {"keys": base64(keys.sign + keys.agree), "request": base64(tag)})
        self.linked_at_ms = time.time() * 1000
        enter_code(code)
        answer = eventually(lambda: self.ask("GET", "/v1/me/link").get("answer"))
        chain = self.client.chain(self.user)
        assert chain.devices[self.id] == keys and b64decode(answer) == link_answer(code, chain.heads[-1])
        self.publish_prekey()

    def add_device(self, code):
        def request_with_code():
            if not (link := self.ask("GET", "/v1/me/link", tolerated="NO_LINK")):
                return None
            public = b64decode(link["keys"])
            new = int(link["device"]), Keys(public[:32], public[32:])
            return b64decode(link["request"]) == link_request(code, self.user, *new) and new

        device, keys = eventually(request_with_code)
        self.append(ADD, device, keys)
        tag = link_answer(code, self.client.chain(self.user).heads[-1])
        self.ask("PUT", "/v1/me/link", {"device": str(device), "answer": base64(tag)})

    # --- Frames ---

    def connect(self):
        if self.socket is None:
            url = self.url.replace("http", "ws", 1) + "/v1/connect"
            self.socket = websocket.create_connection(
                url, PATIENCE, header=self.headers, subprotocols=["roost.v1.json"], suppress_origin=True
            )
            self.write({"hello": {}})
            threading.Thread(target=self.keep_alive, daemon=True).start()
            while "drained" not in self.read():
                pass

    def keep_alive(self):
        """The node closes a silent connection, and on a busy machine a test can take that long."""
        with contextlib.suppress(OSError, websocket.WebSocketException):
            while not self.closed.wait(10):
                self.write({"ping": {"nonce": "1"}})

    def close(self):
        self.closed.set()
        if self.socket:
            self.socket.shutdown()

    def write(self, frame):
        self.socket.send(json.dumps(frame))

    def read(self):
        frame = json.loads(self.socket.recv())
        assert "error" not in frame, frame
        if message := frame.get("message"):
            device, stream, number = message["device"], message["stream"], int(message["n"])
            if number > self.watermarks[device, stream]:
                self.watermarks[device, stream] = number
                self.receive(message)
            self.write({"ack": {"device": device, "stream": stream, "upTo": str(number)}})
        return frame

    def read_until(self, look):
        self.connect()
        while not (found := look()):
            self.read()
        return found

    def catch_up(self, group):
        version = self.members(group)[0]
        self.read_until(lambda: group in self.client.lists and self.client.lists[group].version >= version)

    # --- Messages ---

    def receive(self, frame):
        origin = frame.get("origin", {"author": frame["from"], "device": frame["device"], "to": self.user})
        sender, device, to, body = origin["author"], int(origin["device"]), origin["to"], b64decode(frame["body"])
        if frame.get("kind") == "GROUP_EVENT":
            assert not self.client.take_event(to, json.loads(body)), f"no member has signed {body}"
            return
        # The reference fetches the chains for every message anyway.
        if device == self.id or body == DEVICES_CHANGED:
            return
        if frame.get("kind") == "CONTROL" and body[0] == REPORT:
            ids, rest = divmod(len(body) - 2, 16)
            assert body[1] in (1, 2, 3) and 1 <= ids <= 200 and rest == 0, f"{body} is no report"
            return
        try:
            open_body = self.client.open_group if to.startswith("~") else self.client.open_slots
            message = open_body(sender, device, to, body)
        except Refused as refused:
            # A new device also gets the older messages that still wait for another one.
            is_for_others = frame.get("kind") == "CONTROL" or int(frame["sentAtMs"]) <= self.linked_at_ms
            if (refused.reason == "no slot" and is_for_others) or refused.reason in self.expected_failures:
                return
            raise
        assert message.views in ("same", "older"), message
        self.messages.append(message)
        self.bodies[message.id] = body

    def gets(self, **fields):
        """Waits for a message whose content has these fields."""
        return self.read_until(
            lambda: next((each for each in self.messages if fields.items() <= each.content.items()), None)
        )

    def post(self, to, body, **fields):
        """Sends a body, and waits for `sent`."""
        self.connect()
        self.numbers[to] += 1
        self.write({"send": {"to": to, "stream": "1", "n": str(self.numbers[to]), "body": base64(body), **fields}})
        while "sent" not in self.read():
            pass

    def send(self, to, content, **fields):
        """Returns the id of the message."""
        if to.startswith("~"):
            self.catch_up(to)
            for body in self.client.sender_key_bodies(to):
                self.post(to, body, kind="CONTROL")
            id, body = self.client.seal_group(to, content)
        else:
            id, body = self.client.seal_slots(to, content, self.client.readers([to]))
        self.post(to, body, **fields)
        return id

    def say(self, to, text):
        return self.send(to, {"type": "text", "text": text})

    def hears(self, text):
        return self.gets(type="text", text=text)
