import { openAlert } from "../../elements/alert.js";
import { ask, openDialog } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { safeName } from "../../files/file-name.js";
import { kindOf, safeType } from "../../files/kinds.js";
import { Zip } from "../../files/zip.js";
import { t, tCount } from "../../languages/text.js";
import { explainFile, fileTitleOf, loadFile, nameOf, saveAs, saveLoaded } from "./file-loading.js";

// Gives the files of messages to the device: to its downloads, or to another app. Each deed says whether it has worked.

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../../history/entry.js").Entry} Entry */
/** @typedef {import("../../history/body.js").NamedFile} NamedFile */

/** A shorter wait gets no dialog. */
const quietMs = 400;

/** @param {Entry[]} entries */
const filesOf = (entries) => entries.flatMap(({ file }) => file ?? []);

/** @param {NamedFile} file @param {Blob[]} content Browsers share only types that they know, such as that of a PDF. */
const asFile = (file, ...content) =>
    new File(content, nameOf(file), { type: (kindOf(file) === "file" && file.mediaType) || safeType(file) });

/**
 * All of the files, or undefined if one fails or the person stops it.
 *
 * @param {Home} home
 * @param {Entry[]} entries
 * @param {string} title
 * @param {AbortSignal} signal
 */
async function gather(home, entries, title, signal) {
    const [named, files] = [filesOf(entries), /** @type {File[]} */ ([])];
    const status = make("p", { class: "soft", role: "status" });
    let dialog = /** @type {HTMLDialogElement | undefined} */ (undefined);
    const timer = setTimeout(() => (dialog = openDialog(title, status)), quietMs);
    const isWanted = () => !signal.aborted && !home.isClosed && (dialog?.open ?? true);
    try {
        for (const file of named) {
            const left = named.length - files.length;
            status.textContent = tCount(left, "{count} file is still to come.", "{count} files are still to come.");
            files.push(asFile(file, await loadFile(home, file, { isWanted })));
            if (!isWanted()) return undefined;
        }
        return files;
    } catch (error) {
        if (isWanted()) openAlert(title, `${nameOf(named[files.length])}: ${explainFile(error)}`);
        return undefined;
    } finally {
        clearTimeout(timer);
        dialog?.close();
    }
}

/**
 * Several files go into a ZIP file: browsers drop some of the downloads that one press begins.
 *
 * @param {Home} home
 * @param {Entry[]} entries Each has a file.
 * @param {AbortSignal} signal
 */
export async function saveFiles(home, entries, signal) {
    const files = await gather(home, entries, t("Save"), signal);
    if (!files) return false;
    if (files.length === 1) {
        saveLoaded(filesOf(entries)[0], files[0]);
        return true;
    }
    const name = safeName(`${fileTitleOf(home, entries[0].chat)}.zip`);
    let zip = new Zip();
    for (const [i, file] of files.entries()) {
        await zip.add(`${`${i + 1}`.padStart(`${files.length}`.length, "0")} ${file.name}`, file, entries[i].atMs);
        if (signal.aborted) return false;
        if (!zip.isFull && i < files.length - 1) continue;
        saveAs(name, zip.finish(), "application/zip");
        zip = new Zip();
    }
    return true;
}

/** @param {Entry[]} entries Some browsers share only texts. */
export const canShare = (entries) =>
    entries.length === 0 || !!navigator.canShare?.({ files: filesOf(entries).map((file) => asFile(file)) });

/**
 * @param {Home} home
 * @param {Entry[]} entries Each has a file.
 * @param {string} text
 * @param {AbortSignal} signal
 */
export async function share(home, entries, text, signal) {
    const files = await gather(home, entries, t("Share"), signal);
    if (!files) return false;
    // A browser shares only for a few seconds after a press.
    if (/** @type {any} */ (navigator).userActivation?.isActive === false && !await ask({
        title: t("Share"), text: t("The files are ready."), keep: t("Not now"),
        choices: [{ value: "share", text: t("Share") }],
    })) return false;
    if (signal.aborted) return false;
    try {
        await navigator.share({ ...(text && { text }), ...(files.length > 0 && { files }) });
        return true;
    } catch (/** @type {any} */ error) {
        if (error?.name !== "AbortError") openAlert(t("Share"), t("This browser cannot share this. Save or copy it."));
        return false;
    }
}
