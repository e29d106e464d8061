"""Chromium, Firefox and WebKit play each other's voice messages, and a video of 80 MB before it has loaded."""

import base64
import os
import unittest.mock

import pytest

from . import films, playing
from .firefox import FirefoxPage
from .plain import PlainTab
from .webkit import ENVIRONMENT, WebKitPage, WebKitWorld
from .world import HERE, World, until

pytestmark = [pytest.mark.long, pytest.mark.alone, pytest.mark.needs(
    "chromium", "chromium-headless-shell", "firefox-esr", "webkit2gtk-driver", "gstreamer1.0-libav", "pulseaudio",
    "xvfb")]

VIDEO_BYTES = 80_000_000
# A box of the length 0 reaches to the end of its file.
ATTACH_PADDED = r"""([text, name]) => {
    const chosen = new DataTransfer();
    const parts = [Uint8Array.fromBase64(text), "\0\0\0\0free", new Uint8Array(5e6)];
    chosen.items.add(new File(parts, name, { type: "video/mp4" }));
    Object.assign(document.querySelector(".composer [type=file]"), { files: chosen.files })
        .dispatchEvent(new Event("change"));
}"""


class MixedWorld(WebKitWorld):
    """A person's name is that of the browser."""

    def start_browser(self):
        self.start_loudspeaker()
        World.start_browser(self)
        super().start_browser()

    def start_loudspeaker(self):
        """Firefox plays no sound without a device for it."""
        socket = self.folder / "sound"
        self.spawn(
            ["pulseaudio", "-n", "--exit-idle-time=-1", "--log-level=0", "--realtime=no", "--high-priority=no",
             "--load=module-null-sink norewinds=1",
             f"--load=module-native-protocol-unix auth-anonymous=1 socket={socket}"],
            env={**os.environ, **ENVIRONMENT, "HOME": self.folder, "XDG_RUNTIME_DIR": self.folder})
        until("PulseAudio", socket.exists)
        self.enter_context(unittest.mock.patch.dict(os.environ, PULSE_SERVER=f"unix:{socket}"))

    def visit(self, name):
        if name == "chromium":
            return World.visit(self, name, has_worker=True)
        folder = self.folder / name
        page = FirefoxPage(folder) if name == "firefox" else WebKitPage(folder, self.display, self.options.port + 40)
        self.contexts.append(page)
        page.open()
        return PlainTab(page, name, self.urls[0])


@pytest.fixture(scope="module")
def shared_world(own_network, world_options):
    """It launches its own Chromium, which must start after the loudspeaker."""
    with MixedWorld(world_options, is_short=True) as world:
        world.start(1, slots=64)
        yield world


@pytest.fixture(scope="module")
def people(shared_world):
    people = [shared_world.person(name) for name in ("chromium", "firefox", "webkit")]
    group = people[0].make_group("Engines", *people[1:])
    for person in people:
        person.open_chat(group)
    return people


def test_each_engine_plays_the_voices_of_the_others(world, people):
    chromium, firefox, _ = people
    for count, speaker in enumerate([chromium, firefox], start=1):
        playing.record(speaker, 2)
        if speaker is firefox:
            # As a draft, it comes from the database.
            speaker.go("")
            speaker.click(".row", "Draft")
            speaker.see(".tray .sound")
        speaker.click(".composer .main")
        for listener in people:
            listener.until(f"document.querySelectorAll('.msg .sound').length === {count}")
            assert playing.listen(listener)["ended"]["at"] > 0
            playing.listen_from_the_middle(listener)
            print(f"✓ {listener.name} plays and seeks what {speaker.name} has recorded", flush=True)
    # WebKit's driver has no microphone. This is the format of a Safari that cannot record WebM.
    chromium.attach(HERE / "samples/tone.m4a")
    chromium.say("")
    for listener in people:
        listener.see(".sound", "tone.m4a")
        assert playing.listen(listener)["ended"]["at"] > 0.5
        print(f"✓ {listener.name} plays AAC in fragmented MP4", flush=True)


def test_a_video_plays_before_it_has_loaded(world, people):
    path = world.folder / "noise.webm"
    seconds = films.write(path, VIDEO_BYTES)
    people[0].attach(path)
    people[0].say("")
    for percent in range(10, 100, 10):
        people[0].until(
            f"!!document.querySelector('.tile') || document.querySelector('progress')?.value > {percent / 100}")
    for viewer in people:
        viewer.wait_for_worker()
        begun, jumped = playing.watch_and_jump(viewer, seconds)
        viewer.press("Escape")
        figures = f"{viewer.name} begins after {begun / 1e6:.1f} MB, and has jumped after {jumped / 1e6:.1f} MB"
        # WebKit reads ahead as fast as it can, so its figure depends on the machine.
        assert begun < VIDEO_BYTES / (1 if viewer.name == "webkit" else 10) and jumped < VIDEO_BYTES, figures
        print(f"✓ {figures}", flush=True)


def test_each_engine_plays_a_video_that_another_has_made_smaller(world, people):
    for sender in people[:2]:
        content = base64.b64encode((HERE / "samples/upright.mp4").read_bytes()).decode()
        sender.page.evaluate(ATTACH_PADDED, [content, f"{sender.name}.mp4"])
        sender.click(".shrinker button")
        playing.accept_smaller(sender, f"{sender.name}.webm")
        sender.say("")
        for viewer in people:
            viewer.click(f".tile[aria-label*='{sender.name}.webm']")
            viewer.until(f"{playing.VIDEO}?.ended && {playing.VIDEO}.videoHeight === 160")
            viewer.press("Escape")
            print(f"✓ {viewer.name} plays what {sender.name} has made smaller", flush=True)
