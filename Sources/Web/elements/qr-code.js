// QR codes (ISO/IEC 18004) for short texts on a screen: byte mode, error correction level L, versions 1 to 6.

/** For each version: the number of blocks, and the bytes of data and of error correction in each. */
const versions = [[1, 19, 7], [1, 34, 10], [1, 55, 15], [1, 80, 20], [1, 108, 26], [2, 68, 18]];
export const qrBytesMax = 134;
/** Level L and mask 0, with their check bits. Our texts are random, so no other mask would be better. */
const format = 0b111011111000100;

/**
 * The modules of a code, row by row; true is dark.
 *
 * @param {string} text At most `qrBytesMax` bytes.
 * @returns {boolean[][]}
 */
export function qrCode(text) {
    const bytes = new TextEncoder().encode(text);
    const version = 1 + versions.findIndex(([blocks, length]) => bytes.length + 2 <= blocks * length);
    if (version === 0) throw new RangeError("the text is too long for a QR code");
    const words = codewords(bytes, versions[version - 1]);
    const rows = fixedPatterns(17 + 4 * version);
    // The bits run up and down in pairs of columns, from the right. Column 6 has the timing pattern.
    let bit = 0;
    for (let right = rows.length - 1, isUp = true; right > 0; right -= right === 8 ? 3 : 2, isUp = !isUp) {
        for (let step = 0; step < rows.length; step++) {
            const y = isUp ? rows.length - 1 - step : step;
            for (const x of [right, right - 1].filter((x) => rows[y][x] === undefined)) {
                const isSet = ((words[bit >> 3] ?? 0) & (0x80 >> (bit++ & 7))) !== 0;
                rows[y][x] = isSet !== ((x + y) % 2 === 0);
            }
        }
    }
    return rows;
}

/**
 * A square with everything but the data.
 *
 * @param {number} size
 * @returns {boolean[][]}
 */
function fixedPatterns(size) {
    const rows = Array.from({ length: size }, () => new Array(size));
    /** @param {number} centreX @param {number} centreY @param {boolean[]} rings From the inside. */
    const target = (centreX, centreY, rings) => rows.forEach((row, y) => {
        for (let x = 0; x < size; x++) row[x] = rings[Math.max(Math.abs(x - centreX), Math.abs(y - centreY))] ?? row[x];
    });
    for (let i = 0; i < size; i++) rows[6][i] = rows[i][6] = i % 2 === 0;
    for (const [x, y] of [[3, 3], [size - 4, 3], [3, size - 4]]) target(x, y, [true, true, false, true, false]);
    if (size > 21) target(size - 7, size - 7, [true, false, true]);
    for (let i = 0; i < 15; i++) {
        const y = i < 6 ? i : i < 8 ? i + 1 : size - 15 + i;
        const x = i < 8 ? size - 1 - i : i === 8 ? 7 : 14 - i;
        rows[y][8] = rows[8][x] = ((format >> i) & 1) === 1;
    }
    rows[size - 8][8] = true;
    return rows;
}

/** @param {Uint8Array} bytes @param {number[]} version */
function codewords(bytes, [count, length, checks]) {
    // The mode has 4 bits, so each byte begins in the middle of a codeword. 4 zero bits end the text.
    const data = [0b0100, bytes.length, ...bytes].map((byte, i, all) => (byte << 4 | (all[i + 1] ?? 0) >> 4) & 0xff);
    for (let i = 0; data.length < count * length; i++) data.push(i % 2 ? 0x11 : 0xec);
    const blocks = Array.from({ length: count }, (_, i) => data.slice(i * length, (i + 1) * length))
        .map((block) => [...block, ...reedSolomon(block, checks)]);
    return blocks[0].flatMap((_, i) => blocks.map((block) => block[i]));
}

/** @param {number[]} data @param {number} count The number of check bytes. */
function reedSolomon(data, count) {
    let generator = [1];
    for (let i = 0, root = 1; i < count; i++, root = times(root, 2)) {
        generator = [...generator, 0].map((term, j, all) => term ^ times(all[j - 1] ?? 0, root));
    }
    let rest = new Array(count).fill(0);
    for (const byte of data) rest = rest.map((_, i, all) => (all[i + 1] ?? 0) ^ times(generator[i + 1], byte ^ all[0]));
    return rest;
}

/**
 * The product in GF(256).
 *
 * @param {number} a
 * @param {number} b
 */
function times(a, b) {
    let product = 0;
    for (let i = 7; i >= 0; i--) product = (product << 1) ^ ((product >> 7) * 0x11d) ^ (((b >> i) & 1) * a);
    return product;
}
