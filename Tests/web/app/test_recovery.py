"""The recovery code and the backup. --long recovers 10,000 messages and 50 photos."""

import base64
import os
import shutil
import subprocess
import time

import pytest

from harness import build
from harness.http_client import request
from operators.test_identities import OlderBackup

from .review import review
from .world import PASSWORD, Terminal, nodes, same, until
from .years import act, show_code, use_code

NEW_PASSWORD = "battery staple"
OTHER_CODE = "async () => (await import('/recovery/code.js')).createCode()"
# Sending so many messages would take minutes.
FILL = """await home.client.database.change(async (_, transaction) => {
    for (let i = 0; i < value.count; i++) transaction.objectStore("entries").add({
        chat: value.chat, author: value.chat, type: "text", atMs: Date.now() - 1e9 + i,
        text: `Marmalade ${i}: ${"the hens are back. ".repeat(i % 7)}`,
        message: btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(16)))) });
})"""
HISTORY = """const all = await Array.fromAsync(home.client.database.everyEntry());
return all.filter(({ chat, type }) => chat === value && type === "text")
    .map(({ author, text, file, tick, reactions }) => [author, file?.name ?? text, tick, reactions])"""
# One backup, while the nodes still list its parts but have lost them. Returns how many of those it goes on using.
LOST_PARTS_USED = """const { backUp, backupState } = await import("/recovery/saving.js");
const parts = async () => [...(await backupState(home.client)).parts.values()].map(({ id }) => id);
const [lost, { api }] = [await parts(), home];
await backUp({ client: home.client, api: {
    send: api.send.bind(api), delete: api.delete.bind(api),
    get: async (path) => ({ ...await api.get(path), ...value }),
    patch: async (path, body) =>
        ({ ...await api.patch(path, body), missing: lost.filter((id) => body.parts?.includes(id)) }),
} }, value.checksFiles);
return (await parts()).filter((id) => lost.includes(id)).length"""


def save(tab):
    act(tab, "await home.backups.save()")
    return tab.api("GET", "me/backup")


def refusal(tab, *request):
    return act(tab, "return home.api.request(...value).then(() => '', ({ code }) => code)", list(request))


def make_code(tab, row="Make a code"):
    code = show_code(tab, row)
    use_code(tab)
    tab.see_no("dialog")
    return code


def open_door(tab):
    tab.click(".tabs a", "Log in")
    tab.push("I have a recovery code")
    return tab


def type_code(tab, code):
    tab.page.fill("#code", code)
    tab.submit(NEW_PASSWORD)


def recover(world, name, code, **options):
    tab = open_door(world.visit(name, **options))
    type_code(tab, code)
    tab.push("Bring them back")
    tab.push("Done")
    return tab


def link(world, first):
    second = world.visit(first.name, node=-1).log_in()
    first.add_device(second.see(".digits").inner_text())
    second.see(".app")
    return second


