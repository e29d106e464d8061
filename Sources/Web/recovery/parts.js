import { Refusal } from "../api/api.js";
import { fromBase64, isSame, toBase64, toBase64Url } from "../encryption/bytes.js";
import { fileId } from "../encryption/file.js";
import { seal, unseal } from "../encryption/primitives.js";
import { systemRandomness } from "../encryption/randomness.js";
import { fetchStored } from "../files/download.js";
import { keepFile, keptFile } from "../files/file-cache.js";
import { kindOf } from "../files/kinds.js";
import { patiently } from "../files/patience.js";
import { uploadPlain } from "../files/upload.js";
import { withTimedIds } from "../history/numbered.js";
import { readRun } from "../history/sheets.js";
import { savedOf } from "../history/transfer.js";
import { Cutter, parse } from "./format.js";
import { checkPart } from "./shapes.js";

// The parts in which the history goes to a backup or to another device, and comes back.

/** @typedef {import("../api/api.js").Api} Api */
/** @typedef {import("./format.js").Part} Part */
/** @typedef {import("../history/sheets.js").Span} Span */
/** @typedef {{ id: string, chat: string, isVideo: boolean }} Attachment */
/**
 * @typedef {object} Summary Of the entries of a part.
 * @property {number} count Its messages, without events.
 * @property {Attachment[]} files
 * @property {string[]} deleted The ids of the lines that stand for deleted messages.
 */

const fileBytesMax = 16 * 1024 * 1024;
/** The nodes limit the rate of a device's requests, and a long history needs many. */
export const patience = { pausesMaxMs: 20_000 };

/** @param {string} id */
export const bytesOfId = (id) => fromBase64(`${id.replaceAll("-", "+").replaceAll("_", "/")}=`, 32);

/**
 * Reads the first entries of a span, as many as one part takes.
 *
 * @param {IDBObjectStore} entries
 * @param {Span} within
 * @returns {Promise<{ span: Span, summary: Summary, cutter: Cutter }>}
 */
export async function readPart(entries, within) {
    const cutter = new Cutter();
    /** @type {Summary} */
    const summary = { count: 0, files: [], deleted: [] };
    const span = await readRun(entries, within, (entry) => {
        const [saved, { type, message, file, chat }] = [savedOf(entry), entry];
        if (type === "gone" && message) summary.deleted.push(message);
        if (saved?.content) summary.count++;
        if (saved?.content && file) {
            summary.files.push({ id: toBase64Url(file.id), chat, isVideo: kindOf(file) === "video" });
        }
        return !!saved && cutter.add(saved);
    });
    return { span, summary, cutter };
}

/** @param {Api} api @param {Uint8Array} json @param {number} [days] @returns {Promise<Part>} */
export async function uploadPart(api, json, days) {
    const key = systemRandomness.bytes(32);
    const sealed = await seal(key, json, new Uint8Array());
    return { id: await patiently(() => uploadPlain(api, sealed, days), patience), key: toBase64(key) };
}

/**
 * Loads a part or a head, and opens it. The result is undefined if the file is gone, changed or unreadable.
 *
 * @template T
 * @param {Api} api
 * @param {string} name Its id.
 * @param {(bytes: Uint8Array) => Promise<T>} open
 * @param {boolean} [keeps] For a second reading, if there is room.
 * @returns {Promise<T | undefined>}
 */
export async function loadChecked(api, name, open, keeps) {
    try {
        const id = bytesOfId(name);
        const kept = await keptFile(id);
        const stored = kept ?? await patiently(() => fetchStored(api, id, fileBytesMax), patience);
        const bytes = new Uint8Array(await stored.arrayBuffer());
        if (!isSame(await fileId([bytes]), id)) return undefined;
        if (keeps && !kept) await keepFile(id, stored);
        return await open(bytes);
    } catch (error) {
        if (error instanceof Refusal && error.code !== "MEDIA_GONE") throw error;
        return undefined;
    }
}

/**
 * @param {Api} api
 * @param {Part} part
 * @param {boolean} [keeps]
 * @returns {Promise<import("./format.js").Saved[] | undefined>}
 */
export const loadPart = (api, { id, key }, keeps) => loadChecked(api, id, async (bytes) =>
    withTimedIds(checkPart(parse(await unseal(fromBase64(key), bytes, new Uint8Array())))), keeps);
