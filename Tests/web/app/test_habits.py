"""Several messages at once, finding things in a chat, how messages look, and sharing with other apps."""

import io
import json
import zipfile

import pytest

from harness import build

from . import photos, years
from .photos import Image
from .review import review
from .world import PHONE, nodes, same, until
from .years import act

PDF = {"name": "Gutter plan.pdf", "mimeType": "application/pdf", "buffer": b"%PDF gutters"}
# A headless browser has no other apps, and its tabs have one clipboard.
OTHER_APPS = """
navigator.canShare = () => true;
navigator.share = async ({ text, files = [] }) => {
    if (window.refusal) throw new DOMException("", refusal);
    window.shared = [text ?? "", ...await Promise.all(files.map(async (file) =>
        [file.name, file.type, await file.text()]))];
};
if (navigator.clipboard) navigator.clipboard.writeText = async (text) => void (window.copied = text);"""
# Counts the entries that the page gets from its database.
COUNTS_READS = """window.reads = 0;
const { get } = Object.getOwnPropertyDescriptor(IDBRequest.prototype, "result");
const seen = new WeakSet();
Object.defineProperty(IDBRequest.prototype, "result", { get() {
    const result = get.call(this);
    for (const entry of [result instanceof IDBCursorWithValue ? result.value : result].flat()) {
        if (entry?.author && !seen.has(entry) && seen.add(entry)) reads++;
    }
    return result;
} });"""
# A transfer into an empty history: its keys are fractions. `value` has the chat and the content of each message.
TAKES_OVER = """const { Intake } = await import("/history/intake.js");
const { savedOf } = await import("/history/transfer.js");
const bytes = (i, length) => Uint8Array.from({ length }, (_, at) => i >> 8 * Math.min(at, 2));
const intake = await Intake.open(home.client.database, { name: "test", source: "transfer" });
await home.client.share(intake.add(value.map(({ chat, text = "", album }, i) => savedOf({
    chat, author: chat, type: "text", atMs: 1e12 + i, message: btoa(`${i}`.padStart(16)), text, album,
    file: text ? undefined : { id: bytes(i, 32), key: bytes(i, 32), size: 1, name: `${i}.mp4` },
}))));
await home.client.share(intake.end())"""
COUNTS_GETS = """window.gets = 0;
const { get: getOne } = IDBIndex.prototype;
IDBIndex.prototype.get = function (key) {
    if (this.name === "chat") gets++;
    return getOne.call(this, key);
};"""
WAITING = "return await (await import('/history/local-store.js')).preferences.get('shared') ?? null"


def picture(name, width=120, height=80, colour="teal"):
    content = io.BytesIO()
    Image.new("RGB", (width, height), colour).save(content, "JPEG")
    return {"name": name, "mimeType": "image/jpeg", "buffer": content.getvalue()}


def select(tab, *texts):
    """Chooses the latest message, and those with these texts."""
    tab.open_menu()
    tab.click(".menu button:has([href='#i-select'])")
    for text in texts:
        tab.click(".msg", text)


def forward_to(tab, title):
    tab.click(".targets .row", title)
    tab.push("Forward")
    tab.see_no("dialog")
    tab.see_no(".choosing")


def open_grid(tab):
    tab.push("Photos and files")
    tab.see("dialog.grid")


def let_disappear(tab, other):
    tab.go(f"chat/{other.name}/details")
    tab.page.select_option(".side select", label="1 hour")
    other.see(".event", "disappear after 1 hour")
    tab.open_chat(other.name)


def end_lifetimes(tab):
    tab.see(".meta [href='#i-timer'] >> xpath=..")
    act(tab, "await home.client.share(home.client.database.removeEnded(Date.now() + 7200_000))")


