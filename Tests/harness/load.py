"""Runs the load generator against a cluster."""

import json
import pathlib
import subprocess
from collections.abc import Sequence
from typing import Any

from .nodes import Cluster


def run(bench: pathlib.Path, cluster: Cluster, arguments: Sequence[str]) -> Any:
    """Returns the report of a scenario of roost-bench. The accounts of one run serve the next."""
    folder = pathlib.Path(cluster.folder)
    urls = ",".join(node.url for node in cluster.nodes)
    result = subprocess.run(
        [bench, *arguments, "--nodes", urls, "--credentials", folder / "accounts", "--json", folder / "report"],
        capture_output=True, text=True)
    if result.returncode != 0:
        raise AssertionError(f"The load has failed:\n{result.stderr}")
    return json.loads((folder / "report").read_text())
