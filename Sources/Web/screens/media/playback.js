import { Refusal } from "../../api/api.js";
import { Refused } from "../../encryption/refused.js";
import { keptFile } from "../../files/file-cache.js";
import { readRange } from "../../files/ranges.js";
import { openStream } from "../../files/stream.js";
import { loadFile, Unreadable } from "./file-loading.js";

/**
 * @typedef {object} Playback
 * @property {HTMLMediaElement} player
 * @property {AbortSignal} signal Ends the playing and the loading.
 * @property {(error: unknown) => void} fail
 */

/** Smaller files are loaded whole. So they are checked against their id, and kept for times without a network. */
const wholeBytesMax = 4_000_000;

/**
 * Plays the file of a message.
 *
 * @param {import("../home/home.js").Home} home
 * @param {import("../../history/body.js").NamedFile} file
 * @param {Playback} playback
 */
export async function playFile(home, file, playback) {
    const { player, signal, fail } = playback;
    const playWhole = () => loadFile(home, file, { isWanted: () => !signal.aborted })
        .then((blob) => playBlob(blob, playback), (error) => void (signal.aborted || fail(error)));
    const isWhole = file.size <= wholeBytesMax || !navigator.serviceWorker?.controller || await keptFile(file.id);
    if (signal.aborted) return;
    if (isWhole) {
        await playWhole();
        return;
    }
    const stream = new AbortController();
    signal.addEventListener("abort", () => stream.abort());
    const giveUp = (/** @type {unknown} */ error) => {
        const hasBegun = player.readyState > 0;
        stream.abort();
        // Loading a file asks its sender if it is gone. And not every player takes its bytes from a service worker.
        const isGone = error instanceof Refusal && error.code === "MEDIA_GONE";
        // Only the whole file shows whether a chunk that does not open is the fault of a node or of the message.
        if (isGone || error instanceof Refused || (error instanceof Unreadable && !hasBegun)) void playWhole();
        else fail(error);
    };
    const streamed = { player, signal: stream.signal, fail: giveUp };
    const slice = (/** @type {number} */ start, /** @type {number} */ end) =>
        ({ arrayBuffer: async () => (await readRange(home.api, file, { start, end }, signal)).slice().buffer });
    playAddress(openStream(home.api, file, streamed), { size: file.size, slice }, streamed);
}

/** @param {Blob} blob @param {Playback} playback */
export function playBlob(blob, playback) {
    if (playback.signal.aborted) return;
    const address = URL.createObjectURL(blob);
    playAddress(address, blob, playback);
    playback.signal.addEventListener("abort", () => URL.revokeObjectURL(address));
}

/**
 * @param {string} address
 * @param {import("../../files/cleaning/blanked.js").Readable} content
 * @param {Playback} playback
 */
function playAddress(address, content, { player, signal, fail }) {
    const isVideo = player instanceof HTMLVideoElement;
    const check = async () => {
        const codecs = isVideo ? await import("../../files/codecs.js").catch(() => undefined) : undefined;
        const codec = (await codecs?.codecsOf(content))?.pictures;
        // A file with only sound needs no picture.
        if (!signal.aborted && (player.error || codec !== "")) fail(new Unreadable(codec));
    };
    player.addEventListener("error", check, { signal });
    // A browser that lacks the codec of the pictures plays the sound, and reports nothing.
    player.addEventListener("loadeddata", () => isVideo && player.videoWidth === 0 && check(), { signal });
    signal.addEventListener("abort", () => {
        player.removeAttribute("src");
        player.load();
    });
    player.src = address;
    resume(player);
}

/**
 * A browser that wants another tap stays paused. Other failures come as an event.
 *
 * @param {HTMLMediaElement} player
 */
export const resume = (player) => void player.play().catch(() => {});
