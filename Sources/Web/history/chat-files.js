import { result } from "./transaction.js";

/** @typedef {import("./entry.js").Entry} Entry */

const pageSize = 100;

/**
 * The entries of a chat that have a file, the latest first. Each step takes one transaction, and may find none. It reads
 * no other entry, so the cost follows the number of files and not that of messages.
 *
 * @param {import("./database.js").Database} database
 * @param {string} chat
 * @returns {AsyncGenerator<Entry[]>}
 */
export async function* filesIn(database, chat) {
    const all = await database.read("entries", (entries) => result(entries.index("file").getAllKeys()));
    const keys = all.map(Number).sort((a, b) => b - a);
    for (let start = 0; start < keys.length; start += pageSize) {
        yield database.read("entries", async (entries) => {
            const own = await Promise.all(keys.slice(start, start + pageSize)
                .map((key) => result(entries.index("chat").getKey([chat, key]))));
            return Promise.all(own.flatMap((key) => (key === undefined ? [] : result(entries.get(key)))));
        });
    }
}
