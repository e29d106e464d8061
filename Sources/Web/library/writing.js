import { mayChange } from "../encryption/content.js";
import { uploadFile } from "../files/upload.js";
import { isBarred } from "../history/writers.js";
import { isTaken } from "./app-database.js";
import { checkedName, Failure, requireTexts } from "./failure.js";

// Turns an app's calls into the drafts of the page's client. A wrong call is refused here, before it is stored.

/** @typedef {import("./session.js").Session} Session */
/** @typedef {import("../history/body.js").Draft} Draft */

const keyLengthMax = 256;

/** @param {Session} session @param {number} id @returns {Promise<import("../history/entry.js").Entry>} */
export async function writtenEntry({ database }, id) {
    const entry = Number.isFinite(id) ? await database.entryAt(id) : undefined;
    if (entry?.type !== "text") throw new Failure("unknownMessage", `no text and no file has the id ${id}`);
    return entry;
}

/**
 * Stores a message, unless its key is known.
 *
 * @param {Session} session
 * @param {string | Blob} content
 * @param {import("./types").SendOptions & { name?: string }} options
 * @returns {Promise<string>} Its mark.
 */
export async function write(session, content, { to, replyingTo, key, name }) {
    const { api, client, database } = session;
    checkedName(to);
    requireTexts({ ...(content instanceof Blob ? { name } : { text: content }), ...(key !== undefined && { key }) });
    if (key && key.length > keyLengthMax) throw new Failure("invalid", `a key has at most ${keyLengthMax} characters`);
    const mark = key ? `key ${key}` : crypto.randomUUID();
    if (key && isTaken(await database.marked(mark))) return mark;
    const answered = replyingTo === undefined ? undefined : await database.entryAt(Number(replyingTo) || 0);
    if (answered && answered.chat !== to) throw new Failure("invalid", "a reply must stay in its conversation");
    const chat = await database.chat(to);
    // The rule may have ended while this device was away. Without a node, the known one counts.
    if (isBarred(chat?.writers, database.user)) await session.learnWriters(to).catch(() => {});
    const writtenAtMs = content instanceof Blob ? Date.now() : undefined;
    const lifetimeS = content instanceof Blob ? await client.uploadLifetimeS(to) : chat?.lifetimeS;
    /** @type {Draft["body"]} */
    const body = typeof content === "string" ? { text: content }
        : { text: "", file: { ...await uploadFile(api, content, { lifetimeS }), name, mediaType: content.type } };
    // A message may be deleted while a bot answers it. The answer then goes without the reference.
    const draft = { to, body, mark, lifetimeS, about: answered?.message, writtenAtMs };
    await client.send(draft).catch((error) => {
        if (error.code !== "NOT_AN_ADMIN") throw error;
        // Others set this rule, so it is no error of the call: a bot would end with it at each start.
        return client.share(database.addRefused(draft, error.code, client.now()));
    });
    return mark;
}

/**
 * @param {Session} session
 * @param {number} id
 * @param {"edit" | "deletion" | "reaction"} type
 * @param {string} text
 * @returns {Promise<void>}
 */
export async function change(session, id, type, text) {
    const { chat, author, atMs, message, file } = await writtenEntry(session, id);
    const { client, account: { user } } = session;
    if (typeof text !== "string" || (type === "edit" && (!text || file))) {
        throw new Failure("invalid", "an edit replaces a text with a text, and a reaction is a text");
    }
    if (type !== "reaction" && author !== user) throw new Failure("notYours", `${author} has written this message`);
    const [now, then] = [client.now(), atMs].map((sentAtMs) => ({ from: user, sentAtMs }));
    if (type !== "reaction" && !mayChange(type, now, then)) {
        throw new Failure("tooLate", "this message is too old for that");
    }
    if (!message) throw new Failure("invalid", "this message was never sent");
    await client.send({ to: chat, kind: type.toUpperCase(), about: message, body: { text } });
}
