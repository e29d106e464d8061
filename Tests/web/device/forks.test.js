// The server shows a chain that does not continue the stored one. These tests need no node.

import { knownEntries } from "../../../Sources/Web/device/fetching.js";
import { agreeToPerson, takeFetchedKeys } from "../../../Sources/Web/device/keys.js";
import { State } from "../../../Sources/Web/device/state.js";
import { trustOf } from "../../../Sources/Web/device/trust.js";
import { fromBase64, toBase64 } from "../../../Sources/Web/encryption/bytes.js";
import { append, appendAll, emptyChain, head, makeEntry } from "../../../Sources/Web/encryption/chain.js";
import { createDevice } from "../../../Sources/Web/encryption/device.js";
import { systemRandomness } from "../../../Sources/Web/encryption/randomness.js";
import { Commands } from "../../../Sources/Web/session/commands.js";
import { same, test } from "../suite.js";
import { load } from "../vectors.js";

const devices = new Map();

/** @param {string} id */
async function device(id) {
    if (!devices.has(id)) devices.set(id, await createDevice("bob", BigInt(id), systemRandomness));
    return devices.get(id);
}

const chains = new Map();

/** @param {string} steps Device 1 begins the chain. In "1+2 2-1", it adds device 2, which then removes it. */
async function chainOf(steps) {
    let [chain, path] = [await emptyChain("bob"), ""];
    for (const step of `1+1 ${steps}`.trim().split(" ")) {
        const [signer, other] = [await device(step[0]), await device(step[2])];
        const entry = await makeEntry(chain, signer, other.device, step[1] === "+" ? other.keys : undefined);
        path += step;
        // Some browsers sign differently each time.
        if (!chains.has(path)) chains.set(path, await append(chain, entry));
        chain = chains.get(path);
    }
    return chain;
}

/** @param {State} state @param {any} chain A restored node shows it, two entries at a time. */
async function show(state, chain) {
    for (let requests = 0; requests < 10; requests++) {
        const from = knownEntries(state, "bob");
        const answer = {
            identity: toBase64(chain.heads[1]),
            head: toBase64(head(chain)),
            length: Math.max(from, chain.entries.length),
            from,
            entries: chain.entries.slice(from, from + 2).map(toBase64),
        };
        if (await takeFetchedKeys(state, "bob", { answer })) return;
    }
    throw new Error("the device keeps asking");
}

/** @param {string} steps @param {any} [own] */
async function knowing(steps, own) {
    const self = own ?? (await createDevice("alice", 9n, systemRandomness));
    const state = new State(self, new Map(), systemRandomness, /** @type {any} */ ({}));
    await show(state, await chainOf(steps));
    return state;
}

/** @param {State} state */
const readers = (state) => state.readers("bob").reduce((all, { device }) => all + device, "");
/** @param {{ updates: any[] }} state */
const events = (state) => state.updates.flatMap(({ message }) => message?.content.event.event ?? []);
/** @param {State} state */
const standing = (state) => [readers(state), state.isBlocked("bob") && trustOf(state).held.get("bob")];

for (const [name, known, shown, after] of [
    ["the same length", "1+2", "1+3", "13"],
    ["a shorter one", "1+2 1+4", "1+3", "13"],
    ["a longer one", "1+2", "1+3 3+4 4+5", "1345"],
    ["one that repeats a removal", "1+2 2-1 2+3", "1+2 2+4 2-1", "24"],
]) {
    test(`forks: ${name} is taken, and the person is told`, async () => {
        const state = await knowing(known);
        await show(state, await chainOf(shown));
        same([standing(state), events(state)], [[after, false], ["devicesReplaced"]]);
        same([...(await state.chain("bob")).removed.values()].filter(Boolean), []);
    });
}

for (const [name, known, shown, after, hold = "removalUndone"] of [
    ["one that lists a removed device", "1+2 1-2", "1+2 1+3", "123"],
    ["one that a removed device has signed", "1+2 1-2", "1+2 2+3 3-2", "13"],
    ["a beginning with only removed devices", "1+2 2-1", "", "1"],
    ["one of a verified contact", "1+2", "1+3", "13", "forked"],
]) {
    test(`forks: ${name} waits for the person`, async () => {
        const [state, chain] = [await knowing(known), await chainOf(shown)];
        const before = readers(state);
        if (hold === "forked") state.people.change("bob", { verified: toBase64(chain.heads[1]) });
        for (const _ of [1, 2]) await show(state, chain);
        same([standing(state), events(state)], [[before, hold], ["devicesOffered"]]);
        agreeToPerson(state, "bob");
        await show(state, chain);
        same(standing(state), [after, false]);
    });
}

test("forks: an answer counts only for the chain that the person was asked about", async () => {
    const state = await knowing("1+2 1-2");
    /** @type {any} */
    const connection = { ask: async (/** @type {any} */ act) => act({ state }) };
    const commands = new Commands(connection, /** @type {any} */ ({}));
    const shown = [];
    for (const steps of ["1+2 1+3", "1+2 2+4"]) {
        await show(state, await chainOf(steps));
        shown.push(trustOf(state).waiting?.find(([user]) => user === "bob")?.[1]);
    }
    same([await commands.agree("bob", shown[0]), standing(state)], [false, ["1", "removalUndone"]]);
    same([await commands.agree("bob", shown[1]), standing(state)], [true, ["124", false]]);
});

test("forks: a lost end is awaited until a device lacks it, and its removals are not forgotten", async () => {
    const state = await knowing("1+2 1+3 1-2");
    await show(state, await chainOf(""));
    same([standing(state), events(state)], [["13", false], []]);
    state.link.lagging.add("bob");
    await show(state, await chainOf(""));
    same(standing(state), ["1", false]);
    await show(state, await chainOf("1+2"));
    same(standing(state), ["1", "removalUndone"]);
});

test("forks: a device whose loss the person has agreed to counts as removed", async () => {
    const [state, start] = [await knowing("1+2"), await chainOf("")];
    state.people.change("bob", { verified: toBase64(start.heads[1]) });
    state.link.lagging.add("bob");
    await show(state, start);
    agreeToPerson(state, "bob");
    await show(state, await chainOf("1+2"));
    same(standing(state), ["1", "removalUndone"]);
});

test("forks: a device repeats the lost removals of its account, which ends the wait of a contact", async () => {
    const [own, contact] = [await knowing("1+2 1-2", await device("1")), await knowing("1+2 1-2")];
    const shown = await chainOf("1+2 1+3");
    own.changeSelf(await load("../released/records/browser-proofs"));
    for (const state of [own, contact]) await show(state, shown);
    const { entries, proofs } = /** @type {any[]} */ (own.actions).find(({ path }) => path === "me/keys/3").body;
    same(proofs, ["0gb6vr96it6vJXZl9TNlxESQ"]);
    const mended = await appendAll(shown, entries.map((/** @type {string} */ entry) => fromBase64(entry)));
    for (const state of [own, contact]) await show(state, mended);
    same([standing(own), standing(contact)], [["", "forked"], ["13", false]]);
});
