// How a device takes identities from backups and from answers. These tests need no node.

import { askAuthors } from "../../../Sources/Web/device/asking.js";
import { followBlocks, learnBlocks, noteBlock } from "../../../Sources/Web/device/blocks.js";
import { beginChecks, lossMark, takeLostIdentities } from "../../../Sources/Web/device/going-back.js";
import { agreeToPerson, takeFetchedKeys } from "../../../Sources/Web/device/keys.js";
import { apply } from "../../../Sources/Web/device/receiving.js";
import { forBackup, takeRecovery } from "../../../Sources/Web/device/recovery.js";
import { keepUnread, takeResent } from "../../../Sources/Web/device/repair.js";
import { compose, sealDrafts } from "../../../Sources/Web/device/sending.js";
import { State } from "../../../Sources/Web/device/state.js";
import { trustOf } from "../../../Sources/Web/device/trust.js";
import { toBase64 } from "../../../Sources/Web/encryption/bytes.js";
import { append, emptyChain, makeEntry } from "../../../Sources/Web/encryption/chain.js";
import { readContent, writeContent } from "../../../Sources/Web/encryption/content.js";
import { createDevice } from "../../../Sources/Web/encryption/device.js";
import { systemRandomness } from "../../../Sources/Web/encryption/randomness.js";
import { followContacts } from "../../../Sources/Web/recovery/contacts.js";
import { checkHead } from "../../../Sources/Web/recovery/shapes.js";
import { decodeSample } from "../samples.js";
import { same, test } from "../suite.js";
import { load } from "../vectors.js";

const newState = async () =>
    new State(await createDevice("alice", 1n, systemRandomness), new Map(), systemRandomness, /** @type {any} */ ({}));

async function newIdentity() {
    const [own, empty] = [await createDevice("erin", 2n, systemRandomness), await emptyChain("erin")];
    const entry = await makeEntry(empty, own, own.device, own.keys);
    return { user: "erin", identity: (await append(empty, entry)).heads[1], entry };
}

/** @param {State} state @param {{ identity: Uint8Array, entry: Uint8Array }} shown */
const answer = (state, { identity, entry }, releasedAtMs = 0) => takeFetchedKeys(state, "erin",
    { answer: { identity: toBase64(identity), length: 1, entries: [toBase64(entry)], releasedAtMs } });

test("identities: a recovery warns of a new one, and believes only the receipts of a steady reader", async () => {
    const [lost, state, first] = [await newState(), await newState(), await newIdentity()];
    compose(lost, "erin", { type: "text", text: "Hello" });
    await answer(lost, first);
    /** @param {any} head */
    const follow = (head, blocked = "", entry = first.entry) => followContacts(/** @type {any} */ ({
        get: async () => ({ blocked: [blocked] }),
        post: async () =>
            ({ keys: [{ user: "erin", identity: toBase64(first.identity), length: 1, entries: [toBase64(entry)] }] }),
    }), [head], ["erin", "~hens", "finn"].map((chat) => ({ chat, origin: ["1", "1", 1] })));
    const head = await forBackup(lost);
    same(head.identities, { erin: toBase64(first.identity) });
    const frozen = async (blocked = "", entry = first.entry) =>
        (await follow(head, blocked, entry)).records.map((record) => !!record.frozen);
    same([(await follow(head)).renewed, await frozen()], [[], [false, true, true]]);
    same(await frozen("erin"), [true, true, true]);
    same(await frozen("", first.entry.map((byte, index) => (index === 32 ? 2 : byte))), [true, true, true]);
    const { renewed, records } = await follow(checkHead(await load("../released/records/backup-head")));
    same(records[0].loss, { reason: "newIdentity", readers: ["erin"] });
    await takeRecovery(state, { identity: new Uint8Array(32), contents: [], accepted: [], witnesses: [], renewed });
    same(state.updates.flatMap((/** @type {any} */ { message }) => message?.content.event.event ?? []), ["newIdentity"]);
});

test("identities: the next holder of a name that a loss has freed waits", async () => {
    for (const [releasedAtMs, reason] of [[0, "goneBack"], [5, "newHolder"]]) {
        const state = await newState();
        await answer(state, await newIdentity());
        state.link.lossMark = lossMark({ lostTimes: [{ restoredAtMs: 7 }] });
        await takeFetchedKeys(state, "erin", { code: "UNKNOWN_USER" });
        beginChecks(state);
        same([...state.link.fetching.keys()], []);
        await answer(state, await newIdentity(), Number(releasedAtMs));
        compose(state, "erin", { type: "text", text: "Secret" });
        same(trustOf(state).held.get("erin"), reason);
    }
});

