import { join, toBase64, utf8 } from "../encryption/bytes.js";
import { sha256 } from "../encryption/primitives.js";
import { isOfUnencrypted } from "../history/transfer.js";

// Up to release 0.7, a terminal has named the lines of release 0.1 by their index alone. So different messages of two
// devices have the same id.

/** @typedef {import("../history/transfer.js").Saved} Saved */

const linesMax = 500;
/** @type {Promise<string[]> | undefined} */
let numbered;

/** @param {number} index */
const idOf = async (index) => toBase64(join(new Uint8Array(8), (await sha256(utf8(`line ${index}`))).slice(0, 8)));

/** @param {Saved[]} records @returns {Promise<Saved[]>} Without such ids, they are told apart by chat and time. */
export async function withoutNumberedIds(records) {
    if (!records.some(({ id }) => isOfUnencrypted(id))) return records;
    numbered ??= Promise.all(Array.from({ length: linesMax }, (_, index) => idOf(index)));
    const ids = new Set(await numbered);
    return records.map((record) => (record.id && ids.has(record.id) ? { ...record, id: undefined } : record));
}
