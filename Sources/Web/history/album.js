/** @typedef {import("./entry.js").Entry} Entry */

/** Other messages can stand between the parts of an album, but not so many. */
const gapMax = 30;

/** @param {Entry} entry Nobody can add to the album of somebody else. */
export const albumOf = ({ author, album }) => `${author} ${album}`;

/**
 * The files and the caption of an entry's album, oldest first. A file whose upload was repeated follows the caption.
 *
 * @param {import("./database.js").Database} database
 * @param {Entry} entry
 * @returns {Promise<Entry[]>}
 */
export async function readAlbum(database, entry) {
    const isPart = (/** @type {Entry} */ each) =>
        each.type === "text" && !each.isFolded && albumOf(each) === albumOf(entry);
    const mayHaveBeen = (/** @type {Entry} */ { type, author }) => type === "gone" && author === entry.author;
    /** @type {(key: number, direction: "prev" | "next") => Promise<Entry[]>} */
    const beyond = async (key, direction) => {
        const near = (await database.entries(entry.chat, gapMax, key, direction))
            .filter((each) => each.key !== key && (isPart(each) || mayHaveBeen(each)));
        const farthest = near.at(direction === "next" ? -1 : 0);
        return farthest ? [...near, ...await beyond(farthest.key, direction)] : [];
    };
    const [before, after] = await Promise.all([beyond(entry.key, "prev"), beyond(entry.key, "next")]);
    return [...before, entry, ...after].filter(isPart).sort((a, b) => a.key - b.key);
}
