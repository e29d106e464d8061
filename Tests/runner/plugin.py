"""The runner's part inside of pytest. The two exchange JSON files in the folder of --exchange."""

import json
import os
import pathlib
import re

import pytest
from harness import packages
from harness.build import REPORTS

from . import swift
from .needs import CONDA, IS_CI, IS_ROOT

NEEDS_OF_FIXTURES = {"own_network": ["iproute2"], "chromium": ["chromium", "chromium-headless-shell"]}


def pytest_addoption(parser):
    parser.addoption("--exchange", type=pathlib.Path)


def pytest_configure(config):
    config.pluginmanager.register(Describer() if config.option.collectonly else Worker())
    if not config.option.collectonly and not hasattr(config, "workerinput"):
        config.pluginmanager.register(Reporter(config))


@pytest.fixture(scope="session")
def plan(request):
    """`filters` has the patterns of --filter, and `changed` the files of --changed or None."""
    return read_plan(request.config)


@pytest.fixture(autouse=True)
def conda_programs(request):
    """Only a test that names them gets them: their folders also have other programs, such as openssl."""
    with pytest.MonkeyPatch.context() as patch:
        for need in arguments(request.node, "needs"):
            if need.startswith(CONDA):
                patch.setenv("PATH", str(packages.conda_folder(need.removeprefix(CONDA)) / "bin"), prepend=":")
        yield


def arguments(item, name):
    return [argument for marker in item.iter_markers(name) for argument in marker.args]


def read_plan(config):
    return json.loads((config.option.exchange / "plan.json").read_text())


def place(nodeid):
    """xdist appends the name of a test's group."""
    return "Tests/" + re.sub(r"@[^@\]]*$", "", nodeid)


class Describer:
    def pytest_collection_finish(self, session):
        filters = read_plan(session.config)["filters"]
        tests = [self.describe(item, filters) for item in session.items]
        (session.config.option.exchange / "tests.json").write_text(json.dumps(tests))

    def describe(self, item, filters):
        names = [place(item.nodeid)]
        if filters and arguments(item, "swift"):
            target, *files = arguments(item, "swift")
            names = list(swift.possible_names(target, files or swift.targets()[target].files_with_tests()))
        needs = [need for fixture in item.fixturenames for need in NEEDS_OF_FIXTURES.get(fixture, [])]
        return {
            "place": place(item.nodeid), "needs": arguments(item, "needs") + needs,
            "builds": arguments(item, "builds"), "runs_roost": "roost" in item.fixturenames,
            "markers": [marker.name for marker in item.iter_markers()],
            "matches": not filters or any(re.search(pattern, name) for pattern in filters for name in names)}


class Worker:
    cpu = 0.0

    @pytest.hookimpl(tryfirst=True)
    def pytest_collection_modifyitems(self, config, items):
        found = {place(item.nodeid): item for item in items}
        items[:] = [found[name] for name in read_plan(config)["tests"] if name in found]
        for item in items:
            if not item.get_closest_marker("xdist_group"):
                item.add_marker(pytest.mark.xdist_group(item.nodeid.split("::")[0]))

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self, item):
        report = yield
        if report.failed and (folder := item.funcargs.get("tmp_path")):
            # The folder is deleted when the run ends.
            for log in filter(pathlib.Path.is_file, folder.rglob("log")):
                item.add_report_section(report.when, "log", f"{log}:\n{log.read_text(errors='replace')[-5000:]}")
        # A child's time counts when it has ended.
        before, self.cpu = self.cpu, sum(os.times()[:4])
        report.cpu = self.cpu - before
        return report


class Reporter:
    """Prints each result at once, and keeps it for the summary. A test can set the properties `counts` (passed, failed
    and skipped tests within it) and `report` (a text to show even if it passes)."""

    def __init__(self, config):
        self.config = config
        self.reports = {}

    def say(self, text):
        terminal = self.config.get_terminal_writer()
        terminal.line(text)
        terminal.flush()

    @pytest.hookimpl(wrapper=True)
    def pytest_report_teststatus(self):
        category, _, _ = yield
        return category, "", ""

    def pytest_collectreport(self, report):
        if report.failed:
            self.say(report.longreprtext)

    def pytest_runtest_logreport(self, report):
        self.reports.setdefault(report.nodeid, []).append(report)
        # xdist reports a crashed worker without a phase.
        if report.when not in ("setup", "call"):
            self.conclude(place(report.nodeid), self.reports.pop(report.nodeid))

    def conclude(self, name, reports):
        properties = dict(reports[-1].user_properties)
        failures = [str(report.longrepr) for report in reports if report.failed]
        skips = [report.longreprtext for report in reports if report.skipped]
        passed, failed, skipped = properties.get("counts", (not failures and not skips, 0, bool(skips)))
        if skipped and (IS_ROOT or IS_CI):
            failures += [*skips, "Root and CI must run every test. Name what this one lacks in its marker `needs`."]
        seconds = sum(report.duration for report in reports)
        if failures:
            log = REPORTS / (re.sub(r"\W+", "-", name).strip("-")[-200:] + ".log")
            output = "\n".join(text for _, text in reports[-1].sections)
            log.write_text("\n".join([output, *failures]), errors="replace")
            self.say("\n".join([output[-3000:], *failures, f"✗ {name} ({seconds:.0f} s). Full output: {log}"]))
        else:
            if "P" in self.config.option.reportchars:
                self.say(reports[-1].capstdout)
            self.say(f"{'✓' if passed else '-'} {name} ({seconds:.0f} s)")
        if "report" in properties:
            self.say(properties["report"])
        result = {
            "place": name, "passed": passed, "failed": max(failed, bool(failures)), "skipped": skipped,
            "seconds": seconds, "cpu": sum(getattr(report, "cpu", 0) for report in reports),
            "note": "".join(failures[:1]) or ("Needs root" if skipped else "")}
        with open(self.config.option.exchange / "results.jsonl", "a") as file:
            print(json.dumps(result), file=file)
