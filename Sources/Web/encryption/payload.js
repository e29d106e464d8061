import { join, Reader, text, u32, u64 } from "./bytes.js";
import { hmac, seal, sha256, unseal } from "./primitives.js";
import { Refused } from "./refused.js";

// Layer 5: the payload. It is encrypted once, under a random key, and is the same for all readers.

/**
 * Who wrote the message, and to whom: a user or a group.
 *
 * @typedef {{ from: string, device: bigint, to: string }} Address
 */

/**
 * What the sender knew: how long its own device chain was, and the reader's chain or the version of the group's list.
 *
 * @typedef {{ own: number, other: number, hash: Uint8Array }} View
 */

const step = 160;
const viewBytes = 24;

/**
 * @param {number} own
 * @param {Uint8Array} ownHead
 * @param {number} other
 * @param {Uint8Array} otherHead Or the hash of the group's list.
 * @returns {Promise<View>}
 */
export const viewOf = async (own, ownHead, other, otherHead) => ({
    own, other, hash: (await sha256(join(ownHead, otherHead))).slice(0, 16),
});

/** @param {View} view */
export const encodeView = ({ own, other, hash }) => join(u32(own), u32(other), hash);

/** @param {Address} address */
const aad = ({ from, device, to }) => join(text("Roost 1 payload"), text(from), u64(device), text(to));

/**
 * @param {Uint8Array} key Random, for this payload only.
 * @param {Address} address
 * @param {View} view
 * @param {Uint8Array} content
 */
export function sealPayload(key, address, view, content) {
    const length = viewBytes + content.length + 1;
    const plaintext = new Uint8Array(Math.ceil(length / step) * step);
    plaintext.set(join(encodeView(view), content, Uint8Array.of(0x80)));
    return seal(key, plaintext, aad(address));
}

/**
 * @param {Uint8Array} key
 * @param {Address} address As the frame says. Another one does not open the payload.
 * @param {Uint8Array} payload
 */
export async function openPayload(key, address, payload) {
    const plaintext = await unseal(key, payload, aad(address));
    let end = plaintext.length - 1;
    while (end > 0 && plaintext[end] === 0) end--;
    if (end < viewBytes || plaintext[end] !== 0x80) throw new Refused("format", "the padding is wrong");
    const reader = new Reader(plaintext.subarray(0, end));
    return { view: { own: reader.u32(), other: reader.u32(), hash: reader.take(16) }, content: reader.rest() };
}

/**
 * Refuses a payload that cannot be one by its length.
 *
 * @param {Uint8Array} payload
 */
export function checkPayloadLength(payload) {
    if (payload.length < step + 16 || payload.length % step !== 16) {
        throw new Refused("format", "a payload has a multiple of 160 bytes and a tag");
    }
    return payload;
}

/**
 * The id by which edits, reactions and replies name a message. No sender can choose it.
 *
 * @param {Uint8Array} payload
 */
export const messageId = async (payload) => (await sha256(payload)).slice(0, 16);

/**
 * With the same content and address, a seed gives the same payload again, and so the same id. It must never seal
 * anything else, because the nonce is fixed. Until the first encryption it has no view, and only derives other keys.
 *
 * @typedef {{ key: Uint8Array, view?: View }} Seed
 */

/**
 * @param {Seed | undefined} kept
 * @param {View} view The present one.
 * @param {import("./randomness.js").Randomness} random
 * @returns {Promise<Required<Seed>>}
 */
export async function seedFor(kept, view, random) {
    if (kept?.view) return { key: kept.key, view: kept.view };
    return { key: kept ? await hmac(kept.key, encodeView(view)) : random.bytes(32), view };
}
