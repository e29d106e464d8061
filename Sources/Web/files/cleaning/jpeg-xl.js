import { need, Reader } from "./blanked.js";
import { placesIn } from "./box.js";

/** The code stream has the orientation and the colours itself (ISO/IEC 18181-2). */
const streams = ["jxlc", "jxlp"];
const kept = ["JXL ", "ftyp", "jxll", "jxli", ...streams];

/** @param {Blob} picture */
export async function cleanJpegXl(picture) {
    const parts = [];
    let hasPixels = false;
    for await (const { type, start, end } of placesIn(new Reader(picture))) {
        if (kept.includes(type)) parts.push(picture.slice(start, end));
        hasPixels ||= streams.includes(type);
    }
    need(hasPixels);
    return parts;
}
