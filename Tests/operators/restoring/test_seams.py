"""People sign up and join groups while a backup is between its first and its last slot."""

import concurrent.futures
import contextlib
import json
import types

from harness import nodes
from harness.operating import admin_port, finish, run
from harness.tap import Tap
from harness.waiting import wait_for

from .case import Case, ask


class Seams(Case):
    @contextlib.contextmanager
    def half_of_a_backup(self, node):
        port = types.SimpleNamespace(url=f"http://127.0.0.1:{admin_port(node)}")
        with contextlib.closing(Tap(port)) as tap, concurrent.futures.ThreadPoolExecutor() as pool:
            def calls():
                return sum(sent.count(b"POST /admin/v1/backup/accounts") for sent, _ in tap.connections)

            def back_up(target):
                token = node.folder / "data/admin-token"
                return run(self.program, "backup", target, "--pace", 100, "--node", tap.url, "--token-file", token)

            back_up(self.folder / "trial")
            middle = calls() * 3 // 2
            tap.passes = lambda _, received: len(received) if calls() < middle else 0
            backup = pool.submit(back_up, self.backups)
            wait_for("half of the calls", lambda: calls() >= middle)
            try:
                yield
            finally:
                tap.passes = lambda _, received: len(received)
            backup.result()

    def test_no_group_and_no_contact_keeps_a_free_name(self):
        [node] = self.serving(1, "--password-cost", "4")
        old = {f"old{n}": nodes.register(node, f"old{n}") for n in range(8)}
        new = [f"new{n}" for n in range(8)]
        with self.half_of_a_backup(node):
            for name in new:
                nodes.register(node, name)
                self.operate("user", "edit", name, "--email", f"{name}@example.org")
            for name, token in old.items():
                for other in new:
                    assert ask(node, f"PUT /v1/contacts/{other}", token).status < 300
                for _ in range(2):
                    members = [*(old.keys() - {name}), *new]
                    assert ask(node, "POST /v1/groups", token, {"name": "hens", "members": members}).status == 201
        [node] = self.waiting(1, "--password-cost", "4")
        warnings = finish(self.program, "restore", self.backups, "--expect", 1, "--data", node.folder / "data").stderr

        people = {user["user"] for user in json.loads(self.operate("user", "list", "--json"))["users"]}
        groups = {each["group"] for each in json.loads(self.operate("group", "list", "--json"))["groups"]}
        assert 0 < len(people & set(new)) < len(new) and groups
        for group in groups:
            members = ask(node, f"GET /v1/groups/{group}", old["old0"]).json["members"]
            assert {each["user"] for each in members} == people
        known = set()
        for token in old.values():
            assert {each["group"] for each in ask(node, "GET /v1/groups", token).json["groups"]} == groups
            known |= set(ask(node, "GET /v1/contacts", token).json["contacts"])
        assert known == people & set(new)
        assert ", ".join(sorted(set(new) - people)) in warnings
        for name in known:
            refusal = self.operate("user", "edit", "old0", "--email", f"{name}@example.org", code=1)
            assert f"the account {name} has" in refusal
