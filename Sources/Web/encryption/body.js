import { join, Reader, text, u32, u64, u8, utf8 } from "./bytes.js";
import { openingBytes } from "./handshake.js";
import { checkPayloadLength } from "./payload.js";
import { hmac, seal, sha256, unseal } from "./primitives.js";
import { headerBytes } from "./ratchet.js";
import { Refused } from "./refused.js";

// Layer 6: the body of a message to a person: a slot with the payload's key for each device, then the payload.

/** The first byte of a body names its format. */
export const formats = Object.freeze({ person: 1, group: 2, devices: 3, report: 4, divided: 5 });

export const slotsMax = 11;
/** This many slots fit into a divided body beside a sender key, also with openings and the longest names. */
export const dividedSlotsMax = 48;
const sealedBytes = 48;

/**
 * @typedef {object} Slot
 * @property {bigint} device
 * @property {Uint8Array} session
 * @property {Uint8Array | null} opening
 * @property {Uint8Array} header
 * @property {Uint8Array} start All of it before the sealed key.
 * @property {Uint8Array} sealed
 */

/**
 * The key that seals the payload's key. It depends on the payload, so nobody can put another one in its place, and a
 * client whose database was rolled back repeats no key.
 *
 * @param {Uint8Array} messageKey
 * @param {Uint8Array} payload
 */
const slotKey = async (messageKey, payload) => hmac(messageKey, await sha256(payload));

/**
 * @param {Uint8Array} messageKey
 * @param {Uint8Array} payload
 * @param {Uint8Array} payloadKey
 * @param {Uint8Array} aad
 */
export const sealKey = async (messageKey, payload, payloadKey, aad) =>
    seal(await slotKey(messageKey, payload), payloadKey, aad);

/**
 * @param {Uint8Array} messageKey
 * @param {Uint8Array} payload
 * @param {Uint8Array} sealed
 * @param {Uint8Array} aad
 */
export const openKey = async (messageKey, payload, sealed, aad) =>
    unseal(await slotKey(messageKey, payload), sealed, aad);

/**
 * @param {bigint} device The reader.
 * @param {{ id: Uint8Array, opening: Uint8Array | null }} session
 * @param {Uint8Array} header
 * @param {Uint8Array} messageKey
 * @param {Uint8Array} payload
 * @param {Uint8Array} payloadKey
 */
export async function makeSlot(device, { id, opening }, header, messageKey, payload, payloadKey) {
    const start = join(u64(device), u8(opening ? 1 : 0), id, opening ?? new Uint8Array(), header);
    return join(start, await sealKey(messageKey, payload, payloadKey, start));
}

/** @param {Uint8Array[]} slots @param {Uint8Array} payload */
export function joinBody(slots, payload) {
    if (slots.length < 1 || slots.length > slotsMax) throw new RangeError(`a body has 1 to ${slotsMax} slots`);
    return join(u8(formats.person), u8(slots.length), ...slots, payload);
}

/** The end of a note: a first slot for device 0, which no account has. Clients of every release skip it. */
export const noteEnd = 107;

/** @param {Uint8Array} body @param {number} [atMs] The note is added if there is a time, and room for it. */
export function withNote(body, atMs) {
    if (atMs === undefined || body[1] >= slotsMax) return body;
    const start = new Uint8Array(noteEnd);
    start.set([body[0], body[1] + 1]);
    start.set(u64(BigInt(atMs)), 11);
    return join(start, body.slice(2));
}

/** @param {Uint8Array} body @returns {number} The time in its note; -1 without one. */
export function noteOf(body) {
    if (body[0] !== formats.person || body.length <= noteEnd || body.slice(2, 11).some(Boolean)) return -1;
    return Number(new DataView(body.slice(11, 19).buffer).getBigUint64(0));
}

/**
 * A body to a group, of which the nodes give each member only its own slots and the payload.
 *
 * @param {Uint8Array[]} slots
 * @param {{ user: string }[]} readers One for each slot.
 * @param {Uint8Array} payload
 */
export function divideBody(slots, readers, payload) {
    const parts = [...new Set(readers.map(({ user }) => user))].map((user) => {
        const part = joinBody(slots.filter((_, i) => readers[i].user === user), new Uint8Array());
        return join(text(user), u32(part.length), part);
    });
    return join(u8(formats.divided), utf8("divided"), u8(parts.length), ...parts, payload);
}

/**
 * Takes a body apart.
 *
 * @param {Uint8Array} body
 */
export function readBody(body) {
    const reader = new Reader(body);
    if (reader.u8() !== formats.person) throw new Refused("format", "this is not a message to a person");
    const count = reader.u8();
    if (count < 1 || count > slotsMax) throw new Refused("format", `a body has 1 to ${slotsMax} slots`);
    /** @type {Map<bigint, Slot>} */
    const slots = new Map();
    for (let i = 0; i < count; i++) {
        const address = reader.take(9);
        const device = new DataView(address.buffer).getBigUint64(0);
        if (address[8] > 1 || slots.has(device)) throw new Refused("format", "a slot is broken or comes twice");
        const session = reader.take(8);
        const opening = address[8] === 1 ? reader.take(openingBytes) : null;
        const header = reader.take(headerBytes);
        const start = join(address, session, opening ?? new Uint8Array(), header);
        slots.set(device, { device, session, opening, header, start, sealed: reader.take(sealedBytes) });
    }
    return { slots, payload: checkPayloadLength(reader.rest()) };
}
