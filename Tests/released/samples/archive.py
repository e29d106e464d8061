"""The packed part of a sample."""

import os
import pathlib
import subprocess

NAME = "data.tar.xz"
PARTS = [
    "cluster.key", "data.key", "n0/data", "n1/data", "n2/data", "terminals", "browser.json", "roost.yaml",
    "backup.key", "backups"]


def pack(folder: pathlib.Path, sample: pathlib.Path) -> None:
    # A node reserves space with long files of zeros. As holes they cost no time to unpack.
    for path in folder.glob("n?/data/**/reserve"):
        size = path.stat().st_size
        os.truncate(path, 0)
        os.truncate(path, size)
    subprocess.run(
        ["tar", "--create", "--xz", "--sparse", "--sort=name", "--owner=0", "--group=0", "--numeric-owner",
         "--exclude=socket", "--file", sample / NAME, "--directory", folder,
         *(part for part in PARTS if (folder / part).exists())], check=True)


def unpack(sample: pathlib.Path, folder: pathlib.Path) -> None:
    subprocess.run(
        ["tar", "--extract", "--touch", "--no-same-owner", "--file", sample / NAME, "--directory", folder], check=True)
