"""Files stay on devices and come back from them. Transfers and backups say what they lack, and go on after a break."""

import zipfile

import pytest

from harness import build

from . import years
from .accounts import Account
from .review import review
from .world import Terminal, same, until
from .years import act, make_code

NO_ROOM = "await (await import('/history/local-store.js')).preferences.put('budget', 1)"
CACHED = "caches.open('files').then((cache) => cache.keys()).then(({ length }) => length)"
PARTS_READ = """const { getAll } = IDBObjectStore.prototype;
let count = 0;
IDBObjectStore.prototype.getAll = function (...options) {
    const request = getAll.apply(this, options);
    if (this.name === "entries") request.addEventListener("success", () => (count += request.result.length));
    return request;
};
await home.backups.save();
IDBObjectStore.prototype.getAll = getAll;
return count"""


def send(tab, name, content=b"soup at eight"):
    tab.attach({"name": name, "mimeType": "application/pdf", "buffer": content})
    tab.say("")
    tab.tick(name, "Sent", "Delivered", "Read")


def saved(tab, name):
    with tab.page.expect_download() as download:
        tab.push(f"Save {name}")
    return download.value.path().read_bytes()


def has_copies(tab, count):
    until(f"{count} copies", lambda: tab.page.evaluate(CACHED) == count)


@pytest.mark.slow
def test_any_member_with_a_copy_supplies_an_expired_file(world):
    mira, jonas, ada = (world.person(name) for name in ("mira", "jonas", "ada"))
    otto = Terminal(world, world.new_name("otto"), "--register")
    otto.see("connected to")
    # With a copy he would supply it at once.
    otto.say("/storage 0")
    otto.see("copies on this device")
    years.load_on_demand(ada)
    group = mira.make_group("Coop", jonas, ada, otto)
    send(mira, "plan.pdf")
    for tab in mira, jonas:
        has_copies(tab, 1)
    years.rest(mira)
    years.expire(world, mira)
    # Neither the sender nor, at first, anybody else has it.
    mira.page.evaluate("caches.delete('files')")
    jonas.page.goto("about:blank")
    ada.open_chat(group)
    ada.push("Save plan.pdf")
    ada.see(".problem", "comes back only if a device with a copy is opened")
    jonas.page.goto(jonas.url)
    has_copies(ada, 1)
    ada.see_no(".problem", "no longer has")
    same(saved(ada, "plan.pdf"), b"soup at eight")

    mira.tell(ada, "All there?")
    otto.say(f"/to {group}")
    otto.say("/history")
    otto.see("All there?")
    assert "newer" not in (otto.folder / "output").read_text()
    act(mira, "await home.client.send({ to: value, kind: 'DELETION', body: { text: '' }, "
        "about: (await home.client.entries(value)).find(({ file }) => file).message })", group)
    for tab in jonas, ada:
        has_copies(tab, 0)


@pytest.mark.slow
def test_a_transfer_goes_on_after_a_closed_tab_a_lost_network_and_a_full_device(world):
    old, jonas = world.pair()
    old.go("")
    years.fill(old, [jonas.name], 600, 4, part=300)
    old.open_chat(jonas.name)
    old.tell(jonas, "Regretted")
    years.rest(old)
    years.expire(world, old)

    uploads = []
    old.context.route("**/v1/media", lambda route: (
        uploads.append(route) or route.continue_() if not uploads else route.abort()))
    new = years.link(old, world.visit(old.name))
    old.see(".card", "It goes on by itself where it has stopped")
    old.go("settings")
    old.click(".list button", "Log out")
    old.see("dialog", "What has not arrived is lost")
    review(old, "logout-too-early")
    # Without any answer, it would add the single file of release 0.7 after some seconds.
    until("a report", lambda: act(old, "return (await home.upkeep.handingOver.open())[0].report"))
    new.page.goto("about:blank")
    old.context.unroute_all()
    old.page.reload()
    old.go("")
    old.see(".card", "Messages: 0 of 601. Files: 0 of 4.")
    review(old, "transfer-out", lambda tab: tab.see(".card progress"))
    old.open_chat(jonas.name)
    old.choose("Delete")
    old.push("For everyone")
    jonas.see_no(".msg", "Regretted")

    loads = []
    new.context.route("**/v1/media/*", lambda route: (
        loads.append(route) or route.continue_() if len(loads) < 2 else route.abort()))
    new.page.goto(new.url)
    new.see(".card", "It goes on by itself where it has stopped")
    assert 0 < years.summary(new)[0] < 600
    review(new, "transfer-in", lambda tab: tab.see(".card progress"))
    act(new, NO_ROOM)
    new.context.unroute_all()
    new.page.reload()
    new.see(".card", "4 files are not kept here")
    old.go("")
    old.see(".card", "The other device is full")
    new.push("Make room")
    new.see(".page .row", "Messages: 601. Files: 0.")
    new.page.get_by_label("Room for Roost").last.select_option(label="As much as fits")
    old.see(".card", "Your other device has all your chats")
    history = years.summary(old)
    same(history[:2], [600, 4])
    years.check_kept(new, history)


