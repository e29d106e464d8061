import { Api, Refusal } from "../api/api.js";
import { fromBase64, join, Reader, text, toBase64, utf8 } from "../encryption/bytes.js";
import { recoveryMark } from "../encryption/chain.js";
import { createDevice } from "../encryption/device.js";
import { createPrekey } from "../encryption/prekey.js";
import { hkdf, sha256, sign } from "../encryption/primitives.js";
import { systemRandomness } from "../encryption/randomness.js";

// The recovery code and its keys. Sources/Docs/Apps/Recovery.md specifies this folder.

/** @typedef {Awaited<ReturnType<typeof keysOf>>} RecoveryKeys */

const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
const randomLength = 28;

/** @param {Uint8Array} bytes */
const spell = (bytes) => Array.from(bytes, (byte) => alphabet[byte & 31]).join("");
/** @param {string} start */
const complete = async (start) => start + spell((await sha256(utf8(start))).subarray(0, 4));

export const createCode = () => complete(spell(systemRandomness.bytes(randomLength)));

/** @param {string} typed */
export async function readCode(typed) {
    const code = typed.replace(/[^a-zA-Z0-9]/g, "").toUpperCase()
        .replace(/[018]/g, (digit) => "OIB"["018".indexOf(digit)]);
    if (code.length === 32 && code === await complete(code.slice(0, randomLength))) return code;
    throw new Refusal("BAD_RECOVERY_CODE", "the recovery code has a typing error");
}

export const wrongCode = () => new Refusal("WRONG_RECOVERY_CODE", "this is not the recovery code of this account");

/**
 * The id and the signing key do not depend on the identity, which needs a login.
 *
 * @param {string} code
 * @param {string} user
 */
export async function keysOf(code, user, identity = new Uint8Array()) {
    const first = await hkdf(utf8(code), text(user), text("Roost 1 recovery"), 36);
    // WebKit refuses a key that begins with zero.
    first[0] |= 1;
    const rest = await hkdf(utf8(code), identity, text("Roost 1 recovery keys"), 128);
    const secrets = new Reader(join(first.subarray(0, 32), rest));
    const derived = { ...systemRandomness, bytes: (/** @type {number} */ length) => secrets.take(length) };
    const own = await createDevice(user, (recoveryMark << 32n) | BigInt(new Reader(first.slice(32)).u32()), derived);
    return { own, prekey: await createPrekey([], own, derived) };
}

/**
 * Sets a password without the old one.
 *
 * @param {Api} api
 * @param {import("../encryption/device.js").OwnDevice} signer A linked device, or the code.
 * @param {string} password
 */
export async function setPassword(api, { user, device, signingKey }, password) {
    const named = { name: user, device: `${device}` };
    const challenge = fromBase64((await api.post("recovery", named)).challenge, 32);
    const signature = toBase64(await sign(signingKey, "Roost 1 password", join(challenge, utf8(password))));
    await api.post("recovery", { ...named, password, signature });
}

/** @param {string} user @param {string} typed @param {string} password */
export async function setPasswordByCode(user, typed, password) {
    const { own } = await keysOf(await readCode(typed), user);
    await setPassword(new Api(), own, password).catch((error) => {
        throw error.code === "WRONG_CREDENTIALS" ? wrongCode() : error;
    });
}