def test_lose_the_phone_and_keep_everything(world):
    count, photos = (10_000, 50) if build.IS_LONG else (300, 1)
    mira, jonas = world.pair()
    act(mira, FILL, {"chat": jonas.name, "count": count})
    mira.tell(jonas, "Marmalade for you")
    mira.tick("Marmalade for you", "Read")
    for start in range(0, photos, 10):
        jonas.attach([world.photo()] * min(10, photos - start))
        jonas.click(".composer .main")
        jonas.see_no(".tray li")
    files = "(await home.client.entries(value, 99)).flatMap(({ file }) => file ?? [])"
    until("the photos", lambda: act(mira, f"return {files}.length", jonas.name) == photos)
    for tab, other in (mira, jonas), (jonas, mira):
        act(tab, "await home.client.safetyNumber(value); await home.client.verify(value)", other.name)
    group = mira.make_group("Coop", jonas)
    act(mira, "await home.client.keep(value, { isMuted: true, isPinned: true }); await home.notifier.turnOff()", group)
    mira.see(".card", "Keep your chats if you lose this device")
    review(mira, "recovery-new", show_code)
    mira.press("Escape")
    code = make_code(mira)
    review(mira, "recovery-page", lambda tab: tab.see(".row", "Back up now"))
    history = act(mira, HISTORY, jonas.name)

    save(mira)
    assert act(mira, LOST_PARTS_USED, {}) > 0, "an ordinary backup does not check its parts"
    assert act(mira, LOST_PARTS_USED, {"regions": ["europe"]}) == 0, "after a change of the regions it does"
    assert act(mira, LOST_PARTS_USED, {"regions": ["europe"], "checksFiles": True}) == 0, "and on request"
    first = save(mira)["files"]
    mira.open_chat(jonas.name)
    jonas.tell(mira, "Regretted")
    assert len(set(save(mira)["files"]) - set(first)) == 2, "a message costs one part and the head"
    act(mira, "await home.client.remove(home.chats.get(value).last)", jonas.name)
    act(jonas, "await home.client.send({ to: value, body: { text: 'Fleeting' }, lifetimeS: 3600 })", mira.name)
    mira.see(".msg", "Fleeting")
    jonas.tick("Fleeting", "Read")
    save(mira)
    mira.page.close()
    act(jonas, f"for (const {{ id }} of {files}) await (await import('/files/upload.js')).deleteFile(home.api, id)",
        mira.name)
    for chat in mira.name, group:
        jonas.open_chat(chat)
        jonas.say(f"Meanwhile in {chat}")
        jonas.tick(f"Meanwhile in {chat}", "Sent")

    url = world.nodes[0].url
    unlinked = request("POST", f"{url}/v1/sessions", {"name": mira.name, "password": PASSWORD}).ok().json()
    new = world.visit(mira.name, node=-1)
    review(new, "recovery-door", open_door)
    for typed, answer in (code[:-1], "typing error"), (new.page.evaluate(OTHER_CODE), "not the recovery code"):
        type_code(new, typed)
        new.see("[role=alert]", answer)
    begun = time.monotonic()
    type_code(new, code.lower())
    new.push("Bring them back")
    new.see("dialog", f"{count + photos + 1:,} messages are back")
    same(act(new, f"return (await Promise.all({files}.map(home.client.loadFile))).length", jonas.name), photos)
    print(f"  {count} messages and {photos} photos are back after {time.monotonic() - begun:.1f} s")
    new.push("Done")
    same(request("GET", f"{url}/v1/me", token=unlinked["token"]).status, 401)
    for chat, named in (group, group), (jonas.name, mira.name):
        new.open_chat(chat)
        new.see(".msg", f"Meanwhile in {named}")
        jonas.open_chat(named)
        new.tell(jonas, f"Back in {named}")
    print(f"  the messages that waited are answered after {time.monotonic() - begun:.1f} s")
    same(act(new, HISTORY, jonas.name)[:-2], history)
    assert act(new, "return home.chats.get(value).isMuted && home.chats.get(value).isPinned", group)
    for tab, other in (new, jonas), (jonas, new):
        same(act(tab, "return [home.client.trust.verified, home.client.trust.held.size]"), [[other.name], 0])
        same([tab.find(".log", words).count() for words in ("identity", "backup")], [0, 0])
    same([backup["device"] for backup in save(new)["backups"]], act(new, "return home.client.trust.devices"))
    secrets = [b"Marmalade", base64.b64encode(b'{"type":"text","text":"M'), code.replace(" ", "").encode()]
    patterns = [b"-e" + secret for secret in secrets]
    found = subprocess.run(["grep", "-rlsF", *patterns, *(node.folder for node in world.nodes)], capture_output=True)
    same(found.stdout, b"")


@pytest.mark.slow
def test_a_recovery_that_a_restore_has_lost_can_be_repeated(start_cluster, world_of):
    world = world_of(start_cluster(1, slots=8))
    mira, jonas = world.pair()
    mira.tell(jonas, "Hello")
    group = mira.make_group("Coop", jonas)
    # After this tick her device has the list, and no event waits in her mailbox for the next device.
    jonas.open_chat(group)
    jonas.tell(mira, "All here")
    jonas.tick("All here", "Delivered", "Read")
    code = make_code(mira)
    mira.page.close()

    def recover_and_talk(when):
        new = recover(world, mira.name, code)
        for hers, his in (jonas.name, mira.name), (group, group):
            new.open_chat(hers)
            jonas.open_chat(his)
            if (hers, when) == (group, "again"):
                # Her backup has the list from before the restore.
                new.see(".ask", "Are these the right people?")
                new.push("Go on anyway")
            new.tell(jonas, f"Back {when}")
            jonas.tell(new, f"Welcome {when}")
        new.page.close()

    point = OlderBackup(world.nodes)
    recover_and_talk("once")
    point.strike()
    jonas.open_chat(mira.name)
    jonas.see(".ask", "A removed device or an old recovery code is back")
    recover_and_talk("again")
    jonas.see(".log", "shows other devices of")


