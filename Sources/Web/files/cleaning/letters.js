// Formats name their parts with one byte for each letter.

/** @param {string} text */
export const bytesOf = (text) => Uint8Array.from(text, (letter) => letter.charCodeAt(0));

/** @param {Uint8Array} bytes @param {number} at @param {number} length */
export const textAt = (bytes, at, length) => String.fromCharCode(...bytes.subarray(at, at + length));

/** @param {Uint8Array} bytes @param {string} text */
export const holds = (bytes, text, at = 0) => textAt(bytes, at, text.length) === text;

/** @param {Uint8Array} bytes */
export const viewOf = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
