"""The scenarios of test_engines.py in WebKit, with one node."""

import pytest

from .test_engines import *  # noqa: F403
from .webkit import WebKitWorld

pytestmark = pytest.mark.needs("webkit2gtk-driver", "xvfb")


@pytest.fixture(scope="module")
def shared_world(own_network, world_options):
    with WebKitWorld(world_options) as world:
        world.start(1, slots=64)
        yield world
