import { isPassing } from "./upload.js";

/** The sum of all pauses while a person waits for a file, and is told nothing. */
const briefMs = 10_000;
const firstPauseMs = 500;
const pauseMaxMs = 30_000;

/**
 * @typedef {object} Patience
 * @property {() => boolean} [isWanted] Asked after each pause.
 * @property {(error: unknown) => void} [tell] Gets each failure that another attempt may follow.
 * @property {number} [pausesMaxMs] The sum of all pauses.
 * @property {(ms: number) => Promise<unknown>} [pause]
 */

/** @param {number} ms */
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Loads again after a failure that passes. It gives up with the last failure.
 *
 * @template T
 * @param {() => Promise<T>} load
 * @param {Patience} [patience]
 * @returns {Promise<T>}
 */
export async function patiently(load, patience = {}) {
    const { isWanted = () => true, tell, pausesMaxMs = briefMs, pause = sleep } = patience;
    for (let failures = 0, leftMs = pausesMaxMs; ; failures++) {
        try {
            return await load();
        } catch (/** @type {any} */ error) {
            if (!isPassing(error)) throw error;
            const ms = Math.max(Math.min(pauseMaxMs, firstPauseMs * 2 ** failures), error.answer?.retryAfterMs ?? 0);
            leftMs -= ms;
            if (leftMs < 0) throw error;
            tell?.(error);
            await pause(ms);
            if (!isWanted()) throw error;
        }
    }
}
