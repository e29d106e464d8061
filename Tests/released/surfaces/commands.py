"""The commands with their arguments and flags, as the program describes them."""

import json
from collections.abc import Iterator
from typing import Any

from .build import Build


def description(build: Build) -> dict[str, Any]:
    return json.loads(build.output("--experimental-dump-help"))["command"]


def entries(command: dict[str, Any]) -> Iterator[str]:
    """Brackets mark what may be left out, and dots what may be repeated."""
    parents = command.get("superCommands", [])
    path = " ".join([*parents, command["commandName"]])
    for name in [command["commandName"], *command.get("aliases", [])]:
        yield " ".join([*parents, name])
    if default := command.get("defaultSubcommand"):
        yield f"{path} means {path} {default}"
    position = 0
    for argument in command.get("arguments", []):
        if argument["kind"] == "positional":
            position += 1
            forms = [f"ARGUMENT{position}"]
        else:
            value = " VALUE" if argument["kind"] == "option" else ""
            forms = [("--" if name["kind"] == "long" else "-") + name["name"] + value for name in argument["names"]]
        for form in set(forms) - {"-h", "--help", "-help"} - ({"--version"} if parents else set()):
            repeated = form + ("..." if argument["isRepeating"] else "")
            yield f"{path} [{repeated}]" if argument["isOptional"] else f"{path} {repeated}"
    for subcommand in command.get("subcommands", []):
        yield from entries(subcommand)
