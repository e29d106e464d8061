import { toBase64 } from "../encryption/bytes.js";
import { groupOf, minute, second } from "./state.js";

// When to ask the nodes for the keys of an account or the members of a group.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").Reader} Reader */

const prekeysFreshMs = 10 * minute;
/** How many accounts are asked for at a time. */
const fetchesMax = 16;
/** Up to this many accounts are asked for side by side, so that none waits for the owners of another. */
const singleFetchesMax = 4;
/** This many of the longest names fit into one request. */
const usersOfRequestMax = 200;

/** @param {State} state @param {string} user */
export const knownEntries = ({ link, contacts }, user) =>
    (link.partial.get(user) ?? contacts.get(user)?.chain)?.entries.length ?? 0;

/** @param {State} state @param {string} user */
export function fetchKeys(state, user) {
    const { isOnline, fetching, refetchAtMs } = state.link;
    if (!isOnline) return;
    const isAsked = fetching.has(user);
    fetching.set(user, isAsked);
    if (isAsked) return;
    refetchAtMs.delete(user);
    const path = `users/${encodeURIComponent(user)}/keys?from=${knownEntries(state, user)}&proofs=true`;
    state.request("GET", path, undefined, (outcome) => state.takers.keys(state, user, outcome));
}

/**
 * Uploads entries of the own chain, with the proofs that the nodes have accepted them before.
 *
 * @param {State} state
 * @param {number} from
 * @param {Uint8Array[]} entries
 * @param {(outcome: import("./state.js").Outcome) => void} take
 */
export function putEntries(state, from, entries, take) {
    const proofs = entries.flatMap((entry) => state.self.proofs?.[toBase64(entry.subarray(32, 41))] ?? []);
    state.request("PUT", `me/keys/${from}`, { entries: entries.map(toBase64), proofs }, take);
}

/**
 * Asks for the keys of many accounts, one request after the other. An answer may cover only the first of them.
 *
 * @param {State} state
 * @param {string[]} all They count as requested already.
 */
function fetchMany(state, all) {
    const users = all.slice(0, usersOfRequestMax);
    state.request("POST", "keys", { users, from: users.map((user) => knownEntries(state, user)) }, async (outcome) => {
        const found = outcome.answer?.keys;
        const count = (Array.isArray(found) && found.length) || all.length;
        for (const [i, user] of all.slice(0, count).entries()) {
            const answer = found?.[i];
            await state.takers.keys(state, user, answer?.error ? { code: answer.error.code } : { answer });
        }
        if (count < all.length) fetchMany(state, all.slice(count));
    });
}

/**
 * Fetches keys, in few requests if the node allows that.
 *
 * @param {State} state
 * @param {string[]} users
 */
export function fetchAll(state, users) {
    const { fetching, hasLargeGroups } = state.link;
    const fresh = users.filter((user) => !fetching.has(user));
    const areMany = hasLargeGroups && fresh.length > singleFetchesMax;
    for (const user of users) {
        if (areMany && !fetching.has(user)) fetching.set(user, false);
        else fetchKeys(state, user);
    }
    if (areMany) fetchMany(state, fresh);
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
 * @param {...string} users
 */
export function needKeys(state, ...users) {
    const { fetching, refetchAtMs, hasLargeGroups } = state.link;
    const wanted = [...new Set(users)].filter((user) => !fetching.has(user) && !refetchAtMs.has(user));
    const room = fetchesMax - fetching.size;
    if (room > 0) fetchAll(state, hasLargeGroups ? wanted : wanted.slice(0, room));
}

/**
 * Whether the nodes were just asked for the prekeys of these devices. If not, asks them.
 *
 * @param {State} state
 * @param {Reader[]} readers
 */
export function hasPrekeys(state, readers) {
    const lacking = readers.filter(({ user }) => !isFresh(state, user));
    needKeys(state, ...lacking.map(({ user }) => user));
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
