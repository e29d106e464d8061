import { isSame } from "./bytes.js";
import { divideBody, joinBody, makeSlot, openKey, readBody } from "./body.js";
import { writerKeys } from "./chain.js";
import { withSessions } from "./contact.js";
import { openContent } from "./content.js";
import { acceptSession, beginSession, readOpening } from "./handshake.js";
import { messageId, openPayload, sealPayload, seedFor } from "./payload.js";
import { readPrekey, withSession } from "./prekey.js";
import { keyFor, nextToSend, readHeader } from "./ratchet.js";
import { Refused } from "./refused.js";
import { findSession, nextRead, sessionToSend, withChanged, withUsed } from "./sessions.js";
import { compareChains, compareMembers, viewOfChains, viewOfMembers } from "./views.js";

// Messages to a person: layers 1 to 6 put together. Both functions change nothing that they are given. They return the
// changed contacts and prekeys; save these in the same transaction as the message.

/** @typedef {import("./contact.js").Contact} Contact */
/** @typedef {import("./device.js").OwnDevice} OwnDevice */
/** @typedef {import("./prekey.js").OwnPrekey} OwnPrekey */
/** @typedef {import("./sessions.js").Session} Session */
/** @typedef {{ user: string, device: bigint }} Reader */

const answerAfter = 100;

/** @param {OwnDevice} own @param {string} user @param {bigint} device */
const isOwn = (own, user, device) => own.user === user && own.device === device;

/**
 * Encrypts a message for all devices of a person and for the other devices of this account. A device without a session
 * and without a prekey is left out. If that leaves none of the person's devices, the message has to wait: `prekey`.
 *
 * @param {object} message
 * @param {OwnDevice} message.own
 * @param {string} message.to
 * @param {ReadonlyMap<string, Contact>} message.contacts At least the person and this account.
 * @param {ReadonlyMap<string, ReadonlyMap<bigint, Uint8Array>>} [message.prekeys] From the server, by user and device.
 * @param {Uint8Array} message.content From `writeContent`.
 * @param {number} message.nowMs
 * @param {import("./randomness.js").Randomness} message.random
 * @param {Reader[]} [message.only] Write only to these devices.
 * @param {import("./members.js").Members} [message.members] If `to` is a group: its list.
 * @param {import("./payload.js").Seed} [message.seed] Of this content, if it must keep its id.
 * @param {boolean} [message.renew] Begin new sessions, each week, with an empty message.
 * @param {boolean} [message.divides] The nodes divide a body among the members of a group.
 */
export async function sealMessage(message) {
    const { own, to, contacts, prekeys, content, nowMs, random, only, members, renew, divides } = message;
    const { chain } = contactOf(contacts, own.user);
    const view = await (members ? viewOfMembers(chain, members) : viewOfChains(chain, contactOf(contacts, to).chain));
    const seed = await seedFor(message.seed, view, random);
    const address = { from: own.user, device: own.device, to };
    const payload = await sealPayload(seed.key, address, seed.view, content);
    /** @type {Map<string, Contact>} */
    const changed = new Map();
    /** @type {Uint8Array[]} */
    const slots = [];
    /** @type {Reader[]} */
    const readers = [];
    for (const reader of only ?? readersOf(own, to, contacts)) {
        const contact = changed.get(reader.user) ?? contactOf(contacts, reader.user);
        let sessions = contact.sessions.get(reader.device) ?? [];
        let session = renew ? undefined : sessionToSend(sessions, nowMs);
        if (!session) {
            const published = prekeys?.get(reader.user)?.get(reader.device);
            if (!published) continue;
            try {
                session = await begin(own, reader, writerKeys(contact.chain, reader.device), published, nowMs, random);
            } catch (error) {
                // A member with an unusable prekey must not keep a sender key from the others.
                if (members && error instanceof Refused) continue;
                throw error;
            }
            sessions = withUsed(sessions, session, nowMs);
        }
        const { ratchet, header, key: messageKey } = await nextToSend(session.ratchet, random);
        slots.push(await makeSlot(reader.device, session, header, messageKey, payload, seed.key));
        readers.push(reader);
        sessions = withChanged(sessions, { ...session, ratchet });
        changed.set(reader.user, withSessions(contact, reader.device, sessions));
    }
    if (!readers.some(({ user }) => members || user === to)) throw new Refused("prekey", `${to} has no prekey yet`);
    const body = members && divides ? divideBody(slots, readers, payload) : joinBody(slots, payload);
    return { body, id: await messageId(payload), contacts: changed, readers, view, seed };
}

/** @param {ReadonlyMap<string, Contact>} contacts @param {string} user */
function contactOf(contacts, user) {
    const contact = contacts.get(user);
    if (!contact) throw new TypeError(`the contact ${user} is missing`);
    return contact;
}

