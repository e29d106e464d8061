"""What leaves with an attached file, what its sender is told before, and how readers look at it."""

import base64
import io
import wave

import pytest

from . import films, photos, playing
from .films import padded
from .photos import Image
from .review import review
from .timers import holding
from .world import HERE, PHONE, same, until

SAMPLES = HERE / "samples"
WARNING = ".composer [role=status]"
AVI = {"name": "hens.avi", "mimeType": "", "buffer": b"RIFF\x0a\0\0\0AVI Secret"}
# The seconds of the sound, and those in which it is loud.
HEAR = """async (text) => {
    const sound = await new OfflineAudioContext(1, 1, 8000).decodeAudioData(Uint8Array.fromBase64(text).buffer);
    const samples = sound.getChannelData(0);
    const isLoud = (sample) => Math.abs(sample) > 0.03;
    return [sound.duration, (samples.findLastIndex(isLoud) - samples.findIndex(isLoud)) / 8000];
}"""
STORED_DRAFT = """([user, chat]) => new Promise((resolve) => {
    indexedDB.open(`roost ${user}`).onsuccess = ({ target: { result } }) => {
        result.transaction("chats").objectStore("chats").get(chat).onsuccess =
            ({ target }) => resolve([target.result.draft, target.result.draftFiles]);
        result.close();
    };
})"""
# As an app does that takes any picture for a preview.
SEND_WITH_PREVIEW = """async ([to, content, preview]) => {
    const { home } = document.querySelector(".app");
    const { uploadFile } = await import("/files/upload.js");
    const stored = await uploadFile(home.api, new Blob([Uint8Array.from(content)]), {});
    const file = { ...stored, name: "hens.avi", preview: Uint8Array.from(preview) };
    await home.send({ to, body: { text: "", file } });
}"""
MIDDLE_PIXEL = f"""() => {{
    const context = new OffscreenCanvas(1, 1).getContext("2d");
    context.drawImage({playing.VIDEO}, 0, 0, 1, 1);
    return [...context.getImageData(0, 0, 1, 1).data];
}}"""


def hear(tab, content):
    return tab.page.evaluate(HEAR, base64.b64encode(content).decode())


def send(sender, reader, path):
    sender.attach(path)
    sender.tell(reader, f"This was {path.name}")
    return photos.newest_file(reader)


@pytest.mark.slow
def test_videos_sounds_and_rare_pictures_lose_their_position(world):
    mira, jonas = world.pair()
    for name in "place.mov", "place.heic", "place.webm", "upright.mp4":
        original, got = (SAMPLES / name).read_bytes(), send(mira, jonas, SAMPLES / name)
        same((name, len(got), b"Secret" in got, b"52.5163" in got), (name, len(original), False, False))
    for name, width in ("place.webm", 160), ("upright.mp4", 120):
        jonas.push(f"Play the video {name}")
        jonas.until(f"{playing.VIDEO}?.ended && {playing.VIDEO}.videoWidth === {width}")
        jonas.see_no(".viewer [role=alert]:not(:empty)")
        jonas.press("Escape")
    for ending in "mp3", "flac", "wav", "ogg", "opus", "m4a":
        path = SAMPLES / f"place.{ending}"
        got = send(mira, jonas, path)
        assert b"Secret" in path.read_bytes() and b"Secret" not in got, path.name
        same(hear(jonas, got), hear(jonas, path.read_bytes()))
    pages = {"save_all": True, "append_images": [Image.new("RGB", (120, 80), "red")]}
    for name in "hen.tiff", "hen.gif":
        path = photos.take(world.folder, name, orientation=1, **pages)
        got = send(mira, jonas, path)
        picture = Image.open(io.BytesIO(got))
        assert photos.SECRET not in got and photos.GPS not in picture.getexif(), name
        same((picture.tobytes(), picture.n_frames), (Image.open(path).tobytes(), 2))
    photo = photos.take(world.folder, "hen.jpg").rename(world.folder / "hen.dat")
    photos.check_cleaned(send(mira, jonas, photo), photo)


def test_what_cannot_be_cleaned_leaves_only_by_choice(world):
    mira, jonas = world.pair(**PHONE)
    jonas.tell(mira, "Show me")
    mira.choose("Reply")
    mira.attach(AVI)
    mira.say("Our hens")
    mira.see("dialog", "cannot remove location and camera data from hens.avi")
    mira.push("Do not send")
    mira.see(".composer [role=alert]", "Nothing was sent")
    mira.see(".above", "Show me")
    mira.see(".tray", "hens.avi")
    same(mira.page.input_value("#write"), "Our hens")
    mira.push("Remove hens.avi")
    review(mira, "exposed", lambda tab: (tab.attach(AVI), tab.say(""), tab.see("dialog")))
    mira.click("dialog button", "Send the original")
    jonas.see(".file", "hens.avi")
    same(photos.newest_file(jonas), AVI["buffer"])
    same(jonas.find(".msg .file").count(), 1)


