"""Reads the OpenAPI files, and lets schemathesis compare a running server with one of them."""

import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from . import build, packages

FOLDER = build.ROOT / "Sources/Server/Shells/COpenAPI"
METHODS = {"get", "head", "post", "put", "patch", "delete", "options"}
CHECKS = [
    "not_a_server_error", "status_code_conformance", "content_type_conformance", "response_headers_conformance",
    "response_schema_conformance", "ignored_auth"]


def read(name: str) -> Any:
    return json.loads((FOLDER / f"{name}.json").read_text())


def operations(file: Any) -> dict[tuple[str, str], Any]:
    """The operations by path and method. A parameter in a path is `*`."""
    return {
        (re.sub(r"\{\w+\}", "*", path), method.upper()): item[method]
        for path, item in file["paths"].items() for method in item.keys() & METHODS}


def objects(value: Any) -> Iterator[dict[str, Any]]:
    """All objects in a JSON value, from the inside out."""
    for inner in value.values() if isinstance(value, dict) else value if isinstance(value, list) else []:
        yield from objects(inner)
    if isinstance(value, dict):
        yield value


def prepared(file: Any, known: Mapping[str, Sequence[object]]) -> Any:
    """A copy that allows no field without a description, and offers the known values."""
    def offering(name: str, schema: object) -> object:
        return {"anyOf": [{"enum": list(known[name])}, schema]} if name in known else schema

    copy = json.loads(json.dumps(file))
    for each in list(objects(copy)):
        if each.get("type") == "object" and "properties" in each:
            each.setdefault("additionalProperties", False)
            each["properties"] = {name: offering(name, schema) for name, schema in each["properties"].items()}
        if "in" in each and "schema" in each:
            each["schema"] = offering(each["name"], each["schema"])
    return copy


def fuzz(
    file: Any, url: str, token: str | None = None, *, known: Mapping[str, Sequence[object]] | None = None,
    addresses: Mapping[str, str] | None = None, only: Sequence[str] = (), without: Sequence[str] = (),
    examples: int = 20,
) -> dict[str, set[int]]:
    """Fails for a server error, and for an answer outside the file. Returns the statuses by `operationId`.

    `known` has values of parameters and fields that exist at the server, so that requests get past its first checks.
    `addresses` must name each field of a body to which the server would connect: no made-up value is sent there.
    `only` and `without` choose operations by their ids."""
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / "file.json").write_text(json.dumps(prepared(file, known or {})))
        (folder / "addresses.json").write_text(json.dumps(addresses or {}))
        command = [
            sys.executable, "-m", "schemathesis.cli", "run", "file.json", "--url", url, "--checks", ",".join(CHECKS),
            "--phases", "coverage,fuzzing", "--max-examples", str(examples), "--max-redirects", "0", "--no-shrink",
            "--suppress-health-check", "all", "--request-timeout", "120", "--warnings", "off", "--no-color",
            *(["--header", f"Authorization: Bearer {token}"] if token else []),
            *(f"--include-operation-id={each}" for each in only),
            *(f"--exclude-operation-id={each}" for each in without)]
        variables = {
            "PYTHONPATH": str(packages.install("schemathesis")),
            "SCHEMATHESIS_HOOKS": str(pathlib.Path(__file__).with_name("openapi_hooks.py"))}
        result = subprocess.run(command, cwd=folder, env=os.environ | variables, capture_output=True, text=True)
        assert result.returncode == 0, result.stdout + result.stderr
        statuses: dict[str, set[int]] = {}
        for line in (folder / "statuses").read_text().splitlines():
            operation, status = line.split()
            statuses.setdefault(operation, set()).add(int(status))
        return statuses
