// What a device tells of messages that it cannot send again after a restore. These tests need no node.

import { keepCopy } from "../../../Sources/Web/device/copies.js";
import { State } from "../../../Sources/Web/device/state.js";
import { toBase64 } from "../../../Sources/Web/encryption/bytes.js";
import { readContent } from "../../../Sources/Web/encryption/content.js";
import { createDevice } from "../../../Sources/Web/encryption/device.js";
import { systemRandomness } from "../../../Sources/Web/encryption/randomness.js";
import { ticks } from "../../../Sources/Web/history/ticks.js";
import { goneKey } from "../../../Sources/Web/history/witness.js";
import { tellReceived } from "../../../Sources/Web/session/received-elsewhere.js";
import { followRestore, markOrphans } from "../../../Sources/Web/session/restores.js";
import { same, test } from "../suite.js";
import { load } from "../vectors.js";

const lostTime = { backupAtMs: 1000, restoredAtMs: 2000 };

async function newState() {
    const own = await createDevice("alice", 1n, systemRandomness);
    const state = new State(own, new Map(), systemRandomness, /** @type {any} */ ({}));
    state.changeSelf({ standing: "listed" });
    state.link.drainedAtMs = 0;
    return state;
}

/** @param {State} state @param {string} user @param {bigint[]} devices */
const list = (state, user, ...devices) => state.contacts.set(
    user, /** @type {any} */ ({
        user, sessions: new Map(), chain: { devices: new Map(devices.map((id) => [id, {}])) },
    }));

/** @param {object[]} entries @returns {any} */
const history = (entries = []) => ({ async *everyEntry() { yield* entries; }, chats: async () => [] });

/** @param {State} state */
const takeLines = ({ updates }) =>
    updates.splice(0).flatMap((update) => (update.type === "notSentAgain" ? update.chat : []));

/** @param {State} state @param {number} id @param {number} atMs @param {object} content */
function keep(state, id, atMs, content) {
    state.nowMs = atMs;
    const json = new TextEncoder().encode(JSON.stringify(content));
    keepCopy(state, /** @type {any} */ ({ id, message: `${id}`, to: `reader${id}`, readers: [], json }));
}

/** @param {State} state */
const restore = (state) => followRestore(/** @type {any} */ ({ state }), history(), lostTime, false);

test("restores: two ticks of a removed device cause one line if there is a further device", async () => {
    const state = await newState();
    state.changeSelf({ doubtedMs: [[500, 700], [1000, 2000]], unlistedAtMs: 1800 });
    list(state, "alice", 1n);
    list(state, "bob", 2n, 3n);
    list(state, "carol", 4n);
    const logins = [{ device: "1" }, { device: "5" }];
    const own = { author: "alice", tick: ticks.delivered, type: "text", atMs: 1500, origin: ["7", "1", 1] };
    const entries = [
        { chat: "bob" }, { chat: "bob" }, { chat: "carol" }, { chat: "unknown" }, { chat: "~hens" },
        { chat: "~early", atMs: 1 }, { chat: "~listed", origin: ["1", "1", 1] }, { chat: "~again", wasDelivered: true },
        { chat: "~imported", atMs: 600 },
    ].map((fields, key) => ({ ...own, key, message: `${key}`, ...fields }));
    await markOrphans(state, history(entries), logins);
    same(takeLines(state), ["bob", "unknown", "~hens"]);
    const sample = await load("../released/records/browser-judged-orphans");
    same(state.self.judgedOrphans, sample.judgedOrphans);
    list(state, "alice", 1n, 5n);
    await markOrphans(state, history(entries), logins);
    same(takeLines(state), []);
    list(state, "alice", 5n);
    await markOrphans(state, history(entries), logins);
    same(takeLines(state), ["~listed"]);
    list(state, "alice", 5n, 6n);
    entries.push({ ...own, key: 9, message: "9", chat: "~loggedOut", origin: ["6", "1", 1] });
    await markOrphans(state, history(entries), [{ device: "6" }]);
    same(takeLines(state), []);
    await markOrphans(state, history(entries), logins);
    same(takeLines(state), ["~loggedOut"]);
});

