import { isSame } from "../encryption/bytes.js";
import { Chores } from "../history/chores.js";
import { preferences } from "../history/local-store.js";
import { addChore } from "../history/upkeep.js";
import { hasCopy } from "./copies.js";
import { isStored } from "./download.js";
import { patiently } from "./patience.js";
import { proofOf, uploadAgain } from "./requests.js";

/** @typedef {import("../api/api.js").Api} Api */
/** @typedef {import("../history/database.js").Database} Database */

/** The rest of the account's daily uploads stays for its own files. */
const givenBytesMax = 256 * 1024 * 1024;
const dayMs = 24 * 3600_000;
const answeredMax = 50;

/** Uploads this device's copies for the account's other devices, and for others who have got the same message. */
export class Supplier {
    #api;
    #database;
    #chores;

    /** @param {Api} api @param {Database} database */
    constructor(api, database) {
        this.#api = api;
        this.#database = database;
        this.#chores = new Chores(database, "supply");
    }

    /**
     * @param {import("../history/entry.js").Message} note A `wanted files`.
     * @param {number} pauseMs In a group, another member may be quicker.
     * @returns {Promise<void>}
     */
    async take({ chat, author, content: { files } }, pauseMs) {
        const isOwn = author === this.#database.user;
        /** @type {Uint8Array[]} */
        const ids = [];
        for (const { id, proof } of isOwn ? files : files.slice(0, 1)) {
            const entry = (await this.#database.entriesWith(id)).find((one) => isOwn || one.chat === chat);
            // An id is no secret.
            if (!entry?.file || !(isOwn || (proof && isSame(proof, await proofOf(entry.file, author))))) continue;
            if (await hasCopy(this.#database, id)) ids.push(id);
        }
        await this.#database.write("payloads", (payloads) => {
            const [to, dueAtMs] = isOwn ? [author, 0] : [chat, Date.now() + pauseMs];
            for (const id of ids) addChore(payloads, ["supply", to, id], { dueAtMs });
        });
    }

    /**
     * Returns the time after which the next chore is due.
     *
     * @param {(to: string, ids: Uint8Array[]) => Promise<unknown>} answer
     * @returns {Promise<number>}
     */
    async pass(answer) {
        const all = await this.#chores.all();
        const waits = all.map(({ dueAtMs }) => dueAtMs - Date.now()).map((ms) => (ms > 0 && ms < dayMs ? ms : 0));
        /** @type {import("../history/chores.js").Chore[]} */
        const supplied = [];
        const flush = async () => {
            const ids = supplied.map(({ key }) => new Uint8Array(key[3]));
            if (ids.length > 0) await answer(supplied[0].key[2], ids);
            for (const chore of supplied.splice(0)) await this.#chores.settle(chore);
        };
        try {
            for (const chore of all.filter((_, i) => !waits[i])) {
                const [, , to, id] = chore.key;
                if (supplied.length === answeredMax || supplied[0]?.key[2] !== to) await flush();
                if (await this.#supply(to, new Uint8Array(id))) supplied.push(chore);
                else await this.#chores.settle(chore);
            }
        } finally {
            await flush();
        }
        return Math.min(...waits.filter(Boolean));
    }

    /** @param {string} to @param {Uint8Array} id @returns {Promise<boolean>} Whether an answer is due. */
    async #supply(to, id) {
        const isOwn = to === this.#database.user;
        const entry = (await this.#database.entriesWith(id)).find((one) => isOwn || one.chat === to);
        if (!entry?.file) return false;
        // In a group, its uploader has answered.
        if (await patiently(() => isStored(this.#api, id))) return !to.startsWith("~");
        const day = Math.floor(Date.now() / dayMs);
        const given = await preferences.get("given");
        const bytes = entry.file.size + (given?.day === day ? given.bytes : 0);
        if (!isOwn && bytes > givenBytesMax) return false;
        const isUploaded = await patiently(() => uploadAgain(this.#api, this.#database, entry)).catch((error) => {
            if (error.code !== "MEDIA_TOO_LARGE") throw error;
            return false;
        });
        if (isUploaded && !isOwn) await preferences.put("given", { day, bytes });
        return isUploaded;
    }
}
