import { openMessage, sealMessage } from "../encryption/message.js";
import { readerName } from "../encryption/sender-key.js";
import { sessionToSend } from "../encryption/sessions.js";
import { fetchLater, hasPrekeys } from "./fetching.js";
import { codeOf } from "./state.js";

// Encryption on the sessions with single devices, for people and groups alike.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").Draft} Draft */
/** @typedef {import("./state.js").Incoming} Incoming */
/** @typedef {import("./state.js").Reader} Reader */
/** @typedef {import("./state.js").Seed} Seed */
/**
 * @typedef {{ body: Uint8Array, id: Uint8Array, readers: string[], leftOut?: string[], other: number,
 *     seed: Seed }} Sealed
 */

/** @param {State} state @param {Reader} reader */
export const sessionsWith = (state, { user, device }) => state.contacts.get(user)?.sessions.get(device) ?? [];

/** @param {State} state @param {Reader} reader */
export const hasSession = (state, reader) => !!sessionToSend(sessionsWith(state, reader), state.nowMs);

/**
 * Encrypts a draft on the sessions with its readers.
 *
 * @param {State} state
 * @param {Draft} draft
 * @param {Reader[]} listed The devices that may read it.
 * @param {import("../encryption/members.js").Members} [members] If it goes to a group.
 * @param {Seed} [seed]
 * @returns {Promise<Sealed | undefined>}
 */
export async function sealSlots(state, draft, listed, members, seed) {
    const { id, to, json: content, only, renew, waitsUntilMs = 0 } = draft;
    const { own, link, nowMs, random } = state;
    const names = only?.map(readerName);
    const readers = listed.filter((reader) => names?.includes(readerName(reader)) ?? true);
    if (!hasPrekeys(state, readers.filter((reader) => renew || !hasSession(state, reader)))) return undefined;
    const prekeys = new Map(readers.map(({ user }) => [user, link.fetched.get(user)?.prekeys ?? new Map()]));
    const contacts = await state.contactsOf(members ? own.user : to, ...prekeys.keys());
    try {
        const message = { own, to, contacts, prekeys, content, nowMs, random, renew, members, seed };
        const sealed = await sealMessage({ ...message, only: readers, divides: link.hasLargeGroups });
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

/** @param {State} state @param {Incoming} incoming @param {import("../encryption/members.js").Members} [members] */
export async function openSlot(state, incoming, members) {
    const { own, nowMs, self: { prekeys } } = state;
    const from = incoming.place.author;
    const contacts = await state.contactsOf(from, members ? from : incoming.to);
    const opened = await openMessage({ ...incoming, own, from, contacts, prekeys, nowMs, members });
    for (const [user, contact] of opened.contacts) state.contacts.set(user, contact);
    if (opened.prekeys !== prekeys) state.changeSelf({ prekeys: opened.prekeys });
    return opened;
}
