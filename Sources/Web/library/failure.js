import { Refusal } from "../api/api.js";
import { Refused } from "../encryption/refused.js";

/** @typedef {import("./types").Failure} Declared */

/** @type {Record<string, Declared["kind"]>} */
const kinds = {
    WRONG_CREDENTIALS: "wrongCredentials", SIGN_ON_FAILED: "wrongCredentials", NAME_TAKEN: "nameTaken",
    TOO_MANY_DEVICES: "tooManyDevices", WRONG_CODE: "wrongLinkCode", BAD_CODE: "wrongLinkCode", LOGGED_OUT: "closed",
    BODY_TOO_LARGE: "invalid", NOT_AN_ADMIN: "invalid", OFFLINE: "unreachable", FILE_DAMAGED: "transferFailed",
    FILE_ASKED: "transferFailed", FILE_WANTED: "transferFailed", UNAUTHENTICATED: "notLoggedIn",
};

/** @implements {Declared} */
export class Failure extends Error {
    // Not translated: it is the name of the class.
    name = "Failure";

    /** @param {Declared["kind"]} kind @param {string} text @param {{ code?: string, cause?: unknown }} [details] */
    constructor(kind, text, details = {}) {
        const { code, ...options } = details;
        super(text, options);
        this.kind = kind;
        this.code = code;
    }
}

/** @param {unknown} error @returns {Failure} */
export function failureOf(error) {
    if (error instanceof Failure) return error;
    if (error instanceof Refusal) {
        return new Failure(kinds[error.code] ?? "refused", error.message, { code: error.code });
    }
    const kind = error instanceof TypeError || error instanceof Refused ? "invalid" : "storage";
    return new Failure(kind, error instanceof Error ? error.message : `${error}`, { cause: error });
}

/** @param {Record<string, unknown>} values By the names that the caller knows. @returns {void} */
export function requireTexts(values) {
    for (const [name, value] of Object.entries(values)) {
        if (typeof value !== "string" || !value) throw new Failure("invalid", `${name} must be a text, not empty`);
    }
}

/**
 * A name goes into paths, and into a queue that no later call can mend.
 *
 * @param {unknown} name
 * @returns {string} The name.
 */
export function checkedName(name) {
    if (typeof name === "string" && /^(~[0-9a-f]{16}|(?!\.+$)[a-z0-9._-]{1,64})$/.test(name)) return name;
    throw new Failure("invalid", `${JSON.stringify(name)} is neither a user name nor the id of a group`);
}
