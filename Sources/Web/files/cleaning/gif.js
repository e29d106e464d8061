import { need, partsMax } from "./blanked.js";
import { textAt } from "./letters.js";

const blocks = { picture: 0x2c, extension: 0x21, end: 0x3b };
const extensions = { timing: 0xf9, application: 0xff };
/** The number of rounds, and the colours. XMP is an application's extension too. */
const applications = ["NETSCAPE2.0", "ANIMEXTS1.0", "ICCRGBG1012"];

/** @param {number} flags */
const paletteBytes = (flags) => (flags & 0x80 ? 3 << ((flags & 7) + 1) : 0);

/** @param {Uint8Array} bytes */
export function cleanGif(bytes) {
    let at = 13 + paletteBytes(bytes[10]);
    const parts = [bytes.subarray(0, at)];
    for (let count = 0; at < bytes.length && bytes[at] !== blocks.end; count++) {
        const start = at;
        const isPicture = bytes[at] === blocks.picture;
        need(count < partsMax && (isPicture || bytes[at] === blocks.extension));
        const name = textAt(bytes, at + 3, 11);
        const isKept = isPicture || bytes[at + 1] === extensions.timing
            || (bytes[at + 1] === extensions.application && applications.includes(name));
        at += isPicture ? 11 + paletteBytes(bytes[at + 9]) : 2;
        // Each piece of data begins with its length, and an empty one ends them.
        while (bytes[at] > 0) at += 1 + bytes[at];
        need(++at <= bytes.length);
        if (isKept) parts.push(bytes.subarray(start, at));
    }
    need(parts.length > 1);
    return [...parts, Uint8Array.of(blocks.end)];
}
