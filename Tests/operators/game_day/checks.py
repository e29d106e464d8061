"""What must hold for the files of cluster/monitoring, and before, during and after each failure."""

import json
import math
import re
import subprocess
import time
from collections.abc import Callable

from harness.waiting import PATIENCE

from .crowd import Crowd
from .failures import FAILURES, Failure
from .prometheus import FILES, Prometheus
from .stage import Stage

# A busy machine raises these by itself.
LOAD_ALERTS = {"RoostSlowSent", "RoostLoopPauses"}
# promtool wants seconds, but a name that was released stays.
RELEASED_NAME = 'roost_certificate_days_left use base unit "seconds" instead of "days"'


def eventually(check: Callable[[], str | None]) -> str | None:
    """Repeats a check until it passes. Unlike `wait_for`, it fails with what the check saw last."""
    deadline = time.monotonic() + PATIENCE
    while True:
        try:
            return check()
        except AssertionError:
            if time.monotonic() > deadline:
                raise
        time.sleep(1)


class GameDay:
    def __init__(self, stage: Stage) -> None:
        self.stage, self.crowd, self.prometheus = stage, Crowd(stage), Prometheus(stage)

    def check_metrics(self) -> None:
        for host in self.stage.hosts:
            result = subprocess.run(
                ["promtool", "check", "metrics"], input=host.read("/metrics"), capture_output=True, text=True)
            assert result.returncode == 0 or result.stderr.strip() == RELEASED_NAME, result.stderr
        for rule in self.prometheus.rules():
            assert rule["health"] == "ok" and rule["annotations"].keys() >= {"summary", "command"}, rule
        print("✓ promtool accepts the metrics, apart from the unit in the name roost_certificate_days_left")

    def check_grafana(self) -> None:
        dashboard = json.loads((FILES / "grafana.json").read_text())
        (jobs,) = (each["query"] for each in dashboard["templating"]["list"] if each["name"] == "job")
        metric, label = re.fullmatch(r"label_values\((\w+), (\w+)\)", jobs).groups()
        assert self.prometheus.ask(f"label/{label}/values", **{"match[]": metric}) == ["roost"], jobs
        queries = [target["expr"] for panel in dashboard["panels"] for target in panel["targets"]]
        for query in queries:
            values = self.prometheus.values(query.replace("$job", "roost").replace("$__rate_interval", "1m"))
            assert values and all(map(math.isfinite, values)), f"{query} returns {values}"
        print(f"✓ all {len(queries)} queries of the Grafana file return data")

    def check_calm(self) -> None:
        firing = self.prometheus.firing()
        assert firing.keys() <= LOAD_ALERTS, f"alerts fire without a failure: {firing}"
        for host in self.stage.hosts:
            for problem in host.overview()["problems"]:
                assert all(problem["kind"] != each.kind for each in FAILURES.values()), f"{host.name} says: {problem}"

    def check_alert(self, failure: Failure) -> str:
        firing, n3 = self.prometheus.firing(), self.stage.n3
        assert firing.keys() - LOAD_ALERTS - set(failure.also) == {failure.alert}, f"these alerts fire: {firing}"
        texts = ["{summary} `{command}`".format(**alert["annotations"]) for alert in firing[failure.alert]]
        for text in texts:
            assert not re.search("<error|<no value>|  ", text), f"the alert's text has a gap: {text}"
            assert not failure.blames_n3 or n3.name in text or n3.admin in text, f"the wrong node: {text}"
        return f"{failure.alert}: {max(texts)}"

    def check_sentences(self, failure: Failure) -> str:
        """The operator may open the dashboard of any node that runs."""
        speakers: dict[str, list[str]] = {}
        for host in (host for host in self.stage.hosts if host.process.returncode is None):
            overview = host.overview()
            sentence, kinds = overview["headline"], [problem["kind"] for problem in overview["problems"]]
            is_right = re.search(failure.cause, sentence) and f"`{failure.command}" in sentence
            assert is_right and kinds[:1] == [failure.kind], f"{host.name} finds {kinds}, and says: {sentence}"
            speakers.setdefault(sentence, []).append(host.name)
        return "\n  ".join(f"{', '.join(names)}: {sentence}" for sentence, names in speakers.items())

    def settle(self) -> None:
        self.stage.wait_until("/readyz")
        self.crowd.wait_for_delivery()
        eventually(self.check_calm)

    def play(self, name: str) -> None:
        """Expects a settled cluster, and leaves one."""
        print(name)
        failure, start = FAILURES[name], time.monotonic()
        with failure.make(self.stage):
            print(" ", eventually(lambda: self.check_alert(failure)))
            print(" ", eventually(lambda: self.check_sentences(failure)))
            told = time.monotonic()
            if not failure.is_outage:
                self.crowd.wait_for_delivery()
        self.settle()
        print(f"✓ {name}: told after {told - start:.0f} s, and quiet again {time.monotonic() - told:.0f} s later")
