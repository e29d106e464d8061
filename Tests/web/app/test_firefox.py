"""The change of phones of test_engines.py in Firefox, with one node."""

import pytest

from .firefox import FirefoxWorld
from .test_engines import test_a_change_of_phones_and_a_recovery_keep_every_message_and_file  # noqa: F401

pytestmark = [pytest.mark.slow, pytest.mark.needs("firefox-esr")]


@pytest.fixture(scope="module")
def shared_world(own_network, world_options):
    with FirefoxWorld(world_options) as world:
        world.start(1, slots=64)
        yield world