/** @param {OwnDevice} own @param {string} to @param {ReadonlyMap<string, Contact>} contacts */
function readersOf(own, to, contacts) {
    return [...new Set([to, own.user])].sort().flatMap((user) =>
        [...contactOf(contacts, user).chain.devices.keys()]
            .filter((device) => !isOwn(own, user, device))
            .sort((a, b) => (a < b ? -1 : 1))
            .map((device) => ({ user, device })),
    );
}

/**
 * @param {OwnDevice} own
 * @param {Reader} reader
 * @param {import("./device.js").DeviceKeys} keys
 * @param {Uint8Array} published
 * @param {number} nowMs
 * @param {import("./randomness.js").Randomness} random
 * @returns {Promise<Session>}
 */
async function begin(own, { user, device }, keys, published, nowMs, random) {
    const prekey = await readPrekey(published, user, device, keys);
    const begun = await beginSession(own, { user, device, keys }, prekey, random);
    return { ...begun, lastRead: 0, begunAtMs: nowMs, replacedAtMs: null };
}

/**
 * Decrypts a message to this person, or one that another device of this account has written to somebody.
 *
 * If `agreement` is not `same`, fetch both chains and call `compareChains` again with `view`.
 * If `answer` is true, write `{"type": "answer"}` back to this device, so that the ratchet turns or the other side
 * learns of our devices. Answer only people whom this person has written to or accepted, and once an hour at most.
 *
 * @param {object} message
 * @param {OwnDevice} message.own
 * @param {string} message.from
 * @param {bigint} message.device Of the sender.
 * @param {string} message.to
 * @param {Uint8Array} message.body
 * @param {ReadonlyMap<string, Contact>} message.contacts At least the sender, the recipient and this account.
 * @param {OwnPrekey[]} message.prekeys Of this device.
 * @param {number} message.nowMs
 * @param {number} [message.lifetimeS] From the frame.
 * @param {import("./members.js").Members} [message.members] If `to` is a group: its list.
 */
export async function openMessage({ own, from, device, to, body, contacts, prekeys, nowMs, lifetimeS = 0, members }) {
    const { slots, payload } = readBody(body);
    const slot = slots.get(own.device);
    if (!slot) throw new Refused("no slot", "the message was not encrypted for this device");
    const contact = contactOf(contacts, from);
    const party = { user: from, device, keys: writerKeys(contact.chain, device) };
    const sessions = contact.sessions.get(device) ?? [];
    const known = findSession(sessions, slot.session);
    const session = known ?? (await accept(own, party, slot, prekeys, nowMs));
    const { ratchet, key: messageKey } = await keyFor(session.ratchet, slot.header);
    const key = await openKey(messageKey, payload, slot.sealed, slot.start);
    const { view, content } = await openPayload(key, { from, device, to }, payload);
    const read = openContent(content, lifetimeS);

    const used = { ...session, ratchet, opening: null, lastRead: nextRead(sessions) };
    const ours = contactOf(contacts, own.user).chain;
    const isBehind = to === own.user && from !== own.user && view.other < ours.entries.length;
    const hasNotAnswered = ratchet.sendChain === null;
    return {
        id: await messageId(payload),
        content: read,
        view,
        agreement: await (members
            ? compareMembers(view, contact.chain, members)
            : compareChains(view, contact.chain, contactOf(contacts, to).chain)),
        answer: isBehind || (hasNotAnswered && (!!slot.opening || readHeader(slot.header).n >= answerAfter)),
        contacts: new Map([[from, withSessions(contact, device, withUsed(sessions, used, nowMs))]]),
        prekeys: known ? prekeys : withSession(prekeys, readOpening(openingOf(slot)).prekey, session.id),
    };
}

/** @param {import("./body.js").Slot} slot */
function openingOf({ opening }) {
    if (!opening) throw new Refused("session", "this session is unknown, and the message has no opening");
    return opening;
}

/**
 * @param {OwnDevice} own
 * @param {import("./handshake.js").Party} party
 * @param {import("./body.js").Slot} slot
 * @param {OwnPrekey[]} prekeys
 * @param {number} nowMs
 * @returns {Promise<Session>}
 */
async function accept(own, party, slot, prekeys, nowMs) {
    const opening = openingOf(slot);
    const id = readOpening(opening).prekey;
    const prekey = prekeys.find((candidate) => candidate.id === id);
    if (!prekey) throw new Refused("prekey", `prekey ${id} is unknown or deleted`);
    const accepted = await acceptSession(own, party, prekey, opening);
    if (!isSame(accepted.id, slot.session)) throw new Refused("tampered", "the opening belongs to another session");
    return { ...accepted, lastRead: 0, begunAtMs: nowMs, replacedAtMs: null };
}
