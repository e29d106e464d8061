"""What the cases with one node and with three have in common."""

import signal

from harness import waiting
from harness.http_client import request

from . import harms, segments, targets
from .servers import admin, copy, data, eventually, is_running
from .story import READER

CONTROL_HEADER_BYTES = 16


class Trial:
    """The first node is the victim."""

    def __init__(self, case, site, prepared, random):
        self.case, self.site, self.prepared, self.random = case, site, prepared, random
        self.story = prepared.story.copy()
        self.damage = harms.Damage()
        self.name = case.target.name if case.target else "nothing"
        self.state = prepared.state("kill" if case.moment == "kill" else "term")
        self.victim, *self.others = [site.node(self.state / f"n{number}") for number in range(prepared.size)]
        copy(self.state / "backups", site.backups)

    def harm(self, target, harm):
        if not target:
            return harms.Damage()
        return harms.apply(target, harm, data(self.victim), self.story, self.random, self.older)

    def older(self, path):
        """A running node also has copies from a moment ago."""
        states = [*(self.prepared.state(name) / "n0" for name in ("early", "middle")), self.site.folder / "recent"]
        return [source for state in states if (source := state / path.relative_to(data(self.victim))).exists()]

    def run_for_a_while(self):
        """Starts all nodes, and gives the open segment some messages."""
        def has_the_last():
            assert any(self.story.messages[-1].body in record.body for record in segments.records(data(self.victim)))

        self.site.start(self.victim, *self.others)
        self.story.write(self.victim, READER, 1)
        eventually(has_the_last)
        if self.name == "last-segment":
            (self.site.folder / "recent/log").mkdir(parents=True)
            copy(newest := segments.paths(data(self.victim))[-1], self.site.folder / "recent/log" / newest.name)
        self.story.write(self.victim, READER, 2)
        eventually(has_the_last)

    def harm_while_running(self):
        self.victim.freeze()
        try:
            damage = self.harm(self.case.target, self.case.harm)
        finally:
            self.victim.process.send_signal(signal.SIGCONT)
        if self.case.action == "restart":
            # A node may end by itself when a folder vanishes under it.
            self.victim.kill(signal.SIGTERM) if self.name.endswith("folder") else self.site.stop(self.victim)
        return damage

    def exit_code(self):
        """Waits until the victim is ready, for None, or has ended."""
        def has_decided():
            if is_running(self.victim):
                request("GET", self.victim.url + "/readyz", timeout=waiting.PATIENCE).ok()

        eventually(has_decided)
        return self.victim.process.poll()

    def expect_repair(self, has_peers):
        """The victim must rid itself of all damage, without a restart."""
        def is_repaired():
            for path, content in self.damage.files.items():
                if self.case.target.heals:
                    assert path.exists() and path.read_bytes() != content, f"{path} is not written again"
                    self.expect_equal_copies(path)
            for file in self.story.files if has_peers else []:
                stored = data(self.victim) / "media" / file.name[:2] / file.name
                assert stored.read_bytes() == file.body and stored.with_suffix(".info").exists(), f"{file} is damaged"
            self.site.run("log", "inspect", data(self.victim))
            assert not self.status()["slotsQuarantined"], "slots stay quarantined"

        eventually(is_repaired)

    def expect_equal_copies(self, path):
        """Other bytes are no repair yet. The first file has the content behind a header, and its copy at the end."""
        if path.suffix == ".info":
            pair = [data(self.victim) / folder / path.parent.name / path.name for folder in ("media", "media-records")]
        else:
            pair = [path.with_suffix(""), path.with_suffix(".copy")]
        first, second = (file.read_bytes() for file in pair)
        content = first[CONTROL_HEADER_BYTES:]
        assert content and int.from_bytes(first[8:12], "little") == len(content), f"{pair[0]} is not whole"
        assert second.endswith(content), f"{pair[0]} differs from {pair[1]}"

    def status(self):
        return next(entry for entry in admin(self.victim, "status") if entry["name"] == self.victim.folder.name)

    def expect_service(self, node, missing=(), has_loss=False):
        """People go on."""
        self.story.write_on(node, missing, has_loss)
        if self.name.startswith(("upload", "media", "nothing")):
            self.story.finish_upload(node)
            assert not set(self.story.missing(node)).difference(missing), "the finished upload cannot be read"

    def expect_known_files(self):
        for node in self.site.nodes:
            unknown = targets.unknown(data(node), targets.OF_NODES, targets.PASSING)
            assert not unknown, f"targets.py knows no file like {unknown}"
        unknown = targets.unknown(self.site.backups, targets.OF_BACKUPS, targets.EMPTY_IN_BACKUPS)
        assert not unknown, f"targets.py knows no file of a backup like {unknown}"
