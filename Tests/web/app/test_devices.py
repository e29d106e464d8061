"""Tabs, linked browsers, identities and notifications."""

import io
import random
import string

import pytest

from .notifications import TAKE_TURNS, wait_until_shown
from .timers import holding
from .world import same, until
from PIL import Image, ImageOps
import zxingcpp

# Chromium on Linux has a test camera, but no detector.
DETECTOR = """window.BarcodeDetector = class {
    async detect(video) { window.camera = video.srcObject; return window.held ? [{ rawValue: held }] : []; }
}"""


def scan(tab):
    """Reads the QR code on the screen with ZXing."""
    return zxingcpp.read_barcode(Image.open(io.BytesIO(tab.see(".qr").screenshot()))).text


def hold_to_camera(tab, text):
    tab.page.evaluate("text => { window.held = text; window.camera = null }", text)
    tab.push("Scan")
    tab.until("window.camera?.active === false")


@pytest.mark.slow
def test_qr_codes_of_every_length(world):
    tab = world.visit("nobody")
    texts = ["".join(random.Random(length).choices(string.printable[:94], k=length)) for length in range(1, 135)]
    codes = tab.page.evaluate("""async (texts) => {
        const { qrCode } = await import("/elements/qr-code.js");
        return texts.map((text) => qrCode(text).map((row) => row.map(Number).join("")));
    }""", texts)
    for text, rows in zip(texts, codes):
        image = Image.frombytes("L", (len(rows), len(rows)), bytes(255 * (bit == "0") for bit in "".join(rows)))
        found = zxingcpp.read_barcode(ImageOps.scale(ImageOps.expand(image, 4, 255), 3, Image.NEAREST))
        # UEC is the unused part of the error correction, which would hide a few wrong modules.
        same((found.text, found.extra["UEC"]), (text, 1))


@pytest.mark.slow
def test_two_tabs_that_open_at_once(world):
    count = "window.sockets = 0; WebSocket = class extends WebSocket { constructor(...a) { super(...a); sockets++ } }"
    mira, jonas = world.pair(script=count)
    mira.page.close()
    tabs = [mira.another(f"#/chat/{jonas.name}") for _ in range(2)]
    for tab, text in zip(tabs, ["one", "two"]):
        tab.tell(jonas, text)
    for tab in tabs:
        tab.tick("two", "Read")
    follower, leader = sorted(tabs, key=lambda tab: tab.page.evaluate("sockets"))
    same([tab.page.evaluate("sockets") for tab in (follower, leader)], [0, 1])
    leader.page.close()
    follower.tell(jonas, "three")
    jonas.tell(follower, "four")
    for tab in follower, jonas:
        same(tab.texts(), ["one", "two", "three", "four"])


def test_link_and_remove_a_second_browser(world):
    mira, jonas = world.pair(script=DETECTOR, permissions=["camera"], has_worker=True)
    mira.tell(jonas, "Before")
    second = world.visit(mira.name, node=-1).log_in()
    code = scan(second)
    same(code, "".join(second.see(".digits").inner_text().split()))
    mira.add_device("A" * 20)
    mira.see("dialog [role=alert]", "not the code")
    hold_to_camera(mira, code)
    mira.push("Add this device")
    second.see(".app")

    mira.go("")
    jonas.say("To both")
    mira.see(".row.new", "To both")
    second.click(".row.new", "To both")
    mira.see_no(".row.new")
    second.see(".mine", "Before")
    second.tell(jonas, "From the second")
    mira.see(".row", "From the second")

    mira.go("settings/devices")
    mira.click(".page button", "Remove")
    mira.enter_password()
    second.see(".gate", "This browser was logged out")
    second.push("Delete the chats")
    second.push("Delete")
    second.see(".gate", "Welcome back")
    mira.click(".list button", "Log out")
    mira.see("dialog", "your only device")
    mira.click("dialog button", "Log out")
    mira.see(".gate", "Welcome back")
    for tab in mira, second:
        same(tab.page.evaluate("indexedDB.databases().then((all) => all.map(({ name }) => name))"), ["roost"])


def test_the_server_cannot_delete_the_chats(world):
    watch = "new MutationObserver(() => window.sawChats ||= !!document.querySelector('.app'))"
    mira, jonas = world.pair(script=watch + ".observe(document, { childList: true, subtree: true })")
    jonas.tell(mira, "Keep this")
    mira.page.evaluate("void (WebSocket.prototype.send = () => {})")
    mira.say("Never left")
    mira.tick("Never left", "Waiting")
    mira.api("DELETE", "sessions")
    mira.see("h1", "logged out")
    mira.page.reload()
    mira.see("h1", "logged out")
    mira.push("Log in again")
    with mira.page.expect_request("**/v1/sessions") as login:
        mira.submit()
    assert '"devicePass":"' in login.value.post_data
    mira.see(".qr")
    same(mira.page.evaluate("sawChats"), False)
    mira.push("I have no other device")
    mira.enter_password()
    mira.open_chat(jonas.name)
    mira.tick("Never left", "Not sent")
    mira.tell(jonas, "Back again")
    same(mira.texts(), ["Keep this", "Never left", "Back again"])
    same(jonas.texts(), ["Keep this", "Back again"])

    mira.api("DELETE", "sessions")
    mira.push("Log in again")
    database, mira.name = f"roost {mira.name}", jonas.name
    mira.submit()
    mira.see(".qr")
    assert database not in [found["name"] for found in mira.page.evaluate("indexedDB.databases()")]


