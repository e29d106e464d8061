import { isSame } from "../encryption/bytes.js";
import { systemRandomness } from "../encryption/randomness.js";
import { hasCopy } from "../files/copies.js";
import { patiently } from "../files/patience.js";
import { uploadFile } from "../files/upload.js";
import { Chores } from "../history/chores.js";
import { writeFormerHistory } from "../history/former-history.js";
import { result } from "../history/transaction.js";
import { choicesOf } from "../history/transfer.js";
import { below } from "../history/upkeep.js";
import { isLinked } from "./entries.js";
import { bytesOfId, patience, readPart, uploadPart } from "./parts.js";

/** @typedef {import("./entries.js").Home} Home */
/** @typedef {import("../history/chores.js").Chore} Chore */
/**
 * @typedef {object} Confirmation What the other device has confirmed.
 * @property {string} device
 * @property {number} atMs
 * @property {number} messages
 * @property {number} files
 * @property {number} [deleted] How many of the messages it has not taken, because they were deleted there.
 * @property {boolean} [isSeen]
 */
/**
 * @typedef {object} Outgoing
 * @property {string} device
 * @property {number} messages As many as were uploaded.
 * @property {number} files As many of their files as this device has.
 * @property {boolean} isUploaded
 * @property {{ messages: number, files: number, state: string }} [report] The other device's latest.
 */

const keptDays = 7;
/** A device of release 0.7 never answers. */
const answerWithinMs = 15_000;
const restartsMax = 2;

/** This device's side of the transfers of its history to the account's other devices. */
export class HandingOver {
    /** @type {Set<number>} The stamps of the transfers whose head this page has named. */
    #announced = new Set();
    #home;
    #chores;

    /** @param {Home} home */
    constructor(home) {
        this.#home = home;
        this.#chores = new Chores(home.client.database, "out");
    }

    /** @param {string} device It takes only what it lacks, so this also compares the two. @returns {Promise<void>} */
    async begin(device, restarts = 0) {
        const id = systemRandomness.bytes(16);
        await this.#home.client.database.write("payloads", (payloads) => payloads.delete(["confirmed", device]));
        await this.#chores.add([device], { id, restarts, parts: [], files: [], count: 0, after: 0, atMs: Date.now() });
        await this.#home.client.tellDevice(device, { type: "transfer", id });
    }

    /** @param {string} device @returns {Promise<void>} */
    async end(device) {
        const chore = await this.#chores.get(device);
        if (!chore || !await this.#chores.settle(chore)) return;
        await this.#home.client.tellDevice(device, { type: "transfer", id: chore.id, stopped: true });
    }

    /** @returns {Promise<Outgoing[]>} */
    async open() {
        return (await this.#chores.all()).map(({ key, count, files, head, report }) =>
            ({ device: key[2], messages: count, files: files.length, isUploaded: !!head, report }));
    }

    /** @returns {Promise<Confirmation[]>} Of devices that are still linked. */
    async confirmations() {
        const { database, trust } = this.#home.client;
        const all = await database.read("payloads", (payloads) => result(payloads.getAll(below("confirmed"))));
        return all.filter(({ device }) => device !== database.device && trust.devices.includes(device));
    }

    /** @param {Confirmation} confirmation @returns {Promise<unknown>} */
    confirm(confirmation) {
        const key = ["confirmed", confirmation.device];
        return this.#home.client.database.write("payloads", (payloads) => payloads.put(confirmation, key));
    }

    /** @param {string} device @param {import("../encryption/content.js").Content} content A `transfer report`. */
    async takeReport(device, { id, state = "", ...counts }) {
        const chore = await this.#chores.get(device);
        if (!chore || !isSame(chore.id, id)) return;
        const [messages, files] = [Number(counts.messages), Number(counts.files)];
        if (state === "expired" && chore.restarts < restartsMax) await this.begin(device, chore.restarts + 1);
        else if (state === "done" && chore.head && messages === chore.count && files === chore.files.length) {
            const deleted = Number(counts.deleted ?? 0);
            await this.confirm({ device, atMs: this.#home.client.now(), messages, files, deleted });
            await this.#chores.settle(chore);
        } else await this.#chores.settle(chore, { report: { messages, files, state } });
    }

    /** @param {() => void} progress @returns {Promise<number>} The time after which it has more to do. */
    async pass(progress) {
        let nextMs = Infinity;
        for (const chore of await this.#chores.all()) {
            const device = chore.key[2];
            if (!await isLinked(this.#home, device)) await this.#chores.settle(chore);
            else if (chore.report?.state === "stopped") continue;
            else if (chore.head || await this.#upload(chore, progress)) {
                nextMs = Math.min(nextMs, await this.#announce(device, chore));
            }
        }
        return nextMs;
    }

    /** @param {Chore} chore @param {() => void} progress @returns {Promise<boolean>} False if it has ended. */
    async #upload(chore, progress) {
        const { api, client: { database } } = this.#home;
        while (chore.after < Infinity) {
            const within = { after: chore.after, last: Infinity };
            const { span, summary, cutter } = await database.read("entries", (entries) => readPart(entries, within));
            const [parts, files] = [[...chore.parts], new Set(chore.files)];
            for (const json of cutter.take()) parts.push(await uploadPart(api, json, keptDays));
            for (const { id } of summary.files) if (await hasCopy(database, bytesOfId(id))) files.add(id);
            const fields = { parts, files: [...files], count: chore.count + summary.count, after: span.last };
            if (!await this.#chores.settle(chore, fields)) return false;
            progress();
        }
        const { parts, count: messages, files } = chore;
        const json = new Blob([JSON.stringify({ parts, messages, files, ...choicesOf(await database.chats()) })]);
        return this.#chores.settle(chore, { head: await patiently(() => uploadFile(api, json), patience) });
    }

    /** @param {string} device @param {Chore} chore @returns {Promise<number>} */
    async #announce(device, chore) {
        const { api, client } = this.#home;
        const { id, head, stamp } = chore;
        // Each load of the page repeats it, and so asks for a report. A restore may have lost either.
        if (!this.#announced.has(stamp)) {
            const content = { type: "transfer", id, head: head.id, key: head.key, size: BigInt(head.size) };
            await client.tellDevice(device, content);
            this.#announced.add(stamp);
        }
        if (chore.isFormerSent || (await this.#chores.get(device))?.report) return Infinity;
        const waitMs = chore.atMs + answerWithinMs - Date.now();
        if (waitMs > 0) return Math.min(waitMs, answerWithinMs);
        const file = await uploadFile(api, await writeFormerHistory(client.database));
        await client.tellDevice(device, { type: "history", ...file, size: BigInt(file.size), transfer: id });
        await this.#chores.settle(chore, { isFormerSent: true });
        return Infinity;
    }
}
