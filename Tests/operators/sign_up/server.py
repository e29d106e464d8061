"""Requests and commands for the nodes of a test."""

import concurrent.futures
import json
import subprocess

from harness import http_client
from harness.waiting import PATIENCE, wait_for

PASSWORD = "correct horse"


def request(url, body, token, method):
    """Returns the answer's JSON, or the code of its error."""
    answer = http_client.request(method or ("GET" if body is None else "POST"), url, body, token=token)
    return json.loads(answer.body or "{}") if answer.status < 300 else answer.json()["error"]["code"]


def patiently(*arguments):
    """Repeats a request after a 503, as clients do."""
    def attempt():
        answer = request(*arguments)
        return answer not in ("UNAVAILABLE", "OVERLOADED") and [answer]
    return wait_for(f"an answer from {arguments[0]}", attempt, pause=0.3)[0]


def ask(node, path, body=None, token=None, method=None):
    return patiently(f"{node.url}/v1/{path}", body, token, method)


def admin(node, path, body=None):
    data = node.folder / "data"
    address = json.loads((data / "ports.json").read_text())["admin"]
    return patiently(f"http://{address}/admin/v1/{path}", body, (data / "admin-token").read_text().strip(), None)


def roost(node, *arguments, fails=False):
    done = subprocess.run(
        [node.command[0], *arguments, "--data", node.folder / "data"], capture_output=True, encoding="utf-8",
        check=False, timeout=PATIENCE)
    assert (done.returncode != 0) == fails, done
    return done.stdout + done.stderr


def sign_up(node, name, code=None, **more):
    return ask(node, "users", {"name": name, "password": PASSWORD, "invitation": code, **more})


def log_in(node, name, password=PASSWORD):
    return ask(node, "sessions", {"name": name, "password": password})


def add_user(node, name, **more):
    """Creates an account as an operator, and returns a token."""
    return admin(node, "users", {"name": name, "password": PASSWORD, "session": True, **more})["token"]


def at_once(nodes, count, work):
    with concurrent.futures.ThreadPoolExecutor(count) as pool:
        return list(pool.map(lambda number: work(nodes[number % len(nodes)], number), range(count)))


def restart(nodes, *options, clock=()):
    """Kills the nodes, and starts them with more options for this one time."""
    for node in nodes:
        node.kill()
    for node in nodes:
        usual, node.command = node.command, [*clock, *node.command, *options]
        node.start()
        node.command = usual
    for node in nodes:
        node.wait_until_ready()


def same(found, expected):
    assert found == expected, f"found {found!r}, expected {expected!r}"
