"""The settings that a node reads from the environment and from its file, found by giving it wrong values."""

import json
import re
from collections.abc import Iterable, Iterator

from .build import Build

WRONG = "%" * 300


def companions_of(key: str, port: int) -> dict[str, str]:
    """Some settings are only looked at together with others."""
    loopback = f"http://127.0.0.1:{port + 90}"
    companions = {
        "s3-": {"media-store": "s3://bucket", "s3-endpoint": loopback},
        "apns-url": {"apns-key": "none", "apns-key-id": "A", "apns-team": "A", "apns-topic": "A"},
        "fcm-url": {"fcm-credentials": "none"},
        "webhook-private": {"webhook-url": loopback, "webhook-secrets": "none"}}
    return next((others for start, others in companions.items() if key.startswith(start)), {})


def variable(key: str) -> str:
    return "ROOST_" + key.upper().replace("-", "_")


def complaint(build: Build, settings: dict[str, str], is_file: bool) -> list[str]:
    """The last line of a node that cannot start."""
    if is_file:
        (build.scratch / "settings.json").write_text(json.dumps(settings))
        result = build.run("node", "--config", "settings.json")
    else:
        result = build.run("node", **{variable(key): value for key, value in settings.items()})
    return result.stderr.splitlines()[-1:]


def shows(build: Build, key: str, is_file: bool) -> bool:
    """For the settings whose wrong values stop no node before its directory does."""
    (build.scratch / "settings.json").write_text(json.dumps({key: WRONG} if is_file else {}))
    result = build.run("config", "check", "settings.json", "--json", **({} if is_file else {variable(key): WRONG}))
    return any(row["name"] == key and row["source"] != "default" for row in json.loads(result.stdout)["settings"])


def entries(build: Build, commands: Iterable[str]) -> Iterator[str]:
    """A setting counts if a wrong value changes the node's complaint, or if the check shows it in force."""
    keys = [found[1] for line in commands if (found := re.match(r"roost node \[--([a-z0-9-]+)", line))]
    # No node can start with this directory.
    base = {"data": "/dev/null/data", "listen": f"127.0.0.1:{build.port}", "peer-listen": f"127.0.0.1:{build.port + 1}"}
    for is_file in False, True:
        usual = complaint(build, base, is_file)
        for key in keys:
            companions = companions_of(key, build.port)
            without = complaint(build, base | companions, is_file) if companions else usual
            if complaint(build, base | companions | {key: WRONG}, is_file) != without or shows(build, key, is_file):
                yield f"file {key}" if is_file else f"environment {variable(key)}"
