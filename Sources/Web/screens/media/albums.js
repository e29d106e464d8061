import { toHex } from "../../encryption/bytes.js";

/** @typedef {import("../chat/message.js").Item} Item */

export const newAlbum = () => toHex(crypto.getRandomValues(new Uint8Array(8)));

/**
 * Joins the photos and videos that were sent together, and their caption, to items of the type `album`. Nothing
 * changes its place, and nobody can add to the album of somebody else.
 *
 * @param {Item[]} items
 * @param {(file: any) => boolean} isTile
 * @returns {Item[]}
 */
export function joinAlbums(items, isTile) {
    const runs = /** @type {Item[][]} */ ([]);
    for (const given of items) {
        const item = given.file ? { ...given, isTile: isTile(given.file) } : given;
        const last = runs.at(-1)?.at(-1);
        const continues = last?.isTile && item.album && item.album === last.album && item.author === last.author;
        if (continues && item.type === "text" && (item.isTile || !item.file)) runs.at(-1)?.push(item);
        else runs.push([item]);
    }
    return runs.map((parts) => (parts.length > 1 ? { key: `album ${parts[0].key}`, type: "album", parts } : parts[0]));
}
