import { fromBase64, isSame, toBase64 } from "../encryption/bytes.js";
import { head, isRecoveryCode, signerOf } from "../encryption/chain.js";
import { withoutRemoved } from "../encryption/contact.js";
import { readPrekey } from "../encryption/prekey.js";
import { sha256 } from "../encryption/primitives.js";
import { Refused } from "../encryption/refused.js";
import { compareChains } from "../encryption/views.js";
import { noteLostDevices } from "./blocks.js";
import { changeReaders } from "./copies.js";
import { refuseDrafts } from "./drafts.js";
import { awaitsPrekey, fetchKeys, fetchLater, knownEntries } from "./fetching.js";
import { judge, readChain, replaceChain, sharedDevices } from "./forks.js";
import { acceptHolder, changesHolder, differsFromAccepted, goesBack, noteChecked, setLatest } from "./going-back.js";
import { checkOwnChain, retire, tellOfDevices, uploadChain } from "./own-keys.js";
import { day, hour } from "./state.js";
import { hasNewHolder } from "./trust.js";

// The chains and prekeys of accounts.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("../encryption/chain.js").Chain} Chain */

const hashText = /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/;
const hashOf = async (/** @type {string} */ entry) => toBase64(await sha256(fromBase64(entry)));

/**
 * Takes the answer to `fetchKeys`.
 *
 * @param {State} state
 * @param {string} user
 * @param {import("./state.js").Outcome} outcome
 * @param {boolean} [isFormer] It is about a former holder of the name.
 * @returns {Promise<boolean>} Whether the messages that have waited for it can be opened.
 */
export async function takeFetchedKeys(state, user, { answer, code }, isFormer) {
    const { fetching } = state.link;
    const isOld = fetching.get(user);
    fetching.delete(user);
    const isFinal = answer ? await takeKeys(state, user, answer, isFormer) : await lackKeys(state, user, code);
    if (isOld) fetchKeys(state, user);
    if (isOld || !isFinal) return false;
    for (const receipt of state.link.receipts.get(user) ?? []) state.updates.push({ type: "receipt", receipt });
    state.link.receipts.delete(user);
    if (state.people.get(user)?.isOutdated) state.people.change(user, { isOutdated: false });
    return true;
}

/** @param {State} state @param {string} user @param {string} [code] @returns {Promise<boolean>} Whether it is final. */
async function lackKeys(state, user, code = "") {
    const isUnknown = ["UNKNOWN_USER", "BAD_USER_NAME"].includes(code);
    if (user === state.user && code === "NO_KEYS") return uploadChain(state, 0);
    fetchLater(state, user);
    if (!isUnknown && code !== "NO_KEYS") {
        state.link.failed.set(user, (state.link.failed.get(user) ?? 0) + 1);
        return false;
    }
    if (isUnknown) {
        refuseDrafts(state, user, code);
        if (user !== state.user && state.contacts.get(user)) noteChecked(state, user, false);
        // The server's word must not end a warning that the person has got.
        if (!state.people.get(state.user)?.chainsDiffer) excuseOwnDevices(state, user);
    }
    for (const { id, to, renew, posted } of state.drafts.all) {
        if (to === user && renew && !posted) state.drafts.delete(id);
    }
    state.link.keyless.add(user);
    state.link.fetched.set(user, { atMs: state.nowMs, prekeys: new Map() });
    return true;
}

/**
 * @param {State} state
 * @param {string} user
 * @param {any} answer
 * @param {boolean} [isFormer]
 * @returns {Promise<boolean>} Whether it is final.
 */
