import { fromBase64, isSame } from "../encryption/bytes.js";
import {
    append,
    appendAll,
    continues,
    emptyChain,
    entriesMax,
    forgetRemoved,
    head,
    isRecoveryCode,
    isSameDevice,
    makeEntry,
    signerOf,
} from "../encryption/chain.js";
import { Refused } from "../encryption/refused.js";
import { fetchKeys, putEntries } from "./fetching.js";
import { isGroup, minute } from "./state.js";

// A chain that does not continue the stored one. A server that has lost entries shows it, and so does one that lies.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("../encryption/chain.js").Chain} Chain */

/**
 * The server's chain, with checked entries. One that continues differently is read again from its start.
 *
 * @param {State} state
 * @param {Chain} known
 * @param {{ head?: string, length: number, from?: number, entries?: string[] }} answer
 * @returns {Promise<Chain | undefined>} Undefined if another request is necessary.
 */
export async function readChain({ link: { partial } }, known, { head: last, length, from = 0, entries = [] }) {
    const begun = partial.get(known.user);
    partial.delete(known.user);
    const fresh = [...entries].slice(begun ? 0 : known.entries.length - from).map((entry) => fromBase64(entry));
    if (begun) {
        const chain = await appendAll(begun, fresh);
        if (!isSame(chain.heads[1] ?? [], known.heads[1])) throw new Refused("chain", "another identity");
        if (fresh.length > 0 && chain.entries.length < length) return void partial.set(known.user, chain);
        // The keys of removed devices must stay forgotten.
        return continues(chain, known) ? appendAll(known, chain.entries.slice(known.entries.length)) : chain;
    }
    const joint = fresh[0]?.subarray(0, 32) ?? (last ? fromBase64(last) : head(known));
    if (isSame(joint, head(known)) || known.entries.length === 0) return appendAll(known, fresh);
    const [empty, shared] = [await emptyChain(known.user), known.heads.findIndex((hash) => isSame(hash, joint))];
    if (fresh.length === 0 && shared > 0) return appendAll(empty, known.entries.slice(0, shared));
    return void partial.set(known.user, empty);
}

/** @param {State} state @param {Chain} known */
const removedFrom = ({ people }, known) => [...(people.get(known.user)?.ended ?? []), ...known.removed.keys()];

/** @param {Chain} chain @param {bigint} device */
const isNamed = ({ devices, removed }, device) => devices.has(device) || removed.has(device);

/** @param {Chain} one @param {Chain} other @returns {bigint[]} The devices that both list with the same keys. */
export const sharedDevices = (one, other) =>
    [...one.devices].flatMap(([device, keys]) => {
        const others = other.devices.get(device);
        return others && isSameDevice(keys, others) ? device : [];
    });

/**
 * Decides about the server's chain. With "keep" it lacks entries that a device of the account may still upload.
 *
 * @param {State} state
 * @param {Chain} shown
 * @param {Chain} known
 * @param {boolean} isEndExpected Entries that the server lacks may still come.
 * @returns {Promise<"extend" | "keep" | "replace" | "ask">}
 */
export async function judge(state, shown, known, isEndExpected) {
    const { user } = known;
    const { ended, offered, verified } = state.people.get(user) ?? {};
    if (offered) state.people.change(user, { offered: undefined });
    if (continues(shown, known)) {
        if (!ended?.some((device) => isNamed(shown, device))) return "extend";
    } else if (isEndExpected && continues(known, shown) && !sharedDevices(known, shown).every(isRecoveryCode)) {
        return "keep";
    }
    const removed = new Set(removedFrom(state, known));
    const returned = [...removed].filter((device) => shown.devices.has(device));
    const fresh = shown.entries.filter((entry, i) => !isSame(entry, known.entries[i] ?? []));
    const hasSigned = fresh.some((entry) => removed.has(signerOf(entry)));
    const undoesRemoval = hasSigned || returned.length > 0;
    if (!undoesRemoval && !(user === state.user ? state.isListed : verified)) return "replace";
    state.people.change(user, { offered: { chain: shown, undoesRemoval } });
    if (user !== state.user) state.link.refetchAtMs.set(user, state.nowMs + minute);
    // Only the person knows whose devices a removed one has added.
    else if (undoesRemoval && !hasSigned) await repeatRemovals(state, shown, returned);
    return "ask";
}

/** @param {State} state @param {Chain} shown Of this account. @param {bigint[]} devices */
async function repeatRemovals(state, shown, devices) {
    const { length } = shown.entries;
    if (!shown.devices.has(state.own.device) || !state.mayRepeat(`removals ${length}`, minute)) return;
    let chain = shown;
    for (const device of devices) chain = await append(chain, await makeEntry(chain, state.own, device));
    putEntries(state, length, chain.entries.slice(length), () => fetchKeys(state, state.user));
}

/**
 * Takes another chain of the same identity. Only devices that both list with the same keys keep their secrets.
 *
 * @param {State} state
 * @param {import("../encryption/contact.js").Contact} contact
 * @param {Chain} chain
 */
export function replaceChain(state, { chain: known, sessions }, chain) {
    const [{ user }, kept] = [chain, sharedDevices(known, chain)];
    const lost = state.people.get(user)?.offered ? known.devices.keys() : [];
    const ended = [...removedFrom(state, known), ...lost].filter((device) => !isNamed(chain, device));
    state.people.change(user, { ended: ended.slice(-entriesMax), offered: undefined });
    const left = new Map([...sessions].filter(([device]) => kept.includes(device)));
    state.contacts.set(user, { chain: forgetRemoved(chain), sessions: left });
    state.link.fetched.delete(user);
    for (const [key, writer] of state.senderKeys.entries) {
        if (writer.user === user && !kept.includes(writer.device)) state.senderKeys.delete(key);
    }
    for (const [name, { members }] of state.groups.entries) {
        if (members.members.includes(user)) state.groups.change(name, { ownKey: undefined });
        if (user === state.user) state.groups.change(name, { announced: 0 });
    }
    // What the new devices have written is opened with the next answer.
    for (const { id, incoming } of state.unread.all) {
        if (incoming.place.author !== user || isGroup(incoming.to) || known.devices.has(incoming.device)) continue;
        state.unread.delete(id);
        state.held.set(id, { id, incoming });
    }
}
