import { toBase64Url, utf8 } from "../encryption/bytes.js";
import { sha256 } from "../encryption/primitives.js";

// The files of one release, so that the page opens at once, and without the server.

const prefix = "release ";

/** @typedef {Record<string, string>} Hashes */

/** @type {Promise<string> | undefined} */
let ownName;
/** @param {Hashes} hashes */
const cacheName = (hashes) => ownName ??= sha256(utf8(JSON.stringify(hashes))).then((hash) => prefix + toBase64Url(hash));

/**
 * Loads all files. It fails if one belongs to another release, as can happen while a cluster is upgraded: modules of
 * two releases must not meet. The browser tries again at the next visit.
 *
 * @param {Hashes} hashes
 */
export async function keepRelease(hashes) {
    const cache = await caches.open(await cacheName(hashes));
    await Promise.all(Object.entries(hashes).map(async ([path, hash]) => {
        const response = await fetch(path);
        const bytes = new Uint8Array(await response.clone().arrayBuffer());
        if (toBase64Url(await sha256(bytes)) !== hash) throw new Error(`${path} belongs to another release`);
        await cache.put(path, response);
    }));
}

/** @param {Hashes} hashes */
export async function deleteOtherReleases(hashes) {
    for (const name of await caches.keys()) {
        if (name.startsWith(prefix) && name !== await cacheName(hashes)) await caches.delete(name);
    }
}

/**
 * The answer for a file of the page; undefined for all other requests.
 *
 * @param {Request} request
 * @param {Hashes} hashes
 */
export function answer(request, hashes) {
    const { origin, pathname } = new URL(request.url);
    if (request.method !== "GET" || origin !== location.origin || !(pathname in hashes)) return undefined;
    return cacheName(hashes).then((cacheName) => caches.match(pathname, { cacheName, ignoreVary: true }))
        .then((kept) => kept ?? fetch(request));
}
