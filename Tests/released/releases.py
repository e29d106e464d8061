"""The folders of the kept releases, and what the tools for them share."""

import argparse
import pathlib

from harness import nodes

HERE = pathlib.Path(__file__).resolve().parent
# One cluster keeps its version, because operators may wait long before they finalize.
UNFINALIZED = HERE / "0.2"


def kept() -> list[pathlib.Path]:
    folders = sorted(HERE.glob("[0-9]*/"))
    assert folders, f"{HERE} has no release: restore its folders with git"
    return folders


def argument_parser(tool: str, description: str) -> argparse.ArgumentParser:
    parser = nodes.script_parser(description, f"./Tests/tool {tool}")
    parser.add_argument("folder", type=pathlib.Path, help="the folder of the release, such as Tests/released/0.8")
    return parser
