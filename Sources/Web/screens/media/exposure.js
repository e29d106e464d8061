import { Refusal } from "../../api/api.js";
import { ask } from "../../elements/dialogs.js";
import { isRarePicture } from "../../files/description.js";
import { kindOf } from "../../files/kinds.js";
import { t } from "../../languages/text.js";
import { list } from "../../wording/words.js";
import { nameOf } from "./file-loading.js";

// A file whose position cannot be removed leaves only when the person has said so.

/** @typedef {import("../../history/body.js").NamedFile} NamedFile */
/** @typedef {{ file: NamedFile, source: Blob }} Loaded */

/** @param {string[]} names */
export const exposureOf = (names) => t(
    "Roost cannot remove location and camera data from {names}. Readers get what is in there.", { names: list(names) });

/** @param {import("../../files/kinds.js").Described} file Its content is not known yet. */
export const seemsDocument = (file) => kindOf(file) === "file" && !isRarePicture(file);

export const documentHint = () => t("Roost does not look into documents and archives. They may tell a place.");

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
 * The file of a message and its preview, without metadata. Its sender has chosen to show that to these readers only.
 *
 * @param {import("../home/home.js").Home} home
 * @param {NamedFile} file
 * @param {AbortSignal} signal
 * @returns {Promise<Loaded>}
 */
export async function loadToForward(home, { preview, ...file }, signal) {
    const { mayHaveMetadata, withoutMetadata } = await import("../../files/metadata.js");
    const original = new File([await home.client.loadFile(file)], nameOf(file), { type: file.mediaType });
    const cleaned = await withoutMetadata(original);
    const isExposed = !cleaned && await mayHaveMetadata(original);
    const small = preview && await withoutMetadata(new File([preview], ""));
    const shown = small && { preview: new Uint8Array(await small.arrayBuffer()) };
    signal.throwIfAborted();
    if (isExposed) await askToExpose([original.name]);
    return { file: { ...file, ...shown }, source: cleaned ?? original };
}
