// The parts of a video point at each other, so a cleaning leaves each in its place. The file is never read whole.

const windowBytes = 64 * 1024;
// These bound the work for an odd file. A video has a few parts for each second, and an MP3 has 38 frames.
export const partsMax = 1 << 16;
const readsMax = 1 << 19;
const passesMax = 4;
const spareWindows = 4096;
const zeroBytes = 1024 * 1024;

/** @param {unknown} condition Or else the file is damaged, or could be spoilt. @returns {asserts condition} */
export function need(condition) {
    if (!condition) throw new RangeError("the file cannot be cleaned");
}

/** @typedef {{ start: number, end: number, bytes?: Uint8Array }} Part */
/** @typedef {{ size: number, slice(start: number, end: number): Pick<Blob, "arrayBuffer"> }} Readable */

/** Reads small parts of a file that lie close together. */
export class Reader {
    #window = { start: 0, bytes: new Uint8Array() };
    #reads = 0;
    #loadedBytes = 0;
    #file;

    /** @param {Readable} file */
    constructor(file) {
        this.#file = file;
        this.size = file.size;
    }

    /**
     * Fewer bytes at the end of the file.
     *
     * @param {number} start
     * @param {number} length
     */
    async read(start, length) {
        need(++this.#reads <= readsMax);
        const end = Math.min(this.size, start + length);
        if (start < this.#window.start || end > this.#window.start + this.#window.bytes.length) {
            this.#loadedBytes += Math.max(end - start, windowBytes);
            need(this.#loadedBytes <= passesMax * this.size + spareWindows * windowBytes);
            const slice = this.#file.slice(start, Math.min(this.size, Math.max(end, start + windowBytes)));
            this.#window = { start, bytes: new Uint8Array(await slice.arrayBuffer()) };
        }
        return this.#window.bytes.subarray(start - this.#window.start, end - this.#window.start);
    }
}

/** A copy of a file that has zeros wherever nothing was kept or put. */
export class Blanked extends Reader {
    #parts = /** @type {Part[]} */ ([]);
    #file;

    /** @param {Blob} file */
    constructor(file) {
        super(file);
        this.#file = file;
    }

    /**
     * Kept ranges may overlap.
     *
     * @param {number} start
     * @param {number} end
     */
    keep(start, end) {
        need(end <= this.size && this.#parts.length < partsMax);
        const last = this.#parts.at(-1);
        if (last && !last.bytes && last.end === start) last.end = end;
        else if (end > start) this.#parts.push({ start, end });
    }

    /** @param {number} start @param {Uint8Array} bytes */
    put(start, bytes) {
        need(start + bytes.length <= this.size && this.#parts.length < partsMax);
        this.#parts.push({ start, end: start + bytes.length, bytes });
    }

    get keptBytes() {
        return this.#joined().reduce((sum, { start, end }) => sum + end - start, 0);
    }

    /** @returns {BlobPart[]} */
    finish() {
        const zeros = new Blob([new Uint8Array(Math.min(zeroBytes, this.size))]);
        const parts = /** @type {BlobPart[]} */ ([]);
        let at = 0;
        const skipTo = (/** @type {number} */ place) => {
            for (; at < place; at = Math.min(place, at + zeros.size)) parts.push(zeros.slice(0, place - at));
        };
        for (const { start, end, bytes } of this.#joined()) {
            skipTo(start);
            parts.push(bytes ?? this.#file.slice(start, end));
            at = end;
        }
        skipTo(this.size);
        return parts;
    }

    #joined() {
        const joined = /** @type {Part[]} */ ([]);
        for (const part of this.#parts.sort((a, b) => a.start - b.start)) {
            const last = joined.at(-1);
            if (last && !last.bytes && !part.bytes && part.start <= last.end) last.end = Math.max(last.end, part.end);
            else {
                need(part.start >= (last?.end ?? 0));
                joined.push(part);
            }
        }
        return joined;
    }
}
