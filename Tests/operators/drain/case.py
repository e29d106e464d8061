"""Three nodes that the scripts of ./cluster start."""

import os
import pathlib
import tempfile
import unittest

import pytest

from harness import build
from harness.nodes import ROOT
from harness.operating import run
from harness.waiting import PATIENCE, wait_for


@pytest.mark.usefixtures("for_unittest")
class LocalCluster(unittest.TestCase):
    def start(self, program: pathlib.Path) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="roost-upgrade-")))
        self.variables = {
            "ROOST_NEMESIS_BIN": str(build.DIRECTORY / "roost-nemesis"), **os.environ,
            "ROOST_BIN": str(program), "ROOST_CLUSTER_DIR": str(self.folder), "ROOST_CLUSTER_PORT": str(self.port)}
        self.addCleanup(self.script, "down", "--wipe")
        for name in "n1", "n2", "n3":
            self.launch(name)
        self.roost("init", "--expect", 3, "--slots", 64)

    def launch(self, name: str) -> None:
        self.script("launch", name, "--loops", 1, "--password-cost", 4)
        log = self.folder / name / "log"
        wait_for(f"the banner of {name}", lambda: "WebSocket" in log.read_text().rpartition("cluster/launch")[2])

    def script(self, name: str, *words: object, code: int = 0) -> str:
        return run(ROOT / "cluster" / name, *words, code=code, env=self.variables, timeout=5 * PATIENCE)

    def roost(self, *words: object, at: str = "n1", code: int = 0) -> str:
        return run(build.ROOST, *words, "--data", self.folder / at / "data", code=code)

    def upgrade(self, *words: object, drains: int) -> None:
        output = self.script("upgrade", "--over", 1, "--rate", 100, *words)
        self.assertRegex(output, r"acknowledged ([1-9]\d*), received \1, lost 0, misordered 0, damaged 0")
        self.assertEqual(output.count("✓ Draining"), drains, output)
        print(output)
