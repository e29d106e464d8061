"""What the first screen loads, and how the rest follows."""

import pytest

from .world import nodes

FIRST_SCREEN_BYTES_MAX = 150_000
# The worker begins after the first screen. Held back, it leaves each visit as cold as the first.
HELD_WORKER = "if (navigator.serviceWorker) navigator.serviceWorker.register = () => new Promise(() => {})"
LOADED = """Object.fromEntries(performance.getEntries().filter((entry) => "encodedBodySize" in entry)
    .map(({ name, encodedBodySize }) => [new URL(name).pathname, encodedBodySize])
    .filter(([path]) => !path.startsWith("/v1/")))"""


def test_the_first_screen_is_small(world):
    largest = max((nodes.ROOT / "Sources/Web/languages").glob("*.json"), key=lambda path: path.stat().st_size)
    mira = world.visit(
        world.new_name("mira"), url="about:blank", script=HELD_WORKER,
        has_worker=True, locale=largest.stem)
    # Any route turns the browser's cache off.
    mira.context.route("**/nothing", lambda route: route.abort())

    def measure(screen, selector, with_catalog):
        mira.page.goto("about:blank")
        mira.page.goto(world.urls[0])
        mira.see(selector)
        mira.page.wait_for_load_state("networkidle")
        loaded = mira.page.evaluate(LOADED)
        total, catalog = sum(loaded.values()), loaded[f"/languages/{largest.name}"]
        print(f"  {screen}: {total} bytes in {len(loaded)} files, of which {catalog} for {largest.name}")
        assert catalog > 0 and "/screens/chat/room.js" not in loaded, loaded
        # Only a node compresses.
        assert world.options.from_disk or total - (0 if with_catalog else catalog) <= FIRST_SCREEN_BYTES_MAX, loaded

    measure("login", "#name", with_catalog=True)
    mira.sign_up()
    mira.make_group("Notes")
    # Whoever has a list has loaded the catalog with the login.
    measure("list of chats", ".list .row", with_catalog=False)


@pytest.mark.slow
def test_unseen_screens_and_languages_open_offline(world):
    mira = world.person("mira", has_worker=True)
    mira.wait_for_worker()
    mira.context.set_offline(True)
    mira.context.route("**/*", lambda route: route.abort())
    mira.speak("es")
    mira.go("settings/storage")
    mira.see(".page h2", "en este navegador")
    mira.go("new-group")
    mira.see("#group-name")


@pytest.mark.slow
def test_a_screen_that_cannot_be_loaded_says_so(world):
    mira = world.person("mira", script=HELD_WORKER, has_worker=True)
    mira.context.route("**/screens/list/search.js", lambda route: route.abort())
    mira.go("search")
    mira.see(".banner", "could not be loaded")
    mira.context.unroute_all()
    with mira.page.expect_navigation():
        mira.push("Start again")
    mira.go("search")
    mira.see(".find input")
