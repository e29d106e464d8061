import { fromBase64, toBase64 } from "../encryption/bytes.js";

// Frames of the client protocol in JSON. Numbers of messages and times fit into a JavaScript number. Ids of devices and
// streams do not: they stay decimal strings.

/**
 * One key names the kind.
 *
 * @typedef {Record<string, any>} Frame
 */

/** The fields that JSON carries as strings because they have 64 bits. */
const numbers = new Set([
    "n", "upTo", "expected", "because", "deliveredUpTo", "readUpTo", "heldUpTo", "lostFrom", "sentAtMs", "lastSeenMs",
    "endsAtMs", "retryAfterMs", "backupAtMs", "restoredAtMs",
]);

/**
 * Reads a frame from a node. Throws if it is broken.
 *
 * @param {string} text
 * @returns {Frame}
 */
export function readFrame(text) {
    const frame = JSON.parse(text, (key, value) => {
        if (key === "body") return fromBase64(value);
        if (!numbers.has(key)) return value;
        const number = Number(value);
        if (!Number.isSafeInteger(number) || number < 0) throw new RangeError(`${key} is not a number in range`);
        return number;
    });
    if (typeof frame !== "object" || frame === null) throw new TypeError("this is not a frame");
    return frame;
}

/**
 * The text of a frame to a node.
 *
 * @param {Frame} frame
 */
export const writeFrame = (frame) =>
    JSON.stringify(frame, (_, value) => (value instanceof Uint8Array ? toBase64(value) : value));
