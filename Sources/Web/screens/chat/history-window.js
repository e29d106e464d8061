// The part of a conversation that is drawn. It can lie anywhere in the history, and drops what is far from the reader.

/** @typedef {import("../../history/entry.js").Entry} Entry */
/** @typedef {import("../../history/store.js").Changed} Changed */
/** @typedef {import("../home/home.js").Home["client"]} Client */

const pageSize = 60;
const entriesMax = 480;

export class HistoryWindow {
    /** @type {Entry[]} Oldest first. */
    entries = [];
    hasOlder = true;
    hasNewer = false;
    /** @type {Set<Changed[]>} For each open read, the changes that it may have missed. */
    #reads = new Set();
    /** Rises when the window moves, which outdates the open reads. */
    #moves = 0;
    #client;
    #name;

    /** @param {Client} client @param {string} name */
    constructor(client, name) {
        this.#client = client;
        this.#name = name;
    }

    /** @param {number} key */
    covers(key) {
        return (!this.hasOlder || key >= this.entries[0]?.key)
            && (!this.hasNewer || key <= Number(this.entries.at(-1)?.key));
    }

    /**
     * Moves to an entry, or to the end. Returns false if a later move has won.
     *
     * @param {number} [key]
     */
    moveTo(key) {
        this.#moves++;
        const pages = Promise.all([this.#older(key), key === undefined ? [] : this.#newer(key)]);
        return this.#read(pages, ([older, newer]) => {
            this.entries = [...older, ...newer];
            [this.hasOlder, this.hasNewer] = [older.length === pageSize, newer.length === pageSize];
        });
    }

    /** Adds a page at the top, unless it moves or grows already. Returns whether it has. */
    async addOlder() {
        return this.hasOlder && this.#reads.size === 0 && this.#read(this.#older(this.entries[0]?.key), (older) => {
            const all = [...older, ...this.entries];
            this.entries = all.slice(0, entriesMax);
            this.hasOlder = older.length === pageSize;
            this.hasNewer ||= all.length > entriesMax;
        });
    }

    /** The same at the bottom. */
    async addNewer() {
        const last = this.entries.at(-1)?.key ?? 0;
        return this.hasNewer && this.#reads.size === 0 && this.#read(this.#newer(last), (newer) => {
            const all = [...this.entries, ...newer.filter(({ key }) => key > last)];
            this.entries = all.slice(-entriesMax);
            this.hasNewer = newer.length === pageSize;
            this.hasOlder ||= all.length > entriesMax;
        });
    }

    /**
     * Returns whether the change concerns this conversation.
     *
     * @param {Changed} changed
     */
    take(changed) {
        for (const missed of this.#reads) missed.push(changed);
        return this.#apply(changed);
    }

    /** @param {Changed} changed */
    #apply({ entries, gone }) {
        const own = entries.filter(({ chat }) => chat === this.#name);
        const isGone = new Set(gone);
        const known = new Map(this.entries.filter(({ key }) => !isGone.has(key)).map((entry) => [entry.key, entry]));
        if (own.length === 0 && known.size === this.entries.length) return false;
        for (const entry of own) if (this.entries.length === 0 || this.covers(entry.key)) known.set(entry.key, entry);
        this.entries = [...known.values()].sort((a, b) => a.key - b.key);
        return true;
    }

    /** @param {number} [before] */
    #older(before) {
        return this.#client.entries(this.#name, pageSize, before);
    }

    /** @param {number} from */
    #newer(from) {
        return this.#client.entries(this.#name, pageSize, from, "next");
    }

    /** @template T @param {Promise<T>} reading @param {(result: T) => void} take */
    async #read(reading, take) {
        const [moves, missed] = [this.#moves, /** @type {Changed[]} */ ([])];
        this.#reads.add(missed);
        const result = await reading.finally(() => this.#reads.delete(missed));
        if (moves !== this.#moves) return false;
        take(result);
        for (const changed of missed) this.#apply(changed);
        return true;
    }
}
