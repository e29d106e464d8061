import { Refusal } from "../api/api.js";
import { isSame } from "../encryption/bytes.js";
import { entriesMax } from "../encryption/chain.js";
import { blobSource, fileId, sealFile } from "../encryption/file.js";
import { downloadFile } from "./download.js";
import { deleteFile, uploadFile } from "./upload.js";

// Files that the nodes no longer have: see "A file that is gone" on the page of the client protocol.

/** @typedef {import("../api/api.js").Api} Api */
/** @typedef {import("../history/database.js").Database} Database */

/**
 * Loads a file. If it has expired, asks its author once, and throws `FILE_ASKED` while an answer can come.
 *
 * @param {Api} api
 * @param {Database} database
 * @param {import("../history/body.js").NamedFile} file
 * @param {(change: Promise<import("../history/store.js").Changed>) => Promise<void>} share
 */
export async function loadFile(api, database, file, share) {
    try {
        const blob = await downloadFile(api, file);
        for (const { fileState, author } of await database.entriesWith(file.id)) {
            if (fileState !== "asked" && fileState !== "gone") continue;
            await share(database.change(async ({ store }) => void await store.takeFileAnswer(file.id, author, false)));
        }
        return blob;
    } catch (error) {
        if (!(error instanceof Refusal && error.code === "MEDIA_GONE")) throw error;
        await share(database.change((changes) => changes.askForFile(file.id)));
        for (const { fileState, author, origin } of await database.entriesWith(file.id)) {
            if (fileState !== "asked") continue;
            if (!origin || await mayAnswer(api, author, origin[0])) {
                throw new Refusal("FILE_ASKED", "the file has expired, and its sender was asked to upload it again");
            }
            await share(database.change(async ({ store }) => {
                // The author's other devices tell their person.
                const content = { type: "file answer", id: file.id, gone: true };
                if (await store.takeFileAnswer(file.id, author, true)) store.addTask({ to: author, content });
            }));
        }
        throw error;
    }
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
 * Uploads a file again if this device has sent it to the person who asks. Returns the answer, if one is due.
 *
 * @param {Api} api
 * @param {Database} database
 * @param {{ user: string }} account
 * @param {{ file: Uint8Array, from: string }} request
 */
export async function answerFileRequest(api, database, { user }, { file: id, from }) {
    for (const entry of await database.entriesWith(id)) {
        // An id is no secret.
        if (entry.id === undefined || !(from === user || (await hasGot(api, entry, from)))) continue;
        const source = await database.source(id);
        const { key } = /** @type {import("../history/body.js").NamedFile} */ (entry.file);
        // Other bytes must never leave under the same key.
        const isBack = source && isSame(await fileId(sealFile(key, blobSource(source))), id);
        if (isBack) await uploadFile(api, source, { key, lifetimeS: entry.lifetimeS });
        return { type: "file answer", id, ...(isBack ? {} : { gone: true }) };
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
