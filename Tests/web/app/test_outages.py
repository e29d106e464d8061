"""Networks and nodes that fail."""

import shutil
import signal

import pytest

from . import years
from .world import nodes, same, until

NODES = 3


def test_photo_and_offline_with_a_reload(world):
    mira, jonas = world.pair(has_worker=True)
    jonas.attach(world.photo())
    jonas.tell(mira, "One is blue")
    is_whole = "document.querySelector('.photo img')?.naturalWidth === 800"
    mira.until(is_whole)
    mira.wait_for_worker()

    mira.context.set_offline(True)
    world.nodes[0].kill()
    mira.say("Before the reload")
    mira.tick("Before the reload", "Waiting")
    mira.page.reload()
    mira.until(is_whole)
    mira.say("After the reload")
    mira.see(".banner", "goes out later")
    world.revive()
    mira.context.set_offline(False)
    mira.tick("After the reload", "Read")
    mira.see_no(".banner")
    for person in mira, jonas:
        same(person.texts(), ["One is blue", "Before the reload", "After the reload"])


@pytest.mark.slow
def test_upload_continues_after_a_reload(world):
    # Before the reload, the second request of an upload hangs.
    mira, jonas = world.pair(script="""{
        const { fetch } = window;
        window.offsets = [];
        window.fetch = (url, options) => options?.method === "PATCH"
            && offsets.push(Number(options.headers["Upload-Offset"])) > 1 && offsets[0] === 0
            ? new Promise(() => {}) : fetch(url, options);
    }""")
    path = world.folder / "film.bin"
    path.write_bytes(nodes.RANDOM.randbytes(2_500_000))
    mira.attach(path)
    mira.say("")
    mira.until("offsets.length === 2")
    mira.tell(jonas, "A text does not wait")
    mira.page.reload()
    with jonas.page.expect_download() as download:
        jonas.push("Save film.bin")
    assert download.value.path().read_bytes() == path.read_bytes()


@pytest.mark.needs("nodejs")
@pytest.mark.slow
def test_new_release_waits_for_the_person(world):
    copy = world.folder / "release"
    for folder in "Sources/Web", "Tests/web":
        shutil.copytree(nodes.ROOT / folder, copy / folder, ignore=shutil.ignore_patterns("__pycache__"))
    mira = world.person("mira", url=world.serve(copy, world.nodes[0].url), has_worker=True)
    mira.wait_for_worker()
    # One file comes from another release, as during an upgrade: the worker must refuse them all.
    mira.context.route("**/screens/chat/room.js", lambda route: route.fulfill(body=""))
    module = copy / "Sources/Web/screens/list/chat-list.js"
    module.write_text(module.read_text().replace("Nobody here yet", "A newer release"))
    late = copy / "Sources/Web/screens/settings/settings.js"
    late.write_text(late.read_text().replace('t("Privacy")', '"Newer privacy"'))
    same(mira.until("""navigator.serviceWorker.ready.then((known) => known.update()).then(({ installing }) =>
        installing && new Promise((done) => installing.onstatechange = () => done(installing.state)))"""), "redundant")
    mira.context.unroute_all()
    mira.page.reload()
    mira.see(".banner", "new version")
    mira.see("h2", "Nobody here yet")
    # What loads on demand comes from the release of its page.
    mira.go("settings")
    same(mira.see("a[href$=privacy]").inner_text(), "Privacy")
    mira.go("")
    mira.push("Load it")
    mira.see("h2", "A newer release")
    mira.context.route("**/*.js", lambda route: route.abort())
    mira.go("settings")
    mira.see("a", "Newer privacy")
    same(len(mira.page.evaluate("caches.keys()")), 1)


def test_every_node_restarts_during_a_conversation(world):
    people = world.pair()
    said = {person: [] for person in people}

    def talk():
        for person, texts in said.items():
            texts.append(f"{person.name} says {len(texts)}")
            person.say(texts[-1])

    for node, how in zip(world.nodes, [signal.SIGKILL, signal.SIGTERM, signal.SIGKILL]):
        talk()
        node.kill(how)
        talk()
        world.revive()
    talk()
    for reader in people:
        reader.tick(said[reader][-1], "Read")
        until("all messages", lambda: len(reader.texts()) >= 14)
        for writer, texts in said.items():
            same([text for text in reader.texts() if text.startswith(writer.name)], texts)


@pytest.mark.slow
def test_an_expired_file_comes_back_from_its_sender(world):
    mira, jonas = world.pair()
    years.load_on_demand(jonas)
    mira.attach({"name": "plan.txt", "mimeType": "text/plain", "buffer": b"soup at eight"})
    mira.say("")
    jonas.see(".file", "plan.txt")
    newest = "document.querySelector('.app').home.list[0].last"
    file_id = mira.page.evaluate(f"btoa(String.fromCharCode(...{newest}.file.id))")
    world.delete_file(mira, file_id.translate(str.maketrans("+/", "-_", "=")))
    jonas.push("Save plan.txt")
    jonas.until(f"{newest}.fileState === 'back'")
    with jonas.page.expect_download() as download:
        jonas.push("Save plan.txt")
    same(download.value.path().read_bytes(), b"soup at eight")
