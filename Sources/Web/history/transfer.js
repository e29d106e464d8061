import { fromBase64, toBase64, utf8 } from "../encryption/bytes.js";
import { readContent, writeContent } from "../encryption/content.js";
import { contentOf } from "./body.js";
import { entryOf, isPlaceholder } from "./entry.js";
import { ticks } from "./ticks.js";
import { result } from "./transaction.js";

// The history on its way to a new device: see section 10 of the page on encryption, and the page on recovery.

/** @typedef {import("./entry.js").Entry} Entry */
/** @typedef {import("./store.js").Chat} Chat */
/** @typedef {{ id?: string, chat?: string, content?: string, [field: string]: any }} Saved A message or an event. */

/** Both devices hold the file in memory. Beyond this, the oldest messages are left out. */
const bytesMax = 32 * 1024 * 1024;
const marks = /** @type {const} */ (["delivered", "read"]);

/** @param {Entry} entry @returns {Saved | undefined} */
export function savedOf(entry) {
    const { chat, author, atMs, message: id, answers, isForwarded: forwarded, reactions, tick, event } = entry;
    const { lifetimeS, loss } = entry;
    const line = (/** @type {object} */ what) => ({ chat, author, atMs, event: toBase64(utf8(JSON.stringify(what))) });
    // A message that disappears must not get a second life.
    if (lifetimeS) return loss && { ...line({ event: "undelivered", lifetimeS }), loss };
    if (entry.refused || tick === ticks.waiting) return undefined;
    if (event) return line(event);
    if (entry.type === "lost") return { ...line({ event: "unreadable" }), had: id };
    if (entry.type !== "text") return undefined;
    const about = typeof answers === "string" ? answers : undefined;
    const content = toBase64(writeContent(contentOf({ to: chat, body: entry, about, forwarded })));
    return {
        chat, author, atMs, id, content, reactions, edited: entry.isEdited, folded: entry.isFolded,
        declined: entry.isDeclined, unread: entry.unread ? true : undefined, loss, call: entry.call,
        mark: marks.find((mark) => ticks[mark] === tick),
        // Later receipts name the message by these. The next device has no report that corrects them.
        ...(tick && tick < ticks.read && !loss && !entry.isFrozen && !entry.isAwaited
            ? { origin: entry.origin, received: entry.received } : {}),
    };
}

/**
 * The keys of the entries are between 0 and 1: before everything that this device has got by itself.
 *
 * @param {Saved[]} all
 * @param {string} user
 * @returns {Entry[]}
 */
export const entriesOf = (all, user) => all.flatMap((saved, i) => {
    const { chat, author, atMs, id: message, reactions, origin, received, loss, call } = saved;
    const key = (i + 1) / (all.length + 1);
    if (!chat) return [];
    if (saved.event) {
        const event = JSON.parse(new TextDecoder().decode(fromBase64(saved.event)));
        const line = { key, chat, author, atMs, text: "" };
        if (event.event === "unreadable") return { ...line, type: "lost", message: saved.had };
        return event.event === "undelivered"
            ? { ...line, type: "gone", lifetimeS: event.lifetimeS, tick: ticks.sent, loss }
            : { ...line, type: "event", event };
    }
    const content = readContent(fromBase64(saved.content));
    if (content.type !== "text" && content.type !== "file") return [];
    const { unread, ...entry } = entryOf({ chat, author, atMs, message, content }, user, atMs);
    const mark = marks.find((name) => name === saved.mark);
    const more = {
        reactions, loss, call, isEdited: saved.edited, isFolded: saved.folded, ...(!loss && { origin, received }),
        isDeclined: saved.declined, unread: saved.unread && unread, tick: mark && ticks[mark], isFrozen: saved.frozen,
    };
    return { ...entry, ...Object.fromEntries(Object.entries(more).filter(([, value]) => value)), key };
});

/** @param {Chat[]} chats What the person has chosen for them. */
export const savedChats = (chats) => chats.flatMap(({ name, isMuted, isPinned, isArchived, link, linkVersion }) =>
    (isMuted || isPinned || isArchived || link ? { name, isMuted, isPinned, isArchived, link, linkVersion } : []));

/** @param {import("./changes.js").Changes} changes @param {Chat[]} saved What this device knows already stays. */
export async function takeChats(changes, saved) {
    for (const fields of savedChats(saved)) {
        const chat = /** @type {Record<string, unknown>} */ (await changes.store.chat(fields.name));
        for (const [field, value] of Object.entries(fields)) chat[field] ??= value;
    }
}

/** @param {Entry[]} entries Oldest first. @param {Chat[]} chats */
export function writeHistory(entries, chats) {
    const messages = [];
    let bytes = 0;
    for (const entry of [...entries].reverse()) {
        const saved = savedOf(entry);
        // Earlier releases can show neither events nor this reason.
        if (!saved?.content || saved.loss?.reason === "restored") continue;
        bytes += saved.content.length + 200;
        if (bytes > bytesMax) break;
        messages.push({ ...saved, unread: undefined });
    }
    const lifetimes = chats.flatMap(({ name: chat, lifetimeS }) => (lifetimeS ? { chat, lifetimeS } : []));
    return new Blob([JSON.stringify({ messages: messages.reverse(), lifetimes, chats: savedChats(chats) })]);
}

/**
 * @param {Blob} file
 * @param {string} user
 * @returns {Promise<{ entries: Entry[], lifetimes: { chat: string, lifetimeS: number }[], chats?: Chat[] }>}
 */
export async function readHistory(file, user) {
    const { messages, lifetimes = [], chats } = JSON.parse(await file.text());
    return { entries: entriesOf(messages, user), lifetimes, chats };
}

/**
 * @param {import("./changes.js").Changes} changes
 * @param {IDBObjectStore} table Of the entries.
 * @param {Awaited<ReturnType<typeof readHistory>>} history Only the first one counts.
 * @param {number} kept The last key of an earlier device in this browser. What it has missed comes behind that.
 * @param {string} [undeleted] The author whose messages replace the lines of their deletion.
 */
export async function addHistory({ store, marks }, table, { entries, lifetimes }, kept = 0, undeleted = undefined) {
    /** @type {Entry[]} */
    const here = await result(table.getAll());
    const since = here.filter(({ key }) => key > kept);
    if (since[0]?.key % 1) return;
    const known = new Map(here.map((entry) => [entry.message, entry]));
    const erased = new Set(since.flatMap(({ chat, event }) => (event?.event === "erased" ? chat : [])));
    for (const entry of entries) {
        const same = entry.message ? known.get(entry.message) : undefined;
        const isBack = same?.type === "gone" && same.author === undeleted;
        const isOpened = same && (isPlaceholder(same) || isBack) && !isPlaceholder(entry);
        if (isOpened && same.author === entry.author && same.chat === entry.chat) {
            await store.put({ ...same, ...entry, key: same.key });
            await marks.confirmOpened(entry.chat, entry.message ?? "");
        }
        if (same || erased.has(entry.chat)) continue;
        const isOlder = here[0]?.key <= kept && entry.atMs < here[0].atMs;
        const placed = { ...entry, key: isOlder ? entry.key * here[0].key : kept + entry.key * (1 - (kept % 1)) };
        table.add(placed);
        const chat = await store.chat(entry.chat);
        if (!chat.last || chat.last.key < placed.key) chat.last = placed;
        // The next receipt looks for the own messages again.
        if (entry.tick) chat.ticking = undefined;
    }
    for (const { chat, lifetimeS } of lifetimes) (await store.chat(chat)).lifetimeS ||= lifetimeS;
}
