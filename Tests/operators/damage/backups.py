"""A damaged backup is noticed, and gives back all that is whole."""

from . import harms, targets
from .servers import copy
from .story import File, Message

UNUSABLE = 2
PARTIAL = "--partial"


class DamagedBackups:
    """The folder has two backups, of which the second builds on the first. The encrypted one has only one."""

    def __init__(self, case, site, prepared, random):
        self.case, self.site, self.prepared, self.random = case, site, prepared, random
        self.story, self.damage = prepared.story, harms.Damage()
        self.name = case.target.name if case.target else "nothing"
        self.state = prepared.state("backed-up")
        is_encrypted = self.name.startswith("encrypted")
        self.source = self.state / ("encrypted" if is_encrypted else "backups")
        self.key = ["--key", prepared.key] if is_encrypted else []
        copy(self.source, site.backups)

    def run(self):
        case = self.case
        if case.target:
            self.damage = harms.apply(case.target, case.harm, self.site.backups, self.story, self.random, self.older)
        # Without the cluster, nothing shows that a folder is an older copy.
        if case.target and self.name != "folder":
            output = self.verify(code=UNUSABLE)
            assert all(path.name in output for path in self.damage.files), f"verify names no file:\n{output}"
        else:
            self.verify()
        getattr(self, case.action)()
        unknown = targets.unknown(self.site.backups, targets.OF_BACKUPS, targets.BACKUP_LOCK)
        assert not unknown, f"targets.py knows no file of a backup like {unknown}"

    def older(self, path):
        """A file never changes, so its older copy is another file of its kind."""
        if path.is_dir():
            return [self.prepared.state("early") / "backups"]
        return sorted(self.source.glob(f"backup-000001*{path.suffix}"))

    def verify(self, *options, code=0):
        result = self.site.run("backup", "verify", self.site.backups, *self.key, *options, code=code)
        return result.stdout + result.stderr

    def backup(self):
        """The next backup is whole, also after a run that was killed."""
        (self.site.backups / targets.BACKUP_LOCK).write_bytes(self.random.randbytes(40))
        node = self.site.node(self.state / "n0", is_alone=True)
        self.site.start(node)
        self.site.back_up(node, *self.key)
        node.kill()
        restored = self.site.spare()
        self.site.restore(restored, *self.key)
        self.story.expect_all(restored, "the next backup")

    def restore(self):
        restored = self.site.spare()
        if self.name.endswith(("nothing", "index", "spare")):
            self.site.restore(restored)
            return self.story.expect_all(restored, "the backup")
        if self.name == "folder":
            self.site.restore(restored, "--number", 1)
            return self.prepared.early_story.expect_all(restored, "the first backup")
        refusal = self.site.restore(restored, *self.key, code=UNUSABLE)
        assert PARTIAL in refusal.stdout + refusal.stderr, f"no way to what is whole:\n{refusal.stderr}"
        result = self.site.restore(restored, *self.key, PARTIAL, code=None)
        output = result.stdout + result.stderr
        assert result.returncode in (0, UNUSABLE), output
        restored.wait_until_ready()
        self.expect_listed(self.story.missing(restored), output)

    def expect_listed(self, missing, output):
        [(path, left)] = self.damage.files.items()
        before = (self.source / path.name).read_bytes()
        # The table at the end of a pack has the names and places of its entries.
        has_table = left is not None and left[-1000:] == before[-1000:]
        owners = {fact.owner for fact in missing}
        has_files = self.name.endswith(("photo", "picture"))
        elsewhere = [fact for fact in missing if isinstance(fact, File) != has_files or self.is_elsewhere(fact, before)]
        assert not elsewhere, f"the restore lacks {elsewhere}, which are in other packs:\n{output}"
        if has_table and self.name != "pack-header" and self.case.harm == "flip":
            assert len(owners) == 1, f"one bit costs {owners}:\n{output}"
        unlisted = [owner for owner in owners if owner not in output and (has_table or path.name not in output)]
        assert not unlisted, f"the restore lacks {unlisted}, and does not say so:\n{output}"

    def is_elsewhere(self, fact, pack):
        return not self.key and isinstance(fact, File | Message) and fact.body[:1000] not in pack
