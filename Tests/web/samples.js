// The samples of what browsers have stored, in Tests/released/records.

import { load } from "./vectors.js";

/** @returns {Promise<any>} */
async function storage() {
    // It is a plain script without types.
    await import(new URL("../released/samples/storage.js", import.meta.url).href);
    return /** @type {any} */ (globalThis).sampleStorage;
}

/** @param {string} name */
const recordOf = (name) => load(`../released/records/${name}`);

/** @param {string} name @returns {Promise<any>} Its values, with their bytes and keys. */
export const decodeSample = async (name) => (await storage()).decode(await recordOf(name));

/** @param {string} name Writes it into this browser's storage. */
export const restoreSample = async (name) => (await storage()).restore(JSON.stringify(await recordOf(name)));