def share_to(tab, files=(), **fields):
    """Posts the form of the manifest, as the system does for another app."""
    target = json.loads((nodes.ROOT / "Sources/Web/roost.webmanifest").read_text())["share_target"]
    names = target["params"]
    tab.page.goto("about:blank")
    tab.page.set_content(
        f"<form action='{tab.url.rstrip('/')}{target['action']}' method={target['method']} enctype={target['enctype']}>"
        + "".join(f"<textarea name={names[field]}>{value}</textarea>" for field, value in fields.items())
        + f"<input type=file multiple name={names['files'][0]['name']}><button>Share</button></form>")
    tab.page.set_input_files("input", list(files))
    tab.page.click("button")


@pytest.mark.slow
def test_several_messages_are_copied_forwarded_and_deleted(world):
    mira, jonas = world.pair(script=OTHER_APPS)
    group = mira.make_group("Notes")
    mira.open_chat(jonas.name)
    mira.tell(jonas, "One")
    jonas.tell(mira, "Two")
    for text in "Three", "Four":
        mira.tell(jonas, text)
    # A new tick draws its message and the tools again, which would swallow a click.
    mira.tick("Four", "Read")

    review(mira, "choosing", lambda tab: (tab.see(".msg", "Four"), select(tab, "Two", "One")))
    mira.see(".choosing", "3 selected")
    assert mira.find("#all-download").is_disabled()
    mira.push("Copy text")
    same(mira.until("window.copied"), f"{mira.name}: One\n{jonas.name}: Two\n{mira.name}: Four")
    mira.see_no(".pick")

    select(mira)
    mira.page.focus(".log")
    mira.press("ArrowUp", "ArrowUp", " ")
    mira.see(".choosing", "2 selected")
    mira.page.go_back()
    mira.see_no(".choosing")

    select(mira, "Two", "One")
    mira.push("Forward")
    forward_to(mira, "Notes")
    select(mira, "Two")
    mira.push("Delete")
    mira.see_no("dialog button", "For everyone")
    mira.push("Keep them")
    mira.click(".msg", "Two")
    mira.click(".msg", "Three")
    mira.push("Delete")
    mira.push("For everyone")
    jonas.until("document.querySelectorAll('.bubble.gone').length === 2")
    same(jonas.texts()[:2], ["One", "Two"])
    mira.open_chat(group)
    mira.see(".msg", "Four")
    same(mira.texts(), ["One", "Two", "Four"])


@pytest.mark.slow
def test_a_whole_album_is_saved_forwarded_and_deleted(world):
    mira, jonas = world.pair()
    hens = [picture(f"hen{number}.jpg", colour=(number * 16, 140, 200 - number * 9)) for number in range(15)]
    mira.attach(hens)
    mira.tell(jonas, "Our hens")
    assert jonas.see(".album").bounding_box()["height"] < 450
    review(jonas, "large-album", lambda tab: tab.see(".album", "Our hens"))

    with jonas.page.expect_download() as saved:
        jonas.choose("Save")
    with zipfile.ZipFile(saved.value.path()) as archive:
        same(archive.namelist(), [f"{number + 1:02} hen{number}.jpg" for number in range(15)])
        same([Image.open(archive.open(name)).tobytes() for name in archive.namelist()],
             [Image.open(io.BytesIO(hen["buffer"])).tobytes() for hen in hens])

    # A refused file must not leave half an album, and a second attempt repeats nothing.
    uploads = []

    def refuse_the_third(route):
        uploads.append(route)
        if len(uploads) != 3:
            return route.continue_()
        return route.fulfill(status=507, json={"error": {"code": "MEDIA_FULL", "text": "full"}})

    jonas.page.route("**/v1/media", refuse_the_third)
    jonas.choose("Forward")
    jonas.click(".targets .row", mira.name)
    jonas.push("Forward")
    jonas.see("dialog [role=alert]:not(:empty)")
    same(jonas.find(".tile").count(), 15)
    jonas.push("Forward")
    same(mira.see(".album:has(.forwarded)", "Our hens").locator(".tile").count(), 15)
    same((len(uploads), mira.find(".forwarded").count()), (16, 1))

    jonas.see_no("dialog")
    jonas.see(".msg.mine:has(.t[aria-label^=Read])", "Our hens")
    jonas.choose("Select the album")
    jonas.see(".choosing", "16 selected")
    review(jonas, "choosing-album")
    jonas.push("Close")
    jonas.choose("Delete")
    jonas.see("dialog", "16")
    jonas.push("For everyone")
    mira.until("document.querySelectorAll('.bubble.gone').length === 16")
    same(mira.find(".tile").count(), 15)


