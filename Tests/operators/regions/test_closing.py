"""A region that works is emptied, and switched off."""

import base64
import concurrent.futures
import json
import os
import unittest.mock

import pytest

from harness import nodes, regions
from harness.certificates import Authority
from harness.nodes import copies
from harness.waiting import PATIENCE, wait_for
from media.stored import has_checked
from operators.restoring.case import TUS, admin, ask, upload
from operators.single_sign_on.provider import CLIENT, SECRET, Provider
from operators.test_rewinds import CutLogs
from push.device import frame
from push.services import encode

from .globe import PASSWORD, Globe, person, post, write


def body(number):
    return base64.b64encode(f"egg {number}".encode()).decode()


def send(socket, group, number):
    """Repeats a message while nobody serves its group, as clients do."""
    def attempt():
        write(socket, send={"to": group, "stream": "7", "n": str(number), "body": body(number)})
        while not {"sent", "error"} & set(answer := json.loads(socket.recv(PATIENCE))):
            pass
        assert "sent" in answer or answer["error"]["code"] == "UNAVAILABLE", answer
        return "sent" in answer

    wait_for(f"message {number} is sent", attempt)


class Closing(Globe):
    def begin(self, *options, size=1):
        self.start(*options, size=size)
        self.join()

    def start(self, *options, size=1):
        self.europe = self.enterContext(self.cluster(0, *options)).nodes[0]
        self.asians = self.enterContext(self.cluster(1, *options, size=size)).nodes
        self.asia = self.asians[0]

    def join(self):
        regions.link(self.europe, self.asia, "asia")
        regions.wait_until_linked([self.europe, *self.asians])
        self.ada, self.bob = person(self.europe, "ada"), person(self.asia, "bob", "bob@example.org")
        self.ada.request("PUT", "/v1/contacts/bob", {})
        self.group = self.bob.request("POST", "/v1/groups", {"name": "hens", "members": ["ada"]})["group"]
        self.path = f"/v1/groups/{self.group}"

    def close(self, *words, code=0):
        return self.operate(self.europe, "region", "close", "asia", "--yes", *words or ["--into", "europe"], code=code)

    def switch_off(self):
        cluster = ask(self.asia, "GET /readyz").json["cluster"]
        for node in self.asians:
            node.kill()
        self.assertIn("No group and no contact", self.operate(self.europe, "region", "unlink", "asia", "--yes"))
        regions.wait_until_linked([self.europe])
        # A terminal of release 0.7 finds its device by this list alone.
        wait_for("the closed region", lambda: ask(self.europe, "GET /readyz").json.get("regions") == [cluster])
        self.bob.node = self.europe

    def test_a_busy_group_keeps_its_order(self):
        self.begin(size=3)
        count = 0
        with self.ada.session() as socket, concurrent.futures.ThreadPoolExecutor() as pool:
            closing = pool.submit(self.close)
            while count < 400 and not concurrent.futures.wait([closing], 0.01).done:
                send(socket, self.group, count := count + 1)
            closing.result()
        self.switch_off()
        with self.ada.session() as socket:
            send(socket, self.group, count := count + 1)
        wanted, got = [body(number + 1) for number in range(count)], []
        with self.bob.session() as socket:
            while wanted[-1] not in got:
                message = frame(socket, "message")
                write(socket, ack={"device": message["device"], "stream": message["stream"], "upTo": message["n"]})
                got.append(message["body"])
        # The first is the event of the group's creation.
        self.assertEqual(got[1:], wanted)

    @pytest.mark.needs("openssl")
    def test_all_that_it_had_stays_and_nothing_new_arises(self):
        authority, secret = Authority(self.folder), self.folder / "secret"
        self.enterContext(unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=authority.certificate))
        provider = self.enterContext(Provider(self.port + 90, authority.issue("provider")))
        secret.touch(0o600)
        secret.write_text(SECRET)
        self.start("--oidc-issuer", provider.issuer, "--oidc-client-id", CLIENT, "--oidc-client-secret", str(secret))
        europe, asia = self.europe, self.asia

        def sign_on(node, subject="4711"):
            key = encode(nodes.RANDOM.randbytes(32))
            code = provider.authorize(post(node, "sso/start", secret=key)["url"], subject)
            return post(node, "sso/finish", secret=key, code=code)

        post(asia, "sso/users", ticket=sign_on(asia)["ticket"], name="olga")
        # Olga has only tried europe. Another person has an account in each region.
        sign_on(europe)
        for node, name in (europe, "west"), (asia, "east"):
            post(node, "sso/users", ticket=sign_on(node, "4712")["ticket"], name=name)
        self.join()
        ada, bob = self.ada, self.bob
        paths = [nodes.random_file(self.folder, size) for size in (9, nodes.MIB + 7)]
        files = [upload(asia, bob.token, path) for path in paths]
        # A reader's copy would end after three days.
        ask(europe, f"GET /v1/media/{files[0]}", ada.token)
        wait_for("the copy", lambda: copies([europe], files[0]))
        bob.request("PATCH", self.path, {"description": "Eggs"})
        link = bob.request("POST", f"{self.path}/link")["secret"]
        bob.request("POST", "/v1/reports", {"user": "ada", "text": "rude"})
        invitation = admin(asia, "invitations", {})["code"]
        for name in "deleted", "free":
            person(asia, name)
            self.operate(asia, "user", "delete", name, "--yes")
        self.operate(asia, "user", "release", "free", "--yes")

        stock = "4 accounts, 1 group, 2 files and 6 other records"
        self.assertRegex(self.close("--into", "europe", "--dry-run"), f"(?s){stock}.*will lose .* in europe: east[.]")
        self.assertIn(stock, self.operate(europe, "region", "unlink", "asia", "--yes", code=1))
        self.assertIn("into itself", self.close("--into", "asia", code=1))
        # One pass, and then both regions crash.
        first = admin(asia, "regions/close", {"name": "asia", "into": "europe"})
        self.assertEqual((first["closed"], first["found"]["endedSignOns"]), (False, ["east"]))
        for node in europe, asia:
            node.kill()
            node.start()
            node.wait_until_ready()
        regions.wait_until_linked([europe, asia])
        self.assertIn("not empty yet", self.operate(europe, "region", "list"))
        self.assertEqual(bob.request("POST", "/v1/groups", {"name": "owls"}), "UNAVAILABLE")
        for node, name in (asia, "late"), (europe, "free"):
            self.assertEqual(post(node, "users", name=name, password=PASSWORD), "UNAVAILABLE")
        terms = TUS | {"Upload-Length": 9, "Upload-Metadata": f"id {base64.b64encode(files[0].encode()).decode()}"}
        refused = ask(asia, "POST /v1/media", ada.token, headers=terms)
        for answer in refused, ask(asia, "POST /v1/groups", bob.token, body={"name": "owls"}):
            self.assertEqual(answer.status, 503)
            self.assertIn("being closed: try it in region europe", str(answer.json))
        wait_for("the notice", lambda: "asia is being closed" in str(admin(europe, "overview")["problems"]), 0.3)
        self.assertIn("being closed", self.operate(asia, "user", "move", "ada", "--region", "asia", code=1))
        self.assertIn("being closed", self.operate(asia, "region", "close", "europe", "--into", "asia", code=1))
        early = person(europe, "early")
        self.assertIn("can be switched off", self.close())
        self.switch_off()

        for file, path in zip(files, paths, strict=True):
            self.assertTrue(ask(europe, f"GET /v1/media/{file}", ada.token).content == path.read_bytes())
            self.assertIsNone(bob.request("DELETE", f"/v1/media/{file}"))
        early.request("POST", f"{self.path}/join", {"secret": link})
        self.assertEqual(early.request("GET", self.path)["description"], "Eggs")
        self.assertEqual(early.request("PUT", "/v1/me/email", {"email": "bob@example.org"}), "EMAIL_TAKEN")
        self.assertEqual(post(europe, "users", name="deleted", password=PASSWORD), "NAME_TAKEN")
        self.assertEqual(post(europe, "users", name="free", password=PASSWORD, invitation=invitation)["user"], "free")
        self.assertEqual([sign_on(europe, subject)["user"] for subject in ("4711", "4712")], ["olga", "west"])
        self.assertIn("rude", self.operate(europe, "reports"))

    def test_an_earlier_backup_brings_no_second_group_and_a_group_can_return(self):
        self.begin()
        self.operate(self.asia, "backup", self.asia.folder / "backups", "--pace", 100)
        self.close()
        self.close("--cancel")
        self.assertIn("group", self.bob.request("POST", "/v1/groups", {"name": "owls"}))
        self.bob.request("PATCH", self.path, {"name": "geese"})
        self.restore(self.asia)
        self.link(self.europe, self.asia, "asia")
        self.asia.wait_until_ready()
        regions.wait_until_linked([self.europe, self.asia])
        self.assertEqual(self.bob.request("GET", self.path)["name"], "geese")
        self.assertIn("0 accounts, 0 groups, 0 files and 0 other", self.close("--into", "europe", "--dry-run"))

        self.operate(self.asia, "region", "close", "europe", "--into", "asia", "--yes")
        for node in self.europe, self.asia:
            node.kill()
        self.asia.start()
        self.asia.wait_until_ready()
        self.ada.node = self.asia
        self.assertEqual(self.bob.request("GET", self.path)["name"], "geese")
        self.ada.send(self.group)
        with self.bob.session() as socket:
            wait_for("the message", lambda: frame(socket, "message")["body"] == "aGk=")

    def test_no_link_drops_the_later_state_of_a_moved_group(self):
        self.begin()
        europe, asia = self.europe, self.asia
        self.operate(europe, "user", "move", "bob", "--region", "europe")
        self.operate(asia, "backup", asia.folder / "backups", "--pace", 100)
        self.close()
        self.bob.request("PATCH", self.path, {"name": "geese"})
        self.operate(europe, "backup", europe.folder / "backups", "--pace", 100)
        self.restore(europe)
        self.restore(asia, "--alone")
        refusal = self.link(asia, europe, "europe", "--own-name", "asia", code=1)
        self.assertIn(f"{self.group} has moved to europe", refusal)
        plan = self.link(asia, europe, "europe", "--own-name", "asia", "--drop-names")
        self.assertIn(f"{self.group} in europe: will be removed there", plan)
        europe.kill()
        self.restore(asia)
        self.restore(europe, "--alone")
        self.link(europe, asia, "asia", "--own-name", "europe")
        asia.wait_until_ready()
        regions.wait_until_linked([europe, asia])
        self.assertEqual(self.bob.request("GET", self.path)["name"], "geese")

    def test_a_group_does_not_begin_again_for_a_rewind_of_its_next_home(self):
        self.begin()
        point = CutLogs([self.europe])
        person(self.europe, "lost")
        point.strike()
        regions.wait_until_linked([self.europe, self.asia])
        self.close()
        with self.ada.session() as socket:
            send(socket, self.group, 1)
            wait_for("the message", lambda: frame(socket, "message")["body"] == body(1))
        self.assertEqual(admin(self.europe, f"group?group={self.group}")["version"], 1)

    def test_its_id_stays_known_after_restores_a_restart_and_a_link(self):
        self.begin()
        cluster = ask(self.asia, "GET /readyz").json["cluster"]
        # A restored region has another id in the ring than the one that its devices know.
        self.operate(self.asia, "backup", self.asia.folder / "backups", "--pace", 100)
        self.restore(self.asia)
        self.link(self.europe, self.asia, "asia")
        self.asia.wait_until_ready()
        regions.wait_until_linked([self.europe, self.asia])
        self.close()
        self.operate(self.europe, "backup", self.europe.folder / "backups", "--pace", 100)
        self.switch_off()
        self.restore(self.europe, "--alone")
        for _ in "restored", "restarted":
            wait_for("the id", lambda: ask(self.europe, "GET /readyz").json.get("regions") == [cluster])
            self.europe.kill()
            self.europe.start()
            self.europe.wait_until_ready()
        africa = self.enterContext(self.cluster(2)).nodes[0]
        regions.link(self.europe, africa, "africa")
        wait_for("the id", lambda: cluster in ask(africa, "GET /readyz").json.get("regions", []))

    def test_a_damaged_file_keeps_it_from_counting_as_empty(self):
        self.begin()
        # Then one pass is enough. A second could find that the damage has become an open loss.
        self.close()
        self.close("--cancel")
        wait_for("the node's own check, which would open a loss too", lambda: has_checked(self.asia), 0.5)
        file = upload(self.asia, self.bob.token, nodes.random_file(self.folder, 9))
        (copy,) = copies([self.asia], file)
        with copy.open("r+b") as stored:
            stored.write(bytes(9))
        self.assertIn("damaged files: 1", self.close(code=1))
        self.assertIn("not empty yet", self.operate(self.europe, "region", "list"))
