import { blobSource, hasId, sealFile } from "../encryption/file.js";
import { result } from "../history/transaction.js";
import { forgetFile, keptFile } from "./file-cache.js";

// What this device has of a file: its encrypted copy, or the source that was sent from here and is not encrypted yet.

/** @typedef {import("../history/database.js").Database} Database */
/** @typedef {import("../history/body.js").NamedFile} NamedFile */

/** Sources stay only while the budget has no room for their copies. */
const sourceBytesMax = 256 * 1024 * 1024;

/** @param {Database} database @param {Uint8Array} id @returns {Promise<Blob | undefined>} */
const sourceOf = async (database, id) => (await database.read("sources", (sources) => result(sources.get(id))))?.blob;

/** @param {Database} database @param {Uint8Array} id @returns {Promise<boolean>} */
export const hasCopy = async (database, id) => !!(await keptFile(id) ?? await sourceOf(database, id));

/**
 * The bytes that the nodes had, checked against their id.
 *
 * @param {Database} database
 * @param {NamedFile} file
 * @returns {Promise<Blob | undefined>}
 */
export async function copyOf(database, { id, key }) {
    const kept = await keptFile(id);
    if (kept && await hasId(blobSource(kept), id)) return kept;
    if (kept) await forgetFile(id);
    const source = await sourceOf(database, id);
    if (!source) return undefined;
    /** @type {Blob[]} */
    const chunks = [];
    for await (const chunk of sealFile(key, blobSource(source))) chunks.push(new Blob([chunk]));
    // Other bytes must never leave under the same key.
    const sealed = new Blob(chunks);
    return await hasId(blobSource(sealed), id) ? sealed : undefined;
}

/** @param {Database} database @param {NamedFile} file @param {Blob} source @returns {Promise<void>} */
export async function keepSource(database, { id: file }, source) {
    try {
        // A copy: the file on the disk may change.
        const blob = await new Response(source.stream()).blob();
        await database.write("sources", async (store) => {
            // The nodes have the new file, and maybe none of the older ones.
            const bytes = (await result(store.getAll())).reduce((sum, kept) => sum + kept.blob.size, blob.size);
            if (bytes <= sourceBytesMax) store.put({ file, blob, atMs: Date.now() }, file);
        });
    } catch (error) {
        console.info("A sent file is not kept. It is loaded from the nodes instead.", error);
    }
}

/** @param {Database} database @param {Uint8Array} id @returns {Promise<unknown>} */
export const forgetSource = (database, id) => database.write("sources", (sources) => sources.delete(id));
