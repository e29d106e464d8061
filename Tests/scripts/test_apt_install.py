"""./cluster/apt-install, with a stand-in for apt-get that enables a service in a folder of the test."""

import os
import shutil
import signal
import subprocess

import pytest
from harness.build import ROOT
from harness.operating import run
from harness.waiting import PATIENCE, wait_for

INSTALL = [ROOT / "cluster/apt-install", "a-proxy"]
WANTS = "etc/systemd/system/multi-user.target.wants"
POLICY = "usr/sbin/policy-rc.d"


@pytest.fixture
def system(tmp_path, monkeypatch, stand_in):
    """Its apt-get goes on until the file `status` has its exit code."""
    system = tmp_path / "system"
    for folder in WANTS, "etc/rc2.d", "usr/sbin":
        (system / folder).mkdir(parents=True)
    (system / WANTS / "ssh.service").symlink_to("ssh")
    monkeypatch.setenv("DPKG_ROOT", str(system))
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    stand_in("id", "echo 0")
    stand_in("update-rc.d", 'cd "$DPKG_ROOT/etc/rc2.d" && [[ $2 == disable ]] && mv "S01$1" "K01$1"')
    stand_in("apt-get", f"""
        [[ $* != *--download-only* ]] || exit 0
        cd "$DPKG_ROOT"
        ln -s proxy {WANTS}/proxy.service
        ln -s proxy etc/rc2.d/S01proxy
        {POLICY} proxy start
        echo $? >asked
        until [[ -s status ]]; do sleep 0.05; done
        touch ended
        exit "$(<status)"
    """)
    return system


def assert_that_nothing_is_left(system):
    assert (system / "asked").read_text() == "101\n"
    assert (system / "ended").exists()
    assert os.listdir(system / WANTS) == ["ssh.service"]
    assert os.listdir(system / "etc/rc2.d") == ["K01proxy"]
    assert not (system / POLICY).exists()


@pytest.mark.parametrize("status, code", [(0, 0), (100, 1)])
def test_no_service_starts_or_stays_enabled(system, status, code):
    (system / "status").write_text(str(status))
    run(*INSTALL, code=code)
    assert_that_nothing_is_left(system)


@pytest.mark.parametrize("name", ["SIGINT", "SIGTERM", "SIGKILL"])
def test_the_same_after_a_signal(system, name):
    process = subprocess.Popen(INSTALL, process_group=0)
    wait_for("apt-get", (system / "asked").exists)
    os.killpg(process.pid, getattr(signal, name))
    (system / "status").write_text("0")
    assert process.wait(PATIENCE) != 0
    if name == "SIGKILL":
        wait_for("the end", lambda: not (system / POLICY).exists())
    assert_that_nothing_is_left(system)


def test_ctrl_c_during_the_download_leaves_no_file(system, stand_in, tmp_path):
    stand_in("apt-get", 'touch "$DPKG_ROOT/asked"; sleep 600')
    process = subprocess.Popen(INSTALL, stdout=subprocess.PIPE)
    wait_for("apt-get", (system / "asked").exists)
    process.send_signal(signal.SIGINT)
    process.communicate(timeout=PATIENCE)
    assert list(tmp_path.glob("*.log")) == []


def test_a_failure_leaves_the_log_that_it_names(system):
    (system / "status").write_text("100")
    assert os.path.isfile(run(*INSTALL, code=1).split("Full output: ")[1].strip())


def test_the_second_of_two_installations_starts_no_service_either(system, stand_in):
    # The real apt-get waits for the lock of dpkg.
    stand_in("apt-get", f"""
        [[ $* != *--download-only* ]] || exit 0
        cd "$DPKG_ROOT"
        touch "${{@: -1}}.begun"
        until [[ -e ${{@: -1}}.goes ]]; do sleep 0.05; done
        {POLICY} proxy start
        echo $? >>asked
    """)
    stand_in("flock", f'touch "$DPKG_ROOT/$PPID.locks"; exec {shutil.which("flock")} "$@"')
    first = subprocess.Popen(INSTALL)
    wait_for("the first", (system / "a-proxy.begun").exists)
    second = subprocess.Popen([INSTALL[0], "a-relay"])
    wait_for("the second", lambda: (system / "a-relay.begun").exists() or len(list(system.glob("*.locks"))) == 2)
    for name, process in ("a-proxy", first), ("a-relay", second):
        (system / f"{name}.goes").touch()
        assert process.wait(PATIENCE) == 0
    assert (system / "asked").read_text() == "101\n101\n"
    assert not (system / POLICY).exists()


def test_the_policy_of_the_machine_stays(system):
    (system / "status").write_text("0")
    (system / POLICY).write_text("#!/bin/sh\nexit 101\n")
    run(*INSTALL)
    assert (system / POLICY).read_text() == "#!/bin/sh\nexit 101\n"


def test_other_users_are_told_the_command(system, stand_in):
    stand_in("id", "echo 1000")
    assert "sudo ./cluster/apt-install a-proxy" in run(*INSTALL, code=1)
