import { Refusal } from "../api/api.js";
import { inParts } from "../device/state.js";
import { toBase64 } from "../encryption/bytes.js";
import { sha256 } from "../encryption/primitives.js";
import { copyOf, hasCopy } from "../files/copies.js";
import { keptIds } from "../files/file-cache.js";
import { patiently } from "../files/patience.js";
import { deleteFile, isPassing, uploadPlain, uploadStored } from "../files/upload.js";
import { goneIds } from "../history/gone-ids.js";
import { sheetKey, spansOf } from "../history/sheets.js";
import { result } from "../history/transaction.js";
import { savedOf } from "../history/transfer.js";
import { deletionsKey } from "../history/upkeep.js";
import { cut } from "./format.js";
import { bytesOfId, patience, readPart, uploadPart } from "./parts.js";

/** @typedef {import("../api/api.js").Api} Api */
/** @typedef {import("../history/database.js").Database} Database */
/** @typedef {import("./saving.js").BackupState} BackupState */
/** @typedef {import("./format.js").Part} Part */
/** @typedef {import("./parts.js").Summary} Summary */
/** @typedef {Summary & { names: string[] }} Sheet With the hashes of its parts. */

/** A round uploads this many copies of expired files. */
const copiesMax = 100;

/** @param {string} id */
export const short = (id) => id.slice(0, 12);
/** @param {BackupState} state */
const uploadsOf = ({ parts, head }) => [...parts.values()].map(({ id }) => id).concat(head ?? []);

/** The requests of one round of a backup. It reads only the entries that have changed, and the latest. */
export class Writer {
    #api;
    #database;
    #listed;
    #stored;

