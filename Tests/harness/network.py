"""Ports and networks for tests that run side by side."""

import contextlib
import ctypes
import os
import random
import socket
import subprocess
from collections.abc import Iterator

BLOCK = 100
# The samples of earlier releases have 18500 to 18599, and the Swift tests take theirs from 22000 on.
BLOCKS = range(12_000, 18_000, BLOCK)
CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)


@contextlib.contextmanager
def free_ports() -> Iterator[int]:
    """The first of 100 free ports. No other test gets them during the block, also not one of another checkout."""
    for first in random.SystemRandom().sample(BLOCKS, len(BLOCKS)):
        with socket.socket(socket.AF_UNIX) as claim:
            try:
                claim.bind(f"\0roost-ports-{first}")
                for port in range(first, first + BLOCK):
                    socket.create_server(("127.0.0.1", port)).close()
            except OSError:
                continue
            yield first
            return
    raise OSError(f"No {BLOCK} ports in a row are free between {BLOCKS.start} and {BLOCKS.stop}")


@contextlib.contextmanager
def own_network() -> Iterator[None]:
    """Gives this thread, and all that it starts, a network with only loopback. Does nothing without the right to."""
    with open("/proc/thread-self/ns/net") as former:
        if LIBC.unshare(CLONE_NEWNET) != 0:
            yield
            return
        try:
            subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
            yield
        finally:
            if LIBC.setns(former.fileno(), CLONE_NEWNET) != 0:
                raise OSError(f"Cannot return to the machine's network: {os.strerror(ctypes.get_errno())}")