@pytest.mark.slow
def test_a_scan_compares_the_devices(world):
    mira, jonas = world.pair(script=DETECTOR, permissions=["camera"])
    mira.tell(jonas, "Let us compare")
    for person in mira, jonas:
        person.push("Compare your safety number")
    assert scan(jonas).isdigit()
    jonas.push("Also compare devices")
    jonas.see("dialog [role=status]", "includes the devices")
    code = scan(jonas)
    hold_to_camera(mira, code[:-8] + "A" * 8)
    mira.see("dialog [role=alert]", "different devices")
    with mira.glimpsing(".toast", "Compared"):
        hold_to_camera(mira, code)


@pytest.mark.slow
def test_safety_number_and_deleted_storage(world):
    mira, jonas = world.pair(script=DETECTOR, permissions=["camera"])
    mira.tell(jonas, "Let us compare")
    for person in mira, jonas:
        person.push("Compare your safety number")
    number = scan(jonas)
    hold_to_camera(mira, number[::-1])
    mira.see("dialog [role=alert]", "differ")
    with mira.glimpsing(".toast", "Compared"):
        hold_to_camera(mira, number)

    jonas.page.goto("about:blank")
    jonas.context.new_cdp_session(jonas.page).send(
        "Storage.clearDataForOrigin", {"origin": jonas.url.rstrip("/"), "storageTypes": "indexeddb,cache_storage"})
    jonas.page.goto(jonas.url)
    jonas.see("h1", "Your browser has cleared Roost")
    jonas.push("Log in again")
    jonas.submit()
    jonas.push("I have no other device")
    jonas.enter_password()
    jonas.open_chat(mira.name)
    jonas.say("It is me again")
    mira.see(".event", "new identity")
    mira.see_no(".composer")
    mira.push("Compare")
    assert scan(mira) != number
    mira.push("They are the same")
    mira.see(".msg", "It is me again")
    mira.tell(jonas, "Welcome back")
    mira.see_no("[data-compare]")


@pytest.mark.slow
def test_push_with_all_tabs_closed(world):
    """Chromium's push service is Google's, so DevTools delivers the push."""
    mira, jonas = world.pair(permissions=["notifications"], on_disk=True, has_worker=True)
    second = world.visit(mira.name).log_in()
    mira.add_device(scan(second))
    second.see(".app")
    mira.wait_for_worker()
    tools = mira.context.new_cdp_session(mira.page)
    same(tools.send("Page.getInstallabilityErrors")["installabilityErrors"], [])
    tools.send("ServiceWorker.enable")
    worker = mira.context.service_workers[0]
    worker.evaluate(TAKE_TURNS)
    worker.evaluate(holding("/worker/background.js", 20_000))

    def shows(expected):
        wait_until_shown(worker.evaluate, expected, lambda shown: shown == expected)

    def push(expected):
        tools.send("ServiceWorker.deliverPushMessage", {"origin": mira.url, "registrationId": "0", "data": "{}"})
        shows(expected)

    # A tab in the background needs no push. Under Playwright, each tab has the focus.
    worker.evaluate("void Object.defineProperty(WindowClient.prototype, 'focused', { value: false })")
    mira.go("settings/notifications")
    mira.page.get_by_label("A notification shows").select_option("name")
    jonas.say("A secret")
    shows([f"{jonas.name}: 1 new message"])
    mira.page.get_by_label("A notification shows").select_option("text")
    mira.open_chat(jonas.name)
    shows([])

    mira.page.goto(mira.url + "art/icon.svg")
    jonas.say("Soup at eight")
    second.see(".row.new", "Soup")
    push([f"{jonas.name}: Soup at eight"])
    # Only a real click may open a window.
    same(worker.evaluate("""async () => {
        const [notification] = await registration.getNotifications();
        const event = new NotificationEvent("notificationclick", { notification });
        event.waitUntil = notification.close = () => {};
        return new Promise((opened) => { clients.openWindow = opened; dispatchEvent(event) });
    }"""), f"/#/chat/{jonas.name}")

    second.click(".row.new")
    jonas.say("Read elsewhere")
    jonas.tick("Read elsewhere", "Read")
    push([])
    world.nodes[0].kill()
    mira.page.goto(f"{mira.url}#/chat/{jonas.name}")
    mira.see(".msg", "Read elsewhere")