@pytest.mark.slow
def test_closing_the_question_stops_a_forward(world):
    mira, jonas = world.pair()
    mira.attach(PDF)
    mira.say("")
    jonas.see(".file")
    held, failed = [], []
    jonas.page.route("**/v1/media", lambda route: held.append(route))
    jonas.page.on("requestfailed", lambda request: failed.append(request.url))
    jonas.choose("Forward")
    jonas.click(".targets .row", mira.name)
    jonas.push("Forward")
    until("the upload", lambda: jonas.page.evaluate("true") and held)
    jonas.press("Escape")
    until("its end", lambda: jonas.page.evaluate("true") and held[0].request.url in failed)
    jonas.page.unroute_all(behavior="ignoreErrors")

    # Between two messages.
    jonas.tell(mira, "One")
    jonas.tell(mira, "Two")
    jonas.tick("Two", "Read")
    select(jonas, "One")
    act(jonas, """home.send = async (draft) => {
        delete home.send;
        await home.send(draft);
        await new Promise((resolve) => (window.goOn = resolve));
    }""")
    jonas.push("Forward")
    jonas.click(".targets .row", mira.name)
    jonas.push("Forward")
    mira.see(".msg:has(.forwarded)", "One")
    jonas.until("'goOn' in window")
    jonas.press("Escape")
    jonas.until("!document.querySelector('dialog')")
    with jonas.glimpsing(".toast", "A part was forwarded"):
        jonas.page.evaluate("goOn()")
    jonas.push("Close")
    jonas.tell(mira, "Last")
    same((mira.texts(), mira.find(".file").count()), (["One", "Two", "One", "Last"], 1))


@pytest.mark.slow
def test_an_album_with_gaps_is_whole_and_its_menu_ends_with_a_part(world):
    mira, jonas = world.pair()
    mira.attach([picture(f"hen{number}.jpg") for number in range(4)])
    mira.tell(jonas, "Our hens")
    mira.see(".msg.mine:has(.t[aria-label^=Read])", "Our hens")

    def delete(number):
        mira.find(".tile").nth(number).click(button="right")
        mira.click(".menu button", "Delete")
        mira.push("For everyone")

    jonas.open_menu()
    jonas.see(".menu")
    delete(2)
    jonas.see(".bubble.gone")
    jonas.see_no(".menu")
    jonas.choose("Select the album")
    jonas.see(".choosing", "4 selected")
    jonas.push("Close")
    mira.see(".bubble.gone")
    mira.choose("Delete")
    mira.push("For everyone")
    jonas.until("document.querySelectorAll('.bubble.gone').length === 5")


@pytest.mark.slow
def test_the_menu_and_the_composer_let_go_of_a_deleted_message(world):
    mira, jonas = world.pair()
    mira.tell(jonas, "Secret")
    jonas.choose("Reply")
    jonas.page.fill("#write", "Really?")
    jonas.open_menu()
    jonas.see(".menu", "Secret")
    mira.choose("Delete")
    mira.push("For everyone")
    jonas.see(".bubble.gone")
    assert "Secret" not in jonas.page.text_content(".room")
    same((jonas.find(".menu, .above").count(), jonas.page.input_value("#write")), (0, "Really?"))


