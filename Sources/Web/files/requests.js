import { Refusal } from "../api/api.js";
import { join, text } from "../encryption/bytes.js";
import { entriesMax } from "../encryption/chain.js";
import { sha256 } from "../encryption/primitives.js";
import { result } from "../history/transaction.js";
import { copyOf, hasCopy } from "./copies.js";
import { downloadFile, isStored } from "./download.js";
import { daysFor, deleteFile, uploadStored } from "./upload.js";

// Files that the nodes no longer have: see "A file that is gone" on the page of the client protocol.

/** @typedef {import("../api/api.js").Api} Api */
/** @typedef {import("../history/database.js").Database} Database */
/** @typedef {import("../history/body.js").NamedFile} NamedFile */
/** @typedef {import("../history/entry.js").Entry} Entry */
/** @typedef {(change: Promise<import("../history/store.js").Changed>) => Promise<void>} Share */

const wantingPauseMs = 7 * 24 * 3600_000;

/**
 * A leading tab of release 0.7 would stop at this content. It takes the task for an empty `forget`.
 *
 * @param {string} to
 * @param {import("../encryption/content.js").Content} content
 * @returns {import("../history/store.js").Task}
 */
export const noteTo = (to, content) => /** @type {any} */ ({ to, content, forget: [] });

/**
 * Shows that somebody has got the message of a file.
 *
 * @param {NamedFile} file
 * @param {string} user
 * @returns {Promise<Uint8Array>}
 */
export const proofOf = ({ key }, user) => sha256(join(text("Roost 1 wanted file"), key, text(user)));

/**
 * Loads a file. If it has expired, asks the devices that may have it, and throws `FILE_ASKED` while its sender can
 * answer.
 *
 * @param {Api} api
 * @param {Database} database
 * @param {NamedFile} file
 * @param {Share} share
 */
export async function loadFile(api, database, file, share) {
    try {
        const blob = await downloadFile(api, file, await copyOf(database, file));
        await noteReturn(database, file.id, share);
        return blob;
    } catch (error) {
        if (!(error instanceof Refusal && error.code === "MEDIA_GONE")) throw error;
        if ((await database.entriesWith(file.id)).some(({ fileState }) => !fileState)) {
            await share(askForFile(database, file.id));
        }
        for (const { fileState, author, origin, id } of await database.entriesWith(file.id)) {
            if (fileState !== "asked") continue;
            if (origin && origin[0] !== database.device && await mayAnswer(api, author, origin[0])) {
                throw new Refusal("FILE_ASKED", "the file has expired, and its sender was asked to upload it again");
            }
            await share(database.change(async ({ store }) => {
                // The author's other devices tell their person. Without an origin, the sender may still answer.
                const content = { type: "file answer", id: file.id, gone: true };
                const hasWaited = await store.takeFileAnswer(file.id, author, true);
                if (hasWaited && origin && id === undefined) store.addTask({ to: author, content });
            }));
        }
        await askAround(database, file, share);
        throw new Refusal("FILE_WANTED", "the file has expired, and comes back only if a device has a copy");
    }
}

/** @param {Database} database @param {Uint8Array} id Of a file that can be loaded again. @param {Share} share */
export async function noteReturn(database, id, share) {
    for (const { fileState, author } of await database.entriesWith(id)) {
        if (fileState !== "asked" && fileState !== "gone") continue;
        await share(database.change(async ({ store }) => void await store.takeFileAnswer(id, author, false)));
    }
}

/**
 * Asks the author of a file and the account's other devices to upload it again, once.
 *
 * @param {Database} database
 * @param {Uint8Array} id
 * @returns {Promise<import("../history/store.js").Changed>}
 */
export const askForFile = (database, id) => database.change(async ({ store }, transaction) => {
    /** @type {Entry[]} */
    const all = await result(transaction.objectStore("entries").index("file").getAll(id));
    const unasked = all.filter(({ fileState }) => !fileState);
    for (const entry of unasked) {
        await store.put({ ...entry, fileState: "asked" });
        store.addTask({ to: entry.author, content: { type: "file request", id } });
    }
    if (unasked.length > 0) store.addTask(noteTo(database.user, { type: "wanted files", files: [{ id }] }));
});

