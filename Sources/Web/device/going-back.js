import { fromBase64, toBase64 } from "../encryption/bytes.js";
import { write } from "./drafts.js";
import { fetchKeys } from "./fetching.js";
import { inParts } from "./state.js";
import { hasNewHolder } from "./trust.js";

// A server that has lost data can show a name's former holder again, or an identity that was ended.

/** @typedef {import("./state.js").State} State */

const identitiesMax = 16;
/** How many contacts are checked at a time. All devices of a restored cluster do this together. */
const checksAtOnce = 4;

/** @param {State} state @param {string} user @returns {string[]} */
const identitiesOf = ({ people }, user) => people.get(user)?.identities ?? [];

/** @param {any} welcome Stands for the lost times of all regions. For a single one, it is its end. */
export const lossMark = (welcome) =>
    [...new Set([welcome, ...welcome.lostTimes ?? []].map(({ restoredAtMs = 0 }) => restoredAtMs))]
        .reduce((sum, endMs) => (sum + endMs) % 2 ** 43);

/** @param {State} state @param {string} user The name may be free, so such a contact stays unchecked. */
const isMissing = ({ link, people }, user) => people.get(user)?.checkedAfterMs === link.lossMark + 1;

/**
 * Whether the server has not answered for an account since the restore. For the own one: no backlog has arrived.
 *
 * @param {State} state
 * @param {string} user
 */
export const isUnchecked = ({ link, people }, user) =>
    link.lossMark > 0 && people.get(user)?.checkedAfterMs !== link.lossMark;

/** @param {State} state @param {string} user */
export const isUnasked = (state, user) => isUnchecked(state, user) && !isMissing(state, user);

/** @param {State} state @param {string} user */
export function noteChecked(state, user, hasAccount = true) {
    const checkedAfterMs = state.link.lossMark + Number(!hasAccount);
    if (isUnchecked(state, user)) state.people.change(user, { checkedAfterMs });
}

/**
 * Makes an identity the latest one of a contact.
 *
 * @param {State} state
 * @param {string} user
 * @param {string} identity
 * @param {boolean} [isLost] The server has lost it.
 */
export function setLatest(state, user, identity, isLost = false) {
    const others = identitiesOf(state, user).filter((other) => other !== identity);
    state.people.change(user, { identities: [...others, identity].slice(-identitiesMax), hasGoneBack: isLost });
}

/**
 * The person has agreed to one identity, or was told of it. Another one may come before its chain does.
 *
 * @param {State} state
 * @param {string} user A contact without a stored chain.
 * @param {string} shown
 */
export function differsFromAccepted(state, user, shown) {
    const { hasGoneBack, verified } = state.people.get(user) ?? {};
    if (hasGoneBack || verified || isUnchecked(state, user)) return false;
    return (identitiesOf(state, user).at(-1) ?? shown) !== shown;
}

/**
 * Takes the identity in an answer of the server.
 *
 * @param {State} state
 * @param {string} user
 * @param {string} shown
 * @param {string} [pinned] That of the stored chain.
 * @returns {boolean} Whether it may be an earlier one.
 */
export function goesBack(state, user, shown, pinned) {
    if (user === state.user) return false;
    // A release explains why the account was missing.
    if (isMissing(state, user) && hasNewHolder(state.people.get(user))) noteChecked(state, user);
    const { hasGoneBack, newIdentity, verified } = state.people.get(user) ?? {};
    const identities = identitiesOf(state, user);
    const used = pinned ?? verified;
    const latest = identities.at(-1) ?? newIdentity ?? used ?? shown;
    const isKnown = shown === used || identities.includes(shown);
    // Nothing shows the age of an identity, so the first answer after a restore may have an older one.
    const isBack = shown !== latest && (hasGoneBack || isKnown || isUnchecked(state, user));
    noteChecked(state, user);
    if (shown === latest) {
        // The server can show the lost identity for a moment. The others must not pass for new ones afterwards.
        for (const identity of [used, newIdentity, latest]) {
            if (hasGoneBack && identity) setLatest(state, user, identity);
        }
        const hasWaited = hasGoneBack || (newIdentity && !pinned && !verified);
        if (hasWaited) state.people.change(user, { hasGoneBack: false, newIdentity: undefined });
    } else if (!isBack) {
        for (const identity of [latest, shown]) setLatest(state, user, identity);
    } else if (!hasGoneBack) {
        setLatest(state, user, latest, true);
        tellOwnDevices(state, [user]);
    }
    return isBack;
}

