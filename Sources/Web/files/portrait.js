import { blobSource, hasId } from "../encryption/file.js";
import { Refused } from "../encryption/refused.js";
import { redraw, withPixels } from "./canvas.js";
import { fetchStored } from "./download.js";
import { keepFile, keptFile } from "./file-cache.js";
import { patiently } from "./patience.js";

// See "Pictures of people and groups" on the page of the client protocol. They are not encrypted.

const sideMax = 512;
const bytesMax = 1024 * 1024;

/**
 * The square in the middle of a photo, without metadata; undefined if the browser cannot read the photo.
 *
 * @param {Blob} photo
 */
export const makePortrait = (photo) => withPixels(photo, (picture) => {
    const side = Math.min(sideMax, picture.width, picture.height);
    return redraw(picture, { width: side, height: side, quality: 0.85 });
});

/** @param {import("../api/api.js").Api} api @param {Uint8Array} id */
export async function loadPortrait(api, id) {
    const kept = await keptFile(id);
    const stored = kept ?? await patiently(() => fetchStored(api, id, bytesMax));
    if (!await hasId(blobSource(stored), id)) throw new Refused("tampered", "this is another picture");
    if (!kept) await keepFile(id, stored);
    // Browsers recognize the other formats of pixels by themselves, but never take this for SVG or HTML.
    return new Blob([stored], { type: "image/jpeg" });
}
