import { Refusal } from "../api/api.js";
import { isSame, toBase64, toBase64Url } from "../encryption/bytes.js";
import { downloadFile } from "../files/download.js";
import { forgetFile, keptFile } from "../files/file-cache.js";
import { patiently } from "../files/patience.js";
import { deleteFile } from "../files/upload.js";
import { Chores } from "../history/chores.js";
import { Intake } from "../history/intake.js";
import { takeChoices } from "../history/transfer.js";
import { bytesOfId, loadPart, patience } from "./parts.js";

/** @typedef {import("./entries.js").Home} Home */
/** @typedef {import("../history/chores.js").Chore} Chore */
/**
 * @typedef {object} Incoming
 * @property {string} device
 * @property {"" | "messages" | "files" | "done" | "expired"} state It begins empty, while the other device uploads.
 * @property {number} messages
 * @property {number} files
 * @property {number} [deleted] How many of the messages were not taken, because they were deleted here.
 * @property {{ messages: number, files: number }} all
 */

const reportPauseMs = 3000;

/** @param {Chore} chore */
const isOpen = ({ state }) => ["", "messages", "files"].includes(state);

/** This device's side of the transfers that the account's other devices have begun. */
export class TakingOver {
    /** @type {Map<number, Set<string>>} By the stamp of a transfer: its files that are not here. */
    #lacking = new Map();
    /** @type {Set<string>} The files for which that may have changed. */
    #changed = new Set();
    /** @type {Map<number, { text: string, atMs: number }>} By the stamp of a transfer. */
    #reported = new Map();
    #home;
    #chores;
    #request;

    /** @param {Home} home @param {(ids: Uint8Array[]) => Promise<void>} request Has these files loaded. */
    constructor(home, request) {
        this.#home = home;
        this.#request = request;
        this.#chores = new Chores(home.client.database, "in");
    }

    /** @returns {Promise<Incoming[]>} */
    async open() {
        return (await this.#chores.all()).flatMap(({ key, state, messages, files, deleted, all }) =>
            (state === "stopped" ? [] : { device: key[2], state, messages, files, deleted, all }));
    }

    /** @param {string} device The chore stays, because that device may name it again. @returns {Promise<void>} */
    async end(device) {
        const chore = await this.#chores.get(device);
        if (!chore) return;
        await this.#chores.settle(chore, chore.state === "done" ? undefined : { state: "stopped", list: undefined });
    }

    /** @param {string} device @param {import("../encryption/content.js").Content} content A `transfer`. */
    async take(device, { id, head: name, key, size, stopped }) {
        const head = name && key && { id: name, key, size: Number(size) };
        const chore = await this.#chores.get(device);
        const isKnown = chore && isSame(chore.id, id);
        if (stopped) {
            if (isKnown && isOpen(chore)) await this.#chores.settle(chore, { state: "expired" });
        } else if (!isKnown) {
            const counts = { messages: 0, files: 0 };
            await this.#chores.add([device], { id, head, state: "", ...counts, all: counts });
        } else if (head) await this.#chores.settle(chore, { head });
        this.#reported.delete(chore?.stamp ?? 0);
    }

