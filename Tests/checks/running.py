"""Runs programs that check something by themselves, such as those with Swift's tests."""

import contextlib
import os
import re
import shutil
import subprocess
import xml.etree.ElementTree as ElementTree

import pytest
from harness import build

# `swift test` would lock the build directory, so two could not run at once.
SWIFT_TESTS = build.DIRECTORY / "roostPackageTests.xctest"
# These use all cores, so they run one after the other.
computes = pytest.mark.xdist_group("computing")


def keep_logs(output):
    """A failed nemesis leaves logs in a temporary folder, which ends with the run. Moves them, and names the place."""
    def move(folder):
        return shutil.move(folder[0], build.REPORTS) if os.path.isdir(folder[0]) else folder[0]
    return re.sub(r"(?<=the logs of the nodes are in ).*/roost-cluster-[\w-]+", move, output)


def outcome(command, timeout=None, **options):
    """After Ctrl-C, `subprocess.run` would kill the program. The nemesis must first remove its networks and mounts."""
    with subprocess.Popen(
            list(map(str, command)), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            errors="replace", **{"cwd": build.ROOT, **options}) as process:
        try:
            output, _ = process.communicate(timeout=timeout)
        except BaseException:
            process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                print(process.communicate(timeout=30)[0])
            process.kill()
            raise
    return subprocess.CompletedProcess(command, process.returncode, keep_logs(output))


def check(*command, **options):
    """Returns the output of a program that must succeed."""
    result = outcome(command, **options)
    if result.returncode != 0:
        pytest.fail(f"{command[0]} has ended with {result.returncode}:\n{result.stdout}", pytrace=False)
    return result.stdout


def swift_target(name, *marks):
    """A parameter for a test that runs this test target."""
    return pytest.param(name, marks=[pytest.mark.swift(name), pytest.mark.builds(name), *marks])


def swift_tests(request, scope, program=SWIFT_TESTS):
    """Runs the tests whose names begin with a match of `scope`, and that pass --filter."""
    report = request.getfixturevalue("tmp_path") / "report.xml"
    filters = request.getfixturevalue("plan")["filters"]
    pattern = f"^(?={scope})" + (f".*(?:{'|'.join(filters)})" if filters else "")
    # All tests would start at once. On a busy machine, they then wait for a thread beyond their deadlines.
    width = {"SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH": "8"}
    result = outcome(
        [program, "--testing-library", "swift-testing", "--xunit-output", report, "--filter", pattern],
        env={**width, **os.environ})
    if not report.exists() or b"</testsuites>" not in report.read_bytes():
        print(result.stdout)
        pytest.fail(f"The tests have crashed, with status {result.returncode}", pytrace=False)
    digest = re.sub(r"(?m)^(◇|✔|━|↳ (Testing|Target)).*\n", "", re.sub(r"\x1b\[[\d;]*m", "", result.stdout))
    # XML has no control characters, but a failed expectation may.
    cases = ElementTree.fromstring(re.sub(rb"&#\w+;|[\0-\x1f]", b" ", report.read_bytes())).findall(".//testcase")
    failed = sum(any(child.tag in ("failure", "error") for child in case) for case in cases)
    skipped = sum(case.find("skipped") is not None for case in cases)
    request.node.user_properties.append(("counts", (len(cases) - failed - skipped, failed, skipped)))
    assert cases or filters, f"no test matches {pattern}"
    if failed or cases and result.returncode != 0:
        pytest.fail(digest, pytrace=False)
    print(digest)
    if advice := re.findall(r"(?m)^To save this search.*", digest):
        request.node.user_properties.append(("report", "\n".join(advice)))