    /** @param {Api} api @param {Database} database @param {BackupState} state @param {string[]} listed By the nodes. */
    constructor(api, database, state, listed) {
        this.#api = api;
        this.#database = database;
        this.#listed = new Set(listed);
        /** @type {BackupState} */
        this.state = {
            ...state, parts: new Map([...state.parts].filter(([, { id }]) => this.#listed.has(short(id)))),
        };
        this.#stored = new Map(state.uploaded);
    }

    /** @param {number} nowMs The nodes may have lost files, or gone back to an older backup. */
    async check(nowMs) {
        const { missing } = await this.#send("parts", [...this.state.parts.values()].map(({ id }) => id));
        const parts = new Map([...this.state.parts].filter(([, { id }]) => !missing.includes(id)));
        this.state = {
            ...this.state, parts, attachments: new Set(), leftOut: [], unsaved: [], digest: "", checkedAtMs: nowMs,
        };
    }

    /** @param {(messages: number) => void} progress */
    async uploadHistory(progress) {
        /** @type {Sheet[]} */
        const sheets = [];
        let count = 0;
        const spans = await spansOf(this.#database, "backup");
        const stored = await this.#database.read("payloads", (payloads) =>
            Promise.all(spans.map((span) => result(payloads.get(sheetKey("backup", span))))));
        for (const [i, span] of spans.entries()) {
            for await (const sheet of this.#isSaved(stored[i]) ? [stored[i]] : this.#saveSpan(span)) {
                sheets.push(sheet);
                count += sheet.count;
                progress(count);
            }
        }
        const names = sheets.flatMap((sheet) => sheet.names);
        names.push(...await this.#saveDeletions(sheets.flatMap(({ deleted }) => deleted)));
        const parts = new Map(names.map((name) => [name, /** @type {Part} */ (this.#known(name))]));
        return { parts, files: sheets.flatMap(({ files }) => files), count };
    }

    /**
     * Frees the room of the files that the person leaves out. Returns them, except those that only a backup may have.
     *
     * @param {string[]} ids
     * @returns {Promise<Set<string>>}
     */
    async omit(ids) {
        const omitted = new Set(ids);
        const held = ids.filter((id) => this.#listed.has(short(id)));
        for (const id of this.state.absorbed ? ids : held) {
            if (!await hasCopy(this.#database, bytesOfId(id))) omitted.delete(id);
        }
        await this.#send("remove", held.filter((id) => omitted.has(id) && this.#listed.delete(short(id))));
        return omitted;
    }

    /** @param {Map<string, Part>} parts @returns {Promise<void>} */
    async keepParts(parts) {
        const added = [...parts.values()].flatMap(({ id }) => (this.#listed.has(short(id)) ? [] : id));
        const unkept = await this.#send("parts", added);
        // The nodes keep an upload for a day.
        for (const [name, { id }] of this.#stored) if (unkept.missing.includes(id)) this.#stored.delete(name);
        if (unkept.missing.length > 0) await this.#noteUploads();
        demand(unkept);
        this.state.parts = parts;
    }

    /** @param {string} name */
    #known(name) {
        return this.state.parts.get(name) ?? this.#stored.get(name);
    }

    /** @param {{ names?: string[] }} [sheet] */
    #isSaved(sheet) {
        return sheet?.names?.every((name) => this.#known(name));
    }

    /** @param {import("../history/sheets.js").Span} within @returns {AsyncGenerator<Sheet>} */
    async *#saveSpan(within) {
        for (let { after } = within; after < within.last;) {
            const { span, summary, cutter } = await this.#database.write(["entries", "payloads"], async (entries) => {
                const read = await readPart(entries, { after, last: within.last });
                const payloads = entries.transaction.objectStore("payloads");
                payloads.delete(sheetKey("backup", within));
                if (read.span.last < Infinity) payloads.put({}, sheetKey("backup", read.span));
                return read;
            });
            const sheet = { ...summary, names: await this.#upload(cutter.take(span.last === Infinity)) };
            if (span.last < Infinity) await this.#fillIn(sheetKey("backup", span), sheet);
            yield sheet;
            after = span.last;
        }
    }

    /** @param {string[]} lines The ids of the deleted messages that still have a line. */
    async #saveDeletions(lines) {
        const sheet = await this.#database.read("payloads", (payloads) => result(payloads.get(deletionsKey)));
        if (this.#isSaved(sheet) && sheet.lines === lines.join()) return sheet.names;
        await this.#database.write("payloads", (payloads) => payloads.put({}, deletionsKey));
        const gone = await goneIds(this.#database);
        for (const id of lines) gone.set(id, true);
        // A message that is here again must not be lost at the next recovery.
        await this.#database.read("entries", (entries) => Promise.all([...gone.keys()].map(async (id) => {
            /** @type {import("../history/entry.js").Entry[]} */
            const named = await result(entries.index("message").getAll(id));
            if (named.some((entry) => savedOf(entry)?.content)) gone.delete(id);
        })));
        const records = [...gone.keys()].sort().map((id) => (gone.get(id) ? { id } : { had: id }));
        const names = await this.#upload(cut(records));
        await this.#fillIn(deletionsKey, { names, lines: lines.join() });
        return names;
    }

    /** @param {IDBValidKey} key Of an empty sheet, unless a change has voided it since. @param {object} sheet */
    #fillIn(key, sheet) {
        return this.#database.write("payloads", async (payloads) =>
            await result(payloads.count(key)) && payloads.put(sheet, key));
    }

    /** @param {Iterable<Uint8Array>} parts @returns {Promise<string[]>} */
    async #upload(parts) {
        const names = [];
        for (const json of parts) {
            const name = toBase64(await sha256(json));
            names.push(name);
            if (this.#known(name)) continue;
            this.#stored.set(name, await uploadPart(this.#api, json));
            await this.#noteUploads();
        }
        return names;
    }

    async #noteUploads() {
        await this.#database.keepBackupState({ ...await this.#database.backupState(), uploaded: this.#stored });
    }

    /** @param {Set<string>} files Oldest first. The latest get the room. */
    async keepAttachments(files) {
        const { attachments, unsaved = [] } = this.state;
        // The copy of a lost file may have come since.
        const found = this.state.leftOut.length > unsaved.length ? await keptIds() : new Set();
        for (const id of unsaved) found.delete(id);
        const leftOut = this.state.leftOut.filter((id) => !found.has(id));
        const known = new Set(attachments);
        for (const id of this.state.leftOut) if (found.has(id)) known.delete(id);
        const open = [...files].reverse().filter((id) => !known.has(id));
        /** @type {Record<"tried" | "lost" | "unkept", string[]>} */
        const { tried, lost, unkept } = { tried: [], lost: [], unkept: [] };
        let [uploads, refusedSize] = [0, Infinity];
        const noteFull = async (/** @type {string[]} */ ids) => {
            unkept.push(...ids);
            for (const id of ids) refusedSize = Math.min(refusedSize, (await this.#fileOf(id))?.size ?? Infinity);
        };
        for (const some of inParts(open, 100)) {
            const { missing, full } = await this.#send("attachments", some);
            const back = [];
            await noteFull(full);
            for (const id of missing) {
                const file = await this.#fileOf(id);
                const copy = file && await copyOf(this.#database, file);
                // The backup would refuse it after its upload. A smaller one may still fit.
                if (copy && file.size < refusedSize && await this.#uploadCopy(id, copy)) back.push(id);
                else (copy ? unkept : lost).push(id);
            }
            const second = await this.#send("attachments", back);
            unkept.push(...second.missing);
            await noteFull(second.full);
            tried.push(...some);
            uploads += back.length;
            if (uploads >= copiesMax) break;
        }
        const isNeeded = (/** @type {string} */ id) => files.has(id);
        Object.assign(this.state, {
            attachments: new Set([...known, ...tried].filter(isNeeded)), waiting: open.length - tried.length,
            leftOut: [...leftOut, ...lost, ...unkept].filter(isNeeded),
            unsaved: [...unsaved, ...unkept].filter(isNeeded),
        });
    }

    /** @param {string} id @returns {Promise<import("../history/body.js").NamedFile | undefined>} */
    async #fileOf(id) {
        return (await this.#database.entriesWith(bytesOfId(id)))[0]?.file;
    }

    /** @param {string} id @param {Blob} copy */
    #uploadCopy(id, copy) {
        // After another failure, each attempt could leave one more unfinished upload.
        const tell = (/** @type {any} */ error) => {
            if (error.code !== "RATE_LIMITED") throw error;
        };
        const upload = () => uploadStored(this.#api, bytesOfId(id), copy, 1);
        return patiently(upload, { ...patience, tell }).then(() => true, (error) => {
            // A file that the server or its proxy refuses must not hold up the messages.
            if (isPassing(error) && error.code !== "UNAVAILABLE") throw error;
            return false;
        });
    }

    /** @param {Uint8Array} sealed */
    async saveHead(sealed) {
        const { code, unsaved = [], waiting, absorbed } = this.state;
        const head = await patiently(() => uploadPlain(this.#api, sealed), patience);
        const drop = unsaved.length || waiting ? undefined : absorbed;
        demand(await this.#patch({ code, head, drop }));
        this.state.head = head;
        if (drop) this.state.absorbed = undefined;
    }

    /** @param {BackupState} before It has the whole ids, with which the nodes delete files at once. */
    async removeUnused(before) {
        // After a check, files that wait for a later round may be listed already.
        if (this.state.waiting) return;
        const needed = new Set([...uploadsOf(this.state), ...this.state.attachments].map(short));
        const whole = new Map([...uploadsOf(before), ...before.attachments].map((id) => [short(id), id]));
        await this.#send("remove", [...this.#listed].flatMap((id) => (needed.has(id) ? [] : whole.get(id) ?? id)));
        for (const id of this.#listed) if (!needed.has(id)) this.#listed.delete(id);
        for (const id of uploadsOf(before)) {
            if (!needed.has(short(id))) await patiently(() => deleteFile(this.#api, bytesOfId(id)), patience);
        }
    }

    /** @param {string} field @param {string[]} ids @returns {Promise<{ missing: string[], full: string[] }>} */
    async #send(field, ids) {
        const answers = [];
        for (const some of inParts(ids, 100)) answers.push(await this.#patch({ code: this.state.code, [field]: some }));
        return { missing: answers.flatMap(({ missing }) => missing), full: answers.flatMap(({ full }) => full) };
    }

    /** @param {object} change */
    #patch(change) {
        return patiently(() => this.#api.patch("me/backup", change), patience);
    }
}

/** @param {{ missing: string[], full: string[] }} unkept */
function demand({ missing, full }) {
    if (full.length > 0) throw new Refusal("BACKUP_FULL", "the backup is full");
    if (missing.length > 0) throw new Refusal("UNAVAILABLE", "the server has lost an upload");
}
