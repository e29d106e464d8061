"""The tests of a file share one node, and the accounts on it."""

import pytest

from .stage import Stage


@pytest.fixture(scope="module")
def shared_stage(roost, port):
    with Stage(roost, port) as stage:
        yield stage


@pytest.fixture
def stage(shared_stage):
    """The test may kill the node."""
    yield shared_stage
    shared_stage.revive()


@pytest.fixture(scope="module")
def shared_bot(shared_stage):
    return shared_stage.gateway("robot").start()


@pytest.fixture
def bot(stage, shared_bot):
    """The running gateway of the account robot."""
    return shared_bot if shared_bot.process else shared_bot.start()


@pytest.fixture(scope="module")
def ann(shared_stage):
    """A person who reads with `roost listen`."""
    return shared_stage.reader("ann")
