"""The temporary folder of a run. It holds all temporary files, because an interrupted test does not delete its own."""

import contextlib
import os
import pathlib
import re
import subprocess
import tempfile
from collections.abc import Iterator


def mounts_in(top: pathlib.Path) -> list[str]:
    """The latest come first."""
    points = [line.split()[1] for line in pathlib.Path("/proc/self/mounts").read_bytes().splitlines()]
    paths = [os.fsdecode(re.sub(rb"\\(\d{3})", lambda code: bytes([int(code[1], 8)]), point)) for point in points]
    return [path for path in reversed(paths) if path.startswith(f"{top}/")]


@contextlib.contextmanager
def folder() -> Iterator[pathlib.Path]:
    """Its `tmp` takes the place of /tmp, also for servers that give up root."""
    with tempfile.TemporaryDirectory(prefix="roost-") as name:
        top = pathlib.Path(name).resolve()
        top.chmod(0o711)
        (top / "tmp").mkdir()
        (top / "tmp").chmod(0o1777)
        try:
            yield top
        finally:
            # The small disks of interrupted Swift tests.
            for path in mounts_in(top):
                subprocess.run(["umount", "--lazy", path])
