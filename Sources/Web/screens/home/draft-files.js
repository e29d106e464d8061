import { copyOf, storeFiles } from "../../files/stored-file.js";
import { preferences } from "../../history/local-store.js";

/** @param {import("./home.js").Home} home @returns {DraftFiles} */
export function draftFilesOf(home) {
    home.draftFiles ??= new DraftFiles(home);
    return home.draftFiles;
}

/** The files that are attached in each chat and not sent yet. Like a draft's text, they outlast the page. */
export class DraftFiles {
    /** What the database does not have yet, or has refused. */
    #unsaved = /** @type {Map<string, File[]>} */ (new Map());
    #saving = /** @type {Promise<unknown>} */ (Promise.resolve());
    #home;

    /** @param {import("./home.js").Home} home */
    constructor(home) {
        this.#home = home;
    }

    /** @param {string} chat @returns {Promise<File[]>} */
    async of(chat) {
        if (!this.#unsaved.has(chat) && !this.#home.chats.get(chat)?.draftFiles) return [];
        return this.#unsaved.get(chat) ?? Promise.all((await preferences.get(keyOf(chat)) ?? []).map(copyOf));
    }

    /** @param {string} chat @param {File[]} files @returns Whether they are stored, and not only in this page. */
    keep(chat, files) {
        this.#unsaved.set(chat, files);
        this.#saving = this.#saving.then(() => this.#save(chat, files)).then(() => true, console.warn);
        return this.#saving;
    }

    /** @param {string} chat @param {File[]} files */
    async #save(chat, files) {
        if (this.#unsaved.get(chat) !== files) return;
        try {
            // Nothing may be written behind a logout, which empties the store.
            const put = async (/** @type {unknown} */ all) => this.#home.isClosed || preferences.put(keyOf(chat), all);
            if (files.length > 0) await storeFiles(files, put);
            else await preferences.delete(keyOf(chat));
        } finally {
            await this.#home.client.keep(chat, { draftFiles: files.length });
        }
        if (this.#unsaved.get(chat) === files) this.#unsaved.delete(chat);
    }
}

/** @param {string} chat */
const keyOf = (chat) => `attached in ${chat}`;
