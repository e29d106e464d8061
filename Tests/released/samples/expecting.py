"""Compares results with recorded ones."""

from collections.abc import Iterator
from typing import Any


def differences(found: Any, recorded: Any, place: str) -> Iterator[str]:
    """Names what is missing or changed. A later release may add fields to an object."""
    if isinstance(found, dict) and isinstance(recorded, dict):
        for key, value in recorded.items():
            yield from differences(found.get(key), value, f"{place} > {key}")
    elif isinstance(found, list) and isinstance(recorded, list) and len(found) == len(recorded):
        for index, value in enumerate(recorded):
            yield from differences(found[index], value, f"{place} > {index}")
    elif found != recorded:
        yield f"{place}:\n  found    {found!r}\n  expected {recorded!r}"


def expect(found: Any, recorded: Any, place: str) -> None:
    problems = list(differences(found, recorded, place))
    assert not problems, "\n".join(problems)
