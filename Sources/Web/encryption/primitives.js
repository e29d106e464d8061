import { isSame, join, text } from "./bytes.js";
import { Refused } from "./refused.js";

// Everything here is WebCrypto.
export const { subtle } = crypto;
if (!subtle) throw new Error("Browsers encrypt only on pages from HTTPS or localhost: open this page by HTTPS.");

/** Node cannot store a key that it cannot read, so the package's entry for Node changes this. */
export const privateKeys = { areExtractable: false };

// The prefixes of a private key in PKCS #8. WebCrypto does not import one in another way.
const x25519Prefix = Uint8Array.of(48, 46, 2, 1, 0, 48, 5, 6, 3, 43, 101, 110, 4, 34, 4, 32);
const ed25519Prefix = Uint8Array.of(48, 46, 2, 1, 0, 48, 5, 6, 3, 43, 101, 112, 4, 34, 4, 32);
const x25519Base = Uint8Array.from({ length: 32 }, (_, i) => (i === 0 ? 9 : 0));
const zeroNonce = new Uint8Array(12);

/** @param {Uint8Array} data @returns {Promise<Uint8Array>} */
export const sha256 = async (data) => new Uint8Array(await subtle.digest("SHA-256", data));

/** @param {Uint8Array} data @returns {Promise<Uint8Array>} */
export const sha512 = async (data) => new Uint8Array(await subtle.digest("SHA-512", data));

/**
 * HMAC with SHA-256 of several messages under one key.
 *
 * @param {Uint8Array} key
 * @param {...Uint8Array} messages
 * @returns {Promise<Uint8Array[]>}
 */
export async function hmacs(key, ...messages) {
    const imported = await subtle.importKey("raw", key, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
    const tags = await Promise.all(messages.map((message) => subtle.sign("HMAC", imported, message)));
    return tags.map((tag) => new Uint8Array(tag));
}

/** @param {Uint8Array} key @param {Uint8Array} message */
export const hmac = async (key, message) => (await hmacs(key, message))[0];

/**
 * HKDF with SHA-256.
 *
 * @param {Uint8Array} secret
 * @param {Uint8Array} salt
 * @param {Uint8Array} info
 * @param {number} length
 * @returns {Promise<Uint8Array>}
 */
export async function hkdf(secret, salt, info, length) {
    const key = await subtle.importKey("raw", secret, "HKDF", false, ["deriveBits"]);
    return new Uint8Array(await subtle.deriveBits({ name: "HKDF", hash: "SHA-256", salt, info }, key, 8 * length));
}

/**
 * AES-256-GCM. The nonce is zero because every key seals one plaintext only; files count theirs.
 *
 * @param {Uint8Array} key
 * @param {Uint8Array} plaintext
 * @param {Uint8Array} aad
 * @param {Uint8Array} [nonce]
 * @returns {Promise<Uint8Array>}
 */
export async function seal(key, plaintext, aad, nonce = zeroNonce) {
    const imported = await subtle.importKey("raw", key, "AES-GCM", false, ["encrypt"]);
    return new Uint8Array(
        await subtle.encrypt({ name: "AES-GCM", iv: nonce, additionalData: aad }, imported, plaintext),
    );
}

/**
 * @param {Uint8Array} key
 * @param {Uint8Array} sealed
 * @param {Uint8Array} aad
 * @param {Uint8Array} [nonce]
 * @returns {Promise<Uint8Array>}
 */
export async function unseal(key, sealed, aad, nonce = zeroNonce) {
    const imported = await subtle.importKey("raw", key, "AES-GCM", false, ["decrypt"]);
    try {
        return new Uint8Array(
            await subtle.decrypt({ name: "AES-GCM", iv: nonce, additionalData: aad }, imported, sealed),
        );
    } catch {
        throw new Refused("tampered", "the tag is wrong");
    }
}

/**
 * A private X25519 key that scripts cannot read again. WebKitGTK refuses a key that begins with a zero byte, so this
 * sets a bit that X25519 ignores (RFC 7748, section 5).
 *
 * @param {Uint8Array} secret
 */
export function agreementKey(secret) {
    const encoded = join(x25519Prefix, secret);
    encoded[x25519Prefix.length] |= 1;
    return subtle.importKey("pkcs8", encoded, "X25519", privateKeys.areExtractable, ["deriveBits"]);
}

/**
 * X25519. Refuses a shared secret of zeros: the other side's key was not a real one.
 *
 * @param {CryptoKey | Uint8Array} secret
 * @param {Uint8Array} publicKey
 * @returns {Promise<Uint8Array>}
 */
export async function dh(secret, publicKey) {
    const key = secret instanceof Uint8Array ? await agreementKey(secret) : secret;
    let shared;
    try {
        const theirs = await subtle.importKey("raw", publicKey, "X25519", false, []);
        shared = new Uint8Array(await subtle.deriveBits({ name: "X25519", public: theirs }, key, 256));
    } catch {
        throw new Refused("zero secret", "this is not a usable X25519 key");
    }
    if (isSame(shared, new Uint8Array(32))) throw new Refused("zero secret", "this is not a usable X25519 key");
    return shared;
}

/**
 * The public key of a private X25519 key.
 *
 * @param {CryptoKey | Uint8Array} secret
 */
export const agreementPublic = (secret) => dh(secret, x25519Base);

/**
 * The bytes of a new Ed25519 key. WebKitGTK refuses those that begin with zero.
 *
 * @param {import("./randomness.js").Randomness} random
 * @returns {Uint8Array}
 */
export function signingSecret(random) {
    const secret = random.bytes(32);
    return secret[0] === 0 ? signingSecret(random) : secret;
}

/**
 * A private Ed25519 key that scripts cannot read again.
 *
 * @param {Uint8Array} secret
 */
export const signingKey = (secret) =>
    subtle.importKey("pkcs8", join(ed25519Prefix, secret), "Ed25519", privateKeys.areExtractable, ["sign"]);

/**
 * The public key of a private Ed25519 key.
 *
 * @param {Uint8Array} secret
 */
export async function signingPublic(secret) {
    const key = await subtle.importKey("pkcs8", join(ed25519Prefix, secret), "Ed25519", true, ["sign"]);
    const { x } = await subtle.exportKey("jwk", key);
    const binary = atob((x ?? "").replaceAll("-", "+").replaceAll("_", "/"));
    return Uint8Array.from(binary, (character) => character.charCodeAt(0));
}

/**
 * Ed25519 over the label and the data. A signing key must not be used in any other way.
 *
 * @param {CryptoKey} key
 * @param {string} label
 * @param {Uint8Array} data
 * @returns {Promise<Uint8Array>}
 */
export const sign = async (key, label, data) =>
    new Uint8Array(await subtle.sign("Ed25519", key, join(text(label), data)));

/**
 * @param {Uint8Array} publicKey
 * @param {Uint8Array} signature
 * @param {string} label
 * @param {Uint8Array} data
 */
export async function checkSignature(publicKey, signature, label, data) {
    let isValid = false;
    try {
        const key = await subtle.importKey("raw", publicKey, "Ed25519", false, ["verify"]);
        isValid = await subtle.verify("Ed25519", key, signature, join(text(label), data));
    } catch {
        // These bytes are no public key, so nothing can be signed with it.
    }
    if (!isValid) throw new Refused("signature", `the signature "${label}" is wrong`);
}
