"""Turns the output of `roost --experimental-dump-help` into roost(1). The argument is the version.

swift-argument-parser has a plugin for this, but it builds the program again, and cannot take a finished one.
"""

import json
import sys
from collections.abc import Iterator
from typing import Any

FILES = {
    "/etc/roost/roost.yaml": "The settings of roost.service. Its keys are the flags of roost node.",
    "/etc/roost/backup.env": "TARGET and OPTIONS for roost-backup.timer and roost-follow.service.",
    "/etc/roost/bot-NAME.env": "ROOST_PASSWORD and OPTIONS for roost-bot@NAME.service.",
    "/usr/share/roost/monitoring": "Alert rules for Prometheus, and a dashboard for Grafana.",
    "/var/lib/roost": "The node's data.",
    "/usr/share/roost": "Example settings, files for HAProxy and nginx, and a hook for certbot.",
    "/usr/share/doc/roost/manual": "The manual for operators.",
}


def escaped(text: str) -> str:
    text = text.replace("\\", r"\e").replace("-", r"\-").replace("`", r"\(ga").replace("'", r"\(aq")
    text = "".join(letter if letter.isascii() else rf"\[u{ord(letter):04X}]" for letter in text)
    return "\n".join(rf"\&{line}" if line.startswith(".") else line for line in text.splitlines())


def spelling(argument: dict[str, Any]) -> str:
    names = ", ".join(("--" if name["kind"] == "long" else "-") + name["name"] for name in argument.get("names", []))
    value = "" if argument["kind"] == "flag" else argument["valueName"].upper()
    return f"{names} {value}".strip() + ("..." if argument["isRepeating"] else "")


def paragraphs(text: str) -> Iterator[str]:
    for paragraph in filter(None, text.split("\n\n")):
        yield from (".PP", escaped(paragraph))


def sections(parent: dict[str, Any]) -> Iterator[str]:
    for command in parent.get("subcommands", []):
        if not command["shouldDisplay"]:
            continue
        arguments = [each for each in command.get("arguments", [])
                     if each["shouldDisplay"] and each["valueName"] not in ("help", "version")]
        operands = [f"[{spelling(each)}]" if each["isOptional"] else spelling(each)
                    for each in arguments if each["kind"] == "positional"]
        yield ".SS " + escaped(" ".join([*command["superCommands"], command["commandName"], *operands]))
        yield escaped(command.get("abstract", ""))
        yield from paragraphs(command.get("discussion", ""))
        for argument in arguments:
            default = argument["kind"] != "flag" and argument.get("defaultValue")
            meaning = argument.get("abstract", "") + (f" (default: {default})" if default else "")
            yield from (".TP", ".B " + escaped(spelling(argument)), escaped(meaning))
        yield from sections(command)


def page(program: dict[str, Any], version: str) -> Iterator[str]:
    yield from (f'.TH ROOST 1 "" "Roost {version}"', ".nh", ".ad l")
    yield from (".SH NAME", r"roost \- chat server with end-to-end encryption")
    yield from (".SH SYNOPSIS", ".B roost", "COMMAND [OPTION...]")
    yield from (".SH DESCRIPTION", escaped(program["abstract"]), *paragraphs(program["discussion"]))
    yield from (".SH COMMANDS", *sections(program), ".SH FILES")
    for path, meaning in FILES.items():
        yield from (".TP", f".I {path}", escaped(meaning))


if __name__ == "__main__":
    print(*page(json.load(sys.stdin)["command"], sys.argv[1]), sep="\n")
