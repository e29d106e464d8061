import { loadAccount } from "../account/account.js";
import { copyOf, storeFiles } from "../files/stored-file.js";
import { preferences } from "../history/local-store.js";

// What another app shares with Roost: see `share_target` in the manifest. It waits on this device for the page.

/** @typedef {{ text: string, files: File[] }} Shared */

/** `start.js` deletes it when the login ends. */
const key = "shared";
/** The page there asks for the chat. */
const choicePath = "/#/share";

/**
 * The answer for the form of the manifest; undefined for all other requests.
 *
 * @param {Request} request
 */
export function answerShare(request) {
    const { origin, pathname } = new URL(request.url);
    if (request.method !== "POST" || origin !== location.origin || pathname !== "/share") return undefined;
    // After a failure the page finds nothing, and says so.
    return keep(request).catch(() => choicePath).then((path) => Response.redirect(origin + path, 303));
}

const tokenNow = async () => (await loadAccount())?.token;

/** @param {Request} request @returns {Promise<string>} Where the page opens. */
async function keep(request) {
    await preferences.delete(key);
    const form = await request.formData();
    const token = await tokenNow();
    if (!token) return "/";
    const [title, words, url] = ["title", "text", "url"].map((name) => form.get(name))
        .map((value) => (typeof value === "string" ? value.replaceAll("\r\n", "\n").trim() : ""));
    const files = form.getAll("files").flatMap((file) => (typeof file === "string" || !file.name ? [] : file));
    // Apps repeat the title and the address in the text. With files, the title is only their name.
    const unsaid = (/** @type {string} */ part) => !words.includes(part) && part;
    const text = [files.length === 0 && unsaid(title), words, unsaid(url)].filter(Boolean).join("\n");
    if (text || files.length > 0) await storeFiles(files, (stored) => preferences.put(key, { text, files: stored }));
    if (await tokenNow() === token) return choicePath;
    // A logout has come meanwhile. Whoever logs in next must not find it.
    await preferences.delete(key);
    return "/";
}

/** @returns {Promise<Shared | undefined>} It is then no longer stored. */
export async function takeShared() {
    const stored = await preferences.get(key);
    const shared = stored && { text: stored.text, files: await Promise.all(stored.files.map(copyOf)) };
    await preferences.delete(key);
    return shared;
}
