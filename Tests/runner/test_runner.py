"""What ./Tests/run chooses, and that it calls nothing passed that has not passed."""

import fnmatch
import os
import shutil
import signal
import subprocess
import sys

import pytest
from checks import running
from harness import build, packages
from harness.build import ROOT
from harness.operating import run
from harness.waiting import PATIENCE, wait_for
from lint.test_lint import GENERATED_FOLDERS

from . import subjects, swift


def followers(path):
    return {subjects.subject_of(place).name for place in subjects.following(path)} - {"lint", "architecture"}


def test_every_test_has_a_subject_and_every_subject_has_tests():
    assert subjects.files_of(subjects.SUBJECTS.values()) == set(subjects.files_in("Tests"))


def test_every_pattern_matches_a_file():
    files = [
        str(path.relative_to(ROOT)) for top in ROOT.iterdir()
        if not any(fnmatch.fnmatch(top.name, name) for name in GENERATED_FOLDERS) for path in [top, *top.rglob("*")]]
    patterns = {pattern for subject in subjects.SUBJECTS.values() for pattern in subject.follows}
    assert [pattern for pattern in patterns if not fnmatch.filter(files, pattern)] == []


def test_every_swift_test_is_in_a_known_target():
    known = {path for name in swift.test_targets() for path in swift.targets()[name].files_with_tests()}
    assert known == {path for path in (ROOT / "Tests").rglob("*.swift") if b"@Test" in path.read_bytes()}


@pytest.mark.parametrize("path, names", [
    ("README.md", set()),
    ("Sources/Docs/Run/Push.md", set()),
    ("Sources/Web/screens/house.js", {"browser", "javascript"}),
    ("cluster/packaging/compose.yaml", {"package"}),
    ("Tests/push/test_push.py", {"push"}),
    ("Sources/Server/Machines/RoostNode/Gateway/GatewayMachine.swift", {"swift", "seeds", "story", "warnings"}),
])
def test_a_changed_file_chooses_its_subjects(path, names):
    assert followers(path) == names


@pytest.mark.parametrize("path", ["Package.swift", "Tests/harness/nodes.py", "cluster/lib.sh", "unknown"])
def test_any_other_file_chooses_all(path):
    assert subjects.following(path) == {subjects.EVERYTHING}


def test_a_change_reaches_the_targets_above_it():
    found = swift.depending_on("Sources/Server/Machines/RoostNode/New.swift")
    assert {"RoostNodeTests", "RoostServerTests", "roost-bench"} <= found
    assert not {"RoostCoreTests", "RoostClientTests"} & found


@pytest.mark.parametrize("word", ["RoostLogTests", "./Tests/Server/Machines/RoostLogTests/"])
def test_a_target_is_named_as_a_shell_completes_it(word):
    assert subjects.named(word) == {"Tests/checks/test_swift.py::test_target[RoostLogTests]"}


@pytest.mark.parametrize("text, needs", [
    ("@Suite(.serialized, .needsHosts) struct A {\n@Test(\n.needsClocks)\nfunc", ["iproute2", "libfaketime", "root"]),
    ('@Test(.needsSeaweedFS, .needs("ip", from: "iproute2")) func a()', ["conda:seaweedfs", "iproute2"]),
    ('@Test(.needsRoot, .needs("curl")) func a() { #expect(state == .needsLink) }', ["curl"]),
])
def test_the_needs_of_swift_tests_come_from_their_traits(text, needs):
    assert swift.needs_in(text) == needs


def test_every_trait_says_what_provides_it():
    assert [name for name, needs in swift.needs_of_traits().items() if not needs] == []


def test_the_logs_of_a_failed_nemesis_outlive_the_run(tmp_path, monkeypatch):
    monkeypatch.setattr(build, "REPORTS", tmp_path / "reports")
    for folder in "reports", "roost-cluster-A-1":
        (tmp_path / folder).mkdir()
    (tmp_path / "roost-cluster-A-1/n1.log").touch()
    output = running.check("echo", f"the logs of the nodes are in {tmp_path}/roost-cluster-A-1")
    assert output.endswith(f" in {tmp_path}/reports/roost-cluster-A-1\n")
    assert (tmp_path / "reports/roost-cluster-A-1/n1.log").exists()


@pytest.fixture
def runner(tmp_path, monkeypatch):
    """Gives the command of a runner whose subject `hens` has this code. `ducks` passes; `geese` is not everyday."""
    tests = tmp_path / "Tests"
    for folder in "runner", "harness":
        shutil.copytree(ROOT / "Tests" / folder, tests / folder, ignore=shutil.ignore_patterns("test_*"))
    for path in "Tests/pytest.ini", "Package.swift":
        shutil.copy(ROOT / path, tmp_path / path)
    (tmp_path / ".build").mkdir()
    (tmp_path / ".build/tools").symlink_to(packages.TOOLS)
    (tests / "subjects.toml").write_text("".join(
        f'[{name}]\ntests = ["Tests/test_{name}.py"]\neveryday = {str(name != "geese").lower()}\n'
        for name in ("hens", "ducks", "geese")))
    for name in "ducks", "geese":
        (tests / f"test_{name}.py").write_text("def test_swims(): pass")
    monkeypatch.setenv("PYTHONPATH", str(tests))
    monkeypatch.delenv("CI", raising=False)
    (tmp_path / "tmp").mkdir()
    monkeypatch.setenv("TMPDIR", str(tmp_path / "tmp"))

    def command(code):
        (tests / "test_hens.py").write_text(f"import os, pytest, subprocess, tempfile, time, unittest\n{code}")
        return [sys.executable, "-P", "-m", "runner"]
    return command