@pytest.mark.slow
def test_a_deed_that_fails_says_so(world):
    mira, jonas = world.pair()
    for text in "One", "Two":
        mira.tell(jonas, text)
    mira.tick("Two", "Read")
    act(mira, """navigator.clipboard.writeText = () => Promise.reject(new DOMException("", "NotAllowedError"));
        home.client.remove = () => Promise.reject(new DOMException("", "QuotaExceededError"))""")
    select(mira, "One")
    mira.push("Copy text")
    mira.see("dialog [role=alert]", "does not let Roost copy")
    mira.press("Escape")
    mira.push("Delete")
    mira.push("For me")
    mira.see("dialog [role=alert]", "full")
    mira.see(".choosing", "2 selected")


@pytest.mark.slow
def test_one_disappearing_photo_and_its_caption_can_be_passed_on(world):
    mira, jonas = world.pair(script=OTHER_APPS)
    mira.tell(jonas, "Hello")
    let_disappear(mira, jonas)
    jonas.attach(PDF)
    jonas.say("")
    mira.see(".file")
    with mira.page.expect_download() as saved:
        mira.choose("Save")
    same((saved.value.suggested_filename, saved.value.path().read_bytes()), (PDF["name"], PDF["buffer"]))

    def offered(caption, count):
        jonas.attach([picture(f"hen{number}.jpg") for number in range(count)])
        jonas.tell(mira, caption)
        mira.open_menu()
        mira.see(".menu", caption)
        items = mira.find(".menu button").all_text_contents()
        mira.press("Escape")
        return [item for item in items if item in ("Forward", "Copy text", "Save", "Share")]

    same(offered("One hen", 1), ["Forward", "Copy text", "Save"])
    same(offered("Two hens", 2), ["Copy text"])


@pytest.mark.slow
def test_search_in_one_chat(world):
    mira, jonas = world.pair(**PHONE)
    mira.make_group("Blue notes")
    mira.say("A blue pot")
    mira.open_chat(jonas.name)
    for text in "A blue egg", "A brown egg", "Blue again":
        jonas.tell(mira, text)

    def search(tab):
        tab.open_chat(jonas.name)
        tab.push("More")
        tab.click("dialog .row", "Search in this chat")
        tab.page.fill(".find input", "blue")
        tab.see("[role=search] .row", "A blue egg")

    review(mira, "search-in-chat", search)
    same(mira.find("[role=search] mark").all_text_contents(), ["Blue", "blue"])
    mira.click("[role=search] .row", "A blue egg")
    mira.see(".msg:focus", "A blue egg")
    mira.page.go_back()
    mira.see("[role=search] .row", "Blue again")
    mira.go("search")
    mira.see("[role=search] .row", "A blue pot")


@pytest.mark.slow
def test_the_grid_has_the_photos_and_files_of_its_chat(world):
    mira, jonas = world.pair()
    mira.make_group("Notes")
    mira.attach(picture("elsewhere.jpg"))
    mira.say("")
    mira.see(".tile")
    mira.open_chat(jonas.name)
    open_grid(mira)
    mira.see("dialog", "no photos")
    mira.press("Escape")
    jonas.attach([world.photo(), photos.take(world.folder, "hen.jpg")])
    jonas.tell(mira, "From this morning")
    jonas.attach(PDF)
    jonas.say("")
    mira.see(".file")

    review(mira, "grid", lambda tab: (open_grid(tab), tab.see(".grid img")))
    labels = mira.find(".grid .tile").evaluate_all("(tiles) => tiles.map(({ ariaLabel }) => ariaLabel)")
    same([label.split()[-1].strip("\u2068\u2069") for label in labels], ["hen.jpg", "eggs.jpg"])
    mira.click(".grid .tile")
    mira.see(".viewer:has([alt='eggs.jpg']):has(.later[aria-disabled=false])", "From this morning")
    mira.press("ArrowRight")
    mira.see(".viewer [alt='hen.jpg']")
    mira.press("Escape")
    mira.see_no(".viewer")
    mira.press("Escape")
    review(mira, "grid-files", lambda tab: (open_grid(tab), tab.push("Files"), tab.see(".papers")))
    with mira.page.expect_download() as saved:
        mira.click(".papers .row", "Gutter")
    same(saved.value.path().read_bytes(), PDF["buffer"])
    jonas.choose("Delete")
    jonas.push("For everyone")
    mira.see("dialog", "no other files")


