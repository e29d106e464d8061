"""Voice messages, videos, albums and the pictures of people."""

import io
import wave

import pytest

from . import films, photos, playing, years
from .photos import Image
from .review import review
from .timers import holding
from .world import HERE, PHONE, Terminal, same

NODES = 3
SAMPLES = HERE / "samples"
FULL_BAR = ".wave [d*='v21.25']"
KEEPS_MICROPHONE = """if (navigator.mediaDevices) {
    const ask = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
    navigator.mediaDevices.getUserMedia = async (wanted) => {
        if (window.refusal) throw new DOMException("", refusal);
        return window.microphone = await ask(wanted);
    };
}"""
SWIPE = """(by) => {
    const target = document.querySelector(".viewer .frame");
    for (const [type, clientX] of [["touchstart", 200], ["touchend", 200 + by]]) {
        const touches = [new Touch({ identifier: 1, target, clientX, clientY: 300 })];
        target.dispatchEvent(new TouchEvent(type, { touches, changedTouches: touches }));
    }
}"""


@pytest.mark.slow
def test_voice_messages(world):
    mira, jonas = world.pair(script=KEEPS_MICROPHONE)
    mira.tell(jonas, "Listen")
    jonas.tell(mira, "Go on")
    mira.page.evaluate("window.refusal = 'NotAllowedError'")
    mira.push("Record a voice message")
    mira.see(".composer [role=alert]", "may not use the microphone")
    mira.page.evaluate("delete window.refusal")
    review(mira, "recording", lambda tab: playing.record(tab, 1))
    jonas.see(".room h1", "recording")
    mira.push("Throw the recording away")
    mira.until("!microphone.active")
    mira.see_no(".tray li")

    playing.record(mira, 2)
    mira.see(f".rec {FULL_BAR}")
    mira.go("")
    mira.see(".row", "Draft")
    mira.until("!microphone.active")
    mira.page.reload()
    mira.open_chat(jonas.name)
    assert playing.listen(mira, ".tray")["ended"]["at"] > 0
    mira.say("")
    jonas.see(f".msg .sound {FULL_BAR}")
    playing.listen_from_the_middle(jonas)

    # A reaction draws the message again.
    jonas.page.evaluate("document.querySelector('audio').loop = true")
    jonas.push("Play the voice message")
    mira.choose("👍")
    jonas.see(".eggs")
    jonas.click(".speed")
    jonas.until("((player) => player.playbackRate === 1.5 && !player.paused)(document.querySelector('audio'))")
    jonas.go("")
    jonas.until("document.querySelector('audio').paused")
    playing.record(mira, 1)
    mira.push("Stop and listen")
    review(mira, "voice", lambda tab: tab.see(".tray .sound"))


@pytest.mark.slow
def test_files_of_the_terminal_play_or_say_why_not(world):
    mira = world.person("mira")
    bob = Terminal(world, world.new_name("bob"), "--register", "--to", mira.name)
    bob.see("connected to")
    bob.say("Hello")
    mira.click(".row", "Hello")
    with wave.open(str(world.folder / "voice.wav"), "wb") as sound:
        sound.setparams((1, 2, 8000, 0, "NONE", ""))
        sound.writeframes(bytes(range(100)) * 160)
    bob.say(f"/voice {world.folder / 'voice.wav'}")
    mira.see(".sound", "0:01")
    playing.listen(mira)
    bob.say(f"/send {SAMPLES / 'tone.ogg'}")
    mira.see(".sound", "tone.ogg")
    playing.listen(mira)
    bob.say(f"/send {SAMPLES / 'bars.mp4'}")
    mira.click(".tile")
    mira.until(f"{playing.VIDEO}?.ended && {playing.VIDEO}.videoWidth === 160")
    mira.press("Escape")

    bob.say(f"/send {SAMPLES / 'bars.heic'}")
    mira.see(".file:has(.note)", "bars.heic")
    for name in "torn.jpg", "torn.mp4", "torn.ogg":
        (world.folder / name).write_text("Only words")
        bob.say(f"/send {world.folder / name}")
    mira.see(".file:has(.note)", "torn.jpg")
    mira.push("Play torn.ogg")
    mira.see(".sound", "cannot open this file")
    mira.push("Play the video torn.mp4")
    mira.see(".viewer", "cannot open this file")
    mira.press("Escape")
    review(mira, "files", lambda tab: tab.see(".sound", "torn.ogg"))

    mira.attach(world.photo())
    mira.say("A caption for the terminal")
    bob.see("A caption for the terminal")


@pytest.mark.slow
def test_photos_are_scaled_or_converted(world):
    mira, jonas = world.pair()

    def send(path):
        mira.attach(path)
        mira.tell(jonas, f"This was {path.name}")
        content = photos.newest_file(jonas)
        assert photos.SECRET not in content, f"{path.name} has metadata"
        return Image.open(io.BytesIO(content))

    small, large = Image.open(photos.take(world.folder, "small.jpg")), world.folder / "large.jpg"
    small.resize((2560, 1920)).save(large, exif=small.getexif(), quality=95)
    got = send(large)
    same((got.size, dict(got.getexif())), ((1536, 2048), {}))
    mira.attach(large)
    mira.see(".composer", "Smaller")
    mira.page.get_by_label("Send the original").check()
    mira.tell(jonas, "The original")
    assert photos.newest_file(jonas) == large.read_bytes(), "the original has changed"
    # HEIC takes the same way in a browser that reads it.
    small.save(world.folder / "hen.avif", exif=small.getexif())
    same(send(world.folder / "hen.avif").format, "JPEG")
    Image.new("RGBA", (40, 40)).save(world.folder / "clear.avif")
    same(send(world.folder / "clear.avif").getpixel((0, 0))[3], 0)
    frames = [Image.new("RGB", (40, 40), colour) for colour in ("red", "blue")]
    frames[0].save(world.folder / "blink.gif", save_all=True, append_images=frames[1:])
    same(send(world.folder / "blink.gif").n_frames, 2)

    (world.folder / "torn.jpg").write_text("Only words")
    for path in SAMPLES / "bars.heic", world.folder / "torn.jpg":
        mira.attach(path)
        mira.see(".composer [role=status]", f"cannot show {path.name}")
        mira.say("")
        for person in mira, jonas:
            person.see(".msg[data-key] .file", path.name)


