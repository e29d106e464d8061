"""Raises the version of a sample's cluster, and lets its accounts leave the memory."""

import json
from typing import Any

from harness.nodes import Node
from harness.waiting import wait_for
from released.requesting import admin_request

from .stage import Stage

# The cluster version from which idle accounts are stored as bundles.
BUNDLES = 7


def metrics(node: Node) -> dict[str, float]:
    lines = admin_request(node, "GET", "/metrics")[1].decode().splitlines()
    return {name: float(value) for name, value in (line.rsplit(" ", 1) for line in lines if line.startswith("roost_"))}


def is_finalized(stage: Stage) -> bool:
    found = [metrics(node) for node in stage.nodes if node.process]
    return all(one["roost_cluster_version"] == one["roost_highest_supported_version"] for one in found)


def finalize(stage: Stage) -> Any:
    for found in (metrics(node) for node in stage.nodes if node.process):
        is_early = found["roost_cluster_version"] < BUNDLES and found["roost_account_evictions_total"] > 0
        assert not is_early, "a node has written bundles before the upgrade was finalized"
    wait_for("all members to answer", lambda: "All members support" in stage.operate("upgrade", "status"))
    outcome = json.loads(stage.operate("upgrade", "finalize", "--yes", "--json"))
    wait_for("the highest version on all nodes", lambda: is_finalized(stage))
    return outcome


def wait_until_idle(stage: Stage, online: int = 0) -> None:
    """Waits until only the accounts of the people who are online remain in memory."""
    def is_idle(node: Node) -> bool:
        found = metrics(node)
        return found["roost_idle_accounts"] >= found["roost_accounts"] - online > 0

    wait_for("the accounts to become idle", lambda: all(is_idle(node) for node in stage.nodes if node.process))


def pending(stage: Stage) -> list[float]:
    return [metrics(node)["roost_mailbox_pending_messages"] for node in stage.nodes]
