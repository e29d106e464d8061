import { Refusal } from "../account/api.js";
import { safeName } from "../files/file-name.js";

// Times, lengths and reasons in the words of the page.

const day = 24 * 3600 * 1000;
const relative = new Intl.RelativeTimeFormat(undefined, { numeric: "auto" });
/** @param {number} ms From the server. Dates throw on what is not a number or too far away. */
const inRange = (ms) => (Math.abs(ms) < 1e14 ? ms : 0);
/** @param {Intl.DateTimeFormatOptions} options */
const format = (options) => {
    const formatter = new Intl.DateTimeFormat(undefined, options);
    return (/** @type {number} */ ms) => formatter.format(inRange(ms));
};
export const clock = format({ timeStyle: "short" });
const weekday = format({ weekday: "long" });
const date = format({ day: "numeric", month: "short" });
export const fullDate = format({ day: "numeric", month: "long", year: "numeric" });

/** @param {number} ms */
export const dayOf = (ms) => new Date(inRange(ms)).setHours(0, 0, 0, 0);

/** @param {number} ms @param {number} nowMs */
const daysAgo = (ms, nowMs) => Math.round((dayOf(nowMs) - dayOf(ms)) / day);

/** @param {string} text */
const capital = (text) => text.charAt(0).toLocaleUpperCase() + text.slice(1);

/**
 * The heading of a day in a conversation.
 *
 * @param {number} ms
 * @param {number} nowMs
 */
export function dayName(ms, nowMs) {
    const days = daysAgo(ms, nowMs);
    if (days === 0 || days === 1) return capital(relative.format(-days, "day"));
    return days > 1 && days < 7 ? weekday(ms) : fullDate(ms);
}

/**
 * A time in a list: today's hour, or the day.
 *
 * @param {number} ms
 * @param {number} nowMs
 */
export function listTime(ms, nowMs) {
    const days = daysAgo(ms, nowMs);
    if (days === 0) return clock(ms);
    if (days === 1) return capital(relative.format(-1, "day"));
    return days > 1 && days < 7 ? weekday(ms) : date(ms);
}

/** @param {number} ms @param {number} nowMs */
export function lastSeen(ms, nowMs) {
    const days = daysAgo(ms, nowMs);
    if (days <= 0) return `last seen at ${clock(ms)}`;
    return days === 1 ? `last seen yesterday at ${clock(ms)}` : `last seen on ${date(ms)}`;
}

/** @param {number} count @param {string} one @param {string} many */
export const plural = (count, one, many) => `${new Intl.NumberFormat().format(count)} ${count === 1 ? one : many}`;

/** @param {number} count */
export const newMessages = (count) => plural(count, "new message", "new messages");

/** @param {import("../history/body.js").NamedFile} file */
export const fileName = ({ name, mediaType = "", durationMs }) =>
    durationMs ? "Voice message" : mediaType.startsWith("image/") ? "Photo" : safeName(name || "File");

/** @param {string} text A sentence may end behind an address. */
export const linksIn = (text) => [...text.matchAll(/\bhttps?:\/\/[^\s<>"]*[^\s<>".,;:!?)'\]]/g)];

/** @param {string[]} names */
export const list = (names) => new Intl.ListFormat("en-GB", { type: "conjunction" }).format(names);

/** The lifetimes that a person can choose, in seconds. */
export const lifetimes = [0, 3600, 24 * 3600, 7 * 24 * 3600, 28 * 24 * 3600];

/** @param {number} seconds */
export function span(seconds) {
    /** @type {[number, string][]} */
    const units = [[7 * 24 * 3600, "week"], [24 * 3600, "day"], [3600, "hour"], [60, "minute"], [1, "second"]];
    const [length, unit] = units.find(([length]) => seconds % length === 0 && seconds >= length) ?? [1, "second"];
    return plural(seconds / length, unit, `${unit}s`);
}

/** @param {number} bytes */
export function size(bytes) {
    if (bytes < 1000) return `${bytes} B`;
    const [divisor, unit] = bytes < 1_000_000 ? [1000, "KB"] : [1_000_000, "MB"];
    return `${new Intl.NumberFormat(undefined, { maximumSignificantDigits: 3 }).format(bytes / divisor)} ${unit}`;
}

/**
 * What happened, and what to do next.
 *
 * @type {Record<string, string>}
 */
const reasons = {
    OFFLINE: "The server cannot be reached. Look at your connection, then try again.",
    UNAVAILABLE: "The server cannot do this at the moment. Try again in a minute.",
    OVERLOADED: "The server is busy. Try again in a minute.",
    RATE_LIMITED: "That was too often. Wait a minute, then try again.",
    NAME_TAKEN: "Somebody has this name. Try another.",
    BAD_USER_NAME: "A user name has up to 64 small letters from a to z, digits, and . _ -",
    PASSWORD_TOO_SHORT: "The password is too short: 8 characters or more.",
    PASSWORD_TOO_LONG: "The password is too long.",
    WRONG_CREDENTIALS: "The name or the password is not right.",
    ACCOUNT_DISABLED: "The operators of this server have closed the account. Ask them.",
    INVITATION_NEEDED: "You need an invitation for an account here. Ask for a link.",
    SIGN_UP_CLOSED: "This server takes no new accounts. Ask the people who run it.",
    SERVER_FULL: "This server has no room for new accounts. Tell the people who run it.",
    BAD_INVITATION: "The invitation is used up, too old or withdrawn. Ask for a new one.",
    BAD_RESET_LINK: "The link was used, or is too old. Ask the people who run this server for a new one.",
    SIGN_ON_FAILED: "That login was not accepted, or is too old. Try it again.",
    UNKNOWN_USER: "Nobody here has this name.",
    UNKNOWN_GROUP: "You are not in this group.",
    NOT_A_MEMBER: "You are no longer in this group.",
    NOT_AN_ADMIN: "Only admins of the group can do this.",
    LAST_ADMIN: "You are the last admin. Make somebody else admin first.",
    BAD_LINK: "This link has ended. Ask for a new one.",
    GROUP_FULL: "The group is full.",
    BODY_TOO_LARGE: "This is too long for one message. Send it in parts, or as a file.",
    LOGGED_OUT: "This browser was logged out.",
    TOO_LATE: "It is too late to change this message.",
    MAILBOX_FULL: "The mailbox is full. The message goes out when there is room.",
    DISK_FULL: "The server has no room. The message goes out when there is some.",
    BAD_CODE: "A code has 20 characters: letters, and the digits 2 to 7.",
    WRONG_CODE: "This is not the code of the new device. Compare it letter by letter.",
    NO_LINK: "No device is waiting. Log in on the new one first.",
    MEMBERS_UNCONFIRMED: "No member has confirmed who is in this group. Answer the question in the chat first.",
    NO_KEYS: "This person has not opened Roost yet.",
    FILE_ASKED: "The server no longer has this file. Roost has asked the sender for it.",
    MEDIA_GONE: "The server no longer has this file.",
    MEDIA_TOO_LARGE: "This file is too large.",
    MEDIA_QUOTA: "You have sent very much today. Try again tomorrow.",
    MEDIA_FULL: "The server has no room for files. Try again later.",
};

/** @param {unknown} error */
export function explain(error) {
    if (error instanceof Refusal) return reasons[error.code] ?? `That did not work: ${error.message}.`;
    console.error(error);
    return "That did not work. Load the page again, then try once more.";
}

/**
 * Why the server has refused a message.
 *
 * @param {string} code
 */
export const reasonOf = (code) => reasons[code] ?? "The server has refused it.";
