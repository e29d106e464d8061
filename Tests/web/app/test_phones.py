"""Phones as they are: frozen tabs, Apple's rules, and keys that cannot be read again."""

import pytest

from .world import PHONE, same, until
from .devtools import phone_and_friend

IPHONE = {**PHONE, "user_agent": "Mozilla/5.0 (iPhone; CPU iPhone OS 18_7 like Mac OS X) Version/26.0 Safari/604.1"}
# iOS stops a page without telling it: here, between two transactions. A frozen Chromium could still begin one.
NO_FREEZE_EVENT = """addEventListener("freeze", (event) => {
    event.stopImmediatePropagation();
    const resumed = new Promise((done) => document.addEventListener("resume", done));
    document.querySelector(".app").home.client.interrupt(resumed);
}, { capture: true })"""
LOCKS = "navigator.locks.query().then(({ held }) => held.map(({ name }) => name))"
# Each transaction that changes the history stays open until it is aborted, or until the tab wakes.
SLOW_CHANGES = """() => {
    const { transaction } = IDBDatabase.prototype;
    addEventListener("resume", () => IDBDatabase.prototype.transaction = transaction, { capture: true });
    IDBDatabase.prototype.transaction = function (names, ...more) {
        const begun = transaction.call(this, names, ...more);
        const go = () => IDBDatabase.prototype.transaction !== transaction
            && (begun.objectStore("records").count().onsuccess = go);
        if (Array.isArray(names)) window.isChanging = !!go();
        begun.abort = () => {
            IDBTransaction.prototype.abort.call(begun);
            window.hasAborted = true;
        };
        return begun;
    };
}"""
# The worker gives up after 20 seconds, which a busy machine may need. Its limits then lie beyond the test's own.
PATIENT_WORKER = """() => {
    const { setTimeout } = self, { timeout } = AbortSignal;
    const stretched = (ms) => ms >= 20_000 ? Math.max(ms, 3_600_000) : ms;
    self.setTimeout = (act, ms, ...values) => setTimeout(act, stretched(ms), ...values);
    AbortSignal.timeout = (ms) => timeout.call(AbortSignal, stretched(ms));
}"""
# The node's answer that a report needs comes a second late.
SLOW_AND_UNREADABLE = """() => {
    crypto.subtle.decrypt = () => Promise.reject(new DOMException("", "OperationError"));
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function (text) {
        if (JSON.parse(text).query) setTimeout(() => send.call(this, text), 1000);
        else send.call(this, text);
    };
}"""
HAS_REPORT = """([name, chat]) => new Promise((done) => {
    indexedDB.open(name).onsuccess = ({ target: { result: database } }) => {
        const request = database.transaction("payloads").objectStore("payloads").count(["reports", chat]);
        request.onsuccess = () => done(request.result > 0);
        database.close();
    };
})"""
# Safari's push service, for a page. It wants the subscription before the handler of the tap has waited for anything.
SAFARI = """
    Object.defineProperty(navigator, "vendor", { value: "Apple Computer, Inc." });
    let permission = "default";
    Object.defineProperty(Notification, "permission", { get: () => permission });
    Notification.requestPermission = async () => permission = "granted";
    window.calls = [];
    let current = null;
    PushManager.prototype.getSubscription = async () => current;
    PushManager.prototype.subscribe = async ({ applicationServerKey }) => {
        calls.push(window.event?.type ?? "later");
        permission = "granted";
        return current ??= {
            options: { applicationServerKey: Uint8Array.fromBase64(applicationServerKey, { alphabet: "base64url" }) },
            unsubscribe: async () => calls.push("unsubscribe"),
            toJSON: () => ({ endpoint: "https://push.example/1", keys: {} }),
        };
    };
    const { fetch } = window;
    window.fetch = async (url, options) => {
        if (options?.method === "PUT" && url.endsWith("/push")) return new Response(`{ "at": ${calls.push("put")} }`);
        const response = await fetch(url, options);
        if (url.endsWith("push/key")) response.json = () => Response.prototype.json.call(response)
            .finally(() => setTimeout(() => window.hasKey = true));
        return response;
    };
"""


def test_a_push_shows_its_message_while_a_tab_is_frozen(world):
    mira, jonas = phone_and_friend(world)
    mira.in_worker(PATIENT_WORKER)
    lock = f"roost {mira.name}"

    def is_notified(text):
        jonas.say(text)
        jonas.tick(text, "Sent")
        mira.deliver_push()
        mira.shows(text)

    mira.page.evaluate(SLOW_CHANGES)
    jonas.say("Almost")
    until("the tab to be in a transaction", lambda: mira.page.evaluate("window.isChanging"))
    mira.become("frozen")
    until("the tab to give up its lock", lambda: lock not in mira.in_worker(LOCKS))
    is_notified("Soup at eight")
    mira.become("active")
    # Chromium would have ended it too, after a minute.
    assert mira.page.evaluate("window.hasAborted"), "the frozen tab has kept its transaction"
    mira.see(".msg", "Soup at eight")
    mira.tell(jonas, "I am coming")

    mira.page.evaluate(NO_FREEZE_EVENT)
    mira.become("frozen")
    assert lock in mira.in_worker(LOCKS), "the tab has noticed that it is frozen"
    is_notified("Bring bread")
    # The tab wakes with keys that the worker has used meanwhile, and with the same message in its socket.
    mira.become("active")
    mira.see(".msg", "Bring bread")
    mira.tell(jonas, "And cheese")
    jonas.tell(mira, "Good")
    mira.see_no(".banner")
    for person in mira, jonas:
        same(person.texts(), [
            "Is it ready?", "Almost", "Soup at eight", "I am coming", "Bring bread", "And cheese", "Good"])


