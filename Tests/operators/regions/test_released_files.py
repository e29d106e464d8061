"""Files that must go in all regions: deleted ones, and those of a name that is given out again."""

import hashlib
import itertools
import time

from harness import nodes
from harness.regions import wait_until_linked
from harness.nodes import copies
from harness.waiting import PATIENCE, wait_for
from operators.restoring.case import ask, upload

from .globe import Globe, person

NUMBERS = itertools.count()
# A node's first round takes its files in 256 steps of 100 ms. The links need the first ones.
EARLIER, LATER = 40, 41


class ReleasedFiles(Globe):
    def store(self, node, device, step):
        path = self.folder / "file"
        while True:
            path.write_text(str(next(NUMBERS)))
            if hashlib.sha256(nodes.file_id(path).encode()).digest()[0] == step:
                return upload(node, device.token, path)

    def release(self, node, name):
        for verb in "delete", "release":
            self.operate(node, "user", verb, name, "--yes")

    def test_a_region_that_has_missed_a_deletion_stops_serving_its_copy(self):
        europe, asia = (self.enterContext(self.cluster(place)).nodes[0] for place in range(2))
        self.link(europe, asia, "asia", "--own-name", "europe")
        wait_until_linked([europe, asia])
        ada, bob = person(europe, "ada"), person(asia, "bob")
        deleted, kept = (upload(asia, bob.token, nodes.random_file(self.folder, size)) for size in (9, 10))

        def status(file):
            return ask(europe, f"GET /v1/media/{file}", ada.token).status

        wait_for("the copies", lambda: all(status(file) == 200 and copies([europe], file) for file in (deleted, kept)))
        europe.kill()
        self.assertIsNone(bob.request("DELETE", f"/v1/media/{deleted}"))
        europe.start()
        europe.wait_until_ready()
        wait_until_linked([europe, asia])
        wait_for("the deletion", lambda: status(deleted) != 200 and not copies([europe], deleted), 0.2)
        self.assertEqual(ada.request("GET", f"/v1/media/{deleted}"), "MEDIA_GONE")
        self.assertEqual(status(kept), 200)

    def test_the_former_holders_files_go_and_the_next_ones_stay(self):
        europe, asia = (self.enterContext(self.cluster(place)).nodes[0] for place in range(2))
        kept = [self.store(europe, person(europe, "namesake"), EARLIER)]
        person(asia, "namesake")
        self.release(asia, "namesake")
        # This leaves an older mark in the region of the name's third holder.
        person(europe, "abroad")
        self.release(europe, "abroad")
        second = person(asia, "abroad")
        self.link(europe, asia, "asia", "--own-name", "europe")
        wait_until_linked([europe, asia])
        self.operate(europe, "user", "move", "namesake", "--region", "asia")

        homes = {"local": europe, "free": europe, "moved": europe, "far": asia}
        former = {name: self.store(europe, person(home, name), LATER) for name, home in homes.items()}
        former["abroad"] = self.store(europe, second, LATER)
        self.operate(europe, "user", "move", "moved", "--region", "asia")
        for name, home in (homes | {"moved": asia, "abroad": asia}).items():
            self.release(home, name)
        for name in "local", "moved", "abroad":
            holder = person(europe, name)
            kept.append(self.store(europe, holder, EARLIER))
            self.assertEqual(holder.request("PATCH", "/v1/me", {"avatar": former[name]}), "MEDIA_GONE", name)
            self.assertEqual(holder.request("PATCH", "/v1/me", {"avatar": kept[-1]})["avatar"], kept[-1])
        self.operate(europe, "user", "move", "local", "--region", "asia")

        def left():
            return [name for name, file in former.items() if copies([europe], file)]

        # A round that comes before the link keeps the files for an hour. A restart begins another one.
        for seconds in 10, 10, 20, 40, PATIENCE:
            europe.kill()
            europe.start()
            europe.wait_until_ready()
            wait_until_linked([europe, asia])
            end = time.monotonic() + seconds
            while left() and time.monotonic() < end:
                time.sleep(0.1)
            if not left():
                break
        self.assertEqual(left(), [])
        self.assertEqual([ask(europe, f"GET /v1/media/{file}", holder.token).status for file in kept], [200] * 4)
