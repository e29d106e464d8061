import { fromBase64 } from "../encryption/bytes.js";
import { extrasOf } from "../encryption/content.js";

/**
 * A file, as its readers need it to load and open it. Name and type come from the sender and may be anything.
 *
 * @typedef {object} NamedFile
 * @property {Uint8Array} id
 * @property {Uint8Array} key
 * @property {number} size
 * @property {string} [name]
 * @property {string} [mediaType]
 * @property {Uint8Array} [preview] A small picture, at most 16 KiB.
 * @property {number} [durationMs] The length of a voice message.
 * @property {Uint8Array} [waveform] Its loudness over time, at most 256 values.
 */

/**
 * A message that a screen wants to send.
 *
 * @typedef {object} Draft
 * @property {string} to
 * @property {{ text: string, file?: NamedFile }} body A file is sent without the text.
 * @property {string} [kind] `EDIT`, `DELETION`, `REACTION`, `LIFETIME_CHANGE` or `ERASURE`. The nodes do not see it.
 * @property {string} [about] The `message` of an entry.
 * @property {number} [lifetimeS]
 * @property {boolean} [forwarded]
 * @property {string} [album]
 * @property {import("./calls.js").CallLine} [call]
 * @property {string} [note]
 * @property {string} [mark] An app's database stores only one draft with this mark.
 * @property {number} [writtenAtMs] If it has waited for an upload: since when, by this computer's clock.
 * @property {Blob} [source] The file itself, to upload it again when it has expired.
 */

/**
 * Other clients refuse JSON with half of a surrogate pair, which cutting a text can leave.
 *
 * @param {string} text
 */
const wellFormed = (text) => text.replace(/\p{Surrogate}/gu, "\ufffd");

/** @param {Draft} draft @returns {import("../encryption/content.js").Content} */
export function contentOf({ body: { file, ...body }, kind, about: named, lifetimeS = 0, forwarded, ...more }) {
    const text = wellFormed(body.text);
    const about = named ? fromBase64(named) : undefined;
    switch (kind) {
        case "EDIT": return { type: "edit", about, text };
        case "DELETION": return { type: "deletion", about };
        case "REACTION": return { type: "reaction", about, text };
        case "LIFETIME_CHANGE": return { type: "lifetime", lifetimeS };
        case "ERASURE": return { type: "erasure" };
    }
    const marks = {
        about, lifetimeS: lifetimeS || undefined, forwarded: forwarded || undefined,
        ...extrasOf(body), ...extrasOf(more),
    };
    if (!file) return { type: "text", text, ...marks };
    return { type: "file", ...file, size: BigInt(file.size), name: file.name && wellFormed(file.name), ...marks };
}
