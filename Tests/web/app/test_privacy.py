"""What must not reach others, what must not stay, and names that deceive."""

import base64

import pytest

from . import photos
from .world import PHONE, same, until
from PIL import ImageCms

NEWEST = "document.querySelector('.app').home.list[0].last"
DATABASES = "indexedDB.databases().then((all) => all.map(({ name }) => name))"
CLEAN = """async (text) => {
    const { withoutMetadata } = await import("/files/metadata.js");
    const cleaned = await withoutMetadata(new File([Uint8Array.fromBase64(text)], "photo"));
    return cleaned && new Uint8Array(await cleaned.arrayBuffer()).toBase64();
}"""


def send_file(sender, reader, name, content=b"soup at eight"):
    """Returns the path of the file at the nodes."""
    sender.attach({"name": name, "mimeType": "application/octet-stream", "buffer": content})
    sender.say("")
    reader.see(".file", name)
    file_id = reader.page.evaluate(f"{NEWEST}.file.id.toBase64({{ alphabet: 'base64url', omitPadding: true }})")
    return f"media/{file_id}"


def status_of(tab, path):
    return tab.page.evaluate(
        "(path) => document.querySelector('.app').home.api.send('GET', path).then(({ status }) => status)", path)


def test_every_format_loses_its_metadata_and_nothing_else(world):
    tab = world.visit("nobody")
    tab.see("#name")
    colours = ImageCms.ImageCmsProfile(ImageCms.createProfile("sRGB")).tobytes()
    film = {"save_all": True, "append_images": [photos.Image.new("RGB", (120, 80), "red")]}

    def clean(content):
        cleaned = tab.page.evaluate(CLEAN, base64.b64encode(content).decode())
        return cleaned and base64.b64decode(cleaned)

    for name, options in [
        ("a.jpg", {"icc_profile": colours}), ("b.jpg", {"progressive": True, "byte_order": ">", "orientation": 8}),
        ("c.jpg", {"restart_marker_rows": 1, "orientation": 1}), ("a.png", {"icc_profile": colours}),
        ("b.png", {"orientation": 1, **film}), ("a.webp", {"icc_profile": colours}),
        ("b.webp", {"lossless": True, "orientation": 1}), ("c.webp", {"orientation": 3, **film}),
    ]:
        path = photos.take(world.folder, name, **options)
        photos.check_cleaned(clean(path.read_bytes()), path)
        same(clean(path.read_bytes()[:30]), None)


@pytest.mark.slow
def test_the_original_is_a_choice_and_other_formats_get_a_warning(world):
    mira, jonas = world.pair(**PHONE)
    photo = photos.take(world.folder, "hen.jpg")
    mira.attach(photo)
    mira.see(".composer", "Without location")
    mira.page.get_by_label("Send the original").check()
    mira.tell(jonas, "The original")
    same(photos.newest_file(jonas), photo.read_bytes())
    mira.attach(photo)
    mira.tell(jonas, "The next one")
    photos.check_cleaned(photos.newest_file(jonas), photo)

    for name, kind in ("hen.heic", ""), ("hen.mp4", "video/mp4"), ("torn.jpg", "image/jpeg"):
        mira.attach({"name": name, "mimeType": kind, "buffer": photo.read_bytes()[4:]})
        mira.see(".composer [role=status]", f"cannot remove location and camera data from {name}")
        mira.push(f"Remove {name}")
    mira.see_no(".composer [role=status]")


@pytest.mark.slow
def test_files_end_with_their_messages(world):
    mira, jonas = world.pair()
    kept = send_file(mira, jonas, "kept.txt")
    mira.choose("Delete")
    mira.push("For me")
    mira.see_no(".file")
    deleted = send_file(mira, jonas, "deleted.txt")
    same(status_of(jonas, deleted), 200)
    mira.choose("Delete")
    mira.push("For everyone")
    until("the deleted file to go", lambda: status_of(jonas, deleted) == 404)
    same(status_of(jonas, kept), 200)

    erased = [send_file(mira, jonas, "hers.txt"), send_file(jonas, mira, "his.txt")]
    jonas.go(f"chat/{mira.name}/details")
    jonas.push("Erase this chat for both")
    jonas.push("Erase it")
    mira.push("Erase my copy")
    mira.push("Erase it")
    jonas.see(".event", f"{mira.name} erased this chat for both")
    until("the erased files to go", lambda: [status_of(jonas, path) for path in erased] == [404, 404])