@pytest.mark.slow
def test_a_draft_outlasts_the_question(world):
    mira, jonas = world.pair()
    jonas.tell(mira, "Show me")

    def wait_for_draft(*draft):
        names = [mira.name, jonas.name]
        until(f"the stored draft {draft}", lambda: tuple(mira.page.evaluate(STORED_DRAFT, names)) == draft)

    def see_draft():
        mira.see(".tray", "hens.avi")
        same((mira.page.input_value("#write"), mira.find(".tray li").count()), ("Our hens", 1))

    def send_and_leave():
        """The file is read only when the chat is left."""
        mira.page.evaluate("""() => {
            const { arrayBuffer } = Blob.prototype;
            const left = new Promise((done) => window.goOn = done);
            Blob.prototype.arrayBuffer = function () {
                return left.then(() => arrayBuffer.call(this));
            };
        }""")
        mira.go("")
        mira.open_chat(jonas.name)
        mira.see(".tray li")
        mira.say("Our hens")
        mira.go("")

    mira.attach(AVI)
    mira.say("Our hens")
    mira.see("dialog", "hens.avi")
    wait_for_draft("Our hens", 1)
    mira.page.reload()
    see_draft()

    send_and_leave()
    mira.page.evaluate("goOn()")
    with mira.glimpsing(".toast", "Nothing was sent"):
        mira.push("Do not send")
    mira.open_chat(jonas.name)
    mira.see(".composer [role=alert]", "Nothing was sent")
    see_draft()

    send_and_leave()
    mira.open_chat(jonas.name)
    same((mira.page.input_value("#write"), mira.find(".tray li").count()), ("", 0))
    mira.page.evaluate("goOn()")
    mira.push("Do not send")
    see_draft()

    mira.say("Our hens")
    mira.click("dialog button", "Send the original")
    jonas.see(".msg", "Our hens")
    wait_for_draft("", 0)
    mira.page.reload()
    mira.see(".msg", "Our hens")
    same((mira.page.input_value("#write"), mira.find(".tray li").count()), ("", 0))


def test_a_forwarded_file_does_not_pass_its_position_on(world):
    mira, jonas = world.pair()
    mira.tell(jonas, "Hello")
    jonas.tell(mira, "Go on")

    def forward():
        jonas.choose("Forward")
        jonas.click(".targets .row")
        jonas.click("dialog .main")

    mira.attach(SAMPLES / "place.heic")
    mira.page.get_by_label("Send the original").check()
    mira.say("")
    jonas.see(".file", "place.heic")
    assert b"Secret" in photos.newest_file(jonas), "the original has changed"
    forward()
    mira.see(".forwarded")
    assert b"Secret" not in photos.newest_file(mira), "the copy has metadata"

    mira.attach(AVI)
    mira.say("")
    mira.click("dialog button", "Send the original")
    jonas.see(".file", "hens.avi")
    forward()
    jonas.push("Do not send")
    jonas.see("dialog [role=alert]", "Nothing was sent")
    jonas.click("dialog .main")
    jonas.click("dialog button", "Send the original")
    mira.see(".msg:has(.forwarded)", "hens.avi")


@pytest.mark.slow
def test_a_forward_cleans_the_preview_and_asks_once_in_each_dialog(world):
    mira, jonas = world.pair()
    mira.tell(jonas, "Hello")
    jonas.tell(mira, "Go on")
    jonas.make_group("Notes")
    jonas.open_chat(mira.name)
    photo = photos.take(world.folder, "hen.jpg")
    mira.page.evaluate(SEND_WITH_PREVIEW, [jonas.name, list(AVI["buffer"]), list(photo.read_bytes())])
    jonas.see(".file", "hens.avi")
    jonas.choose("Forward")
    jonas.click(".targets .row", "Notes")
    jonas.click(".targets .row", mira.name)
    jonas.click("dialog .main")
    jonas.click("dialog button", "Send the original")
    jonas.see_no("dialog")
    mira.see(".msg:has(.forwarded)", "hens.avi")
    preview = mira.page.evaluate("[...document.querySelector('.app').home.list[0].last.file.preview]")
    photos.check_cleaned(bytes(preview), photo)

    # The same message, as a chat that stays open holds it.
    jonas.page.evaluate("window.entry = document.querySelector('.app').home.list[0].last")
    for answer in "Send the original", "Do not send":
        jonas.page.evaluate("""() => void import("/screens/chat/forward.js").then(({ forward }) =>
            forward(document.querySelector(".app").home, [entry], new AbortController().signal))""")
        jonas.click(".targets .row", "Notes")
        jonas.click("dialog .main")
        jonas.click("dialog button", answer)
        if answer != "Do not send":
            jonas.see_no("dialog")
    jonas.see("dialog [role=alert]", "Nothing was sent")


