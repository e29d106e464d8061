import { result } from "./transaction.js";

// What a change of the history leaves to be done later: see "Upkeep" on the page about the clients. Both kinds of
// records are in `payloads`, where earlier releases ignore them.

/** @param {...IDBValidKey} prefix @returns {IDBKeyRange} */
export const below = (...prefix) => IDBKeyRange.bound(prefix, [...prefix, []]);

/** The names of the backup's parts with deletions, while those have not changed. */
export const deletionsKey = ["sheet", -1];

/**
 * The stamp tells a page that its chore was added again while it worked. A file's chore keeps its fields.
 *
 * @param {IDBObjectStore} payloads
 * @param {IDBValidKey[]} name Its kind, and what it concerns.
 * @param {object} [fields]
 * @returns {void}
 */
export function addChore(payloads, name, fields) {
    const key = ["chore", ...name];
    const put = (/** @type {object} */ before) => payloads.put({ ...before, ...fields, stamp: Math.random() }, key);
    if (name[0] !== "file") return void put({});
    const request = payloads.get(key);
    request.onsuccess = () => put(request.result);
}

/**
 * Deletes the sheets that sum up one of these entries. The key of a sheet is `["sheet", last, after, kind]`.
 *
 * @param {IDBObjectStore} payloads
 * @param {number[]} keys
 * @returns {Promise<boolean>} Whether there were any.
 */
export async function voidSheets(payloads, keys) {
    if (keys.length === 0) return false;
    const range = IDBKeyRange.bound(["sheet", keys.reduce((a, b) => Math.min(a, b))], ["sheet", []]);
    const sheets = /** @type {number[][]} */ (await result(payloads.getAllKeys(range)))
        .filter(([, last, after]) => keys.some((key) => after < key && key <= last));
    for (const sheet of sheets) payloads.delete(sheet);
    return sheets.length > 0;
}
