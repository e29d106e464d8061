import { need } from "./blanked.js";
import { bytesOf } from "./letters.js";

// MP4, QuickTime, HEIC and AVIF files consist of boxes: a length, a type and the content (ISO/IEC 14496-12).

/** @typedef {import("./blanked.js").Reader} Reader */
/** @typedef {{ type: string, start: number, contentStart: number, end: number }} Place */
/** @typedef {[start: number, end: number]} Extent */

const boxesMax = 65_536;
/** The index of a video of ten hours fits. */
const loadedBytesMax = 64 * 1024 * 1024;

export const freeType = bytesOf("free");

/** Reads big-endian numbers, one after the other. */
export class Fields {
    #bytes;

    /** @param {Uint8Array} bytes */
    constructor(bytes, at = 0) {
        this.#bytes = bytes;
        this.at = at;
    }

    get isDone() {
        return this.at >= this.#bytes.length;
    }

    /** @param {number} count */
    skip(count) {
        this.at += count;
        need(this.at <= this.#bytes.length);
        return this;
    }

    /** @param {number} width */
    number(width) {
        let value = 0;
        for (let at = this.skip(width).at - width; at < this.at; at++) value = value * 256 + this.#bytes[at];
        need(Number.isSafeInteger(value));
        return value;
    }

    type() {
        return String.fromCharCode(...this.#bytes.subarray(this.at, this.skip(4).at));
    }
}

/** @param {Uint8Array} head @param {number} start @param {number} limit The end of its parent. @returns {Place} */
function placeOf(head, start, limit) {
    const fields = new Fields(head);
    const [stated, type] = [fields.number(4), fields.type()];
    const size = stated === 1 ? fields.number(8) : stated || limit - start;
    need(size >= fields.at && start + size <= limit);
    return { type, start, contentStart: start + fields.at, end: start + size };
}

/**
 * The outermost boxes.
 *
 * @param {Reader} file
 */
export async function* placesIn(file) {
    for (let at = 0, count = 0; at + 8 <= file.size; count++) {
        need(count < boxesMax);
        const place = placeOf(await file.read(at, 16), at, file.size);
        yield place;
        at = place.end;
    }
}

/** A box in memory, beside its cleaned copy. That begins as zeros. */
export class Box {
    #bytes;
    #copy;
    #place;

    /** @param {Reader} file @param {Place} place */
    static async load(file, { type, start, contentStart, end }) {
        need(end - start <= loadedBytesMax);
        const copy = new Uint8Array(end - start);
        const place = { type, start: 0, contentStart: contentStart - start, end: end - start };
        return new Box(await file.read(start, end - start), copy, place);
    }

    /** @param {Uint8Array} bytes Of the outermost box. @param {Uint8Array} copy @param {Place} place In both. */
    constructor(bytes, copy, place) {
        this.#bytes = bytes;
        this.#copy = copy;
        this.#place = place;
        this.type = place.type;
        this.content = bytes.subarray(place.contentStart, place.end);
        this.cleaned = copy.subarray(place.contentStart, place.end);
    }

    /** The cleaned copy of the outermost box. */
    get copy() {
        return this.#copy;
    }

    /** The first byte of a *full box*. Three bytes of flags follow it. */
    get version() {
        return this.content[0] ?? 0;
    }

    /** @param {number} skipped */
    fields(skipped) {
        return new Fields(this.content, skipped);
    }

    children(skipped = 0) {
        const { contentStart, end } = this.#place;
        const boxes = [];
        // QuickTime may end a list with four zeros.
        for (let at = contentStart + skipped; at + 8 <= end;) {
            const place = placeOf(this.#bytes.subarray(at, end), at, end);
            need(boxes.push(new Box(this.#bytes, this.#copy, place)) <= boxesMax);
            at = place.end;
        }
        return boxes;
    }

    /**
     * The only child of such a type.
     *
     * @param {string} types With spaces between them.
     */
    child(types, skipped = 0) {
        const found = this.children(skipped).filter(({ type }) => types.split(" ").includes(type));
        need(found.length === 1);
        return found[0];
    }

    /** What kind of data a track's `mdia`, or a `meta`, describes. */
    handler(skipped = 0) {
        return this.child("hdlr", skipped).fields(8).type();
    }

    /** Keeps a range of the content. */
    keep(start = 0, end = this.content.length) {
        if (start < this.content.length) this.cleaned.set(this.content.subarray(start, end), start);
    }

    /** @param {boolean} isKept Otherwise it becomes empty room. */
    keepHeader(isKept) {
        const { start, contentStart } = this.#place;
        this.#copy.set(this.#bytes.subarray(start, contentStart), start);
        if (!isKept) this.#copy.set(freeType, start + 4);
    }
}
