// Opens the sample of all that a browser stores while files, a backup and a transfer are under way. Node has no
// database, so this runs only in browsers.
//
// Each file is named after its role. From Jonas: `expired`, `given` (uploaded again for him), `due` (he has asked for
// it) and `film`. To him: `sent`, for which the backup has no room. From Ada: `freed` (its copy was deleted) and
// `later`. The last attempt at a backup has failed after it uploaded the part with `later`.

import { loadAccount } from "../../../Sources/Web/account/account.js";
import { renewWith } from "../../../Sources/Web/account/renewal.js";
import { forBackup } from "../../../Sources/Web/device/recovery.js";
import { day, hour, State } from "../../../Sources/Web/device/state.js";
import { toBase64Url } from "../../../Sources/Web/encryption/bytes.js";
import { systemRandomness } from "../../../Sources/Web/encryption/randomness.js";
import { room } from "../../../Sources/Web/files/file-cache.js";
import { findFiles, Keeper } from "../../../Sources/Web/files/keeper.js";
import { loadFile } from "../../../Sources/Web/files/requests.js";
import { Supplier } from "../../../Sources/Web/files/supplier.js";
import { Chores } from "../../../Sources/Web/history/chores.js";
import { Database } from "../../../Sources/Web/history/database.js";
import { Intake } from "../../../Sources/Web/history/intake.js";
import { deleteLocalStores, preferences } from "../../../Sources/Web/history/local-store.js";
import { ticks } from "../../../Sources/Web/history/ticks.js";
import { result } from "../../../Sources/Web/history/transaction.js";
import { backUp, backupState, unsavedCount } from "../../../Sources/Web/recovery/saving.js";
import { short } from "../../../Sources/Web/recovery/writer.js";
import { runFileTask } from "../../../Sources/Web/session/file-tasks.js";
import { restoreSample } from "../samples.js";
import { holds, same, test } from "../suite.js";

const account = { user: "alice", device: "9", token: "" };
const writtenAtMs = 1_600_000_000_000;
const hens = "~5f0c2a91d3e4b687";

async function clear() {
    localStorage.removeItem("roost backup room");
    await Promise.all([
        Database.delete(account.user), deleteLocalStores(), result(indexedDB.deleteDatabase("roost")),
        caches.delete("files"),
    ]);
}

/** @param {number} ms Stops the clock this long after the sample was written. */
function setClock(ms) {
    Date.now = () => writtenAtMs + ms;
}

/** Nodes that have no file, and take each upload. It notes the files by their names. */
class Nodes {
    downloads = /** @type {string[]} */ ([]);
    uploads = /** @type {string[]} */ ([]);
    names = /** @type {Map<string, string>} */ (new Map());

    /** @param {string} id */
    nameOf(id) {
        return this.names.get(id) ?? "other";
    }

    /** @param {string} method @param {string} path @param {any} options */
    async send(method, path, options) {
        if (method === "GET") {
            this.downloads.push(this.nameOf(path.slice("media/".length)));
            return new Response('{"error":{"code":"MEDIA_GONE"}}', { status: 410 });
        }
        this.uploads.push(this.nameOf(atob(options.headers["Upload-Metadata"].split(/[ ,]/)[1])));
        return new Response(null, { status: 201, headers: { Location: "/v1/media/1" } });
    }
}

/** @param {string} name @param {(database: Database, api: any) => Promise<void>} act */
function withSample(name, act) {
    if (!globalThis.indexedDB) return;
    test(`kept files: ${name}`, async () => {
        await clear();
        await restoreSample("browser-kept-files");
        const [database, api, { now }] = [await Database.open(account), new Nodes(), Date];
        try {
            setClock(0);
            for await (const { file } of database.everyEntry()) {
                if (file?.name) api.names.set(toBase64Url(file.id), file.name);
            }
            await act(database, api);
        } finally {
            Date.now = now;
            database.close();
            await clear();
        }
    });
}

withSample("a chat is asked for an expired file once a week", async (database, api) => {
    const [{ file }] = /** @type {any[]} */ (await database.entries("jonas"));
    const known = Math.max(...(await database.tasks(0)).keys());
    const requests = [];
    for (const ms of [6 * day, 8 * day]) {
        setClock(ms);
        const share = async (/** @type {Promise<unknown>} */ change) => void await change;
        same(await loadFile(api, database, file, share).catch(({ code }) => code), "FILE_WANTED");
        requests.push((await database.tasks(known)).size);
    }
    same(requests, [0, 1]);
});

withSample("the keeper follows the settings, and loads no file whose copy was deleted", async (database, api) => {
    holds((await room()).budget <= 2e8, "the chosen budget counts");
    const pass = () => new Keeper(api, database).pass(async () => {}, () => {});
    await pass();
    same(api.downloads, []);
    await preferences.delete("loads on demand");
    await findFiles(database);
    await pass();
    same(api.downloads.sort(), ["expired", "film", "later"]);
});

withSample("requests for copies are answered when due, and count towards the day's limit", async (database, api) => {
    const supplier = new Supplier(api, database);
    same([await supplier.pass(async () => {}), api.uploads], [5000, []]);
    const [note] = await new Chores(database, "note").all();
    await supplier.take(/** @type {any} */ (note), 0);
    setClock(5000);
    await supplier.pass(async () => {});
    same(api.uploads.sort(), ["due", "given"]);
    same((await preferences.get("given")).bytes, "given".length + "given".length + "due".length);
});

