"""What commands print and return, at a running node."""

import json
import re
import signal
from collections.abc import Iterator
from typing import Any

from harness import nodes
from released.requesting import data_of

from .build import PASSWORD, Build


class Outputs:
    """Creates the cluster. Alice writes to Bob and makes a group, and Dave has a message that waits."""

    def __init__(self, build: Build, node: nodes.Node) -> None:
        self.build, self.node = build, node
        self.ring = build.output("init", "--json", "--slots", 256, "--data", data_of(node))
        for user in "bob", "dave", "alice":
            login = ["--user", user, "--register", "--node", node.url]
            build.output("send", user, "hello", *login, ROOST_PASSWORD=PASSWORD)
        (build.scratch / "note.txt").write_text("note")
        # Each chat sends all before it ends.
        number = re.search(r"(#[0-9]+) .*first", self.chat("/to @bob", "first"))[1]
        self.chat(f"/edit {number} edited", f"/react {number} 👍", f"/reply {number} second")
        build.output("send", "bob", "--file", "note.txt", "--user", "alice")
        self.group = re.search(r"~\w+", self.chat("/group hens", "/groups", "/to @dave", "hello"))[0]

    def chat(self, *lines: str) -> str:
        return self.build.output("chat", "alice", given="".join(f"{line}\n" for line in lines))

    def chat_commands(self) -> Iterator[str]:
        topics = re.findall(r"^\* (/help [a-z]+) ", self.chat("/help"), re.MULTILINE)
        yield from re.findall(r"^\* (/[a-z-]+)", self.chat("/help", *topics), re.MULTILINE)

    def json_keys(self) -> Iterator[str]:
        data = ["--data", data_of(self.node)]
        log = [data_of(self.node), "--data-key", "data.key"]
        yield from (f"roost init: {key}" for key in keys(json.loads(self.ring), ""))
        for command, *arguments in [
            ["status", *data], ["ring", *data], ["user show", "dave", *data], ["queue show", "dave", *data],
            ["group show", self.group, *data], ["upgrade status", *data], ["rebalance", "--once", *data],
            ["rebalance limit", "50M", *data], ["node safe-to-stop", "n0", *data], ["key new", "a.key"],
            ["key add", "a.key"], ["key show", "a.key"], ["user enable", "dave", *data], ["log inspect", *log],
            ["log inspect", *log, "--between", "alice", "dave"],
            ["listen", "--user", "bob", "--count", 3, "--save", "inbox"],
            ["config check", "/dev/null"], ["sign-up", *data], ["invite", *data], ["invite list", *data],
            ["user list", *data], ["user reset-password", "dave", *data], ["audit", *data], ["certificate", *data],
            ["backup", "backups", "--pace", 100, *data], ["backup verify", "backups"], ["backup list", "backups"],
            ["read-token", *data], ["dashboard", *data], ["node undrain", "n0", *data],
        ]:
            text = self.build.run(*command.split(), *arguments, "--json").stdout.strip()
            while text:
                value, end = json.JSONDecoder().raw_decode(text)
                yield from (f"roost {command}: {key}" for key in keys(value, ""))
                text = text[end:].lstrip()

    def exit_codes(self) -> Iterator[str]:
        """Stops the node."""
        run, data = self.build.run, data_of(self.node)
        send = ["send", "--user", "alice"]
        yield f"roost send, sent: {run(*send, 'bob', 'hello').returncode}"
        yield f"roost send, unknown recipient: {run(*send, 'nobody', 'hello').returncode}"
        yield f"roost send, wrong usage: {run('send').returncode}"
        yield f"roost node, wrong usage: {run('node', '--no-such-flag').returncode}"
        yield f"roost config check, mistake: {run('config', 'check', '--loops', 'many').returncode}"
        yield f"roost node safe-to-stop, not safe: {run('node', 'safe-to-stop', 'n0', '--data', data).returncode}"
        yield f"roost restore, has data: {run('restore', 'backups', '--data', data).returncode}"
        process = self.node.process
        self.node.kill(signal.SIGTERM)
        yield f"roost node, stopped: {process.returncode}"
        yield f"roost send, not sent in time: {run(*send, 'bob', 'hello', '--timeout', 1).returncode}"
        yield f"roost status --check, no answer: {run('status', '--check', '--data', data).returncode}"
        addresses = ["--listen", f"127.0.0.1:{self.build.port}", "--peer-listen", f"127.0.0.1:{self.build.port + 1}"]
        yield f"roost node, no data key: {run('node', '--name', 'n0', '--data', data, *addresses).returncode}"


def keys(value: Any, path: str) -> Iterator[str]:
    """The path and the type of each value in JSON."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield from keys(member, f"{path}.{key}")
    elif isinstance(value, list):
        yield f"{path} array"
        for member in value:
            yield from keys(member, f"{path}[]")
    else:
        names = {str: "string", bool: "boolean", int: "number", float: "number", type(None): "null"}
        yield f"{path} {names[type(value)]}"
