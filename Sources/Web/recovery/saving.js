import { Refusal } from "../api/api.js";
import { fromBase64, toBase64, utf8 } from "../encryption/bytes.js";
import { isRecoveryCode } from "../encryption/chain.js";
import { writeContent } from "../encryption/content.js";
import { sha256 } from "../encryption/primitives.js";
import { tellLifetimes } from "../history/lifetimes.js";
import { preferences } from "../history/local-store.js";
import { distrustSheets } from "../history/sheets.js";
import { savedChats } from "../history/transfer.js";
import { savedChoice } from "../languages/choice.js";
import { sealHead } from "./format.js";
import { unmetDeletions } from "./unmet.js";
import { Writer } from "./writer.js";

// Writes this device's backup.

/** @typedef {import("../api/api.js").Api} Api */
/** @typedef {import("../session/client.js").Client} Client */
/** @typedef {import("./format.js").Part} Part */

/**
 * What a device remembers of its backup. If it is lost, the next backup uploads all parts again.
 *
 * @typedef {object} BackupState
 * @property {Map<string, Part>} parts By the hash of the plaintext.
 * @property {Map<string, Part>} [uploaded] The parts of an attempt that has not ended.
 * @property {Set<string>} attachments Those that the backup has, or for which it has tried.
 * @property {string[]} leftOut The attachments that the nodes lack, or have no room for.
 * @property {string[]} [unsaved] Those of them that still exist, here or on the nodes.
 * @property {number} [skipped] How many attachments the person's choice leaves out.
 * @property {number} [waiting] How many the next round takes up.
 * @property {number} [bytes] What the account used before the round.
 * @property {number} [bytesMax]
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

/** @typedef {{ videos?: boolean, chats?: string[] }} Omissions The files that the person does not want to save. */
/** @typedef {(done: { messages: number, waiting: number }) => void} Progress */
/** @typedef {{ unsaved: number }} Shortage Without unsaved files, the backup is nearly full. */

const checkPauseMs = 7 * 24 * 3600_000;
/** The nodes give attachments this part of the room, and this many places. */
export const attachmentsPart = 0.8;
const attachmentsMax = 4000;
const warningPart = 0.9;
/** A check that fails stays due, and must not read the whole history at each attempt. */
let distrustedAtMs = -Infinity;

/** @returns {Promise<Omissions>} */
export const omissions = async () => await preferences.get("backup omits") ?? {};

/** @param {BackupState} state @returns {number} How many files would be lost with this device. */
export const unsavedCount = ({ unsaved = [], skipped = 0, waiting = 0 }) => unsaved.length + skipped + waiting;

/** @param {Client} client @returns {Promise<BackupState>} */
export const backupState = async (client) =>
    ({ parts: new Map(), attachments: new Set(), leftOut: [], checkedAtMs: 0, ...await client.database.backupState() });

/**
 * Saves what has changed since the last backup, if the account has a recovery code.
 *
 * @param {{ api: Api, client: Client }} home
 * @param {boolean} [checksFiles] Asks whether the nodes still have each file, which otherwise happens once a week.
 * @param {Progress} [progress]
 * @returns {Promise<Shortage | undefined>}
 */
export const backUp = (home, checksFiles, progress) => navigator.locks.request("roost backup", async () => {
    for (let checks = checksFiles; await saveRound(home, checks, progress); checks = false);
    const { unsaved = [], attachments, leftOut, bytes = 0, bytesMax = Infinity } = await backupState(home.client);
    const part = Math.max(bytes / (bytesMax * attachmentsPart), (attachments.size - leftOut.length) / attachmentsMax);
    return unsaved.length > 0 || part > warningPart ? { unsaved: unsaved.length } : undefined;
});

/**
 * The messages are safe after the first round. Returns whether files wait for another.
 *
 * @param {{ api: Api, client: Client }} home
 * @param {boolean} [checksFiles]
 * @param {Progress} [progress]
 */
