import { toBase64Url } from "../encryption/bytes.js";

// Copies of files, so that photos open without a network, and after the server has deleted them. They stay encrypted:
// when a message is deleted, its copy can no longer be read.

const cacheName = "files";
const fileBytesMax = 16_000_000;
/** Beyond this part of the browser's quota nothing is added: messages need the room. */
const quotaPartMax = 0.5;

/** @param {Uint8Array} id */
const pathOf = (id) => `/v1/media/${toBase64Url(id)}`;

/** @param {Uint8Array} id */
export const keptFile = (id) =>
    globalThis.caches?.match(pathOf(id), { cacheName }).then((kept) => kept?.blob()).catch(() => undefined);

/** @param {Uint8Array} id @param {Blob} stored Already checked against the id. */
export async function keepFile(id, stored) {
    try {
        const { usage = 0, quota = 0 } = await navigator.storage.estimate();
        if (stored.size > fileBytesMax || usage > quota * quotaPartMax) return;
        await (await caches.open(cacheName)).put(pathOf(id), new Response(stored));
    } catch {
        // Without a copy, the file is loaded again.
    }
}

export const forgetFiles = () => caches.delete(cacheName).catch(() => false);
