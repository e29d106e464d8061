"""Process 1 in the namespaces of test_game_day.py."""

import os
import pathlib
import sys

from .checks import GameDay, eventually
from .stage import Stage


def play(roost: str, folder: str, *names: str) -> None:
    assert os.getpid() == 1, "this changes mounts and addresses, so it needs namespaces of its own"
    day = GameDay(Stage(pathlib.Path(roost), pathlib.Path(folder)))
    eventually(day.check_grafana)
    day.settle()
    for name in names:
        day.play(name)
    # Last, because some metrics appear only with a failure.
    day.check_metrics()


if __name__ == "__main__":
    play(*sys.argv[1:])
