import { result } from "./transaction.js";

/** @typedef {import("./entry.js").Entry & { file: import("./body.js").NamedFile }} FileEntry */

const pageSize = 50;

/**
 * The entries of a chat that have a file, as of now. No index has both the chat and the file, so it joins the keys of
 * two. It reads no other entry, and only as far as its caller asks.
 */
export class ChatFiles {
    #database;
    #chat;
    /** Ascending. For a chat with more entries than there are files, also those of the files in other chats. */
    #keys;

    /** @param {import("./database.js").Database} database @param {string} chat */
    constructor(database, chat) {
        this.#database = database;
        this.#chat = chat;
        this.#keys = database.read("entries", async (entries) => {
            const files = new Set(await result(entries.index("file").getAllKeys()));
            const range = IDBKeyRange.bound([chat, 0], [chat, Infinity]);
            const own = await result(entries.index("chat").getAllKeys(range, files.size + 1));
            const keys = own.length > files.size ? [...files] : own.filter((key) => files.has(key));
            return keys.map(Number).sort((a, b) => a - b);
        });
    }

    /**
     * Those up to a key, or those after it, the nearest first. Each step takes one transaction, and may find none.
     *
     * @param {number} [key]
     * @param {"prev" | "next"} [direction]
     * @returns {AsyncGenerator<FileEntry[]>}
     */
    async *pages(key = Infinity, direction = "prev") {
        const keys = (await this.#keys).filter((each) => (each <= key) === (direction === "prev"));
        if (direction === "prev") keys.reverse();
        for (let start = 0; start < keys.length; start += pageSize) {
            const page = keys.slice(start, start + pageSize);
            const found = await this.#database.read("entries", (entries) =>
                Promise.all(page.map((each) => result(entries.index("chat").get([this.#chat, each])))));
            yield found.filter((entry) => entry?.file && !entry.isFolded);
        }
    }
}
