// The lifetime of new messages in each conversation, and who tells it to those who have not seen its change.

/** @typedef {import("./store.js").Chat} Chat */

const chatsMax = 200;

/**
 * The latest change counts. One that is made on this device has no time yet, and is the latest.
 *
 * @param {Chat} chat
 * @param {number} lifetimeS
 * @param {number | undefined} atMs 0 if only a message has shown the lifetime.
 * @param {number} [id] Of a change of this device.
 * @returns {boolean} Whether it has changed.
 */
export function setLifetime(chat, lifetimeS, atMs, id) {
    const { lifetimeS: before, lifetimeAtMs = 0 } = chat;
    if (atMs !== undefined && atMs < lifetimeAtMs) return false;
    if (atMs !== lifetimeAtMs || id) chat.isLifetimeLocal = !!id;
    chat.lifetimeS = lifetimeS;
    chat.lifetimeAtMs = atMs ?? Math.max(lifetimeAtMs, 1);
    return lifetimeS !== before;
}

/**
 * The lifetime for a message that still waits. A change from elsewhere holds if the message was written after it. For
 * an earlier message it holds only if it shortens the lifetime: the author has relied on that one.
 *
 * @param {Chat | undefined} chat
 * @param {number} oldS
 * @param {number} writtenAtMs
 */
export function lifetimeWhileWaiting(chat, oldS, writtenAtMs) {
    if (!chat || chat.isLifetimeLocal) return oldS;
    const { lifetimeS, lifetimeAtMs } = chat;
    const isEarlier = lifetimeAtMs !== undefined && lifetimeAtMs <= writtenAtMs;
    return isEarlier || (lifetimeS || Infinity) < (oldS || Infinity) ? lifetimeS : oldS;
}

/**
 * The contents that tell the lifetimes of these conversations.
 *
 * @param {Chat[]} all
 * @returns {import("../encryption/content.js").Content[]}
 */
export function tellLifetimes(all) {
    const chats = all.map(({ name: chat, lifetimeS, lifetimeAtMs = 0 }) =>
        ({ chat, lifetimeS, changedAtMs: BigInt(lifetimeAtMs) }));
    return Array.from({ length: Math.ceil(chats.length / chatsMax) }, (_, i) =>
        ({ type: "lifetimes", chats: chats.slice(i * chatsMax, (i + 1) * chatsMax) }));
}
