import { result } from "./transaction.js";

// The latest edits, deletions and requests for files of this device. They have no line that could show their loss.

/** @typedef {{ id: number, chat: string, file?: Uint8Array, origin?: any[], numberInGroup?: number }} Send */

const key = ["unmarked"];
const countMax = 200;

/**
 * @param {IDBObjectStore} payloads
 * @param {import("./changes.js").Update} update
 * @returns {Promise<Send[]>} Those that are lost, apart from refused changes: these are undone.
 */
export async function followUnmarked(payloads, update) {
    /** @param {(send: Send) => boolean} isIt @param {(found: Send[]) => Send[]} [replace] */
    const take = async (isIt, replace = () => []) => {
        /** @type {Send[]} */
        const all = (await result(payloads.get(key))) ?? [];
        const found = all.filter(isIt);
        const added = replace(found);
        if (found[0] || added[0]) payloads.put([...all.filter((send) => !isIt(send)), ...added].slice(-countMax), key);
        return found;
    };
    if (update.type === "message") {
        const { id, chat, content } = update.message;
        if (id === undefined || !["edit", "deletion", "file request"].includes(content.type)) return [];
        await take((send) => send.id === id, () => [{ id, chat, file: content.id }]);
    } else if (update.type === "progress" && "origin" in update.fields) {
        const place = { origin: update.fields.origin, numberInGroup: undefined };
        await take(({ id }) => id === update.id, (found) => found.map((send) => ({ ...send, ...place })));
    } else if (update.type === "returned") {
        const { origin, received } = update.place;
        await take((send) => `${send.origin}` === `${origin}`,
            (found) => found.map((send) => ({ ...send, numberInGroup: received?.[2] })));
    } else if (update.type === "refused") {
        return (await take(({ id }) => id === update.id)).filter(({ file }) => file);
    } else if (update.type === "receipt" && update.receipt.expired?.length) {
        return take((send) => isLost(send, update.receipt));
    }
    return [];
}

/**
 * The receipt for a destroyed message of a group names the group as its device, and has the group's number.
 *
 * @param {Send} send
 * @param {any} receipt
 */
function isLost({ chat, origin = [], numberInGroup }, { reader, device, stream, expired }) {
    const group = chat.startsWith("~") && `${BigInt(`0x${chat.slice(1)}`)}`;
    const n = origin[0] === device && origin[1] === stream ? origin[2] : device === group ? numberInGroup : undefined;
    return (!!group || reader === chat) && expired.some((/** @type {any} */ { from, upTo }) => from <= n && n <= upTo);
}