/** @param {Database} database @param {NamedFile} file @param {Share} share Asks each of its conversations. */
async function askAround(database, file, share) {
    const isDue = (/** @type {Entry} */ { wantedAtMs = 0 }) => Math.abs(Date.now() - wantedAtMs) > wantingPauseMs;
    if (!(await database.entriesWith(file.id)).some(isDue)) return;
    const content = { type: "wanted files", files: [{ id: file.id, proof: await proofOf(file, database.user) }] };
    await share(database.change(async ({ store }, transaction) => {
        /** @type {Entry[]} */
        const due = (await result(transaction.objectStore("entries").index("file").getAll(file.id))).filter(isDue);
        for (const entry of due) await store.put({ ...entry, wantedAtMs: Date.now() });
        for (const to of new Set(due.map(({ chat }) => chat))) store.addTask(noteTo(to, content));
    }));
}

/**
 * The nodes show a prekey only for a device that is linked and logged in.
 *
 * @param {Api} api
 * @param {string} user
 * @param {string} device
 * @returns {Promise<boolean>}
 */
async function mayAnswer(api, user, device) {
    try {
        // No chain is longer, so the answer has only the prekeys.
        const { prekeys } = await api.get(`users/${encodeURIComponent(user)}/keys?from=${entriesMax}`);
        return prekeys.some((/** @type {{ device: string }} */ one) => one.device === device);
    } catch (error) {
        return !(error instanceof Refusal && error.code === "UNKNOWN_USER");
    }
}

/**
 * Uploads this device's copy of a file. Returns false if it has none.
 *
 * @param {Api} api
 * @param {Database} database
 * @param {Entry} entry
 * @returns {Promise<boolean>}
 */
export async function uploadAgain(api, database, { file, lifetimeS }) {
    const copy = file && await copyOf(database, file);
    if (copy) await uploadStored(api, file.id, copy, daysFor(lifetimeS));
    return !!copy;
}

/**
 * Uploads a file again if this account has sent it to the person who asks. Returns the answer, if one is due.
 *
 * @param {Api} api
 * @param {Database} database
 * @param {{ user: string }} account
 * @param {{ file: Uint8Array, from: string }} request
 */
export async function answerFileRequest(api, database, { user }, { file: id, from }) {
    for (const entry of await database.entriesWith(id)) {
        // An id is no secret.
        if (entry.author !== user || !(from === user || (await hasGot(api, entry, from)))) continue;
        // Only the sending device can say that the file is gone.
        if (entry.id === undefined && !await hasCopy(database, id)) continue;
        const isBack = (entry.id === undefined && await isStored(api, id)) || await uploadAgain(api, database, entry);
        if (isBack || entry.id !== undefined) return { type: "file answer", id, ...(isBack ? {} : { gone: true }) };
    }
    return undefined;
}

/**
 * Tells the author, once, that a reader cannot get a file. The line names no file, because it outlasts the message.
 *
 * @param {Database} database
 * @param {{ user: string }} account
 * @param {{ missed: Uint8Array, from: string }} news
 * @param {(group: string) => Promise<string[]>} membersOf After a restore, the nodes do not know who got a message.
 */
export async function tellOfMiss(database, { user }, { missed: id, from }, membersOf) {
    const entries = await database.entriesWith(id);
    // Then this account is the reader.
    if (entries.some(({ author }) => author === from)) return undefined;
    // Then the reader's request brings it back.
    if (entries.some(({ id: own }) => own === undefined) && await hasCopy(database, id)) return undefined;
    for (const entry of entries) {
        const { key, chat, author, atMs, isFileMissed } = entry;
        if (author !== user || isFileMissed) continue;
        if (chat.startsWith("~") ? !(await membersOf(chat)).includes(from) : chat !== from) continue;
        return database.change(async (changes) => {
            await changes.amend(key, { isFileMissed: true });
            const event = { event: "fileLost", sentAtMs: atMs };
            await changes.store.append({ chat, author, atMs: Date.now(), type: "event", text: "", event });
        });
    }
    return undefined;
}

/**
 * Deletes the file of a deleted message from the nodes, unless another message of the account names it.
 *
 * @param {Api} api
 * @param {Database} database
 * @param {{ user: string }} account
 * @param {Uint8Array} id
 */
export async function releaseFile(api, database, { user }, id) {
    if (!(await database.entriesWith(id)).some(({ author }) => author === user)) await deleteFile(api, id);
}

/** @param {Api} api @param {import("../history/entry.js").Entry} entry @param {string} reader */
async function hasGot(api, { chat, received }, reader) {
    if (!chat.startsWith("~") || !received) return chat === reader;
    try {
        const { readers } = await api.get(`messages/${[chat, ...received].join(":")}`);
        return readers.some((/** @type {any} */ { user }) => user === reader);
    } catch (error) {
        if (error instanceof Refusal && error.code.startsWith("UNKNOWN_")) return false;
        throw error;
    }
}
