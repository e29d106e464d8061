import { Refusal } from "../api/api.js";
import { fromBase64, toBase64, utf8 } from "../encryption/bytes.js";
import { isRecoveryCode, isSameDevice } from "../encryption/chain.js";
import { readContent } from "../encryption/content.js";
import { sha256, sign } from "../encryption/primitives.js";
import { setLifetime } from "../history/lifetimes.js";
import { preferences } from "../history/local-store.js";
import { takeChoices } from "../history/transfer.js";
import { witnessKey } from "../history/witness.js";
import { saveChoice, savedChoice } from "../languages/choice.js";
import { t } from "../languages/text.js";
import { keysOf, readCode, wrongCode } from "./code.js";
import { followContacts, frozen } from "./contacts.js";
import { changeChain, publishPrekey } from "./entries.js";
import { deviceOf, merge, mergeOldest, openHead, openHeadBy, parse } from "./format.js";
import { BackupReading } from "./reading.js";
import { afterDeletions } from "./unmet.js";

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
 * @property {import("./reading.js").Progress} [progress]
 */
/** @typedef {import("./reading.js").Source} Source */

const witnessesMax = 20;

/** @param {Record<string, string>} apps @returns {any} */
const settingsIn = ({ browser }) => (browser ? parse(fromBase64(browser)) : {});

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
    const reading = await loadBackups(home, chain, [keys], selection);
    const { backups, isDamaged } = reading;

    const { records, ...people } = await followContacts(home.api, backups, merge(afterDeletions(backups)));
    const contents = backups.flatMap((backup) => backup.contents).reverse().map((one) => readContent(fromBase64(one)));
    const apps = Object.assign({}, ...backups.map((backup) => backup.apps).reverse());
    const { chats = [], language, shows, omits } = settingsIn(apps);
    // Only choices with a time can be joined.
    const timed = backups.flatMap((backup) => settingsIn(backup.apps).chats ?? []).filter(({ choices }) => choices);
    const written = records.flatMap(({ chat = "~", author }) => (author === own.user && chat !== author ? chat : []));
    const witnesses = [...new Set(written.reverse())].filter((chat) => !chat.startsWith("~")).slice(0, witnessesMax);
    const { present, missing } = await reading.store(records, { async last(changes, transaction) {
        await takeChoices(changes, transaction, { chats: [...chats, ...timed] });
        for (const { chat, lifetimeS, changedAtMs } of contents.flatMap((content) => content.chats ?? [])) {
            setLifetime(await changes.store.chat(chat), lifetimeS, Number(changedAtMs));
        }
        for (const name of witnesses) transaction.objectStore("payloads").put(true, witnessKey(name));
    } });
    if (omits) await preferences.put("backup omits", omits);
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
    const unsavedFiles = Math.max(0, ...backups.map((backup) => backup.unsavedFiles ?? 0));
    return { savedAtMs, count: present, missing, unsavedFiles };
}

/**
 * On a linked device: adds the messages of the backups that the old code opens. It changes no message that is here, and
 * no mark of trust.
 *
 * @param {Home} home
 * @param {Selection} selection
 */
export async function takeOver(home, selection) {
    const reading = await loadBackups(home, await home.client.ownChain(), [], selection);
    await addMissing(reading, merge(afterDeletions(reading.backups)));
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
export async function takeOverVersions(home, versions, { devices, skipsDamage, readsAll, progress }) {
    const latest = new Map(versions.map((one) => [one.device, one]));
    const chosen = (readsAll ? versions : [...latest.values()]).filter(({ device }) => devices.includes(device));
    const reading = await new BackupReading(home, progress).load(chosen, skipsDamage, readsAll);
    const { backups } = reading;
    const records = readsAll ? mergeOldest(backups.map((one) => one.records)) : merge(afterDeletions(backups));
    return (await addMissing(reading, records, readsAll)).added;
}

/** @param {BackupReading} reading @param {Saved[]} records */
const addMissing = (reading, records, undeletes = false) =>
    reading.store(records.filter(({ chat }) => chat).map(frozen), { undeletes });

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
 * The latest first.
 *
 * @param {Home} home
 * @param {import("../encryption/chain.js").Chain} chain
 * @param {import("./code.js").RecoveryKeys[]} codes
 * @param {Selection} selection
 */
async function loadBackups(home, chain, codes, { devices, oldCode, skipsDamage, progress }) {
    /** @type {{ device: string, code: string, head: string }[]} */
    const listed = (await home.api.get("me/backup")).backups.slice(-8)
        .filter((/** @type {any} */ { device }) => devices.includes(device));
    const old = oldCode ? [await keysOf(await readCode(oldCode), chain.user, chain.heads[1])] : [];
    const sources = sourcesOf(listed, chain, [...codes, ...old]);
    if (oldCode && sources.length < listed.length) {
        throw new Refusal("", t("the old code does not open all chosen backups"));
    }
    return new BackupReading(home, progress).load(sources, skipsDamage);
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
