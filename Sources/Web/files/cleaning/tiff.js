import { Blanked, need } from "./blanked.js";
import { holds, viewOf } from "./letters.js";

// Cleans TIFF 6.0. Each page has a directory of tags, which point at its pixels.

/** The size, the layout, the coding and the colours of the pixels. */
const keptTags = [
    254, 255, 256, 257, 258, 259, 262, 263, 266, 273, 274, 277, 278, 279, 280, 281, 282, 283, 284, 290, 291, 292, 293,
    296, 297, 301, 317, 318, 319, 320, 322, 323, 324, 325, 332, 338, 339, 340, 341, 347, 529, 530, 531, 532, 34_675,
];
/** Raw pictures: further directories, an old JPEG, a sensor's pattern, DNG, Canon. Then the layers of Photoshop. */
const refusedTags = [330, 513, 33_422, 50_706, 50_752, 37_724];
const tags = { compression: 259, colours: 262, jpegTables: 347 };
/** The tags for the places and the lengths of strips, and of tiles. */
const pixelTags = [[273, 279], [324, 325]];
/** None, those of fax machines, LZW, Deflate and PackBits. */
const compressions = [1, 2, 3, 4, 5, 8, 32_773, 32_946];
const jpeg = 7;
/** Higher codes are a sensor's. */
const coloursMax = 10;
/** By the code of a value's type. */
const valueBytes = [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8];
const entryBytes = 12;
const pagesMax = 4096;
/** The entries and their values, of all pages together. */
const numbersMax = 1 << 20;

/**
 * Cleans the page whose directory begins here. Returns the place of the next one, or 0.
 *
 * @param {Blanked} file
 * @param {number} start
 * @param {boolean} isLittleEndian
 * @param {(numbers: number) => void} spend
 */
async function cleanPage(file, start, isLittleEndian, spend) {
    const end = 2 + entryBytes * viewOf(await file.read(start, 2)).getUint16(0, isLittleEndian);
    const directory = await file.read(start, end + 4);
    const [view, copy] = [viewOf(directory), new Uint8Array(end + 4)];
    const numbers = /** @type {Map<number, number[]>} */ (new Map());
    let kept = 0;
    for (let at = 2; at < end; at += entryBytes) {
        const [tag, width] = [view.getUint16(at, isLittleEndian), valueBytes[view.getUint16(at + 2, isLittleEndian)]];
        spend(1);
        need(!refusedTags.includes(tag));
        if (!keptTags.includes(tag)) continue;
        const count = view.getUint32(at + 4, isLittleEndian);
        const numberCount = width === 2 || width === 4 ? count : 0;
        need(width);
        spend(numberCount);
        copy.set(directory.subarray(at, at + entryBytes), 2 + entryBytes * kept++);
        const isInline = count * width <= 4;
        const place = isInline ? start + at + 8 : view.getUint32(at + 8, isLittleEndian);
        if (!isInline) file.keep(place, place + count * width);
        const values = viewOf(await file.read(place, numberCount * width));
        numbers.set(tag, Array.from({ length: numberCount }, (_, i) =>
            (width === 2 ? values.getUint16(2 * i, isLittleEndian) : values.getUint32(4 * i, isLittleEndian))));
    }
    const [compression = 1] = numbers.get(tags.compression) ?? [];
    // A JPEG with tables of its own is a whole file, which can have a camera's record.
    need(compressions.includes(compression) || (compression === jpeg && numbers.has(tags.jpegTables)));
    const layout = pixelTags.find(([tag]) => numbers.has(tag)) ?? pixelTags[0];
    const [places, lengths] = layout.map((tag) => numbers.get(tag) ?? []);
    need(places.length > 0 && places.length === lengths.length && Number(numbers.get(tags.colours)) <= coloursMax);
    for (const [i, place] of places.entries()) file.keep(place, place + lengths[i]);
    viewOf(copy).setUint16(0, kept, isLittleEndian);
    copy.set(directory.subarray(end), 2 + entryBytes * kept);
    file.put(start, copy);
    return view.getUint32(end, isLittleEndian);
}

/** @param {Blob} picture */
export async function cleanTiff(picture) {
    const file = new Blanked(picture);
    const head = await file.read(0, 8);
    const isLittleEndian = holds(head, "II");
    const pages = /** @type {Set<number>} */ (new Set());
    let spent = 0;
    const spend = (/** @type {number} */ numbers) => {
        spent += numbers;
        need(spent <= numbersMax);
    };
    file.keep(0, 8);
    let next = viewOf(head).getUint32(4, isLittleEndian);
    do {
        need(!pages.has(next) && pages.add(next).size <= pagesMax);
        next = await cleanPage(file, next, isLittleEndian, spend);
    } while (next > 0);
    // Phase One and Leaf show only a preview as a page. The data of their sensor lie in tags of their own.
    need(2 * file.keptBytes >= file.size);
    return file.finish();
}
