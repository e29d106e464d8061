// Groups in which only admins write. The nodes keep the rule, and each device applies it.

import { isVote } from "./poll.js";

/** @typedef {{ admins: string[], sinceMs: number }} Writers */

const openTypes = [
    "deletion", "answer", "group keys", "resend", "resent", "second turn", "file request", "file answer",
];
// The blocks of pictures count whole, so that systems agree on emoji that only one of them knows.
const picture = /^(?![#*\d\p{RI}])[\p{Emoji}\u{1f300}-\u{1faff}](\ufe0f|\p{EMod})?$/u;
const keycapOrFlag = /^([#*\d]\ufe0f\u20e3|\p{RI}{2}|\u{1f3f4}[\u{e0030}-\u{e007f}]{1,7})$/u;

/** @param {string} text A single character is no limit: joiners can make one of any length. */
export const isOneEmoji = (text) =>
    keycapOrFlag.test(text) || text.split("\u200d").every((part, i) => i < 4 && picture.test(part));

/**
 * Whether a member may send it. Tests/Vectors/members.json has the cases.
 *
 * @param {import("../encryption/content.js").Content} content
 */
export const isOpenToMembers = ({ type, text }) =>
    (type === "reaction" ? isVote(text) || isOneEmoji(text) : openTypes.includes(type));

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
