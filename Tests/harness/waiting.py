"""Waiting for a condition."""

import time

# Only a failing check waits this long, so the limit can suit the busiest machine.
PATIENCE = 120


def wait_for(what, condition, pause=0.05, seconds=PATIENCE):
    """Waits until the condition returns something true, and returns that."""
    deadline = time.monotonic() + seconds
    while not (found := condition()):
        assert time.monotonic() < deadline, f"not within {seconds} s: {what}"
        time.sleep(pause)
    return found
