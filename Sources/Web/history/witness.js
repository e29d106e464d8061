import { fromBase64, toBase64 } from "../encryption/bytes.js";
import { collect, result } from "./transaction.js";

// A recovered device cannot know its latest backup. Its contacts know what the account has written since.

/** @typedef {import("./entry.js").Message} Message */

/** @param {string} id In `payloads`: the message was deleted. The value "here" says: on this device only. */
export const goneKey = (id) => `* ${id}`;
/** @param {string} name In `payloads`: this person was asked, and has not answered. */
export const witnessKey = (name) => `? ${name}`;

/**
 * The answer to a `latest request`. Somebody to whom this account has never written gets none.
 *
 * @param {IDBObjectStore} entries
 * @param {Message} request
 * @param {string} user
 */
export async function answerLatest(entries, { chat, author, content }, user) {
    const latest = async (/** @type {string} */ writer, beforeMs = Infinity) => {
        const cursor = entries.index("chat").openCursor(IDBKeyRange.bound([chat, 0], [chat, Infinity]), "prev");
        const [entry] = await collect(cursor, 1, (one) =>
            one.author === writer && one.type === "text" && !one.lifetimeS && one.atMs < beforeMs);
        return entry?.message;
    };
    const id = chat === author && await latest(user) && await latest(author, Number(content.beforeMs));
    return id ? { to: author, content: { type: "latest answer", id: fromBase64(id) } } : undefined;
}

/**
 * Whether a `latest answer` names a message that the backups lacked.
 *
 * @param {IDBObjectStore} entries
 * @param {IDBObjectStore} payloads
 * @param {Message} answer
 */
export async function showsGap(entries, payloads, { chat, author, content }) {
    if (chat !== author || !await result(payloads.get(witnessKey(author)))) return false;
    payloads.delete(witnessKey(author));
    const id = toBase64(content.id);
    return !await result(entries.index("message").count(id)) && !await result(payloads.get(goneKey(id)));
}