    /** @param {Uint8Array} id The keeper has looked at this file. */
    noteFile(id) {
        if (this.#lacking.size > 0) this.#changed.add(toBase64Url(id));
    }

    /**
     * @param {() => void} progress
     * @param {boolean} isFull The device has no room for some files.
     * @returns {Promise<number>} The time after which a report is due.
     */
    async pass(progress, isFull) {
        const changed = this.#changed;
        this.#changed = new Set();
        let nextMs = Infinity;
        for (const chore of await this.#chores.all()) {
            try {
                await this.#advance(chore, changed, progress);
            } catch (error) {
                if (/** @type {Error} */ (error)?.name === "QuotaExceededError") await this.#report(chore, "full");
                if (!(error instanceof Refusal && error.code === "MEDIA_GONE")) throw error;
                await this.#chores.settle(chore, { state: "expired" });
            }
            const state = isFull && chore.state === "files" ? "full" : chore.state;
            nextMs = Math.min(nextMs, await this.#report(chore, state));
        }
        return nextMs;
    }

    /** @param {Chore} chore @param {Set<string>} changed @param {() => void} progress */
    async #advance(chore, changed, progress) {
        const { api } = this.#home;
        if (!isOpen(chore) || !chore.head) return;
        if (chore.state === "") {
            const head = JSON.parse(await (await patiently(() => downloadFile(api, chore.head), patience)).text());
            await forgetFile(chore.head.id);
            const all = { messages: head.messages, files: head.files.length };
            if (!await this.#chores.settle(chore, { state: "messages", all, list: head })) return;
        }
        if (chore.state === "messages" && !await this.#takeMessages(chore, progress)) return;
        await this.#countFiles(chore, changed);
    }

    /** @param {Chore} chore @param {() => void} progress @returns {Promise<boolean>} False if it has ended. */
    async #takeMessages(chore, progress) {
        const { api, client } = this.#home;
        const { parts, files: _, ...choices } = chore.list;
        const intake = await Intake.open(client.database, { name: toBase64(chore.id), source: "transfer" });
        for (const part of parts.slice(intake.progress.batches)) {
            const records = await loadPart(api, part);
            if (!records) throw new Refusal("MEDIA_GONE", "a part has expired");
            await client.share(intake.add(records.map((record) => ({ ...record, unread: undefined }))));
            const { present: messages, deleted } = intake.progress;
            if (!await this.#chores.settle(chore, { messages, deleted })) return false;
            await this.#report(chore, chore.state);
            progress();
        }
        await client.share(intake.end((...within) => takeChoices(...within, choices)));
        client.showHistory();
        const { present: messages, deleted } = intake.progress;
        if (!await this.#chores.settle(chore, { state: "files", messages, deleted })) return false;
        // If this fails, they end by themselves.
        const uploads = [chore.head.id, ...parts.map((/** @type {any} */ { id }) => bytesOfId(id))];
        for (const id of uploads) await deleteFile(api, id).catch(() => {});
        return true;
    }

    /** @param {Chore} chore @param {Set<string>} changed */
    async #countFiles(chore, changed) {
        const held = this.#lacking.get(chore.stamp);
        // Another tab may have gone on.
        const known = held?.size === chore.all.files - chore.files ? held : undefined;
        const lacking = known ?? new Set(/** @type {string[]} */ (chore.list.files));
        this.#lacking.set(chore.stamp, lacking);
        for (const name of [...lacking].filter((one) => !known || changed.has(one))) {
            const id = bytesOfId(name);
            // Its message may have been deleted since.
            if (await keptFile(id) || (await this.#home.client.database.entriesWith(id)).length === 0) {
                lacking.delete(name);
            }
        }
        // Each load of the page asks again: a request or its answer may be lost.
        if (!held && lacking.size > 0) await this.#request([...lacking].map(bytesOfId));
        const files = chore.all.files - lacking.size;
        if (lacking.size === 0) {
            this.#lacking.delete(chore.stamp);
            await this.#chores.settle(chore, { files, state: "done", list: undefined });
        } else if (files !== chore.files) await this.#chores.settle(chore, { files });
    }

    /** @param {Chore} chore @param {string} state @returns {Promise<number>} The time after which it is due. */
    async #report({ key: [, , device], id, messages, files, deleted = 0, stamp }, state) {
        const { client } = this.#home;
        const [last, text] = [this.#reported.get(stamp), `${state} ${messages} ${files}`];
        if (last?.text === text || !client.trust.devices.includes(device)) return Infinity;
        const waitMs = last?.text.startsWith(`${state} `) ? last.atMs + reportPauseMs - performance.now() : 0;
        if (waitMs > 0) return waitMs;
        const counts = { messages: BigInt(messages), files: BigInt(files), deleted: BigInt(deleted) };
        await client.tellDevice(device, { type: "transfer report", id, ...counts, state });
        this.#reported.set(stamp, { text, atMs: performance.now() });
        return Infinity;
    }
}