async function takeKeys(state, user, answer, isFormer) {
    const { identity: claimed, length, from = 0, entries = [], prekeys = [] } = answer;
    const contact = await state.contact(user);
    const known = contact.chain.entries.length;
    // A proxy may answer with something else, and the chain may have been forgotten since the request.
    if (typeof claimed !== "string" || !hashText.test(claimed) || from > knownEntries(state, user)) {
        return lackKeys(state, user);
    }
    state.link.failed.delete(user);
    if (answer.proofs) state.changeSelf({ proofs: { ...state.self.proofs, ...answer.proofs } });
    const { metAtMs = 0, releasedAtMs = 0 } = state.people.get(user) ?? {};
    // The backlog may show that another device of this account has written to the former holder.
    const mayWait = !isFormer && state.link.isOnline && state.link.drainedAtMs === undefined;
    if (answer.releasedAtMs && metAtMs > releasedAtMs && mayWait) {
        fetchLater(state, user);
        return false;
    }
    const fresh = [...entries].slice(known - from);
    // The field `identity` is only the server's word. An entry that is not base64 is refused below.
    const identity = known === 0 && fresh.length > 0 ? await hashOf(fresh[0]).catch(() => claimed) : claimed;
    const pinned = known > 0 ? toBase64(contact.chain.heads[1]) : undefined;
    const isNew = changesHolder(state, user, identity, pinned, answer.releasedAtMs);
    if (!pinned && differsFromAccepted(state, user, identity)) return takeIdentity(state, user, identity);
    if (goesBack(state, user, identity, pinned) || isNew || (pinned ?? identity) !== identity) {
        return takeIdentity(state, user, identity, isNew);
    }
    const offered = state.people.get(user)?.offered?.chain;
    let chain;
    let verdict;
    try {
        chain = await readChain(state, contact.chain, answer);
        if (!chain) {
            fetchKeys(state, user);
            return false;
        }
        const isEndExpected = user === state.user || (length >= known && !state.link.lagging.has(user));
        verdict = await judge(state, chain, contact.chain, isEndExpected);
        if (length < known && ["extend", "keep"].includes(verdict)) {
            if (user === state.user) return uploadChain(state, length);
            throw new Refused("chain", "the server shows a shorter chain");
        }
    } catch (error) {
        state.count(error);
        // Groups go on with the sessions that exist.
        state.link.fetched.set(user, { atMs: state.nowMs, prekeys: new Map() });
        distrust(state, user);
        return true;
    }
    if (verdict === "replace" || (verdict === "ask" && !(offered && isSame(head(offered), head(chain))))) {
        const event = verdict === "ask" ? "devicesOffered" : "devicesReplaced";
        for (const chat of chatsWith(state, user)) state.tell(chat, user, { event });
    }
    if (verdict === "replace") takeFork(state, chain);
    else if (verdict !== "extend") chain = contact.chain;
    else if (chain !== contact.chain) {
        // The person may have compared the number of a new identity before its chain was here.
        const verified = state.people.get(user)?.verified;
        if (verified && verified !== identity) return takeIdentity(state, user, identity);
        state.contacts.set(user, { ...contact, chain });
        if (chain.removed.size > contact.chain.removed.size) {
            state.people.change(user, { removedAtMs: state.people.get(user)?.removedAtMs ?? state.nowMs });
        }
        noteDevices(state, contact.chain, chain);
    }
    if (chain !== contact.chain && entries.length > 0 && chain.entries.length < length) {
        fetchKeys(state, user);
        return false;
    }
    if (isFormer) return false;
    if (state.people.get(user)?.isFormer) state.people.change(user, { isFormer });
    await takePrekeys(state, chain, prekeys);
    if (user === state.user) await checkOwnChain(state);
    await recheckMismatches(state, user);
    return true;
}

/** @param {State} state @param {Chain} chain */
function takeFork(state, chain) {
    const contact = /** @type {import("../encryption/contact.js").Contact} */ (state.contacts.get(chain.user));
    replaceChain(state, contact, chain);
    if (!state.people.get(state.user)?.chainsDiffer) excuseOwnDevices(state, chain.user);
    noteDevices(state, contact.chain, chain);
}

