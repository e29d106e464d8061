import { result } from "./transaction.js";
import { addChore, below } from "./upkeep.js";

/** @typedef {import("./database.js").Database} Database */
/** @typedef {{ key: any[], stamp: number, [field: string]: any }} Chore Its key is `["chore", kind, …]`. */

/** The stored chores of one kind. */
export class Chores {
    #database;
    #kind;

    /** @param {Database} database @param {"claim" | "file" | "index" | "note" | "supply" | "out" | "in"} kind */
    constructor(database, kind) {
        this.#database = database;
        this.#kind = kind;
    }

    /** @returns {Promise<Chore[]>} */
    async all() {
        const range = below("chore", this.#kind);
        const [keys, values] = await this.#database.read("payloads", (payloads) =>
            Promise.all([result(payloads.getAllKeys(range)), result(payloads.getAll(range))]));
        return values.map((value, i) => ({ ...value, key: keys[i] }));
    }

    /** @param {IDBValidKey} name @returns {Promise<Chore | undefined>} */
    async get(name) {
        const key = ["chore", this.#kind, name];
        const value = await this.#database.read("payloads", (payloads) => result(payloads.get(key)));
        return value && { ...value, key };
    }

    /** @param {IDBValidKey[]} names @param {object} [fields] @returns {Promise<void>} */
    add(names, fields) {
        return this.#database.write("payloads", (payloads) => {
            for (const name of names) addChore(payloads, [this.#kind, name], fields);
        });
    }

    /**
     * Changes some fields of a chore, or without any ends it. Returns false if it is over or was added again.
     *
     * @param {Chore} chore
     * @param {object} [fields]
     * @returns {Promise<boolean>}
     */
    async settle(chore, fields) {
        const { key, stamp } = chore;
        const isSame = await this.#database.write("payloads", async (payloads) => {
            const stored = await result(payloads.get(key));
            if (stored?.stamp !== stamp || (fields && stored.state === "stopped")) return false;
            if (fields) payloads.put({ ...stored, ...fields }, key);
            else payloads.delete(key);
            return true;
        });
        if (isSame) Object.assign(chore, fields);
        return isSame;
    }
}