test("restores: the notice appears when a device is gone that has not connected since", async () => {
    const state = await newState();
    list(state, "alice", 1n, 7n);
    state.changeSelf({ changedAtMs: 1 });
    await followRestore(/** @type {any} */ ({ state }), history([]), lostTime, true);
    same(state.self.awaitedDevices, await load("../released/records/awaited-devices"));
    same(state.self.owesReturn, (await load("../released/records/missed-files")).browser.self.owesReturn);
    await markOrphans(state, history([]), [{ device: "1" }, { device: "7" }]);
    same(state.self.isRestoreNew, undefined);
    await markOrphans(state, history([]), [{ device: "1" }]);
    same([state.self.isRestoreNew, state.self.lostSinceMs, state.self.awaitedDevices], [true, 1000, []]);
});

test("restores: the notice appears when only another own device has got a message", async () => {
    const [id] = await load("../released/records/received-elsewhere");
    const notices = [];
    for (const place of ["entry", "gone", "change", "none"]) {
        const state = await newState();
        state.changeSelf({ lostMs: [1000, 2000], receivedElsewhere: [id] });
        if (place === "change") state.changeSelf({ receivedChanges: [{ id, atMs: 3000 }] });
        const read = async () => /** @type {any} */ (place === "gone" ? [[goneKey(id)], [true]] : [[], []]);
        await markOrphans(state, { ...history([]), entry: async () => place === "entry", read }, []);
        notices.push([!!state.self.isRestoreNew, !!state.self.receivedElsewhere]);
    }
    same(notices, [[false, false], [false, false], [false, false], [true, false]]);
});

test("restores: a device names the changes of the lost time to the others", async () => {
    const state = await newState();
    list(state, "alice", 1n, 7n);
    const receivedChanges = await load("../released/records/received-changes");
    state.changeSelf({ receivedChanges });
    await tellReceived(state, history([]), 1000, 2000);
    same(state.drafts.all.map(({ json }) => readContent(json).ids.map(toBase64)), [[receivedChanges[1].id]]);
});

test("restores: a change of the lost time without a seed causes a line", async () => {
    const state = await newState();
    const deletion = { type: "deletion", about: toBase64(new Uint8Array(16)) };
    state.changeSelf({ clockMs: 600 });
    keep(state, 1, 300, deletion);
    keep(state, 2, 500, deletion);
    keep(state, 3, 500, { type: "text", text: "egg" });
    await restore(state);
    same(takeLines(state), ["reader2"]);
});

test("restores: the notice appears if an admin's deletion goes again too late", async () => {
    const about = toBase64(new Uint8Array(16));
    const isTold = async (/** @type {number} */ hours) => {
        const state = await newState();
        keep(state, 1, 1500, { type: "deletion", about, author: "bob" });
        const [message, seed] = [toBase64(new Uint8Array(16).fill(1)), { key: new Uint8Array(32) }];
        state.copies.change(1, { to: "~coop", storedAtMs: 1500, message, seed });
        state.nowMs = hours * 3600_000;
        const line = { chat: "~coop", author: "bob", message: about, type: "gone", atMs: 500 };
        const device = /** @type {any} */ ({ state, session: { dropStreams() {} } });
        await followRestore(device, history([line]), lostTime, false);
        return !!state.self.isRestoreNew;
    };
    same([await isTold(47), await isTold(49)], [false, true]);
});

test("restores: the notice appears if later copies may have pushed out those of the lost time", async () => {
    /** @param {number} count @param {number} atMs */
    const isTold = async (count, atMs) => {
        const state = await newState();
        for (let id = 1; id <= count; id++) keep(state, id, atMs, { type: "text", text: "egg" });
        await restore(state);
        return !!state.self.isRestoreNew;
    };
    same([await isTold(2001, 1500), await isTold(2001, 500), await isTold(3, 1500)], [true, false, false]);
});
