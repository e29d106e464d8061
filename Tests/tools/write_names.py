"""Writes the lists of a new release: its commands, settings, routes, metrics, frames and Swift declarations."""

import pathlib

from harness import build
from released import releases
from released.surfaces import listing

parser = releases.argument_parser("write-names", __doc__)
parser.add_argument(
    "build", nargs="?", type=pathlib.Path, default=build.DIRECTORY,
    help="the directory with roost and its modules, inside a checkout (default: the release build)")
options = parser.parse_args()

if any(options.folder.glob("*.txt")):
    raise SystemExit(f"{options.folder} has lists, which must stay as they are. Choose another folder.")
options.folder.mkdir(parents=True, exist_ok=True)
for name, entries in listing.take(options.build, set()).items():
    (options.folder / f"{name}.txt").write_text("".join(f"{entry}\n" for entry in sorted(entries)), "utf-8")
