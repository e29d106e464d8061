import { contentBytesMax, isControl, writeContent } from "../encryption/content.js";

// Messages that wait to be encrypted.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").Draft} Draft */
/** @typedef {import("../encryption/content.js").Content} Content */

const draftsMax = 10_000;

/**
 * Adds a draft and returns its id, unless it exceeds a limit.
 *
 * @param {State} state
 * @param {string} to
 * @param {Content} content
 * @param {Partial<Draft>} [options]
 */
export function write(state, to, content, options) {
    const json = writeContent(content);
    // The messages of a full outbox still need their keys.
    if (json.length > contentBytesMax || state.drafts.size >= (options ? 2 : 1) * draftsMax) return undefined;
    const id = state.takeId();
    // A database that is restored with this draft then repeats its id.
    const seeded = isControl(content.type) ? {} : { seed: { key: state.random.bytes(32) } };
    state.drafts.set(id, { ...options, ...seeded, id, to, json });
    return id;
}

/** @param {State} state @param {string} to @param {string} code */
export function refuseDrafts(state, to, code) {
    for (const draft of state.drafts.all) if (draft.to === to && !draft.posted) refuse(state, draft.id, code);
}

/** @param {State} state @param {number} id */
export function refuse({ drafts, updates }, id, code = "READERS_CHANGED") {
    const draft = drafts.get(id);
    drafts.delete(id);
    if (draft?.aheadOf) return undefined;
    updates.push({ type: "refused", id, code });
    if (draft?.turn === "again") updates.push({ type: "notSentAgain", id, chat: draft.to });
    return undefined;
}
