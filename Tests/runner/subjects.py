"""Which tests a run chooses. A place is a path from the root, or the id that pytest gives to a test."""

import dataclasses
import fnmatch
import os
import pathlib
import re
import subprocess
import tomllib
from collections.abc import Iterable, Sequence

from harness.build import ROOT

from . import swift

EVERYTHING = "Tests"
SWIFT_SUITE = "Tests/checks/test_real_nodes.py::test_suite[{}]"
# The test targets that Tests/checks/test_swift.py does not run.
OWN_PLACES = {
    "ArchitectureTests": "Tests/checks/test_architecture.py",
    "ClusterTests": "Tests/checks/test_real_nodes.py::test_suite",
    "RoostSimulatorTests": "Tests/checks/test_simulations.py::test_target[RoostSimulatorTests]",
    "RoostDeviceSimulatorTests": "Tests/checks/test_simulations.py::test_target[RoostDeviceSimulatorTests]",
    "RoostRestoreSimulatorTests": "Tests/checks/test_simulations.py::test_target[RoostRestoreSimulatorTests]",
}


@dataclasses.dataclass(frozen=True)
class Subject:
    """An entry of Tests/subjects.toml."""

    name: str
    tests: Sequence[str]
    follows: Sequence[str] = ()
    everyday: bool = False
    first: bool = False


SUBJECTS = {
    name: Subject(name, **fields) for name, fields in tomllib.loads((ROOT / "Tests/subjects.toml").read_text()).items()}


def contains(place: str, other: str) -> bool:
    return other == place or other.startswith((f"{place}/", f"{place}::", f"{place}["))


def subject_of(test: str) -> Subject:
    """The most exact place decides."""
    places = {place: subject for subject in SUBJECTS.values() for place in subject.tests if contains(place, test)}
    if not places:
        raise SystemExit(f"{test} has no subject. Add its file to Tests/subjects.toml")
    return places[max(places, key=len)]


def files_in(place: str) -> list[str]:
    if not (ROOT / place).is_dir():
        return [place]
    return sorted(str(path.relative_to(ROOT)) for path in (ROOT / place).rglob("test_*.py"))


def files_of(subjects: Iterable[Subject]) -> set[str]:
    return {
        file for subject in subjects for place in subject.tests for file in files_in(place)
        if subject_of(file) is subject}


def everyday() -> set[str]:
    return files_of(subject for subject in SUBJECTS.values() if subject.everyday)


def place_of_target(name: str) -> str:
    return OWN_PLACES.get(name, f"Tests/checks/test_swift.py::test_target[{name}]")


def is_test_file(path: str) -> bool:
    return fnmatch.fnmatch(path, "Tests/*test_*.py") and os.path.basename(path).startswith("test_")


def is_suite(path: str) -> bool:
    return ROOT / path in swift.targets()["ClusterTests"].files_with_tests()


def named(word: str) -> set[str]:
    """The places for a word of --only."""
    if word in SUBJECTS:
        return files_of([SUBJECTS[word]])
    if word.rstrip("/") in swift.test_targets():
        return {place_of_target(word.rstrip("/"))}
    given, separator, test = word.partition("::")
    found = next((path for base in (".", ROOT, ROOT / "Tests") if (path := pathlib.Path(base, given)).exists()), None)
    path = os.path.relpath(found.resolve(), ROOT) if given and found else ""
    if is_suite(path):
        return {SWIFT_SUITE.format(found.stem)}
    if contains("Tests", path):
        folders = {name: swift.targets()[name].folder for name in swift.test_targets()}
        places = {file + separator + test for file in files_in(path) if is_test_file(file)} | {
            place_of_target(name) for name, folder in folders.items()
            if contains(path, folder) or contains(folder, path)}
        if places:
            return places
    raise SystemExit(
        f"--only needs a subject, a test target or a path with tests, not '{word}'.\n"
        f"Subjects: {', '.join(sorted(SUBJECTS))}\nTest targets: {', '.join(sorted(swift.test_targets()))}")


def changed_files(revision: str) -> list[str]:
    def git(*words: str) -> list[str]:
        result = subprocess.run(["git", *words], cwd=ROOT, capture_output=True, errors="replace")
        if result.returncode != 0:
            raise SystemExit(f"--changed cannot compare with '{revision}': {result.stderr.splitlines()[0]}")
        return result.stdout.split("\0")[:-1]
    return git("diff", "-z", "--name-only", "--no-renames", "--relative", revision, "--") + git(
        "ls-files", "-z", "--others", "--exclude-standard")


def following(path: str) -> set[str]:
    """The places for a changed file."""
    always = files_of(subject for subject in SUBJECTS.values() if subject.first)
    if is_test_file(path):
        imports = re.compile(rf"^from .*\b{pathlib.Path(path).stem}\b", re.M)
        importers = {file for file in files_in(EVERYTHING) if imports.search((ROOT / file).read_text())}
        return always | importers | ({path} if (ROOT / path).exists() else files_of([SUBJECTS["runner"]]))
    if is_suite(path):
        return always | files_of([SUBJECTS["warnings"]]) | {SWIFT_SUITE.format(pathlib.Path(path).stem)}
    is_page = path.endswith(".md")
    subjects = [
        subject for subject in SUBJECTS.values() if path in subject.follows
        or not is_page and any(fnmatch.fnmatch(path, pattern) for pattern in subject.follows)]
    if is_page:
        return always | files_of(subjects)
    # Nearly every file reaches the slow targets, so these follow only the folders of their subjects.
    targets = swift.depending_on(path).intersection(swift.test_targets()) - OWN_PLACES.keys()
    if not subjects and not targets:
        return {EVERYTHING}
    return always | files_of(subjects) | set(map(place_of_target, targets))