@pytest.mark.slow
def test_a_document_may_tell_a_place(world):
    mira, jonas = world.pair(**PHONE)
    jonas.tell(mira, "Where?")
    hint = "does not look into documents"
    mira.attach(photos.take(world.folder, "hen.jpg"))
    mira.see(".composer", "Without location")
    mira.see_no(".composer .hint", hint)
    mira.attach({"name": "walk.gpx", "mimeType": "", "buffer": b"<gpx/>"})
    mira.see(".composer .hint", hint)
    mira.say("")
    mira.see(".file", "walk.gpx")
    mira.see_no(".composer .hint", hint)
    jonas.see(".file", "walk.gpx")
    # The photo goes after the document, and the menu is that of the latest message.
    jonas.see(".photo")
    mira.attach({"name": "back.gpx", "mimeType": "", "buffer": b"<gpx />"})
    mira.say("")
    jonas.see(".file", "back.gpx")
    jonas.choose("Forward")
    jonas.see("dialog .hint", hint)


@pytest.mark.slow
def test_a_missing_codec_is_named_to_both(world):
    mira, jonas = world.pair(has_worker=True)
    jonas.page.evaluate(holding("/files/video.js", 8000))
    mira.wait_for_worker()
    # It plays in parts.
    long = padded(world.folder, "hevc.mov", 5_000_000).rename(world.folder / "long.mov")
    for path in SAMPLES / "hevc.mov", long:
        jonas.attach(path)
        jonas.see(WARNING, f"cannot play {path.name} (HEVC)")
        jonas.see_no(".shrinker")
        jonas.say("")
        mira.push(f"Play the video {path.name}")
        mira.see(".viewer [role=alert]", "cannot show this video (HEVC)")
        mira.press("Escape")
    jonas.attach({"name": "tone.mp4", "mimeType": "video/mp4", "buffer": (SAMPLES / "tone.m4a").read_bytes()})
    jonas.see(".originals", "Without location")
    jonas.see_no(WARNING)


# "Make smaller" records in real time, so a stall costs frames and sound.
@pytest.mark.alone
@pytest.mark.slow
def test_a_video_beyond_the_limit_is_named_and_made_smaller(world):
    mira, jonas = world.pair()
    mira.attach(padded(world.folder, "upright.mp4", 110 << 20))
    mira.see(WARNING, "upright.mp4 is 115 MB. This server takes files of up to 103 MB.")
    mira.say("")
    mira.see(".composer [role=alert]", "too large")
    review(mira, "large-video", lambda tab: tab.see(".shrinker"))

    # In a hidden tab, the work waits.
    mira.page.evaluate("Object.defineProperty(document, 'hidden', { get: () => window.isHidden }), isHidden = true")
    mira.push("Make smaller")
    mira.say("")
    mira.see(".composer [role=alert]", "Wait until")
    review(mira, "shrinking")
    mira.push("Stop")
    mira.see(".shrinker", "Now 115 MB")
    mira.push("Make smaller")
    mira.page.evaluate("isHidden = false, document.dispatchEvent(new Event('visibilitychange'))")
    playing.accept_smaller(mira, "upright.webm")
    mira.say("")
    jonas.push("Play the video upright.webm")
    jonas.until(f"{playing.VIDEO}?.ended")
    same(jonas.page.evaluate(f"[{playing.VIDEO}.videoWidth, {playing.VIDEO}.videoHeight]"), [120, 160])
    # Only the last two frames are blue.
    red, _, blue, _ = jonas.page.evaluate(MIDDLE_PIXEL)
    assert red < 100 < blue, (red, blue)
    assert hear(jonas, photos.newest_file(jonas))[1] > 1.9, "sound is missing"


