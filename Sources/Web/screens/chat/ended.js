// Whatever holds a message outside the log must let go of it when it is deleted or disappears.

/** @param {import("../../history/store.js").Changed} changed @returns {Set<number>} Their keys. */
export const endedIn = ({ entries, gone }) =>
    new Set([...gone, ...entries.filter(({ type }) => type !== "text").map(({ key }) => key)]);

/**
 * @template T
 * @param {EventTarget} home
 * @param {{ key: number }[]} entries
 * @param {(signal: AbortSignal) => Promise<T>} act Its signal aborts when one of the entries ends.
 * @returns {Promise<T>}
 */
export async function whileThere(home, entries, act) {
    const ended = new AbortController();
    const look = (/** @type {any} */ { detail }) => {
        const keys = endedIn(detail);
        if (entries.some(({ key }) => keys.has(key))) ended.abort();
    };
    home.addEventListener("entries", look);
    try {
        return await act(ended.signal);
    } finally {
        home.removeEventListener("entries", look);
    }
}

/** @param {HTMLDialogElement} dialog @param {AbortSignal} [signal] Closes it. @returns {Promise<void>} */
export function untilClosed(dialog, signal) {
    signal?.addEventListener("abort", () => dialog.close());
    return new Promise((resolve) => dialog.addEventListener("close", () => resolve()));
}
