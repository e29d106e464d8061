"""The public types of the library for apps, and their comments. Tests/documentation runs this file as a program."""

import json
import pathlib
import subprocess
import sys

from .build import import_options

MODULE = "RoostClient"


def extract(directory: pathlib.Path, output: pathlib.Path, *options: str) -> None:
    """Writes symbol graphs of the module that is built in `directory`."""
    target = json.loads(subprocess.check_output(["swiftc", "-print-target-info"]))["target"]["triple"]
    subprocess.run(
        ["swift", "symbolgraph-extract", "-module-name", MODULE, "-target", target, *import_options(directory),
         "-output-dir", output, "-skip-synthesized-members", *options], check=True)


if __name__ == "__main__":
    extract(pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2]))
