"""HTTP requests of tests."""

import dataclasses
import email.message
import json
import ssl
import urllib.error
import urllib.request
from collections.abc import Mapping
from typing import Any

from .waiting import PATIENCE


class Refusal(OSError):
    def __init__(self, status: int, body: bytes) -> None:
        super().__init__(f"status {status}: {body[:2000]!r}")
        self.status = status


@dataclasses.dataclass(frozen=True)
class Answer:
    status: int
    headers: email.message.Message
    body: bytes

    @property
    def text(self) -> str:
        return self.body.decode()

    def json(self) -> Any:
        """None for an empty body."""
        return json.loads(self.body) if self.body else None

    def ok(self) -> "Answer":
        if not 200 <= self.status < 300:
            raise Refusal(self.status, self.body)
        return self


def request(
    method: str, url: str, body: object = None, *, token: str | None = None, headers: Mapping[str, str] | None = None,
    context: ssl.SSLContext | None = None, timeout: float = PATIENCE,
) -> Answer:
    """A body other than bytes is sent as JSON. Any status is an answer; a failed connection raises OSError."""
    fields = {"Authorization": f"Bearer {token}"} if token else {}
    if body is not None and not isinstance(body, bytes):
        body, fields["Content-Type"] = json.dumps(body).encode(), "application/json"
    asked = urllib.request.Request(url, body, {**fields, **(headers or {})}, method=method)
    try:
        answer = urllib.request.urlopen(asked, timeout=timeout, context=context)
    except urllib.error.HTTPError as refusal:
        answer = refusal
    with answer:
        return Answer(answer.status, answer.headers, answer.read())