withSample("tasks upload a file without an answer, and tell of a reader who has missed it", async (database, api) => {
    const state = new State((await database.load()).get("own"), new Map(), systemRandomness, /** @type {any} */ ({}));
    const connection = { do: (/** @type {any} */ step) => step({ state }) };
    const means = /** @type {any} */ ({ api, database, account, connection, report() {} });
    for (const [key, task] of await database.tasks(0)) await runFileTask(means, key, task);
    same([api.uploads, state.drafts.size], [["sent"], 0]);
    same((await database.chat("jonas"))?.last?.event?.event, "fileLost");
});

/**
 * Saves at nodes that have the sample's backup.
 *
 * @param {Database} database
 * @param {any} api
 * @param {object} [news] What their listing says besides.
 * @returns {Promise<{ offered: string[], lacking: number[] }>} The files that were offered to the backup, and how many
 *     it lacked before and after.
 */
async function save(database, api, news) {
    const records = await database.load();
    const state = new State(records.get("own"), records, systemRandomness, /** @type {any} */ ({}));
    const client = /** @type {any} */ ({
        database, trust: { standing: "listed" }, now: Date.now, chats: () => database.chats(),
        forBackup: () => forBackup(state),
    });
    const before = await backupState(client);
    const { parts, attachments, leftOut, head = "", code, prekey } = before;
    const saved = [...attachments].filter((id) => !leftOut.includes(id));
    const files = [head, ...[...parts.values()].map(({ id }) => id), ...saved];
    /** @type {string[]} */
    const offered = [];
    Object.assign(api, {
        get: async () => ({
            prekey, regions: ["eu", "us"], bytes: 1000, bytesMax: 1e6, files: files.map(short),
            backups: [{ device: account.device, head, code }], ...news,
        }),
        patch: async (/** @type {string} */ _, /** @type {{ attachments?: string[] }} */ change) => {
            for (const id of change.attachments ?? []) offered.push(api.nameOf(id));
            return { missing: [], full: [] };
        },
        delete: async () => {},
    });
    await backUp({ api, client });
    return { offered: offered.sort(), lacking: [before, await backupState(client)].map(unsavedCount) };
}

withSample("a backup goes on behind its uploaded part, without the omitted files", async (database, api) => {
    same(await save(database, api), { offered: [], lacking: [2, 3] });
    same(api.uploads.length, 1, "only the head is uploaded");
});

for (const [what, news] of Object.entries({ "more room": { bytesMax: 2e6 }, "other regions": { regions: ["eu"] } })) {
    withSample(`a backup offers its files again after ${what}`, async (database, api) => {
        const offered = ["due", "expired", "freed", "given", "sent"];
        same(await save(database, api, news), { offered, lacking: [2, 2] });
    });
}

withSample("the warning of a full backup stays away for a week", async () => {
    // Node cannot load the screens.
    const { warningsOf } = await import("../../../Sources/Web/screens/list/warnings.js");
    const home = /** @type {any} */ ({
        client: { trust: { newDevices: [] } }, watch: { known: {} }, endingDevices: [],
        backups: { room: { unsaved: 1 } },
    });
    setClock(7 * day - hour);
    same([...warningsOf(home)], []);
    setClock(7 * day);
    same([...warningsOf(home)].map(({ key }) => key), ["Your backup lacks files"]);
});

withSample("a transfer goes on behind its last batch", async (database) => {
    const intake = await Intake.open(database, { name: "transfer 7", source: "transfer" });
    await intake.add([{ chat: "ada", author: "ada", atMs: 1, content: btoa('{"type":"text","text":"Egg 16"}') }]);
    const { batches, present, added, deleted } = intake.progress;
    same({ batches, present, added, deleted }, { batches: 2, present: 3, added: 2, deleted: 1 });
    // The record is older than all others, so only the stored place puts it behind the first batch.
    same((await database.entries("ada")).slice(0, 2).map(({ text }) => text), ["Egg 14", "Egg 16"]);
});

withSample("the next leader does not search the history for files again", async (database) => {
    await database.claim("next");
    same(await new Chores(database, "index").get("files"), undefined);
});

withSample("a message that went again after a lost time gets its second tick", async (database) => {
    const receipt = { group: hens, members: 2, delivered: [{ members: 2, upTo: 1 }] };
    await database.save(new Map(), [{ type: "groupReceipt", receipt }]);
    same((await database.entries(hens)).map(({ tick }) => tick), [ticks.delivered]);
});

withSample("a refused deletion brings back the star of its message", async (database) => {
    await database.save(new Map(), [{ type: "refused", id: 13, code: "TOO_LATE" }]);
    const { message } = (await database.entries("ada")).find(({ text }) => text === "Egg 12") ?? {};
    same((await database.chat("ada"))?.choices?.[`star ${message}`]?.isOn, true);
});

withSample("what another app has shared still waits", async () => {
    const { forgetShared, readShared } = await import("../../../Sources/Web/worker/shared.js");
    const shared = await readShared();
    same([shared?.text, shared?.files[0].name, await shared?.files[0].text()], ["Eggs for sale", "eggs.txt", "twelve"]);
    await forgetShared("e95bc8a8-74c6-49a3-a5b6-25e51084617e");
    same(await readShared(), undefined);
});

withSample("the next login shows the device's pass", async (database, api) => {
    const stored = /** @type {any} */ (await loadAccount());
    api.post = async (/** @type {string} */ _, /** @type {any} */ { devicePass }) => ({ token: "new", devicePass });
    const renewed = await renewWith((await database.load()).get("own"), api, stored, "sessions", {});
    same(renewed?.devicePass, "7.8DTP4GbcSeqhhRfYtHmrtpLyw10D4KcZS_vdzSOM8bc");
});
