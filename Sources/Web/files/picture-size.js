/**
 * Reads the size of a JPEG from its frame header (ITU-T T.81, B.2.2), without decoding it.
 *
 * @param {Uint8Array} bytes From somebody else: they may be anything.
 * @returns {{ width: number, height: number } | undefined}
 */
export function jpegSize(bytes) {
    const word = (/** @type {number} */ at) => bytes[at] * 256 + bytes[at + 1];
    if (word(0) !== 0xffd8) return undefined;
    for (let at = 2; at + 9 <= bytes.length && bytes[at] === 0xff; at += 2 + word(at + 2)) {
        if (![0xc0, 0xc1, 0xc2].includes(bytes[at + 1])) continue;
        const [height, width] = [word(at + 5), word(at + 7)];
        return width > 0 && height > 0 ? { width, height } : undefined;
    }
    return undefined;
}
