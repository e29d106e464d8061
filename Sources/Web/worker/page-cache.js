import { toBase64Url, utf8 } from "../encryption/bytes.js";
import { sha256 } from "../encryption/primitives.js";
import { loadLanguage } from "../languages/choice.js";

// The files of one release, so that the page opens at once, and without the server.

const prefix = "release ";

/** @param {ArrayBuffer} bytes */
const hashOf = async (bytes) => toBase64Url(await sha256(new Uint8Array(bytes)));

/**
 * Loads all files. It fails if one belongs to another release, as can happen while a cluster is upgraded: modules of
 * two releases must not meet. The browser tries again at the next visit.
 *
 * @param {Release} release
 */
export async function keepRelease({ paths, hash }) {
    const files = await Promise.all(paths.map(async (path) => {
        const response = await fetch(path);
        return { path, response, hash: await hashOf(await response.clone().arrayBuffer()) };
    }));
    const loaded = await hashOf(utf8(files.map((file) => file.hash).join("")));
    if (loaded !== hash) throw new Error("the nodes serve files of different releases");
    const cache = await caches.open(prefix + hash);
    await Promise.all(files.map(({ path, response }) => cache.put(path, response)));
}

/** @param {Release} release */
export async function deleteOtherReleases({ hash }) {
    for (const name of await caches.keys()) {
        if (name.startsWith(prefix) && name !== prefix + hash) await caches.delete(name);
    }
}

/**
 * The answer for a file of the page; undefined for all other requests.
 *
 * @param {Request} request
 * @param {Release} release
 */
export function answer(request, { paths, hash }) {
    const { origin, pathname } = new URL(request.url);
    if (request.method !== "GET" || origin !== location.origin || !paths.includes(pathname)) return undefined;
    const kept = caches.match(pathname, { cacheName: prefix + hash, ignoreVary: true });
    return kept.then((response) => response ?? fetch(request));
}

/**
 * Call it before each notification: the person may have chosen another language since the worker started.
 *
 * @param {Release} release
 */
export const loadKeptLanguage = (release) => loadLanguage((path) => answer(new Request(path), release) ?? fetch(path));
