import { result } from "./transaction.js";
import { isBarred, isOpenToMembers } from "./writers.js";

/** @typedef {import("./entry.js").Entry} Entry */
/** @typedef {import("./store.js").Store} Store */

/**
 * Takes the nodes' answer about who writes in a group. The backlog may have come before it.
 *
 * @param {import("./database.js").Database} database
 * @param {string} name
 * @param {import("./writers.js").Writers} [writers]
 */
export const setWriters = (database, name, writers) => database.change(async ({ store }, transaction) => {
    const chat = await store.chat(name);
    const isNew = writers && chat.writers?.sinceMs !== writers.sinceMs;
    chat.writers = writers;
    if (!isNew) return;
    const range = IDBKeyRange.bound([name, 0], [name, Infinity]);
    /** @type {Entry[]} */
    const entries = await result(transaction.objectStore("entries").index("chat").getAll(range));
    for (const entry of entries) {
        const all = Object.entries(entry.reactions ?? {});
        const open = all.filter(([author, text]) =>
            !isBarred(writers, author, entry.atMs) || isOpenToMembers({ type: "reaction", text }));
        const folds = entry.unread && isBarred(writers, entry.author, entry.atMs);
        if (folds) entry.isFolded = true;
        if (open.length < all.length) entry.reactions = Object.fromEntries(open);
        if (folds || open.length < all.length) await store.put(entry);
    }
    await reviewLifetime(store, chat, entries.sort((one, other) => one.atMs - other.atMs));
});

/**
 * Goes back to the last change that counts, if a member has set the lifetime.
 *
 * @param {Store} store
 * @param {import("./store.js").Chat} chat
 * @param {Entry[]} entries
 */
async function reviewLifetime(store, chat, entries) {
    let last = { lifetimeS: 0, lifetimeAtMs: 0 };
    let isWrong = false;
    /** @type {Map<string, number>} */
    const adminUntil = new Map();
    for (const { event, atMs } of entries) {
        if (event?.event === "handedOver") adminUntil.set(event.by, atMs);
        if (event?.event === "demoted") for (const member of event.members ?? []) adminUntil.set(member, atMs);
    }
    for (const entry of entries) {
        const isChange = entry.event?.event === "lifetime";
        if (!isChange && (chat.lifetimeAtMs || !entry.lifetimeS)) continue;
        isWrong = isBarred(chat.writers, entry.author, entry.atMs) && entry.atMs > (adminUntil.get(entry.author) ?? 0);
        const { lifetimeS } = isChange ? entry.event : entry;
        if (!isWrong) last = { lifetimeS, lifetimeAtMs: isChange ? entry.atMs : 0 };
        else if (isChange) await store.remove(entry);
    }
    if (isWrong) Object.assign(chat, last, { isLifetimeLocal: false });
}