/** @param {State} state @param {Chain} before @param {Chain} chain */
function noteDevices(state, before, chain) {
    const [{ user, entries }, shared] = [before, sharedDevices(before, chain)];
    const added = [...chain.devices.keys()].filter((device) => !shared.includes(device)).map(String);
    if (entries.length > 0) for (const device of added) state.link.times.set(`added ${user} ${device}`, state.nowMs);
    const signers = chain.entries.slice(entries.length).map(signerOf);
    if (entries.length > 0 && signers.some(isRecoveryCode)) noteLostDevices(state, user);
    if (user === state.user && state.isListed) tellOfDevices(state, added);
}

/** @param {State} state @param {string} user */
const chatsWith = ({ groups }, user) => [user].concat(
    groups.entries.flatMap(([name, { hasLeft, members }]) => (!hasLeft && members.members.includes(user) ? name : [])));

/** @param {State} state @param {Chain} chain @param {any[]} published */
async function takePrekeys(state, { user, devices }, published) {
    const prekeys = new Map();
    for (const [device, keys] of devices) {
        const found = published.find((prekey) => prekey.device === `${device}`);
        if (!found) continue;
        try {
            const bytes = fromBase64(found.prekey);
            await readPrekey(bytes, user, device, keys);
            prekeys.set(device, bytes);
        } catch (error) {
            state.count(error);
        }
    }
    state.link.fetched.set(user, { atMs: state.nowMs, prekeys });
    state.link.keyless.delete(user);
    if ([...devices.keys()].every((id) => prekeys.has(id) || isRecoveryCode(id))) state.link.refetches.delete(user);
    if (state.readers(user).some((reader) => awaitsPrekey(state, reader))) fetchLater(state, user);
}

/** @param {State} state @param {string} user */
function distrust(state, user) {
    state.link.refetchAtMs.set(user, state.nowMs + hour);
    if (state.people.get(user)?.chainsDiffer) return;
    state.people.change(user, { chainsDiffer: true });
    state.tell(user, user, { event: "chainsDiffer" });
}

/**
 * Decides about views that did not agree, as soon as both chains were fetched.
 *
 * @param {State} state
 * @param {string} fetched
 */
async function recheckMismatches(state, fetched) {
    for (const [user, { mismatch, chainsDiffer, offered }] of state.people.entries) {
        const users = [user, mismatch?.to ?? user];
        if (!(mismatch || chainsDiffer) || offered || !users.includes(fetched)) continue;
        if (users.some((name) => state.link.fetching.has(name) || state.link.failed.has(name))) continue;
        const [sender, reader] = [await state.chain(user), await state.chain(users[1])];
        if (mismatch && (await compareChains(mismatch.view, sender, reader)) !== "same") distrust(state, user);
        else state.people.change(user, { mismatch: undefined, chainsDiffer: false });
    }
}

/**
 * A new identity or a deleted account explains why another device of this account has seen a different chain.
 *
 * @param {State} state
 * @param {string} user
 */
function excuseOwnDevices(state, user) {
    if (state.people.get(state.user)?.mismatch?.to === user) state.people.change(state.user, { mismatch: undefined });
}

/** @param {State} state @param {string} user @param {string} identity */
function takeIdentity(state, user, identity, isNewHolder = false) {
    const person = state.people.get(user);
    excuseOwnDevices(state, user);
    if (user === state.user) {
        if (state.isListed) retire(state, "the account has a new identity");
        else forgetIdentity(state, user);
    } else if (person?.newIdentity !== identity) {
        const waits = !!(person?.verified || person?.hasGoneBack) || !(isNewHolder || state.contacts.get(user));
        tellOfIdentity(state, user, waits || hasNewHolder(person));
        noteLostDevices(state, user);
        if (waits) state.people.change(user, { newIdentity: identity });
        else forgetIdentity(state, user);
    }
    return !!state.people.get(user)?.newIdentity;
}

/**
 * Shows a new identity in each conversation with its person, who no longer knows their lifetimes.
 *
 * @param {State} state
 * @param {string} user
 * @param {boolean} waits Whether the person must agree to it.
 */
