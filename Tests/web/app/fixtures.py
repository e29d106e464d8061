"""The fixtures for browsers.

    def test_with_the_nodes_of_this_file(world, person):
        mira, bob = world.person("mira"), person("bob", world.nodes[0])

    def test_with_nodes_of_its_own(cluster, world_of):
        mira, jonas = world_of(cluster).pair()

An error in a page fails the test. A failed test leaves a screenshot of each tab in .build/roost-tests/web.

Every run loads this file, also one without a browser. So only the fixtures import world.py, which installs Playwright.
"""

import contextlib
import re
import types

import pytest

from harness import build, packages

WORLDS = pytest.StashKey[list]()


def pytest_addoption(parser):
    parser.addoption(
        "--from-disk", action="store_true",
        help="serve Sources/Web as it is, without a build. Needs nodejs. test_joining.py always uses the built page.")


@pytest.fixture(scope="session")
def browser_packages():
    """Its scope puts it before `own_network`, where pip reaches nothing."""
    packages.install("browser")


@pytest.fixture(scope="module")
def chromium(browser_packages, own_network):
    """A `Browser` of Playwright: the headless shell, or with --long the whole Chromium. It ends with the file, because
    Playwright holds the thread's asyncio loop."""
    from .world import launch_chromium
    with launch_chromium(is_short=not build.IS_LONG) as browser:
        yield browser


@pytest.fixture(scope="module")
def world_options(pytestconfig, roost, port):
    """The first argument of a `World`."""
    return types.SimpleNamespace(roost=roost, port=port, from_disk=pytestconfig.getoption("from_disk"))


@pytest.fixture(scope="module")
def shared_world(request, chromium, world_options):
    """What is behind `world`. It has one node, or as many as the file's `NODES` says, and three with --long. A file
    that needs other options or another browser defines its own."""
    from .world import World
    with World(world_options, is_short=not build.IS_LONG, browser=chromium) as world:
        world.start(3 if build.IS_LONG else getattr(request.module, "NODES", 1), slots=64)
        yield world


@pytest.fixture
def world(request, shared_world):
    """A `World` with ready nodes, which the tests of a file share. The tabs that a test opens end with it."""
    shared_world.revive()
    request.node.stash.setdefault(WORLDS, []).append(shared_world)
    before = len(shared_world.contexts)
    yield shared_world
    shared_world.close_browsers(keep=before)
    shared_world.errors.clear()


@pytest.fixture
def world_of(request, chromium, world_options, start_cluster):
    """`world_of(cluster)` is a `World` for one test. It asks for `start_cluster` so that it ends before the nodes."""
    from .world import World
    with contextlib.ExitStack() as stack:
        def make(cluster):
            world = stack.enter_context(World(world_options, is_short=not build.IS_LONG, browser=chromium))
            world.use(cluster)
            request.node.stash.setdefault(WORLDS, []).append(world)
            return world
        yield make


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item):
    """In a fixture's teardown this check would come too late: the test would count as passed."""
    worlds = item.stash.setdefault(WORLDS, [])
    try:
        yield
        errors = [error for world in worlds for error in world.page_errors()]
        assert not errors, "\n".join(["A page has reported errors:", *errors])
    except (Exception, pytest.fail.Exception):
        item.add_report_section("call", "browser", "\n".join(evidence(item, worlds)))
        raise


def evidence(item, worlds):
    """Takes the screenshots, and yields the lines for the report of a failed test."""
    for world in worlds:
        yield from world.errors
        yield f"The end of the first node's log:\n{(world.nodes[0].folder / 'log').read_text(errors='replace')[-1000:]}"
    name = re.sub(r"\W+", "-", f"{item.path.stem}-{item.name}")
    for number, page in enumerate(page for world in worlds for context in world.contexts for page in context.pages):
        path = build.REPORTS / f"web/{name}-{number}.png"
        try:
            page.screenshot(path=path)
            yield f"{path} shows {page.evaluate('[location.href, document.body?.innerText.slice(0, 2000)]')}"
        except Exception as error:
            # It must not hide the test's own failure.
            yield f"No screenshot of tab {number}: {error}"
