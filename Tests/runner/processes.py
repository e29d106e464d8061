"""The runner's child processes. None outlives a run, also not after Ctrl-C."""

import contextlib
import ctypes
import os
import pathlib
import signal
import subprocess
import time
from collections.abc import Iterator, Sequence
from typing import Any

PR_SET_CHILD_SUBREAPER = 36
ENDING_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
# The seconds in which a process can clean up.
GRACE = 30
started: list[subprocess.Popen] = []


def children() -> list[int]:
    return list(map(int, pathlib.Path(f"/proc/self/task/{os.getpid()}/children").read_text().split()))


def ignore_signals() -> None:
    """Ctrl-C must not end the cleaning up."""
    for number in ENDING_SIGNALS:
        signal.signal(number, signal.SIG_IGN)


def interrupt(*_: object) -> None:
    ignore_signals()
    with contextlib.suppress(OSError):
        os.write(2, "\nCleaning up …\n".encode())
    raise KeyboardInterrupt


@contextlib.contextmanager
def adopting_orphans() -> Iterator[None]:
    """Ends whatever the block has left running, such as the nodes of a worker that has crashed."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    for number in ENDING_SIGNALS:
        # nohup has asked to ignore one.
        if signal.getsignal(number) != signal.SIG_IGN or number == signal.SIGINT:
            signal.signal(number, interrupt)
    try:
        yield
    finally:
        ignore_signals()
        for process in started:
            stop(process)
        deadline, asked = time.monotonic() + GRACE, set()
        while left := children():
            for pid in left:
                if time.monotonic() > deadline or pid not in asked:
                    os.kill(pid, signal.SIGKILL if pid in asked else signal.SIGTERM)
                asked.add(pid)
                os.waitpid(pid, os.WNOHANG)
            time.sleep(0.05)


def start(command: Sequence[Any], **options: Any) -> subprocess.Popen:
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, process_group=0, **options)
    started.append(process)
    return process


def stop(process: subprocess.Popen) -> None:
    """Interrupts a command of `start` as Ctrl-C would, and lets it clean up."""
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGINT)
        os.killpg(process.pid, signal.SIGCONT)
        # dpkg must never be killed.
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(None if str(process.args[0]).endswith("apt-install") else GRACE)


def finish(command: Sequence[Any], **options: Any) -> int:
    """Returns the exit code."""
    process = start(command, **options)
    while process.poll() is None:
        # A test may wait until an orphan's process id is gone.
        for orphan in set(children()) - {each.pid for each in started if each.returncode is None}:
            os.waitpid(orphan, os.WNOHANG)
        time.sleep(0.1)
    return process.returncode
