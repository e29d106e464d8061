import { Refusal } from "../api/api.js";
import { fromBase64, isSame, toBase64, utf8 } from "../encryption/bytes.js";
import { isRecoveryCode, isSameDevice } from "../encryption/chain.js";
import { readContent } from "../encryption/content.js";
import { fileId } from "../encryption/file.js";
import { sha256, sign, unseal } from "../encryption/primitives.js";
import { fetchStored } from "../files/download.js";
import { setLifetime } from "../history/lifetimes.js";
import { preferences } from "../history/local-store.js";
import { result } from "../history/transaction.js";
import { addHistory, entriesOf, takeChats } from "../history/transfer.js";
import { goneKey, witnessKey } from "../history/witness.js";
import { saveChoice, savedChoice } from "../languages/choice.js";
import { t } from "../languages/text.js";
import { keysOf, readCode, wrongCode } from "./code.js";
import { followContacts, frozen } from "./contacts.js";
import { changeChain, publishPrekey } from "./entries.js";
import { deviceOf, merge, openHead, openHeadBy, parse } from "./format.js";
import { bytesOfId } from "./saving.js";
import { checkHead, checkPart } from "./shapes.js";

// A new device takes the place of the lost ones.

/** @typedef {import("./entries.js").Home} Home */
/** @typedef {import("../history/transfer.js").Saved} Saved */
/**
 * Which backups are read.
 *
 * @typedef {object} Selection
 * @property {string[]} devices The backup of a stolen one could delete or change the messages of the others.
 * @property {string} oldCode As typed, or empty.
 * @property {boolean} skipsDamage
 */
/**
 * One version of a device's backup.
 *
 * @typedef {object} Source
 * @property {string} device
 * @property {string} head
 * @property {(bytes: Uint8Array) => Promise<import("./format.js").Head>} open
 */

const fileBytesMax = 16 * 1024 * 1024;
const witnessesMax = 20;

/**
 * Brings back the history of all backups, then links this device. After an interruption it can be repeated.
 *
 * @param {Home} home
 * @param {string} typed
 * @param {Selection & { removesOthers: boolean }} choices
 */
export async function recover(home, typed, { removesOthers, ...selection }) {
    const { client } = home;
    const [code, chain, { own }] = [await readCode(typed), await client.ownChain(), await client.forBackup()];
    const keys = await keysOf(code, own.user, chain.heads[1]);
    // The server cannot derive these keys for another identity, so a chain that lists them is genuine.
    const listed = chain.devices.get(keys.own.device);
    if (!listed || !isSameDevice(listed, keys.own.keys)) throw wrongCode();
    const { backups, isDamaged } = await loadBackups(home, chain, [keys], selection);

    const { records, ...people } = await followContacts(home.api, backups, merge(backups.map((one) => one.records)));
    const contents = backups.flatMap((backup) => backup.contents).reverse().map((one) => readContent(fromBase64(one)));
    const apps = Object.assign({}, ...backups.map((backup) => backup.apps).reverse());
    const { chats = [], language, shows } = apps.browser ? parse(fromBase64(apps.browser)) : /** @type {any} */ ({});
    const written = records.flatMap(({ chat = "~", author }) => (author === own.user && chat !== author ? chat : []));
    const witnesses = [...new Set(written.reverse())].filter((chat) => !chat.startsWith("~")).slice(0, witnessesMax);
    await client.share(client.database.change(async (changes, transaction) => {
        // An earlier device or an earlier attempt may have left its history in this browser.
        const upTo = (await result(transaction.objectStore("records").get("kept")))?.upTo ?? 0;
        const since = await result(transaction.objectStore("entries").getAllKeys(IDBKeyRange.lowerBound(upTo, true)));
        await addRecords(changes, transaction, records, own.user, Number(since[0]) % 1 ? Number(since.at(-1)) : upTo);
        await takeChats(changes, chats);
        for (const { chat, lifetimeS, changedAtMs } of contents.flatMap((content) => content.chats ?? [])) {
            setLifetime(await changes.store.chat(chat), lifetimeS, Number(changedAtMs));
        }
        for (const name of witnesses) transaction.objectStore("payloads").put(true, witnessKey(name));
    }));
    if (shows) await preferences.put("notification shows", shows);
    if (language && !await savedChoice()) await saveChoice(language);
    // The operator may still repair a damaged backup, so it stays.
    await client.database.keepBackupState({ apps, absorbed: isDamaged ? [] : backups.map(({ device }) => device) });
    const accepted = backups.flatMap((backup) => backup.accepted);
    const savedAtMs = backups[0]?.savedAtMs;
    await client.takeRecovery({ identity: chain.heads[1], contents, accepted, witnesses, savedAtMs, ...people });
    await client.knowCode(`${keys.own.device}`);
    await publishPrekey(home, keys);
    await changeChain(home, { added: own, signer: keys.own, removes: () => removesOthers });
    if (removesOthers) await endOtherLogins(home, own.device);
    await client.ownChain();
    return { savedAtMs, count: records.filter(({ content }) => content).length };
}

