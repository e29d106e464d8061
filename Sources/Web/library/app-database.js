import { contentOf } from "../history/body.js";
import { Database } from "../history/database.js";
import { entryOf } from "../history/entry.js";
import { ticks } from "../history/ticks.js";
import { result } from "../history/transaction.js";
import { below } from "../history/upkeep.js";

/** @typedef {import("../account/account.js").Account} Account */
/** @typedef {import("../history/store.js").Task} Task */
/** @typedef {import("../history/changes.js").Changes} Changes */
/** @typedef {import("../history/store.js").Changed & { announced?: number[] }} Changed With the keys of what is new. */
/**
 * @typedef {import("../history/entry.js").Entry & { announcedAs?: string, mark?: string }} Entry
 *     `announcedAs` is the type with which the app has heard of it. `mark` is that of its draft.
 */

const dayMs = 24 * 3600_000;
/** @param {string} mark One that the app has chosen begins with `key`. Others serve one call. */
const endOf = (mark) => Date.now() + (mark.startsWith("key ") ? 30 : 1) * dayMs;

/** @typedef {{ key?: number, isFree?: boolean }} Mark `key` comes with the entry. A full outbox leaves it free. */
/** @param {Mark | undefined} mark @returns {boolean} */
export const isTaken = (mark) => !!mark && !mark.isFree;

/**
 * The history, and what an app needs in the same transactions. In `payloads`, `["inbox", key]` names an entry that the
 * app has not handled yet, and `["mark", mark]` the entry that came of a draft.
 */
export class AppDatabase extends Database {
    /** @type {Map<number, string>} Of the tasks that the leader has read. */
    #marks = new Map();

    /** @param {IDBDatabase} store It outlasts a login, so `close` leaves it open. @param {Account} account */
    constructor(store, account) {
        super(/** @type {IDBDatabase} */ ({ transaction: store.transaction.bind(store), close() {} }), account);
    }

    /** @param {Task} task @param {import("../history/body.js").Draft} [draft] */
    async addTask(task, draft) {
        const mark = draft?.mark;
        if (!mark) return super.addTask(task);
        return this.write(["payloads", "tasks"], async (payloads) => {
            if (isTaken(await result(payloads.get(["mark", mark])))) return;
            payloads.put({ endsAtMs: endOf(mark) }, ["mark", mark]);
            payloads.transaction.objectStore("tasks").add({ ...task, mark });
        }, { durability: "strict" });
    }

    /**
     * Stores a draft as a message that has failed. No task comes of it.
     *
     * @param {import("../history/body.js").Draft & { mark: string }} draft
     * @param {string} refused
     * @param {number} atMs
     * @returns {Promise<Changed>}
     */
    addRefused(draft, refused, atMs) {
        const { to: chat, mark } = draft;
        const entry = entryOf({ chat, author: this.user, atMs, content: contentOf(draft) }, this.user, Date.now());
        return this.change(async ({ store }, transaction) => {
            if (isTaken(await result(transaction.objectStore("payloads").get(["mark", mark])))) return;
            await store.append(/** @type {Entry} */ ({ ...entry, tick: ticks.waiting, refused, mark }));
        }, "strict");
    }

    /** @param {number} after @returns {Promise<Map<number, Task>>} */
    async tasks(after) {
        /** @type {Map<number, Task & { mark?: string }>} */
        const tasks = await super.tasks(after);
        for (const [key, { mark }] of tasks) if (mark) this.#marks.set(key, mark);
        return tasks;
    }

    /** @type {Database["save"]} A task is `done` behind the message that it has written. */
    save(records, updates) {
        let id = 0;
        return super.save(records, updates.flatMap((update) => {
            if (update.type === "message") id = update.message.id ?? id;
            const mark = update.type === "done" && this.#marks.get(update.key);
            if (!mark) return [update];
            this.#marks.delete(update.key);
            /** @type {Partial<Entry>} */
            const fields = { mark };
            return [update, { type: "progress", id, fields }];
        }));
    }

    /** @param {Parameters<Database["change"]>} values @returns {Promise<Changed>} */
    async change(...[act, durability]) {
        /** @type {number[]} */
        let announced = [];
        const changed = await super.change(async (changes, transaction) => {
            await act(changes, transaction);
            announced = await this.#announce(changes, transaction);
        }, durability);
        return { ...changed, announced };
    }

    /** @param {number} key @returns {Promise<Entry | undefined>} */
    entryAt(key) {
        return this.read("entries", (entries) => result(entries.get(key)));
    }

    /** @param {string} mark @returns {Promise<Mark | undefined>} */
    marked(mark) {
        return this.read("payloads", (payloads) => result(payloads.get(["mark", mark])));
    }

    /** @returns {Promise<number | undefined>} */
    firstInInbox() {
        return this.read("payloads", (payloads) => result(payloads.get(below("inbox"))));
    }

    /** @param {number} key @param {boolean} wasUnreadable It stays if it is repaired since. @returns {Promise<void>} */
    takeFromInbox(key, wasUnreadable) {
        return this.write(["payloads", "entries"], async (payloads) => {
            const entry = wasUnreadable && await result(payloads.transaction.objectStore("entries").get(key));
            if (entry?.type !== "text") payloads.delete(["inbox", key]);
        }, { durability: "strict" });
    }

    /** @param {string} [chat] @returns {Promise<number>} Without what the device sends by itself. */
    unsentCount(chat) {
        return this.write(["tasks", "records"], async (tasks) => {
            const records = tasks.transaction.objectStore("records");
            const drafts = await result(records.getAll(IDBKeyRange.bound("draft ", "draft!")));
            const waiting = await result(tasks.getAll());
            const unsent = [...waiting, ...drafts.filter(({ seed }) => seed)];
            return unsent.filter(({ to }) => to && to === (chat ?? to)).length;
        }, { durability: "relaxed" });
    }

    /** @param {Changes} changes @param {IDBTransaction} transaction @returns {Promise<number[]>} */
    async #announce({ store }, transaction) {
        const [entries, payloads] = ["entries", "payloads"].map((name) => transaction.objectStore(name));
        const announced = [];
        for (const key of store.removals.ended.keys()) payloads.delete(["inbox", key]);
        for (const { mark, ...entry } of /** @type {Entry[]} */ ([...store.changed.values()])) {
            const { key, type, author, event, refused, announcedAs } = entry;
            const isFree = refused === "TOO_MANY_UNSENT";
            if (mark) payloads.put({ key, isFree, endsAtMs: endOf(mark) }, ["mark", mark]);
            // A repair can turn a placeholder into a text. A deletion keeps no field that it does not know.
            const isNew = announcedAs !== type && type !== "gone";
            if (!(isNew || mark) || !await result(entries.count(key))) continue;
            await store.put(/** @type {Entry} */ ({ ...entry, announcedAs: type }));
            if (!isNew) continue;
            announced.push(key);
            const isMessage = type === "text" || type === "lost" || event?.event === "lost";
            if (isMessage && author !== this.user) payloads.put(key, ["inbox", key]);
        }
        // They are for a page, which keeps copies of files.
        if (announced.length > 0) payloads.delete(below("chore", "file"));
        return announced;
    }
}
