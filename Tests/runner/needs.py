"""Provides what tests name in their marker `needs`."""

import os
import shutil
import subprocess
from collections.abc import Iterable

from harness import packages
from harness.build import ROOT

from . import processes

IS_ROOT = os.geteuid() == 0
IS_CI = os.environ.get("CI", "").lower() not in ("", "0", "false")
CONDA = "conda:"
# Without micromamba, the user's own copy of these will do.
OWN_COPIES = {"seaweedfs": "weed"}


def holds(function: str, *arguments: str) -> bool:
    """Asks a function of cluster/lib.sh."""
    command = ["bash", "-c", 'source "$0" && "$@"', ROOT / "cluster/lib.sh", function, *arguments]
    return subprocess.run(command).returncode == 0


def missing_packages(needs: Iterable[str]) -> list[str]:
    names = sorted(name for name in needs if name not in ("root", "tested-swift") and not name.startswith(CONDA))
    if not shutil.which("dpkg-query"):
        return [name for name in names if not shutil.which(name)]
    return [name for name in names if not holds("is_installed", name)]


class Machine:
    """Installs what it can. A failed installation ends the run."""

    def __init__(self, needs: set[str]) -> None:
        # What to do about each need that is not met.
        self.advice: dict[str, str] = {}
        if not IS_ROOT:
            self.advice["root"] = "Needs root"
        if "tested-swift" in needs and not holds("is_tested_swift"):
            self.advice["tested-swift"] = "Needs the version of Swift that the README names"
        if missing := missing_packages(needs):
            self._install_packages(missing)
        for need in sorted(needs):
            if need.startswith(CONDA):
                self._install_conda(need.removeprefix(CONDA))

    def _install_packages(self, missing: list[str]) -> None:
        if not shutil.which("apt-get"):
            self.advice |= {name: f"Needs what Debian has in its package {name}" for name in missing}
        elif not IS_ROOT:
            self.advice |= dict.fromkeys(missing, f"Needs: sudo ./cluster/apt-install {' '.join(missing)}")
        elif processes.finish([ROOT / "cluster/apt-install", *missing]) != 0:
            raise SystemExit(1)

    def _install_conda(self, name: str) -> None:
        if shutil.which("micromamba") or (packages.conda_folder(name) / ".complete").exists():
            packages.install_conda(name)
        elif name not in OWN_COPIES or not shutil.which(OWN_COPIES[name]):
            self.advice[CONDA + name] = f"Needs micromamba (https://mamba.readthedocs.io), to install {name}"

    def obstacle(self, needs: Iterable[str]) -> str | None:
        return next((advice for need, advice in self.advice.items() if need in needs), None)
