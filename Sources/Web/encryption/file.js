import { isSame, join } from "./bytes.js";
import { seal, sha256, unseal } from "./primitives.js";
import { Refused } from "./refused.js";

// Layer 8: files. They are read and written in pieces, so their size does not matter for memory.

/**
 * Bytes that can be read in pieces: a file, a download, or a test's array.
 *
 * @typedef {{ size: number, read: (start: number, end: number) => Promise<Uint8Array> }} Source
 */

export const chunkBytes = 64 * 1024;
export const tagBytes = 16;
const partBytes = 1024 * 1024;

/** @param {Blob} blob @returns {Source} */
export const blobSource = (blob) => ({
    size: blob.size,
    read: async (start, end) => new Uint8Array(await blob.slice(start, end).arrayBuffer()),
});

/**
 * The Padmé length: at most 12 % more, and few different lengths.
 *
 * @param {number} size
 */
export function paddedLength(size) {
    if (size < 2) return size;
    const exponent = size.toString(2).length - 1;
    const step = 2 ** (exponent - exponent.toString(2).length);
    return Math.ceil(size / step) * step;
}

/** @param {number} size */
const chunkCount = (size) => Math.max(1, Math.ceil(paddedLength(size) / chunkBytes));

/**
 * The number of stored bytes of a file.
 *
 * @param {number} size
 */
export const storedLength = (size) => paddedLength(size) + chunkCount(size) * tagBytes;

/** @param {number} index @param {number} count */
function nonce(index, count) {
    const out = new Uint8Array(12);
    new DataView(out.buffer).setBigUint64(3, BigInt(index));
    out[11] = index === count - 1 ? 1 : 0;
    return out;
}

/**
 * Encrypts a file, chunk by chunk. The result is the same each time, so an upload can begin after `fileId` has read all
 * of it once, and can go on after a break.
 *
 * @param {Uint8Array} key 32 random bytes, for this file only.
 * @param {Source} source
 */
export async function* sealFile(key, source) {
    const padded = paddedLength(source.size);
    const count = chunkCount(source.size);
    for (let index = 0; index < count; index++) {
        const start = index * chunkBytes;
        const plaintext = new Uint8Array(Math.min(chunkBytes, padded - start));
        const end = Math.min(start + plaintext.length, source.size);
        if (start < end) plaintext.set(await source.read(start, end));
        yield seal(key, plaintext, new Uint8Array(), nonce(index, count));
    }
}

/**
 * The id of a file: a hash over the hash of each stored MiB.
 *
 * @param {AsyncIterable<Uint8Array> | Uint8Array[]} stored
 */
export async function fileId(stored) {
    const part = new Uint8Array(partBytes);
    const hashes = [];
    let held = 0;
    for await (let bytes of stored) {
        while (bytes.length > 0) {
            const taken = bytes.subarray(0, partBytes - held);
            part.set(taken, held);
            held += taken.length;
            bytes = bytes.subarray(taken.length);
            if (held === partBytes) {
                hashes.push(await sha256(part));
                held = 0;
            }
        }
    }
    if (held > 0) hashes.push(await sha256(part.subarray(0, held)));
    return sha256(join(...hashes));
}

/** @param {Source} stored @param {Uint8Array} id */
export const hasId = async (stored, id) => isSame(await fileId(parts(stored)), id);

/** @param {Source} source */
async function* parts({ size, read }) {
    for (let at = 0; at < size; at += partBytes) yield read(at, Math.min(at + partBytes, size));
}

/**
 * Decrypts one chunk. Its tag shows that it is in its place, and from somebody who has the key.
 *
 * @param {{ key: Uint8Array, size: number }} file
 * @param {number} index
 * @param {Uint8Array} sealed
 */
export const openChunk = ({ key, size }, index, sealed) =>
    unseal(key, sealed, new Uint8Array(), nonce(index, chunkCount(size)));

/**
 * Checks a stored file as a whole, then decrypts it chunk by chunk.
 *
 * @param {{ id: Uint8Array, key: Uint8Array, size: number }} file From the message that names the file.
 * @param {Source} stored
 */
export async function* openFile({ id, key, size }, stored) {
    if (!Number.isSafeInteger(size) || size < 0 || stored.size !== storedLength(size)) {
        throw new Refused("format", "the stored file has another length than the message says");
    }
    // The encryption alone would let a sender craft a file that opens with two keys. The id rules that out.
    if (!(await hasId(stored, id))) throw new Refused("tampered", "this is not the file of the message");
    const count = chunkCount(size);
    for (let index = 0; index < count; index++) {
        const start = index * (chunkBytes + tagBytes);
        const sealed = await stored.read(start, Math.min(start + chunkBytes + tagBytes, stored.size));
        const plaintext = await openChunk({ key, size }, index, sealed);
        yield plaintext.subarray(0, Math.max(0, size - index * chunkBytes));
    }
}
