"""All that the sweep can damage. A new kind of file needs an entry here."""

import dataclasses
import re
from collections.abc import Callable

from . import segments
from .story import ACKER, DISABLED, IDLE, PHOTO, PICTURE, QUIET, READER

FLIP = ("flip",)
# For a file that never changes.
LASTING = ("flip", "cut", "zero", "remove")
ALL = (*LASTING, "older")
FOLDER = ("remove", "older")
MOMENTS = ("term", "kill", "running")
SEGMENT = r"log/\d{10}-[0-9a-f]{16}\.segment"
PACK = r"backup-\d{6}-[0-9a-f]{16}\.pack"
INDEX = r"backup-\d{6}\.index"
STORED = r"media/[0-9a-f]{2}/[0-9a-f]{64}"
SECOND = r"media-records/[0-9a-f]{2}/[0-9a-f]{64}"


def first(paths, story):
    return [(paths[0], None)]


def last(paths, story):
    return [(paths[-1], None)]


def each(paths, story):
    return [(path, None) for path in paths]


@dataclasses.dataclass(frozen=True)
class Target:
    name: str
    # The paths of its kind, below the data directory or the folder of backups.
    pattern: str
    harms: tuple = ALL
    # Gives the chosen paths, each with the range of bytes in which a bit may flip, or None for any.
    choose: Callable = first
    moments: tuple = MOMENTS
    sizes: tuple = (1, 3)
    # Whether a node must write the file again, or fetch it.
    heals: bool = False
    # Whether commands or the node's writes need it, so that a running node must restart before anything else.
    needs_restart: bool = False
    # If the file exists only after a loss: the target whose flipped bit causes that. Or "refusal".
    follows: str = ""

    def paths(self, root):
        return [path for path in [root, *sorted(root.rglob("*"))] if self.matches(str(path.relative_to(root)))]

    def matches(self, path):
        return re.fullmatch(self.pattern, path) is not None


def block(is_wanted, part=lambda found: range(found.start + segments.BLOCK_HEADER_BYTES, found.end)):
    """Chooses the payload of the newest block for which `is_wanted(block, story)` holds."""
    def choose(paths, story):
        found = [(path, found) for path in paths for found in segments.blocks(path.read_bytes())]
        path, newest = [(path, candidate) for path, candidate in found if is_wanted(candidate, story)][-1]
        return [(path, part(newest))]
    return choose


def of_type(block_type):
    return lambda found, _: found.type == block_type


def has_record(kind, address):
    """Without an address, it is that of the group."""
    return lambda found, story: any(
        record.kind == kind and record.address == (address or story.group) for record in found.records)


def has_message(to, number, kind=segments.MESSAGE):
    """Without a number, it is the last one."""
    def is_wanted(found, story):
        body = story.message(to or story.group, number or story.numbers[to]).body
        return any(record.kind == kind and body in record.body for record in found.records)
    return is_wanted


def of_file(file):
    return lambda paths, _: [(path, None) for path in paths if path.name.startswith(file.name[:len(path.name)])]


def unfinished(paths, story):
    return [(path, None) for path in paths if path.stem == story.upload.rpartition("/")[2]]


def in_segment(name, choose):
    return Target(name, SEGMENT, FLIP, choose)


def control(name, harms=ALL, **options):
    return [
        Target(name, name, harms, heals=True, **options),
        Target(f"{name}.copy", rf"{name}\.copy", harms, heals=True, **options)]


def both(name, **options):
    return Target(f"both-{name}", rf"{name}(\.copy)?", LASTING, each, needs_restart=True, **options)


