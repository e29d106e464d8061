import { toBase64 } from "../encryption/bytes.js";
import { mayChange } from "../encryption/content.js";
import { result } from "../history/transaction.js";

// Deletions for everyone whose messages a device lacks. The backup of a lost device may still have them.

/** @typedef {import("../history/transfer.js").Saved} Saved */
/** @typedef {{ id: string, chat: string, author: string, atMs: number }} Unmet It deletes only what `author` wrote. */

const savedMax = 2000;

/** @param {import("../history/database.js").Database} database @returns {Promise<Unmet[] | undefined>} */
export async function unmetDeletions(database) {
    /** @type {{ changes?: import("../history/entry.js").Message[] }[]} */
    const early = await database.read("payloads", (payloads) => result(payloads.index("endsAtMs").getAll()));
    const all = early.flatMap(({ changes = [] }) => changes).filter(({ content }) => content.type === "deletion")
        .map(({ chat, author, atMs, content }) => ({ id: toBase64(content.about), chat, author, atMs }));
    return all.length > 0 ? all.sort((a, b) => b.atMs - a.atMs).slice(0, savedMax) : undefined;
}

/**
 * The records of each backup. Only the id is left of a message that a deletion in any of the heads concerns.
 *
 * @param {{ records: Saved[], deletions?: Unmet[] }[]} backups
 * @returns {Saved[][]}
 */
export function afterDeletions(backups) {
    /** @type {Map<string | undefined, Unmet[]>} */
    const byId = new Map();
    for (const one of backups.flatMap(({ deletions = [] }) => deletions)) {
        byId.set(one.id, [...byId.get(one.id) ?? [], one]);
    }
    /** @param {Saved} record */
    const isDeleted = (record) => byId.get(record.id)?.some(({ chat, author, atMs }) => chat === record.chat
        && mayChange("deletion", { from: author, sentAtMs: atMs }, { from: record.author, sentAtMs: record.atMs }));
    return backups.map(({ records }) => records.map((record) => (isDeleted(record) ? { id: record.id } : record)));
}
