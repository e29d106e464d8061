"""The build under test. ./Tests/run sets the variables."""

import os
import pathlib

ROOT = pathlib.Path(__file__).resolve().parents[2]
OPTIMIZED = ROOT / ".build/release"
DRAFT = ROOT / ".build-draft/debug"
# Has the programs and the modules. SwiftPM's checkouts lie beside it.
DIRECTORY = pathlib.Path(os.environ.get("TESTED_BUILD", OPTIMIZED))
IS_DRAFT = DIRECTORY == DRAFT
ROOST = pathlib.Path(os.environ.get("ROOST_BIN") or DIRECTORY / "roost").absolute()
# Selects random seeds and full sizes.
IS_LONG = "ROOST_LONG" in os.environ
# Screenshots and other things that a test leaves for its reader.
REPORTS = ROOT / ".build/roost-tests"


def import_options(directory: pathlib.Path = DIRECTORY) -> list[str]:
    """The options with which Swift's tools find the modules of a build."""
    scratch = directory.resolve().parents[1]
    maps = [
        *scratch.parent.glob("Sources/**/module.modulemap"), *directory.resolve().glob("*.build/module.modulemap"),
        *scratch.glob("checkouts/*/Sources/*/include/module.modulemap"),
        *scratch.glob("checkouts/*/Sources/GRDBSQLite/module.modulemap")]
    return [
        "-I", str(directory / "Modules"), "-module-cache-path", str(scratch / "modules-of-tests"),
        *(word for path in maps for word in ("-Xcc", f"-fmodule-map-file={path}"))]
