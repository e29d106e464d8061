import { toBase64Url } from "../encryption/bytes.js";
import { preferences } from "../history/local-store.js";

// Copies of files, so that they open without a network, and after the server has deleted them. They stay encrypted:
// when a message is deleted, its copy can no longer be read.

const cacheName = "files";
/** Beyond this part of the browser's quota nothing is added: messages need the room. */
const quotaPartMax = 0.8;

/** @param {Uint8Array} id */
const pathOf = (id) => `/v1/media/${toBase64Url(id)}`;

/** @param {Uint8Array} id */
export const keptFile = (id) =>
    globalThis.caches?.match(pathOf(id), { cacheName }).then((kept) => kept?.blob()).catch(() => undefined);

/** @returns {Promise<Set<string>>} The ids in base64url. */
export async function keptIds() {
    const requests = await globalThis.caches?.open(cacheName).then((cache) => cache.keys()).catch(() => []) ?? [];
    return new Set(requests.map(({ url }) => url.slice(url.lastIndexOf("/") + 1)));
}

/** @returns {Promise<{ used: number, budget: number }>} The bytes of all of Roost. WebKitGTK tells neither. */
export async function room() {
    const [{ usage = 0, quota = Infinity } = {}, chosen] = await Promise.all(
        [navigator.storage?.estimate(), preferences.get("budget")]);
    return { used: usage, budget: Math.min(chosen || Infinity, quota * quotaPartMax) };
}

/** @param {Uint8Array} id @param {Blob} stored Already checked against the id. @returns {Promise<boolean>} */
export async function keepFile(id, stored) {
    try {
        const { used, budget } = await room();
        if (used + stored.size > budget) return false;
        await (await caches.open(cacheName)).put(pathOf(id), new Response(stored));
        return true;
    } catch {
        return false;
    }
}

/** @param {Uint8Array} id */
export const forgetFile = (id) =>
    globalThis.caches?.open(cacheName).then((cache) => cache.delete(pathOf(id))).catch(() => false);
