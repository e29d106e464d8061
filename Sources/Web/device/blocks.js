import { noteOf } from "../encryption/body.js";
import { write } from "./drafts.js";
import { fetchKeys } from "./fetching.js";
import { minute } from "./state.js";

// When the account has blocked whom. Senders do not know that, so after a restore they repeat what the nodes dropped.
// For each time, the latest entry up to then decides. So devices can join their lists in any order.

/** @typedef {import("./state.js").State} State */

/** @param {State} state @param {string} user */
const lastBlock = (state, user, atMs = Infinity) =>
    state.self.blocks?.filter((block) => block.user === user && block.startMs <= atMs).at(-1);

/** @param {State} state @param {string} user */
function blocksAt(state, user, atMs = Infinity) {
    const last = lastBlock(state, user, atMs);
    return !!last && (!last.endMs || atMs < last.endMs);
}

/** @param {State} state @param {any} receipt A blocked reader's ticks wait for its keys, which may show a loss. */
export function checkReceipt(state, receipt) {
    const { reader } = receipt;
    if (!blocksAt(state, reader)) return receipt;
    state.link.receipts.set(reader, [...state.link.receipts.get(reader) ?? [], receipt].slice(-200));
    fetchKeys(state, reader);
    return { ...receipt, deliveredUpTo: 0, readUpTo: 0 };
}

/** @param {State} state @param {string} chat A person who has lost their devices. A block drops their reports. */
export function noteLostDevices(state, chat) {
    if (blocksAt(state, chat)) state.updates.push({ type: "beyondRepair", chat });
}

/** @param {State} state @param {import("./state.js").Block[]} more It keeps as many as fit into one message. */
export function addBlocks(state, more) {
    const all = new Map([...state.self.blocks ?? [], ...more].map((one) => [`${one.user} ${one.startMs}`, one]));
    state.changeSelf({ blocks: [...all.values()].sort((a, b) => Number(a.startMs) - Number(b.startMs)).slice(-200) });
}

/** @param {State} state */
export function listBlocks(state) {
    const blocks = state.self.blocks?.map(({ user, startMs, endMs }) =>
        ({ user, startMs: BigInt(startMs), endMs: endMs && BigInt(endMs) }));
    return blocks ? [{ type: "blocks", blocks }] : [];
}

/** @param {State} state Its other devices get the list. */
export function tellBlocks(state) {
    for (const content of listBlocks(state)) write(state, state.user, content);
}

/** @param {State} state @param {string} user @param {boolean} isBlocked @param {number} atMs */
export function noteBlock(state, user, isBlocked, atMs) {
    // Another device's clock may be ahead.
    const startMs = Math.max(Math.floor(atMs), Number(lastBlock(state, user)?.startMs ?? 0) + 1);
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
    if (news.length > 0) addBlocks(state, news);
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
