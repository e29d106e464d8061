import { toBase64 } from "../encryption/bytes.js";
import { Changes } from "./changes.js";
import { openDatabase } from "./schema.js";
import { collect, DatabaseClosed, result, Transactions } from "./transaction.js";
import { addChore, below } from "./upkeep.js";

// The browser's database: the records of the device with its keys, the conversations, and tasks for the leading tab.

/** @typedef {import("./store.js").Changed} Changed */
/** @typedef {import("./store.js").Chat} Chat */
/** @typedef {import("./entry.js").Entry} Entry */

const stores = ["records", "entries", "chats", "undo", "tasks", "sources", "payloads"];
/** @param {any} update */
const hasLosses = (update) => update.receipt?.expired?.length;

/** @typedef {{ user: string, device: string, destroyed?: typeof import("./destroyed.js") }} Options */

/** One database for each account. After `close`, each method rejects with `DatabaseClosed`. */
export class Database {
    #destroyed;
    #database;
    /** Names the time in which this tab leads. */
    #term = "";
    #isClosed = false;
    #transactions = new Transactions((...scope) => {
        if (this.#isClosed) throw new DatabaseClosed();
        return this.#database.transaction(...scope);
    });

    /** @param {IDBDatabase} database @param {Options} options */
    constructor(database, { user, device, destroyed }) {
        this.#destroyed = destroyed;
        this.#database = database;
        /** @readonly */
        this.user = user;
        /** @readonly */
        this.device = device;
        // Another tab wants to delete the database.
        database.onversionchange = () => this.close();
    }

    /** @param {Options} options */
    static async open(options) {
        return new Database(await openDatabase(nameOf(options.user)), options);
    }

    /**
     * Deletes everything that the account has on this device.
     *
     * @param {string} user
     */
    static async delete(user) {
        await result(indexedDB.deleteDatabase(nameOf(user)));
    }

    // For the session

    /**
     * All records of the session.
     *
     * @returns {Promise<Map<string, any>>}
     */
    async load() {
        return this.#readAll("records");
    }

    /**
     * Makes this the only tab that can save. An earlier leader may be frozen in the middle of a step.
     *
     * @param {string} term
     */
    async claim(term) {
        this.#term = term;
        await this.change(async (_, transaction) => {
            const [records, payloads] = ["records", "payloads"].map((name) => transaction.objectStore(name));
            // A leader of release 0.7 has changed entries without voiding their sheets, and without chores.
            if (!(await result(records.get("leader")))?.hasUpkeep) {
                payloads.delete(below("sheet"));
                if (await result(transaction.objectStore("chats").count())) {
                    addChore(payloads, ["claim", this.user], { chat: this.user });
                    for (const what of ["files", "texts"]) addChore(payloads, ["index", what]);
                }
            }
            records.put({ term, hasUpkeep: true }, "leader");
        });
    }

    /** Whether another tab has claimed the database since this one did. */
    isReplaced() {
        return this.read("records", (records) => this.#isReplacedIn(records));
    }

    /** @param {IDBObjectStore} records */
    async #isReplacedIn(records) {
        return this.#term !== "" && (await result(records.get("leader")))?.term !== this.#term;
    }

    /**
     * Saves a step of the device in one transaction. Null deletes a record.
     *
     * @param {Map<string, any>} records
     * @param {import("./changes.js").Update[]} updates
     */
    async save(records, updates) {
        // A transaction would end while the file loads. Without the file, only the guess is missing.
        const late = updates.some(hasLosses) && (this.#destroyed ?? await import("./destroyed.js").catch(() => {}));
        return this.change(async (changes, transaction) => {
            if (await this.#isReplacedIn(transaction.objectStore("records"))) throw new Error("another tab leads");
            for (const update of updates) {
                if (late && hasLosses(update)) await late.takeLosses(changes, transaction, update);
                else await changes.apply(update);
            }
            for (const [key, record] of records) {
                if (record) transaction.objectStore("records").put(record, key);
                else transaction.objectStore("records").delete(key);
                // Until it is `sent`, a message can move to another number.
                if (key.startsWith("message ") && record?.content) {
                    await changes.own.progress(record.id, { origin: [this.device, record.stream, record.n] });
                }
            }
        }, records.size > 0 ? "strict" : "relaxed");
    }

    /** @returns {Promise<import("../device/trust.js").Trust | undefined>} */
    async trust() {
        const [own, trust] = await this.read("records", (records) =>
            Promise.all([result(records.get("own")), result(records.get("trust"))]));
        return `${own?.device}` === this.device ? trust : undefined;
    }

    /** After a logout, only who was verified or met, and the lasting messages stay: no timer would end the others. */
    retire() {
        return this.change(async (changes, transaction) => {
            const records = transaction.objectStore("records");
            for (const key of await result(records.getAllKeys())) {
                const person = `${key}`.startsWith("person ") && (await result(records.get(key)));
                const { verified, isAccepted, metAtMs } = person;
                if (verified) records.put({ verified }, key);
                else if (isAccepted || metAtMs) records.put({ metAtMs: metAtMs || 1 }, key);
                else records.delete(key);
            }
            await changes.own.retire();
            // The next device has other siblings.
            for (const kind of ["note", "supply", "out", "in"]) {
                transaction.objectStore("payloads").delete(below("chore", kind));
            }
            for (const entry of await result(transaction.objectStore("entries").getAll())) {
                // What was never sent stays, like a draft.
                if (entry.lifetimeS && entry.type === "text" && !entry.refused) await changes.expire(entry);
            }
        }, "strict");
    }

    /**
     * The times of a conversation's first and last entry, and of one of its messages.
     *
     * @param {string} name
     * @param {Uint8Array} [message]
     */
    times(name, message) {
        const range = IDBKeyRange.bound([name, 0], [name, Infinity]);
        return this.read("entries", async (entries) => [
            (await result(entries.index("chat").get(range)))?.atMs,
            (await result(entries.index("chat").openCursor(range, "prev")))?.value.atMs,
            message && (await result(entries.index("message").get(toBase64(message))))?.atMs,
        ]);
    }

    /** @param {number} id Of a draft. @returns {Promise<number | undefined>} */
    async writtenAtMs(id) {
        return (await this.read("entries", (entries) => result(entries.index("id").get(id))))?.atMs;
    }

    // For the backup and the files

    /** @returns {AsyncGenerator<Entry>} Oldest first, in short transactions. */
    async *everyEntry() {
        for (let last = 0; last < Infinity;) {
            const range = IDBKeyRange.lowerBound(last, true);
            const page = await this.read("entries", (entries) => result(entries.getAll(range, 500)));
            yield* page;
            last = page.at(-1)?.key ?? Infinity;
        }
    }

    /** @param {string[]} kind */
    hasChores(...kind) {
        return this.read("payloads", (payloads) => result(payloads.getKey(below("chore", ...kind))));
    }

    backupState() {
        return this.read("records", (records) => result(records.get("backup")));
    }

    /** @param {object} state */
    async keepBackupState(state) {
        await this.write("records", (records) => records.put(state, "backup"));
    }

    /** @param {Uint8Array} file @returns {Promise<Entry[]>} */
    async entriesWith(file) {
        return this.read("entries", (entries) => result(entries.index("file").getAll(file)));
    }

    // For the screen

    /**
     * The person has seen a conversation up to this entry. Returns how far the streams were seen by that.
     *
     * @param {string} name
     * @param {number} upTo
     * @param {Record<string, number>} [limits] By stream: the last number before a message that is not opened yet.
     */
    async see(name, upTo, limits = {}) {
        /** @type {import("./entry.js").Address[]} */
        let streams = [];
        const changed = await this.change(async (changes) => {
            const chat = await changes.store.chat(name);
            const before = { ...chat.seen };
            await changes.store.see(name, ({ key }) => key <= upTo);
            // With the last entry the person has also seen what has none, such as reactions.
            if (!chat.last || chat.last.key <= upTo) Object.assign(chat.seen, chat.stored);
            for (const [stream, limit] of Object.entries(limits).filter(([stream]) => stream in chat.seen)) {
                chat.seen[stream] = Math.max(before[stream] ?? 0, Math.min(chat.seen[stream], limit));
            }
            streams = Object.entries(chat.seen).filter(([stream, n]) => n > (before[stream] ?? 0)).map(([name, n]) => {
                const [device, stream] = name.split(" ");
                return [device, stream, n];
            });
        });
        return { changed, streams };
    }

    /**
     * The server counts fewer unread messages than this device: the oldest were seen elsewhere. It does not count
     * messages whose lifetime has ended on the nodes, so its word never starts a lifetime.
     *
     * @param {string} name
     * @param {number} count
     * @param {number} upTo The latest entry when the server was asked.
     * @param {number[]} [lostMs] Restored nodes do not count the messages of this time.
     */
    leaveUnread(name, count, upTo, lostMs = []) {
        const [from, to] = lostMs;
        return this.change(async (changes, transaction) => {
            const unread = await result(transaction.objectStore("entries").index("unread").getAll(name));
            const counted = unread.flatMap(({ key, lifetimeS, atMs }) =>
                (key <= upTo && !lifetimeS && !(from <= atMs && atMs <= to) ? key : []));
            const seen = new Set(counted.slice(0, Math.max(0, counted.length - count)));
            if (seen.size > 0) await changes.store.see(name, ({ key }) => seen.has(key));
        });
    }

    /**
     * Changes what only this device knows about a conversation.
     *
     * @param {string} name
     * @param {Partial<Chat>} fields
     */
    keep(name, fields) {
        return this.change(async (changes) => void Object.assign(await changes.store.chat(name), fields));
    }

    /**
     * Removes an entry from this device only.
     *
     * @param {Entry} entry
     */
    remove(entry) {
        return this.change((changes) => changes.store.remove(entry));
    }

    /**
     * Only what the session promises to the server has to be synced to the disk. That also syncs what came before.
     *
     * @param {(changes: Changes, transaction: IDBTransaction) => Promise<void>} act
     * @param {IDBTransactionDurability} [durability]
     * @returns {Promise<Changed>}
     */
    change(act, durability = "relaxed") {
        return this.#transactions.run(async (transaction) => {
            const changes = new Changes(transaction, this.user);
            await act(changes, transaction);
            return changes.end();
        }, stores, "readwrite", { durability });
    }

    /**
     * Removes the messages whose time on the screen is over, and what was kept for a message that has not come.
     *
     * @param {number} nowMs
     */
    async removeEnded(nowMs) {
        const range = IDBKeyRange.upperBound(nowMs);
        const early = await this.read("payloads", (payloads) => result(payloads.index("endsAtMs").getAllKeys(range)));
        const ended = await this.read("entries", (entries) => result(entries.index("endsAtMs").getAll(range)));
        if (ended.length + early.length === 0) return { entries: [], gone: [], chats: [] };
        return this.change(async (changes, transaction) => {
            for (const key of early) await changes.expireRecord(key, nowMs);
            // Only the keys of changes are texts.
            if (early.some((key) => typeof key === "string")) await changes.messages.limitLasting();
            // A receipt may have come since.
            for (const entry of await result(transaction.objectStore("entries").index("endsAtMs").getAll(range))) {
                await changes.expire(entry);
            }
        });
    }

    /** @param {string} name @returns {Promise<Chat | undefined>} */
    chat(name) {
        return this.read("chats", (chats) => result(chats.get(name)));
    }

    /** @returns {Promise<Chat[]>} */
    async chats() {
        return this.read("chats", (chats) => result(chats.getAll()));
    }

    /**
     * The latest entries of a conversation before a key, or the next ones from it on. Oldest first.
     *
     * @param {string} name
     * @param {number} [count]
     * @param {number} [key]
     * @param {"prev" | "next"} [direction]
     */
    async entries(name, count = 50, key = Infinity, direction = "prev") {
        const [from, before] = direction === "prev" ? [0, key] : [key, Infinity];
        const range = IDBKeyRange.bound([name, from], [name, before], false, true);
        /** @type {Entry[]} */
        const found = await this.read("entries", (entries) =>
            collect(entries.index("chat").openCursor(range, direction), count));
        return found.sort((a, b) => a.key - b.key);
    }

    /** @param {string} name @returns {Promise<number | undefined>} Its key. */
    async firstUnread(name) {
        return (await this.read("entries", (entries) => result(entries.index("unread").get(name))))?.key;
    }

    /**
     * The message with this id. Replies from version 1 of the database have its address instead.
     *
     * @param {string | import("./entry.js").Address} message
     * @returns {Promise<Entry | undefined>}
     */
    async entry(message) {
        const index = Array.isArray(message) ? "origin" : "message";
        return this.read("entries", (entries) => result(entries.index(index).get(message)));
    }

    /**
     * What the server has told about people and groups, by name.
     *
     * @returns {Promise<Map<string, any>>}
     */
    known() {
        return this.#readAll("known");
    }

    /** @param {string} name @param {object} value */
    async know(name, value) {
        await this.write("known", (known) => known.put(value, name));
    }

    /** @param {import("./store.js").Task} task @param {import("./body.js").Draft} [_] For an app's database. */
    async addTask(task, _) {
        await this.write("tasks", (tasks) => {
            tasks.add(task);
            // No freeze can hold up or interrupt it now. A frozen tab may never run again, and the text would be lost.
            tasks.transaction.commit();
        }, { durability: "strict" });
    }

    /**
     * The tasks after a key, oldest first.
     *
     * @param {number} after
     * @returns {Promise<Map<number, import("./store.js").Task>>}
     */
    tasks(after) {
        return this.#readAll("tasks", IDBKeyRange.lowerBound(after, true));
    }

    /** @param {Promise<unknown>} pause Until it is over, this tab leaves the database to others. */
    interrupt(pause) {
        this.#transactions.interrupt(pause);
    }

    close() {
        this.#isClosed = true;
        this.#database.close();
    }

    /** @template T @param {string} name @param {(store: IDBObjectStore) => Promise<T>} act */
    read(name, act) {
        return this.#transactions.run((transaction) => act(transaction.objectStore(name)), name);
    }

    /**
     * @template T
     * @param {string | string[]} names `act` gets the first of them.
     * @param {(store: IDBObjectStore) => T | Promise<T>} act
     * @param {IDBTransactionOptions} [options]
     */
    write(names, act, options) {
        const [name] = [names].flat();
        return this.#transactions.run((transaction) => act(transaction.objectStore(name)), names, "readwrite", options);
    }

    /** @param {string} name @param {IDBKeyRange} [range] @returns {Promise<Map<any, any>>} */
    async #readAll(name, range) {
        const [keys, values] = await this.read(name, (store) =>
            Promise.all([result(store.getAllKeys(range)), result(store.getAll(range))]));
        return new Map(keys.map((key, i) => [key, values[i]]));
    }
}

/** @param {string} user */
const nameOf = (user) => `roost ${user}`;
