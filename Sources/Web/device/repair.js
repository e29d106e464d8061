import { slotsMax } from "../encryption/body.js";
import { fromBase64, toBase64 } from "../encryption/bytes.js";
import { contentBytesMax, openContent, readContent } from "../encryption/content.js";
import { states } from "../encryption/report.js";
import { incomplete, takeLeftOut } from "./copies.js";
import { write } from "./drafts.js";
import { isFresh, needKeys } from "./fetching.js";
import { report } from "./reports.js";
import { shareKey } from "./sender-keys.js";
import { groupOf, inParts, isGroup, minute, queueOf, second } from "./state.js";

// Messages that cannot be read: the reader keeps them, and the sender answers its question from copies.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").Unread} Unread */

const unreadMax = 5000;
/** Nobody can use up the whole limit. A sender key that comes late holds up at most this many. */
const unreadOfAuthorMax = 1000;
export const idsMax = 200;
/** After this many messages to members who were left out, further copies wait for the next step. */
const dueMax = 16;
/** In Base64, a longer message would exceed the limit of a body. */
const resentBytesMax = contentBytesMax * 0.75 - 200;
/** The sender may be resending already. */
export const firstTryAfterMs = 10 * second;

/** @param {State} state @param {import("./state.js").Incoming} incoming @param {string} message */
export function keepUnread(state, incoming, message) {
    const ofAuthor = state.unread.all.filter((other) => other.incoming.place.author === incoming.place.author);
    const hasRoom = state.unread.size < unreadMax && ofAuthor.length < unreadOfAuthorMax;
    showInstead(state, incoming, hasRoom ? "waiting" : "lost", message);
    if (!hasRoom) return;
    const id = state.takeId();
    const waitMs = incoming.isEarly && state.self.recovered ? 0 : firstTryAfterMs;
    state.unread.set(id, { id, incoming, message, tries: 0, nextTryMs: state.nowMs + waitMs });
}

/** @param {State} state When this device was linked, by the nodes' clock. */
export const linkedAtMs = ({ self: { unlistedAtMs = -Infinity, linkedByMs = Infinity, clockMs } }) =>
    Math.min(unlistedAtMs + clockMs, linkedByMs);

/**
 * Shows a line in the place of a message that the person would have seen. Its author is told of a loss.
 *
 * @param {State} state
 * @param {import("./state.js").Incoming} incoming
 * @param {"waiting" | "lost" | "unknown"} type
 * @param {string} [message]
 */
export function showInstead(state, incoming, type, message) {
    const { place, kind, isEarly } = incoming;
    const startMs = linkedAtMs(state);
    // A restored group hands out its unfinished messages again, with their first times and without a list.
    const mayBeEarlier = isGroup(place.chat) && place.atMs < startMs
        && state.self.restores?.some(({ restoredAtMs }) => restoredAtMs > startMs);
    // A later one may still wait for its repair, without a line.
    const others = mayBeEarlier ? state.unread.all.filter((one) => queueOf(one.incoming) === place.chat) : [];
    const isPassed = others.every((one) => one.message !== message) && others.some(({ incoming: { place: other } }) =>
        other.author === place.author && other.atMs > place.atMs && state.isSeen(other));
    const content = mayBeEarlier ? { type, mayBeEarlier, isPassed } : { type };
    if (kind !== "CONTROL" && !(isEarly && state.isSeen(place))) state.show(place, content, message);
    else if (type === "waiting" && !kind) state.updates.push({ type: "keepPlace", place, about: message });
    if (type === "lost" && message) report(state, incoming, states.lost, message);
}

/** @param {State} state @param {Unread} unread */
export function giveUp(state, { id, incoming, message }) {
    state.unread.delete(id);
    showInstead(state, incoming, "lost", message);
}

/**
 * Returns the unread message with its content, if this repairs one.
 *
 * @param {State} state
 * @param {string} author
 * @param {import("../encryption/content.js").Content} resent
 * @param {string} [way] Its recipient.
 */
