/**
 * A file in a record of the database.
 *
 * @typedef {File | { name: string, type: string, size: number, bytes: ArrayBuffer }} StoredFile
 */

/**
 * Stores files as they are, or else their bytes: WebKit stores no file in a private window.
 *
 * @param {File[]} files
 * @param {(stored: StoredFile[]) => Promise<unknown>} put
 * @returns {Promise<StoredFile[]>}
 */
export async function storeFiles(files, put) {
    try {
        await put(files);
        return files;
    } catch (error) {
        if (/** @type {DOMException} */ (error)?.name === "QuotaExceededError") throw error;
        const copies = await Promise.all(files.map(async (file) =>
            ({ name: file.name, type: file.type, size: file.size, bytes: await file.arrayBuffer() })));
        await put(copies);
        return copies;
    }
}

/** @param {StoredFile} stored */
export const fileOf = (stored) =>
    (stored instanceof File ? stored : new File([stored.bytes], stored.name, { type: stored.type }));

/**
 * A file that outlasts its record. Firefox cannot read a stored file once its record is replaced or deleted.
 *
 * @param {StoredFile} stored
 */
export async function copyOf(stored) {
    if (!(stored instanceof File)) return fileOf(stored);
    // Without room for a copy, the file itself may still do.
    const content = await new Response(stored.stream()).blob().catch(() => stored);
    return new File([content], stored.name, { type: stored.type });
}
