"""The build under test. ./Tests/run sets the variables."""

import os
import pathlib

ROOT = pathlib.Path(__file__).resolve().parents[2]
OPTIMIZED = ROOT / ".build/release"
DRAFT = ROOT / ".build-draft/debug"
# Has the programs and the modules. SwiftPM's checkouts lie beside it.
DIRECTORY = pathlib.Path(os.environ.get("TESTED_BUILD", OPTIMIZED))
ROOST = pathlib.Path(os.environ.get("ROOST_BIN") or DIRECTORY / "roost").absolute()
# Selects random seeds and full sizes.
IS_LONG = "ROOST_LONG" in os.environ
# Screenshots and other things that a test leaves for its reader.
REPORTS = ROOT / ".build/roost-tests"
