// Keys as bytes that SQLite sorts as IndexedDB sorts the keys: numbers, then texts, then bytes, then arrays.

const tags = { end: 0, number: 0x10, text: 0x30, bytes: 0x40, array: 0x50, beyond: 0xff };

/** The part of `IDBKeyRange` that the history uses. */
export class KeyRange {
    /** @param {unknown} lower @param {unknown} upper */
    constructor(lower, upper, lowerOpen = false, upperOpen = false) {
        this.lower = lower;
        this.upper = upper;
        this.lowerOpen = lowerOpen;
        this.upperOpen = upperOpen;
    }

    /** @param {unknown} lower @param {unknown} upper @returns {KeyRange} */
    static bound(lower, upper, lowerOpen = false, upperOpen = false) {
        return new KeyRange(lower, upper, lowerOpen, upperOpen);
    }

    /** @param {unknown} lower @returns {KeyRange} */
    static lowerBound(lower, isOpen = false) {
        return new KeyRange(lower, undefined, isOpen);
    }

    /** @param {unknown} upper @returns {KeyRange} */
    static upperBound(upper, isOpen = false) {
        return new KeyRange(undefined, upper, false, isOpen);
    }
}

/** @param {unknown} key @returns {boolean} */
export const isKey = (key) => (typeof key === "number" && !Number.isNaN(key)) || typeof key === "string"
    || key instanceof Uint8Array || (Array.isArray(key) && Array.from(key).every(isKey));

/** @param {unknown} key @returns {Uint8Array} */
export function sortable(key) {
    if (!isKey(key)) throw new DOMException("this value is no key", "DataError");
    return Uint8Array.from(bytesOf(key));
}

/** @param {Uint8Array} key @returns {Uint8Array} No key lies between the two. */
export const behind = (key) => Uint8Array.of(...key, 0);

/**
 * @param {any} query A key or a range. Without one, all keys.
 * @returns {[from: Uint8Array, before: Uint8Array]}
 */
export function boundsOf(query) {
    const isRange = query === undefined || query === null || query.lowerOpen !== undefined;
    const { lower, upper, lowerOpen, upperOpen } = isRange ? query ?? {} : new KeyRange(query, query);
    const from = lower === undefined ? Uint8Array.of(tags.end) : sortable(lower);
    const to = upper === undefined ? Uint8Array.of(tags.beyond) : sortable(upper);
    return [lowerOpen ? behind(from) : from, upperOpen ? to : behind(to)];
}

/** @param {any} key @returns {number[]} */
function bytesOf(key) {
    if (Array.isArray(key)) return [tags.array, ...key.flatMap(bytesOf), tags.end];
    if (key instanceof Uint8Array) return [tags.bytes, ...[...key].flatMap(bytesOfUnit), tags.end];
    if (typeof key === "string") {
        return [tags.text, ...key.split("").flatMap((unit) => bytesOfUnit(unit.charCodeAt(0))), tags.end];
    }
    const bytes = new Uint8Array(8);
    new DataView(bytes.buffer).setFloat64(0, Math.abs(key));
    bytes[0] |= 0x80;
    return [tags.number, ...(key < 0 ? bytes.map((byte) => ~byte) : bytes)];
}

/** @param {number} unit @returns {number[]} They never begin with `tags.end`. */
const bytesOfUnit = (unit) => (unit < 0x7f ? [unit + 1] : [0x80, unit >> 8, unit & 0xff]);
