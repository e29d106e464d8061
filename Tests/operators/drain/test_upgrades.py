"""./cluster/upgrade on a cluster of its own.

Release 0.2 is built from git's history, unless ROOST_OLD_BIN names that program.
"""

import json
import os
import pathlib
import subprocess

import pytest

from harness import build
from harness.nodes import ROOT
from harness.operating import run
from harness.waiting import wait_for

from .case import LocalCluster

pytestmark = [pytest.mark.long, pytest.mark.builds("roost-nemesis")]
RELEASE_0_2 = "d05c1f2b"


def old_program() -> pathlib.Path:
    if ready := os.environ.get("ROOST_OLD_BIN"):
        return pathlib.Path(ready).resolve()
    tree = ROOT / ".build" / "release-0.2"
    tree.mkdir(parents=True, exist_ok=True)
    archive = subprocess.run(["git", "-C", ROOT, "archive", RELEASE_0_2], stdout=subprocess.PIPE, check=False)
    assert archive.returncode == 0, f"Commit {RELEASE_0_2} is missing: run git fetch --unshallow, or set ROOST_OLD_BIN."
    subprocess.run(["tar", "-x", "-C", tree], input=archive.stdout, check=True)
    subprocess.run(["swift", "build", "--build-system", "native", "--product", "roost"], cwd=tree, check=True)
    return tree / ".build/debug/roost"


class SameRelease(LocalCluster):
    def test_every_node_restarts_under_load_with_its_options(self) -> None:
        self.start(build.ROOST)
        self.assertIn("nothing to go back to", self.script("upgrade", "--back", code=1))
        self.assertIn("is not a roost", self.script("upgrade", "--to", self.folder / "missing", code=1))
        self.upgrade(drains=3)
        self.assertEqual([node["boot"] for node in json.loads(self.roost("status", "--json"))], [2, 2, 2])
        self.assertEqual((self.folder / "n3/log").read_text().count("password-cost is low"), 2)


class FromOldRelease(LocalCluster):
    def versions(self) -> tuple[int, set[str]]:
        report = json.loads(self.roost("upgrade", "status", "--json"))
        return report["clusterVersion"], {member["release"] for member in report["members"]}

    def test_up_and_back_and_up_for_good(self) -> None:
        old, new = old_program(), run(build.ROOST, "--version").strip()
        self.start(old)
        self.upgrade("--to", build.ROOST, drains=0)
        self.assertEqual(self.versions(), (6, {new}))
        self.upgrade("--back", drains=3)
        self.assertEqual(self.versions(), (6, {"0.2.0"}))
        self.upgrade("--to", build.ROOST, "--finalize", drains=0)
        self.assertGreater(self.versions()[0], 6)
        self.assertIn("was finalized", self.script("upgrade", "--back", code=1))
        self.assertIn("runs its former program again", self.script("upgrade", "--to", old, "--rate", 10, code=1))
        self.assertEqual(self.versions()[1], {new})

    def test_an_old_node_takes_clients_but_cannot_drain(self) -> None:
        self.start(old_program())
        self.script("kill", "n1")
        self.variables["ROOST_BIN"] = str(build.ROOST)
        self.launch("n1")
        for name in "n1", "n2":
            wait_for("all links", lambda at=name: self.roost("status", "--json", at=at).count('"serving"') == 3, 0.5)
            self.assertIn("release before 0.6", self.roost("node", "drain", "n2", at=name, code=1))
        self.assertIn("Clients go to n2, n3", self.roost("node", "drain", "n1", "--notice", 0))
        self.assertEqual(self.roost("status", "--json", at="n2").count('"serving"'), 3)
