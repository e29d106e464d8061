"""Counts what a speaker's first message to an encrypted group costs its members, the speaker and a node that joins.

The speaker is `roost send`. One member reads with `roost chat`, and two with the Python reference: one at once, and one
after the join. All others stay away. The group has 60 members, or 1,024 with --long.

The variable TESTED_CLIENT names another release of roost for both clients, and TESTED_READER one for the chat.
"""

import concurrent.futures
import contextlib
import os
import pathlib
import re
import subprocess
import urllib.parse

from harness import nodes, packages
from harness.build import IS_LONG
from harness.http_client import request
from harness.people import Chat
from harness.tap import Tap
from harness.waiting import PATIENCE, wait_for

packages.modules("crypto")
from .device import PASSWORD, Device  # noqa: E402

OPTIONS = ["--loops", "1", "--accounts-per-minute", "0"]
MEMBER_BYTES_MAX = 4000
TEXT = "good morning, everybody"


class Relay(Tap):
    def requests(self):
        """The requests of each connection but the WebSocket."""
        found = [re.findall(rb"((?:GET|POST|PUT) /\S+) HTTP/1.1\r\n", sent) for sent, _ in self.connections]
        return [lines for lines in found if lines != [b"GET /v1/connect"]]

    def received(self, on_socket):
        return sum(len(got) for sent, got in self.connections if sent.startswith(b"GET /v1/connect") == on_socket)


def metric(node, name):
    token = (node.folder / "data/admin-token").read_text().strip()
    url = f"http://127.0.0.1:{urllib.parse.urlsplit(node.url).port + 2}/metrics"
    values = re.findall(rf"^{name}(?:\{{.*\}})? (\S+)$", request("GET", url, token=token).ok().text, re.MULTILINE)
    assert values, f"the node has no metric {name}"
    return sum(map(float, values))


class Figures:
    """Prints all figures before one of them fails the run."""

    def __init__(self):
        self.excess = []

    def note(self, what, value, limit=None):
        print(f"{what}: {value:,.0f}" + ("" if limit is None else f" (limit {limit:,.0f})"), flush=True)
        if limit is not None and value > limit:
            self.excess.append(what)


def member(node, name):
    device = Device(node, name)
    device.begin_chain()
    return device


def speak(stack, cluster, figures):
    """Makes the group and sends the message. Returns a member who has not connected yet."""
    node, folder = cluster.nodes[0], pathlib.Path(cluster.folder)
    of_speaker, of_chat, of_reference = (stack.enter_context(contextlib.closing(Relay(node))) for _ in range(3))
    client = os.environ.get("TESTED_CLIENT") or cluster.binary

    def send(*words):
        environment = {**os.environ, "XDG_STATE_HOME": str(folder / "speaker"), "ROOST_PASSWORD": PASSWORD}
        options = ["--user", "speaker", "--node", of_speaker.url, "--timeout", str(PATIENCE)]
        subprocess.run([client, "send", *words, *options], env=environment, stdin=subprocess.DEVNULL, check=True)

    size = 1024 if IS_LONG else 60
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        away = list(pool.map(lambda number: member(node, f"member-{number:04}"), range(size - 3)))
    admin = member(of_reference, "admin")
    stack.callback(admin.close)
    send("speaker", "a note", "--register")
    with Chat(os.environ.get("TESTED_READER") or client, folder, "reader", of_chat) as chat:
        wait_for("the reader has an account", lambda: admin.ask("GET", "/v1/users/reader", tolerated="UNKNOWN_USER"))
        wait_for("the reader has keys", lambda: admin.prekeys("reader"))
        group = admin.ask("POST", "/v1/groups", {"name": "hens", "members": []})["group"]
        names = [each.user for each in away]
        for start in range(0, len(names), 32):
            admin.add(group, *names[start:start + 32])
        admin.add(group, "reader", "speaker")
        admin.catch_up(group)
        chat.prints("speaker")
        of_speaker.connections.clear()
        before = of_chat.received(True), of_chat.received(False), of_reference.received(True)
        send(group, TEXT)
        chat.prints(TEXT)
        admin.hears(TEXT)
        admin.close()
        assert not re.search("lost|missing|could not", chat.output.read_text()), chat.output.read_text()
    figures.note("members", size)
    frames, answers = of_chat.received(True) - before[0], of_chat.received(False) - before[1]
    figures.note("bytes for roost chat", frames + answers, MEMBER_BYTES_MAX)
    figures.note("of these, HTTP answers with the speaker's chain", answers)
    # A busy machine adds a blank after each pause of a second, so this figure has no fixed limit.
    figures.note("bytes of frames in JSON", of_reference.received(True) - before[2])
    requests = of_speaker.requests()
    for_keys = [lines for lines in requests if re.search(rb"/v1/keys|/member-\d+/keys", b" ".join(lines))]
    figures.note("HTTP requests of the speaker", sum(map(len, requests)), 10)
    figures.note("of these, for the members' keys", sum(map(len, for_keys)))
    figures.note("connections for the members' keys", len(for_keys), 1)
    return away[-1]


