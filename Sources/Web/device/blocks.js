import { noteOf } from "../encryption/body.js";
import { minute } from "./state.js";

// When this device has blocked whom. Senders do not know that, so after a restore they repeat what the nodes dropped.

/** @typedef {import("./state.js").State} State */

const blocksMax = 256;

/** @param {State} state @param {string} user @returns {import("./state.js").Block[]} Oldest first. */
const blocksOf = (state, user) => (state.self.blocks ?? []).filter((block) => block.user === user);

/** @param {State} state @param {string} user @param {boolean} isBlocked @param {number} atMs */
export function noteBlock(state, user, isBlocked, atMs) {
    const last = blocksOf(state, user).at(-1);
    const open = last?.endMs ? undefined : last;
    // The start of another device's block is unknown.
    const startMs = open?.startMs ?? (isBlocked ? atMs : (last?.endMs ?? 0));
    const blocks = (state.self.blocks ?? []).filter((block) => block !== open);
    state.changeSelf({ blocks: [...blocks, { user, startMs, endMs: isBlocked ? undefined : atMs }].slice(-blocksMax) });
}

/**
 * A message shows that another device has ended a block, unless it was on its way at the start.
 *
 * @param {State} state
 * @param {import("./state.js").Place} place
 */
export function noteArrival(state, { author, atMs }) {
    const last = blocksOf(state, author).at(-1);
    if (last && !last.endMs && atMs > last.startMs + minute) noteBlock(state, author, false, atMs);
}

/**
 * Whether a message comes again after a restore, and the nodes had dropped it for a block.
 *
 * @param {State} state
 * @param {import("./state.js").Incoming} incoming
 */
export const wasBlocked = (state, { place, body }) =>
    blocksOf(state, place.author)
        .some(({ startMs, endMs = Infinity }) => startMs <= noteOf(body) && noteOf(body) < endMs);
