"""./Tests/run: chooses tests, provides what they need, and runs them."""

import argparse
import os
import pathlib
import re
import shlex
import subprocess
import sys
import time

from harness import build, packages

from . import needs, processes, scratch, subjects, summary, swift
from .testing import Pytest, Result, Test


def pattern(text: str) -> str:
    try:
        return re.compile(text).pattern
    except re.error as error:
        raise argparse.ArgumentTypeError(f"'{text}' is not a regular expression: {error}") from None


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> None:
        raise SystemExit(f"{message}. See: ./Tests/run --help")


def read_options(words: list[str]) -> argparse.Namespace:
    parser = Parser(add_help=False, allow_abbrev=False)
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--all", action="store_true")
    choice.add_argument("--changed", nargs="?", const="HEAD")
    choice.add_argument("--only", nargs="+", action="extend")
    parser.add_argument("--filter", type=pattern, action="append", default=[])
    for flag in "--quick", "--optimized", "--long", "--list":
        parser.add_argument(flag, action="store_true")
    end = words.index("--") if "--" in words else len(words)
    return parser.parse_args(words[:end], argparse.Namespace(for_pytest=words[end + 1:]))


def chosen_places(options: argparse.Namespace, changed: list[str] | None) -> set[str]:
    if options.only:
        return {place for word in options.only for place in subjects.named(word)}
    if changed is None:
        return {subjects.EVERYTHING} if options.all or options.long or options.filter else subjects.everyday()
    places = set()
    for path in changed:
        places |= subjects.following(path)
        if subjects.EVERYTHING in places:
            print(f"No subject of Tests/subjects.toml follows {path}, so all are chosen.")
            break
    return places


