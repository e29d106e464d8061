import { join, text, u64, utf8 } from "./bytes.js";
import { hmac } from "./primitives.js";
import { Refused } from "./refused.js";

// Linking a device: the person carries a code from the new device to an old one. The server never sees the code, so it
// can forge neither tag.

const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/**
 * A new code of 20 characters.
 *
 * @param {import("./randomness.js").Randomness} random
 */
export const createLinkCode = (random) => Array.from(random.bytes(20), (byte) => alphabet[byte & 31]).join("");

/**
 * Reads a code that a person typed.
 *
 * @param {string} typed
 */
export function readLinkCode(typed) {
    const code = typed.replace(/[\s-]/g, "").toUpperCase();
    if (!/^[A-Z2-7]{20}$/.test(code)) throw new Refused("format", "a code has 20 characters: letters, and 2 to 7");
    return code;
}

/**
 * The tag of the new device over its keys.
 *
 * @param {string} code
 * @param {string} user
 * @param {bigint} device
 * @param {import("./device.js").DeviceKeys} keys
 */
export const linkRequest = (code, user, device, keys) =>
    hmac(utf8(code), join(text("Roost 1 link request"), text(user), u64(device), keys.sign, keys.agree));
