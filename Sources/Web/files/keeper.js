import { Refusal } from "../api/api.js";
import { blobSource, hasId, storedLength } from "../encryption/file.js";
import { Refused } from "../encryption/refused.js";
import { Chores } from "../history/chores.js";
import { preferences } from "../history/local-store.js";
import { result, walk } from "../history/transaction.js";
import { copyOf, forgetSource } from "./copies.js";
import { fetchStored } from "./download.js";
import { forgetFile, keepFile, keptFile, room } from "./file-cache.js";
import { patiently } from "./patience.js";

/** @typedef {import("../api/api.js").Api} Api */
/** @typedef {import("../history/database.js").Database} Database */
/** @typedef {import("../history/chores.js").Chore} Chore */
/** @typedef {import("../history/entry.js").Entry} Entry */

const wantedMax = 200;
/** Only its sender says how long a file is. A longer one is loaded before its room is known. */
const trustedBytesMax = 128 * 1024 * 1024;

/** @param {Database} database @returns {Promise<void>} Adds a chore for each file of the history. */
export async function findFiles(database) {
    /** @type {IDBValidKey[]} */
    const ids = [];
    await database.read("entries", (entries) =>
        walk(entries.index("file").openKeyCursor(null, "nextunique"), (_, id) => ids.push(id) > 0));
    await new Chores(database, "file").add(ids);
}

/** Gives this device a copy of each file of its history while the nodes have it, and deletes those of no message. */
export class Keeper {
    /** How many files of this pass are still to come. */
    left = 0;
    /** @type {Set<number>} The stamps of the chores that wait for room. */
    unkept = new Set();
    #api;
    #database;
    #chores;

    /** @param {Api} api @param {Database} database */
    constructor(api, database) {
        this.#api = api;
        this.#database = database;
        this.#chores = new Chores(database, "file");
    }

    /**
     * Does each chore once. If one has failed, it rejects at the end.
     *
     * @param {(ids: Uint8Array[]) => Promise<unknown>} want Asks the account's other devices for expired files.
     * @param {(id: Uint8Array) => void} done
     * @returns {Promise<void>}
     */
    async pass(want, done) {
        const all = await this.#chores.all();
        const open = all.filter(({ stamp }) => !this.unkept.has(stamp));
        this.unkept = new Set(all.flatMap(({ stamp }) => (this.unkept.has(stamp) ? stamp : [])));
        const loads = !await preferences.get("loads on demand");
        /** @type {Chore[]} */
        const expired = [];
        const ask = async () => {
            if (expired.length > 0) await want(expired.map(({ key }) => new Uint8Array(key[2])));
            for (const chore of expired.splice(0)) await this.#chores.settle(chore);
        };
        let failure;
        for (const [i, chore] of open.entries()) {
            const id = new Uint8Array(chore.key[2]);
            const outcome = await this.#look(id, chore, loads).catch((error) => {
                if (error instanceof Refusal && ["OFFLINE", "LOGGED_OUT"].includes(error.code)) throw error;
                failure = error;
            });
            if (outcome === "full") this.unkept.add(chore.stamp);
            if (outcome === "expired" && expired.push(chore) === wantedMax) await ask();
            if (outcome === "done") await this.#chores.settle(chore);
            this.left = open.length - i - 1;
            done(id);
        }
        await ask();
        if (failure) throw failure;
    }

    /**
     * @param {Uint8Array} id
     * @param {Chore} chore
     * @param {boolean} loads
     * @returns {Promise<"done" | "full" | "expired">}
     */
    async #look(id, { isSupplied, isRequested }, loads) {
        const entries = await this.#database.entriesWith(id);
        if (entries.length === 0) await forgetFile(id);
        const { file, fileState } = await this.#lasting(entries, isRequested) ?? {};
        if (!file) return "done";
        if (!await keptFile(id)) {
            const own = await copyOf(this.#database, file);
            if (!own && !loads && !isSupplied && !isRequested) return "done";
            const { used, budget } = await room();
            if (used + Math.min(file.size, trustedBytesMax) > budget) return "full";
            try {
                if (!await keepFile(id, own ?? await this.#fetch(file))) return "full";
            } catch (error) {
                // No repair helps a message that names a wrong length.
                if (error instanceof Refused) return "done";
                if (!(error instanceof Refusal && error.code === "MEDIA_GONE")) throw error;
                return isSupplied || (fileState && !isRequested) ? "done" : "expired";
            }
        }
        await forgetSource(this.#database, id);
        return "done";
    }

    /** @param {Entry[]} entries @param {boolean} isRequested @returns {Promise<Entry | undefined>} One to keep. */
    async #lasting(entries, isRequested) {
        for (const entry of entries.filter(({ lifetimeS }) => !lifetimeS)) {
            if (isRequested) return entry;
            if (entry.isFolded) continue;
            const chat = await this.#database.read("chats", (chats) => result(chats.get(entry.chat)));
            if (entry.atMs > (chat?.freedUpToMs ?? -Infinity)) return entry;
        }
        return undefined;
    }

    /** @param {import("../history/body.js").NamedFile} file @returns {Promise<Blob>} */
    async #fetch({ id, size }) {
        const stored = await patiently(() => fetchStored(this.#api, id, storedLength(size)), { pausesMaxMs: 2000 });
        if (await hasId(blobSource(stored), id)) return stored;
        throw new Refusal("FILE_DAMAGED", "the server has sent other bytes");
    }
}