def test_a_device_without_the_history_is_named_at_the_logout_and_gets_it_later(world):
    old, jonas = world.pair()
    old.tell(jonas, "First")
    new = world.visit(old.name).log_in()
    act(old, "await home.client.addDevice(value)", new.see(".digits").inner_text())
    new.open_chat(jonas.name)
    new.tell(jonas, "Second")
    old.see(".msg", "Second")
    old.go("settings")
    old.click(".list button", "Log out")
    old.see("dialog", "may lack the older ones")
    old.push("Copy my chats")
    review(old, "devices-copy", lambda tab: tab.see(".page h2", "Copy my chats"))
    old.click(".page .set:last-child .row")
    old.see(".card", "Messages: 2. Files: 0.")
    until("both messages", lambda: new.texts() == ["First", "Second"])


@pytest.mark.slow
def test_a_second_transfer_brings_freed_files_names_deleted_messages_and_can_be_stopped(world):
    old, jonas = world.person("mira"), Account(world, "jonas")
    years.fill(old, [jonas.name], 10, 2)
    years.rest(old)
    new = years.link(old, world.visit(old.name))
    old.see(".card", "Your other device has all your chats")
    new.go("settings/storage")
    new.click(".page .row", "Messages: 10. Files: 2.")
    new.push("Delete its files here")
    new.see(".page .row", "Messages: 10. Files: 0.")
    has_copies(new, 0)
    act(new, "await home.client.remove((await home.client.entries(value)).find(({ text }) => text))", jonas.name)
    device = act(new, "return home.client.database.device")
    copy = "await home.upkeep.handOver(value)"

    new.context.route("**/v1/media/*", lambda route: route.abort())
    new.go("")
    act(old, copy, device)
    new.see(".card", "It goes on by itself")
    new.push("Stop")
    new.see_no(".card", "It goes on by itself")
    old.go("")
    old.see(".card", "Not all your chats have arrived")
    same(act(old, "return home.upkeep.handingOver.confirmations()"), [])
    old.push("Try again")
    new.see(".card", "It goes on by itself")
    old.see(".card", "Messages: 0 of 10.")
    old.push("Stop")
    new.see(".card", "Not all your chats have arrived")

    new.context.unroute_all()
    act(old, copy, device)
    old.see(".card", "It has not taken 1 message that was deleted there")
    has_copies(new, 2)
    years.log_out(old, "Your other device lacks some")


def test_nobody_else_makes_a_device_load_a_file(world):
    mira, jonas = world.pair()
    years.load_on_demand(mira)
    send(jonas, "plan.pdf")
    act(jonas, """const { file } = (await home.client.entries(value)).find(({ file }) => file);
        await home.client.signal(value, { type: "supplied files", ids: [file.id] })""", mira.name)
    jonas.tell(mira, "Got it?")
    years.rest(mira, "note", "file")
    same(mira.page.evaluate(CACHED), 0)


@pytest.mark.slow
def test_a_backup_takes_a_late_copy_and_keeps_a_last_one(world):
    mira, jonas = world.person("mira"), Account(world, "jonas")
    years.fill(mira, [jonas.name], 4, 2)
    years.rest(mira)
    history, files = years.summary(mira), act(mira, years.IDS)
    years.expire(world, mira)
    move = """const from = await caches.open(value[0]), to = await caches.open(value[1]);
        for (const key of await from.keys()) await to.put(key, await from.match(key));
        await caches.delete(value[0])"""

    def saved_files():
        act(mira, "await home.backups.save()")
        return [file[:12] in mira.api("GET", "me/backup")["files"] for file in files]

    act(mira, move, ["files", "away"])
    code = make_code(mira)
    same(saved_files(), [False, False])
    # The nodes limit the rate: each upload is refused once.
    act(mira, """const [send, seen] = [home.api.send.bind(home.api), new Set()];
        home.api.send = async (method, path, options) => {
            const id = options?.headers?.["Upload-Metadata"];
            if (!id || seen.has(id)) return send(method, path, options);
            seen.add(id);
            return Response.json({ error: { code: "RATE_LIMITED", text: "wait" } }, { status: 429 });
        }""")
    act(mira, move, ["away", "files"])
    same(saved_files(), [True, True])
    act(mira, "delete home.api.send")
    assert act(mira, """let hasHeard = false;
        const [earlier, own] = [home.backups.save(), home.backups.save(false, () => (hasHeard = true))];
        return earlier.then(() => hasHeard).finally(() => own)"""), "a save that waits shows no progress"

    act(mira, "await (await caches.open('files')).delete(`/v1/media/${value}`)", files[0])
    act(mira, "await (await import('/history/local-store.js')).preferences.put('backup omits', { chats: [value] })",
        jonas.name)
    same(saved_files(), [True, False])
    act(mira, "await home.backups.save(true)")
    same(saved_files(), [True, False])

    # As a recovery leaves it after a thief's deletion, in a browser that has kept its history.
    act(mira, """const { goneKey } = await import("/history/witness.js");
        const { message } = (await home.client.entries(value)).find(({ text }) => text);
        await home.client.database.write("payloads", (payloads) => payloads.put("restored", goneKey(message)));
        await home.backups.save(true)""", jonas.name)
    mira.page.goto("about:blank")
    new = world.visit(mira.name).log_in()
    years.type_code_after_login(new, code)
    new.see("dialog", "4 messages are back")
    same(years.summary(new)[2], history[2])


