"""A history of years, and the steps of a change of phones. They use only the means of plain.py."""

from .world import PASSWORD, same, until

# Sending so many messages would take hours. A photo's name is the hash of its bytes.
FILL = """const { messages, photos, bytes, chats, start, part } = value;
const { uploadFile } = await import("/files/upload.js");
const { patiently } = await import("/files/patience.js");
const { toBase64, toHex } = await import("/encryption/bytes.js");
const random = (length) => {
    const out = new Uint8Array(length);
    for (let at = 0; at < length; at += 65536) crypto.getRandomValues(out.subarray(at, at + 65536));
    return out;
};
const entries = [];
for (let i = start; i < start + messages; i++) {
    const chat = chats[i % 2 && (i >> 1) % chats.length];
    const id = random(16);
    // The last bytes of an id decide whether a part ends: see `Cutter`.
    if (part) id.set([0, (i + 1) % part && 1], 14);
    const entry = {
        chat, author: chat, type: "text", atMs: Date.now() - 3e11 + i * 1e6, message: toBase64(id),
        text: `Egg ${i}! ${i % 5000 ? "The hens are back. ".repeat(i % 5) : "Marmalade"}`,
    };
    if (Math.floor((i - start + 1) * photos / messages) > Math.floor((i - start) * photos / messages)) {
        const content = random(bytes);
        const name = toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", content)));
        const file = await patiently(() => uploadFile(home.api, new Blob([content])));
        Object.assign(entry, { text: "", file: { ...file, name, preview: random(10_000) } });
    }
    entries.push(entry);
}
await home.client.share(home.client.database.change(async ({ store }) => {
    for (const entry of entries) await store.append(entry);
}))"""
SUMMARY = """const { toHex } = await import("/encryption/bytes.js");
const hash = async (bytes) => toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)));
const lines = [];
let files = 0;
for await (const { type, chat, author, text, file, message } of home.client.database.everyEntry()) {
    if (type === "text") lines.push([chat, author, text, file?.name, message].join());
    const loaded = file && await home.client.loadFile(file).catch(() => undefined);
    if (loaded && await hash(await loaded.arrayBuffer()) === file.name) files++;
}
return [lines.length, files, await hash(new TextEncoder().encode(lines.join()))]"""
IDS = """const { toBase64Url } = await import("/encryption/bytes.js");
const ids = [];
for await (const { file } of home.client.database.everyEntry()) if (file) ids.push(toBase64Url(file.id));
return ids"""
HAS_CHORE = """const { Chores } = await import("/history/chores.js");
return (await new Chores(home.client.database, value).all()).length > 0"""


def act(tab, body, value=None):
    return tab.page.evaluate(
        f"async (value) => {{ const {{ home }} = document.querySelector('.app'); {body} }}", value)


def fill(tab, chats, messages, photos, photo_bytes=30_000, start=0, part=0):
    """Half of the messages are in the first chat. With `part`, at least 256, each part of a backup or a transfer has
    that many. Otherwise the parts end by chance."""
    step = min(messages, 2000)
    for at in range(0, messages, step):
        act(tab, FILL, {
            "messages": step, "photos": photos * step // messages, "bytes": photo_bytes, "chats": chats,
            "start": start + at, "part": part})


def rest(tab, *kinds):
    """Waits until the page has done its chores. Those of the index can add some for files."""
    for kind in kinds or ["index", "file"]:
        until(f"no chore {kind}", lambda kind=kind: not act(tab, HAS_CHORE, kind))


def summary(tab):
    """The number of messages, that of the files that have their hash, and a hash of all messages in their order."""
    return act(tab, SUMMARY)


def load_on_demand(tab):
    act(tab, "await (await import('/history/local-store.js')).preferences.put('loads on demand', true)")


def expire(world, tab):
    for file in act(tab, IDS):
        world.delete_file(tab, file)


def link(old, new):
    new.log_in().see(".digits")
    old.add_device("".join(new.page.evaluate("document.querySelector('.digits').innerText").split()))
    new.see(".app")
    return new


def log_out(tab, *warnings):
    tab.go("settings")
    tab.click(".list button", "Log out")
    for warning in warnings:
        tab.see("dialog", warning)
        tab.click("dialog button", "Log out")
    tab.see("#name")


def show_code(tab, row="Make a code"):
    tab.go("settings/recovery")
    tab.click(".room .row", row)
    tab.see("dialog .digits")
    return " ".join(tab.page.evaluate("document.querySelector('dialog .digits').innerText").split())


def use_code(tab):
    tab.click("#kept")
    tab.enter_password(PASSWORD)


def make_code(tab, toast="Your chats are saved"):
    code = show_code(tab)
    with tab.glimpsing(".toast", toast):
        use_code(tab)
    tab.see_no("dialog")
    return code


def type_code_after_login(tab, code):
    tab.see(".digits")
    tab.push("I have a recovery code")
    tab.page.fill("#code", code)
    tab.push("Bring them back")


def check_kept(tab, expected):
    """The files must come from the device itself."""
    act(tab, """const send = home.api.send.bind(home.api);
        home.api.send = (method, path, options) =>
            (method === "GET" && path.startsWith("media/") ? Promise.reject() : send(method, path, options))""")
    same(summary(tab), expected)
    act(tab, "delete home.api.send")
