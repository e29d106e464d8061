import { join } from "../encryption/bytes.js";
import { chunkBytes, openChunk, storedLength, tagBytes } from "../encryption/file.js";
import { fetchStored } from "./download.js";

/**
 * @typedef {object} Part
 * @property {string} to The question, or `all`.
 * @property {number} status
 * @property {Record<string, string>} [headers]
 * @property {Uint8Array} [bytes]
 * @property {string} [rest] The range that follows the bytes in the same response.
 */

export const streamPrefix = "/stream/";

/**
 * The bytes that a `Range` header asks for, without `end`; undefined if the file has none of them.
 *
 * @param {string} header
 * @param {number} size
 */
export function rangeOf(header, size) {
    const [, first = "", last = ""] = /^bytes=(\d*)-(\d*)$/.exec(header) ?? [];
    const start = first ? Number(first) : Math.max(0, size - Number(last));
    const end = first && last ? Math.min(size, Number(last) + 1) : size;
    return start < end ? { start, end } : undefined;
}

/**
 * Loads and decrypts only the chunks that hold a range. Their tags are checked, but the id cannot be.
 *
 * @param {import("../api/api.js").Api} api
 * @param {import("../history/body.js").NamedFile} file
 * @param {{ start: number, end: number }} range
 * @param {AbortSignal} [signal]
 */
export async function readRange(api, file, { start, end }, signal) {
    const sealedBytes = chunkBytes + tagBytes;
    const first = Math.floor(start / chunkBytes);
    const count = Math.ceil(end / chunkBytes) - first;
    const from = first * sealedBytes;
    const length = Math.min(count * sealedBytes, storedLength(file.size) - from);
    const headers = { Range: `bytes=${from}-${from + length - 1}` };
    const stored = new Uint8Array(await (await fetchStored(api, file.id, length, { headers, signal })).arrayBuffer());
    const chunks = await Promise.all(Array.from({ length: count }, (_, i) =>
        openChunk(file, first + i, stored.subarray(i * sealedBytes, (i + 1) * sealedBytes))));
    return join(...chunks).subarray(start - first * chunkBytes, end - first * chunkBytes);
}
