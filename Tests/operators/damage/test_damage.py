"""Damages each kind of file of real nodes and backups, and checks that nothing is lost in silence.

    ./Tests/run --only damage                                     some cases
    ./Tests/run --only damage --long                              all cases, with a random seed
    ./Tests/run --only damage --long --filter 'one-.*-kill-'      a part. --list shows the names
    DAMAGE_SEED=7 DAMAGE_CASES=one-ring-cut-kill-grow ./Tests/run --only damage     any cases, with commas between them

A name has the nodes, the target, the harm, the moment, and what the operator does next. DAMAGE_LANES sets how many
cases run side by side. The folder of a failed case stays in .build/roost-tests/damage.
"""

import concurrent.futures
import contextlib
import os
import random
import shutil

import pytest

from harness import build, network, nodes

from . import cases, targets
from .backups import DamagedBackups
from .changes import DamagedChanges
from .one_node import OneNode
from .prepared import Prepared
from .running_node import RunningNode
from .servers import Site
from .three_nodes import ThreeNodes

SEED = os.environ.get("DAMAGE_SEED") or str(random.randrange(10**6) if build.IS_LONG else 1)
TRIALS = {None: DamagedBackups, 1: OneNode, 3: ThreeNodes}
FAILED = build.REPORTS / "damage"


def chosen():
    if names := os.environ.get("DAMAGE_CASES"):
        return [pytest.param(cases.named(name), id=name) for name in names.split(",")]
    short = cases.short()
    return [pytest.param(case, id=str(case), marks=[] if case in short else pytest.mark.long) for case in cases.every()]


@pytest.fixture(scope="module")
def prepared(roost, tmp_path_factory):
    """By the number of nodes. The ports stay claimed, because a starting copy looks for its original there."""
    folder = tmp_path_factory.mktemp("prepared")
    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor() as pool:
        futures = {
            size: pool.submit(Prepared, roost, folder / name, stack.enter_context(network.free_ports()), size)
            for size, name in cases.SIZES.items()}
        yield {size: future.result() for size, future in futures.items()}


def play(case, roost, prepared, folder):
    with network.free_ports() as port:
        site = Site(roost, folder / str(case), port)
        kind = RunningNode if case.action in cases.FINDINGS else TRIALS[case.size]
        if case.target in targets.OF_CHANGES:
            kind = DamagedChanges
        trial = kind(case, site, prepared[case.size or 1], random.Random(f"{SEED} {case}"))
        try:
            with site:
                trial.run()
        except Exception as failure:
            FAILED.mkdir(parents=True, exist_ok=True)
            shutil.rmtree(FAILED / str(case), ignore_errors=True)
            for reserve in list(site.folder.rglob("reserve")):
                reserve.unlink()
            kept = shutil.move(site.folder, FAILED)
            failure.add_note(f"DAMAGE_SEED={SEED} DAMAGE_CASES={case}: {trial.damage.notes}. The logs are in {kept}")
            raise
    shutil.rmtree(site.folder)


@pytest.fixture(scope="module")
def outcomes(request, roost, prepared, tmp_path_factory):
    """Starts all chosen cases. They mostly wait for their nodes, so many run side by side."""
    for_each_core = 4 if nodes.is_draft(roost) else 10
    lanes = int(os.environ.get("DAMAGE_LANES") or min(for_each_core * len(os.sched_getaffinity(0)), 24))
    folder = tmp_path_factory.mktemp("cases")
    tests = [item for item in request.session.items if item.path == request.path and "case" in item.fixturenames]
    wanted = [test.callspec.params["case"] for test in tests]
    pool = concurrent.futures.ThreadPoolExecutor(lanes)
    yield {case: pool.submit(play, case, roost, prepared, folder) for case in wanted}
    pool.shutdown(cancel_futures=True)


def test_the_sweep_knows_each_kind_of_file(prepared):
    for each in prepared.values():
        for state in "kill", "term":
            assert not targets.unknown(each.state(state) / "n0", targets.OF_NODES, targets.PASSING)
    backups = prepared[1].state("backed-up") / "backups"
    assert not targets.unknown(backups, targets.OF_BACKUPS, targets.EMPTY_IN_BACKUPS)
    assert len(cases.every()) >= 500


@pytest.mark.parametrize("case", chosen())
def test_nothing_is_lost_in_silence(case, outcomes):
    outcomes[case].result()
