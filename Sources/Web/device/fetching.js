import { groupOf, minute, second } from "./state.js";

// When to ask the nodes for the keys of an account or the members of a group.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").Reader} Reader */

const prekeysFreshMs = 10 * minute;
/** How many accounts are asked for at a time. */
const fetchesMax = 16;

/** @param {State} state @param {string} user */
export function fetchKeys(state, user) {
    const { isOnline, fetching, refetchAtMs } = state.link;
    if (!isOnline) return;
    const isAsked = fetching.has(user);
    fetching.set(user, isAsked);
    if (isAsked) return;
    refetchAtMs.delete(user);
    const from = state.contacts.get(user)?.chain.entries.length ?? 0;
    const path = `users/${encodeURIComponent(user)}/keys?from=${from}`;
    state.request("GET", path, undefined, (outcome) => state.takers.keys(state, user, outcome));
}

/** @param {State} state @param {string} name */
export function fetchGroup(state, name) {
    const { link } = state;
    if (!link.isOnline || link.fetching.has(name) || link.refetchAtMs.has(name)) return;
    link.fetching.set(name, false);
    const asked = groupOf(state, name)?.members.version;
    const path = `groups/${encodeURIComponent(name)}`;
    state.request("GET", path, undefined, (outcome) => state.takers.group(state, name, asked, outcome));
}

/**
 * The devices of a member of a group may have changed.
 *
 * @param {State} state
 * @param {string} user
 */
export function outdate(state, user) {
    state.people.change(user, { isOutdated: true });
    state.link.refetchAtMs.delete(user);
    if (state.link.fetching.has(user) || user === state.user) fetchKeys(state, user);
}

/**
 * Asks again, later each time.
 *
 * @param {State} state
 * @param {string} name
 */
export function fetchLater({ link, nowMs }, name) {
    const count = link.refetches.get(name) ?? 0;
    link.refetches.set(name, count + 1);
    link.refetchAtMs.set(name, nowMs + Math.min(second * 1.5 ** count, minute));
}

/**
 * Fetches keys, unless they are on their way or the last attempt has failed.
 *
 * @param {State} state
 * @param {string} user
 */
export function needKeys(state, user) {
    const { fetching, refetchAtMs } = state.link;
    if (!fetching.has(user) && !refetchAtMs.has(user) && fetching.size < fetchesMax) fetchKeys(state, user);
}

/**
 * Whether the nodes were just asked for the prekeys of these devices. If not, asks them.
 *
 * @param {State} state
 * @param {Reader[]} readers
 */
export function hasPrekeys(state, readers) {
    const lacking = readers.filter(({ user }) => !isFresh(state, user));
    for (const { user } of lacking) needKeys(state, user);
    return lacking.length === 0 && !readers.some((reader) => awaitsPrekey(state, reader));
}

/** @param {State} state @param {string} user */
export const isFresh = ({ link, nowMs }, user) =>
    nowMs < (link.fetched.get(user)?.atMs ?? -Infinity) + prekeysFreshMs;

/**
 * A new device publishes its prekey a moment after it was added.
 *
 * @param {State} state
 * @param {{ user: string, device: bigint }} reader
 */
export const awaitsPrekey = (state, { user, device }) =>
    state.isRecent(`added ${user} ${device}`, 10 * second) && !state.link.fetched.get(user)?.prekeys.has(device);
