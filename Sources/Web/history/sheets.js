import { result } from "./transaction.js";
import { below } from "./upkeep.js";

// A sheet sums up a run of entries for the search or the backup, which then need not read them again.

/** @typedef {import("./database.js").Database} Database */
/** @typedef {import("./entry.js").Entry} Entry */
/** @typedef {"search" | "backup"} Kind */
/** @typedef {{ after: number, last: number, isGap?: boolean }} Span The entries behind one key, up to another. */

const pageSize = 100;

/** @param {Kind} kind @param {Span} span @returns {IDBValidKey} */
export const sheetKey = (kind, { after, last }) => ["sheet", last, after, kind];

/** @param {Span} span @returns {IDBKeyRange} */
export const rangeOf = ({ after, last }) => IDBKeyRange.bound(after, last, true);

/**
 * The sheets and the gaps between them, oldest first. The last gap has no end.
 *
 * @param {Database} database
 * @param {Kind} kind
 * @returns {Promise<Span[]>}
 */
export async function spansOf(database, kind) {
    const keys = await database.read("payloads", (payloads) => result(payloads.getAllKeys(below("sheet"))));
    /** @type {Span[]} */
    const spans = [];
    let end = 0;
    for (const [, last, after, itsKind] of /** @type {[string, number, number, Kind][]} */ (keys)) {
        if (itsKind !== kind || after < end) continue;
        if (after > end) spans.push({ after: end, last: after, isGap: true });
        spans.push({ after, last });
        end = last;
    }
    return [...spans, { after: end, last: Infinity, isGap: true }];
}

/**
 * Passes the first entries of a span to `take`, until that returns true. Returns the span that it has covered.
 *
 * @param {IDBObjectStore} entries
 * @param {Span} span
 * @param {(entry: Entry) => boolean} take
 * @returns {Promise<Span>}
 */
export async function readRun(entries, { after, last }, take) {
    for (let at = after; at < last;) {
        /** @type {Entry[]} */
        const page = await result(entries.getAll(rangeOf({ after: at, last }), pageSize));
        const end = page.find(take);
        if (end) return { after, last: end.key };
        at = page[pageSize - 1]?.key ?? last;
    }
    return { after, last };
}

/**
 * A tab of release 0.7 changes entries without voiding their sheets.
 *
 * @param {Database} database
 * @returns {Promise<import("./store.js").Changed>}
 */
export const distrustSheets = (database) => database.change(async ({ store }, transaction) => {
    transaction.objectStore("payloads").delete(below("sheet"));
    store.addChore(["index", "texts"]);
});
