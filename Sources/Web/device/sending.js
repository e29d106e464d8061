import { formats } from "../encryption/body.js";
import { toBase64 } from "../encryption/bytes.js";
import { contentBytesMax, isControl, lifetimeOf, readContent, writeContent } from "../encryption/content.js";
import { sealMessage } from "../encryption/message.js";
import { readerName } from "../encryption/sender-key.js";
import { isRenewalDue, sessionToSend } from "../encryption/sessions.js";
import { ticks } from "../session/outbound-stream.js";
import { awaitsPrekey, fetchKeys, fetchLater } from "./keys.js";
import { keepCopy } from "./repair.js";
import { sealForGroup } from "./sender-keys.js";
import { codeOf, isGroup, minute } from "./state.js";

// From a draft to an encrypted message.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").Draft} Draft */
/** @typedef {import("./state.js").Reader} Reader */
/** @typedef {import("../encryption/content.js").Content} Content */
/** @typedef {{ body: Uint8Array, id: Uint8Array, readers: string[], other: number }} Sealed */

const draftsMax = 10_000;
const prekeysFreshMs = 10 * minute;
/** How many accounts are asked for at a time. */
const fetchesMax = 16;

/**
 * The person has written a message.
 *
 * @param {State} state
 * @param {string} to
 * @param {Content} content
 */
export function compose(state, to, content) {
    const written = write(state, to, content);
    const id = written ?? state.takeId();
    state.show({ chat: to, author: state.user, atMs: state.nowMs + state.self.clockMs, id }, content);
    if (!written) state.updates.push({ type: "refused", id, code: "TOO_MANY_UNSENT" });
    if (isGroup(to)) return;
    state.people.change(to, { isAccepted: true, talkedAtMs: state.nowMs });
    // New sessions bring in new secrets of ML-KEM. Messages move there after the answer.
    for (const user of new Set([to, state.user])) {
        const only = state.readers(user).filter((reader) => isRenewalDue(sessionsWith(state, reader), state.nowMs));
        if (only.length === 0 || state.drafts.all.some((draft) => draft.to === user && draft.renew)) continue;
        write(state, user, { type: "answer" }, { only, renew: true });
    }
}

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
    state.drafts.set(id, { ...options, id, to, json });
    return id;
}

/** @param {State} state @param {Reader} reader */
const sessionsWith = (state, { user, device }) => state.contacts.get(user)?.sessions.get(device) ?? [];

/** @param {State} state @param {Reader} reader */
export const hasSession = (state, reader) => !!sessionToSend(sessionsWith(state, reader), state.nowMs);

/**
 * Encrypts the drafts whose keys are there, in order for each recipient.
 *
 * @param {State} state
 * @param {(draft: Draft, content: import("../session/outbound-stream.js").Content) => void} post
 */
