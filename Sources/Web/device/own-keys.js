import { fromBase64, isSame, toBase64 } from "../encryption/bytes.js";
import { emptyChain, headAfterAdding, isSameDevice, linkAnswer, makeEntry } from "../encryption/chain.js";
import { createPrekey, isPrekeyDue } from "../encryption/prekey.js";
import { tellBlocks } from "./blocks.js";
import { copyLifetimeMs } from "./copies.js";
import { write } from "./drafts.js";
import { fetchKeys, fetchLater, putEntries } from "./fetching.js";
import { second } from "./state.js";

// What a device does by itself about its account's chain and its prekey.

/** @typedef {import("./state.js").State} State */

/** The close code of the nodes for a removed device. */
const removedCode = 4007;
/** Senders wait this long for the prekey of a new device. */
const awayMs = 10 * second;

/** @param {State} state */
export const firstEntry = async ({ own }) => makeEntry(await emptyChain(own.user), own, own.device, own.keys);

/**
 * Begins the chain, or completes that of a server that was restored from a backup.
 *
 * @param {State} state
 * @param {number} from The length of the server's chain.
 */
export async function uploadChain(state, from) {
    const { entries } = await state.chain(state.user);
    const missing = entries.length > 0 ? entries.slice(from, from + 48) : [await firstEntry(state)];
    state.link.isUploadingChain = true;
    putEntries(state, from, missing, ({ code }) => {
        state.link.isUploadingChain = false;
        (code ? fetchLater : fetchKeys)(state, state.user);
    });
    return false;
}

/**
 * This device can never be listed again. It logs out, so that it does not take the place of another one.
 *
 * @param {State} state
 * @param {string} text
 */
export function retire(state, text) {
    state.changeSelf({ standing: "starting" });
    state.request("DELETE", "sessions", undefined, () => state.actions.push({ type: "stop", code: removedCode, text }));
}

/**
 * Trusts a chain that this device has begun, or that a device with the code has confirmed. The server could have made
 * any other.
 *
 * @param {State} state
 */
export async function checkOwnChain(state) {
    const { own, self: { linking, prekeys, recovered } } = state;
    const chain = await state.chain(own.user);
    const listed = chain.devices.get(own.device);
    if (!listed && (state.isListed || chain.removed.has(own.device))) return retire(state, "this device was removed");
    if (listed && !isSameDevice(listed, own.keys)) return retire(state, "the browser has deleted this device's keys");
    if (!state.isListed) {
        const head = headAfterAdding(chain, own.device);
        const isGenuine = head && (head === chain.heads[1] || (recovered && isSame(recovered, chain.heads[1]))
            || (linking?.answer && isSame(linking.answer, await linkAnswer(linking.code, head))));
        if (isGenuine && linking?.answer && !state.isRecent("unanswered", awayMs)) markMissed(state);
        if (isGenuine) state.changeSelf({ standing: "listed", linking: undefined });
        else state.changeSelf({ standing: head && linking?.answer ? "forged" : "unlinked" });
        if (isGenuine && recovered) tellOfDevices(state, []);
    }
    // A server that was restored from a backup may lack the prekey.
    const last = prekeys.at(-1);
    const published = state.link.fetched.get(own.user)?.prekeys.get(own.device) ?? new Uint8Array();
    if (state.isListed && last?.uploadedAtMs && !isSame(published, last.published)) uploadPrekey(state, last);
    return renewPrekey(state);
}

/**
 * This device was away when it was added. It had no prekey, so senders have left it out of messages that are meant
 * for it. Each gets a line, even if another device has read it.
 *
 * @param {State} state
 */
function markMissed({ held }) {
    for (const { id, incoming } of held.all) held.change(id, { incoming: { ...incoming, isEarly: false } });
}

/**
 * The own chain has grown. The view in an empty message shows this to the other devices and to recent contacts: the
 * nodes do not compare every message with the chain.
 *
 * @param {State} state
 * @param {string[]} added
 */
export function tellOfDevices(state, added) {
    state.changeSelf({ newDevices: [...state.self.newDevices, ...added] });
    if (added.length > 0) state.updates.push({ type: "newcomer", chat: state.user, tells: true });
    if (added.length > 0) tellBlocks(state);
    const recent = state.people.entries.filter(([, { talkedAtMs = 0 }]) => state.nowMs < talkedAtMs + copyLifetimeMs);
    for (const user of new Set([state.user, ...recent.map(([name]) => name)])) {
        const only = state.readers(user).filter(({ device }) => !added.includes(`${device}`));
        if (only.length > 0) write(state, user, { type: "answer" }, { only });
    }
}

/**
 * The database may have been restored from a backup, and readers would take the next keys for used ones. Later messages
 * begin new sessions and sender keys.
 *
 * @param {State} state
 */
export function endSessions({ contacts, groups }) {
    for (const [user, { sessions }] of contacts.entries) {
        const ended = new Map(sessions);
        for (const [device, some] of sessions) ended.set(device, some.map((session) => ({ ...session, begunAtMs: 0 })));
        contacts.change(user, { sessions: ended });
    }
    for (const [name] of groups.entries) groups.change(name, { ownKey: undefined });
}

/**
 * Asks whether an old device has answered the code.
 *
 * @param {State} state
 */
export function pollLink(state) {
    const { linking } = state.self;
    // The nodes keep the answer for a device that was added in time.
    const isAdded = state.contacts.get(state.user)?.chain.devices.has(state.own.device);
    if (!linking || linking.answer || (state.nowMs > linking.endsAtMs && !isAdded)) return;
    if (!state.mayRepeat("link", 2 * second)) return;
    state.request("GET", "me/link", undefined, ({ answer: link }) => {
        if (link?.device !== `${state.own.device}` || state.self.linking !== linking) return;
        if (!link.answer) {
            state.link.times.set("unanswered", state.nowMs);
            return;
        }
        state.changeSelf({ linking: { ...linking, answer: fromBase64(link.answer) } });
        fetchKeys(state, state.user);
    });
}

/**
 * Makes a prekey if one is due, or uploads the last one again after an interruption.
 *
 * @param {State} state
 */
export async function renewPrekey(state) {
    const { prekeys } = state.self;
    if (!state.isListed || !isPrekeyDue(prekeys, state.nowMs) || !state.mayRepeat("prekey", 10 * second)) return;
    let prekey = prekeys.at(-1);
    if (!prekey || prekey.uploadedAtMs !== null) {
        prekey = await createPrekey(prekeys, state.own, state.random);
        state.changeSelf({ prekeys: [...prekeys, prekey] });
    }
    uploadPrekey(state, prekey);
}

/** @param {State} state @param {import("../encryption/prekey.js").OwnPrekey} prekey */
function uploadPrekey(state, { id, published }) {
    state.request("PUT", "me/prekey", { prekey: toBase64(published) }, ({ code }) => {
        if (code) return;
        const prekeys = state.self.prekeys.map((prekey) =>
            (prekey.id === id ? { ...prekey, uploadedAtMs: prekey.uploadedAtMs ?? state.nowMs } : prekey));
        state.changeSelf({ prekeys });
    });
}