@pytest.mark.slow
def test_the_grid_and_the_gallery_read_no_messages_between_the_photos(world):
    mira = world.person("mira", script=COUNTS_READS)
    years.load_on_demand(mira)
    act(mira, """const file = (i) => ({ id: Uint8Array.of(i >> 8, i), size: 1, name: `${i}.mp4` });
        await home.client.share(home.client.database.change(async ({ store }) => {
            for (let i = 0; i < 2000; i++) {
                const entry = { chat: "hens", author: "hens", type: "text", atMs: Date.now(), text: `Egg ${i}` };
                await store.append(i < 300 ? { ...entry, text: "", file: file(i) } : entry);
            }
        }))""")
    # The keeper of files reads entries too.
    years.rest(mira)
    mira.open_chat("hens")
    mira.page.evaluate("reads = 0")
    open_grid(mira)
    mira.see(".grid .tile")
    assert 0 < mira.page.evaluate("reads") < 200
    mira.until("""(document.querySelector(".grid .scroll").scrollTop = 1e6,
        document.querySelectorAll(".grid .tile").length === 300)""")
    mira.page.evaluate("reads = 0")
    mira.click(".grid .tile")
    mira.see(".viewer:has(.later[aria-disabled=false])", "0.mp4")
    assert mira.page.evaluate("reads") < 200


@pytest.mark.slow
def test_the_gallery_reads_little_of_a_transferred_history(world):
    mira = world.person("mira", script=COUNTS_READS + COUNTS_GETS)
    years.load_on_demand(mira)
    act(mira, TAKES_OVER, [
        {"chat": "ducks"}, *[{"chat": "hens"}] * 400, {"chat": "hens", "album": "ab" * 8},
        {"chat": "hens", "album": "ab" * 8, "text": "Wilma"}])
    years.rest(mira)
    mira.open_chat("hens")
    assert float(mira.see(".msg").get_attribute("data-key")) % 1 > 0
    open_grid(mira)
    mira.see(".grid .tile")
    mira.page.evaluate("reads = 0")
    mira.find(".grid .tile").first.click()
    mira.see(".viewer:has([aria-label='401.mp4']):has(.earlier[aria-disabled=false])", "Wilma")
    assert mira.page.evaluate("reads") < 200

    mira.open_chat("ducks")
    mira.page.evaluate("gets = 0")
    open_grid(mira)
    mira.see(".grid .tile")
    assert mira.page.evaluate("gets") < 10


def test_disappearing_messages_end_in_every_view(world):
    mira, jonas = world.pair(script=OTHER_APPS)
    mira.tell(jonas, "Stays")
    let_disappear(mira, jonas)

    def receive(file=None):
        mira.open_chat(jonas.name)
        if file:
            jonas.attach(file)
        jonas.tell(mira, "Fleeting")
        mira.until("document.querySelector('.app').home.list[0].last.endsAtMs")

    receive()
    select(mira, "Stays")
    mira.see(".choosing", "not passed on together")
    same(mira.find(".choosing .tools :enabled").evaluate_all("(tools) => tools.map(({ id }) => id)"),
         ["all-star", "all-trash"])
    review(mira, "choosing-disappearing")
    end_lifetimes(mira)
    mira.see(".choosing", "1 selected")
    mira.push("Close")

    receive()
    mira.open_menu()
    mira.see_no(".menu button", "Share")
    mira.click(".menu button", "Forward")
    mira.see("dialog", "Fleeting")
    end_lifetimes(mira)
    mira.see_no("dialog")

    receive()
    jonas.choose("👍")
    mira.see(".eggs")
    mira.choose("Who has reacted")
    end_lifetimes(mira)
    mira.see_no("dialog")

    receive()
    mira.push("Search in this chat")
    mira.page.fill(".find input", "fleeting")
    mira.see("mark")
    end_lifetimes(mira)
    mira.see_no("mark")

    receive(world.photo())
    open_grid(mira)
    mira.click(".grid .tile")
    mira.see(".viewer", "Fleeting")
    end_lifetimes(mira)
    mira.see_no(".viewer")
    mira.see("dialog", "no photos")


