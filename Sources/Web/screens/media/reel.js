import { isVisual } from "../../files/kinds.js";
import { albumOf, readAlbum } from "../../history/album.js";
import { ChatFiles } from "../../history/chat-files.js";
import { endedIn } from "../chat/ended.js";

/** @typedef {import("../../history/entry.js").Entry} Entry */
/** @typedef {import("../../history/chat-files.js").FileEntry} Visual */

/** The photos and videos of a chat around one of them. They are read from the history as far as they are needed. */
export class Reel {
    /** The latest first. */
    visuals = /** @type {Visual[]} */ ([]);
    #captions = /** @type {Map<string, Entry | undefined>} */ (new Map());
    #reading = Promise.resolve();
    #database;
    #older;
    #newer;

    /** @param {import("../../history/database.js").Database} database @param {string} chat @param {number} key */
    constructor(database, chat, key) {
        const files = new ChatFiles(database, chat);
        this.#database = database;
        this.#older = files.pages(key, "prev");
        this.#newer = files.pages(key, "next");
    }

    /** @param {Visual} entry */
    captionOf(entry) {
        return this.#captions.get(albumOf(entry))?.text;
    }

    /** @param {number} key Reads until there is a photo or a video with this key or a lower one. */
    reach(key) {
        return this.#readOlder((oldest) => oldest > key);
    }

    /** @param {(oldest: number) => boolean} lacks Gets a key. Keys can be fractions, so none is "the one before". */
    #readOlder(lacks) {
        return this.#inTurn(async () => {
            while (lacks(this.visuals.at(-1)?.key ?? Infinity)) {
                const { done, value } = await this.#older.next();
                if (done) return;
                this.visuals.push(...value.filter(({ file }) => isVisual(file)));
            }
        });
    }

    /** @param {Visual} entry Reads its caption and its two neighbours. */
    surround(entry) {
        this.#inTurn(() => this.#readCaption(entry));
        this.#inTurn(async () => {
            while (this.visuals[0] === entry) {
                const { done, value } = await this.#newer.next();
                if (done) return;
                this.visuals.unshift(...value.filter(({ file }) => isVisual(file)).reverse());
            }
        });
        return this.#readOlder((oldest) => oldest >= entry.key);
    }

    /** @param {() => Promise<void>} read */
    #inTurn(read) {
        this.#reading = this.#reading.then(read);
        return this.#reading;
    }

    /** @param {Visual} entry */
    async #readCaption(entry) {
        const album = albumOf(entry);
        if (!entry.album || this.#captions.has(album)) return;
        this.#captions.set(album, (await readAlbum(this.#database, entry)).find(({ file }) => !file));
    }

    /** @param {import("../../history/store.js").Changed} changed */
    forget(changed) {
        const keys = endedIn(changed);
        this.visuals = this.visuals.filter(({ key }) => !keys.has(key));
        for (const [album, caption] of this.#captions) if (keys.has(caption?.key ?? NaN)) this.#captions.delete(album);
    }
}
