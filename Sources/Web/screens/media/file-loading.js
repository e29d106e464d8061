import { make } from "../../elements/make.js";
import { Refused } from "../../encryption/refused.js";
import { safeName } from "../../files/file-name.js";
import { unknownType } from "../../files/kinds.js";
import { patiently } from "../../files/patience.js";
import { t } from "../../languages/text.js";
import { explain, fileName } from "../../wording/words.js";

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../../history/body.js").NamedFile} NamedFile */
/** @typedef {import("../../files/patience.js").Patience} Patience */

/** A browser needs some time to begin with saving. */
const savingMs = 60_000;
const loadedMax = 60;
/** The sum of all pauses for a picture. Its place tells of the failure meanwhile. */
const pausesMaxMs = 300_000;

/**
 * The latest pictures, so that a message that is drawn again does not decrypt its own again.
 *
 * @type {Map<string, Promise<Blob>>}
 */
const loaded = new Map();

/** The file is whole, but the browser can neither show nor play it. */
export class Unreadable extends Error {
    /** @param {string} [codec] Of a video. */
    constructor(codec) {
        super();
        this.codec = codec;
    }
}

/** @param {NamedFile} file */
export const nameOf = (file) => safeName(file.name || fileName(file));

/** @param {Home} home @param {string} chat Names a file that holds messages of this chat. */
export const fileTitleOf = (home, chat) => `Roost ${home.titleOf(chat).replace(/[\\/]/g, " ")}`;

/** @param {NamedFile} file */
export const keyOf = (file) => `${file.id} ${file.key}`;

/** @param {Uint8Array} preview */
export const previewBlob = (preview) => new Blob([preview], { type: "image/jpeg" });

/** @param {unknown} error */
export function explainFile(error) {
    if (error instanceof Unreadable && error.codec) {
        const { codec } = error;
        return t("This browser cannot show this video ({codec}). Save it, and try another app.", { codec });
    }
    if (error instanceof Unreadable) return t("This browser cannot open this file. Save it, and try another app.");
    return error instanceof Refused ? t("This is not the file that its message describes.") : explain(error);
}

/** @param {HTMLElement} alert A screen reader would read the same text again. @param {unknown} error */
export function showProblem(alert, error) {
    const text = explainFile(error);
    if (alert.textContent !== text) alert.textContent = text;
}

/** @param {Home} home @param {NamedFile} file @param {Patience} [patience] */
export const loadFile = (home, file, patience) => patiently(() => home.client.loadFile(file), patience);

/** @param {Home} home @param {NamedFile} file @param {Patience} patience */
export const loadPicture = (home, file, patience) =>
    patiently(() => tryPicture(home, file), { pausesMaxMs, ...patience });

/** @param {Home} home @param {NamedFile} file */
function tryPicture(home, file) {
    const key = keyOf(file);
    const picture = loaded.get(key) ?? home.client.loadFile(file).then(checkPicture);
    loaded.set(key, picture);
    if (loaded.size > loadedMax) loaded.delete(loaded.keys().next().value);
    // A later attempt may succeed.
    picture.catch(() => loaded.delete(key));
    return picture;
}

/** @param {Blob} blob @returns {Promise<Blob>} */
export function checkPicture(blob) {
    const src = URL.createObjectURL(blob);
    return new Promise((resolve, reject) => {
        make("img", { src, load: () => resolve(blob), error: () => reject(new Unreadable()) });
    }).finally(() => URL.revokeObjectURL(src));
}

/** @param {Home} home @param {NamedFile} file */
export async function save(home, file) {
    saveLoaded(file, await loadFile(home, file));
}

/** @param {NamedFile} file @param {Blob} content */
export const saveLoaded = (file, content) => saveAs(nameOf(file), [content], unknownType);

/** @param {string} name @param {BlobPart[]} parts @param {string} type */
export function saveAs(name, parts, type) {
    const address = URL.createObjectURL(new Blob(parts, { type }));
    make("a", { href: address, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(address), savingMs);
}