@pytest.mark.slow
def test_an_upright_photo_is_whole_and_its_quote_has_a_picture(world):
    mira, jonas = world.pair(**PHONE)
    upright = world.folder / "upright.jpg"
    Image.open(world.photo()).crop((230, 0, 568, 600)).save(upright)
    jonas.attach(upright)
    jonas.say("")
    mira.until("document.querySelector('.tile img')?.naturalHeight === 600")
    box = mira.see(".tile img").bounding_box()
    assert abs(box["width"] / box["height"] - 338 / 600) < 0.01, box
    mira.choose("Reply")
    mira.tell(jonas, "Which one is blue?")
    jonas.until("document.querySelector('.quote img')?.naturalWidth > 0")
    jonas.go("")
    mira.say("Are you there?")
    mira.tick("Which one", "Read")
    mira.tick("Are you there", "Delivered")

    def ink(label):
        """The part of a mark that stands out from the bubble without any colour."""
        shot = Image.open(io.BytesIO(mira.see(f".mine .t[aria-label^={label}]").screenshot())).convert("L")
        ground = shot.getpixel((0, 0))
        return sum(abs(grey - ground) > 80 for grey in shot.tobytes()) / shot.width / shot.height

    assert ink("Read") > 2.5 * ink("Delivered") > 0
    review(mira, "looks", lambda tab: tab.see(".quote img"))
    jonas.open_chat(mira.name)
    jonas.page.click(".tile", button="right")
    jonas.click(".menu button", "Delete")
    jonas.push("For everyone")
    mira.see_no(".quote img")


@pytest.mark.slow
def test_who_has_voted_and_who_has_reacted(world):
    mira, jonas = world.pair()
    mira.tell(jonas, "Soup?")
    jonas.choose("👍")
    mira.choose("❤️")
    mira.see(".eggs:has(> :nth-child(2))")
    mira.choose("Who has reacted")
    mira.see(f"dialog .rows > div:has-text('👍'):has-text('{jonas.name}')")
    mira.see("dialog .rows > div:has-text('❤️'):has-text('You')")
    mira.press("Escape")

    act(mira, """const { writePoll } = await import("/history/poll.js");
        await home.send({ to: value, body: { text: writePoll({ question: "Sunday?", options: ["Soup", "Pie"] }) } })""",
        jonas.name)
    mira.tick("Sunday?", "Read")
    voters = [f"cousin{number}" for number in range(9)]
    act(mira, """const reactions = Object.fromEntries(value.map((user) => [user, "2\\ufe0f\\u20e3"]));
        await home.client.amend(home.list[0].last.key, { reactions })""", voters)
    review(mira, "voters", lambda tab: (tab.push("Who has voted"), tab.see("dialog li")))
    same(mira.find("dialog .rows > div", "Pie").locator(".name").all_text_contents(), voters)


@pytest.mark.slow
def test_sharing_from_roost(world):
    mira, jonas = world.pair(script=OTHER_APPS)
    jonas.attach(PDF)
    jonas.tell(mira, "For the roofer")
    select(mira, "Gutter")
    # A real press counts only for some seconds.
    mira.page.evaluate("Object.defineProperty(navigator, 'userActivation', { value: { isActive: true } })")
    mira.page.evaluate("window.refusal = 'NotAllowedError'")
    mira.push("Share")
    mira.see("dialog", "cannot share")
    mira.press("Escape")
    mira.page.evaluate("delete window.refusal")
    # The press has grown too old while the file came.
    mira.page.evaluate("navigator.userActivation.isActive = false")
    mira.push("Share")
    mira.click("dialog .main", "Share")
    same(mira.until("window.shared"), ["For the roofer", [PDF["name"], PDF["mimeType"], "%PDF gutters"]])
    mira.see_no(".choosing")