/**
 * On a linked device: adds the messages of the backups that the old code opens. It changes no message that is here, and
 * no mark of trust.
 *
 * @param {Home} home
 * @param {Selection} selection
 */
export async function takeOver(home, selection) {
    const { backups } = await loadBackups(home, await home.client.ownChain(), [], selection);
    await addMissing(home, merge(backups.map((backup) => backup.records)));
}

/**
 * The retired versions that a code opens, by the linking of their devices and the oldest first. Then the present ones.
 *
 * @param {Home} home
 * @param {string} typed
 */
export async function versionsFor({ api, client }, typed) {
    const [code, chain, { own }] = [await readCode(typed), await client.ownChain(), await client.forBackup()];
    const keys = await keysOf(code, own.user, chain.heads[1]);
    const signature = toBase64(await sign(keys.own.signingKey, "Roost 1 retired", utf8(`${own.device}`)));
    /** @type {Source[]} */
    const sources = [];
    for (const backup of (await api.post("me/backup/retired", { code: `${keys.own.device}`, signature })).backups) {
        const entries = backup.entries.map((/** @type {string} */ entry) => fromBase64(entry, 177));
        // The keys depend on the first entry, so the server cannot begin with one of its own.
        const former = await keysOf(code, own.user, await sha256(entries[0]));
        const device = `${deviceOf(entries.at(-1))}`;
        for (const { head } of backup.versions) {
            sources.push({ device, head, open: (bytes) => openHeadBy(bytes, entries, former) });
        }
    }
    // An interrupted change of the identity leaves a list that the new chain cannot open.
    if (!chain.entries.map(deviceOf).includes(keys.own.device)) return sources;
    return [...sources, ...sourcesOf((await api.get("me/backup")).backups, chain, [keys])];
}

/**
 * Takes over the latest version of each device, and returns the number of new messages. With `readsAll`, no deletion in
 * a backup counts, nor one that a thief can have caused here, and the oldest text of a message does.
 *
 * @param {Home} home
 * @param {Source[]} versions In the order of `versionsFor`.
 * @param {Selection & { readsAll: boolean }} selection
 */
export async function takeOverVersions(home, versions, { devices, skipsDamage, readsAll }) {
    const latest = new Map(versions.map((one) => [one.device, one]));
    const chosen = (readsAll ? versions : [...latest.values()]).filter(({ device }) => devices.includes(device));
    const { backups } = await loadSources(home, chosen, skipsDamage, readsAll);
    const seen = new Set();
    const isFirst = (/** @type {Saved} */ { chat, id }) => chat && !(id && seen.has(id)) && seen.add(id);
    const records = merge(backups.map((backup) => (readsAll ? backup.records.filter(isFirst) : backup.records)));
    const count = async () => {
        let texts = 0;
        for await (const { type } of home.client.database.everyEntry()) if (type === "text") texts++;
        return texts;
    };
    const before = await count();
    await addMissing(home, records, readsAll);
    return Math.max(0, await count() - before);
}

/** @param {Home} home @param {Saved[]} records */
async function addMissing({ client }, records, undeletes = false) {
    const { user } = (await client.forBackup()).own;
    const missing = records.filter(({ chat }) => chat).map(frozen);
    await client.share(client.database.change(async (changes, transaction) => {
        const last = await result(transaction.objectStore("entries").openKeyCursor(null, "prev"));
        await addRecords(changes, transaction, missing, user, Number(last?.key ?? 0), undeletes);
    }));
}

/**
 * The code has removed the linked devices. Logins that were never linked end without the password.
 *
 * @param {Home} home
 * @param {bigint} own
 */
async function endOtherLogins({ api }, own) {
    for (const { device } of (await api.get("devices")).devices) {
        if (BigInt(device) === own || isRecoveryCode(device)) continue;
        await api.delete(`devices/${device}`).catch((error) => {
            if (error.code !== "UNKNOWN_DEVICE") throw error;
        });
    }
}

/**
 * @param {import("../history/changes.js").Changes} changes
 * @param {IDBTransaction} transaction
 * @param {Saved[]} records
 * @param {string} user
 * @param {number} upTo The key behind which later messages come.
 */