export function takeResent(state, author, { id, to, content: json }, way) {
    const message = toBase64(id);
    const waiting = state.unread.all.find((one) => one.message === message && one.incoming.place.author === author);
    if (!waiting) return undefined;
    // Otherwise a removed member could still write into the group.
    const isOutside = isGroup(waiting.incoming.to) && way !== waiting.incoming.to;
    if (isOutside && !(waiting.asksDirectly && way === state.user)) return undefined;
    // The server names the recipient of an unread message. It must not move one to another conversation.
    const mustName = isOutside || (author === state.user && !isGroup(waiting.incoming.to));
    if (!json || ((to || mustName) && to !== waiting.incoming.to)) return void giveUp(state, waiting);
    // A name's new holder must not speak for the former one.
    if (waiting.incoming.place.atMs < (state.people.get(author)?.releasedAtMs ?? 0)) return void giveUp(state, waiting);
    let content;
    try {
        content = openContent(json, waiting.incoming.lifetimeS);
    } catch (error) {
        return void state.count(error);
    }
    if (content.type === "resent") return void giveUp(state, waiting);
    state.unread.delete(waiting.id);
    return { incoming: waiting.incoming, content, message };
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
    const { isAccepted, releasedAtMs = 0 } = state.people.get(reader.user) ?? {};
    const isStranger = !isGroup(to) && to !== state.user && !isAccepted;
    if (state.drafts.all.filter((draft) => draft.to === to && draft.only).length > idsMax) return;
    const asker = `resend ${to} ${reader.device}`;
    const asked = (state.mayRepeat(asker, 10 * minute) ? 0 : state.link.resent.get(asker) ?? 0) + (ids.length || 1);
    state.link.resent.set(asker, asked);
    if (asked > idsMax) return;
    const unsent = state.drafts.all
        .flatMap((one) => (one.posted && !one.only && one.turn !== "again" ? { ...one, ...one.posted } : []));
    /** @type {{ message: string, to: string, json: Uint8Array, readers: string[], storedAtMs?: number }[]} */
    const copies = [...state.copies.all, ...unsent];
    for (const message of new Set(ids.map(toBase64))) {
        // Somebody whom this device saw leave a group gets nothing more.
        const copy = copies.find((one) => one.message === message && one.readers.includes(reader.user)
            && (one.storedAtMs ?? Infinity) >= releasedAtMs
            && (!isGroup(one.to) || state.groups.get(one.to)?.members.members.includes(reader.user)));
        // An answer would accept a stranger, and show that this device is connected.
        if (copy || !isStranger) write(state, to, resentOf(message, copy), { only: [reader] });
    }
    shareKey(state, to, [reader]);
}

/** @param {string} message @param {{ to: string, json: Uint8Array }} [copy] */
function resentOf(message, copy) {
    const fits = copy && copy.json.length <= resentBytesMax;
    const answer = fits ? { to: copy.to, content: copy.json } : { gone: true };
    return { type: "resent", id: fromBase64(message), ...answer };
}

/**
 * Fetches the keys of members who were left out, and sends them what they lack.
 *
 * @param {State} state
 */
export function sendToLeftOut(state) {
    const { link, drafts, held, people } = state;
    // The deletions of the backlog reach the copies one step after it.
    if ((link.drainedAtMs ?? state.nowMs) === state.nowMs) return;
    const busy = new Set([...drafts.all.filter(({ only }) => only), ...held.all.map(({ incoming }) => incoming)]
        .map(({ to }) => to));
    const sizeMax = drafts.size + dueMax;
    const unknown = new Set();
    const isDue = (/** @type {string} */ user) => {
        if (state.isBlocked(user) || people.get(user)?.hasGoneBack) return false;
        if (!isFresh(state, user) || (link.failed.has(user) && !link.keyless.has(user))) unknown.add(user);
        return !unknown.has(user);
    };
    for (const copy of incomplete(state)) {
        const list = groupOf(state, copy.to)?.members;
        const [members, readers] = [new Set(list?.members), new Set(copy.readers)];
        takeLeftOut(state, copy.id, (user) => !members.has(user) || !readers.has(user));
        if (!list?.agreed || busy.has(copy.to) || drafts.size >= sizeMax) continue;
        for (const only of inParts(state.readers(...takeLeftOut(state, copy.id, isDue)), slotsMax)) {
            write(state, copy.to, resentOf(copy.message, copy), { only });
        }
    }
    needKeys(state, ...unknown);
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
