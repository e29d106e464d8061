const remainders = Uint32Array.from({ length: 256 }, (_, byte) =>
    Array.from({ length: 8 }).reduce((/** @type {number} */ sum) => (sum >>> 1) ^ (sum & 1 ? 0xedb88320 : 0), byte));

/**
 * The checksum of PNG and ZIP.
 *
 * @param {Uint8Array} bytes
 * @param {number} [earlier] That of the bytes before these.
 * @returns {number}
 */
export function crc32(bytes, earlier = 0) {
    let sum = ~earlier;
    for (let i = 0; i < bytes.length; i++) sum = (sum >>> 8) ^ remainders[(sum ^ bytes[i]) & 255];
    return ~sum >>> 0;
}
