"""A damaged backup is noticed, and gives back all that is whole."""

import json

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
        unknown = targets.unknown(self.site.backups, targets.OF_BACKUPS, targets.EMPTY_IN_BACKUPS)
        assert not unknown, f"targets.py knows no file of a backup like {unknown}"

    def older(self, path):
        """A file never changes, so its older copy is another file of its kind."""
        if path.is_dir():
            return [self.prepared.state("early") / "backups"]
        return sorted(self.source.glob(f"backup-000001*{path.suffix}"))

    def verify(self, *options, code=0):
        result = self.site.verify(*self.key, *options, code=code)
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
        output = self.site.restore(restored, *self.key, PARTIAL, "--json").stdout.splitlines()[-1]
        restored.wait_until_ready()
        self.expect_listed(restored, json.loads(output)["result"])

    def expect_listed(self, node, result):
        """The spare of the table names all that is lost, and the new cluster records it."""
        [path] = self.damage.files
        before = (self.source / path.name).read_bytes()
        missing, lacks = self.story.missing(node), result["lacks"]
        has_files = self.name.endswith(("photo", "picture"))
        elsewhere = [fact for fact in missing if isinstance(fact, File) != has_files or self.is_elsewhere(fact, before)]
        assert not elsewhere, f"the restore lacks {elsewhere}, which are in other packs: {result}"
        listed = {*lacks["accounts"], *lacks["files"]}
        if self.case.harm == "flip":
            assert len(listed) == (0 if self.name.startswith("pack-") else 1), f"one bit costs {listed}"
        gone = listed.intersection(fact.owner for fact in self.story.facts) - set(result.get("filesWithoutRecord", []))
        assert gone == {fact.owner for fact in missing}, f"the restore lacks {missing}, but says {result}"
        assert not lacks["hasUnknown"], result
        lost = [loss["lost"] for loss in self.site.losses(node)]
        recorded = {name for each in lost for name in each["accounts"] + each["files"]}
        assert recorded == listed, f"the cluster records {recorded} of {listed}"

    def is_elsewhere(self, fact, pack):
        return not self.key and isinstance(fact, File | Message) and fact.body[:1000] not in pack