def join(port, cluster, figures, late):
    old = cluster.nodes[0]
    figures.note("longest pause before the join, ms of CPU", 1000 * metric(old, "roost_loop_pause_max_seconds"))
    new = nodes.Node(cluster.binary, cluster.folder, 1, port, f"127.0.0.1:{port + 1}", OPTIONS)
    cluster.nodes.append(new)
    new.start()
    new.wait_until_ready("/livez")

    def operate(*words):
        command = [cluster.binary, *words, "--data", old.folder / "data"]
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)

    wait_for("the new node waits", lambda: "n1" in operate("status").stdout)
    old_log = metric(old, "roost_log_bytes")
    added = operate("add", "n1", "--yes")
    assert added.returncode == 0, added.stdout + added.stderr
    waiting = "roost_mailbox_pending_messages"
    wait_for("both nodes have all messages", lambda: metric(new, waiting) == metric(old, waiting), pause=0.2)
    figures.note("log bytes of the old node", old_log)
    figures.note("log bytes of the new node", metric(new, "roost_log_bytes"), 2 * old_log)
    for name, node in ("old", old), ("new", new):
        figures.note(f"longest pause, {name} node, ms of CPU", 1000 * metric(node, "roost_loop_pause_max_seconds"))
    new.wait_until_ready()
    late.url = new.url
    late.hears(TEXT)


def compare_with_single_requests(node):
    """`POST /v1/keys` shows what single requests show, and no more."""
    asker = Device(node, "keyless")

    def codes(users):
        return [each["error"]["code"] for each in asker.ask("POST", "/v1/keys", {"users": users})["keys"]]

    singles = [asker.ask("GET", f"/v1/users/admin/keys?from={start}") for start in (0, 1)]
    assert asker.ask("POST", "/v1/keys", {"users": ["admin"] * 2, "from": [0, 1]})["keys"] == singles
    assert codes(["keyless", "nobody"]) == ["NO_KEYS", "UNKNOWN_USER"]
    for bad in {"users": []}, {"users": ["a"] * 513}, {"users": ["a"], "from": []}, {"users": ["a"], "from": [-1]}:
        assert not asker.ask("POST", "/v1/keys", bad, tolerated="BAD_REQUEST")
    assert not asker.ask("POST", "/v1/keys", {"users": ["No Name"]}, tolerated="BAD_USER_NAME")
    wait_for("unknown names use up the lookups", lambda: "RATE_LIMITED" in codes(["nobody"] * 256))
    asker.headers = {}
    assert not asker.ask("POST", "/v1/keys", {"users": ["admin"]}, tolerated="UNAUTHENTICATED")


def test_the_first_message_stays_within_its_limits(roost, port):
    figures = Figures()
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(nodes.Cluster(roost, 1, port, OPTIONS, slots=4096 if IS_LONG else 64))
        late = speak(stack, cluster, figures)
        stack.callback(late.close)
        compare_with_single_requests(cluster.nodes[0])
        join(port, cluster, figures, late)
    assert not figures.excess, "above the limit: " + "; ".join(figures.excess)