export function tellOfIdentity(state, user, waits) {
    const { isAccepted, hasGoneBack } = state.people.get(user) ?? {};
    for (const chat of chatsWith(state, user)) {
        state.tell(chat, user, { event: "newIdentity", ...(hasGoneBack && { hasGoneBack }) });
        // An answer would accept a stranger. Otherwise it may have to wait until the person agrees.
        if (chat === user && (!isAccepted || waits)) continue;
        state.updates.push({ type: "newcomer", chat, tells: chat === user });
    }
}

/** @param {State} state @param {string} user */
function forgetIdentity(state, user) {
    state.contacts.delete(user);
    state.link.partial.delete(user);
    state.link.fetched.delete(user);
    for (const [key, writer] of state.senderKeys.entries) if (writer.user === user) state.senderKeys.delete(key);
    // The new identity must not get what was written to the old one.
    const isTheirs = (/** @type {string} */ reader) => reader.startsWith(`${user} `);
    changeReaders(state, ({ readers }) => readers.filter((name) => name !== user));
    for (const { id, only } of state.drafts.all) {
        if (only) state.drafts.change(id, { only: only.filter((reader) => reader.user !== user) });
    }
    for (const [name, { ownKey }] of state.groups.entries) {
        if (ownKey?.holders.some(isTheirs)) state.groups.change(name, { ownKey: undefined });
    }
    const { isAccepted, talkedAtMs, identities, checkedAfterMs, metAtMs, releasedAtMs, isAssumed } =
        state.people.get(user) ?? {};
    state.people.set(user, { isAccepted, talkedAtMs, identities, checkedAfterMs, isOutdated: true });
    if (releasedAtMs) state.people.change(user, { metAtMs, releasedAtMs, isAssumed });
    fetchKeys(state, user);
}

/**
 * The person wants to write to somebody in spite of a warning.
 *
 * @param {State} state
 * @param {string} user
 */
export function agreeToPerson(state, user) {
    const { newIdentity, offered, chainsDiffer } = state.people.get(user) ?? {};
    if (newIdentity || !(offered || chainsDiffer)) acceptHolder(state, user);
    if (offered && !newIdentity) {
        takeFork(state, offered.chain);
        fetchKeys(state, user);
    }
    if (!newIdentity) return state.people.change(user, { mismatch: undefined, chainsDiffer: false });
    setLatest(state, user, newIdentity);
    for (const chat of chatsWith(state, user)) {
        if (chat !== user) state.updates.push({ type: "identityAccepted", chat, reader: user });
    }
    return forgetIdentity(state, user);
}

/** @param {State} state @param {{ user: string, identity: Uint8Array }[]} people From a device of this account. */
export function takeVerified(state, people) {
    for (const { user, identity } of people.filter((person) => person.user !== state.user)) {
        const known = toBase64(state.contacts.get(user)?.chain.heads[1] ?? identity);
        state.people.change(user, { verified: toBase64(identity) });
        if (known !== toBase64(identity)) takeIdentity(state, user, known);
    }
}

/**
 * Forgets removed devices when all that they had sent has arrived. The server can delay that, but only for a day.
 *
 * @param {State} state
 * @param {boolean} hasDrained
 */
export function forgetRemovedDevices(state, hasDrained) {
    for (const [user, contact] of state.contacts.entries) {
        const removed = [...contact.chain.removed].filter(([, keys]) => keys);
        if (removed.length === 0) continue;
        const hasArrived = hasDrained && !state.held.all.some(({ incoming }) => incoming.place.author === user);
        if (!hasArrived && Math.abs(state.nowMs - (state.people.get(user)?.removedAtMs ?? 0)) < day) continue;
        state.people.change(user, { removedAtMs: undefined });
        state.contacts.set(user, withoutRemoved(contact));
        for (const [device] of removed) state.senderKeys.delete(`${user} ${device}`);
    }
}
