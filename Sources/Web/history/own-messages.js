import { mayChange } from "../encryption/content.js";
import { begun } from "./entry.js";
import { setLifetime } from "./lifetimes.js";
import { hasTwoTicks, ticks } from "./ticks.js";
import { result } from "./transaction.js";

/** @typedef {import("./entry.js").Entry} Entry */
/** @typedef {import("./entry.js").Place} Place */

/** Follows the messages of this device until they are sent. Undoes a change that is refused. */
export class OwnMessages {
    #store;
    #marks;
    #entries;
    #undo;
    #user;

    /**
     * @param {import("./store.js").Store} store
     * @param {import("./marks.js").Marks} marks
     * @param {IDBTransaction} transaction
     * @param {string} user
     */
    constructor(store, marks, transaction, user) {
        this.#store = store;
        this.#marks = marks;
        this.#entries = transaction.objectStore("entries");
        this.#undo = transaction.objectStore("undo");
        this.#user = user;
    }

    /**
     * The progress of a message of this device.
     *
     * @param {number} id
     * @param {Partial<Entry>} progress
     */
    async progress(id, progress) {
        const entry = await this.#byId(id);
        // A change that is `sent` can no longer be refused.
        if (!entry) return progress.tick === ticks.sent ? result(this.#undo.delete(id)) : undefined;
        // The tick of a message that is sent again stays.
        if (progress.tick && entry.isDoubted !== undefined) return undefined;
        const next = begun({ ...entry, ...progress }, (progress.tick ?? 0) >= ticks.sent);
        if (entry.isDoubted !== undefined && hasTwoTicks(entry)) next.wasDelivered = true;
        await this.#store.put(next);
        return this.#marks.settle(next);
    }

    /** @param {number} id @param {number} [sentAtMs] */
    async sent(id, sentAtMs) {
        const undo = await result(this.#undo.get(id));
        const at = (/** @type {number} */ time) => ({ from: this.#user, sentAtMs: time });
        // Readers ignore an edit or a deletion that is too late, so this device must not show it either.
        if (undo && sentAtMs && undo.type !== "reaction" && !mayChange(undo.type, at(sentAtMs), at(undo.before.atMs))) {
            return this.refuse(id, "TOO_LATE");
        }
        if (undo) await result(this.#undo.delete(id));
        const entry = await this.#byId(id);
        if (entry?.isDoubted !== undefined) return undefined;
        if (entry?.event?.event === "lifetime" && (await this.#store.chat(entry.chat)).lifetimeId === id) {
            setLifetime(await this.#store.chat(entry.chat), entry.event.lifetimeS, sentAtMs ?? entry.atMs, id);
        }
        return sentAtMs ? this.progress(id, { atMs: sentAtMs }) : undefined;
    }

    /**
     * The group's number of a message is needed for its receipts.
     *
     * @param {Place} place
     */
    async returned({ chat, origin, received, atMs }) {
        const entry = origin && (await result(this.#entries.index("origin").get(origin)));
        if (entry?.chat !== chat) return;
        const next = { ...entry, received, [entry.isDoubted === undefined ? "atMs" : "againAtMs"]: atMs };
        await this.#store.put(next);
        await this.#marks.settle(next);
    }

    /**
     * A message of this device will never be sent.
     *
     * @param {number} id
     * @param {string} code
     */
    async refuse(id, code) {
        const entry = await this.#byId(id);
        if (entry?.isDoubted !== undefined) {
            const isLost = entry.isDoubted && entry.tick === ticks.sent && entry.type === "text" && !entry.loss;
            /** @type {Partial<Entry>} Only a refusal of the nodes frees its number. */
            const place = code === "READERS_CHANGED" ? {} : { origin: undefined };
            const loss = isLost ? { reason: /** @type {const} */ ("restored"), readers: [] } : entry.loss;
            return this.#store.put({ ...entry, ...place, loss });
        }
        // Its number goes to the next message.
        if (entry) return this.#store.put({ ...entry, refused: code, origin: undefined });
        const before = (await result(this.#undo.get(id)))?.before;
        if (!before) return;
        await result(this.#undo.delete(id));
        // The entry may have disappeared meanwhile.
        if (await result(this.#entries.count(before.key))) await this.#store.put(before);
        const event = { event: "unchanged", code };
        const { chat } = before;
        await this.#store.append({ chat, author: this.#user, atMs: Date.now(), type: "event", text: "", event });
    }

    /** @param {number} id */
    async withdraw(id) {
        const entry = await this.#byId(id);
        return entry && this.#store.remove({ ...entry, refused: "WITHDRAWN" });
    }

    /** Without its keys the device can neither send nor repair. Returns the key of the last entry. */
    async retire() {
        for (const id of (await result(this.#undo.getAllKeys())).reverse()) await this.refuse(Number(id), "LOGGED_OUT");
        const entries = await result(this.#entries.getAll());
        for (const entry of entries) {
            if (entry.type === "waiting") await this.#store.put({ ...entry, type: "lost" });
            if (entry.id && !entry.refused && (entry.tick ?? 0) < ticks.sent) await this.refuse(entry.id, "LOGGED_OUT");
        }
        return entries.at(-1)?.key ?? 0;
    }

    /** @param {number} id @returns {Promise<Entry | undefined>} */
    #byId(id) {
        return result(this.#entries.index("id").get(id));
    }
}
