import { fromBase64, toBase64 } from "../encryption/bytes.js";
import { contentBytesMax, openContent, readContent } from "../encryption/content.js";
import { apply, queueOf, showInstead } from "./receiving.js";
import { shareKey } from "./sender-keys.js";
import { write } from "./sending.js";
import { day, hour, isGroup, minute, second } from "./state.js";

// Messages that cannot be read: the reader asks for them, and the sender keeps copies to answer.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").Unread} Unread */

export const copyLifetimeMs = 14 * day;
const copiesMax = 2000;
const unreadMax = 5000;
/** Nobody can use up the whole limit. A sender key that comes late holds up at most this many. */
const unreadOfAuthorMax = 1000;
const triesMax = 5;
const idsMax = 200;
/** In Base64, a longer message would exceed the limit of a body. */
const resentBytesMax = contentBytesMax * 0.75 - 200;
/** The sender may be resending already. */
const firstTryAfterMs = 10 * second;

/** @param {State} state @param {import("./state.js").Incoming} incoming @param {string} message */
export function keepUnread(state, incoming, message) {
    const ofAuthor = state.unread.all.filter((other) => other.incoming.place.author === incoming.place.author);
    const hasRoom = state.unread.size < unreadMax && ofAuthor.length < unreadOfAuthorMax;
    showInstead(state, incoming, hasRoom ? "waiting" : "lost", message);
    if (!hasRoom) return;
    const id = state.takeId();
    state.unread.set(id, { id, incoming, message, tries: 0, nextTryMs: state.nowMs + firstTryAfterMs });
}

/** @param {Unread} unread */
const writerOf = ({ incoming }) => `${queueOf(incoming)} ${incoming.device}`;

/**
 * Asks the authors of unread messages to send them again, each device at most once an hour.
 *
 * @param {State} state
 */
export function repair(state) {
    const { nowMs, unread } = state;
    if (nowMs < (state.link.drainedAtMs ?? Infinity) + firstTryAfterMs) return;
    const asked = new Set(unread.all.filter(({ tries, nextTryMs }) => tries > 0 && nowMs < nextTryMs).map(writerOf));
    for (const first of unread.all) {
        if (nowMs < first.nextTryMs || asked.has(writerOf(first))) continue;
        asked.add(writerOf(first));
        const ids = [];
        for (const waiting of unread.all.filter((other) => writerOf(other) === writerOf(first)).slice(0, idsMax)) {
            if (waiting.tries >= triesMax) giveUp(state, waiting);
            else {
                unread.change(waiting.id, { tries: waiting.tries + 1, nextTryMs: nowMs + hour });
                ids.push(fromBase64(waiting.message));
            }
        }
        const { place: { author }, device } = first.incoming;
        // If the device was removed, another one of the account may have the messages.
        const isRemoved = state.contacts.get(author)?.chain.removed.has(device);
        const only = isRemoved ? state.readers(author) : [{ user: author, device }];
        if (ids.length > 0) write(state, queueOf(first.incoming), { type: "resend", ids }, { only, renew: true });
    }
}

/** @param {State} state @param {Unread} unread */
function giveUp(state, { id, incoming, message }) {
    state.unread.delete(id);
    showInstead(state, incoming, "lost", message);
}

/** @param {State} state @param {string} author @param {import("../encryption/content.js").Content} resent */
export async function takeResent(state, author, { id, to, content: json }) {
    const message = toBase64(id);
    const waiting = state.unread.all.find((one) => one.message === message && one.incoming.place.author === author);
    if (!waiting) return undefined;
    // The server names the recipient of an unread message. It must not move one to another conversation.
    const mustName = author === state.user && !isGroup(waiting.incoming.to);
    if (!json || ((to || mustName) && to !== waiting.incoming.to)) return giveUp(state, waiting);
    let content;
    try {
        content = openContent(json, waiting.incoming.lifetimeS);
    } catch (error) {
        return state.count(error);
    }
    if (content.type === "resent") return giveUp(state, waiting);
    state.unread.delete(waiting.id);
    return apply(state, waiting.incoming, content, message);
}

