import { join, toBase64, utf8 } from "../encryption/bytes.js";
import { sha256 } from "../encryption/primitives.js";
import { isOfUnencrypted } from "./transfer.js";

// Up to release 0.7, a terminal has named the lines of release 0.1 by their index alone. So different messages of two
// devices have the same id.

/** @typedef {import("./transfer.js").Saved} Saved */

const linesMax = 500;
/** @type {Promise<string[]> | undefined} */
let numbered;

/** @param {string} name */
const idOf = async (name) => toBase64(join(new Uint8Array(8), (await sha256(utf8(`line ${name}`))).slice(0, 8)));

/** @param {Saved[]} records @returns {Promise<Saved[]>} Such an id gets the time too. A deletion has none, and ends. */
export async function withTimedIds(records) {
    if (!records.some(({ id }) => isOfUnencrypted(id))) return records;
    numbered ??= Promise.all(Array.from({ length: linesMax }, (_, index) => idOf(`${index}`)));
    const ids = await numbered;
    return Promise.all(records.map(async (record) => {
        const index = ids.indexOf(record.id ?? "");
        if (index < 0) return record;
        return record.chat ? { ...record, id: await idOf(`${index} ${record.atMs}`) } : {};
    }));
}
