"""Calls pytest: first to learn what the tests need, then to run them."""

import dataclasses
import json
import os
import pathlib
import sys
from collections.abc import Iterable, Sequence

from harness import packages
from harness.build import REPORTS, ROOT

from . import processes, subjects

# Most tests wait for their nodes more than they compute.
WORKERS = min(len(os.sched_getaffinity(0)) + 4, 12)


@dataclasses.dataclass(frozen=True)
class Test:
    place: str
    needs: Sequence[str] = ()
    builds: Sequence[str] = ()
    markers: Sequence[str] = ()
    runs_roost: bool = False
    # Whether it passes --filter.
    matches: bool = True


@dataclasses.dataclass(frozen=True)
class Result:
    place: str
    passed: int = 0
    failed: int = 0
    skipped: int = 0
    seconds: float = 0
    cpu: float = 0
    # Why it has failed or was skipped.
    note: str = ""


@dataclasses.dataclass
class Pytest:
    exchange: pathlib.Path
    options: Sequence[str] = ()
    filters: Sequence[str] = ()
    changed: Sequence[str] | None = None
    variables: dict[str, str] = dataclasses.field(default_factory=dict)

    def collect(self, places: Iterable[str]) -> list[Test]:
        """All tests in the files of these places."""
        files = sorted({file for place in places for file in subjects.files_in(place.split("::")[0])})
        with open(self.exchange / "output", "w+") as output:
            # 5 means that pytest's own options have left no test.
            if self._call(files, ["--collect-only", "-qqq", "--capture=no"], stdout=output) not in (0, 5):
                output.seek(0)
                raise SystemExit(f"{output.read()}The tests cannot be collected: see above")
        return [Test(**fields) for fields in json.loads((self.exchange / "tests.json").read_text())]

    def run(self, tests: Sequence[Test], results: list[Result], side_by_side: bool = True) -> None:
        """Adds a result for each test. After Ctrl-C, it adds those that there are."""
        if not tests:
            return
        REPORTS.mkdir(parents=True, exist_ok=True)
        lines = self.exchange / "results.jsonl"
        lines.write_text("")
        options = ["-qq", "--no-summary", "-o", "console_output_style=classic"]
        groups = len({test.place if "xdist_group" in test.markers else test.place.split("::")[0] for test in tests})
        if side_by_side and groups > 1:
            options += ["-n", str(min(groups, WORKERS)), "--dist=loadgroup", "--no-loadscope-reorder"]
            # A new worker would try the test again that has crashed the last one.
            options += ["--max-worker-restart=0"]
        try:
            status = self._call([test.place for test in tests], options)
        finally:
            found = [Result(**json.loads(line)) for line in lines.read_text().splitlines()]
            results += found
        lost = sorted({test.place for test in tests} - {result.place for result in found})
        results += [Result(place, failed=1, note="It did not run, because pytest has ended early") for place in lost]
        if status != 0 and not lost and not any(result.failed for result in found):
            results.append(Result(tests[-1].place, failed=1, note=f"pytest has ended with status {status}"))

    def _call(self, places: Sequence[str], options: Sequence[str], stdout: object = None) -> int:
        plan = {"tests": places, "filters": self.filters, "changed": self.changed}
        (self.exchange / "plan.json").write_text(json.dumps(plan))
        environment = {
            **os.environ, **self.variables, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "TMPDIR": str(self.exchange / "tmp"),
            # Without bytecode, each start takes seconds. Images for containers often turn it off.
            "PYTHONDONTWRITEBYTECODE": "",
            "PYTHONPATH": f"{ROOT / 'Tests'}:{packages.install('pytest')}"}
        return processes.finish(
            [sys.executable, "-P", "-m", "pytest", "-c", "Tests/pytest.ini", f"--exchange={self.exchange}",
             f"--basetemp={self.exchange / 'own'}", "-p", "xdist.plugin", "-p", "pytest_timeout", "-p", "runner.plugin",
             *sorted({place.split("::")[0] for place in places}), *options, *self.options],
            cwd=ROOT, env=environment, stdout=stdout)
