"""The scenarios of test_engines.py in WebKit, with one node."""

import pytest

from . import test_engines
from .test_engines import *  # noqa: F403
from .webkit import WebKitWorld

pytestmark = pytest.mark.needs("webkit2gtk-driver", "xvfb")


@pytest.fixture(scope="module")
def shared_world(own_network, world_options):
    with WebKitWorld(world_options) as world:
        world.start(1, slots=64)
        yield world


# These two replace the imported ones, which have the marker `long`.
def test_sign_up_and_reload(world):
    test_engines.test_sign_up_and_reload(world)


@pytest.mark.slow
def test_a_photo_and_a_second_device(world):
    test_engines.test_a_photo_and_a_second_device(world)