@pytest.mark.alone
@pytest.mark.slow
def test_a_soundless_video_gets_smaller_while_a_message_is_edited(world):
    mira, jonas = world.pair()
    mira.tell(jonas, "Helo")
    mira.attach(padded(world.folder, "bars.mp4", 5_000_000))
    mira.see(".shrinker")
    mira.choose("Edit")
    mira.page.fill("#write", "Hello")
    mira.push("Make smaller")
    playing.accept_smaller(mira, "bars.webm")
    same(mira.page.input_value("#write"), "Hello")
    mira.push("Save the change")
    jonas.see(".msg", "Hello")
    mira.say("")
    jonas.push("Play the video bars.webm")
    jonas.until(f"{playing.VIDEO}?.ended && {playing.VIDEO}.videoWidth === 160")


@pytest.mark.alone
@pytest.mark.slow
def test_a_recording_that_is_cut_off_silent_or_jerky_is_told(world):
    mira = world.person("mira")
    mira.open_chat(mira.name)
    films.write(world.folder / "noise.webm", 12_000_000)
    mira.attach(world.folder / "noise.webm")
    for disturbance in "this.currentTime = this.duration", "this.pause()":
        mira.page.evaluate(f"""() => {{
            const {{ play }} = HTMLMediaElement.prototype;
            HTMLMediaElement.prototype.play = function () {{
                HTMLMediaElement.prototype.play = play;
                this.addEventListener("playing", () => {disturbance}, {{ once: true }});
                return this.play();
            }};
        }}""")
        mira.push("Make smaller")
        mira.see(".shrinker", "could not make it smaller")
    mira.push("Remove noise.webm")
    mira.attach(padded(world.folder, "upright.mp4", 5_000_000))
    # As with a decoder that shows one frame, in a browser that lacks the codec of the sound.
    mira.page.evaluate("""() => {
        HTMLVideoElement.prototype.requestVideoFrameCallback = function (shown) {
            this.requestVideoFrameCallback = () => {};
            setTimeout(shown);
        };
        AudioContext.prototype.createMediaElementSource = function () {
            const silence = new ConstantSourceNode(this, { offset: 0 });
            silence.start();
            return silence;
        };
    }""")
    mira.push("Make smaller")
    mira.see(".shrinker", "is silent. The smaller video stutters")
    mira.see(".tray [alt='upright.mp4']")
    review(mira, "flawed-video")
    mira.push("Use the smaller video")
    mira.see(".tray [alt='upright.webm']")


@pytest.mark.slow
def test_the_gallery_zooms(world):
    mira, jonas = world.pair()
    path = world.folder / "long.png"
    Image.linear_gradient("L").resize((600, 4000)).save(path)
    jonas.attach(path)
    jonas.say("")
    image, frame = "document.querySelector('.viewer img')", "document.querySelector('.viewer .frame')"

    def zoom_in(tab):
        tab.click(".tile")
        tab.until(f"{image}?.naturalWidth === 600")
        tab.page.dblclick(".viewer .frame")
        tab.until(f"{image}.width === 600 && {image}.height === 4000")

    review(mira, "zoom", zoom_in)
    top = mira.page.evaluate(f"{frame}.scrollTop")
    mira.page.mouse.move(600, 300)
    mira.page.mouse.down()
    mira.page.mouse.move(600, 400, steps=2)
    mira.page.mouse.up()
    same(mira.page.evaluate(f"{frame}.scrollTop"), top - 100)
    mira.page.mouse.wheel(0, -300)
    mira.until(f"{image}.width === 1200")
    mira.press("-")
    mira.until(f"{image}.width === 800")
    mira.push("Zoom")
    mira.until(f"{frame}.scrollHeight === {frame}.clientHeight")


@pytest.mark.slow
def test_a_sound_keeps_its_place(world):
    mira, jonas = world.pair()
    with wave.open(str(world.folder / "talk.wav"), "wb") as sound:
        sound.setparams((1, 1, 8000, 0, "NONE", ""))
        sound.writeframes(bytes(8000 * 400))
    send(jonas, mira, world.folder / "talk.wav")
    player = "document.querySelector('audio')"
    mira.push("Play talk.wav")
    mira.until(f"{player}.currentTime > 0")
    mira.page.evaluate(f"{player}.currentTime = 200")
    mira.go("")
    mira.until(f"{player}.readyState === 0")
    mira.open_chat(jonas.name)
    mira.until("document.querySelector('.sound input').value >= 50")
    mira.push("Play talk.wav")
    mira.until(f"{player}.currentTime > 200")


@pytest.mark.slow
def test_a_long_name_keeps_its_ending(world):
    mira, jonas = world.pair()
    mira.attach({"name": "p" * 215 + ".pdf", "mimeType": "application/pdf", "buffer": b"%PDF"})
    mira.say("")
    with jonas.page.expect_download() as download:
        jonas.click(".file .dot")
    same(download.value.suggested_filename, "p" * 196 + ".pdf")
