"""The end of a run. A long output is often cut in the middle, so it repeats what has failed."""

import collections
import re
import textwrap
from collections.abc import Iterable, Iterator, Sequence

from . import subjects
from .testing import Result, Test


def minutes(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


def table(results: Sequence[Result]) -> Iterator[str]:
    yield f"{'TOOK':>6} {'CPU':>6} {'PASSED':>6}  SUBJECT"
    for subject in subjects.SUBJECTS.values():
        if own := [result for result in results if subjects.subject_of(result.place) is subject]:
            seconds, cpu = sum(result.seconds for result in own), sum(result.cpu for result in own)
            yield f"{minutes(seconds):>6} {minutes(cpu):>6} {sum(result.passed for result in own):>6}  {subject.name}"


def troubles(results: Sequence[Result]) -> Iterator[str]:
    skipped = [result for result in results if result.skipped and not result.failed]
    for note in dict.fromkeys(result.note for result in skipped):
        yield f"Skipped. {note}"
        files = collections.Counter(result.place.split("::")[0] for result in skipped if result.note == note)
        yield from (f"  {count} in {file}" for file, count in files.items())
    for result in results:
        if result.failed:
            yield f"Failed: {result.place}"
            causes = re.findall(r"^(?:E +|✘ )(.+)", result.note, re.M) or result.note.splitlines()
            places = re.findall(r"^\S+\.py:\d+(?=: in test_)", result.note, re.M)
            yield from (f"  {line[:240]}" for line in places[:1] + causes[:5])


def slow_tests(collected: Sequence[Test]) -> str:
    """How to run what --all leaves out. Empty if there is nothing."""
    places: list[str] = [test.place for test in collected if "slow" in test.markers and "long" not in test.markers]
    names: str = " ".join(sorted({subjects.subject_of(place).name for place in places}))
    return f"For the slow tests ({len(places)}): ./Tests/run --optimized --only {names} -- -m slow" if places else ""


def left_out(collected: Sequence[Test], results: Iterable[Result], is_filtered: bool = False) -> Iterator[str]:
    """Tests of --long are named apart."""
    ran = {result.place: result for result in results if result.passed or result.failed}
    unread = set(subjects.files_in(subjects.EVERYTHING)) - {test.place.split("::")[0] for test in collected}
    missed = {
        test.place for test in collected if "long" not in test.markers
        and (test.place not in ran or ran[test.place].skipped or is_filtered and "swift" in test.markers)}
    begun, lacking = ({subjects.subject_of(place).name for place in places} for places in (ran, unread | missed))
    for title, names in ("Left out", lacking - begun), ("Ran only in part", lacking & begun):
        if names:
            yield textwrap.fill(f"{title}: {', '.join(sorted(names))}.", 120, break_on_hyphens=False)