/**
 * The user has talked to a name. This counts while the device lacks its keys, or has only assumed its holder.
 *
 * @param {State} state
 * @param {string} user
 * @param {number} atMs
 */
export function meet(state, user, atMs) {
    const { metAtMs, releasedAtMs, verified, isAssumed } = state.people.get(user) ?? {};
    if (!isAssumed && (user === state.user || state.contacts.get(user) || verified || releasedAtMs)) return;
    state.people.change(user, { metAtMs: Math.min(metAtMs || atMs, atMs) });
}

/**
 * Takes the time of the name's release in an answer of the server.
 *
 * @param {State} state
 * @param {string} user
 * @param {string} shown
 * @param {string} [pinned]
 * @returns {boolean} Whether this is the first answer with a new holder.
 */
export function changesHolder(state, user, shown, pinned, atMs = 0) {
    let { metAtMs = 0, releasedAtMs = 0, verified } = state.people.get(user) ?? {};
    const used = pinned ?? verified;
    const wasNew = releasedAtMs > metAtMs;
    const isAssumed = atMs && !used && !releasedAtMs;
    releasedAtMs = Math.max(releasedAtMs, atMs);
    if (user === state.user || !(metAtMs || releasedAtMs)) return false;
    if (isAssumed) state.people.change(user, { isAssumed });
    if (!wasNew && (used ? shown === used : !metAtMs)) metAtMs = Math.max(metAtMs, atMs);
    state.people.change(user, { metAtMs: Math.min(metAtMs, releasedAtMs), releasedAtMs });
    return releasedAtMs > metAtMs && !wasNew;
}

/** @param {State} state @param {string} user */
export function acceptHolder({ people }, user) {
    const metAtMs = people.get(user)?.releasedAtMs;
    if (metAtMs) people.change(user, { metAtMs, isAssumed: false });
}

/**
 * The backlog has arrived. A contact who is checked early can begin a new identity later, and nothing waits.
 *
 * @param {State} state
 */
export function beginChecks(state) {
    // The server may have lost these messages too.
    if (isUnchecked(state, state.user)) tellOwnDevices(state);
    noteChecked(state, state.user);
    const talkedAtMs = (/** @type {string} */ user) => state.people.get(user)?.talkedAtMs ?? 0;
    state.link.unchecked = state.contacts.entries.map(([user]) => user)
        .filter((user) => isUnasked(state, user))
        .sort((one, other) => talkedAtMs(one) - talkedAtMs(other));
    continueChecks(state);
}

/** @param {State} state */
export function continueChecks(state) {
    const { fetching, unchecked } = state.link;
    while (fetching.size < checksAtOnce && unchecked.length > 0) {
        const user = /** @type {string} */ (unchecked.pop());
        if (isUnchecked(state, user) && !fetching.has(user)) fetchKeys(state, user);
    }
}

/**
 * The messages for other devices of this account, which may never have seen the identities that the server has lost.
 *
 * @param {State} state
 * @param {string[]} [users]
 */
export function lostIdentities(state, users = state.people.entries.map(([user]) => user)) {
    const all = users.filter((user) => state.people.get(user)?.hasGoneBack)
        .flatMap((user) => identitiesOf(state, user).slice(-1).map((last) => ({ user, identity: fromBase64(last) })));
    return inParts(all, 200).map((people) => ({ type: "lost identities", people }));
}

/** @param {State} state @param {string[]} [users] */
function tellOwnDevices(state, users) {
    const only = state.readers(state.user);
    if (only.length === 0) return;
    for (const content of lostIdentities(state, users)) write(state, state.user, content, { only });
}

/** @param {State} state @param {{ user: string, identity: Uint8Array }[]} people From a device of this account. */
export function takeLostIdentities(state, people) {
    for (const { user, identity } of people) {
        // This device has seen the end of an identity that it lists before the latest.
        if (user === state.user || identitiesOf(state, user).slice(0, -1).includes(toBase64(identity))) continue;
        setLatest(state, user, toBase64(identity), true);
        state.people.change(user, { isOutdated: true });
        fetchKeys(state, user);
    }
}
