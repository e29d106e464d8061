"""A build directory and the sources that it was built from."""

import os
import pathlib
import subprocess

from harness.waiting import PATIENCE

PASSWORD = "correct horse"


class Build:
    def __init__(self, directory: pathlib.Path, scratch: pathlib.Path, port: int) -> None:
        self.directory, self.scratch, self.port = directory.resolve(), scratch, port
        self.roost = self.directory / "roost"
        self.root = next((folder for folder in self.directory.parents if (folder / "Package.swift").exists()), None)
        if not os.access(self.roost, os.X_OK) or self.root is None:
            raise AssertionError(f"{directory} is not a build of roost inside a checkout. Build it with ./Tests/run.")

    def run(self, *arguments: object, given: str = "", **environment: str) -> subprocess.CompletedProcess[str]:
        """Runs `roost` with the given input, and without the caller's settings."""
        return subprocess.run(
            [self.roost, *map(str, arguments)], input=given, capture_output=True, encoding="utf-8", cwd=self.scratch,
            env={"XDG_STATE_HOME": str(self.scratch / "state"), **environment}, timeout=PATIENCE, check=False)

    def output(self, *arguments: object, given: str = "", **environment: str) -> str:
        """Runs a command that must succeed."""
        result = self.run(*arguments, given=given, **environment)
        if result.returncode != 0:
            raise AssertionError(f"roost {' '.join(map(str, arguments))} has failed:\n{result.stdout}{result.stderr}")
        return result.stdout

    def source(self, *patterns: str) -> str:
        """The text of the files below Sources that match, without comment lines."""
        paths = sorted({path for pattern in patterns for path in self.root.glob(f"Sources/**/{pattern}")})
        lines = (line for path in paths for line in path.read_text("utf-8").splitlines())
        return "\n".join(line for line in lines if not line.lstrip().startswith("//"))