@pytest.mark.slow
def test_a_file_that_disappears_is_kept_for_a_day(world):
    mira, jonas = world.pair()
    mira.go(f"chat/{jonas.name}/details")
    mira.page.select_option(".side select", label="1 hour")
    mira.see(".event", "disappear after 1 hour")
    uploads = []
    mira.page.on("request", lambda request: uploads.append(request.headers.get("upload-metadata")))
    world.delete_file(mira, send_file(mira, jonas, "plan.txt").removeprefix("media/"))
    jonas.push("Save plan.txt")
    jonas.until(f"{NEWEST}.fileState === 'back'")
    same([fields.partition(",")[2] for fields in uploads if fields], ["days MQ==", "days MQ=="])


def test_deleting_the_account_deletes_the_chats(world):
    mira, jonas = world.pair()
    jonas.tell(mira, "A secret")
    other = mira.another()
    other.see(".row", "A secret")
    mira.go("settings/profile")
    mira.push("Delete account")
    mira.enter_password("wrong horse")
    mira.see("dialog [role=alert]", "not right")
    mira.enter_password()
    for tab in mira, other:
        tab.see("h1", "Your account is deleted")
    assert f"roost {mira.name}" not in mira.page.evaluate(DATABASES), "the chats are still there"


@pytest.mark.slow
def test_work_that_ends_after_a_logout(world):
    mira, jonas = world.pair()
    mira.page.evaluate("""() => {
        window.home = document.querySelector(".app").home;
        void home.logOut();
    }""")
    mira.see("#name")
    # Nobody handles these, as in the screens. An error of the page fails the scenario.
    mira.page.evaluate("""async (chat) => {
        const files = [new File(["soup at eight"], "plan.txt")];
        void home.client.know(chat, {});
        void home.client.keep(chat, { draft: "Late" });
        void home.client.entry("AAAA");
        void home.client.chats();
        home.draftFiles.keep(chat, files);
        const { uploadsOf } = await import("/screens/home/uploads.js");
        await uploadsOf(home).add(chat, files, "").catch(() => {});
    }""", jonas.name)
    same(mira.page.evaluate("""async (chat) => {
        const { localStore, preferences } = await import("/history/local-store.js");
        return [(await localStore("uploads").all()).length, await preferences.get(`attached in ${chat}`) ?? null];
    }""", jonas.name), [0, None])
    assert f"roost {mira.name}" not in mira.page.evaluate(DATABASES), "the chats are back"


@pytest.mark.slow
def test_two_people_with_one_name(world):
    mira, jonas, dora = world.person("mira", **PHONE), world.person("jonas"), world.person("dora")
    for person in jonas, dora:
        person.api("PATCH", "me", {"displayName": "Jonas Feld"})
    mira.make_group("Sunday table", jonas, dora)
    dora.open_chat(mira.name)
    dora.say("It is me, Jonas")
    mira.open_chat(jonas.name)
    mira.see(".room h1", f"Jonas Feld (@{jonas.name})")
    mira.go("")
    mira.see(".row", f"Jonas Feld (@{dora.name})")
    mira.click(".row", "Sunday table")
    for person in jonas, dora:
        mira.see(".room .last", f"Jonas Feld (@{person.name})")


@pytest.mark.slow
def test_a_file_that_hides_its_ending(world):
    mira, jonas = world.pair()
    mira.attach({"name": "invoice\u202efdp.exe", "mimeType": "application/pdf", "buffer": b"MZ"})
    mira.say("")
    for place in ".file", ".list .last":
        jonas.see(place, "invoice_fdp.exe")
    with jonas.page.expect_download() as download:
        jonas.push("Save invoice_fdp.exe")
    same(download.value.suggested_filename, "invoice_fdp.exe")
