"""What an operator does: commands, and requests to the admin port."""

import subprocess
import urllib.parse
from typing import Any

from .http_client import request
from .nodes import Node
from .waiting import PATIENCE


def finish(*words: object, code: int | None = 0, **options: Any) -> subprocess.CompletedProcess[str]:
    """Runs a program that must end with this code, or with any for None. Options go to `subprocess.run`."""
    defaults = {"input": "", "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "timeout": PATIENCE}
    result = subprocess.run(list(map(str, words)), encoding="utf-8", **(defaults | options))
    output = f"{result.stdout or ''}{result.stderr or ''}"
    assert code in (None, result.returncode), f"{result.args} ended with {result.returncode}:\n{output}"
    return result


def run(*words: object, code: int = 0, **options: Any) -> str:
    """The output of `finish`; after an expected failure, with the errors."""
    result = finish(*words, code=code, **options)
    return result.stdout + (result.stderr if code and result.stderr else "")


def admin_port(node: Node) -> int:
    return urllib.parse.urlsplit(node.url).port + 2


def admin_token(node: Node) -> str:
    return (node.folder / "data/admin-token").read_text().strip()


def fetch(url: str, token: str, body: object = None) -> str:
    """The answer to a GET, or to a POST of the body as JSON. A refusal raises Refusal."""
    return request("GET" if body is None else "POST", url, body, token=token).ok().text


def admin_request(node: Node, path: str, body: object = None) -> str:
    return fetch(f"http://127.0.0.1:{admin_port(node)}{path}", admin_token(node), body)