def test_a_run_says_what_it_left_out(runner):
    command = runner("def test_lays(): pass\ndef test_sleeps(): pass\n@pytest.mark.long\ndef test_ages(): 1 / 0")
    assert run(*command).endswith("Left out: geese.\nFor all: ./Tests/run --all\n3 passed, 0 failed\n")
    assert "Left out: ducks, geese.\nRan only in part: hens.\n" in run(*command, "--filter", "la+ys")
    assert run(*command, "--all").endswith(".\nLeft out: the tests and sizes of --long.\n4 passed, 0 failed\n")
    assert "No test matches" in run(*command, "--filter", "flies", code=1)


def test_only_a_run_of_all_leaves_out_the_slow_tests_and_says_how_to_run_them(runner):
    command = runner("def test_lays(): pass\n@pytest.mark.slow\ndef test_broods(): pass")
    output = run(*command, "--all")
    assert "Ran only in part: hens.\n" in output and output.endswith("\n3 passed, 0 failed\n")
    [advice] = [line for line in output.splitlines() if line.startswith("For the slow tests (1): ./Tests/run ")]
    assert run(*command, *advice.split()[6:]).endswith("\n1 passed, 0 failed\n")
    assert run(*command, "--only", "hens").endswith("\n2 passed, 0 failed\n")
    assert run(*command, "--all", "--long").endswith("\n4 passed, 0 failed\n")


@pytest.mark.parametrize("code, tested", [
    ("def test_lays(): pass", "no build"),
    ("def test_lays(roost): pass", "/bin/true"),
    ("@pytest.mark.builds('RoostLogTests')\ndef test_lays(): pass", "the draft and fewer seeds"),
    ("@pytest.mark.builds('roost-bench')\ndef test_lays(roost): pass", "/bin/true, and the draft and fewer seeds"),
], ids=["nothing", "given", "built", "both"])
def test_a_run_names_the_programs_that_it_has_tested(runner, tmp_path, code, tested):
    (tmp_path / "cluster").mkdir()
    (tmp_path / "cluster/build").symlink_to("/bin/true")
    command = runner(f"@pytest.fixture\ndef roost(): pass\n{code}")
    assert f" minutes, with {tested}.\n" in run("env", "ROOST_BIN=/bin/true", *command, "--only", "hens")


@pytest.mark.parametrize("code", [
    pytest.param("def test_lays(): assert False", id="assertion"),
    pytest.param("def test_lays(): os._exit(0)", id="crash"),
    pytest.param("def test_lays(request): request.addfinalizer(lambda: 1 / 0)", id="teardown"),
    pytest.param("class A(unittest.TestCase):\n def test_lays(self):\n  with self.subTest(): 1 / 0", id="subtest"),
    pytest.param("@pytest.mark.alone\ndef test_lays(): pytest.exit('', 0)", id="early-end"),
])
def test_each_kind_of_failure_fails_the_run(runner, code):
    output = run(*runner(code), code=1)
    assert "Failed: Tests/test_hens.py::" in output and not output.endswith(" 0 failed\n")


def test_a_missing_tool_skips_a_test_but_fails_ci(runner, tmp_path):
    command = runner("@pytest.mark.needs('conda:corn')\ndef test_lays(): pass")
    with open(tmp_path / "Tests/harness/packages.toml", "a") as pins:
        print('corn = ["corn"]', file=pins)
    (tmp_path / "bash").symlink_to(shutil.which("bash"))
    output = run("env", f"PATH={tmp_path}", *command)
    assert "Needs micromamba" in output and output.endswith("1 passed, 0 failed, 1 skipped\n")
    run("env", f"PATH={tmp_path}", "CI=true", *command, code=1)


def test_ctrl_c_ends_what_the_tests_have_started_and_deletes_their_files(runner, tmp_path):
    process = subprocess.Popen(runner("""
def test_lays():
    tempfile.mkdtemp()
    os.symlink(f"/proc/{subprocess.Popen(['sleep', '600'], start_new_session=True).pid}", "node")
    time.sleep(600)
"""), stdout=subprocess.PIPE, text=True)
    wait_for("the test", (tmp_path / "node").exists)
    os.kill(process.pid, signal.SIGINT)
    assert "The run has ended early" in process.communicate(timeout=PATIENCE)[0]
    assert process.returncode == 130
    assert not (tmp_path / "node").exists()
    assert os.listdir(tmp_path / "tmp") == []


def test_ctrl_c_does_not_end_the_cleaning_up_after_a_whole_run(runner, tmp_path):
    # The run ends this orphan, which answers with Ctrl-C.
    command = runner("""
def test_lays():
    script = f"trap 'kill -INT {os.getppid()}; exit' TERM; echo; while sleep 0.05; do :; done"
    subprocess.Popen(["bash", "-c", script], stdout=subprocess.PIPE).stdout.readline()
""")
    assert run(*command, "--only", "hens").endswith("1 passed, 0 failed\n")
