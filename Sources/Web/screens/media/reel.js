import { isVisual } from "../../files/kinds.js";
import { ChatFiles } from "../../history/chat-files.js";
import { endedIn } from "../chat/ended.js";

/** @typedef {import("../../history/entry.js").Entry} Entry */
/** @typedef {import("../../history/chat-files.js").FileEntry} Visual */

/** Other messages can stand between the parts of an album, but not so many. */
const albumGapMax = 30;

/** @param {Entry} entry */
const albumOf = ({ author, album }) => `${author} ${album}`;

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
        this.#older = files.pages(key + 1, "prev");
        this.#newer = files.pages(key + 1, "next");
    }

    /** @param {Visual} entry */
    captionOf(entry) {
        return this.#captions.get(albumOf(entry))?.text;
    }

    /** @param {number} key Reads until there is a photo or a video with this key or a lower one. */
    reach(key) {
        return this.#inTurn(async () => {
            while ((this.visuals.at(-1)?.key ?? Infinity) > key) {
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
        return this.reach(entry.key - 1);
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
        // A file whose upload was repeated comes after its caption.
        this.#captions.set(album, await this.#findCaption(entry, "next") ?? await this.#findCaption(entry, "prev"));
    }

    /** @param {Entry} from @param {"prev" | "next"} direction @returns {Promise<Entry | undefined>} */
    async #findCaption(from, direction) {
        const isLater = direction === "next";
        const near = await this.#database.entries(from.chat, albumGapMax, from.key + Number(isLater), direction);
        const parts = near.filter((each) => each.type === "text" && albumOf(each) === albumOf(from));
        const farthest = parts.at(isLater ? -1 : 0);
        return parts.find(({ file }) => !file) ?? (farthest && this.#findCaption(farthest, direction));
    }

    /** @param {import("../../history/store.js").Changed} changed */
    forget(changed) {
        const keys = endedIn(changed);
        this.visuals = this.visuals.filter(({ key }) => !keys.has(key));
        for (const [album, caption] of this.#captions) if (keys.has(caption?.key ?? NaN)) this.#captions.delete(album);
    }
}
