import { tellLifetimes } from "./lifetimes.js";
import { Marks } from "./marks.js";
import { Messages } from "./messages.js";
import { OwnMessages } from "./own-messages.js";
import { Store } from "./store.js";
import { result } from "./transaction.js";
import { isBarred } from "./writers.js";

/** @typedef {import("./entry.js").Entry} Entry */
/** @typedef {import("./entry.js").Message} Message */
/** @typedef {import("./entry.js").Place} Place */

/**
 * What a step of the device does to the history. A message has `arrived` before it is decrypted; one of this device has
 * `returned` from a group; a `read` comes from another device of the account; a task is `done`. A `newcomer` is a
 * member, an identity or an own device that does not know the lifetimes: this device `tells` them, or does so if it has
 * set one.
 *
 * @typedef {{ type: "message", message: Message } |
 *     { type: "arrived", place: Place, lostFrom: number, endsGap?: boolean } |
 *     { type: "returned", place: Place, id?: string } | { type: "progress", id: number, fields: Partial<Entry> } |
 *     { type: "sent", id: number, sentAtMs?: number } | { type: "refused", id: number, code: string } |
 *     { type: "receipt" | "groupReceipt", receipt: any } | { type: "newcomer", chat: string, tells: boolean } |
 *     { type: "report", chat: string, reader: string, state: number, ids: string[] } |
 *     { type: "doubt", chat: string, atMs: number } | { type: "blocked", chat: string } |
 *     { type: "beyondRepair", chat: string, upToMs: number } |
 *     { type: "restored", chat: string, lostMs: number[] } |
 *     (import("../session/readers.js").Answer & { atMs: number }) |
 *     { type: "identityAccepted", chat: string, reader: string } | { type: "notSentAgain", id: number, chat: string } |
 *     { type: "keepPlace", place: Place, about?: string } |
 *     { type: "read", read: any } | { type: "withdrawn", id: number } | { type: "uploadAgain", file: Uint8Array } |
 *     { type: "done" | "mayBeLost", key: number } | { type: "settled", key: IDBValidKey }} Update
 */

const restoresMax = 16;

/** What the device and the person do to the history, in one transaction of the database. */
export class Changes {
    #entries;
    #payloads;
    #user;

    /** @param {IDBTransaction} transaction @param {string} user */
    constructor(transaction, user) {
        this.#entries = transaction.objectStore("entries");
        this.#payloads = transaction.objectStore("payloads");
        /** @readonly */
        this.store = new Store(transaction, user);
        /** @readonly */
        this.marks = new Marks(this.store, transaction, user);
        /** @readonly */
        this.messages = new Messages(this.store, this.marks, transaction, user);
        /** @readonly */
        this.own = new OwnMessages(this.store, this.marks, transaction, user);
        this.#user = user;
    }

    /** @param {Update} update */
    async apply(update) {
        switch (update.type) {
            case "message":
                await this.own.written(update.message);
                return this.messages.addOnce(update.message);
            case "arrived": return this.store.follow(update.place, update.lostFrom, update.endsGap);
            case "keepPlace": return this.messages.keepPlace(update.place, update.about);
            case "returned": return this.own.returned(update.place, update.id);
            case "progress": return this.own.progress(update.id, update.fields);
            case "sent": return this.own.sent(update.id, update.sentAtMs);
            case "refused": return this.own.refuse(update.id, update.code);
            case "blocked":
            case "notSentAgain": return this.own.warn(update);
            case "withdrawn": return this.own.withdraw(update.id);
            case "receipt":
                await this.own.takeReceipt(update.receipt);
                return this.marks.takeReceipt(update.receipt);
            case "beyondRepair": return this.marks.giveUpUndelivered(update.chat, update.upToMs);
            case "identityAccepted": return this.marks.takeNewIdentity(update.chat, update.reader);
            case "groupReceipt": return this.marks.takeGroupReceipt(update.receipt);
            case "report":
                await this.own.takeReport(update);
                return this.marks.takeReport(update);
            case "mayBeLost": return this.own.markRestored(update.key);
            case "doubt": return this.marks.doubt(update);
            case "account": return this.marks.takeAccount(update);
            case "newcomer": return this.#tellLifetimes(update.chat, update.tells);
            case "restored": {
                const chat = await this.store.chat(update.chat);
                const others = chat.lostTimes?.filter((time) => `${time}` !== `${update.lostMs}`) ?? [];
                chat.lostTimes = [...others, update.lostMs].slice(-restoresMax);
                return undefined;
            }
            case "read": return this.store.seeElsewhere(update.read);
            case "uploadAgain": return this.store.addTask({ file: update.file, from: this.#user, isUnasked: true });
            case "done": return this.store.endTask(update.key);
            case "settled": return this.#payloads.delete(update.key);
        }
    }

    /** @param {string} to @param {boolean} tells */
    async #tellLifetimes(to, tells) {
        if (to === this.#user) this.store.addChore(["claim", to], { chat: to });
        const chats = await this.store.chats(to === this.#user ? undefined : to);
        if (to !== this.#user && isBarred(chats[0]?.writers, this.#user)) return;
        const told = chats.filter((chat) => chat.lifetimeS > 0 && (tells || chat.isLifetimeLocal));
        for (const content of tellLifetimes(told)) this.store.addTask({ to, content });
    }

    /** @param {Entry} entry Its lifetime has ended. */
    async expire(entry) {
        const line = this.marks.vanish(entry);
        if (!line) return this.store.remove(entry);
        this.store.removals.forget(entry);
        return this.store.put(line);
    }

    /** @param {IDBValidKey} key Of a record in `payloads` whose time is over. @param {number} nowMs */
    async expireRecord(key, nowMs) {
        if (Array.isArray(key) && key[0] === "reports") await this.marks.endReports(`${key[1]}`, nowMs, this.own);
        else await this.messages.endEarly(key);
    }

    /** @param {number} key @param {Partial<Entry>} fields */
    async amend(key, fields) {
        const entry = await result(this.#entries.get(key));
        if (entry) await this.store.put({ ...entry, ...fields });
    }

    async end() {
        for (const [chat, opened] of await this.marks.end()) this.store.addTask({ chat, opened });
        return this.store.end();
    }
}
