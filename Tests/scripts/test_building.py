"""What the scripts ask of SwiftPM, in a copy of them and with a stand-in for a later Swift."""

import fcntl
import json
import re
import shutil
import subprocess

import pytest
from harness.build import ROOT
from harness.operating import run

VERSIONS = dict(line.split() for line in (ROOT / "cluster/swift-packages.txt").read_text().splitlines()[1:])


@pytest.fixture
def copy(tmp_path, monkeypatch, stand_in):
    copy = tmp_path / "my roost"
    shutil.copytree(ROOT / "cluster", copy / "cluster", ignore=shutil.ignore_patterns(".run"))
    shutil.copy(ROOT / "Package.swift", copy)
    monkeypatch.delenv("ROOST_BIN")
    stand_in("git", r"printf 'tag\trefs/tags/1\ncommit\trefs/tags/1^{}\n'")
    stand_in("swift", """
        [[ $* != *--version ]] || exec echo 'Swift version 7.1'
        echo "$@" >arguments
        env | sort >variables
    """)
    return copy


@pytest.mark.parametrize("options, folder", [
    ([], ".build --configuration release"), (["--draft"], ".build-draft --configuration debug")])
def test_a_later_swift_builds_with_the_native_system_and_the_tested_packages(copy, options, folder):
    run(copy / "cluster/build", *options)
    arguments = (copy / "arguments").read_text()
    assert f"--build-system native --scratch-path {copy}/{folder} --force-resolved-versions" in arguments
    assert not re.search("(?i)as-errors|treat(All)?Warning", arguments + (copy / "Package.swift").read_text())
    pins = json.loads((copy / "Package.resolved").read_text())["pins"]
    assert {pin["location"]: pin["state"] for pin in pins} == {
        url: {"revision": "commit", "version": version} for url, version in VERSIONS.items()}


def test_apps_get_at_least_the_tested_versions():
    lowest = dict(re.findall(r'url: "(.+?)", from: "(.+?)"', (ROOT / "Package.swift").read_text()))
    assert lowest and lowest == {url: VERSIONS.get(url) for url in lowest}


def test_all_callers_build_with_the_same_environment(copy):
    run(copy / "cluster/build")
    first = (copy / "variables").read_text()
    run("env", "ROOST_LONG=1", "SHLVL=7", "PYTHONPATH=x", "SSH_TTY=y", copy / "cluster/build", cwd="/")
    assert set((copy / "variables").read_text().splitlines()) ^ set(first.splitlines()) == set()


def test_a_second_build_says_that_it_waits(copy):
    (copy / ".build").mkdir()
    with open(copy / ".build/roost-build.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        second = subprocess.Popen([copy / "cluster/build"], stdout=subprocess.PIPE, text=True)
        assert "Waiting for another build" in second.stdout.readline()
        assert not (copy / ".build/roost-build.log").exists()
    assert "✓ Building roost" in second.communicate()[0]


def test_a_failed_look_at_the_packages_is_not_kept(copy, stand_in):
    stand_in("git", "exit 128")
    for _ in range(2):
        assert "Check the network" in run(copy / "cluster/build", code=1)
    assert not (copy / "arguments").exists()


@pytest.mark.parametrize("program, output, advice", [
    ("uname", "Darwin", "need Linux"), ("swift", "Swift version 6.2", "needs Swift 6.3 or later")])
def test_a_machine_that_cannot_build_is_told_at_once(copy, stand_in, program, output, advice):
    stand_in(program, f"echo {output}")
    assert advice in run(copy / "cluster/up", "--draft", code=1)
    assert not (copy / ".build-draft").exists()
