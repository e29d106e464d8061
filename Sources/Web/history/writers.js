// Groups in which only admins write. The nodes keep the rule, and each device applies it.

/** @typedef {{ admins: string[], sinceMs: number }} Writers */

/** @param {Writers | undefined} writers @param {string} author */
export const isBarred = (writers, author, atMs = Infinity) =>
    !!writers && atMs > writers.sinceMs && !writers.admins.includes(author);

/**
 * The rule after an entry. The messages behind a change arrive before the nodes can be asked.
 *
 * @param {Writers} writers
 * @param {Pick<import("./entry.js").Entry, "author" | "atMs" | "note" | "event">} entry
 * @returns {Writers | undefined}
 */
export function writersAfter(writers, { author, atMs, note, event }) {
    const { admins, sinceMs } = writers;
    if (note === "allWrite" && admins.includes(author) && atMs > sinceMs) return undefined;
    const { event: kind, by } = event ?? {};
    const members = /** @type {string[]} */ (event?.members ?? []);
    const added = ["promoted", "handedOver"].includes(kind) ? members : [];
    const gone = ["demoted", "removed"].includes(kind) ? members : ["left", "handedOver"].includes(kind) ? [by] : [];
    return { admins: [...new Set([...admins.filter((user) => !gone.includes(user)), ...added])], sinceMs };
}
