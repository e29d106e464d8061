"""The public declarations of RoostClient, from its built module."""

import json
import re
from collections.abc import Iterator

from harness.symbols import MODULE, extract

from .build import Build


def graphs(build: Build) -> list[dict]:
    folder = build.scratch / "symbols"
    folder.mkdir()
    extract(build.directory, folder, "-skip-inherited-docs")
    return [json.loads(path.read_text("utf-8")) for path in folder.glob("*.json")]


def signature(symbol: dict) -> str:
    """The declaration, without the names that only the body of a function sees."""
    parts = ("\0" if part["kind"] == "internalParam" else part["spelling"] for part in symbol["declarationFragments"])
    return " ".join(re.sub(r"(?<=\w) \0", "", "".join(parts)).replace("\0", "_").split())


def entries(build: Build) -> Iterator[str]:
    for graph in graphs(build):
        names = {symbol["identifier"]["precise"]: ".".join(symbol["pathComponents"]) for symbol in graph["symbols"]}
        for symbol in graph["symbols"]:
            yield f"{'.'.join(symbol['pathComponents'])}: {signature(symbol)}"
        for relation in graph["relationships"]:
            if relation["kind"] == "conformsTo" and relation["source"] in names:
                # The module is left out, and so are the protocols that only some compilers add.
                protocol = (names.get(relation["target"]) or relation["targetFallback"]).split(".")[-1]
                if protocol not in ("Copyable", "Escapable", "SendableMetatype", "BitwiseCopyable"):
                    yield f"{names[relation['source']]}: conforms to {protocol}"
    yield from re.findall(r"@_exported import \w+", build.source(f"{MODULE}/**/*.swift"))
