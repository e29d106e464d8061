"""Watches the system calls of a node while somebody sends one message after the other."""

import os
import pathlib
import re
import signal

import pytest
from harness import build, load


def sent_frames(lines):
    """Yields each `sent`, and whether an fdatasync has ended that began after the message was read and logged.

    Lines stand in the order of what happened. A call that others come between has one for its begin and one for its
    end. A server's frame begins with 82, its length, and the kind: 1a is `sent`."""
    reading, heard, covers, written, synced = {}, {}, {}, 0, 0
    for number, line in enumerate(lines, 1):
        thread = line.split()[0]
        if call := re.search(r" read\((\d+)", line):
            reading[thread] = call[1]
        if re.search(r" read(\(| resumed).* = [1-9]\d*$", line):
            heard[reading[thread]] = number
        if re.search(r" pwrite64(\(| resumed).* = [1-9]\d*$", line):
            written = number
        if " fdatasync(" in line:
            covers[thread] = written
        if re.search(r" fdatasync(\(| resumed).* = 0$", line):
            synced = covers[thread]
        if call := re.search(r' write\((\d+), "\\x82\\x..\\x1a', line):
            yield line, synced > heard[call[1]]


@pytest.mark.needs("strace")
@pytest.mark.builds("roost-bench")
def test_no_message_is_sent_before_its_sync(start_cluster, tmp_path):
    cluster = start_cluster(1)
    [node] = cluster.nodes
    node.kill(signal.SIGTERM)
    node.command[:0] = [
        "strace", "--follow-forks", "--quiet=all", "--strings-in-hex=all", "--string-limit=4",
        f"--output={tmp_path}/calls", "--trace=read,write,pwrite64,fdatasync"]
    node.start()
    node.wait_until_ready()
    tracer = node.process.pid
    try:
        load.run(build.DIRECTORY / "roost-bench", cluster, "pairs --pairs 1 --window 1 --seconds 2 --warmup 0".split())
    finally:
        # strace itself takes no signal while the node lives.
        os.kill(int(pathlib.Path(f"/proc/{tracer}/task/{tracer}/children").read_text()), signal.SIGTERM)
        node.process.wait()
    frames = list(sent_frames((tmp_path / "calls").read_text().splitlines()))
    assert len(frames) >= 20
    assert [line for line, is_synced in frames if not is_synced] == []


@pytest.mark.parametrize("order, is_synced", [("rwbes", True), ("rwbse", False), ("rbwes", False), ("wrbes", False)])
def test_an_early_sent_is_noticed(order, is_synced):
    calls = {
        "r": '1 read(7, "", 9) = 9', "w": '2 pwrite64(5, "", 9, 0) = 9', "b": "3 fdatasync(5 <unfinished ...>",
        "e": "3 <... fdatasync resumed>) = 0", "s": r'1 write(7, "\x82\x05\x1a\x03"..., 7) = 7'}
    assert list(sent_frames(calls[letter] for letter in order)) == [(calls["s"], is_synced)]
