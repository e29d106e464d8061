import { need } from "./blanked.js";
import { freeType } from "./box.js";

// The items of a HEIC or AVIF picture, which its box `meta` lists (ISO/IEC 23008-12).

/** @typedef {import("./box.js").Box} Box */

/** Coded pictures, and the recipes that join them. */
const pictures = ["hvc1", "av01", "avc1", "grid", "iden", "iovl", "tmap"];
/** XMP is of the type `mime`. `free` is what a cleaning has left. */
// Not translated: these are types of items.
const records = ["Exif", "mime", "iptc", "uri ", "free"];

/**
 * Marks all items but the pictures as free, in the copy. Returns the ids of the pictures.
 *
 * @param {Box} meta
 */
export function freeRecords(meta) {
    const list = meta.child("iinf", 4);
    const kept = /** @type {Set<number>} */ (new Set());
    for (const entry of list.children(list.version === 0 ? 6 : 8)) {
        need(entry.type === "infe" && [2, 3].includes(entry.version));
        const fields = entry.fields(4);
        const id = fields.number(entry.version === 2 ? 2 : 4);
        const type = fields.skip(2).type();
        need(pictures.includes(type) || records.includes(type));
        if (pictures.includes(type)) kept.add(id);
        else entry.cleaned.set(freeType, fields.at - 4);
    }
    return kept;
}

/**
 * Where these items lie: in the file, or inline, in the box `idat`.
 *
 * @param {Box} meta
 * @param {Set<number>} ids
 */
export function* extentsOf(meta, ids) {
    const table = meta.child("iloc", 4);
    const fields = table.fields(4);
    const widths = fields.number(2);
    const [offsetBytes, lengthBytes, baseBytes, indexBytes] = [12, 8, 4, 0].map((shift) => (widths >> shift) & 15);
    const [hasMethods, idBytes] = [table.version > 0, table.version < 2 ? 2 : 4];
    need(table.version <= 2 && lengthBytes > 0);
    for (let items = fields.number(idBytes); items > 0; items--) {
        const isKept = ids.has(fields.number(idBytes));
        const method = fields.number(hasMethods ? 2 : 0) & 15;
        const isInThisFile = fields.number(2) === 0;
        const base = fields.number(baseBytes);
        for (let extents = fields.number(2); extents > 0; extents--) {
            const start = base + fields.skip(hasMethods ? indexBytes : 0).number(offsetBytes);
            const length = fields.number(lengthBytes);
            if (!isKept) continue;
            // A length of 0 means the whole file.
            need(method <= 1 && isInThisFile && length > 0);
            yield { isInline: method === 1, start, end: start + length };
        }
    }
}
