"""People who use the hosts while their operator works."""

import concurrent.futures
import contextlib
import os
import re
import shutil
import threading
import types

from harness.people import Chat
from harness.waiting import PATIENCE
from web.app import world

from .sandbox import DOMAIN, run


class Browser:
    """A Chromium that checks certificates, and trusts the test's authority."""

    def __init__(self, authority):
        store = os.path.expanduser("~/.pki/nssdb")
        os.makedirs(store)
        run("certutil", "-d", f"sql:{store}", "-N", "--empty-password")
        run("certutil", "-d", f"sql:{store}", "-A", "-a", "-n", "pebble", "-t", "C,,", input=authority.root)
        self.chromium = world.playwright.sync_playwright().start().chromium.launch(
            executable_path=shutil.which("chromium"), args=["--disable-gpu", "--no-proxy-server"])
        self.count = 0

    def accept(self, output, name):
        """Signs up with the invitation that a command has printed."""
        [link] = re.findall(rf"https://{DOMAIN}/#invite=\S+", output)
        context = self.chromium.new_context(**world.DESKTOP, reduced_motion="reduce", locale="en-GB")
        context.set_default_timeout(PATIENCE * 1000)
        return world.Tab(context, name, link).sign_up()

    def talk_during(self, pair, work):
        """Two tabs write to each other until the work is done, and once after it."""
        def exchange():
            for writer, reader in pair, reversed(pair):
                self.count += 1
                writer.tell(reader, f"Message {self.count}.")

        job = concurrent.futures.ThreadPoolExecutor().submit(work)
        while not job.done():
            exchange()
            concurrent.futures.wait([job], timeout=1)
        job.result()
        exchange()


@contextlib.contextmanager
def repeating(action):
    """Repeats an action in a thread, with a short pause, until the block ends."""
    def repeat():
        action()
        while not ended.wait(0.05):
            action()

    ended = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        job = pool.submit(repeat)
        try:
            yield
        finally:
            ended.set()
        job.result()


class Stream:
    """Numbered messages from one `roost chat` to another, 20 at a time."""

    def __init__(self, options, host):
        def person(name):
            host.run(f"ROOST_PASSWORD='{world.PASSWORD}' roost user add {name}")
            chat = Chat(options.roost, options.folder, name, types.SimpleNamespace(url=f"https://{DOMAIN}"), False)
            chat.prints("connected to")
            return chat

        self.writer, self.reader = person("writer"), person("reader")
        self.reader.enter("/to writer", "Go ahead.")
        self.writer.prints("Go ahead.")
        self.writer.enter("/to reader")
        self.count = 0

    def advance(self):
        self.writer.enter(*(f"<{self.count + offset}>" for offset in range(20)))
        self.count += 20
        self.reader.prints(f"<{self.count - 1}>")

    @contextlib.contextmanager
    def flowing(self):
        before = self.count
        with repeating(self.advance):
            yield
        assert re.findall(r"<(\d+)>", self.reader.output.read_text()) == list(map(str, range(self.count)))
        print(f"  {self.count - before} messages arrived meanwhile, once and in order")
