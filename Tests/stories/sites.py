"""The real nodes of one region."""

import functools
import json
import re
import signal
import tempfile

from harness import nodes
from harness.follower import Follower
from harness.operating import admin_request, finish
from operators.restoring.case import OPTIONS
from released.requesting import data_of

SETTINGS = [*OPTIONS, "--no-web", "--logins-per-minute", "0"]


@functools.cache
def knows(program, *words):
    """Whether the help of a command lists the last word, as a subcommand or an option."""
    return bool(re.search(rf"^ +{words[-1]}\b", finish(program, *words[:-1], "--help").stdout, re.MULTILINE))


def trust_in_clock(program):
    """The options with which a node believes at once that weeks have passed. Release 0.7 needs none."""
    flag = "--clock-jump-wait-seconds"
    return [flag, "0"] if knows(program, "node", flag) else []


class Site:
    def __init__(self, world, port):
        self.world, self.port = world, port
        self.nodes, self.old_nodes = [], []
        self.arguments = {}
        self.backups = None
        self.follower, self.follower_log = None, world.folder / f"follower-{port}.log"
        self.follower_log.touch()
        world.callback(self.stop_following)

    @property
    def node(self):
        """People and operators use this one. It stays when the cluster shrinks."""
        return self.nodes[0]

    def create(self, *options):
        self.backups = tempfile.mkdtemp(dir=self.world.folder)
        self.replace_nodes(*options)
        self.operate("init", "--expect", 1, "--slots", 8)
        self.node.wait_until_ready()

    def replace_nodes(self, *options):
        """Leaves one node with an empty disk."""
        self.stop()
        self.nodes, self.old_nodes = [], self.nodes[1:]
        self.add_node(*options)

    def add_node(self, *options):
        folder, seed = tempfile.mkdtemp(dir=self.world.folder), f"127.0.0.1:{self.port + 1}"
        settings = [*SETTINGS, "--cluster-key", str(self.world.key)]
        if self.world.sign_on:
            # The provider sends people back to the page.
            settings.remove("--no-web")
            settings += [*self.world.sign_on.settings, "--public-url", f"http://127.0.0.1:{self.port}"]
        if self.world.app:
            settings += self.world.app.settings
        # Further nodes take the ports between those of the first three.
        port = self.port if len(self.nodes) < 3 else self.port - 25
        node = nodes.Node(self.world.roost, folder, len(self.nodes), port, seed, settings)
        self.arguments[node] = node.command[1:]
        self.world.callback(node.kill)
        self.nodes.append(node)
        self.start(node, *options)

    def start(self, node, *options):
        """With today's clock and release."""
        program = self.world.release
        node.command = [*self.world.clock_words, program, *self.arguments[node], *options, *trust_in_clock(program)]
        node.start()
        node.wait_until_ready("/livez")

    def stop(self):
        self.stop_following()
        for node in self.nodes:
            node.kill()

    def restart(self):
        for node in self.nodes:
            node.kill(signal.SIGTERM)
            self.start(node)
            node.wait_until_ready("/readyz?caught-up")

    def command(self, *words):
        return list(map(str, [*self.world.clock_words, self.world.release, *words, "--data", data_of(self.node)]))

    def attempt(self, *words, code=None):
        return finish(*self.command(*words), code=code)

    def operate(self, *words):
        """All that a command prints. It must succeed."""
        result = self.attempt(*words, code=0)
        return result.stdout + result.stderr

    def back_up(self):
        def attempt():
            result = self.attempt("backup", self.backups, "--pace", 100)
            assert result.returncode in (0, 75), result.stdout + result.stderr
            return not result.returncode

        self.world.wait_for("the end of the follower's own backup", attempt, 0.5)

    def follow(self):
        with self.follower_log.open("ab") as log:
            self.follower = Follower(self.command("backup", self.backups), log)
        self.wait_until_saved()

    def stop_following(self):
        if self.follower:
            self.follower.stop()
            self.follower = None

    def wait_until_saved(self):
        if self.follower:
            self.follower.wait_until_saved(self.overview, lambda: self.world.now().timestamp(), self.world.patience)

    def overview(self):
        return json.loads(admin_request(self.node, "/admin/v1/overview"))

    def problems(self):
        return {problem["kind"] for problem in self.overview()["problems"]}

    def is_content(self):
        return self.attempt("status", "--check").returncode == 0