@pytest.mark.slow
def test_a_changed_and_an_older_backup_are_told(world):
    mira, jonas = world.pair()
    jonas.tell(mira, "Hello")
    mira.tell(jonas, "First")
    code = make_code(mira)
    # This server confirms later backups, and keeps the first.
    mira.page.route("**/v1/me/backup", lambda route: (
        route.fulfill(json={"missing": [], "full": []}) if route.request.method == "PATCH" else route.continue_()))
    mira.open_chat(jonas.name)
    mira.tell(jonas, "Second")
    save(mira)
    mira.page.close()

    def try_code(tab):
        tab.see(".digits")
        tab.push("I have a recovery code")
        tab.page.fill("#code", code)
        tab.push("Bring them back")
        tab.see("dialog .row", "Bring back what is left")

    new = world.visit(mira.name).log_in()
    new.see(".digits")
    new.page.route("**/v1/media/*", lambda route: route.fulfill(body=route.fetch().body()[::-1]))
    review(new, "recovery-damaged", try_code)
    new.see("dialog [role=alert]", "has changed or lost")
    new.page.unroute("**/v1/media/*")
    new.push("Bring them back")
    new.see("dialog", "2 messages are back")
    review(new, "recovery-done")
    new.push("Done")
    new.open_chat(jonas.name)
    new.see(".log", "The backup is older than your last message")


@pytest.mark.long
def test_recovery_in_arabic_has_no_barriers(world):
    mira, jonas = world.pair()
    mira.tell(jonas, "First")
    code = make_code(mira)
    save(mira)
    new = open_door(world.visit(mira.name, locale="ar"))
    type_code(new, code)
    new.push("Bring them back")
    new.see("dialog button", "Done")
    review(new, "recovery-done")


@pytest.mark.slow
def test_two_devices_a_replaced_code_and_a_forgotten_password(world):
    mira, jonas = world.pair()
    for text in "Kept", "Regretted":
        mira.tell(jonas, text)
        mira.tick(text, "Read")
    act(mira, "await home.client.keep(value, { isMuted: true, isPinned: true })", jonas.name)
    old_code = make_code(mira)
    second = link(world, mira)
    second.open_chat(jonas.name)
    second.tick("Kept", "Read")
    assert act(second, "return home.chats.get(value).isMuted && home.chats.get(value).isPinned", jonas.name)
    code = make_code(second, "Replace the code")
    mira.go("")
    mira.see(".card", "Another device has made a recovery code")
    act(second, "await home.client.remove(home.chats.get(value).last)", jonas.name)
    save(second)
    same(act(mira, "return home.backups.save().catch(({ code }) => code)"), "CODE_UNCONFIRMED")
    mira.page.reload()
    mira.see(".card", "this device saves no backup")
    mira.push("It is mine")
    mira.page.fill("#code", code)
    mira.push("Use this code")
    until("a backup by itself", lambda: [backup["code"] for backup in mira.api("GET", "me/backup")["backups"]]
          == [act(mira, "return home.client.trust.code")] * 2)

    mira.go("settings/recovery")
    mira.click(".row", "I have forgotten my password")
    mira.enter_password("a thief's choice")
    mira.see_no("dialog")
    same(refusal(mira, "DELETE", "me", {"password": "a thief's choice"}), "CODE_PROTECTED")
    named = {"name": mira.name, "device": act(mira, "return home.client.trust.code")}
    same(refusal(jonas, "POST", "recovery", {**named, "password": PASSWORD, "signature": "AAAA"}), "WRONG_CREDENTIALS")
    same(refusal(mira, "PATCH", "me/backup", {"code": named["device"], "parts": ["?"]}), "BAD_REQUEST")
    new = open_door(world.visit(mira.name))
    type_code(new, old_code)
    new.see("[role=alert]", "use your latest code")
    type_code(new, code)
    new.push("Bring them back")
    new.push("Done")
    same([entry[1] for entry in act(new, HISTORY, jonas.name)], ["Kept", "Regretted"])
    mira.see("h1", "This browser was logged out")
    new.go("settings/recovery")
    new.click(".row", "Turn recovery off")
    new.see("dialog", "This deletes the backups of")
    new.enter_password(NEW_PASSWORD)
    new.see(".row", "Make a code")
    # A save that was on its way takes itself back.
    until("no backup is left", lambda: new.api("GET", "me/backup")["backups"] == [])


