import { isRecoveryCode } from "../encryption/chain.js";
import { contentBytesMax, isControl, lifetimeOf, readContent, writeContent } from "../encryption/content.js";
import { lifetimeWhileWaiting } from "../history/lifetimes.js";
import { isGroup } from "./state.js";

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

/**
 * Whether it is a text or a file that was never encrypted. A note, such as the wish to erase a chat, must stay.
 *
 * @param {Draft} draft
 */
export function followsLifetime({ json, posted, turn, seed, only, isAnnouncement, isReport }) {
    if (posted || turn || seed?.view || only || isAnnouncement || isReport) return false;
    const content = readContent(json);
    return lifetimeOf(content) !== undefined && !content.note;
}

/**
 * Lets drafts follow a lifetime that their author did not know yet.
 *
 * @param {State} state
 * @param {Draft[]} drafts Oldest first.
 * @param {Pick<import("../history/database.js").Database, "chat" | "writtenAtMs">} history
 */
export async function renewLifetimes(state, drafts, history) {
    // A change that waits here will be the latest one, and the messages behind it follow it already.
    const changedHere = new Set();
    for (const draft of drafts) {
        const { id, to } = draft;
        if (draft.isAnnouncement || draft.isReport || changedHere.has(to)) continue;
        const content = readContent(draft.json);
        if (content.type === "lifetime") changedHere.add(to);
        if (!followsLifetime(draft)) continue;
        const [chat, oldS] = [await history.chat(to), content.lifetimeS ?? 0];
        if (chat?.lifetimeS === oldS) continue;
        // A draft of this step has no entry yet. An older one may have lost its own.
        const writtenAtMs = await history.writtenAtMs(id) ?? (id >= state.nowMs ? Infinity : 0);
        const newS = lifetimeWhileWaiting(chat, oldS, writtenAtMs);
        if (newS === oldS) continue;
        const fields = { lifetimeS: newS || undefined };
        const json = writeContent({ ...content, ...fields });
        if (json.length > contentBytesMax) {
            refuse(state, id, "BODY_TOO_LARGE");
            continue;
        }
        // A seed must never seal two contents, and a database from a backup may have sealed the old one.
        state.drafts.change(id, { json, seed: { key: state.random.bytes(32) } });
        state.updates.push({ type: "progress", id, fields });
    }
}

/** @param {State} state @param {string} user Two ticks speak for one device, which may have been removed since. */
export function hasHadSeveralDevices({ contacts }, user) {
    const { devices = new Map(), removed = new Map() } = contacts.get(user)?.chain ?? {};
    return [...devices.keys(), ...removed.keys()].filter((device) => !isRecoveryCode(device)).length > 1;
}

/**
 * If a person and this account never had a second device, it drops the copies to there that have two ticks, and the
 * lists that name no others.
 *
 * @param {State} state
 * @param {string} to
 */
export function dropNeedless(state, to) {
    if (isGroup(to) || [to, state.user].some((user) => hasHadSeveralDevices(state, user))) return;
    const lists = state.drafts.all.filter((draft) => draft.to === to && draft.aheadOf && !draft.posted);
    for (const { id, json, aheadOf = [] } of lists) {
        const { messages } = readContent(json);
        const needless = aheadOf.filter((_, index) => messages[index].delivered);
        if (needless.length === aheadOf.length) needless.push(id);
        for (const one of needless) if (!state.drafts.get(one)?.posted) state.drafts.delete(one);
    }
}

/** @param {State} state @param {string} to @param {string} code */
export function refuseDrafts(state, to, code) {
    dropNeedless(state, to);
    for (const draft of state.drafts.all) if (draft.to === to && !draft.posted) refuse(state, draft.id, code);
}

/** @param {State} state @param {number} id */
export function refuse({ drafts, copies, updates }, id, code = "READERS_CHANGED") {
    const draft = drafts.get(id);
    drafts.delete(id);
    if (draft?.aheadOf) return undefined;
    updates.push({ type: "refused", id, code });
    if (draft && (draft.turn === "again" || copies.get(id))) updates.push({ type: "notSentAgain", id, chat: draft.to });
    return undefined;
}