@pytest.mark.slow
def test_what_is_shared_to_roost_becomes_a_draft(world):
    mira, jonas = world.pair(has_worker=True, **PHONE)
    mira.tell(jonas, "Hello")
    mira.wait_for_worker()
    hen = photos.take(world.folder, "hen.jpg")
    review(mira, "share-to", lambda tab: (
        share_to(tab, [hen], title="hen.jpg", text="<b>Wilma</b>", url="https://hens.example/"), tab.see(".targets")))
    mira.page.reload()
    mira.click(".targets .row", jonas.name)
    mira.push("Add to the draft")
    mira.see(".composer", "Without location")
    same(act(mira, WAITING), None)
    same(mira.page.input_value("#write"), "<b>Wilma</b>\nhttps://hens.example/")

    share_to(mira, text="Second thought")
    mira.click(".targets .row", jonas.name)
    mira.push("Add to the draft")
    mira.see(".tray img")
    same(mira.page.input_value("#write"), "<b>Wilma</b>\nhttps://hens.example/\nSecond thought")
    jonas.tell(mira, "Nothing yet")
    same((mira.texts(), jonas.texts()), (["Hello", "Nothing yet"],) * 2)
    mira.click(".composer .main")
    jonas.see(".album", "Second thought")
    photos.check_cleaned(photos.newest_file(jonas), hen)

    share_to(mira)
    mira.see("dialog", "Nothing has arrived")


@pytest.mark.slow
def test_a_share_has_limits_and_waits_for_an_answer(world):
    mira = world.person("mira", has_worker=True)
    mira.make_group("Notes")
    mira.wait_for_worker()
    long = "Egg " * 12_000 + "end"
    share_to(mira, text=long)
    mira.see(".targets")
    if build.IS_LONG:
        mira.page.evaluate("""async () => {
            const body = new FormData();
            body.append("files", new File(Array(251).fill(new Blob([new Uint8Array(1e6)])), "large.mp4"));
            await fetch("/share", { method: "POST", body });
        }""")
    for files, reason in ([], "Nothing has arrived"), ([PDF] * 101, "up to 100 files and 250 MB"):
        share_to(mira, files)
        mira.see("dialog", reason)
    mira.press("Escape")
    mira.see("dialog", "Egg Egg")
    mira.click(".targets .row", "Notes")
    mira.push("Add to the draft")
    mira.see(".tray", "Pasted text.txt")
    mira.click(".composer .main")
    mira.see(".msg[data-key] .file")
    with mira.page.expect_download() as saved:
        mira.choose("Save")
    same(saved.value.path().read_text(), long)

    share_to(mira, text="Never mind")
    mira.see("dialog", "Never mind")
    mira.press("Escape")
    until("no share waits", lambda: act(mira, WAITING) is None)


@pytest.mark.slow
def test_what_is_shared_ends_with_the_login(world):
    mira = world.person("mira", has_worker=True)
    mira.wait_for_worker()

    def post():
        """No page follows, as when it is closed at once."""
        mira.page.evaluate("fetch('/share', { method: 'POST', body: new URLSearchParams({ text: 'Secret' }) })")

    def waiting():
        return mira.page.evaluate(f"async () => {{ {WAITING} }}")

    post()
    same(waiting()["text"], "Secret")
    # The server ends this login. Unlike an own logout, that leaves the databases in place.
    mira.api("DELETE", "sessions")
    mira.see(".gate")
    same(waiting(), None)
    post()
    same(waiting(), None)