@pytest.mark.slow
def test_a_reader_that_never_answers_gets_the_single_file_of_release_0_7(world):
    old, jonas = world.pair()
    old.tell(jonas, "First")
    new = world.visit(old.name, url="about:blank")
    # As that release, it knows no `transfer`.
    new.context.route("**/encryption/content.js", lambda route: route.fulfill(
        response=route.fetch(), body=route.fetch().text().replace("transfer:", "x:").replace('"transfer?"', '"x?"')))
    new.page.goto(old.url)
    years.link(old, new)
    new.see(".row", "First")
    old.see(".card", "has not answered")


@pytest.mark.slow
def test_room_is_freed_by_chat_with_a_warning_of_last_copies(world):
    mira, jonas = world.pair()
    years.fill(mira, [jonas.name], 20, 2, 300_000)
    send(jonas, "plan.pdf")
    has_copies(mira, 3)

    def show(tab):
        tab.go("settings/storage")
        tab.see(".page button.row .egg")

    review(mira, "storage", show)
    mira.click(".page .row", "Messages: 21. Files: 3.")
    mira.see("dialog", "2 files are too old for the server")
    review(mira, "storage-chat")
    mira.push("Delete its files here")
    mira.see(".page .row", "Messages: 21. Files: 0.")
    mira.open_chat(jonas.name)
    mira.choose("❤️")
    jonas.see(".msg", "❤️")
    years.rest(mira)
    has_copies(mira, 0)
    show(mira)
    mira.click(".page .row", "Messages: 21")
    mira.push("Load the missing files")
    has_copies(mira, 3)


def test_a_full_device_leads_to_the_storage_and_loses_nothing(world):
    jonas, mira = world.person("jonas"), world.person("mira", on_disk=True)
    years.fill(mira, [jonas.name], 10, 5, 1_000_000)
    years.rest(mira)
    # A running browser goes on with the room that it has known.
    world.contexts.pop().close()
    jonas.open_chat(mira.name)
    jonas.say("Last")
    mira = world.visit(mira.name, url="about:blank", on_disk=True)
    mira.context.new_cdp_session(mira.page).send(
        "Storage.overrideQuotaForOrigin", {"origin": jonas.url.rstrip("/"), "quotaSize": 4_000_000})
    mira.page.goto(jonas.url)
    mira.see(".banner", "This device is full")
    review(mira, "device-full")
    mira.push("Make room")
    mira.click(".page .row", "Files: 5.")
    mira.push("Delete its files here")
    mira.see(".page .row", "Files: 0.")
    mira.push("Start again")
    jonas.tick("Last", "Delivered")
    mira.see(".app")
    same(years.summary(mira)[0], 11)


@pytest.mark.slow
def test_a_full_backup_is_told_before_at_the_logout_and_after_a_recovery(start_cluster, world_of):
    world = world_of(start_cluster(1, options=["--media-backup-mib", "2"], slots=8))
    mira, jonas, ada = world.person("mira"), Account(world, "jonas"), Account(world, "ada")
    years.fill(mira, [jonas.name], 8, 4, 370_000)
    code = make_code(mira)
    act(mira, "await home.backups.save(); await home.notifier.turnOff()")
    mira.go("")
    mira.see(".card", "Your backup is nearly full")
    years.fill(mira, [ada.name], 6, 3, 370_000, start=8)
    # The backup gives up only those files of which this device has a copy.
    years.rest(mira)
    mira.go("settings/recovery")
    with mira.glimpsing(".toast", "Your messages are saved. 3 files are not in your backup."):
        mira.click(".row", "Back up now")
    review(mira, "backup-full", lambda tab: tab.see(".page .switch"))
    act(mira, "await home.backups.save()")
    mira.go("")
    mira.see(".card", "Your backup lacks files")

    mira.go("settings/recovery")
    mira.click(".row", "Chats without their files")
    mira.click("dialog label", jonas.name)
    review(mira, "backup-chats")
    with mira.glimpsing(".toast", "4 files are not in your backup"):
        mira.push("Save")
    listed = mira.api("GET", "me/backup")["files"]
    same([file[:12] in listed for file in act(mira, years.IDS)], [False] * 4 + [True] * 3)
    years.log_out(mira, "You need your recovery code", "4 files are not in your backup")

    new = world.visit(mira.name).log_in()
    years.type_code_after_login(new, code)
    new.see("dialog", "4 files were not in the backup")
    new.see("dialog", "14 messages are back")


