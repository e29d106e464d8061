"""A real Prometheus with the files of cluster/monitoring, in which a minute takes a second."""

import re
import subprocess
import urllib.parse
from typing import Any

from harness.http_client import request
from harness.nodes import ROOT
from harness.operating import run
from harness.waiting import wait_for

from .stage import Stage, answers

FILES = ROOT / "cluster/monitoring"
ADDRESS = "127.0.0.1:9090"
# A rate needs several scrapes.
RANGE_SECONDS_MIN = 5


def hastened(rules: str) -> str:
    def shorten(match: re.Match[str]) -> str:
        seconds = int(match[2]) * {"m": 1, "h": 60}[match[3]]
        return f"{match[1]}{max(seconds, RANGE_SECONDS_MIN) if match[1] == '[' else seconds}s"

    return re.sub(r"(for: |\[)(\d+)([mh])\b", shorten, rules)


class Prometheus:
    def __init__(self, stage: Stage) -> None:
        settings = stage.folder / "prometheus.yml"
        run("promtool", "check", "config", "--syntax-only", FILES / settings.name)
        # No Alertmanager runs here.
        shipped = re.sub(r"alerting:\n( .*\n)+", "", (FILES / settings.name).read_text())
        settings.write_text(shipped.replace("10.0.0.", f"{stage.subnet}.").replace("interval: 15s", "interval: 1s"))
        (stage.folder / "roost-alerts.yml").write_text(hastened((FILES / "roost-alerts.yml").read_text()))
        with (stage.folder / "prometheus.log").open("w") as log:
            self.process = subprocess.Popen(
                ["prometheus", "--config.file", settings, "--storage.tsdb.path", stage.folder / "series",
                 "--web.listen-address", ADDRESS], stdout=log, stderr=log)
        wait_for("Prometheus", lambda: answers(f"http://{ADDRESS}/-/ready"), 0.2)
        wait_for("a scrape of each node", lambda: self.values("sum(up)") == [len(stage.hosts)], 0.5)

    def ask(self, resource: str, **parameters: str) -> Any:
        url = f"http://{ADDRESS}/api/v1/{resource}?{urllib.parse.urlencode(parameters)}"
        return request("GET", url).ok().json()["data"]

    def values(self, query: str) -> list[float]:
        return [float(series["value"][1]) for series in self.ask("query", query=query)["result"]]

    def rules(self) -> list[Any]:
        return [rule for group in self.ask("rules")["groups"] for rule in group["rules"]]

    def firing(self) -> dict[str, list[Any]]:
        """The alerts that fire, by name."""
        found: dict[str, list[Any]] = {}
        for alert in self.ask("alerts")["alerts"]:
            if alert["state"] == "firing":
                found.setdefault(alert["labels"]["alertname"], []).append(alert)
        return found
