"""A cluster as its operators reach it: by commands, by the admin port, and in the dashboard."""

import contextlib
import http.client
import json
import signal

from harness.operating import run

from .world import PATIENCE, World, nodes, until

# A machine with little free space must not change the first sentence.
SMALL = ["--loops", "1", "--free-bytes-min", "1M", "--media-free-percent", "0"]


def ask(port, path, token="", body=None, headers=None):
    """Returns the status and the text of the answer."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)) as connection:
        fields = {"Authorization": f"Bearer {token}", "Content-Type": "application/json", **(headers or {})}
        connection.request(*(("GET", path, None) if body is None else ("POST", path, json.dumps(body))), fields)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()


@contextlib.contextmanager
def frozen(*chosen):
    for node in chosen:
        node.freeze()
    try:
        yield
    finally:
        for node in chosen:
            node.process.send_signal(signal.SIGCONT)


class Office(World):
    def page_of(self, node):
        return f"{node}/"

    def roost(self, *words, node=None):
        data = (node or self.nodes[0]).folder / "data"
        return run(self.options.roost, *words, "--data", data).strip()

    def link(self, *words, node=None):
        return json.loads(self.roost("dashboard", "--json", *words, node=node))["link"]

    def open(self, link, **options):
        tab = self.visit("operator", url="about:blank", **options)
        if self.options.from_disk:
            tab.context.route("**/dashboard/web/**", lambda route: route.fulfill(
                path=nodes.ROOT / "Sources/Web" / route.request.url.split("/dashboard/web/")[1]))
        tab.page.goto(link)
        return tab

    def spare_node(self, *options):
        """Starts a node that waits to be added."""
        port = self.options.port
        node = nodes.Node(self.options.roost, self.folder, len(self.nodes), port, f"127.0.0.1:{port + 1}", options)
        node.start()
        self.callback(node.kill)
        until("the new node is known", lambda: f'"{node.folder.name}"' in self.roost("status", "--json"))
        return node
