"""The routes and the metrics of a running node."""

import re
from collections.abc import Iterator

from harness import nodes
from harness.waiting import wait_for
from released.requesting import admin_request, request

METHODS = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"]
NO_ROUTE = b'"NOT_FOUND"'


def routes(node: nodes.Node, paths: set[str]) -> Iterator[str]:
    """Tries each path with each method. No request changes anything: it lacks a user's token and a valid body."""
    for path in sorted({re.sub(r":\w+", "*", path) for path in paths} | {"/"}):
        for port in "client", "admin":
            answers = {}
            for method in METHODS:
                target = path.replace("*", "1")
                answers[method] = (
                    request(node.url, method, target) if port == "client" else admin_request(node, method, target))
            found = {method for method, (status, body) in answers.items() if status != 405 and NO_ROUTE not in body}
            # The answer to HEAD has no body that could tell a missing route from a missing thing.
            if answers["HEAD"][0] == 404 and "GET" not in found:
                found.discard("HEAD")
            yield from (f"{port} {path} {method}" for method in found)


def metrics(node: nodes.Node) -> Iterator[str]:
    """The type and the labels of each metric that the node shows."""
    # The gauges of the whole cluster follow the backup of outputs.py within a few seconds.
    wait_for("the age of the backup", lambda: b"\nroost_backup_age" in admin_request(node, "GET", "/metrics")[1], 0.2)
    text = admin_request(node, "GET", "/metrics")[1].decode()
    for name, kind in re.findall(r"^# TYPE (\w+) (\w+)", text, re.MULTILINE):
        yield from (name, f"{name} is a {kind}")
    for name, labels in re.findall(r"^(\w+)\{(.*)\}", text, re.MULTILINE):
        for label in re.findall(r'(\w+)="', labels):
            yield f"{name} has the label {label}"
