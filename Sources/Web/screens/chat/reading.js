import { streamOf } from "../../history/store.js";

/**
 * Whether a conversation on the screen needs a `read`. For a person who hides presence, only a message with a line of
 * its own causes one. Otherwise a sender could watch that person with messages that nobody sees.
 *
 * @param {{ stored?: Record<string, number>, seen?: Record<string, number>, unread?: number }} chat
 * @param {Pick<import("../../history/entry.js").Entry, "author" | "type" | "received" | "againAtMs">[]} entries
 * @param {string} user
 * @param {string} [audience] Who may see the person's presence. Until that is known, it counts as hidden.
 */
export function isReadDue({ stored = {}, seen = {}, unread = 0 }, entries, user, audience) {
    if (unread > 0) return true;
    const isNew = (/** @type {string} */ stream, /** @type {number} */ n) =>
        n > (seen[stream] ?? 0) && n <= (stored[stream] ?? 0);
    if (audience === "everyone") return Object.entries(stored).some(([stream, n]) => isNew(stream, n));
    // Own messages in a group and repaired ones need a `read` without being unread. Nobody sees a second copy.
    return entries.some(({ author, type, received, againAtMs }) =>
        received && type !== "waiting" && (author === user || !againAtMs) && isNew(streamOf(received), received[2]));
}
