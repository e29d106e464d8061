// The part of a conversation that is drawn. It can lie anywhere in the history, and drops what is far from the reader.

/** @typedef {import("../../history/entry.js").Entry} Entry */
/** @typedef {import("../../history/store.js").Changed} Changed */
/** @typedef {import("../home/home.js").Home["client"]} Client */

const pageSize = 60;
const entriesMax = 480;

/** @param {Entry[]} page */
const startOf = (page) => (page.length < pageSize ? 0 : page[0].key);
/** @param {Entry[]} page */
const endOf = (page) => (page.length < pageSize ? Infinity : page[pageSize - 1].key);

export class HistoryWindow {
    /** @type {Entry[]} Oldest first. */
    entries = [];
    /** It has all entries from the first of these keys to the second. 0 and `Infinity` are the conversation's ends. */
    #from = Infinity;
    #upTo = Infinity;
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

    get hasOlder() {
        return this.#from > 0;
    }

    get hasNewer() {
        return this.#upTo < Infinity;
    }

    /** @param {number} key */
    covers(key) {
        return this.#from <= key && key <= this.#upTo;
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
            [this.#from, this.#upTo] = [startOf(older), endOf(newer)];
        });
    }

    /** Adds a page at the top, unless it moves or grows already. Returns whether it has. */
    async addOlder() {
        const from = this.#from;
        return this.hasOlder && this.#reads.size === 0 && this.#read(this.#older(from), (older) => {
            // A full window may have dropped that end meanwhile.
            if (from !== this.#from) return;
            this.#from = startOf(older);
            this.#keep([...older, ...this.entries], "oldest");
        });
    }

    /** The same at the bottom. */
    async addNewer() {
        const upTo = this.#upTo;
        return this.hasNewer && this.#reads.size === 0 && this.#read(this.#newer(upTo), (newer) => {
            if (upTo !== this.#upTo) return;
            this.#upTo = endOf(newer);
            this.#keep([...this.entries, ...newer.filter(({ key }) => key > upTo)], "newest");
        });
    }

    /**
     * Returns whether the change concerns this conversation.
     *
     * @param {Changed} changed
     * @param {boolean} isAtEnd The reader is there, so a full window drops its oldest entries.
     */
    take(changed, isAtEnd) {
        for (const missed of this.#reads) missed.push(changed);
        return this.#apply(changed, isAtEnd);
    }

    /** @param {Changed} changed @param {boolean} isAtEnd */
    #apply({ entries, gone }, isAtEnd) {
        const own = entries.filter(({ chat }) => chat === this.#name);
        const isGone = new Set(gone);
        const known = new Map(this.entries.filter(({ key }) => !isGone.has(key)).map((entry) => [entry.key, entry]));
        if (own.length === 0 && known.size === this.entries.length) return false;
        for (const entry of own) if (this.covers(entry.key)) known.set(entry.key, entry);
        this.#keep([...known.values()].sort((a, b) => a.key - b.key), isAtEnd ? "newest" : "oldest");
        return true;
    }

    /** @param {Entry[]} all @param {"oldest" | "newest"} kept Which stay if there are too many. */
    #keep(all, kept) {
        this.entries = kept === "oldest" ? all.slice(0, entriesMax) : all.slice(-entriesMax);
        if (all.length <= entriesMax) return;
        if (kept === "oldest") this.#upTo = this.entries[entriesMax - 1].key;
        else this.#from = this.entries[0].key;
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
        for (const changed of missed) this.#apply(changed, false);
        return true;
    }
}