def with_two_backups(world):
    """Both devices have saved "Both". Only the first has the message "Marmalade 0"."""
    mira, jonas = world.pair()
    mira.tell(jonas, "Both")
    mira.tick("Both", "Read")
    code, second = make_code(mira), link(world, mira)
    second.open_chat(jonas.name)
    second.see(".msg", "Both")
    second.go("settings/recovery")
    second.click(".room .row", "It is mine")
    second.page.fill("#code", code)
    second.push("Use this code")
    second.see(".row", "Back up now")
    act(mira, FILL, {"chat": jonas.name, "count": 1})
    for tab in mira, second:
        save(tab)
    mira.page.close()
    return second, jonas.name, code


@pytest.mark.slow
def test_a_new_code_takes_over_the_backup_of_a_removed_device(world):
    second, chat, old_code = with_two_backups(world)
    act(second, "await home.client.removeDevice(home.client.trust.devices[0], value)", PASSWORD)
    code = show_code(second, "Replace the code")
    second.see("dialog", "(removed)")
    review(second, "recovery-take-over")
    assert second.page.evaluate("document.getElementById('old-code').validity.valueMissing")
    second.page.fill("#old-code", old_code)
    second.page.check("#kept")
    second.enter_password()
    second.see_no("dialog")
    same([entry[1] for entry in act(recover(world, second.name, code), HISTORY, chat)], ["Marmalade 0: ", "Both"])


@pytest.mark.slow
def test_an_ended_code_brings_the_chats_to_a_new_identity(world):
    second, chat, old_code = with_two_backups(world)
    act(second, "await home.client.remove({ ...home.chats.get(value).last, type: 'gone' })", chat)
    save(second)
    second.page.close()
    new = world.visit(second.name).log_in()
    new.see(".digits")
    new.push("I have no other device")
    new.see("dialog", "For 14 days")
    new.enter_password()
    new.see(".app")
    new.go("settings/recovery")
    for reads_all, texts in (False, ["Marmalade 0: "]), (True, ["Marmalade 0: ", "Both"]):
        new.click(".room .row", "Bring back lost chats")
        new.page.fill("#code", new.page.evaluate(OTHER_CODE))
        new.push("Look for backups")
        new.see("dialog [role=alert]", "no backup for this code")
        new.page.fill("#code", old_code)
        new.push("Look for backups")
        new.see("dialog .switch[id^=row-Also]").set_checked(reads_all)
        if reads_all:
            review(new, "recovery-retired")
        new.push("Bring them back")
        new.see_no("dialog")
        same([entry[1] for entry in act(new, HISTORY, chat)], texts)


@pytest.mark.slow
def test_a_recovery_takes_an_old_code_and_leaves_out_a_stolen_device(world):
    second, chat, old_code = with_two_backups(world)
    code = make_code(second, "Replace the code")
    act(second, "await home.client.remove({ ...home.chats.get(value).last, type: 'gone' })", chat)
    save(second)
    new = open_door(world.visit(second.name))
    type_code(new, code)
    new.see("dialog", "Without your old code")
    review(new, "recovery-choice")
    new.page.fill("#old-code", old_code)
    new.page.locator("dialog .switch[id^=row-Device]").last.uncheck()
    new.push("Bring them back")
    new.push("Done")
    same([entry[1] for entry in act(new, HISTORY, chat)], ["Both", "Marmalade 0: "])


