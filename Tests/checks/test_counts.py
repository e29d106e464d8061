"""Counts of work, which vary less between machines than times."""

import pytest
from harness import build

from .running import check, computes

pytestmark = [pytest.mark.optimized, computes]
COUNTS = build.DIRECTORY / "roost-counts"


@pytest.mark.builds("roost-counts")
@pytest.mark.needs("valgrind", "tested-swift")
def test_instructions_of_the_hot_path():
    check("env", f"ROOST_COUNTS_BIN={COUNTS}", "bench/counts", "--check")


@pytest.mark.builds("roost-counts")
def test_the_work_for_a_day_and_for_a_large_group():
    def totals(text):
        rows = (line.split() for line in text.splitlines() if ":" not in line)
        return {" ".join(row[:3]): float(row[3]) for row in rows}

    kept = totals((build.ROOT / "bench/work.txt").read_text())
    options = "--day", "3", "--people", "100", "--group", "3"
    counted = totals(check(COUNTS, *options))
    assert counted.keys() == kept.keys()
    risen = {name: (kept[name], count) for name, count in counted.items() if count > 1.03 * kept[name]}
    command = f"roost-counts {' '.join(options)} | grep -v : > bench/work.txt"
    assert not risen, f"if that is intended, run `{command}`, and give the reason in the commit"


@pytest.mark.builds("roost-counts")
def test_more_idle_clients_than_the_default_cache_holds():
    check(COUNTS, "--idle-clients", 25000)


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.builds("roost-bench")
def test_system_calls_for_a_message_at_full_speed(roost, port):
    """A turn has a millisecond of work, so a slow machine needs more calls. `WorkSharesTests` checks its size."""
    check("bench/calls", roost, "--port", port, "--bench", build.DIRECTORY / "roost-bench")