test("identities: a group's message from before the linking is passed if a later one was seen elsewhere", async () => {
    const state = await newState();
    state.changeSelf({ unlistedAtMs: 5, restores: [{ restoredAtMs: 9 }] });
    state.isSeen = ({ atMs }) => atMs === 2 || atMs === 3;
    for (const atMs of [2, 3, 1, 2, 4]) {
        const isEarly = state.unread.size < 2;
        const incoming = { place: { chat: "~hens", author: "erin", atMs }, to: "~hens", kind: "", isEarly };
        keepUnread(state, /** @type {any} */ (incoming), `${atMs}`);
    }
    same(state.updates.map((/** @type {any} */ { type, message }) => message?.content.isPassed ?? type),
        ["keepPlace", "keepPlace", true, false, false]);
});

test("identities: a recovery keeps the times of blocks, and dates a later one to the backup", async () => {
    const [lost, state] = [await newState(), await newState()];
    noteBlock(lost, "erin", true, 10);
    noteBlock(lost, "erin", false, 20);
    noteBlock(lost, "finn", true, 30);
    const contents = (await forBackup(lost)).contents.map((content) => readContent(writeContent(content)));
    const sample = await load("../released/records/backup-blocks");
    same(contents, [readContent(new TextEncoder().encode(JSON.stringify(sample)))]);
    const identity = new Uint8Array(32);
    state.nowMs = 50;
    await takeRecovery(state, { identity, contents, accepted: [], witnesses: [], blocked: ["erin"], savedAtMs: 40 });
    const blocks = state.self.blocks?.map(({ user, startMs, endMs }) => `${user} ${endMs ? "ends" : startMs}`);
    same(blocks, ["erin 10", "erin ends", "finn 30", "erin 40", "finn ends"]);
});

test("identities: a block from elsewhere causes one line, unless the first list or the linking is later", async () => {
    const state = await newState();
    state.changeSelf({ unlistedAtMs: 10 });
    followBlocks(state, ["erin"], 20);
    followBlocks(state, ["erin", "finn"], 40);
    const told = { erin: 15, finn: 30, gus: 5, hal: 50 };
    learnBlocks(state, Object.entries(told).map(([user, startMs]) => ({ user, startMs })));
    learnBlocks(state, [{ user: "hal", startMs: 55 }, { user: "ida", startMs: 60, endMs: 60 }]);
    same(state.updates, [{ type: "blocked", chat: "finn" }, { type: "blocked", chat: "hal" }]);
});

/** @type {Record<string, (state: State) => unknown>} */
const meetings = {
    "keys": async (state) => answer(state, await newIdentity()),
    "a waiting message": (state) => compose(state, "erin", { type: "text", text: "payslip" }),
    "a backup": (state) =>
        takeRecovery(state, { identity: new Uint8Array(32), contents: [], accepted: ["erin"], witnesses: [] }),
    "the first stored format": async (state) =>
        state.people.set("erin", await load("../released/records/browser-holder")),
};
for (const [name, meet] of Object.entries(meetings)) {
    test(`identities: a new holder waits once, if the former one is known from ${name}`, async () => {
        const [state, next, releasedAtMs] = [await newState(), await newIdentity(), 1_700_000_060_000];
        state.nowMs = releasedAtMs - 1;
        await meet(state);
        // An older node does not tell of the release.
        for (const time of [releasedAtMs, 0, releasedAtMs]) {
            await answer(state, next, time);
            same(trustOf(state).held.get("erin"), "newHolder");
        }
        same([state.isBlocked("erin"), state.readers("erin").length], [false, 1]);
        agreeToPerson(state, "erin");
        for (const shown of [next, await newIdentity()]) {
            await answer(state, shown, releasedAtMs);
            same(trustOf(state).held.has("erin"), false);
        }
    });
}

test("identities: an edit for the former holder is refused, also behind a message that waits", async () => {
    const state = await newState();
    state.nowMs = 1;
    compose(state, "erin", { type: "text", text: "payslip" });
    compose(state, "erin", { type: "edit", about: new Uint8Array(16), text: "payslip" });
    await answer(state, await newIdentity(), 2);
    state.link.isOnline = true;
    Object.defineProperty(state, "isListed", { value: true });
    await sealDrafts(state, () => false, () => {});
    same(state.updates.filter(({ type }) => type === "refused").length, 1);
});

test("identities: after the agreement, only a deletion may continue a message of the former holder", async () => {
    const [state, stored] = [await newState(), await load("../released/records/browser-assumed-holder")];
    const [before, after] = [stored.releasedAtMs - 1, stored.releasedAtMs];
    state.people.set("erin", stored);
    compose(state, "erin", { type: "text", text: "payslip" }, [before]);
    same(trustOf(state).held.get("erin"), "newHolder");
    agreeToPerson(state, "erin");
    const codes = (/** @type {number} */ aboutMs) => ["edit", "reaction", "text", "deletion"].map((type) => {
        compose(state, "erin", { type, about: new Uint8Array(16), text: "x" }, [before, after, aboutMs]);
        return /** @type {any} */ (state.updates.at(-1)).code ?? "";
    });
    same([codes(before), codes(after)], [["NEW_HOLDER", "NEW_HOLDER", "NEW_HOLDER", ""], ["", "", "", ""]]);
    same(trustOf(state).held.has("erin"), false);
});