def test_a_backup_moves_between_browser_and_terminal(world):
    def command(*words, typed=""):
        variables = {**os.environ, "XDG_STATE_HOME": str(world.folder / mira.name), "ROOST_PASSWORD": PASSWORD}
        ended = subprocess.run(
            [world.options.roost, *words, "--node", world.nodes[0].url], input=typed, env=variables, text=True,
            capture_output=True)
        assert ended.returncode == 0, ended.stderr
        return ended.stdout

    mira = world.person("mira")
    otto = Terminal(world, world.new_name("otto"), "--register", "--to", mira.name)
    otto.say("Grüße 🐔")
    mira.open_chat(otto.name)
    mira.see(".msg", "Grüße")
    act(mira, "await home.client.send({ to: value, kind: 'REACTION', body: { text: '👍' }, "
        "about: home.chats.get(value).last.message }); await home.client.keep(value, { isPinned: true })", otto.name)
    mira.attach(world.photo())
    mira.click(".composer .main")
    mira.tick(None, "Read")
    code, history = make_code(mira), act(mira, HISTORY, otto.name)
    mira.page.route("**/v1/me/backup", lambda route: route.abort())
    mira.open_chat(otto.name)
    mira.say("Never saved")
    otto.see("Never saved")
    mira.page.close()

    assert "Messages restored: 2." in command("recovery", "use", "--user", mira.name, "--remove-others", typed=code)
    until("the witness", lambda: "the backup is older" in command(
        "chat", mira.name, "--to", otto.name, typed="/history\n"))
    new = recover(world, mira.name, command("recovery", "new"))
    same(act(new, HISTORY, otto.name), history)
    assert act(new, "return home.chats.get(value).isPinned", otto.name)
    new.open_chat(otto.name)
    new.until("document.querySelector('.msg img')?.naturalWidth === 800")
    until("the saved line and a new one", lambda: new.see(".log").inner_text().count("The backup is older") == 2)


@pytest.mark.slow
def test_a_backup_is_bounded_and_survives_a_restore_of_the_server(world):
    def operate(command, *options):
        subprocess.run(
            [world.options.roost, command, world.folder / "saved", "--data", node.folder / "data", *options],
            check=True, stdout=subprocess.DEVNULL)

    with nodes.Cluster(world.options.roost, 1, world.options.port + 40, ["--media-backup-mib", "1"], 64) as cluster:
        [node] = cluster.nodes
        mira = world.person("mira", url=world.page_of(node.url))
        mira.open_chat(mira.name)
        for file in nodes.random_file(world.folder, nodes.MIB), world.photo():
            mira.attach(file)
            mira.click(".composer .main")
            mira.see_no(".tray li")
        until("both files", lambda: [entry[2] >= 2 for entry in act(mira, HISTORY, mira.name)] == [True, True])
        code = make_code(mira)
        mira.see(".hint", "1 file is not in your backup")
        # From here on, only the backup holds its files.
        act(mira, """const { head, parts, attachments } = await home.client.database.backupState();
            for (const id of [head, ...[...parts.values()].map(({ id }) => id), ...attachments]) {
                await home.api.delete(`media/${id}`);
            }""")
        mira.page.close()
        operate("backup")
        node.kill()
        shutil.rmtree(node.folder / "data")
        node.start()
        node.wait_until_ready("/livez")
        operate("restore", "--expect", "1")
        node.wait_until_ready()
        new = recover(world, mira.name, code, url=mira.url)
        new.open_chat(mira.name)
        new.until("document.querySelector('.msg img')?.naturalWidth === 800")


@pytest.mark.slow
def test_a_block_reaches_a_second_device_and_the_backup(world):
    mira, jonas = world.pair()
    code, laptop = make_code(mira), link(world, mira)
    laptop.open_chat(jonas.name)
    jonas.tell(laptop, "Before")
    act(mira, "await home.setBlocked(value, true)", jonas.name)
    laptop.see(".event", f"Your block of {jonas.name} has dropped")
    save(mira)

    blocks = """const { contents } = await home.client.forBackup();
    return contents.flatMap(({ blocks }) => blocks ?? []).map(({ startMs }) => Number(startMs))"""
    [start] = act(mira, blocks)
    same(act(recover(world, mira.name, code), blocks)[0], start)
