import { ask, toast } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { choice, person, section } from "../../elements/parts.js";
import { selection } from "../../elements/selection.js";
import { toBase64Url } from "../../encryption/bytes.js";
import { forgetSource, hasCopy } from "../../files/copies.js";
import { forgetFile, room } from "../../files/file-cache.js";
import { Chores } from "../../history/chores.js";
import { preferences } from "../../history/local-store.js";
import { result } from "../../history/transaction.js";
import { t, tCount } from "../../languages/text.js";
import { backupState } from "../../recovery/saving.js";
import { short } from "../../recovery/writer.js";
import { explain, size } from "../../wording/words.js";
import { deleteChat } from "../details/chat-removal.js";
import { upkeepOf } from "../home/upkeep.js";
import { totals } from "../list/status-cards.js";
import { drawPersistence } from "./browser-settings.js";

// How much room Roost takes in this browser, by chat, and how to free it.

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {{ id: Uint8Array, size: number, atMs: number, isKept: boolean }} Item */
/** @typedef {{ name: string, messages: number, bytes: number, files: Item[] }} Use */

const budgets = [0, 2e8, 1e9, 5e9, 2e10];
const shownMax = 50;
const pageSize = 200;
/** About what a message without a file takes. */
const messageBytes = 500;

/** @param {Home} home @param {() => void} reload @returns {Promise<HTMLElement[]>} */
export async function storagePage(home, reload) {
    const { used, budget } = await room();
    const set = (/** @type {string} */ name, /** @type {unknown} */ value) => preferences.put(name, value)
        .then(() => upkeepOf(home).retryFiles(), (error) => toast(explain(error))).then(reload);
    const options = budgets.map((value) => ({ value, text: value ? size(value) : t("As much as fits") }));
    const meter = make("p", { class: "row" }, make("span", { class: "grow" },
        t("{used} of {all}", { used: size(used), all: size(budget) }),
        make("progress", { value: used / budget || 0, "aria-label": t("Room for Roost") })));
    const chats = make("div");
    usesOf(home).then((uses) => uses.length > 0 && chats.append(
        section(t("Chats"), uses.slice(0, shownMax).map((use) => drawUse(home, use, reload)))), console.warn);
    return [
        section(used ? t("{size} in this browser", { size: size(used) }) : t("This browser"), await drawPersistence(reload),
            t("Your messages are only on your devices. The server keeps no copy of what it has delivered.")),
        section(t("Photos and files"), [
            used > 0 && meter,
            used > 0 && selection({
                text: t("Room for Roost"), value: await preferences.get("budget") ?? 0, options,
                change: (value) => set("budget", value),
            }),
            choice({
                text: t("Load files by themselves"), hint: t("Otherwise this device keeps only those that you open."),
                isOn: !await preferences.get("loads on demand"),
                change: (isOn) => new Chores(home.client.database, "index").add(isOn ? ["files"] : [])
                    .then(() => set("loads on demand", !isOn)),
            }),
        ], t("Roost deletes no file by itself. When this room is full, it keeps no new ones and tells you.")),
        chats,
    ];
}

/** @param {Home} home @returns {Promise<Use[]>} The largest first. */
async function usesOf({ client: { database }, list }) {
    /** @type {Map<string, Use>} */
    const uses = new Map();
    for (const { name } of list) {
        const range = IDBKeyRange.bound([name, 0], [name, Infinity]);
        const messages = await database.read("entries", (entries) => result(entries.index("chat").count(range)));
        uses.set(name, { name, messages, bytes: messages * messageBytes, files: [] });
    }
    const keys = await database.read("entries", (entries) => result(entries.index("file").getAllKeys()));
    for (let at = 0; at < keys.length; at += pageSize) {
        const page = await database.read("entries", (entries) =>
            Promise.all(keys.slice(at, at + pageSize).map((key) => result(entries.get(key)))));
        await Promise.all(page.map(async ({ chat, atMs, file } = {}) => {
            const use = file && uses.get(chat);
            if (!use) return;
            const isKept = await hasCopy(database, file.id);
            use.files.push({ id: file.id, size: file.size, atMs, isKept });
            use.bytes += (isKept ? file.size : 0) + (file.preview?.length ?? 0);
        }));
    }
    return [...uses.values()].sort((a, b) => b.bytes - a.bytes);
}

/** @param {Home} home @param {Use} use @param {() => void} reload */
function drawUse(home, use, reload) {
    const kept = use.files.filter(({ isKept }) => isKept).length;
    const click = () => manage(home, use).catch((error) => toast(explain(error))).then(reload);
    return make("button", { class: "row", type: "button", click },
        person(home, use.name, totals({ messages: use.messages, files: kept })),
        make("span", { class: "val num" }, size(use.bytes)));
}

/** @param {Home} home @param {Use} use @returns {Promise<void>} */
async function manage(home, { name, files }) {
    const { client } = home;
    const kept = files.filter(({ isKept }) => isKept);
    const last = (await lastCopies(home, kept)).length;
    const answer = await ask({
        title: home.titleOf(name), keep: t("Close"),
        text: last > 0 ? tCount(last, "{count} file is too old for the server. This may be its last copy.",
            "{count} files are too old for the server. These may be their last copies.")
            : t("The server deletes files after some time. Then only a device or a backup that has them can help."),
        choices: [
            ...(kept.length < files.length ? [{ value: "load", text: t("Load the missing files") }] : []),
            { value: "chat", text: t("Delete the chat"), isBad: true },
            ...(kept.length > 0 ? [{ value: "files", text: t("Delete its files here"), isBad: true }] : []),
        ],
    });
    if (answer === "chat") await deleteChat(home, name);
    // On a full device the keeper does not run, and the note below fits only afterwards.
    for (const { id } of answer === "chat" || answer === "files" ? kept : []) {
        if ((await client.database.entriesWith(id)).some(({ chat }) => answer === "chat" || chat !== name)) continue;
        await forgetFile(id);
        await forgetSource(client.database, id);
    }
    if (answer === "files") {
        await client.keep(name, { freedUpToMs: files.reduce((latest, { atMs }) => Math.max(latest, atMs), 0) });
    }
    if (answer === "load") {
        await client.keep(name, { freedUpToMs: undefined });
        await upkeepOf(home).request(files.map(({ id }) => id));
    }
    if (answer) upkeepOf(home).retryFiles();
}

/** @param {Home} home @param {Item[]} files @returns {Promise<Item[]>} */
async function lastCopies({ api, client }, files) {
    const { daysMax = 0 } = await api.get("media").catch(() => ({}));
    const { attachments, leftOut, code } = await backupState(client);
    // A restore of the server may have lost what this browser has saved.
    const listing = code && code === client.trust.code ? await api.get("me/backup").catch(() => ({})) : {};
    const [listed, unsaved] = [new Set(listing.files), new Set(leftOut)];
    const isSaved = (/** @type {string} */ id) => listed.has(short(id)) && attachments.has(id) && !unsaved.has(id);
    return files.filter(({ id, atMs }) => atMs < client.now() - daysMax * 86_400_000 && !isSaved(toBase64Url(id)));
}
