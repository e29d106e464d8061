import { walk } from "./transaction.js";

// What the signals of a call do to its line. Sources/Docs/Apps/Calls.md specifies them.

/** @typedef {import("./entry.js").Entry} Entry */
/** @typedef {{ id: string, video?: boolean, state?: string, durationS?: number }} CallLine */

export const ringMs = 60_000;
/** How many messages may follow the line while its call lasts. */
const laterMax = 500;

/** @param {Entry} entry Only two people can have a call. */
export const isCall = ({ call, chat }) => call !== undefined && !chat.startsWith("~");

/** @param {Entry} entry @param {number} nowMs */
export const isRinging = (entry, nowMs) =>
    isCall(entry) && !entry.call?.state && !entry.refused && Math.abs(nowMs - entry.atMs) < ringMs;

/**
 * The caller has the last word, so all devices agree in whatever order the two sides' signals reach them.
 *
 * @param {CallLine} line
 * @param {Record<string, any>} signal
 * @param {boolean} isFromCaller
 * @returns {CallLine}
 */
export function afterSignal(line, { step, reason = "ended", durationS = 0 }, isFromCaller) {
    if (step !== "end") return line.state ? line : { ...line, state: "answered" };
    const isOpen = !line.state || (line.state === "answered" && !["declined", "busy"].includes(reason));
    return isFromCaller || isOpen ? { ...line, state: reason, durationS } : line;
}

/**
 * The entry of a call after a signal; undefined if it is gone, or stays as it is.
 *
 * @param {IDBObjectStore} entries
 * @param {import("./entry.js").Message} signal
 * @returns {Promise<Entry | undefined>}
 */
export async function signalled(entries, { chat, author, content }) {
    if (!["offer", "answer", "end"].includes(content.step)) return undefined;
    const request = entries.index("chat").openCursor(IDBKeyRange.bound([chat, 0], [chat, Infinity]), "prev");
    let [entry, later] = [/** @type {Entry | undefined} */ (undefined), 0];
    await walk(request, (next) => {
        if (next.call?.id === content.id) entry = next;
        return !entry && ++later < laterMax;
    });
    return entry?.call && { ...entry, call: afterSignal(entry.call, content, author === entry.author) };
}
