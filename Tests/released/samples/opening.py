"""Opens a copy of a sample."""

import datetime
import json
import pathlib
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from . import archive, first_story, idling, inventory, records_story, regions, restored
from .expecting import expect
from .first_opening import FirstCopy
from .records_opening import RecordsCopy
from .sequel import Sequel
from .stage import Stage, fixed_ports

CONTENTS = "contents.json"
# How long the nodes and the clients seem to have been stopped.
PAUSE = datetime.timedelta(hours=1)


class Copy(Stage):
    def __init__(self, roost: pathlib.Path, sample: pathlib.Path, contents: dict[str, Any]) -> None:
        super().__init__(roost, datetime.datetime.fromisoformat(contents["time"]) + PAUSE)
        self.contents = contents
        self.tokens = contents["tokens"]
        self.browser = None
        archive.unpack(sample, self.folder)

    def inventory(self, with_browser: bool) -> Iterator[tuple[str, Any]]:
        """Yields the parts of the list of contents. Afterwards the nodes run, and the browser is offline."""
        group = self.contents["group"]
        yield "logs", inventory.of_logs(self)
        yield "terminals", inventory.of_terminals(self, group)
        if "lost" in self.contents:
            yield "losses", inventory.of_losses(self)
        self.start_nodes()
        yield "nodes", inventory.of_nodes(self, list(self.contents.get("nodes") or inventory.questions(self, group)))
        if with_browser:
            # This import installs Playwright.
            from .browser import Browser

            self.browser = Browser(self, "mira")
            yield "browser", inventory.of_browser(self.browser, group)

    def finalize_and_find_everything_again(self) -> None:
        pending = idling.pending(self)
        idling.finalize(self)
        idling.wait_until_idle(self)
        self.stop_nodes()
        self.start_nodes()
        expect(idling.pending(self), pending, "the messages in idle accounts")
        recorded = {asked: answer for asked, answer in self.contents["nodes"].items() if not asked.endswith("/ring")}
        expect(inventory.of_nodes(self, list(recorded)), recorded, "nodes")
        assert idling.metrics(self.nodes[0])["roost_account_loads_total"] > 0, "no answer came from a bundle"


def contents_of(sample: pathlib.Path) -> dict[str, Any]:
    return json.loads((sample / CONTENTS).read_text("utf-8"))


@fixed_ports()
def check(roost: pathlib.Path, sample: pathlib.Path, finalizes: bool = True, with_browser: bool = True) -> None:
    """Raises AssertionError at the first step that fails."""
    contents = contents_of(sample)
    start = time.monotonic()

    def passed(step: str) -> None:
        print(f"ok  {sample.name}: {step} ({time.monotonic() - start:.0f} s)", flush=True)

    def take(steps: Iterable[Callable[[], None]]) -> None:
        for step in steps:
            step()
            passed(step.__name__.replace("_", " "))

    if contents["release"] == first_story.RELEASE:
        with FirstCopy(roost, sample, contents, datetime.datetime.fromisoformat(contents["time"]) + PAUSE) as first:
            return take(first.steps)
    if contents["release"] == records_story.RELEASE:
        with RecordsCopy(roost, sample, contents) as records:
            return take(records.steps)
    copies = {restored.RELEASE: restored.RestoredCopy, regions.RELEASE: regions.RegionsCopy}
    if contents["release"] in copies:
        later = datetime.datetime.fromisoformat(contents["time"]) + PAUSE
        with copies[contents["release"]](roost, sample, contents, later) as opened:
            return take(opened.steps)
    with Copy(roost, sample, contents) as copy:
        for part, found in copy.inventory(with_browser):
            expect(found, contents[part], part)
            passed(f"find everything in the {part}")
        if finalizes and not idling.is_finalized(copy):
            take([copy.finalize_and_find_everything_again])
        take(Sequel(copy, copy.browser, contents).steps)
