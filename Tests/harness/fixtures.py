"""The fixtures for nodes and people. Tests/web/app/fixtures.py has those for browsers."""

import contextlib

import pytest

from . import build, network, nodes, people


@pytest.fixture(scope="session")
def roost():
    """The program under test. ./Tests/run builds it if a chosen test uses this fixture."""
    return build.ROOST


@pytest.fixture(scope="module", autouse=True)
def same_random_files():
    """Whichever files this process has run before."""
    nodes.RANDOM.seed(1)


@pytest.fixture(scope="module")
def port():
    """The first of 100 ports for the tests of one file."""
    with network.free_ports() as first:
        yield first


@pytest.fixture(scope="module")
def own_network():
    """For root, a network with only loopback. Chromium aborts its requests whenever an address of its machine changes,
    and root's tests with simulated hosts add and remove addresses. Ask for it before any fixture that listens.
    pip reaches nothing there, so install at import or in a fixture of the session."""
    with network.own_network():
        yield


@pytest.fixture(scope="class")
def for_unittest(request, roost, port):
    """A class of unittest cannot take arguments. It gets `program` and `port` for setUp, but not yet for setUpClass."""
    request.cls.program, request.cls.port = roost, port


@pytest.fixture
def start_cluster(roost):
    """`start_cluster(size, options, slots)` gives ready nodes on ports of their own. They end with the test."""
    with contextlib.ExitStack() as stack:
        def start(size=3, options=(), slots=64):
            first = stack.enter_context(network.free_ports())
            return stack.enter_context(nodes.Cluster(roost, size, first, options, slots))
        yield start


@pytest.fixture
def cluster(start_cluster):
    """Three ready nodes."""
    return start_cluster()


@pytest.fixture
def person(roost, tmp_path):
    """`person(name, node)` signs up in `roost chat`. With `registers=False`, the same device comes back."""
    with contextlib.ExitStack() as stack:
        yield lambda name, node, **options: stack.enter_context(people.Chat(roost, tmp_path, name, node, **options))
