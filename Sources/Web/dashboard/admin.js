import { Refusal } from "../api/api.js";

// Requests to the admin port. The token is no cookie, because browsers send those to every port of a host.

/** @typedef {{ withinMs?: number, signal?: AbortSignal }} Patience */

const storageKey = "roost-dashboard";
let token = stored(() => localStorage.getItem(storageKey)) ?? "";

/** Keeps the node's own words: the chat has other ones for the same codes. */
export class AdminRefusal extends Refusal {
    /** @param {string} text @param {number} [status] 0 without an answer. */
    constructor(text, status = 0) {
        super("ADMIN", text);
        this.status = status;
    }
}

/**
 * A browser that forbids storage stays logged in until the page closes.
 *
 * @template T
 * @param {() => T} use
 */
function stored(use) {
    try {
        return use();
    } catch {
        return undefined;
    }
}

export const hasToken = () => token !== "";

/** @param {string} next Empty to forget the token. */
export function keepToken(next) {
    token = next;
    stored(() => (next ? localStorage.setItem(storageKey, next) : localStorage.removeItem(storageKey)));
}

/**
 * @param {string} method
 * @param {string} path Below `/admin/v1/`, unless it begins with a slash.
 * @param {object} [body]
 * @param {Patience} patience
 * @returns {Promise<any>}
 */
export async function request(method, path, body, { withinMs = 40_000, signal } = {}) {
    const stop = new AbortController();
    const abort = () => stop.abort();
    const timer = setTimeout(abort, signal?.aborted ? 0 : withinMs);
    signal?.addEventListener("abort", abort);
    try {
        const response = await fetch(path.startsWith("/") ? path : `/admin/v1/${path}`, {
            method, body: body && JSON.stringify(body), signal: stop.signal, cache: "no-store",
            headers: { Authorization: `Bearer ${token}`, "Content-Type": "application/json" },
            // Under the page's policy, some browsers would send the origin "null".
            referrerPolicy: "same-origin",
        });
        const answer = await response.json();
        if (response.ok) return answer;
        throw new AdminRefusal(answer.error.text, response.status);
    } catch (error) {
        if (error instanceof AdminRefusal) throw error;
        const doubt = method === "GET" ? "" : ". It may still act, so look before you try again";
        throw new AdminRefusal(`the node does not answer${doubt}`);
    } finally {
        clearTimeout(timer);
        signal?.removeEventListener("abort", abort);
    }
}

/** @param {string} path @param {Patience} [patience] */
export const get = (path, patience) => request("GET", path, undefined, patience);

/** @param {string} path @param {object} [body] @param {Patience} [patience] */
export const post = (path, body = {}, patience = {}) => request("POST", path, body, patience);
