"""Old nodes start again after their cluster was restored."""

import json
import pathlib
import shutil

import pytest

from harness import nodes
from harness.operating import admin_request, finish, run
from harness.regions import peer_address
from harness.waiting import wait_for

from .case import OPTIONS, admin


def operate(node, *words, code=0):
    return finish(node.command[0], *words, "--data", node.folder / "data", code=code).stdout


def alarms(node):
    return [problem for problem in admin(node, "overview")["problems"] if problem["kind"] == "twoGenerations"]


def supplant(cluster, is_restored=True):
    """Puts a cluster of one node at the first address, and starts the second old node again."""
    new, old = cluster.nodes
    backups = pathlib.Path(cluster.folder) / "backups"
    nodes.register(new, "ada")
    operate(new, "backup", backups, "--pace", 100)
    for node in cluster.nodes:
        node.kill()
    shutil.rmtree(new.folder / "data")
    new.command[new.command.index("--seeds") + 1] = peer_address(new)
    new.start()
    new.wait_until_ready("/livez")
    operate(new, *(["restore", backups] if is_restored else ["init", "--slots", 8]), "--expect", 1)
    old.start()
    old.wait_until_ready("/livez")
    wait_for("the old node has started", lambda: admin(old, "overview") != "STARTING")
    return new, old


@pytest.mark.parametrize("has_bystanders", [False, pytest.param(True, marks=pytest.mark.long)])
def test_both_generations_report_each_other_until_the_old_one_stops(roost, start_cluster, tmp_path, has_bystanders):
    run(roost, "key", "new", tmp_path / "key")
    keyed = [*OPTIONS, "--cluster-key", str(tmp_path / "key")]
    bystanders = []
    if has_bystanders:
        # A pair without a key, and an unrelated one. They meet first, and are asked last.
        bystanders += supplant(start_cluster(2, OPTIONS, 8))
        bystanders += supplant(start_cluster(2, keyed, 8), is_restored=False)
    new, old = supplant(start_cluster(2, keyed, 8))
    advice = {
        new: f"old nodes from before the restore run at {peer_address(old)}",
        old: "unless the restore was a trial, on the old nodes (n1), run",
    }
    for node, words in advice.items():
        wait_for("the alarm", lambda node=node: alarms(node), 0.3)
        assert words in json.loads(operate(node, "status", "--check", "--json", code=2))["headline"]
        for said in operate(node, "status"), operate(node, "status", "--check", code=2):
            assert words in said
            assert not any(bad in said for bad in ("roost replace", "roost forget", "systemctl start"))
        assert 'roost_problem{kind="twoGenerations",severity="critical"} 1' in admin_request(node, "/metrics")
    settings = tmp_path / "roost.yaml"
    settings.write_text(f"data: {new.folder}/data\nlisten: {new.url[7:]}\npeer-listen: {peer_address(new)}\n")
    results = json.loads(finish(roost, "doctor", "--config", settings, "--json", code=1).stdout)
    assert [result["level"] for result in results if advice[new] in result["text"]] == ["failed"]

    old.kill()
    wait_for("the end of the alarm", lambda: not alarms(new), 0.5)
    assert "twoGenerations" not in admin_request(new, "/metrics")
    assert [alarm for node in bystanders for alarm in alarms(node)] == []