async function saveRound({ api, client }, checksFiles, progress) {
    const { own, chain, contents, accepted, identities, knownCode } = await client.forBackup();
    const [device, keys] = [...chain.devices].find(([id]) => isRecoveryCode(id)) ?? [];
    if (!device || client.trust.standing !== "listed") return false;
    if (knownCode !== `${device}`) throw new Refusal("CODE_UNCONFIRMED", "another device has made the code");
    const [code, before] = [`${device}`, await backupState(client)];
    const listing = await api.get("me/backup");
    const prekey = listing.prekey ?? (before.code === code && before.prekey);
    if (!prekey) throw new Refusal("CODE_INCOMPLETE", "the server lacks the key of the recovery code");
    if (!listing.prekey) await api.put("me/prekey", { prekey, code });
    const [regions, { bytes, bytesMax, files: listed }] = [listing.regions?.join(), listing];
    const writer = new Writer(api, client.database, { ...before, code, prekey, regions, bytes, bytesMax }, listed);
    const stored = listing.backups.find((/** @type {any} */ one) => one.device === `${own.device}`);
    // The parts of a failed attempt must not take the room of this one.
    if (stored?.head === before.head) await writer.removeUnused(writer.state);
    const isThere = stored?.head === before.head && stored?.code === code && regions === before.regions;
    const isDue = checksFiles || Math.abs(client.now() - before.checkedAtMs) > checkPauseMs;
    const gainedBytes = bytesMax - bytes - (Number(before.bytesMax) - Number(before.bytes));
    // Release 0.7 has not told the unsaved files from the lost ones.
    const mayFit = !before.unsaved || (before.unsaved.length > 0 && gainedBytes > 100_000);
    if (!isThere || isDue || mayFit) await writer.check(client.now());
    const tell = (/** @type {number} */ messages) => progress?.({ messages, waiting: writer.state.waiting ?? 0 });
    if (checksFiles || (isDue && performance.now() > distrustedAtMs + checkPauseMs / 2)) {
        distrustedAtMs = performance.now();
        await client.share(distrustSheets(client.database));
    }
    const { parts, files, count } = await writer.uploadHistory(tell);
    const omitted = await writer.omit(unwanted(files, await omissions()));
    await writer.keepParts(parts);
    await writer.keepAttachments(new Set(files.flatMap(({ id }) => (omitted.has(id) ? [] : id))));
    writer.state.skipped = omitted.size;
    tell(count);
    const chats = await client.chats();
    // A lifetime that was switched off outdates older backups.
    const lifetimes = tellLifetimes(chats.filter(({ lifetimeS, lifetimeAtMs }) => lifetimeS || lifetimeAtMs));
    const head = {
        savedAtMs: 0, parts: [...parts.values()], accepted, identities, deletions: await unmetDeletions(client.database),
        unsavedFiles: unsavedCount({ ...writer.state, unsaved: writer.state.leftOut }),
        apps: { ...before.apps, browser: await browserSettings(chats) },
        contents: [...contents, ...lifetimes].map((content) => toBase64(writeContent(content))),
    };
    const digest = toBase64(await sha256(utf8(JSON.stringify(head))));
    if (digest !== writer.state.digest) {
        head.savedAtMs = Math.round(client.now());
        await writer.saveHead(await sealHead(head, own, { device, keys }, fromBase64(prekey)));
        Object.assign(writer.state, { digest, savedAtMs: head.savedAtMs });
    }
    await client.database.keepBackupState({ ...writer.state, uploaded: undefined });
    await writer.removeUnused(before);
    return !!writer.state.waiting;
}

/** @param {import("./parts.js").Attachment[]} files @param {Omissions} choice @returns {string[]} */
function unwanted(files, { videos, chats = [] }) {
    const ids = new Set(files.map(({ id }) => id));
    for (const { id, chat, isVideo } of files) if (!(isVideo && videos) && !chats.includes(chat)) ids.delete(id);
    return [...ids];
}

/** @param {import("../history/store.js").Chat[]} chats */
async function browserSettings(chats) {
    const [language, shows] = [await savedChoice(), await preferences.get("notification shows")];
    return toBase64(utf8(JSON.stringify({ chats: savedChats(chats), language, shows, omits: await omissions() })));
}