test("identities: a new holder cannot fill the place of the former holder's message", async () => {
    const state = await newState();
    await answer(state, await newIdentity(), 1000);
    const shown = [999, 1000].map((atMs) => {
        const id = new Uint8Array(16).fill(atMs % 256);
        const incoming = { place: { chat: "erin", author: "erin", atMs }, to: "alice", kind: "", lifetimeS: 0 };
        keepUnread(state, /** @type {any} */ (incoming), toBase64(id));
        const content = writeContent({ type: "text", text: "pay me" });
        return takeResent(state, "erin", { type: "resent", id, content })?.content.text;
    });
    same([shown, state.unread.size], [[undefined, "pay me"], 0]);
});

test("identities: an erasure covers the latest entry, also if the clock is slow", async () => {
    const state = await newState();
    state.nowMs = 1;
    compose(state, "erin", { type: "erasure" }, [1, 1_700_000_000_000]);
    same(new TextDecoder().decode(state.drafts.all[0].json), '{"type":"erasure","upToMs":"1700000060000"}');
});

test("identities: nothing waits for who has met only the present holder", async () => {
    const state = await newState();
    state.nowMs = 2000;
    compose(state, "erin", { type: "text", text: "welcome" });
    await answer(state, await newIdentity(), 1000);
    same([trustOf(state).held.has("erin"), state.readers("erin").length], [false, 1]);
});

test("identities: a forged field does not hold up the keys of a contact", async () => {
    const [state, real, other] = [await newState(), await newIdentity(), await newIdentity()];
    same(await answer(state, { ...real, identity: other.identity }), true);
    same((await state.chain("erin")).heads[1], real.identity);
});

test("identities: a forged field does not pass the former holder off as the lost identity", async () => {
    const [state, former, lost] = [await newState(), await newIdentity(), await newIdentity()];
    takeLostIdentities(state, [lost]);
    await answer(state, { ...former, identity: lost.identity });
    same([trustOf(state).held.get("erin"), state.readers("erin")], ["goneBack", []]);
    same(state.people.get("erin")?.newIdentity, toBase64(former.identity));
});

test("identities: the lost identity of the latest backup counts", async () => {
    const [former, lost] = [await newIdentity(), await newIdentity()];
    for (const oldestFirst of [[former, lost], [lost, former, lost]]) {
        const state = await newState();
        const contents = oldestFirst.map((person) => ({ type: "lost identities", people: [person] }));
        await takeRecovery(state, { identity: new Uint8Array(32), contents, accepted: [], witnesses: [] });
        await answer(state, former);
        same(trustOf(state).held.get("erin"), "goneBack", `with ${contents.length} backups`);
    }
});

for (const [isVerified, invented] of [[true, 0], [false, 0], [true, 16]]) {
    test(`identities: a glimpse of the lost one leaves the former known (${isVerified}, ${invented})`, async () => {
        const [state, former, lost] = [await newState(), await newIdentity(), await newIdentity()];
        if (isVerified) state.people.change("erin", { verified: toBase64(former.identity) });
        takeLostIdentities(state, [lost]);
        for (const shown of [former, lost]) await answer(state, shown);
        for (let i = 0; i < invented; i++) await answer(state, await newIdentity());
        await answer(state, former);
        same(trustOf(state).held.get("erin"), "goneBack");
    });
}

test("identities: an own message from before a lost time raises a doubt about its reader", async () => {
    const [state, { browser: restores }] = [await newState(), await load("../released/records/noted-loss")];
    state.changeSelf({ restores });
    for (const [to, atMs] of [["erin", restores[0].notedAtMs], ["finn", restores[0].notedAtMs + 120_000]]) {
        const incoming = { place: { chat: to, author: "alice", atMs }, device: 2n, to };
        await apply(state, /** @type {any} */ (incoming), { type: "text", text: "waited" }, to);
        await apply(state, /** @type {any} */ (incoming), { type: "deletion", about: new Uint8Array(16) }, to);
    }
    same(state.updates.flatMap((update) => (update.type === "doubt" ? update.chat : [])), ["erin"]);
});

test("identities: the first stored format of a message that is asked for directly", async () => {
    const [state, waiting] = [await newState(), await decodeSample("browser-asked-directly")];
    const { author } = waiting.incoming.place;
    state.unread.set(waiting.id, waiting);
    state.people.change(author, { isAccepted: true });
    [state.nowMs, state.link.drainedAtMs] = [waiting.nextTryMs, 0];
    askAuthors(state);
    same(state.drafts.all.map(({ to }) => to), [author]);
});