@pytest.mark.slow
def test_every_push_from_apple_shows_a_notification(world):
    mira, jonas = phone_and_friend(world)
    mira.page.goto(mira.url + "art/icon.svg")
    mira.in_worker("""() => {
        PushManager.prototype.getSubscription = async () => ({ endpoint: "https://web.push.apple.com/1" });
    }""")
    jonas.choose("❤️")
    jonas.see(".eggs button")
    mira.deliver_push()
    mira.shows("Roost: Your chats were updated.")
    jonas.say("Nearly")
    jonas.tick("Nearly", "Sent")
    mira.deliver_push("not JSON")
    mira.shows(f"{jonas.name}: Nearly")
    mira.in_worker("() => { indexedDB.open = () => { throw new Error('the database is lost') } }")
    mira.deliver_push()
    mira.shows("Messages may be waiting")


@pytest.mark.slow
def test_a_push_reports_what_it_cannot_open(world):
    """Without the report there is no `ack`, and the nodes would push again for the same message."""
    mira, jonas = phone_and_friend(world)
    jonas.tell(mira, "Not yet")
    mira.page.goto(mira.url + "art/icon.svg")
    mira.in_worker(SLOW_AND_UNREADABLE)
    jonas.say("Nearly")
    jonas.tick("Nearly", "Sent")
    mira.deliver_push()
    mira.shows(jonas.name)
    until("the report", lambda: jonas.page.evaluate(HAS_REPORT, [f"roost {jonas.name}", mira.name]))
    jonas.tick("Nearly", "Sent")


@pytest.mark.slow
def test_safari_subscribes_in_the_tap(world):
    mira = world.person("mira", script=f"{{ {SAFARI} }}", has_worker=True)
    mira.until("window.hasKey")
    mira.go("settings/notifications")
    mira.page.get_by_label("Tell me in this browser").click()
    mira.see(".hint", "also while Roost is closed")
    calls = mira.page.evaluate("calls")
    same((calls[0], "unsubscribe" in calls), ("change", False))


@pytest.mark.slow
def test_an_iphone_in_safari_and_on_the_home_screen(world):
    mira, jonas = world.visit(world.new_name("mira"), **IPHONE), world.person("jonas")
    mira.see(".card", "home screen first")
    mira.sign_up()
    for page in "storage", "notifications":
        mira.go(f"settings/{page}")
        mira.see(".hint", "begins empty")
    installed = world.visit(mira.name, script="navigator.standalone = true", **IPHONE)
    installed.click(".tabs a", "Log in")
    installed.see(".card", "Have you used Roost in Safari?")
    installed.page.close()

    def become(state):
        mira.page.evaluate("""(value) => {
            Object.defineProperty(document, "visibilityState", { value, configurable: true });
            document.dispatchEvent(new Event("visibilitychange"));
        }""", state)

    mira.open_chat(jonas.name)
    jonas.open_chat(mira.name)
    mira.tell(jonas, "I am in the garden")
    jonas.tell(mira, "Enjoy it")
    become("hidden")
    mira.until(f"{LOCKS}.then((names) => !names.includes('roost {mira.name}'))")
    jonas.say("Come in")
    jonas.tick("Come in", "Sent")
    become("visible")
    mira.see(".msg", "Come in")


@pytest.mark.slow
def test_keys_that_cannot_be_read_again(world):
    """WebKit reads the keys that release 0.2 has stored there as null."""
    mira, jonas = world.pair()
    jonas.tell(mira, "Keep this")
    mira.page.goto(mira.url + "art/icon.svg")
    mira.page.evaluate("""(name) => new Promise((done) => {
        indexedDB.open(name).onsuccess = ({ target: { result: database } }) => {
            const transaction = database.transaction("records", "readwrite");
            transaction.objectStore("records").put(null, "own");
            transaction.oncomplete = () => done();
        };
    })""", f"roost {mira.name}")
    mira.page.goto(mira.url)
    mira.see("h1", "has lost its keys")
    mira.push("Log in again")
    mira.submit()
    mira.push("I have no other device")
    mira.enter_password()
    mira.open_chat(jonas.name)
    mira.tell(jonas, "Back again")
    same(mira.texts(), ["Keep this", "Back again"])


def test_a_tab_that_cannot_start_says_so(world):
    mira = world.person("mira", script="""if (location.search) {
        navigator.locks.request = () => Promise.reject(new Error("no locks"));
    }""")
    mira.page.goto(mira.url + "?broken")
    mira.see(".banner", "no locks")


@pytest.mark.slow
def test_groups_are_listed_after_a_new_identity(world):
    mira, jonas = world.pair()
    group = mira.make_group("Sunday table", jonas)
    mira.page.close()
    found = world.visit(mira.name, **PHONE).log_in()
    found.push("I have no other device")
    found.enter_password()
    found.click(".row", "Sunday table")
    assert found.page.url.endswith(group)
