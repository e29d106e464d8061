import { Refusal } from "../api/api.js";
import { toBase64Url } from "../encryption/bytes.js";
import { blobSource, hasId, openFile, storedLength } from "../encryption/file.js";
import { Refused } from "../encryption/refused.js";
import { keepFile } from "./file-cache.js";
import { safeType } from "./kinds.js";

/** Each owner of a file may have a wrong copy. */
const wrongCopiesMax = 3;

/**
 * Loads a file, checks it and opens it. `FILE_DAMAGED` passes: the nodes check a file after a download, and then repair
 * it or say that it is gone.
 *
 * @param {import("../api/api.js").Api} api
 * @param {import("../history/body.js").NamedFile} file
 * @param {Blob} [kept] This device's copy, checked against the id.
 * @returns {Promise<Blob>}
 */
export async function downloadFile(api, file, kept) {
    const length = storedLength(file.size);
    for (let attempt = 1; ; attempt++) {
        const stored = kept ?? await fetchStored(api, file.id, length);
        try {
            const opened = [];
            for await (const chunk of openFile(file, blobSource(stored))) opened.push(chunk);
            if (!kept) await keepFile(file.id, stored);
            return new Blob(opened, { type: safeType(file) });
        } catch (error) {
            // No repair helps a message that names a wrong length or key.
            if (kept || stored.size !== length || await hasId(blobSource(stored), file.id)) throw error;
        }
        if (attempt === wrongCopiesMax) throw new Refusal("FILE_DAMAGED", "the server has sent other bytes");
        await new Promise((resolve) => setTimeout(resolve, 250 * 2 ** attempt));
    }
}

/**
 * @param {import("../api/api.js").Api} api
 * @param {Uint8Array} id
 * @param {number} length A longer answer is refused.
 * @param {{ headers?: Record<string, string>, signal?: AbortSignal }} [options]
 */
export async function fetchStored(api, id, length, options) {
    const response = await api.send("GET", `media/${toBase64Url(id)}`, options);
    if (response.ok) return readUpTo(response, length);
    const { error } = await response.json().catch(() => ({}));
    const retryAfterMs = 1000 * Number(response.headers.get("Retry-After")) || 0;
    throw new Refusal(error?.code ?? "UNAVAILABLE", error?.text ?? "no answer", { retryAfterMs });
}

/** @param {import("../api/api.js").Api} api @param {Uint8Array} id @returns {Promise<boolean>} */
export const isStored = (api, id) => fetchStored(api, id, 1, { headers: { Range: "bytes=0-0" } }).then(() => true,
    (error) => (error.code === "MEDIA_GONE" ? false : Promise.reject(error)));

/**
 * Small pictures are loaded without a question, and only their sender says that they are small.
 *
 * @param {Response} response
 * @param {number} length
 */
async function readUpTo({ body }, length) {
    const reader = /** @type {ReadableStream<Uint8Array>} */ (body).getReader();
    const parts = [];
    for (let room = length; room >= 0;) {
        const { done, value } = await reader.read().catch(() => {
            throw new Refusal("OFFLINE", "the connection broke");
        });
        if (done) return new Blob(parts);
        parts.push(value);
        room -= value.length;
    }
    await reader.cancel();
    throw new Refused("format", "the stored file is longer than the message says");
}
