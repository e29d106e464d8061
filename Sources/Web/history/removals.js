import { result } from "./transaction.js";
import { deletionsKey } from "./upkeep.js";
import { goneKey } from "./witness.js";

/** @typedef {import("./entry.js").Entry} Entry */

/** Deletes entries, and what the device and the nodes keep for them, within the transaction of one `Store`. */
export class Removals {
    /** @type {Set<number>} */
    #gone = new Set();
    /** @type {string[]} */
    #forgotten = [];
    /** @type {Map<number, Entry>} */
    ended = new Map();
    #hasMarked = false;
    #entries;
    #payloads;
    #sources;
    #user;
    #store;

    /** @param {IDBTransaction} transaction @param {string} user @param {import("./store.js").Store} store */
    constructor(transaction, user, store) {
        this.#entries = transaction.objectStore("entries");
        this.#payloads = transaction.objectStore("payloads");
        this.#sources = transaction.objectStore("sources");
        this.#user = user;
        this.#store = store;
    }

    /** @param {Entry} entry */
    delete(entry, isForAll = entry.type === "gone") {
        this.#entries.delete(entry.key);
        const isLasting = ["text", "gone"].includes(entry.type) && !entry.lifetimeS;
        if (entry.message && isLasting) {
            this.#payloads.put(isForAll || "here", goneKey(entry.message));
            if (!this.#hasMarked) this.#payloads.delete(deletionsKey);
            this.#hasMarked = true;
        }
        this.#gone.add(entry.key);
        this.forget(entry);
    }

    /** @param {string} name @param {number} upToMs An erasure can arrive behind later messages. */
    async erase(name, upToMs) {
        for (const entry of (await this.entriesIn(name)).filter(({ atMs }) => atMs <= upToMs)) {
            this.delete(entry, true);
            this.release(entry);
        }
    }

    /** @param {string} name @param {number} upToMs */
    async wouldEraseMessages(name, upToMs) {
        const entries = await this.entriesIn(name);
        return entries.some(({ type, note, atMs }) => type === "text" && note !== "erase" && atMs <= upToMs);
    }

    /**
     * Deletes what is kept of a message outside its entry.
     *
     * @param {Entry} entry
     */
    forget(entry) {
        const { message, author, type, file, id } = entry;
        this.ended.set(entry.key, entry);
        if (message && (author === this.#user || type === "waiting")) this.forgetCopy(author, message);
        if (type === "text" && id !== undefined) this.forgetCopy(author, id);
        if (file && id !== undefined) this.#sources.delete(file.id);
        if (file) this.#store.addChore(["file", file.id]);
    }

    /** @param {string} author @param {string | number} message Its id, or its number on this device. */
    forgetCopy(author, message) {
        this.#forgotten.push(`${author} ${message}`);
    }

    /**
     * No reader needs the file of this entry any more. The task has a form that every release can read.
     *
     * @param {Entry} entry
     */
    release({ author, file }) {
        if (file && author === this.#user) this.#store.addTask({ forget: [], release: file.id });
    }

    /** @returns {ReadonlySet<number>} The keys of the deleted entries. */
    end() {
        if (this.#forgotten.length > 0) this.#store.addTask({ forget: this.#forgotten });
        return this.#gone;
    }

    /** @param {string} name @returns {Promise<Entry[]>} */
    entriesIn(name) {
        return result(this.#entries.index("chat").getAll(IDBKeyRange.bound([name, 0], [name, Infinity])));
    }
}
