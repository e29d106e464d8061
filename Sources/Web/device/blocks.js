import { noteOf } from "../encryption/body.js";
import { write } from "./drafts.js";
import { fetchKeys } from "./fetching.js";
import { isUnasked } from "./going-back.js";
import { linkedAtMs } from "./repair.js";
import { minute } from "./state.js";

// When the account has blocked whom. Senders do not know that, so after a restore they repeat what the nodes dropped.
// For each time, the latest entry up to then decides. So devices can join their lists in any order.

/** @typedef {import("./state.js").Block} Block */
/** @typedef {import("./state.js").State} State */

/** @param {Block} a @param {Block} b */
export const byStart = (a, b) => Number(a.startMs) - Number(b.startMs);

/** @param {Block | undefined} last @param {number} atMs The clock of the device that made `last` may be ahead. */
export const startAfter = (last, atMs) => Math.max(Math.floor(atMs), Number(last?.startMs ?? 0) + 1);

/** @param {State} state @param {string} user */
const lastBlock = (state, user, atMs = Infinity) =>
    state.self.blocks?.filter((block) => block.user === user && block.startMs <= atMs).at(-1);

/** @param {State} state @param {string} user */
function blocksAt(state, user, atMs = Infinity) {
    const last = lastBlock(state, user, atMs);
    return !!last && (!last.endMs || atMs < last.endMs);
}

/** @param {State} state @param {string} user @param {number} sinceMs */
const hasBlocked = (state, user, sinceMs) =>
    !!state.self.blocks?.some(({ startMs }) => blocksAt(state, user, Math.max(sinceMs, Number(startMs))));

/** @param {State} state @param {string} user Whether a restore may have lost the reports of another identity. */
const mayHaveReportedInVain = (state, user) => state.link.restoredAtMs > 0 && user !== state.user
    && (state.people.get(user)?.hasGoneBack || (state.contacts.get(user) && isUnasked(state, user)));

/** @param {State} state @param {any} receipt Without a reader's reports, only its keys can show a loss. */
export function checkReceipt(state, receipt) {
    const { reader } = receipt;
    // A block since a restore may have dropped the report that the reader has refused a copy.
    for (const [fromMs, endMs] of state.self.doubtedMs ?? []) {
        const lostMs = [fromMs - minute, endMs];
        if (hasBlocked(state, reader, endMs)) state.updates.push({ type: "restored", chat: reader, lostMs });
    }
    if (!blocksAt(state, reader) && !mayHaveReportedInVain(state, reader)) return receipt;
    const isCovered = (/** @type {any} */ { device, stream, deliveredUpTo = 0, readUpTo = 0 }) =>
        device === receipt.device && stream === receipt.stream
        && deliveredUpTo <= (receipt.deliveredUpTo ?? 0) && readUpTo <= (receipt.readUpTo ?? 0);
    const earlier = state.link.receipts.get(reader)?.filter((one) => !isCovered(one)) ?? [];
    state.link.receipts.set(reader, [...earlier, receipt]);
    fetchKeys(state, reader);
    return { ...receipt, deliveredUpTo: 0, readUpTo: 0 };
}

/** @param {State} state @param {string} chat A person who has lost their devices. */
export function noteLostDevices(state, chat) {
    const upToMs = blocksAt(state, chat) ? Infinity : mayHaveReportedInVain(state, chat) && state.link.restoredAtMs;
    if (upToMs) state.updates.push({ type: "beyondRepair", chat, upToMs });
}

/** @param {State} state @param {Block[]} more It keeps as many as fit into one message. */
export function addBlocks(state, more) {
    const all = new Map([...state.self.blocks ?? [], ...more].map((one) => [`${one.user} ${one.startMs}`, one]));
    state.changeSelf({ blocks: [...all.values()].sort(byStart).slice(-200) });
}

/**
 * Takes the blocks of other devices and programs. A new one has dropped what waited for this device.
 *
 * @param {State} state
 * @param {Block[]} more
 */
