"""Waiting for a condition."""

import time

# Only a failing check waits this long, so the limit can suit the busiest machine.
PATIENCE = 120


def wait_for(what, condition, pause=0.05):
    """Waits until the condition returns something true, and returns that."""
    deadline = time.monotonic() + PATIENCE
    while not (found := condition()):
        assert time.monotonic() < deadline, f"not within {PATIENCE} s: {what}"
        time.sleep(pause)
    return found