/**
 * Sends messages again to a device that could not read them, if it was meant to.
 *
 * @param {State} state
 * @param {{ user: string, device: bigint }} reader
 * @param {string} to The reader's account, or the group in which it has asked.
 * @param {Uint8Array[]} ids
 */
export function resend(state, reader, to, ids) {
    // A stranger was sent nothing, and must not learn when this device is connected.
    if (!isGroup(to) && to !== state.user && !state.people.get(to)?.isAccepted) return;
    if (state.drafts.all.filter((draft) => draft.to === to && draft.only).length > idsMax) return;
    const asker = `resend ${to} ${reader.device}`;
    const asked = (state.mayRepeat(asker, 10 * minute) ? 0 : state.link.resent.get(asker) ?? 0) + (ids.length || 1);
    state.link.resent.set(asker, asked);
    if (asked > idsMax) return;
    const unsent = state.drafts.all.flatMap((one) => (one.posted && !one.only ? { ...one, ...one.posted } : []));
    const copies = [...state.copies.all, ...unsent];
    for (const message of new Set(ids.map(toBase64))) {
        const copy = copies.find((one) => one.message === message && one.readers.includes(reader.user));
        const fits = copy && copy.json.length <= resentBytesMax;
        const answer = fits ? { to: copy.to, content: copy.json } : { gone: true };
        write(state, to, { type: "resent", id: fromBase64(message), ...answer }, { only: [reader] });
    }
    shareKey(state, to, [reader]);
}

/** @param {State} state @param {Omit<import("./state.js").Copy, "atMs">} copy */
export function keepCopy(state, copy) {
    state.copies.set(copy.id, { ...copy, atMs: state.nowMs });
    if (state.copies.size > copiesMax) state.copies.delete(state.copies.all[0].id);
}

/**
 * A message can pass the check for `STALE_KEYS` and still be ordered behind an event. So new members may ask for the
 * messages of the last seconds.
 *
 * @param {State} state
 * @param {string} group
 * @param {string[]} added
 */
export const addReaders = (state, group, added) => changeReaders(state, ({ to, readers, atMs }) =>
    (to === group && Math.abs(state.nowMs - atMs) < 10 * second ? [...readers, ...added] : readers));

/** @param {State} state @param {(sent: { to: string, readers: string[], atMs: number }) => string[]} change */
export function changeReaders({ drafts, copies, nowMs }, change) {
    for (const { id, to, posted } of drafts.all) {
        if (posted) drafts.change(id, { posted: { ...posted, readers: change({ ...posted, to, atMs: nowMs }) } });
    }
    for (const copy of copies.all) {
        const readers = change(copy);
        if (readers.length !== copy.readers.length) copies.change(copy.id, { readers });
    }
}

/** @param {State} state */
export function forgetOldCopies(state) {
    for (const { id, atMs } of state.copies.all) if (state.nowMs >= atMs + copyLifetimeMs) state.copies.delete(id);
}

/**
 * Messages have left the history. Their texts and those of their edits must not stay here, or come back.
 *
 * @param {State} state
 * @param {string[]} messages Each as its author, a space and its id: anybody can copy an id. A message of this
 *     device also has the id of its draft.
 */
export function forget(state, messages) {
    const gone = new Set(messages);
    const isGone = (/** @type {unknown} */ message, author = state.user) => gone.has(`${author} ${message}`);
    for (const { id, message, incoming } of state.unread.all) {
        if (isGone(message, incoming.place.author)) state.unread.delete(id);
    }
    for (const { id, posted } of state.drafts.all.filter(({ id }) => isGone(id))) {
        if (posted) state.drafts.change(id, { isForgotten: true });
        else state.drafts.delete(id);
    }
    for (const { id, message, json } of state.copies.all) {
        const { type, about } = readContent(json);
        if (isGone(id) || isGone(message) || (type === "edit" && isGone(toBase64(about)))) state.copies.delete(id);
    }
}