@pytest.mark.slow
def test_a_file_without_room_does_not_keep_a_smaller_one_out_of_the_backup(start_cluster, world_of):
    world = world_of(start_cluster(1, options=["--media-backup-mib", "1"], slots=8))
    mira = world.person("mira")
    years.fill(mira, ["hens"], 2, 1)
    years.rest(mira)
    years.expire(world, mira)
    years.fill(mira, ["hens"], 2, 1, 1_200_000, start=2)
    make_code(mira, "1 file is not in your backup")


@pytest.mark.slow
def test_a_backup_and_a_recovery_go_on_after_a_break_and_follow_changes(world):
    mira, jonas = world.person("mira"), Account(world, "jonas")
    # The last part has 100.
    messages = 1600 if build.IS_LONG else 1000
    years.fill(mira, [jonas.name], messages, 4, 10, part=300)
    uploads = []
    mira.context.route("**/v1/media", lambda route: (
        uploads.append(route) or route.continue_() if len(uploads) < 2 else route.abort()))
    code = make_code(mira, "cannot be reached")
    # With the network, the backup goes on by itself.
    uploaded = act(mira, "return [...(await home.client.database.backupState()).uploaded.values()]")
    mira.context.unroute_all()
    mira.page.reload()
    mira.until("document.querySelector('.app')?.home.client.trust.standing === 'listed'")
    act(mira, "await home.backups.save()")
    parts = act(mira, "return [...(await home.client.database.backupState()).parts.values()]")
    same(parts[:2], uploaded)

    def entries_read():
        """The index reads entries too. A backup that begins by itself may read the last 100 once more."""
        years.rest(mira, "index")
        return act(mira, PARTS_READ)

    assert entries_read() < 300
    act(mira, """const [edited, deleted] = await home.client.entries(value, 2, 0, "next");
        await home.client.amend(edited.key, { text: "Quince" });
        await home.client.remove(deleted)""", jonas.name)
    assert entries_read() < 600
    history = years.summary(mira)
    mira.page.goto("about:blank")

    new = world.visit(mira.name).log_in()
    new.see(".digits")
    new.page.evaluate("""() => {
        const { add } = IDBObjectStore.prototype;
        let count = 0;
        IDBObjectStore.prototype.add = function (...values) {
            if (++count > 700) throw new DOMException("", "QuotaExceededError");
            return add.apply(this, values);
        };
    }""")
    years.type_code_after_login(new, code)
    new.see("dialog [role=alert]", "This device is full")
    loads = []
    new.page.on("request", lambda request: loads.append(request.url.rpartition("/")[2]))
    new.page.reload()
    years.type_code_after_login(new, code)
    new.see("dialog", f"{messages - 1:,} messages are back")
    same([part for part in parts if part["id"] in loads], [])
    new.see(".app")
    same(years.summary(new), history)


@pytest.mark.slow
def test_an_export_has_the_files_and_quotes_what_is_answered(world):
    mira, jonas = world.pair()
    years.load_on_demand(mira)
    send(jonas, "gone.pdf", b"lost")
    mira.see(".file", "gone.pdf")
    years.expire(world, jonas)
    for count, content in (1, b"one"), (2, bytes(range(256)) * 5000):
        send(jonas, "Pläne.pdf", content)
        # The first one's tick says nothing of the second, and a text does not wait for an upload.
        until(f"{count} plans", lambda count=count: mira.find(".file", "Pläne.pdf").count() == count)
    jonas.tell(mira, "Soup?")
    mira.choose("Reply")
    mira.tell(jonas, "Yes")
    mira.go(f"chat/{jonas.name}/details")
    mira.push("Export chat")
    with mira.page.expect_download() as download:
        mira.push("Save with files")
    mira.see("dialog", "The export has 2 of 3 files")
    with zipfile.ZipFile(download.value.path()) as archive:
        same(archive.testzip(), None)
        same([archive.read(f"files/{n} Pläne.pdf") for n in (2, 3)], [b"one", bytes(range(256)) * 5000])
        text = archive.read("chat.txt").decode()
    assert "<gone.pdf>" in text and "<files/3 Pläne.pdf>" in text and f"Yes [Answers {jonas.name}: Soup?]" in text, text