export async function sealDrafts(state, post) {
    if (!state.link.isOnline || !state.isListed) return;
    const unposted = () => state.drafts.all.filter(({ posted }) => !posted);
    const drafts = unposted();
    const waiting = new Set();
    for (const draft of drafts) {
        if (draft.isAnnouncement) {
            state.drafts.change(draft.id, { posted: { message: "", readers: [] } });
            post(draft, { body: Uint8Array.of(formats.devices), kind: "CONTROL" });
            continue;
        }
        // Keys overtake the messages that wait for them.
        const queue = `${draft.to} ${!draft.only}`;
        if (waiting.has(queue)) continue;
        const sealed = await (isGroup(draft.to) ? sealForGroup : sealForPerson)(state, draft);
        if (!sealed) {
            if (state.drafts.get(draft.id)) waiting.add(queue);
            continue;
        }
        const message = toBase64(sealed.id);
        const content = readContent(draft.json);
        const lifetimeS = lifetimeOf(content);
        state.drafts.change(draft.id, { posted: { message, readers: sealed.readers } });
        state.updates.push({ type: "progress", id: draft.id, fields: { message } });
        post(draft, {
            body: sealed.body, seen: { own: (await state.chain(state.user)).entries.length, other: sealed.other },
            ...(isControl(content.type) ? { kind: "CONTROL" } : {}), ...(lifetimeS ? { lifetimeS } : {}),
        });
    }
    // A message to a group can lead to others, with its key.
    const rest = unposted();
    if (rest.length !== drafts.length || rest.at(-1) !== drafts.at(-1)) await sealDrafts(state, post);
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

/** @param {State} state @param {Draft} draft */
async function sealForPerson(state, draft) {
    const { id, to } = draft;
    const { link, user } = state;
    if (state.isBlocked(to)) return undefined;
    // `STALE_KEYS` does not show a new identity.
    const asks = link.keyless.has(to) || !isFresh(state, to);
    if (asks) needKeys(state, to);
    if (link.fetching.has(to) || link.fetching.has(user) || !state.contacts.get(to)) return undefined;
    if (asks && (link.keyless.has(to) || !link.refetchAtMs.has(to))) return undefined;
    const readers = state.readers(to, user);
    if (readers.length > 0) return sealSlots(state, draft, readers);
    // This is a note to oneself, and there is no other device.
    state.drafts.delete(id);
    const message = toBase64(state.random.bytes(16));
    state.updates.push({ type: "progress", id, fields: { tick: ticks.sent, message } });
    return undefined;
}

/**
 * Encrypts a draft on the sessions with its readers.
 *
 * @param {State} state
 * @param {Draft} draft
 * @param {Reader[]} listed The devices that may read it.
 * @param {import("../encryption/members.js").Members} [members] If it goes to a group.
 * @returns {Promise<Sealed | undefined>}
 */
export async function sealSlots(state, { id, to, json: content, only, renew, waitsUntilMs = 0 }, listed, members) {
    const { own, link, nowMs, random } = state;
    const names = only?.map(readerName);
    const readers = listed.filter((reader) => names?.includes(readerName(reader)) ?? true);
    if (!hasPrekeys(state, readers.filter((reader) => renew || !hasSession(state, reader)))) return undefined;
    const prekeys = new Map(readers.map(({ user }) => [user, link.fetched.get(user)?.prekeys ?? new Map()]));
    const contacts = await state.contactsOf(members ? own.user : to, ...prekeys.keys());
    try {
        const message = { own, to, contacts, prekeys, content, nowMs, random, renew, members };
        const sealed = await sealMessage({ ...message, only: readers });
        for (const [user, contact] of sealed.contacts) state.contacts.set(user, contact);
        return { ...sealed, readers: [to, own.user], other: sealed.view.other };
    } catch (error) {
        if (codeOf(error) !== "prekey") state.count(error);
        // A message that nobody has typed is not worth waiting.
        if (only && (nowMs >= waitsUntilMs || readers.length === 0)) state.drafts.delete(id);
        else if (!only || !link.refetchAtMs.has(to)) {
            if (!only) link.keyless.add(to);
            fetchLater(state, to);
        }
        return undefined;
    }
}

/** @param {State} state @param {number} id */
export function sent(state, id) {
    const draft = state.drafts.get(id);
    state.drafts.delete(id);
    if (!draft?.posted || draft.only || draft.isAnnouncement || draft.isForgotten) return;
    keepCopy(state, { id, to: draft.to, json: draft.json, ...draft.posted });
}

/**
 * The nodes know of other devices or members. These messages have not taken their numbers, and are encrypted again.
 *
 * @param {State} state
 * @param {{ to: string, ids: number[], other: number }} stale
 */
export function sealAgain(state, { to, ids, other }) {
    for (const id of ids) state.drafts.change(id, { posted: undefined, version: other });
    state.link.times.set(`stale ${to}`, state.nowMs);
    for (const user of new Set([state.user, isGroup(to) ? state.user : to])) fetchKeys(state, user);
}

/** @param {State} state @param {string} to @param {string} code */
export function refuseDrafts(state, to, code) {
    for (const { id } of state.drafts.all.filter((draft) => draft.to === to && !draft.posted)) {
        state.drafts.delete(id);
        state.updates.push({ type: "refused", id, code });
    }
}
