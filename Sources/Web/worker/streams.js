import { streamPrefix } from "../files/ranges.js";

// Passes the requests of players to the page that has opened the stream: see files/stream.js. The worker keeps
// nothing, because the browser may end it between two requests.

/** @typedef {import("../files/ranges.js").Part} Part */

/** A page that is gone never answers. */
const answerWithinMs = 120_000;

/**
 * The answer for a player; undefined for all other requests.
 *
 * @param {Request} request
 * @returns {Promise<Response> | undefined}
 */
export function answerPlayer({ url, mode, headers }) {
    const { origin, pathname } = new URL(url);
    if (origin !== location.origin || !pathname.startsWith(streamPrefix) || mode === "navigate") return undefined;
    return ask(pathname, headers.get("Range") ?? "bytes=0-").then((part) =>
        new Response(part.rest ? bodyFrom(pathname, part) : part.bytes,
            { status: part.status, headers: { ...part.headers, "Cache-Control": "no-store" } }));
}

/** @param {string} address @param {Part} first */
function bodyFrom(address, first) {
    let part = first;
    return new ReadableStream({
        start: (body) => body.enqueue(first.bytes),
        async pull(body) {
            if (!part.rest) return body.close();
            part = await ask(address, part.rest, first.to);
            return part.bytes ? body.enqueue(part.bytes) : body.error(new Error("the page has ended the stream"));
        },
    });
}

/**
 * @param {string} address
 * @param {string} header
 * @param {string} [continues] The first question of the same response.
 * @returns {Promise<Part>}
 */
function ask(address, header, continues) {
    return new Promise((resolve) => {
        const channel = new BroadcastChannel(address);
        const question = crypto.randomUUID();
        const finish = (/** @type {Part} */ part) => {
            clearTimeout(timer);
            channel.close();
            resolve(part);
        };
        const timer = setTimeout(() => finish({ to: question, status: 504 }), answerWithinMs);
        channel.onmessage = ({ data }) => [question, "all"].includes(data.to) && finish(data);
        channel.postMessage({ question, header, continues });
    });
}
