import { chunkBytes } from "../encryption/file.js";
import { safeType } from "./kinds.js";
import { patiently } from "./patience.js";
import { rangeOf, readRange, streamPrefix } from "./ranges.js";

/** An answer is short after a jump, so that playing begins soon. It grows while the player reads on. */
const chunksMin = 4;
const chunksMax = 16;
/** Less than the worker waits for an answer. */
const heldSecondsMax = 30;
/** WebKit takes a shorter answer for the end of the file. Others ask again, so their worker may rest in between. */
const needsWholeRange = navigator.vendor.startsWith("Apple");

/**
 * Gives a file an address from which a player can read any part. The service worker passes the player's requests to
 * this page, so the key is in no address.
 *
 * @param {import("../api/api.js").Api} api
 * @param {import("../history/body.js").NamedFile} file
 * @param {object} playback
 * @param {HTMLMediaElement} playback.player
 * @param {AbortSignal} playback.signal Ends the address.
 * @param {(error: unknown) => void} playback.fail A player does not tell why it got no bytes.
 */
export function openStream(api, file, { player, signal, fail }) {
    const address = streamPrefix + crypto.randomUUID();
    const channel = new BroadcastChannel(address);
    const answer = (/** @type {import("./ranges.js").Part} */ part) => signal.aborted || channel.postMessage(part);
    let [next, chunks, latest] = [-1, chunksMin, ""];
    channel.onmessage = async ({ data: { question, header, continues } }) => {
        if (!continues) latest = question;
        // WebKit goes on reading a response that its player has left by a jump.
        else if (continues !== latest) await untilStarving(player);
        const { size } = file;
        const range = rangeOf(header, size);
        if (!range) return answer({ to: question, status: 416, headers: { "Content-Range": `bytes */${size}` } });
        const { start } = range;
        chunks = start === next ? Math.min(chunksMax, 2 * chunks) : chunksMin;
        const end = Math.min(range.end, (Math.floor(start / chunkBytes) + chunks) * chunkBytes);
        next = end;
        try {
            const bytes = await patiently(() => readRange(api, file, { start, end }, signal),
                { isWanted: () => !signal.aborted });
            const last = (needsWholeRange ? range.end : end) - 1;
            const rest = end <= last ? `bytes=${end}-${last}` : undefined;
            return answer({ to: question, status: 206, bytes, rest, headers: {
                "Content-Type": safeType(file), "Content-Length": `${last + 1 - start}`, "Accept-Ranges": "bytes",
                "Content-Range": `bytes ${start}-${last}/${size}`,
            } });
        } catch (error) {
            return signal.aborted || fail(error);
        }
    };
    signal.addEventListener("abort", () => {
        channel.postMessage({ to: "all", status: 410 });
        channel.close();
    });
    return address;
}

/** @param {HTMLMediaElement} player */
async function untilStarving(player) {
    for (let seconds = 0; seconds < heldSecondsMax; seconds++) {
        await new Promise((resolve) => setTimeout(resolve, 1000));
        if (player.readyState < player.HAVE_FUTURE_DATA) return;
    }
}
