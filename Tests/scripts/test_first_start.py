"""./cluster/up, and the commands that it suggests."""

import json
import os
import re
import shutil

import pytest
from harness import build, nodes
from harness.operating import run

BENCH = build.DIRECTORY / "roost-bench"


@pytest.fixture
def script(tmp_path, port, monkeypatch, stand_in):
    stand_in("swift", "exit 1")
    monkeypatch.delenv("ROOST_BIN")
    for name, value in {
            "CLUSTER_DIR": tmp_path / "cluster", "CLUSTER_PORT": port, "PASSWORD_COST": 4, "BENCH_BIN": BENCH,
            "BENCH_CREDENTIALS": tmp_path / "accounts"}.items():
        monkeypatch.setenv(f"ROOST_{name}", str(value))
    yield lambda *words, **options: run(*words, cwd=build.ROOT, timeout=900, **options)
    run(build.ROOT / "cluster/down")


@pytest.mark.builds("roost-bench")
def test_the_scripts_go_on_with_the_program_of_the_cluster_and_name_a_draft(roost, script, tmp_path):
    own = shutil.copy(roost, tmp_path / "own roost")
    is_draft = nodes.is_draft(own)
    assert roost.parent != build.DIRECTORY or is_draft == build.IS_DRAFT
    started = script("env", f"ROOST_BIN={own}", "cluster/up")
    assert ("This is a draft" in started) == is_draft

    load = re.search(r"\./bench/run .*", started)[0].replace("--seconds 10", "--seconds 1").split()
    assert bool(re.search("DRAFT.*127.0.0.1", script(*load, "--json", tmp_path / "report"))) == is_draft
    assert ("127.0.0.1" in str(json.loads((tmp_path / "report").read_text()).get("drafts"))) == is_draft
    if is_draft:
        assert "refuses the figures of a draft" in script(*load, "--save", code=1)
    assert ("A draft runs on n1, n2, n3" in script("cluster/status")) == is_draft

    script("cluster/kill", "n3")
    pid = re.search(r"pid (\d+)", script("cluster/start", "n3"))[1]
    assert os.path.samefile(f"/proc/{pid}/exe", own)
    assert ("./cluster/up --draft" in script("cluster/down")) == is_draft
    os.remove(own)
    assert "own roost is gone" in script("cluster/start", "n3", code=1)


def test_a_wipe_deletes_the_folders_of_removed_nodes_too(tmp_path):
    (tmp_path / "nodes").write_text("1\n")
    for name in "n1", "n2", "n12":
        (tmp_path / name).mkdir()
        (tmp_path / name / "log").touch()
    run("env", f"ROOST_CLUSTER_DIR={tmp_path}", build.ROOT / "cluster/down", "--wipe")
    assert os.listdir(tmp_path) == ["lock"]


@pytest.mark.parametrize("variable, command", [
    ("ROOST_BIN", "bench/all"), ("ROOST_BIN", "bench/compare"), ("ROOST_COUNTS_BIN", "bench/counts")])
def test_figures_that_are_kept_refuse_a_draft(stand_in, variable, command):
    draft = stand_in("roost", "echo 0.7.0-draft")
    assert "is a draft" in run("env", f"{variable}={draft}", build.ROOT / command, code=1 + (command == "bench/all"))