async function addRecords(changes, transaction, records, user, upTo, undeletes = false) {
    const [store, payloads] = [transaction.objectStore("entries"), transaction.objectStore("payloads")];
    const here = new Set((await result(store.getAll())).map(({ chat, atMs }) => `${chat} ${atMs}`));
    const [keys, values] = await Promise.all([result(payloads.getAllKeys()), result(payloads.getAll())]);
    const gone = new Set(keys.filter((_, i) => values[i] !== "here"));
    const isNew = (/** @type {Saved} */ { id, chat, atMs }) =>
        !(id ? !undeletes && gone.has(goneKey(id)) : here.has(`${chat} ${atMs}`));
    const entries = entriesOf(records.filter(isNew), user);
    await addHistory(changes, store, { entries, lifetimes: [] }, upTo, undeletes ? user : undefined);
    for (const { id, had, chat, author } of records) {
        if (had && !chat && !gone.has(goneKey(had))) payloads.put("here", goneKey(had));
        if (id) payloads.put("restored", chat ? `${chat} ${id} ${author}` : goneKey(id));
    }
    const withUnread = new Set(entries.flatMap(({ unread }) => unread ?? []));
    for (const name of withUnread) await changes.store.see(name, () => false);
}

/**
 * The latest first.
 *
 * @param {Home} home
 * @param {import("../encryption/chain.js").Chain} chain
 * @param {import("./code.js").RecoveryKeys[]} codes
 * @param {Selection} selection
 */
async function loadBackups(home, chain, codes, { devices, oldCode, skipsDamage }) {
    /** @type {{ device: string, code: string, head: string }[]} */
    const listed = (await home.api.get("me/backup")).backups.slice(-8)
        .filter((/** @type {any} */ { device }) => devices.includes(device));
    const old = oldCode ? [await keysOf(await readCode(oldCode), chain.user, chain.heads[1])] : [];
    const sources = sourcesOf(listed, chain, [...codes, ...old]);
    if (oldCode && sources.length < listed.length) {
        throw new Refusal("", t("the old code does not open all chosen backups"));
    }
    return loadSources(home, sources, skipsDamage);
}

/**
 * @param {{ device: string, code: string, head: string }[]} listed
 * @param {import("../encryption/chain.js").Chain} chain
 * @param {import("./code.js").RecoveryKeys[]} codes
 * @returns {Source[]}
 */
const sourcesOf = (listed, chain, codes) => listed.flatMap(({ device, code, head }) => {
    const keys = codes.find(({ own }) => code === `${own.device}`);
    return keys ? [{ device, head, open: (bytes) => openHead(bytes, BigInt(device), chain, keys) }] : [];
});

/**
 * @param {Home} home
 * @param {Source[]} sources
 * @param {boolean} skipsDamage
 * @param {boolean} [readsAll] Keeps the order, and reads a part of several versions once.
 */
async function loadSources({ api }, sources, skipsDamage, readsAll) {
    const read = new Set();
    let isDamaged = false;
    /** @template T @param {string} id @param {(bytes: Uint8Array) => Promise<T>} open */
    const load = async (id, open) => {
        try {
            const bytes = new Uint8Array(await (await fetchStored(api, bytesOfId(id), fileBytesMax)).arrayBuffer());
            if (isSame(await fileId([bytes]), bytesOfId(id))) return await open(bytes);
        } catch (error) {
            if (error instanceof Refusal && error.code !== "MEDIA_GONE") throw error;
        }
        isDamaged = true;
        return undefined;
    };
    const backups = [];
    for (const source of sources) {
        const head = await load(source.head, (bytes) => source.open(bytes).then(checkHead));
        if (!head) continue;
        /** @type {Saved[][]} */
        const parts = [];
        for (const part of head.parts.filter(({ id }) => !read.has(id))) {
            const open = (/** @type {Uint8Array} */ bytes) => unseal(fromBase64(part.key), bytes, new Uint8Array());
            parts.push(await load(part.id, (bytes) => open(bytes).then(parse).then(checkPart)) ?? []);
            if (readsAll && parts.at(-1)?.length) read.add(part.id);
        }
        backups.push({ ...head, device: source.device, records: parts.flat() });
    }
    if (isDamaged && !skipsDamage) throw new Refusal("BACKUP_DAMAGED", "the server has changed the backup");
    return { backups: readsAll ? backups : backups.sort((a, b) => b.savedAtMs - a.savedAtMs), isDamaged };
}
