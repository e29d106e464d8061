"""The targets of Package.swift, and the tests in them."""

import dataclasses
import functools
import pathlib
import re
from collections.abc import Iterable, Iterator

from harness import packages
from harness.build import ROOT

from .needs import CONDA

# Each declaration begins a line, with the indentation of the list of targets. Its further lines are indented more.
DECLARATION = re.compile(r'\n {8}(library|program|tests|system|\.target)\(\s*(?:name: )?"([^"]+)"(.*(?:\n {9}.*)*)')


@dataclasses.dataclass(frozen=True)
class Target:
    name: str
    folder: str
    is_test: bool
    mentions: frozenset[str]

    def files_with_tests(self) -> list[pathlib.Path]:
        return sorted(path for path in (ROOT / self.folder).rglob("*.swift") if b"@Test" in path.read_bytes())


@functools.cache
def targets() -> dict[str, Target]:
    """Read from the text, because SwiftPM takes seconds to answer."""
    found = {}
    for kind, folder, rest in DECLARATION.findall((ROOT / "Package.swift").read_text()):
        name, path = folder.split("/")[-1], re.search(r'path: "([^"]+)"', rest)
        usual = f"{'Tests' if kind == 'tests' else 'Sources'}/{folder}"
        found[name] = Target(name, path[1] if path else usual, kind == "tests", frozenset(re.findall(r'"(\w+)"', rest)))
    return found


def test_targets() -> list[str]:
    return [target.name for target in targets().values() if target.is_test]


def depending_on(path: str) -> set[str]:
    """The target that has this file, and all that depend on it."""
    found = {target.name for target in targets().values() if path.startswith(target.folder + "/")}
    while more := {target.name for target in targets().values() if target.mentions & found} - found:
        found |= more
    return found


@functools.cache
def needs_of_traits() -> dict[str, set[str]]:
    """Read from what each trait of `Need` asks and advises."""
    text = (ROOT / "Tests/ClusterTests/Harness/Need.swift").read_text()
    return {
        name: {
            *re.findall(r"apt-install ([\w.+-]+)", body), *(["root"] if "Need.isRoot" in body else []),
            *(CONDA + group for group in packages.PINS["conda"] if group in body.lower())}
        for name, body in re.findall(r"static var (needs\w+): Need \{(.*?)\}", text, re.S)}


def needs_in(text: str) -> list[str]:
    """What the traits in a file of ClusterTests need, in the words of the marker `needs`."""
    found = set()
    for kind, traits in re.findall(r"@(Suite|Test)\((.*?)\b(?:struct|class|enum|func)\b", text, re.S):
        own = {package or name for name, package in re.findall(r'\.needs\("(.+?)"(?:, from: "(.+?)")?\)', traits)}
        own.update(*(needs_of_traits()[name] for name in re.findall(r"\.(needs\w+)", traits)))
        # Without root, Swift skips such a test, and runs the others of its file.
        found |= own if kind == "Suite" else own - {"root"}
    return sorted(found)


def possible_names(target: str, files: Iterable[pathlib.Path]) -> Iterator[str]:
    """The names that Swift Testing may give to the tests in these files. With them, a filter needs no build to know
    which targets it concerns."""
    for path in files:
        text = path.read_text()
        types = re.findall(r"^(?:@.* |\) )?(?:final )?(?:struct|class|enum|actor|extension) (\w+)", text, re.M)
        nested = re.findall(r"^ +(?:@.* |\) )?(?:final )?(?:struct|class) (\w+)", text, re.M)
        suites = [f"{outer}/{inner}" for outer in types for inner in ["", *(f"{name}/" for name in nested)]] or [""]
        for function, parameters in re.findall(r"@Test\b.*?\bfunc\s+(`[^`]+`|\w+)([^)]*)", text, re.S):
            labels = "".join(f"{label}:" for label in re.findall(r"[(,]\s*(\w+)(?: \w+)?:", parameters))
            yield from (f"{target}.{suite}{function}({labels})/{path.name}" for suite in suites)
