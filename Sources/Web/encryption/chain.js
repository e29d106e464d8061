import { isSame, join, Reader, text, u64, u8, utf8 } from "./bytes.js";
import { checkSignature, hmac, sha256, sign } from "./primitives.js";
import { Refused } from "./refused.js";

// Layer 1: the device chain of an account.

/** @typedef {import("./device.js").DeviceKeys} DeviceKeys */

/**
 * What this client knows of the devices of an account. It only grows.
 *
 * @typedef {object} Chain
 * @property {string} user
 * @property {Uint8Array[]} entries
 * @property {Uint8Array[]} heads `heads[n]` is the hash after n entries; `heads[1]` is the account's identity.
 * @property {Map<bigint, DeviceKeys>} devices Those listed now.
 * @property {Map<bigint, DeviceKeys | null>} removed Those listed before; null if their keys are forgotten.
 */

export const entryBytes = 177;
export const entriesMax = 4096;
export const devicesMax = 6;

/** The high half of the id under which a recovery code stands in a chain: "code" in ASCII. */
export const recoveryMark = 0x636f6465n;
/** @param {bigint | string} device A code has no login and no mailbox, and reads no messages. */
export const isRecoveryCode = (device) => BigInt(device) >> 32n === recoveryMark;

const adds = 1;
const removes = 2;
const noKeys = new Uint8Array(64);

/** @param {string} user @returns {Promise<Chain>} */
export async function emptyChain(user) {
    const start = await sha256(join(text("Roost 1 chain"), text(user)));
    return { user, entries: [], heads: [start], devices: new Map(), removed: new Map() };
}

/** @param {Chain} chain */
export const head = (chain) => chain.heads[chain.heads.length - 1];

/** @param {Chain} chain @param {Chain} other @returns {boolean} Whether it begins with all entries of the other one. */
export const continues = (chain, other) => isSame(chain.heads[other.entries.length] ?? [], head(other));

/** @param {Uint8Array} entry */
export const signerOf = (entry) => new Reader(entry.subarray(105)).u64();

/** @param {Uint8Array} entry The device that it adds or removes. */
export const subjectOf = (entry) => new Reader(entry.subarray(33)).u64();

/** @param {Uint8Array} entry */
export const isRemoval = (entry) => entry[32] === 2;

/**
 * The last recovery code, if none has followed it, and another device has ended it in this one's time.
 *
 * @param {Chain} chain
 * @param {bigint} device
 */
export function codeEndedBesides({ entries }, device) {
    const subjects = entries.map(subjectOf);
    const last = subjects.map(isRecoveryCode).lastIndexOf(true);
    const isSeen = subjects.includes(device) && last > subjects.indexOf(device);
    return isSeen && isRemoval(entries[last]) && signerOf(entries[last]) !== device ? `${subjects[last]}` : undefined;
}

/**
 * Returns the longer chain.
 *
 * @param {Chain} chain
 * @param {Uint8Array} entry
 * @returns {Promise<Chain>}
 */
export async function append(chain, entry) {
    if (entry.length !== entryBytes) throw new Refused("format", `an entry has ${entryBytes} bytes`);
    if (chain.entries.length === entriesMax) throw new Refused("chain", "the chain is full");
    const reader = new Reader(entry);
    const before = reader.take(32);
    const change = reader.u8();
    const device = reader.u64();
    const keys = { sign: reader.take(32), agree: reader.take(32) };
    const signer = reader.u64();
    const signature = reader.take(64);

    if (!isSame(before, head(chain))) throw new Refused("chain", "the entry does not follow the last one");
    const devices = new Map(chain.devices);
    const removed = new Map(chain.removed);
    if (change === adds) {
        if (devices.has(device) || removed.has(device)) throw new Refused("chain", "the device was listed before");
        if (devices.size === devicesMax) throw new Refused("chain", `more than ${devicesMax} devices`);
        devices.set(device, keys);
    } else if (change === removes) {
        if (!isSame(join(keys.sign, keys.agree), noKeys)) throw new Refused("chain", "a removal has no keys");
        const gone = devices.get(device);
        if (!gone) throw new Refused("chain", "the removed device is not listed");
        if (devices.size === 1) throw new Refused("chain", "no device would be left");
        devices.delete(device);
        removed.set(device, gone);
    } else {
        throw new Refused("chain", "unknown change");
    }
    // The first device signs itself, every other entry is signed by a device that was listed before it.
    const signers = chain.entries.length === 0 ? devices : chain.devices;
    const signerKeys = signers.get(signer);
    if (!signerKeys) throw new Refused("chain", "the signing device is not listed");
    await checkSignature(signerKeys.sign, signature, "Roost 1 entry", entry.subarray(0, -64));
    return {
        user: chain.user,
        entries: [...chain.entries, entry.slice()],
        heads: [...chain.heads, await sha256(entry)],
        devices,
        removed,
    };
}

/**
 * Appends what the server has beyond the known chain.
 *
 * @param {Chain} chain
 * @param {Uint8Array[]} entries
 */
export async function appendAll(chain, entries) {
    for (const entry of entries) chain = await append(chain, entry);
    return chain;
}

/**
 * The next entry, signed by `own`. It adds the device if there are keys, else it removes it.
 *
 * @param {Chain} chain
 * @param {import("./device.js").OwnDevice} own
 * @param {bigint} device
 * @param {DeviceKeys} [keys]
 */
export async function makeEntry(chain, own, device, keys) {
    const body = join(
        head(chain),
        u8(keys ? adds : removes),
        u64(device),
        keys ? join(keys.sign, keys.agree) : noKeys,
        u64(own.device),
    );
    return join(body, await sign(own.signingKey, "Roost 1 entry", body));
}

/**
 * Forgets the keys of removed devices: nothing of theirs is taken any more. Call it at the first `drained` after the
 * removal, or a day after it.
 *
 * @param {Chain} chain
 * @returns {Chain}
 */
export function forgetRemoved(chain) {
    return { ...chain, removed: new Map(Array.from(chain.removed.keys(), (device) => [device, null])) };
}

/**
 * The keys of a device that may have written a message: one that is listed, or was until recently.
 *
 * @param {Chain} chain
 * @param {bigint} device
 */
export function writerKeys(chain, device) {
    const keys = chain.devices.get(device) ?? chain.removed.get(device);
    if (!keys) throw new Refused("device", `device ${device} of ${chain.user} is not in the chain`);
    return keys;
}

/** @param {DeviceKeys} a @param {DeviceKeys} b */
export const isSameDevice = (a, b) => isSame(a.sign, b.sign) && isSame(a.agree, b.agree);

/**
 * The hash of the entry that has added a device.
 *
 * @param {Chain} chain
 * @param {bigint} device
 */
export function headAfterAdding({ entries, heads }, device) {
    const index = entries.findIndex((entry) => isSame(entry.subarray(32, 41), join(u8(adds), u64(device))));
    return index < 0 ? undefined : heads[index + 1];
}

/**
 * The tag of the old device over the hash of the entry that adds the new one.
 *
 * @param {string} code
 * @param {Uint8Array} entryHash
 */
export const linkAnswer = (code, entryHash) => hmac(utf8(code), join(text("Roost 1 link answer"), entryHash));
