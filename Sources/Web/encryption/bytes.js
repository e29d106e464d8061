import { Refused } from "./refused.js";

const encoder = new TextEncoder();

/** @param {...Uint8Array} parts @returns {Uint8Array} */
export function join(...parts) {
    const out = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
    let at = 0;
    for (const part of parts) {
        out.set(part, at);
        at += part.length;
    }
    return out;
}

/** @param {number} value */
export const u8 = (value) => Uint8Array.of(value);

/** @param {number} value */
export function u32(value) {
    const out = new Uint8Array(4);
    new DataView(out.buffer).setUint32(0, value);
    return out;
}

/** @param {bigint} value */
export function u64(value) {
    const out = new Uint8Array(8);
    new DataView(out.buffer).setBigUint64(0, value);
    return out;
}

/** @param {string} value */
export const utf8 = (value) => encoder.encode(value);

/**
 * A name or label: its length in one byte, then its UTF-8.
 *
 * @param {string} value
 */
export function text(value) {
    const bytes = utf8(value);
    if (bytes.length > 255) throw new Refused("format", "a name or label is longer than 255 bytes");
    return join(u8(bytes.length), bytes);
}

/**
 * Compares in a time that does not depend on where the first difference is.
 *
 * @param {Uint8Array} a
 * @param {Uint8Array} b
 */
export function isSame(a, b) {
    if (a.length !== b.length) return false;
    let difference = 0;
    for (let i = 0; i < a.length; i++) difference |= a[i] ^ b[i];
    return difference === 0;
}

/**
 * Orders names and hashes by their bytes.
 *
 * @param {Uint8Array} a
 * @param {Uint8Array} b
 */
export function compareBytes(a, b) {
    for (let i = 0; i < Math.min(a.length, b.length); i++) if (a[i] !== b[i]) return a[i] - b[i];
    return a.length - b.length;
}

/** @param {Uint8Array} bytes */
export const toHex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");

/** @param {Uint8Array} bytes */
export function toBase64(bytes) {
    // In pieces, because a call takes a limited number of arguments.
    let binary = "";
    for (let at = 0; at < bytes.length; at += 4096) {
        binary += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + 4096));
    }
    return btoa(binary);
}

/**
 * @param {unknown} value Base64 from a message, or anything else.
 * @param {number} [length] The number of bytes that must come out.
 */
export function fromBase64(value, length) {
    let binary;
    try {
        binary = atob(typeof value === "string" ? value : "?");
    } catch {
        throw new Refused("format", "this is not Base64");
    }
    if (length !== undefined && binary.length !== length) throw new Refused("format", `expected ${length} bytes`);
    const bytes = new Uint8Array(binary.length);
    for (let i = 0; i < bytes.length; i++) bytes[i] = binary.charCodeAt(i);
    return bytes;
}

/**
 * Reads fields from the front and refuses missing bytes. Each field is a copy: a view would keep the whole input in
 * memory, and a browser's database would store all of it.
 */
export class Reader {
    #at = 0;
    /** @param {Uint8Array} bytes */
    constructor(bytes) {
        this.bytes = bytes;
    }

    /** @param {number} length */
    take(length) {
        if (length < 0 || this.#at + length > this.bytes.length) throw new Refused("format", "bytes are missing");
        this.#at += length;
        return this.bytes.slice(this.#at - length, this.#at);
    }

    u8() {
        return this.take(1)[0];
    }

    u32() {
        return new DataView(this.take(4).buffer).getUint32(0);
    }

    u64() {
        return new DataView(this.take(8).buffer).getBigUint64(0);
    }

    get left() {
        return this.bytes.length - this.#at;
    }

    rest() {
        return this.take(this.left);
    }

    /** Refuses bytes that are left over. */
    end() {
        if (this.left > 0) throw new Refused("format", "bytes are left over");
    }
}

/** @param {Uint8Array} bytes */
export const toBase64Url = (bytes) => toBase64(bytes).replace(/=+$/, "").replaceAll("+", "-").replaceAll("/", "_");
