import { Refusal } from "../api/api.js";
import { inParts } from "../device/state.js";
import { fromBase64, toBase64, toBase64Url, utf8 } from "../encryption/bytes.js";
import { isRecoveryCode } from "../encryption/chain.js";
import { writeContent } from "../encryption/content.js";
import { seal, sha256 } from "../encryption/primitives.js";
import { systemRandomness } from "../encryption/randomness.js";
import { keptFile } from "../files/file-cache.js";
import { deleteFile, isPassing, uploadPlain } from "../files/upload.js";
import { tellLifetimes } from "../history/lifetimes.js";
import { preferences } from "../history/local-store.js";
import { savedChats, savedOf } from "../history/transfer.js";
import { savedChoice } from "../languages/choice.js";
import { cut, sealHead } from "./format.js";

// Writes this device's backup.

/** @typedef {import("../api/api.js").Api} Api */
/** @typedef {import("../session/client.js").Client} Client */
/** @typedef {import("./format.js").Part} Part */

/**
 * What a device remembers of its backup. If it is lost, the next backup uploads all parts again.
 *
 * @typedef {object} BackupState
 * @property {Map<string, Part>} parts By the hash of the plaintext.
 * @property {Set<string>} attachments
 * @property {string[]} leftOut The attachments that the nodes lack, or have no room for.
 * @property {number} checkedAtMs When the nodes last confirmed all files.
 * @property {string} [regions] The regions that the service had then.
 * @property {string} [code] The id of the code for which the head was encrypted.
 * @property {string} [prekey]
 * @property {string} [head]
 * @property {string} [digest] The hash of the head without its time.
 * @property {number} [savedAtMs]
 * @property {string[]} [absorbed] The devices whose backups a recovery has brought here.
 * @property {Record<string, string>} [apps]
 */

const checkPauseMs = 7 * 24 * 3600_000;

/** @param {string} id */
const short = (id) => id.slice(0, 12);
/** @param {string} id */
export const bytesOfId = (id) => fromBase64(`${id.replaceAll("-", "+").replaceAll("_", "/")}=`, 32);
/** @param {BackupState} state */
const uploadsOf = ({ parts, head }) => [...parts.values()].map(({ id }) => id).concat(head ?? []);

/** @param {Client} client @returns {Promise<BackupState>} */
export const backupState = async (client) =>
    ({ parts: new Map(), attachments: new Set(), leftOut: [], checkedAtMs: 0, ...await client.database.backupState() });

/**
 * Saves what has changed since the last backup, if the account has a recovery code.
 *
 * @param {{ api: Api, client: Client }} home
 * @param {boolean} [checksFiles] Asks whether the nodes still have each file, which otherwise happens once a week.
 * @returns {Promise<void>}
 */
export const backUp = ({ api, client }, checksFiles) => navigator.locks.request("roost backup", async () => {
    const { own, chain, contents, accepted, identities, knownCode } = await client.forBackup();
    const [device, keys] = [...chain.devices].find(([id]) => isRecoveryCode(id)) ?? [];
    if (!device || client.trust.standing !== "listed") return;
    if (knownCode !== `${device}`) throw new Refusal("CODE_UNCONFIRMED", "another device has made the code");
    const [code, before, listing] = [`${device}`, await backupState(client), await api.get("me/backup")];
    const prekey = listing.prekey ?? (before.code === code && before.prekey);
    if (!prekey) throw new Refusal("CODE_INCOMPLETE", "the server lacks the key of the recovery code");
    if (!listing.prekey) await api.put("me/prekey", { prekey, code });
    const regions = listing.regions?.join();
    const writer = new Writer(api, code, { ...before, code, prekey, regions }, new Set(listing.files));
    const stored = listing.backups.find((/** @type {any} */ one) => one.device === `${own.device}`);
    // The parts of a failed attempt must not take the room of this one.
    if (stored?.head === before.head) await writer.removeUnused(writer.state);
    const isThere = stored?.head === before.head && stored?.code === code && regions === before.regions;
    const isDue = checksFiles || Math.abs(client.now() - before.checkedAtMs) > checkPauseMs;
    if (!isThere || isDue) await writer.check(client.now());
    const parts = await writer.saveHistory(client.database);
    const chats = await client.chats();
    // A lifetime that was switched off outdates older backups.
    const lifetimes = tellLifetimes(chats.filter(({ lifetimeS, lifetimeAtMs }) => lifetimeS || lifetimeAtMs));
    const head = {
        savedAtMs: 0, parts, accepted, identities, apps: { ...before.apps, browser: await browserSettings(chats) },
        contents: [...contents, ...lifetimes].map((content) => toBase64(writeContent(content))),
    };
    const digest = toBase64(await sha256(utf8(JSON.stringify(head))));
    if (digest !== writer.state.digest) {
        head.savedAtMs = Math.round(client.now());
        await writer.saveHead(await sealHead(head, own, { device, keys }, fromBase64(prekey)));
        Object.assign(writer.state, { digest, savedAtMs: head.savedAtMs });
    }
    await client.database.keepBackupState(writer.state);
    await writer.removeUnused(before);
});

