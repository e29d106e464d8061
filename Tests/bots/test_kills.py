"""Two bots write to each other while their gateways and the nodes are killed."""

import collections
import concurrent.futures
import http.client
import itertools
import random
import threading
import time

import pytest

from harness import build
from harness.waiting import wait_for

from .stage import Stage

# In each direction.
MESSAGES = 5000 if build.IS_LONG else 100
# Beyond 2,000, the mailbox of a stranger would be full.
WAITING_MAX = 500
VICTIMS = ["left", "right", "node", "left", "right", "node", "left", "right", "node", "left"]


class Bot:
    """It never repeats a message. So one whose request got no answer may show once, and any other must."""

    def __init__(self, gateway, is_over):
        self.gateway, self.is_over = gateway, is_over
        self.accepted, self.doubtful = [], []
        # All that was ever offered, by the numbers of the updates.
        self.offered = {}
        self.confirmed = self.repeats = 0

    def attempt(self, method, **options):
        """None if the gateway is down, or was killed before its answer."""
        assert not self.is_over.is_set(), "the test has ended"
        try:
            return self.gateway.ask(method, **options)
        except (OSError, http.client.HTTPException):
            return None

    def write(self, reader, chat):
        for number in itertools.count():
            if len(self.accepted) == MESSAGES:
                return
            wait_for("room", lambda: len(self.accepted) - len(reader.offered) < WAITING_MAX or self.is_over.is_set())
            answer = self.attempt("sendMessage", chat_id=chat, text=str(number))
            if answer is None:
                self.doubtful.append(number)
                wait_for("the gateway", lambda: self.attempt("getMe"))
            else:
                assert answer.status == 200, answer.text
                self.accepted.append(number)

    def read(self, writer, chance):
        """Handles only a part of each answer. The rest must be offered again, and nothing that is confirmed."""
        while len(writer.accepted) < MESSAGES or str(writer.accepted[-1]) not in self.offered.values():
            answer = self.attempt("getUpdates", offset=self.confirmed + 1, timeout=1)
            if answer is None:
                time.sleep(0.05)
                continue
            updates = answer.ok().json()["result"]
            assert all("message" in update for update in updates), updates
            page = {update["update_id"]: update["message"]["text"] for update in updates}
            waiting = [each for each in self.offered.items() if each[0] > self.confirmed]
            assert list(page.items())[:len(waiting)] == waiting and all(each > self.confirmed for each in page)
            self.repeats += len(waiting)
            self.offered |= page
            if page:
                self.confirmed = chance.choice(list(page)[len(page) // 2:])

    def expect_all_of(self, writer):
        shown = [int(text) for text in self.offered.values()]
        assert [number for number, count in collections.Counter(shown).items() if count > 1] == []
        assert [number for number in shown if number not in writer.doubtful] == writer.accepted
        assert shown == sorted(shown)


@pytest.mark.timeout(3600)
def test_no_accepted_message_is_lost_or_shown_twice(roost, port):
    chance, is_over = random.Random(None if build.IS_LONG else 1), threading.Event()
    with Stage(roost, port, 3 if build.IS_LONG else 1) as stage, concurrent.futures.ThreadPoolExecutor(4) as pool:
        bots = {name: Bot(stage.gateway(name).start(), is_over) for name in ("left", "right")}
        left, right = bots.values()
        chats = [bot.gateway.call("getChat", chat_id=name)["id"] for bot, name in ((left, "@right"), (right, "@left"))]
        work = [
            pool.submit(left.write, right, chats[0]), pool.submit(right.write, left, chats[1]),
            pool.submit(left.read, right, chance), pool.submit(right.read, left, chance)]

        def reach(count):
            """Only a pause in the progress counts as a hang."""
            def shown():
                for each in work:
                    if each.done():
                        each.result()
                return 2 * MESSAGES if all(each.done() for each in work) else min(
                    len(left.offered) + len(right.offered), 2 * MESSAGES - 1)

            while (before := shown()) < count:
                wait_for(f"more than {before} messages", lambda before=before: shown() > before, pause=0.01)

        try:
            for number, victim in enumerate(VICTIMS, 1):
                reach(number * 2 * MESSAGES // (len(VICTIMS) + 2))
                if victim == "node":
                    chance.choice(stage.nodes).kill()
                    stage.revive()
                else:
                    bots[victim].gateway.restart()
            reach(2 * MESSAGES)
        finally:
            is_over.set()
        for reader, writer in (left, right), (right, left):
            reader.expect_all_of(writer)
            print(f"{len(writer.accepted)} accepted, {len(writer.doubtful)} without an answer, {len(reader.offered)} "
                  f"shown, {reader.repeats} offered again")
