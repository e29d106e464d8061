"""The linters and type checkers. Tests/lint/exempt.txt lists the scripts that are older than theirs."""

import fnmatch
import os
import pathlib
import re
import sys

import pytest
from checks.running import check
from harness import packages
from harness.build import ROOT

HERE = pathlib.Path(__file__).resolve().parent
EXEMPT = [line for line in (HERE / "exempt.txt").read_text().splitlines() if line and not line.startswith("#")]
# The length of exempt.txt. It may only fall.
EXEMPT_COUNT = 161
GENERATED_FOLDERS = [".git", ".build*", ".run", "__pycache__"]
SUFFIXES = {
    **dict.fromkeys([".js", ".mjs", ".cjs", ".ts", ".mts"], "JavaScript"), ".py": "Python", ".pyi": "Python",
    ".swift": "Swift", ".sh": "Shell"}


def language(path):
    with open(path, "rb") as file:
        line = file.readline(200)
    if re.match(rb"#!.*python", line):
        return "Python"
    return "Shell" if re.match(rb"#!.*\b(ba)?sh$", line) else SUFFIXES.get(path.suffix)


def scripts():
    """Yields the path and the language of each script, whether git knows it or not."""
    for folder, folders, names in os.walk(ROOT):
        folders[:] = [name for name in folders if not any(fnmatch.fnmatch(name, each) for each in GENERATED_FOLDERS)]
        for path in (pathlib.Path(folder, name) for name in names):
            if path.is_file() and (found := language(path)):
                yield str(path.relative_to(ROOT)), found


@pytest.fixture(scope="module")
def known():
    return dict(scripts())


@pytest.fixture
def written_in(known, plan):
    """The files of a language. With --changed none if no such file has changed, and for Swift only those that have."""
    def files(name):
        paths = sorted(path for path in known if known[path] == name and not path.endswith(".pb.swift"))
        changed = plan["changed"]
        if changed is None or any(path.startswith("Tests/lint/") or not is_code_or_page(path) for path in changed):
            return paths
        touched = [path for path in paths if path in changed]
        return touched if name == "Swift" or not touched else paths

    def is_code_or_page(path):
        return path in known or path.endswith(".md")
    return files


def lint(command, paths, **variables):
    # Without paths, a linter would check all files.
    if checked := [path for path in paths if path not in EXEMPT]:
        check(*command, *checked, env={**os.environ, **variables})


def test_the_exemptions_only_shrink(known):
    assert [path for path in EXEMPT if path not in known] == [], "remove these from Tests/lint/exempt.txt"
    assert len(EXEMPT) <= EXEMPT_COUNT, "remove the new lines of Tests/lint/exempt.txt, and make those scripts pass"
    assert len(set(EXEMPT)) == EXEMPT_COUNT, "lower EXEMPT_COUNT"


def test_ruff(written_in):
    ruff = packages.install("lint") / "bin/ruff"
    lint([ruff, "check", "--quiet", "--no-cache", "--config", HERE / "ruff.toml"], written_in("Python"))


def test_mypy(written_in):
    mypy = [sys.executable, "-m", "mypy", "--strict", "--config-file", HERE / "mypy.ini"]
    # mypy refuses two scripts of the same name in one run.
    for path in written_in("Python"):
        if not path.startswith("Tests/"):
            lint(mypy, [path], PYTHONPATH=str(packages.install("lint")), MYPYPATH=os.path.dirname(path))


@pytest.mark.needs("conda:biome")
def test_biome(written_in):
    lint(["biome", "lint", "--error-on-warnings", "--config-path", HERE / "biome-settings.json"],
         written_in("JavaScript"))


@pytest.mark.needs("nodejs", "node-typescript")
def test_types_of_the_browser_client(written_in):
    if written_in("JavaScript"):
        check("tsc", "-p", "Tests/web")


@pytest.mark.needs("shellcheck")
def test_shellcheck(written_in):
    # A file that is sourced is checked with the scripts that do so.
    lint(["shellcheck", "--external-sources", "--check-sourced"],
         [path for path in written_in("Shell") if not path.endswith(".sh")])


@pytest.mark.needs("tested-swift")
def test_swift_format(written_in):
    lint(["swift", "format", "lint", "--strict", "--parallel"], written_in("Swift"))
