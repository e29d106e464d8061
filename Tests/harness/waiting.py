"""Waiting for a condition."""

import time

# Only a failing check waits this long, so the limit can suit the busiest machine.
PATIENCE = 120
PAUSE = 0.05


def wait_for(what, condition, pause=PAUSE, seconds=PATIENCE):
    """Waits until the condition returns something true, and returns that. A long wait asks less often, because many
    conditions start a program. A `pause` below the default stays as it is, to catch a moment."""
    begun = time.monotonic()
    while not (found := condition()):
        waited = time.monotonic() - begun
        assert waited < seconds, f"not within {seconds} s: {what}"
        time.sleep(pause if pause < PAUSE else max(pause, min(waited / 10, 0.5)))
    return found
