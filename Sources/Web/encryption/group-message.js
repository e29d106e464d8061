import { formats, openKey, sealKey } from "./body.js";
import { join, Reader, toHex, u32, u8 } from "./bytes.js";
import { openContent } from "./content.js";
import { checkPayloadLength, messageId, openPayload, sealPayload, seedFor } from "./payload.js";
import { checkSignature, sha256, sign } from "./primitives.js";
import { chainMax, chainStep } from "./ratchet.js";
import { Refused } from "./refused.js";
import { compareMembers, viewOfMembers } from "./views.js";

/** @typedef {import("./chain.js").Chain} Chain */
/** @typedef {import("./members.js").Members} Members */
/** @typedef {import("./sender-key.js").SenderKey} SenderKey */

/**
 * Encrypts a message to a group. Save the returned sender key in the same transaction as the message.
 *
 * @param {object} message
 * @param {import("./device.js").OwnDevice} message.own
 * @param {Chain} message.chain Of this account.
 * @param {Members} message.members
 * @param {import("./sender-key.js").OwnSenderKey} message.senderKey
 * @param {Uint8Array} message.content From `writeContent`.
 * @param {import("./randomness.js").Randomness} message.random
 * @param {import("./payload.js").Seed} [message.seed] Of this content, if it must keep its id.
 */
export async function sealGroupMessage({ own, chain, members, senderKey, content, random, seed: kept }) {
    if (!members.agreed) throw new Refused("members", "nobody who is trusted has confirmed the member list yet");
    const { n } = senderKey.key;
    if (n >= chainMax) throw new Refused("session", "this sender key is used up: make a new one");
    const seed = await seedFor(kept, await viewOfMembers(chain, members), random);
    const address = { from: own.user, device: own.device, to: members.group };
    const payload = await sealPayload(seed.key, address, seed.view, content);
    const step = await chainStep(senderKey.key.chain);
    const start = join(u8(formats.group), (await sha256(senderKey.key.public)).subarray(0, 8), u32(n));
    const unsigned = join(start, await sealKey(step.key, payload, seed.key, start), payload);
    return {
        body: join(unsigned, await sign(senderKey.signingKey, "Roost 1 group message", unsigned)),
        id: await messageId(payload),
        seed,
        senderKey: { ...senderKey, key: { ...senderKey.key, chain: step.chain, n: n + 1 } },
    };
}

/**
 * Takes a body apart. `key` names the sender key that opens it.
 *
 * @param {Uint8Array} body
 */
export function readGroupBody(body) {
    const reader = new Reader(body);
    if (reader.u8() !== formats.group) throw new Refused("format", "this is not a message to a group");
    const [key, n, sealed] = [toHex(reader.take(8)), reader.u32(), reader.take(48)];
    const payload = checkPayloadLength(reader.take(reader.left - 64));
    return { key, n, start: body.subarray(0, 13), sealed, payload, signature: reader.rest() };
}

/**
 * Decrypts a message to a group.
 *
 * @param {object} message
 * @param {string} message.from
 * @param {bigint} message.device
 * @param {Uint8Array} message.body
 * @param {Chain} message.chain Of the sender.
 * @param {Members} message.members
 * @param {SenderKey | undefined} message.senderKey The one that the body names. If it has not come yet, keep the
 *     message and try again after the next `group keys`.
 * @param {number} [message.lifetimeS] From the frame.
 * @param {boolean} [message.hasWaited] The message is tried again. Its author was a member at its place in the order.
 */
export async function openGroupMessage(message) {
    const { from, device, body, chain, members, senderKey, lifetimeS = 0, hasWaited = false } = message;
    const { n, start, sealed, payload, signature } = readGroupBody(body);
    if (!hasWaited && !members.members.includes(from)) throw new Refused("members", `${from} is not a member`);
    if (!senderKey) throw new Refused("session", "the sender key has not come yet");
    await checkSignature(senderKey.public, signature, "Roost 1 group message", body.subarray(0, -64));
    if (n < senderKey.n) throw new Refused("duplicate", "this message was read before, or skipped");
    if (n >= chainMax) throw new Refused("format", `a sender key is good for ${chainMax} messages`);
    let step = await chainStep(senderKey.chain);
    for (let at = senderKey.n; at < n; at++) step = await chainStep(step.chain);
    const payloadKey = await openKey(step.key, payload, sealed, start);
    const { view, content } = await openPayload(payloadKey, { from, device, to: members.group }, payload);
    const agreement = await compareMembers(view, chain, members);
    const isConfirmed = agreement === "same" && members.trusted.includes(from) && !members.returned?.length;
    return {
        id: await messageId(payload),
        content: openContent(content, lifetimeS),
        view,
        agreement,
        senderKey: { ...senderKey, chain: step.chain, n: n + 1 },
        members: isConfirmed && !members.agreed ? { ...members, agreed: true } : members,
    };
}
