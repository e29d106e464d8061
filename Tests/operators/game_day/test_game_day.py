"""Makes real failures in a cluster under load. For each, Prometheus must fire the right alert of cluster/monitoring,
and the dashboard's first sentence must name the cause and the command. Both must be quiet before and after.

Networks, disks and processes are in namespaces that end with the test.
"""

import os
import re
import subprocess
import sys

import pytest

from harness.build import ROOT
from harness.operating import run

from .failures import FAILURES
from .prometheus import FILES

# These share one cluster.
SHORT = ["dead-node", "full-disk"]
LONG = [pytest.param([name], marks=pytest.mark.long) for name in FAILURES if name not in SHORT]


@pytest.mark.needs("prometheus")
def test_the_rules_pass_their_tests_and_match_the_manual_and_the_metrics():
    rules, tests = FILES / "roost-alerts.yml", FILES / "roost-alerts.test.yml"
    run("promtool", "check", "rules", "--lint-fatal", rules)
    run("env", "GOGC=400", "promtool", "test", "rules", tests)
    alerts = set(re.findall(r"alert: (\w+)", rules.read_text()))
    for path in (tests, ROOT / "Sources/Docs/Run/Alerts.md"):
        named = set(re.findall(r"\bRoost[A-Z]\w+", path.read_text()))
        assert named == alerts, f"{path.name} and the rules differ in {named ^ alerts}"
    # A rule with a misspelt metric passes its tests, and never fires.
    known = (ROOT / "Sources/Server/Shells/RoostServer/Metrics/MetricHelp.swift").read_text()
    for name in re.findall(r"roost_\w+", rules.read_text()):
        assert f'"{name.removesuffix("_bucket")}"' in known, f"no node has the metric {name}"


@pytest.mark.needs("root", "prometheus", "iproute2", "openssl", "strace", "libfaketime")
@pytest.mark.parametrize("names", [SHORT, *LONG], ids=",".join)
def test_the_operator_is_told(roost, tmp_path, names):
    unshare = ["unshare", "--net", "--mount-proc", "--pid", "--kill-child"]
    code = subprocess.run(
        [*unshare, sys.executable, "-uP", "-m", "operators.game_day.story", roost, tmp_path, *names],
        stdin=subprocess.DEVNULL, env={**os.environ, "no_proxy": "*", "PYTHONPATH": ROOT / "Tests"}).returncode
    if code != 0:
        for log in sorted(tmp_path.glob("*.log")):
            print(f"The end of {log.name}:", *log.read_text().splitlines()[-10:], sep="\n  ")
    assert code == 0
