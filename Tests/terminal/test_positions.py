"""No file leaves the terminal with a position, unless the person or a script has chosen that and was told."""

import os
import pty
import shlex
import struct
import subprocess
import sys

import pytest

from harness import build
from terminal.test_failures import Device
from terminal.test_kept_files import Family, number_of
from terminal.test_pipes import pipe

PLACE = b"+52.5163+013.3777"
PICTURE = b"GIF89a\1\0\1\0\0\0\0", b",\0\0\0\0\1\0\1\0\0\2\2D\1\0;"
GIF = (b"!\xfe" + bytes([len(PLACE)]) + PLACE + b"\0").join(PICTURE)
PDF = b"%PDF-1.7 stream \xff\xd8\xff\xe1\0\x22Exif\0\0MM\0*\0\0\0\x08\0\1\x88\x25\0\4\0\0\0\1\0\0\0\x1a" + PLACE
# A shell with job control, in a session that has the terminal on its standard error.
SHELL = "import fcntl, os, sys, termios; fcntl.ioctl(2, termios.TIOCSCTTY); os.execvp('bash', ['bash', *sys.argv[1:]])"


@pytest.fixture
def pair(start_cluster, tmp_path):
    [node] = start_cluster(1, slots=8).nodes
    for name, content in {"place.gif": GIF, "place.pdf": PDF, "plain.gif": b"".join(PICTURE)}.items():
        (tmp_path / name).write_bytes(content)
    return (Device(name, node, tmp_path, None) for name in ("alice", "bob"))


def received(device, count):
    device.roost("listen", "--count", count, "--save", device.folder / "inbox")
    return {path.name: path.read_bytes() for path in (device.folder / "inbox").iterdir()}


def in_terminal(device, mode, *words):
    keyboard, terminal = pty.openpty()
    with open(keyboard, "rb"), open(terminal, "wb"):
        line = f"{shlex.join(map(str, [build.ROOST, *words]))}; exit $?"
        process = subprocess.Popen(
            [sys.executable, "-c", SHELL, mode, line], env=device.environment, stderr=terminal, start_new_session=True)
        assert process.wait() == 0
        return os.read(keyboard, 4096).decode()


def test_the_chat_cleans_a_gif_and_a_recording_and_warns_of_a_photo_in_a_document(pair, tmp_path):
    alice, bob = pair
    form = b"WAVEfmt " + struct.pack("<IHHIIHH", 16, 1, 1, 8000, 16000, 2, 16)
    sound = form + b"guan" + struct.pack("<I", 17) + PLACE + b"\0data" + struct.pack("<I", 1600) + bytes(1600)
    (tmp_path / "place.wav").write_bytes(b"RIFF" + struct.pack("<I", len(sound)) + sound)
    printed = pipe(
        alice, "/to bob", f"/send {tmp_path}/place.gif", f"/voice {tmp_path}/place.wav", f"/send {tmp_path}/place.pdf")
    assert printed.stdout.count("goes with its metadata") == 1 and "place.pdf goes with" in printed.stdout
    files = received(bob, 3)
    assert files["place.gif"] == b"".join(PICTURE)
    assert files["place.wav"][8:] == form + sound[-1608:]


@pytest.mark.parametrize("room, warned", [
    ("1G", ["place.gif", "place.pdf"]), ("0", ["place.gif", "plain.gif", "place.pdf", "plan.txt"])])
def test_the_chat_warns_before_it_forwards_what_may_have_a_position(start_cluster, roost, tmp_path, room, warned):
    """Without a copy, nothing is known: a name proves no kind."""
    files = {"place.gif": GIF, "plain.gif": b"".join(PICTURE), "place.pdf": PDF, "plan.txt": b"soup at eight"}
    for name, content in files.items():
        (tmp_path / name).write_bytes(content)
    with Family(roost, start_cluster(1, slots=8).nodes[0], tmp_path) as family:
        carol, bob = family.join("carol"), family.join("bob", f"/storage {room}")
        bob.prints("0 files")
        family.join("alice", "/to bob", *(f"/send-original {tmp_path / name}" for name in files))
        numbers = {name: number_of(bob, name) for name in files}
        family.keeps("bob", 0 if room == "0" else len(files))
        bob.enter(*(f"/forward #{number} carol" for number in numbers.values()))
        for name in files:
            carol.prints(f"] {name}")
        printed = bob.output.read_text()
        assert [name for name in files if f"#{numbers[name]} goes with its metadata" in printed] == warned
        assert not list(tmp_path.rglob("forwarded*"))


def test_a_script_sends_the_same_bytes_and_is_warned(pair, tmp_path):
    alice, bob = pair
    assert "--strip-metadata" in alice.roost("send", "bob", "--file", tmp_path / "place.gif").stderr
    assert not alice.roost("send", "bob", "--file", tmp_path / "plain.gif").stderr
    assert not alice.roost("send", "bob", "--file", tmp_path / "place.pdf", "--keep-metadata").stderr
    alice.roost("send", "bob", "--file", tmp_path / "place.pdf", "--strip-metadata", code=1)
    alice.roost("send", "bob", "hello", "--strip-metadata", "--keep-metadata", code=64)
    assert "It is sent too" in in_terminal(alice, "-c", "send", "bob", "--file", tmp_path / "place.gif")
    assert sorted(received(bob, 4).values()) == sorted([GIF, GIF, PDF, b"".join(PICTURE)])


def test_a_typed_command_sends_the_same_bytes_too(pair, tmp_path):
    alice, bob = pair
    assert "--keep-metadata" in in_terminal(alice, "-mc", "send", "bob", "--file", tmp_path / "place.pdf")
    in_terminal(alice, "-mc", "send", "bob", "--file", tmp_path / "place.gif")
    assert received(bob, 2) == {"place.gif": GIF, "place.pdf": PDF}