export function learnBlocks(state, more) {
    for (const { user, startMs, endMs } of more) {
        // Devices may date the same block differently.
        const isKnown = [{ startMs }, ...state.self.blocks ?? []]
            .some((other) => other.startMs >= startMs && blocksAt(state, user, Number(other.startMs)));
        if (endMs !== startMs && startMs > linkedAtMs(state) && !isKnown) {
            state.updates.push({ type: "blocked", chat: user });
        }
    }
    addBlocks(state, more);
    showGaps(state);
}

/**
 * Remembers a copy that it has refused: this device may have missed the end of that block.
 *
 * @param {State} state
 * @param {import("./state.js").Incoming} incoming
 */
export function noteRefusal(state, { place: { author: user }, body }) {
    const copy = { user, firstSentAtMs: noteOf(body) };
    const others = state.self.refusedCopies?.filter((one) => JSON.stringify(one) !== JSON.stringify(copy)) ?? [];
    state.changeSelf({ refusedCopies: [...others, copy].slice(-200) });
}

/** @param {State} state It shows a line for the refused copies that no block has dropped after all. */
function showGaps(state) {
    const { refusedCopies = [], blocks = [] } = state.self;
    // A full list has forgotten its oldest blocks.
    const startMs = blocks.length < 200 ? 0 : blocks[0].startMs;
    const missed = refusedCopies
        .filter(({ user, firstSentAtMs }) => firstSentAtMs >= startMs && !blocksAt(state, user, firstSentAtMs));
    if (missed.length === 0) return;
    state.changeSelf({ refusedCopies: refusedCopies.filter((copy) => !missed.includes(copy)) });
    for (const chat of new Set(missed.map(({ user }) => user))) {
        state.tell(chat, "", { event: "lost", count: missed.filter(({ user }) => user === chat).length });
    }
}

/** @param {State} state */
export function listBlocks(state) {
    const blocks = state.self.blocks?.map(({ user, startMs, endMs }) =>
        ({ user, startMs: BigInt(startMs), endMs: endMs && BigInt(endMs) }));
    return blocks?.length ? [{ type: "blocks", blocks }] : [];
}

/** @param {State} state Its other devices get the list. */
export function tellBlocks(state) {
    for (const content of listBlocks(state)) write(state, state.user, content);
}

/** @param {State} state @param {string} user @param {boolean} isBlocked @param {number} atMs */
export function noteBlock(state, user, isBlocked, atMs) {
    const startMs = startAfter(lastBlock(state, user), atMs);
    addBlocks(state, [{ user, startMs, endMs: isBlocked ? undefined : startMs }]);
}

/**
 * Adds what the nodes' list shows and no device has told. That never pushes a known entry out.
 *
 * @param {State} state
 * @param {string[]} blocked
 * @param {number} startMs When it asked. A change that crosses the request is later, and so wins.
 */
export function followBlocks(state, blocked, startMs) {
    const { blocks = [] } = state.self;
    const news = [...new Set([...blocked, ...blocks.map(({ user }) => user)])]
        .filter((user) => (lastBlock(state, user)?.startMs ?? 0) < startMs)
        .filter((user) => blocked.includes(user) !== blocksAt(state, user, startMs)).slice(0, 200 - blocks.length)
        .map((user) => ({ user, startMs, endMs: blocked.includes(user) ? undefined : startMs }));
    // The first list shows no line: its blocks may be years old.
    if (!state.self.blocks) addBlocks(state, news);
    else if (news.length > 0) learnBlocks(state, news);
}

/**
 * A message shows the end of a block of which no device has told, unless it was on its way at the start.
 *
 * @param {State} state
 * @param {import("./state.js").Place} place
 */
export function noteArrival(state, { author, atMs }) {
    const last = lastBlock(state, author);
    if (last && !last.endMs && atMs - minute > last.startMs) noteBlock(state, author, false, atMs);
}

/**
 * Whether a message comes again after a restore, and the nodes had dropped it for a block.
 *
 * @param {State} state
 * @param {import("./state.js").Incoming} incoming
 */
export const wasBlocked = (state, { place, body }) => blocksAt(state, place.author, noteOf(body));