/** @param {import("../history/store.js").Chat[]} chats */
async function browserSettings(chats) {
    const [language, shows] = [await savedChoice(), await preferences.get("notification shows")];
    return toBase64(utf8(JSON.stringify({ chats: savedChats(chats), language, shows })));
}

/** The requests of one backup. */
class Writer {
    #api;
    #code;
    #listed;
    #isFull = false;

    /** @param {Api} api @param {string} code @param {BackupState} state @param {Set<string>} listed By the nodes. */
    constructor(api, code, state, listed) {
        this.#api = api;
        this.#code = code;
        this.#listed = listed;
        this.state = state;
        state.parts = new Map([...state.parts].filter(([, { id }]) => listed.has(short(id))));
    }

    /** @param {number} nowMs The nodes may have lost files, or gone back to an older backup. */
    async check(nowMs) {
        const { missing } = await this.#send("parts", [...this.state.parts.values()].map(({ id }) => id));
        const parts = new Map([...this.state.parts].filter(([, { id }]) => !missing.includes(id)));
        this.state = { ...this.state, parts, attachments: new Set(), leftOut: [], digest: "", checkedAtMs: nowMs };
    }

    /** @param {Client["database"]} database */
    async saveHistory(database) {
        const [files, gone] = [new Set(), await database.goneIds()];
        async function* records() {
            for await (const entry of database.everyEntry()) {
                const saved = savedOf(entry);
                if (entry.type === "gone" && entry.message) gone.set(entry.message, true);
                if (!saved) continue;
                if (saved.content && entry.file) files.add(toBase64Url(entry.file.id));
                gone.delete(saved.id ?? "");
                yield saved;
            }
        }
        /** @type {Map<string, Part>} */
        const parts = new Map();
        for await (const json of cut(records())) parts.set(...await this.#part(json));
        const deleted = [...gone.keys()].sort().map((id) => (gone.get(id) ? { id } : { had: id }));
        for await (const json of cut(deleted)) parts.set(...await this.#part(json));
        this.state.parts = parts;
        const added = [...parts.values()].flatMap(({ id }) => (this.#listed.has(short(id)) ? [] : id));
        demand(await this.#send("parts", added));
        await this.#keepAttachments(files);
        return [...parts.values()];
    }

    /** @param {Uint8Array} json @returns {Promise<[string, Part]>} */
    async #part(json) {
        const [name, key] = [toBase64(await sha256(json)), systemRandomness.bytes(32)];
        return [name, this.state.parts.get(name)
            ?? { id: await uploadPlain(this.#api, await seal(key, json, new Uint8Array())), key: toBase64(key) }];
    }

    /** @param {Set<string>} files */
    async #keepAttachments(files) {
        const { attachments, leftOut } = this.state;
        const first = await this.#send("attachments", [...files].reverse().filter((id) => !attachments.has(id)));
        const back = new Set();
        for (const id of first.full.length > 0 ? [] : first.missing) if (await this.#uploadCopy(id)) back.add(id);
        const full = [...first.full, ...(await this.#send("attachments", [...back])).full];
        const lost = first.missing.filter((id) => !back.has(id));
        this.#isFull = full.length > 0;
        this.state.attachments = files;
        this.state.leftOut = [...leftOut.filter((id) => files.has(id)), ...lost, ...full];
    }

    /** @param {string} id Of an expired file, which this browser may still have. */
    async #uploadCopy(id) {
        const copy = await keptFile(bytesOfId(id));
        return copy && uploadPlain(this.#api, new Uint8Array(await copy.arrayBuffer())).catch((error) => {
            // A file that the server or its proxy refuses must not hold up the messages.
            if (isPassing(error) && error.code !== "UNAVAILABLE") throw error;
        });
    }

    /** @param {Uint8Array} sealed */
    async saveHead(sealed) {
        const [head, drop] = [await uploadPlain(this.#api, sealed), this.#isFull ? undefined : this.state.absorbed];
        demand(await this.#api.patch("me/backup", { code: this.#code, head, drop }));
        this.state.head = head;
        if (drop) this.state.absorbed = undefined;
    }

    /** @param {BackupState} before It has the whole ids, with which the nodes delete files at once. */
    async removeUnused(before) {
        const needed = new Set([...uploadsOf(this.state), ...this.state.attachments].map(short));
        const whole = new Map([...uploadsOf(before), ...before.attachments].map((id) => [short(id), id]));
        await this.#send("remove", [...this.#listed].flatMap((id) => (needed.has(id) ? [] : whole.get(id) ?? id)));
        for (const id of uploadsOf(before)) if (!needed.has(short(id))) await deleteFile(this.#api, bytesOfId(id));
    }

    /** @param {string} field @param {string[]} ids @returns {Promise<{ missing: string[], full: string[] }>} */
    async #send(field, ids) {
        const answers = [];
        for (const some of inParts(ids, 100)) {
            answers.push(await this.#api.patch("me/backup", { code: this.#code, [field]: some }));
        }
        return { missing: answers.flatMap(({ missing }) => missing), full: answers.flatMap(({ full }) => full) };
    }
}

/** @param {{ missing: string[], full: string[] }} unkept */
function demand({ missing, full }) {
    if (full.length > 0) throw new Refusal("BACKUP_FULL", "the backup is full");
    if (missing.length > 0) throw new Refusal("UNAVAILABLE", "the server has lost an upload");
}
