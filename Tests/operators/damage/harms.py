"""What a disk, or a person with a shell, does to files."""

import dataclasses
import os
import shutil

from . import segments
from .servers import copy

PAGE = 4096


@dataclasses.dataclass
class Damage:
    """What a harm has done."""

    notes: list = dataclasses.field(default_factory=list)
    # The bytes of each harmed file afterwards, or None if it is gone.
    files: dict = dataclasses.field(default_factory=dict)
    # The records of the log that are no longer whole.
    records: list = dataclasses.field(default_factory=list)
    # The names of the stored files whose bytes have changed. Their records have a second copy.
    media: set = dataclasses.field(default_factory=set)

    @property
    def is_harmless(self):
        return not self.records and not self.media


def flip(path, span, random, older):
    offset, bit = random.choice(span or range(path.stat().st_size)), random.randrange(8)
    with open(path, "r+b", buffering=0) as file:
        [byte] = os.pread(file.fileno(), 1, offset)
        os.pwrite(file.fileno(), bytes([byte ^ 1 << bit]), offset)
    return f"flipped bit {bit} of byte {offset}"


def cut(path, span, random, older):
    length = random.randrange(path.stat().st_size)
    if path.suffix == ".segment" and random.randrange(2):
        # Nothing in the file itself shows this cut.
        length = random.choice(segments.blocks(path.read_bytes())).start
    os.truncate(path, length)
    return f"cut to {length} bytes"


def zero(path, span, random, older):
    content = path.read_bytes()
    start = random.choice([start for start in range(0, len(content), PAGE) if any(content[start:start + PAGE])])
    with open(path, "r+b", buffering=0) as file:
        os.pwrite(file.fileno(), bytes(len(content[start:start + PAGE])), start)
    return f"zeroed the page at {start}"


def remove(path, span, random, older):
    shutil.rmtree(path) if path.is_dir() else path.unlink()
    return "removed"


def put_back(path, span, random, older):
    if path.is_dir():
        source = random.choice(older)
        shutil.rmtree(path)
        copy(source, path)
    else:
        source = random.choice([source for source in older if source.read_bytes() != path.read_bytes()])
        path.write_bytes(source.read_bytes())
    return f"replaced by {source}"


HARMS = {"flip": flip, "cut": cut, "zero": zero, "remove": remove, "older": put_back}


def contents(root, *patterns):
    return {path: path.read_bytes() for pattern in patterns for path in root.glob(pattern)}


def apply(target, harm, root, story, random, older):
    """Harms a target below `root`. `older(path)` gives the earlier copies of a path."""
    chosen = target.choose(target.paths(root), story)
    assert chosen, f"{root} has no {target.name}"
    log, media = contents(root, "log/*.segment"), contents(root, "media/??/*")
    damage = Damage()
    for path, span in chosen:
        is_file = path.is_file() and path.name != "reserve"
        note = HARMS[harm](path, span, random, older(path) if harm == "older" else [])
        damage.notes.append(f"{path.relative_to(root)}: {note}")
        if is_file:
            damage.files[path] = path.read_bytes() if path.exists() else None
    left = contents(root, "log/*.segment", "media/??/*")
    for path, content in log.items():
        for block in segments.blocks(content):
            if left.get(path, b"")[block.start:block.end] != block.stored:
                damage.records += block.records
    damage.media = {path.name for path, content in media.items() if left.get(path) != content and not path.suffix}
    return damage