@pytest.mark.slow
def test_an_album_and_the_gallery(world):
    mira, jonas = world.pair(**PHONE)
    jonas.page.evaluate(holding("/files/video.js", 8000))
    mira.attach(world.photo())
    mira.tell(jonas, "From this morning")
    hens = [photos.take(world.folder, f"hen{number}.jpg") for number in range(4)]
    jonas.attach([*hens[:2], SAMPLES / "bars.mp4", *hens[2:]])
    # The first file is refused and the last one taken back. The others keep the caption.
    held = []
    jonas.page.route("**/v1/media", lambda route: held.append(route), times=1)
    jonas.say("Our hens")
    jonas.push("Do not send hen3.jpg")
    jonas.tell(mira, "Photos follow")
    held[0].fulfill(status=507, json={"error": {"code": "MEDIA_FULL", "text": "full"}})
    same(mira.see(".album", "Our hens").locator(".tile").count(), 3)
    mira.until("document.querySelector('.tile:has(.cue) img').naturalWidth === 160")
    review(mira, "album", lambda tab: tab.see(".album", "Our hens"))
    jonas.push("Try again")
    mira.see("[aria-label*='hen0.jpg']")
    jonas.tell(mira, "That is all")
    same(mira.texts().count("Our hens"), 1)

    def open_gallery(tab):
        tab.click("[aria-label*='hen1.jpg']")
        tab.see(".viewer", "Our hens")

    review(mira, "gallery", open_gallery)
    mira.push("Previous")
    mira.see(".viewer:has(.earlier[aria-disabled=true])", "From this morning")
    mira.press("ArrowRight", "ArrowRight")
    mira.see(".viewer video")
    mira.page.evaluate(SWIPE, -100)
    mira.see(".viewer [alt='hen2.jpg']")

    jonas.push("Open the photo hen2.jpg")
    jonas.click(".viewer [aria-label=More]")
    jonas.click(".menu button", "Delete")
    jonas.click("dialog button", "everyone")
    mira.see_no(".viewer")


def test_a_photo_comes_by_itself_after_an_outage(world):
    mira, jonas = world.pair()
    # It is wider than its preview.
    path = world.folder / "wide.png"
    Image.new("RGB", (640, 480), "teal").save(path)
    outage = {"error": {"code": "UNAVAILABLE", "text": "no owner answers"}}
    mira.page.route("**/v1/media/*", lambda route: route.fulfill(status=503, json=outage))
    jonas.attach(path)
    jonas.say("")
    mira.see(".photo .problem:not(:empty)")
    mira.page.unroute("**/v1/media/*")
    mira.until("document.querySelector('.photo img').naturalWidth === 640")
    mira.see_no(".photo .problem:not(:empty)")


@pytest.mark.slow
def test_a_video_plays_in_parts(world):
    mira, jonas = world.pair(has_worker=True)
    years.load_on_demand(mira)
    path = world.folder / "noise.webm"
    seconds = films.write(path, 6_000_000)
    jonas.attach(path)
    jonas.say("")
    mira.wait_for_worker()
    with mira.page.expect_request("**/v1/media/*") as asked:
        begun, _ = playing.watch_and_jump(mira, seconds)
    assert begun < 1e9, "the page has asked for the whole file"
    mira.press("Escape")
    # The player asks for parts until its dialog is removed.
    mira.until("!document.querySelector('.viewer')")

    world.delete_file(jonas, asked.value.url.rpartition("/")[2])
    with jonas.page.expect_request(lambda request: request.method == "PATCH"):
        mira.click(".tile")
        assert "no longer has this file" in mira.until("document.querySelector('.viewer [role=alert]')?.textContent")


@pytest.mark.slow
def test_pictures_of_people_and_groups(world):
    mira, jonas = world.pair()
    mira.tell(jonas, "Hello")

    def choose(tab, path):
        tab.page.set_input_files(".portrait-choice input", path)

    mira.go("settings/profile")
    choose(mira, SAMPLES / "bars.heic")
    mira.see(".portrait-choice", "cannot read this picture")
    photo = photos.take(world.folder, "mira.jpg")
    review(mira, "portrait", lambda tab: (choose(tab, photo), tab.see("dialog img")))
    mira.push("Use this picture")
    mira.see(".hero .portrait")
    link = jonas.api("POST", f"media/{mira.api('GET', 'me')['avatar']}/link")["path"]
    stored = Image.open(io.BytesIO(jonas.page.request.get(jonas.url + link[1:]).body()))
    same((stored.size, dict(stored.getexif())), ((80, 80), {}))
    jonas.go("")
    jonas.open_chat(mira.name)
    jonas.see(".room h1 .portrait")

    group = mira.make_group("Hens", jonas)
    mira.go(f"chat/{group}/details")
    choose(mira, world.photo())
    mira.push("Use this picture")
    jonas.see(".row:has(.portrait)", "Hens")
    review(mira, "group-picture", lambda tab: tab.see(".hero .portrait"))
    mira.push("Remove the picture")
    jonas.see_no(".row:has(.portrait)", "Hens")