RECORDS = [
    in_segment("account", block(has_record(segments.REGISTER, QUIET))),
    in_segment("disable", block(has_record(segments.REGISTER, DISABLED))),
    in_segment("message", block(has_message(READER, 4))),
    in_segment("watermark", block(has_record(segments.WATERMARK, ACKER))),
    in_segment("group", block(has_record(segments.REGISTER, None))),
    in_segment("group-message", block(has_message(None, 2, segments.FAN_OUT))),
    in_segment("bundle", block(has_record(segments.BUNDLE, IDLE))),
]
PARTS = [
    # It looks like a torn end after kill -9, and lies in the open segment of a running node.
    in_segment("last-message", block(has_message(READER, None))),
    in_segment("message-beside-bundle", block(has_message(IDLE, 4))),
    in_segment("block-header", block(
        has_message(READER, 4), lambda found: range(found.start, found.start + segments.BLOCK_HEADER_BYTES))),
    in_segment("header", block(of_type(segments.RECORDS), lambda _: range(segments.HEADER_BYTES))),
    in_segment("index", block(of_type(segments.INDEX))),
    in_segment("footer", block(of_type(segments.FOOTER))),
    in_segment("end-block", block(of_type(segments.END), lambda found: range(found.start, found.end))),
]
DATA = [
    Target("first-segment", SEGMENT, LASTING),
    Target("last-segment", SEGMENT, ALL, last),
    Target("photo", STORED, LASTING, of_file(PHOTO)),
    Target("log-folder", "log", FOLDER, needs_restart=True),
    Target("media-folder", "media", FOLDER),
]
OTHERS = [
    Target("data-folder", r"\.", FOLDER, needs_restart=True),
    *control("identity"), *control("ring"), *control("vote", LASTING), *control("address", LASTING),
    both("identity"), both("ring"),
    Target("log-lengths", "log-lengths"),
    Target("segments", "log/segments"),
    Target("incarnations", "incarnations", LASTING),
    Target("dashboard-logins", "dashboard-logins", LASTING),
    Target("lock", "lock", ("flip", "remove")),
    Target("ports.json", r"ports\.json", ("cut", "remove"), needs_restart=True),
    Target("admin-token", "admin-token", LASTING, needs_restart=True),
    Target("reserve", "reserve", ("cut", "remove")),
    Target("log-reserve", "log/reserve", ("cut", "remove"), moments=("kill",)),
    *control("clock", ("flip", "remove")),
    Target("picture.info", STORED + r"\.info", ALL, of_file(PICTURE), heals=True),
    Target("photo-folder", "media/[0-9a-f]{2}", ("remove",), of_file(PHOTO)),
    Target("second-info", SECOND + r"\.info", ALL, of_file(PICTURE), heals=True),
    Target("second-info-folder", "media-records/[0-9a-f]{2}", ("remove",), of_file(PHOTO)),
    Target("media-records-folder", "media-records", FOLDER),
    Target("media-records-boot", "media-records/boot"),
    Target("media-and-records-folder", "media(-records)?", FOLDER, each),
    Target("photo-and-info-folder", "media(-records)?/[0-9a-f]{2}", ("remove",), of_file(PHOTO)),
    Target("file-list", "file-list"),
    Target("photo.lost", SECOND + r"\.lost", ("remove",), follows="photo", sizes=(1,)),
    Target("upload", r"media/uploads/[\w-]+", LASTING, unfinished),
    Target("upload.part", r"media/uploads/[\w-]+\.part", LASTING, unfinished),
    Target("uploads-folder", "media/uploads", ("remove",)),
    *control("losses", LASTING, follows="message", sizes=(1,)), both("losses", follows="message", sizes=(1,)),
    Target("damaged-folder", "damaged", ("remove",), follows="message", sizes=(1,)),
    Target("damaged-files", "damaged/loss-.*", ("remove",), each, follows="photo", sizes=(1,)),
    Target("refused", r"refused(\.copy)?", LASTING, moments=("term",), follows="refusal", sizes=(3,)),
]
OF_NODES = RECORDS + PARTS + DATA + OTHERS
BY_NAME = {target.name: target for target in OF_NODES}
# These are read only by the process that is writing them.
PASSING = r".*\.new|media/copies(/.*)?"


def pack_with(marker, part=None):
    """Chooses the newest pack with these bytes, and in it the bytes themselves or `part(length of the pack)`."""
    def choose(paths, story):
        wanted = marker(story)[:1000]
        path = [path for path in paths if wanted in path.read_bytes()][-1]
        start = path.read_bytes().index(wanted)
        return [(path, part(path.stat().st_size) if part else range(start, start + len(wanted)))]
    return choose


def largest(paths, story):
    path = max(paths, key=lambda path: path.stat().st_size)
    return [(path, range(1000, len(PHOTO.body) // 2))]


def message_of(reader):
    return lambda story: story.message(reader, 2).body


OF_BACKUPS = [
    Target("new-accounts", PACK, ALL, pack_with(message_of(READER))),
    Target("old-accounts", PACK, ALL, pack_with(message_of(IDLE))),
    Target("photo", PACK, ALL, pack_with(lambda _: PHOTO.body)),
    Target("picture", PACK, LASTING, pack_with(lambda _: PICTURE.body)),
    Target("pack-header", PACK, FLIP, pack_with(message_of(READER), lambda _: range(46))),
    Target("pack-table", PACK, FLIP, pack_with(message_of(READER), lambda length: range(length - 20, length))),
    Target("last-index", INDEX, ALL, last),
    Target("first-index", INDEX, ("flip", "cut", "zero")),
    Target("index-spare", r"backup-\d{6}\.spare", ("flip", "cut"), last),
    Target("table-spare", r"backup-\d{6}-[0-9a-f]{16}\.spare", ("flip", "cut"), last),
    Target("encrypted-photo", PACK, LASTING, largest),
    Target("folder", r"\.", ("older",)),
]
PIECE = r"changes-\d{6}-\d{9}\.piece"
OF_CHANGES = [
    Target("changes-head", r"changes-\d{6}\.head"),
    Target("changes-first-piece", PIECE),
    Target("changes-middle-piece", PIECE, ALL, lambda paths, _: [(paths[-2], None)]),
    Target("changes-last-piece", PIECE, ALL, last),
]
# What a killed follower leaves.
BESIDE_CHANGES = r"changes\.(lock|unfinished)"
# It lies there only while a backup runs, or after one was killed.
BACKUP_LOCK = "backup.lock"
# These have no content that is read.
EMPTY_IN_BACKUPS = rf"{BACKUP_LOCK}|backup-\d{{6}}-[0-9a-f]{{16}}\.damaged"


def unknown(root, targets, passing):
    """The paths below a folder that are of no known kind."""
    paths = [str(path.relative_to(root)) for path in root.rglob("*")]
    return [
        path for path in paths if not re.fullmatch(passing, path) and not any(each.matches(path) for each in targets)]
