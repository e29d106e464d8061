import { loadAccount } from "../account/account.js";
import { copyOf, storeFiles } from "../files/stored-file.js";
import { preferences } from "../history/local-store.js";

// What another app shares with Roost: see `share_target` in the manifest. It waits on this device for the page.

/** @typedef {{ id: string, text: string, files: File[] }} Shared */

/** Any web page can post this form. */
export const sharedBytesMax = 250_000_000;
export const sharedFilesMax = 100;

/** `house.js` looks for it at the start, and `start.js` deletes it when the login ends. */
const key = "shared";
const lock = "roost: shared";
/** The page there says why. */
const paths = { failed: "/#/share", large: "/#/share/large" };

/**
 * The answer for the form of the manifest; undefined for all other requests.
 *
 * @param {Request} request
 */
export function answerShare(request) {
    const { origin, pathname } = new URL(request.url);
    if (request.method !== "POST" || origin !== location.origin || pathname !== "/share") return undefined;
    return keep(request).catch(() => paths.failed).then((path) => Response.redirect(origin + path, 303));
}

const tokenNow = async () => (await loadAccount())?.token;

/** @param {Request} request @returns {Promise<FormData | undefined>} It stops reading one that is too large. */
async function formOf(request) {
    let bytes = 0;
    // A worker sees no `Content-Length`, and in Firefox no `body`.
    const body = (request.body ?? (await request.blob()).stream()).pipeThrough(new TransformStream({
        transform(chunk, stream) {
            bytes += chunk.length;
            if (bytes > sharedBytesMax) stream.terminate();
            else stream.enqueue(chunk);
        },
    }));
    const content = await new Response(body).blob();
    return bytes > sharedBytesMax ? undefined : new Response(content, { headers: request.headers }).formData();
}

/** @param {Request} request @returns {Promise<string>} Where the page opens. */
async function keep(request) {
    const token = await tokenNow();
    if (!token) return "/";
    const form = await formOf(request);
    if (!form || form.getAll("files").length > sharedFilesMax) return paths.large;
    const [title, words, url] = ["title", "text", "url"].map((name) => form.get(name))
        .map((value) => (typeof value === "string" ? value.replaceAll("\r\n", "\n").trim() : ""));
    const files = form.getAll("files").flatMap((file) => (typeof file === "string" || !file.name ? [] : file));
    // Apps repeat the title and the address in the text. With files, the title is only their name.
    const unsaid = (/** @type {string} */ part) => !words.includes(part) && part;
    const text = [files.length === 0 && unsaid(title), words, unsaid(url)].filter(Boolean).join("\n");
    if (!text && files.length === 0) return paths.failed;
    const id = crypto.randomUUID();
    await navigator.locks.request(lock, () =>
        storeFiles(files, (stored) => preferences.put(key, { id, text, files: stored })));
    // A logout has come meanwhile. Whoever logs in next must not find it.
    if (await tokenNow() !== token) await forgetShared(id);
    return "/";
}

/** @returns {Promise<Shared | undefined>} */
export async function readShared() {
    const stored = await preferences.get(key);
    return stored && { ...stored, files: await Promise.all(stored.files.map(copyOf)) };
}

/** @param {string} id A later share stays. @returns {Promise<void>} */
export const forgetShared = (id) => navigator.locks.request(lock, async () => {
    if ((await preferences.get(key))?.id === id) await preferences.delete(key);
});
