import { Refusal } from "../api/api.js";
import { forgetFile } from "../files/file-cache.js";
import { batchSize, Intake } from "../history/intake.js";
import { bytesOfId, loadChecked, loadPart } from "./parts.js";
import { checkHead } from "./shapes.js";

/** @typedef {import("./entries.js").Home} Home */
/** @typedef {import("./format.js").Part} Part */
/** @typedef {import("./format.js").Saved} Saved */
/**
 * One version of a device's backup.
 *
 * @typedef {object} Source
 * @property {string} device
 * @property {string} head
 * @property {(bytes: Uint8Array) => Promise<import("./format.js").Head>} open
 */
/** @typedef {(step: "loading" | "storing", done: number, all: number) => void} Progress */

/** A place names a part and a record in it. No part has as many records. */
const placesInPart = 2 ** 24;
const openPartsMax = 8;

const damaged = () => new Refusal("BACKUP_DAMAGED", "the server has changed the backup");

/**
 * Reads backups twice. The first reading checks them, and holds the records without their contents, which is enough to
 * join them. The second stores the chosen ones. Parts wait in the cache, also for the next attempt after a break.
 */
export class BackupReading {
    /** @type {(import("./format.js").Head & { device: string, records: Saved[] })[]} */
    backups = [];
    isDamaged = false;
    /** @type {Part[]} */
    #parts = [];
    /** @type {Map<number, Saved[]>} */
    #open = new Map();
    #name = "";
    #home;
    #progress;

    /** @param {Home} home @param {Progress} [progress] */
    constructor(home, progress) {
        this.#home = home;
        this.#progress = progress;
    }

    /**
     * @param {Source[]} sources
     * @param {boolean} skipsDamage
     * @param {boolean} [readsAll] Keeps the order, and reads a part of several versions once. Else the latest is first.
     * @returns {Promise<this>}
     */
    async load(sources, skipsDamage, readsAll) {
        const { api } = this.#home;
        for (const { device, head: id, open } of sources) {
            const head = await loadChecked(api, id, (bytes) => open(bytes).then(checkHead));
            if (head) this.backups.push({ ...head, device, records: [] });
            else this.isDamaged = true;
        }
        const [read, all] = [new Set(), this.backups.flatMap(({ parts }) => parts).length];
        for (const { parts, records } of this.backups) {
            for (const part of parts) {
                const first = this.#parts.push(part) * placesInPart;
                const loaded = readsAll && read.has(part.id) ? [] : await loadPart(api, part, true);
                if (loaded) read.add(part.id);
                else this.isDamaged = true;
                for (const [i, one] of loaded?.entries() ?? []) {
                    records.push(one.content ? Object.assign(one, { content: first + i }) : one);
                }
                this.#progress?.("loading", this.#parts.length, all);
            }
        }
        if (this.isDamaged && !skipsDamage) throw damaged();
        if (!readsAll) this.backups.sort((a, b) => b.savedAtMs - a.savedAtMs);
        this.#name = `${sources.map(({ head }) => head)} ${readsAll}`;
        return this;
    }

    /**
     * @param {Saved[]} records Of this reading.
     * @param {{ undeletes?: boolean, last?: Parameters<Intake["end"]>[0] }} options
     * @returns {Promise<{ present: number, added: number, missing: number }>} Counts of messages.
     */
    async store(records, { undeletes, last }) {
        const { database, share, showHistory } = this.#home.client;
        const name = `${this.#name} ${records.length}`;
        const intake = await Intake.open(database, { name, source: "backup", undeletes });
        for (let at = intake.progress.batches * batchSize; at < records.length; at += batchSize) {
            const batch = [];
            for (const record of records.slice(at, at + batchSize)) batch.push(await this.#whole(record));
            await share(intake.add(batch));
            this.#progress?.("storing", at + batch.length, records.length);
        }
        await share(intake.end(last));
        showHistory();
        for (const { id } of this.#parts) await Promise.resolve(id).then(bytesOfId).then(forgetFile, () => {});
        const { present, added } = intake.progress;
        return { present, added, missing: records.filter(({ content }) => content).length - present };
    }

    /** @param {Saved} record @returns {Promise<Saved>} */
    async #whole(record) {
        if (!record.content) return record;
        const number = Math.floor(Number(record.content) / placesInPart);
        const part = this.#open.get(number) ?? await loadPart(this.#home.api, this.#parts[number - 1]);
        if (!part) throw damaged();
        this.#open.set(number, part);
        if (this.#open.size > openPartsMax) this.#open.delete(this.#open.keys().next().value);
        return { ...record, content: part[Number(record.content) % placesInPart].content };
    }
}
