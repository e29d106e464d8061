"""A minimal Debian 12 with systemd as process 1, inside the sandbox."""

import os
import pathlib
import pty
import select
import shutil
import subprocess

from harness import packages
from harness.waiting import PATIENCE, wait_for

from . import sandbox
from .sandbox import run

PACKAGES = ["debootstrap", "systemd-container"]
# The sandbox reaches no mirror. So apt's cache gets what the hosts will install.
BOOTSTRAP = """
debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus bookworm "$1"
chroot "$1" apt-get update
chroot "$1" apt-get install -y --download-only ca-certificates libsqlite3-0 certbot
: >"$1/etc/machine-id"
"""
ENVIRONMENT = ["env", "-i", "PATH=/usr/local/bin:/usr/sbin:/usr/bin", "HOME=/root", "LANG=C.UTF-8"]


def clean_root():
    return packages.install_once(
        "debian-bookworm", lambda folder: ["sh", "-ec", BOOTSTRAP, "sh", str(folder)], "It needs a mirror of Debian.")


def download(package):
    """Adds a package to apt's cache on all hosts."""
    script = 'mkdir -p "$1"; chroot "$2" apt-get update; chroot "$2" apt-get install -y --download-only "$3"'
    packages.install_once(
        f"debian-bookworm-{package}", lambda mark: ["sh", "-ec", script, "sh", str(mark), str(clean_root()), package],
        "It needs a mirror of Debian.")


def answer(command, question, reply):
    """Runs a command on a terminal, and replies to the question that it must ask."""
    ours, theirs = pty.openpty()
    process = subprocess.Popen(["setsid", "--ctty", "--wait", *command], stdin=theirs, stdout=theirs, stderr=theirs)
    os.close(theirs)
    shown, has_replied = b"", False
    with open(ours, "r+b", buffering=0) as terminal:
        while select.select([terminal], [], [], PATIENCE)[0]:
            try:
                shown += terminal.read(4096)
            except OSError:
                # The command has closed the terminal.
                break
            if question.encode() in shown and not has_replied:
                terminal.write(f"{reply}\n".encode())
                has_replied = True
    assert has_replied and process.wait(PATIENCE) == 0, shown.decode()


class Host:
    def __init__(self, options, number, authority):
        self.name, self.address = f"Chat-{number}", sandbox.address(number)
        self.root = sandbox.writable_copy(clean_root(), options.folder / self.name)
        self.write("/etc/hostname", self.name)
        self.write("/etc/hosts", f"127.0.0.1 localhost\n127.0.1.1 {self.name}\n")
        self.write("/etc/resolv.conf", f"nameserver {sandbox.GATEWAY}\n")
        for index, root in enumerate(authority.roots):
            self.write(f"/usr/local/share/ca-certificates/test-{index}.crt", root)
        shutil.copy(options.packages / "roost.deb", self.root)
        groups = [group / self.name for group in sandbox.cgroups(options.folder)]
        join = "".join(f"mkdir -p {group}; echo $$ >{group}/cgroup.procs; " for group in groups)
        process = sandbox.spawn(
            options.folder / f"{self.name}.log", "sh", "-ec", join + 'exec "$@"', "sh", "systemd-nspawn", "--quiet",
            "--boot", "--directory", self.root, "--machine", self.name, "--register=no", "--keep-unit",
            "--console=passive", "--resolv-conf=off", "--link-journal=no",
            "--network-namespace-path", sandbox.add_network(number))
        pid = wait_for("systemd", lambda: run("pgrep", "-xP", process.pid, "systemd", status=None).strip())
        self.shell = ["nsenter", "--target", pid, "--all", "--root", "--wd", *ENVIRONMENT, "sh", "-ec"]
        wait_for("the boot", lambda: self.run("systemctl is-system-running", status=None).strip() in
                 ("running", "degraded"), pause=0.3)

    def write(self, path, text):
        file = pathlib.Path(f"{self.root}{path}")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)

    def run(self, script, **options):
        return run(*self.shell, script, **options)

    def service(self, name):
        """A property of roost.service."""
        return self.run(f"systemctl show --value --property {name} roost").strip()

    def journal(self):
        return self.run("journalctl --unit roost --output cat")