class Run:
    def __init__(self, options: argparse.Namespace, exchange: pathlib.Path) -> None:
        self.options = options
        self.begun = time.monotonic()
        self.results: list[Result] = []
        changed = None if options.changed is None else subjects.changed_files(options.changed)
        places = chosen_places(options, changed)
        if not places:
            print(f"No file differs from {options.changed}, so all subjects are left out.")
            raise SystemExit(0)
        self.pytest = Pytest(exchange, options.for_pytest, options.filter, changed)
        if options.long:
            self.pytest.variables |= {"ROOST_LONG": "1", "PYTEST_TIMEOUT": "0"}
        self.collected = self.pytest.collect(places)
        self.tests = self.choose(places)
        self.is_draft = not (
            options.all or options.long or options.optimized or any("optimized" in test.markers for test in self.tests))
        self.given_roost = os.environ.get("ROOST_BIN") if options.only else None
        if self.given_roost and not (os.path.isfile(self.given_roost) and os.access(self.given_roost, os.X_OK)):
            raise SystemExit(f"ROOST_BIN={self.given_roost} is not an executable file")

    def choose(self, places: set[str]) -> list[Test]:
        for place in places:
            if "::" in place and not any(subjects.contains(place, test.place) for test in self.collected):
                raise SystemExit(f"There is no test {place}. --list shows the tests of a file")
        unwanted: set[str] = set() if self.options.long else {"long", "slow"} if self.options.all else {"long"}
        tests = [
            test for test in self.collected
            if test.matches and any(subjects.contains(place, test.place) for place in places)
            and unwanted.isdisjoint(test.markers) and not (self.options.quick and test.runs_roost)]
        if not tests:
            raise SystemExit("No test matches. Check --filter and --quick. Some need --long; --all omits slow ones")
        order = list(subjects.SUBJECTS)
        return sorted(tests, key=lambda test: order.index(subjects.subject_of(test.place).name))

    def needs(self) -> set[str]:
        return {need for test in self.tests if needs.IS_ROOT or "root" not in test.needs for need in test.needs}

    def build_command(self) -> str:
        names = {name for test in self.tests for name in test.builds}
        if not self.given_roost and any(test.runs_roost for test in self.tests):
            names.add("roost")
        targets = names.intersection(swift.test_targets())
        if "everything" in names or len(targets) > 1:
            steps = [["--tests"]]
        else:
            steps = [sorted(names - targets), *(["--tests", target] for target in targets)]
        script = ["./cluster/build", *(["--draft"] if self.is_draft else [])]
        return " && ".join(shlex.join(script + step) for step in steps if step)

    def show(self) -> None:
        print(*(f"{subjects.subject_of(test.place).name}: {test.place}" for test in self.tests), sep="\n")
        print(f"Needs: {' '.join(sorted(self.needs())) or 'nothing'}")
        if missing := needs.missing_packages(self.needs()):
            print(f"Missing: sudo ./cluster/apt-install {' '.join(missing)}")
        print(f"Builds: {self.build_command() or 'nothing'}")

    def perform(self) -> bool:
        """Returns whether it has come to its end."""
        if command := self.build_command():
            print(f"In the background: {command}")
        building = processes.start(
            ["bash", "-c", command], cwd=build.ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace")
        machine = needs.Machine(self.needs())
        directory = build.DRAFT if self.is_draft else build.OPTIMIZED
        self.pytest.variables |= {
            "TESTED_BUILD": str(directory), "ROOST_BIN": os.path.abspath(self.given_roost or directory / "roost"),
            "PATH": ":".join([os.environ["PATH"], "/usr/sbin", "/sbin"])}
        first, alone, others = [], [], []
        for test in self.tests:
            if obstacle := machine.obstacle(test.needs):
                self.results.append(Result(test.place, failed=needs.IS_CI, skipped=not needs.IS_CI, note=obstacle))
            elif subjects.subject_of(test.place).first:
                first.append(test)
            else:
                (alone if "alone" in test.markers else others).append(test)
        unmet = len(self.results)
        self.pytest.run(first, self.results)
        if any(result.failed for result in self.results[unmet:]):
            return not others and not alone
        sys.stdout.writelines(building.stdout)
        if building.wait() != 0:
            return False
        self.pytest.run(others, self.results)
        self.pytest.run(alone, self.results, side_by_side=False)
        return True

    def tested(self) -> str:
        """ROOST_BIN replaces only roost: Swift's tests and the other programs still come from the build."""
        built = "the draft and fewer seeds" if self.is_draft else "the optimized build"
        given = [self.given_roost] if self.given_roost and any(test.runs_roost for test in self.tests) else []
        return ", and ".join(given + ([built] if self.build_command() else [])) or "no build"

    def conclude(self, is_complete: bool) -> int:
        """Returns the exit code."""
        passed, failed, skipped = (
            sum(getattr(result, name) for result in self.results) for name in ("passed", "failed", "skipped"))
        print("", *summary.table(self.results), "", *summary.troubles(self.results), sep="\n")
        if not is_complete:
            print("The run has ended early, which counts as a failure.")
        elif not passed and not failed:
            print("No test has run, which counts as a failure.")
        print(f"Took {summary.minutes(time.monotonic() - self.begun)} minutes, with {self.tested()}.")
        for line in summary.left_out(self.collected, self.results, bool(self.options.filter)):
            print(line)
        if not self.options.long:
            if self.options.all and (advice := summary.slow_tests(self.collected)):
                print(advice)
            print("Left out: the tests and sizes of --long." if self.options.all else "For all: ./Tests/run --all")
        failed = max(failed, int(not is_complete or not passed))
        print(f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""))
        return min(failed, 1)


def main() -> int:
    sys.stdout.reconfigure(line_buffering=True)
    options = read_options(sys.argv[1:])
    run = None
    try:
        with scratch.folder() as exchange, processes.adopting_orphans():
            run = Run(options, exchange)
            if options.list:
                run.show()
                return 0
            is_complete = run.perform()
    except packages.NotInstalled as error:
        raise SystemExit(str(error)) from None
    except KeyboardInterrupt:
        if run:
            run.conclude(is_complete=False)
        return 130
    return run.conclude(is_complete)


sys.exit(main())
