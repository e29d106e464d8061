"""A clock that is set to another date. Files, sessions, prekeys, idle devices and some messages expire."""

import datetime
import pathlib
import platform
import subprocess
import time

from harness import nodes

FAKETIME = pathlib.Path(f"/usr/lib/{platform.machine()}-linux-gnu/faketime/libfaketimeMT.so.1")


class Clock:
    """Runs at the normal speed from `start` on. Monotonic clocks stay as they are."""

    def __init__(self, start: datetime.datetime, folder: pathlib.Path) -> None:
        # The loader would only warn, and a tool would write a sample with the real clock.
        assert FAKETIME.exists(), "This needs libfaketime: sudo apt-get install -y libfaketime"
        self.offset_s = round(start.timestamp() - time.time())
        self.library = folder / "clock.so"
        sources = [nodes.ROOT / "cluster/real-timers.c", pathlib.Path(__file__).with_name("unshared-clock.c")]
        subprocess.run(["cc", "-shared", "-fPIC", "-o", self.library, *sources], check=True)

    def now(self) -> datetime.datetime:
        return datetime.datetime.fromtimestamp(round(time.time()) + self.offset_s, datetime.UTC)

    def command(self) -> list[str]:
        """The words before a program that gets this clock, and none of the caller's settings."""
        return [
            "env", "-i", f"LD_PRELOAD={self.library}:{FAKETIME}", f"FAKETIME={self.offset_s:+d}",
            "FAKETIME_DONT_FAKE_MONOTONIC=1", "TZ=UTC"]

    def script(self) -> str:
        """JavaScript that gives a page this clock."""
        return f"""{{
            const real = Date.now, now = () => real() + {self.offset_s * 1000};
            Date.now = now;
            Date = new Proxy(Date, {{ construct: (Real, given) => new Real(...(given.length ? given : [now()])) }});
        }}"""
