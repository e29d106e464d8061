"""The folders of the kept releases, and what the scripts for them share."""

import argparse
import os
import pathlib
import signal
import sys

from harness import nodes

HERE = pathlib.Path(__file__).resolve().parent


def kept() -> list[pathlib.Path]:
    folders = sorted(HERE.glob("[0-9]*/"))
    if not folders:
        raise SystemExit(f"{HERE} has no release: restore its folders with git")
    return folders


def argument_parser(description: str) -> argparse.ArgumentParser:
    # Without this, the nodes would outlive a script that is terminated.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    return argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)


def add_program(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "roost", nargs="?", type=nodes.program,
        default=os.environ.get("ROOST_BIN", str(nodes.ROOT / ".build/release/roost")),
        help="the program (default: ROOST_BIN, or the release build)")
