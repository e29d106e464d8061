import { write } from "../device/drafts.js";
import { fromBase64 } from "../encryption/bytes.js";
import { goneIds } from "../history/gone-ids.js";

// Messages of a lost time that only another device of this account has got. Their author's device may be gone, and
// then sends nothing again.

/** @typedef {import("../device/state.js").State} State */
/** @typedef {import("../history/database.js").Database} Database */

const listMax = 200;

/**
 * Names the changes to the other devices, and the latest lasting message of each sending device in each chat.
 *
 * @param {State} state
 * @param {Pick<Database, "everyEntry">} database
 * @param {number} fromMs
 * @param {number} toMs
 */
export async function tellReceived(state, database, fromMs, toMs) {
    if (!state.isListed || state.readers(state.user).length === 0) return;
    /** @type {Map<string, { id: string, atMs: number }>} */
    const latest = new Map();
    const recent = state.self.receivedChanges?.filter(({ atMs }) => fromMs <= atMs && atMs <= toMs) ?? [];
    // The copy of an edit ends with its message.
    const changes = recent.filter(({ edited }) => !edited);
    for await (const { type, chat, author, origin, message, atMs, lifetimeS } of database.everyEntry()) {
        if (type !== "text" || !message || lifetimeS || author === state.user || atMs > toMs) continue;
        changes.push(...recent.filter(({ edited }) => edited === message));
        const key = `${chat} ${author} ${origin?.[0]}`;
        if (atMs >= (latest.get(key)?.atMs ?? fromMs)) latest.set(key, { id: message, atMs });
    }
    const ids = [...changes, ...[...latest.values()].sort((a, b) => b.atMs - a.atMs)].slice(0, listMax)
        .map(({ id }) => fromBase64(id));
    if (ids.length > 0) write(state, state.user, { type: "received", ids });
}

/**
 * Gives the general notice if this device lacks one of them. The backlog, which may have the copies, must be open.
 *
 * @param {State} state
 * @param {Pick<Database, "entry" | "read">} database
 */
export async function compareReceived(state, database) {
    const { receivedElsewhere, receivedChanges = [], lostMs = [] } = state.self;
    // What this step has opened is not saved yet.
    if (!receivedElsewhere || state.held.size > 0 || state.updates.some(({ type }) => type === "message")) return;
    const known = new Set([...(await goneIds(database)).keys(), ...receivedChanges.map(({ id }) => id)]);
    const found = await Promise.all(receivedElsewhere.map((id) => known.has(id) || database.entry(id)));
    const notice = found.every(Boolean) ? {} : { isRestoreNew: true, lostSinceMs: lostMs[0] };
    state.changeSelf({ ...notice, receivedElsewhere: undefined });
}
