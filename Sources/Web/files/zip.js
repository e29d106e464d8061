import { join, utf8 } from "../encryption/bytes.js";
import { crc32 } from "./crc32.js";

// Writes a ZIP file without compression, as in sections 4.3.7, 4.3.12 and 4.3.16 of PKWARE's APPNOTE.TXT.

/** Well within the fields of 32 and 16 bits. */
const bytesMax = 2 ** 30;
const filesMax = 60_000;
const namesAreUTF8 = 1 << 11;

/** @param {string} widths A digit for the bytes of each value. @param {...number} values @returns {Uint8Array} */
const littleEndian = (widths, ...values) => Uint8Array.from(
    values.flatMap((value, i) => Array.from({ length: Number(widths[i]) }, (_, byte) => (value >>> (8 * byte)) & 255)));

/** @param {Blob} blob @returns {Promise<number>} */
async function checksumOf(blob) {
    let sum = 0;
    for (let at = 0; at < blob.size; at += 2 ** 20) {
        sum = crc32(new Uint8Array(await blob.slice(at, at + 2 ** 20).arrayBuffer()), sum);
    }
    return sum;
}

/** @param {Date} at @returns {number} Its local time, in the format of MS-DOS. */
const dosTime = (at) => (Math.max(0, at.getFullYear() - 1980) << 25) | ((at.getMonth() + 1) << 21)
    | (at.getDate() << 16) | (at.getHours() << 11) | (at.getMinutes() << 5) | (at.getSeconds() >> 1);

export class Zip {
    /** @type {BlobPart[]} */
    #parts = [];
    /** @type {Uint8Array[]} */
    #directory = [];
    #size = 0;

    get isFull() {
        return this.#size > bytesMax || this.#directory.length >= filesMax;
    }

    /** @param {string} path @param {Blob} content @param {number} atMs @returns {Promise<void>} */
    async add(path, content, atMs) {
        const [name, { size }] = [utf8(path), content];
        const [time, sum] = [dosTime(new Date(atMs)), await checksumOf(content)];
        const fields = littleEndian("222444422", 20, namesAreUTF8, 0, time, sum, size, size, name.length, 0);
        const head = join(littleEndian("4", 0x04034b50), fields, name);
        this.#directory.push(
            join(littleEndian("42", 0x02014b50, 20), fields, littleEndian("22244", 0, 0, 0, 0, this.#size), name));
        this.#parts.push(head, content);
        this.#size += head.length + size;
    }

    /** @returns {BlobPart[]} */
    finish() {
        const [directory, { length: count }] = [new Blob(this.#directory), this.#directory];
        const end = littleEndian("42222442", 0x06054b50, 0, 0, count, count, directory.size, this.#size, 0);
        return [...this.#parts, directory, end];
    }
}
