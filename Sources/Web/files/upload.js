import { Refusal } from "../api/api.js";
import { join, toBase64Url } from "../encryption/bytes.js";
import { blobSource, fileId, sealFile, storedLength } from "../encryption/file.js";
import { systemRandomness } from "../encryption/randomness.js";

// Uploads with TUS 1.0.0: see "Media" on the page of the client protocol.

const version = { "Tus-Resumable": "1.0.0" };
/** Each request carries this much, so a lost connection costs little. */
const requestBytes = 1024 * 1024;
const attemptsMax = 4;
/** Errors after which the same upload can continue. */
const passing = ["OFFLINE", "UNAVAILABLE", "OVERLOADED", "RATE_LIMITED", "WRONG_OFFSET"];

/** @param {unknown} error */
export const isPassing = (error) => error instanceof Refusal && passing.includes(error.code);

/** @typedef {{ id: Uint8Array, key: Uint8Array, path: string }} Begun What is needed to continue an upload. */

/**
 * Encrypts a file, uploads it, and returns what its readers need.
 *
 * @param {import("../api/api.js").Api} api
 * @param {Blob} file
 * @param {object} options
 * @param {(part: number) => void} [options.progress] Gets the uploaded part, from 0 to 1.
 * @param {AbortSignal} [options.signal]
 * @param {Uint8Array} [options.key] The key of an earlier upload of the same file, which then gets the same id.
 * @param {number} [options.lifetimeS] Of the file's message, if that disappears.
 * @param {Begun} [options.begun]
 * @param {(begun: Begun) => Promise<unknown>} [options.keep]
 * @returns {Promise<{ id: Uint8Array, key: Uint8Array, size: number }>}
 */
export async function uploadFile(api, file, { progress, signal, key: oldKey, lifetimeS, begun, keep } = {}) {
    const source = blobSource(file);
    const length = storedLength(file.size);
    let offset = begun && await offsetOf(api, begun.path, signal).catch((error) => {
        if (isPassing(error)) throw error;
        // The nodes keep an unfinished upload for a day.
        return undefined;
    });
    if (!begun || offset === undefined) {
        begun = await begin(api, source, signal, lifetimeS, oldKey);
        offset = 0;
        await keep?.(begun);
    }
    const { id, key, path } = begun;
    for (let attempt = 1; offset < length; attempt++) {
        try {
            for await (const part of parts(sealFile(key, source), offset)) {
                await send(api, "PATCH", path, signal, {
                    "Upload-Offset": `${offset}`, "Content-Type": "application/offset+octet-stream",
                }, part);
                offset += part.length;
                attempt = 0;
                progress?.(offset / length);
            }
        } catch (error) {
            if (!isPassing(error) || attempt >= attemptsMax) throw error;
            await new Promise((resolve) => setTimeout(resolve, 500 * 2 ** attempt));
            offset = await offsetOf(api, path, signal);
        }
    }
    return { id, key, size: file.size };
}

/**
 * Uploads a few bytes without encryption, for one day.
 *
 * @param {import("../api/api.js").Api} api
 * @param {Uint8Array} bytes
 * @returns {Promise<string>} Their id.
 */
export async function uploadPlain(api, bytes) {
    const id = toBase64Url(await fileId([bytes]));
    await send(api, "POST", "media", undefined, {
        "Upload-Length": `${bytes.length}`, "Upload-Metadata": `id ${btoa(id)},days ${btoa("1")}`,
        "Content-Type": "application/offset+octet-stream",
    }, bytes);
    return id;
}

/**
 * Ends this account's hold on a file. The nodes delete it, unless another account has uploaded it too.
 *
 * @param {import("../api/api.js").Api} api
 * @param {Uint8Array} id
 */
export async function deleteFile(api, id) {
    try {
        await api.delete(`media/${toBase64Url(id)}`);
    } catch (error) {
        if (!(error instanceof Refusal && error.code === "MEDIA_GONE")) throw error;
    }
}

/**
 * Deletes what the nodes have of an upload, finished or not. If they cannot be reached, it ends by itself.
 *
 * @param {import("../api/api.js").Api} api
 * @param {Begun} begun
 */
export async function abandonUpload(api, { id, path }) {
    await api.send("DELETE", path, { headers: version }).then(() => deleteFile(api, id)).catch(() => {});
}

/**
 * @param {import("../api/api.js").Api} api
 * @param {import("../encryption/file.js").Source} source
 * @param {AbortSignal | undefined} signal
 */
async function begin(api, source, signal, lifetimeS = 0, key = systemRandomness.bytes(32)) {
    const id = await fileId(sealFile(key, source));
    // A message waits for at most its lifetime, and is then shown for as long.
    const days = lifetimeS > 0 ? `,days ${btoa(`${Math.floor((2 * lifetimeS) / 86_400) + 1}`)}` : "";
    const created = await send(api, "POST", "media", signal, {
        "Upload-Length": `${storedLength(source.size)}`, "Upload-Metadata": `id ${btoa(toBase64Url(id))}${days}`,
    });
    return { id, key, path: (created.headers.get("Location") ?? "").replace(/^.*\/v1\//, "") };
}

/**
 * Joins chunks to requests, from an offset on.
 *
 * @param {AsyncIterable<Uint8Array>} chunks
 * @param {number} offset
 */
async function* parts(chunks, offset) {
    /** @type {Uint8Array[]} */
    let held = [];
    let size = 0;
    let at = 0;
    for await (const chunk of chunks) {
        const rest = chunk.subarray(Math.min(chunk.length, Math.max(0, offset - at)));
        at += chunk.length;
        if (rest.length === 0) continue;
        held.push(rest);
        size += rest.length;
        if (size < requestBytes) continue;
        yield join(...held);
        held = [];
        size = 0;
    }
    if (size > 0) yield join(...held);
}

/** @param {import("../api/api.js").Api} api @param {string} path @param {AbortSignal | undefined} signal */
async function offsetOf(api, path, signal) {
    return Number((await send(api, "HEAD", path, signal, {})).headers.get("Upload-Offset"));
}

/**
 * @param {import("../api/api.js").Api} api
 * @param {string} method
 * @param {string} path
 * @param {AbortSignal | undefined} signal
 * @param {Record<string, string>} headers
 * @param {Uint8Array} [body]
 */
async function send(api, method, path, signal, headers, body) {
    const response = await api.send(method, path, { signal, headers: { ...version, ...headers }, body });
    if (response.ok) return response;
    const { error } = await response.json().catch(() => ({}));
    throw new Refusal(error?.code ?? (response.status === 404 ? "UPLOAD_GONE" : "UNAVAILABLE"),
        error?.text ?? "no answer");
}
