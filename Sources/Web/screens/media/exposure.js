import { Refusal } from "../../api/api.js";
import { ask } from "../../elements/dialogs.js";
import { t } from "../../languages/text.js";
import { list } from "../../wording/words.js";
import { nameOf } from "./file-loading.js";

// A file whose position cannot be removed leaves only when the person has said so.

/** @typedef {import("../../history/body.js").NamedFile} NamedFile */

/** One answer serves for all chats to which a file is forwarded. */
const agreed = /** @type {WeakSet<NamedFile>} */ (new WeakSet());

/** @param {string[]} names */
export const exposureOf = (names) => t(
    "Roost cannot remove location and camera data from {names}. Readers get what is in there.", { names: list(names) });

/**
 * Rejects unless the person agrees.
 *
 * @param {string[]} names
 */
export async function askToExpose(names) {
    const answer = await ask({
        title: t("With location and camera data"), text: exposureOf(names), keep: t("Do not send"),
        choices: [{ value: "send", text: t("Send the original"), isBad: true }],
    });
    if (!answer) throw new Refusal("MISTYPED", t("Nothing was sent."));
}

/**
 * The file of a message without its metadata. Its sender has chosen to show that to these readers only.
 *
 * @param {import("../home/home.js").Home} home
 * @param {NamedFile} file
 * @param {AbortSignal} signal
 * @returns {Promise<Blob>}
 */
export async function loadToForward(home, file, signal) {
    const { mayHaveMetadata, withoutMetadata } = await import("../../files/metadata.js");
    const original = new File([await home.client.loadFile(file)], nameOf(file), { type: file.mediaType });
    const cleaned = await withoutMetadata(original);
    const isExposed = !cleaned && !agreed.has(file) && await mayHaveMetadata(original);
    signal.throwIfAborted();
    if (isExposed) await askToExpose([original.name]);
    agreed.add(file);
    return cleaned ?? original;
}
