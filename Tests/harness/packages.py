"""Installs the packages of packages.toml below .build, with a folder for each group."""

import fcntl
import hashlib
import importlib
import pathlib
import shutil
import subprocess
import sys
import sysconfig
import tomllib

HERE = pathlib.Path(__file__).resolve().parent
TOOLS = HERE.parents[1] / ".build/tools"
PINS = tomllib.loads((HERE / "packages.toml").read_text())


class NotInstalled(Exception):
    pass


def install_once(name, command, advice):
    """Returns the folder `name`. If it is incomplete, `command(folder)` gives the command that fills it.

    Scripts may call this at the same time: one of them installs, and the others wait."""
    folder = TOOLS / name
    complete = folder / ".complete"
    TOOLS.mkdir(parents=True, exist_ok=True)
    with open(TOOLS / f"{name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not complete.exists():
            print(f"Installing {folder}", file=sys.stderr, flush=True)
            shutil.rmtree(folder, ignore_errors=True)
            try:
                subprocess.run(command(folder), check=True, stdin=subprocess.DEVNULL, stdout=sys.stderr)
            except (OSError, subprocess.CalledProcessError) as error:
                raise NotInstalled(f"{error}\n{name} could not be installed. {advice}") from None
            complete.touch()
    return folder


def install(group):
    """Returns the folder of a group. Other versions, or another Python, get another folder."""
    pins = PINS["python"][group]
    digest = hashlib.sha256(repr([pins, sysconfig.get_config_var("SOABI")]).encode()).hexdigest()
    pip = [sys.executable, "-m", "pip", "install", "--quiet", "--root-user-action", "ignore", "--no-warn-conflicts"]
    return install_once(
        f"{group}-{digest[:8]}", lambda folder: [*pip, "--no-deps", "--no-compile", "--target", str(folder), *pins],
        "It needs access to PyPI, and pip: sudo apt-get install -y python3-pip")


def conda_folder(name):
    return TOOLS / "+".join(PINS["conda"][name]).replace("=", "-")


def install_conda(name):
    """Installs a group of programs from conda-forge."""
    create = ["micromamba", "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge"]
    return install_once(
        conda_folder(name).name, lambda folder: [*create, "--prefix", str(folder), *PINS["conda"][name]],
        "Install micromamba (https://mamba.readthedocs.io), which needs access to conda-forge.")


def modules(group, *names):
    """Makes a group importable, in front of the packages of the system. Returns the named modules."""
    folder = str(install(group))
    if folder not in sys.path:
        sys.path.insert(0, folder)
    return [importlib.import_module(name) for name in names]
