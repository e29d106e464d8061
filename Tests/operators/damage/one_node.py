"""A single node delivers everything, or says what it has lost until an operator accepts that."""

import hashlib
import json
import signal

from . import segments, targets
from .servers import REFUSED, SLOTS, data, eventually, is_running
from .story import PASSWORD, SENDER, Fact, File, Message, ask, error
from .trial import Trial


def whole(address):
    return address.partition("/")[0]


def slot_of(address):
    return hashlib.sha256(address.encode()).digest()[0] * SLOTS // 256


class OneNode(Trial):
    def run(self):
        case = self.case
        if case.target and case.target.follows:
            self.harm_after_a_loss()
        elif case.moment == "running":
            self.run_for_a_while()
            self.damage = self.harm_while_running()
        else:
            self.damage = self.harm(case.target, case.harm)
        if self.name in ("data-folder", "both-identity"):
            return self.go_back()
        if self.name == "both-ring":
            self.create_the_ring_again()
        elif not is_running(self.victim):
            self.site.start(self.victim)
        self.node = self.victim
        self.expect_closed_names()
        getattr(self, case.action)()
        if self.node is self.victim or case.action == "grow":
            if case.moment == "running" and case.action != "restart":
                # What is still in memory is not saved. A start also begins the next reading of all files.
                self.site.restart(self.victim)
            self.expect_repair(has_peers=False)
            if self.damage.media:
                eventually(self.has_read_its_media)
        missing = eventually(self.expect_named)
        if self.site.losses(self.node):
            assert not self.damage.is_harmless, f"a false alarm: {self.site.losses(self.node)}"
            self.live_with_the_loss(missing)
            self.accept(missing)
        else:
            self.site.expect_health(self.node)
            self.expect_service(self.node)
        self.expect_known_files()

    def harm_after_a_loss(self):
        def is_recorded():
            assert self.site.losses(self.victim) and len(targets.BY_NAME["both-losses"].paths(data(self.victim))) == 2
            assert self.kept() and self.case.target.paths(data(self.victim))

        self.damage = first = self.harm(targets.BY_NAME[self.case.target.follows], "flip")
        first.files = {}
        self.site.start(self.victim)
        eventually(is_recorded)
        self.expect_repair(has_peers=False)
        if self.case.moment == "running":
            second = self.harm_while_running()
        else:
            self.victim.kill(signal.SIGKILL if self.case.moment == "kill" else signal.SIGTERM)
            second = self.harm(self.case.target, self.case.harm)
        first.notes += second.notes
        first.files = second.files

    def go_back(self):
        """The node cannot serve its data. Sources/Docs/Run/Damage.md excuses an older copy of everything."""
        early = self.prepared.early_story
        self.victim.start()
        if self.case.harm == "older":
            self.victim.wait_until_ready()
            return early.expect_all(self.victim, "the older directory")
        if self.name == "data-folder":
            self.expect_waiting()
        else:
            assert self.exit_code() == REFUSED
            assert "roost restore" in (self.victim.folder / "log").read_text(), "the refusal gives no advice"
        restored = self.site.spare()
        self.site.restore(restored)
        early.expect_all(restored, "the backup")

    def expect_waiting(self):
        def is_critical():
            self.site.run("status", "--check", at=self.victim, code=2)

        self.victim.wait_until_ready("/livez")
        eventually(is_critical)

    def create_the_ring_again(self):
        """As Sources/Docs/Run/Damage.md says."""
        if self.case.harm != "remove":
            self.victim.start()
            assert self.exit_code() == REFUSED
            for path in self.damage.files:
                path.unlink()
        self.victim.start()
        self.expect_waiting()
        self.site.run("init", "--expect", 1, "--slots", SLOTS, at=self.victim)
        self.victim.wait_until_ready()

    def restart(self):
        """It has happened already."""

    def backup(self, *options):
        [older] = self.site.indexes()
        self.site.back_up(self.node, "--keep", 1, *options)
        restored = self.site.spare()
        self.site.restore(restored, "--number", 2)
        lacking = self.story.missing(restored)
        restored.kill()
        self.expect_no_more_than_the_damage(lacking, "the backup")
        if lacking:
            assert older.exists(), f"a backup without {lacking} has deleted the one before"
            eventually(self.expect_loss_of, lacking)
        if self.damage.is_harmless:
            assert not older.exists(), "--keep 1 deletes nothing"
        return lacking

    def grow(self):
        self.node = self.site.grow(2, self.victim)[0]

    def shrink(self):
        """The data and the record of its loss outlive the node."""
        [self.node] = self.site.grow(1, self.victim)
        self.site.remove(self.victim, self.node)

    def has_read_its_media(self):
        assert "mediaCheckedAtMs" in self.status(), "the node does not read its files"

    def hit_owners(self):
        kinds = (segments.REGISTER, segments.BUNDLE)
        return {whole(record.address) for record in self.damage.records if record.kind in kinds}

    def sign_up(self, name):
        return error(ask(self.node, "POST", "/v1/users", body={"name": name, "password": PASSWORD}))

    def expect_closed_names(self):
        for name in sorted(self.hit_owners().intersection(self.story.tokens)):
            code = self.sign_up(name)
            assert code in ("NAME_TAKEN", "SIGN_UP_CLOSED"), f"a stranger who asks for {name} gets {code or 'it'}"

    def expect_no_more_than_the_damage(self, missing, where):
        def is_hit(fact):
            if isinstance(fact, File):
                return fact.name in self.damage.media
            in_body = isinstance(fact, Message) and any(fact.body in record.body for record in self.damage.records)
            return in_body or fact.owner in self.hit_owners()

        whole_facts = [fact for fact in missing if not is_hit(fact)]
        assert not whole_facts, f"{where} lacks {whole_facts}, although no byte of that was damaged"

    def expect_named(self):
        missing = self.story.missing(self.node)
        self.expect_no_more_than_the_damage(missing, "the node")
        if missing:
            self.expect_loss_of(missing)
        return missing

    @property
    def has_heads(self):
        """Whether an index or the node's memory has the head of each damaged record."""
        return self.case.target in targets.RECORDS and self.case.moment != "kill"

    def expect_loss_of(self, missing):
        def names(lost, fact):
            if isinstance(fact, File):
                return fact.owner in lost["files"]
            readers = {entry["recipient"] for entry in lost["messages"]}
            if isinstance(fact, Message) and readers & {fact.owner, fact.to}:
                return True
            if fact.owner in map(whole, lost["accounts"]):
                return True
            return not self.has_heads and (lost["holdsAllNames"] or slot_of(fact.owner) in lost["unknownSlots"])

        losses = self.site.losses(self.node)
        unnamed = [fact for fact in missing if not any(names(loss["lost"], fact) for loss in losses)]
        assert not unnamed, f"the node lacks {unnamed}, but its losses are {losses}"
        self.expect_alarm()

    def expect_alarm(self):
        status = self.site.run("status", "--check", at=self.node, code=None)
        assert status.returncode in (1, 2) and "roost losses" in status.stdout, f"status says: {status.stdout}"

    def kept(self):
        return [path for path in data(self.victim).glob("damaged/*") if path.stat().st_size]

    def live_with_the_loss(self, missing):
        def is_kept(path, content):
            assert any(kept.read_bytes().startswith(content) for kept in self.kept()), f"{path.name} is not kept"

        for path, content in self.damage.files.items():
            if content and not self.case.target.follows:
                eventually(is_kept, path, content)
        if Fact(SENDER, "the account") not in missing:
            self.story.expect_told(self.node, [fact for fact in missing if self.can_be_reported(fact, missing)])
            if any(isinstance(fact, Message) and Fact(fact.owner, "the account") in missing for fact in missing):
                self.story.expect_lost_time(self.node)
        # The node rewinds after a loss of unknown records, even if nobody needs them.
        self.expect_service(self.node, missing, has_loss=not self.has_heads)
        before = self.site.indexes()
        self.site.back_up(self.node, "--keep", 1)
        assert set(before) < set(self.site.indexes()), "a backup is deleted while a loss is open"
        self.site.restart(self.node)
        if missing:
            eventually(self.expect_loss_of, missing)
        eventually(self.expect_alarm)
        self.expect_closed_names()

    def can_be_reported(self, fact, missing):
        """Without its head, only a later message shows a lost one. A group's author is named only in the head."""
        if not isinstance(fact, Message) or Fact(fact.owner, "the account") in missing:
            return False
        if fact.to == self.story.group:
            return self.has_heads
        later = [each for each in self.story.messages if each.to == fact.to and each.number > fact.number]
        return self.has_heads or not set(later).issubset(missing)

    def accept(self, missing):
        def has_no_damaged_file():
            assert not self.kept(), f"{self.kept()} stay"

        def backs_up_all():
            lines = self.site.back_up(self.node, "--json").stdout.splitlines()
            assert not (json.loads(lines[-1])["result"].get("lacks") or {}).get("files")

        self.site.run("losses", "accept", *(loss["id"] for loss in self.site.losses(self.node)), at=self.node)
        if is_running(self.victim):
            eventually(has_no_damaged_file)
        # A backup that lacks a lost file is a problem of its own, until the node has dropped the file's remains.
        eventually(backs_up_all)
        self.site.expect_health(self.node)
        for name in self.story.tokens:
            if Fact(name, "the account") in missing:
                assert (code := self.sign_up(name)) is None, f"the name {name} stays closed with {code}"
