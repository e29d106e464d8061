// What a chat partner does must not stop a bot: node partner.js NODE rule|key|read|close

import { deepEqual as same } from "node:assert/strict";
import { RoostClient } from "roost-client";

const [, , node, step] = process.argv;
const password = "correct horse";

/** @type {unknown[]} */
const warnings = [];
console.warn = (...values) => warnings.push(values);
process.on("warning", (/** @type {Error} */ { name }) => name === "ExperimentalWarning" || warnings.push(name));
const setTimer = setTimeout;
// Not each release of Node warns of a negative time.
globalThis.setTimeout = /** @type {any} */ ((/** @type {() => void} */ act, waitMs = 0) => {
    if (waitMs < 0) warnings.push(waitMs);
    return setTimer(act, waitMs);
});

/** @param {() => Promise<unknown>} isTrue */
async function until(isTrue) {
    for (const endMs = Date.now() + 60_000; !await isTrue();) {
        if (Date.now() > endMs) throw new Error(`never true: ${isTrue}`);
        await new Promise((resolve) => setTimeout(resolve, 30));
    }
}

/** @param {string} directory */
const open = (directory) => RoostClient.open({ directory, node });
const [ada, echo] = [`ada-${step}`, `echo-${step}`];
const partner = await open(ada);
let bot = await open(echo);
await Promise.all([partner.register({ name: ada, password }), bot.register({ name: echo, password })]);

/** @param {() => Promise<unknown>} meanwhile */
async function restart(meanwhile) {
    await bot.close();
    await meanwhile();
    bot = await open(echo);
}

if (step === "rule") {
    const { id: to } = await partner.createGroup({ name: "hens", members: [echo] });
    const login = await fetch(`${node}/v1/sessions`, { method: "POST", body: JSON.stringify({ name: ada, password }) });
    const headers = { Authorization: `Bearer ${(await login.json()).token}` };
    const setRule = async (/** @type {boolean} */ adminsOnly) => same(200, (await fetch(`${node}/v1/groups/${to}`,
        { method: "PATCH", headers, body: JSON.stringify({ adminsOnly }) })).status);
    await restart(() => setRule(true));
    let count = 0;
    await until(async () => (await bot.send("barred", { to, key: `${++count}` })).status === "failed");
    const again = await bot.send("barred", { to, key: `${count}` });
    same([again.failure, again.text, again], ["NOT_AN_ADMIN", "barred", await bot.message(again.id)]);
    await restart(() => setRule(false));
    same((await bot.send("allowed", { to })).failure, undefined);
    await until(async () => (await partner.messages(to)).some(({ text }) => text === "allowed"));
} else if (step === "key") {
    await partner.send("question", { to: echo });
    const { id } = (await bot.inbox[Symbol.asyncIterator]().next()).value;
    const answer = () => bot.send("answer", { to: ada, replyingTo: id, key: "answer" });
    const first = await answer();
    await bot.flush();
    await restart(async () => {
        // The package has no call that sets a lifetime.
        const installed = (/** @type {string} */ path) => import(`./node_modules/roost-client/${path}`);
        const { openStore } = await installed("node/store.js");
        const { Database } = await installed("history/database.js");
        const store = await openStore(echo);
        await new Database(store, { user: echo }).change(async (/** @type {any} */ changes) => {
            for (const key of [id, first.id]) await changes.amend(key, { endsAtMs: 1 });
        });
        await store.close();
    });
    same(await bot.messages(ada), []);
    const again = await answer();
    same([again.id, again.conversation, again.body, again.text], [first.id, ada, { type: "deleted" }, ""]);
    same((await bot.send("late", { to: ada, replyingTo: id })).replyTo, undefined);
    await until(async () => (await partner.messages(echo)).at(-1)?.text === "late");
    same((await partner.messages(echo)).map(({ text }) => text), ["question", "answer", "late"]);
} else if (step === "read") {
    const first = await partner.send("one", { to: echo });
    await partner.send("two", { to: echo });
    await until(async () => (await bot.messages(ada)).length === 2);
    // The loop is ahead of the connection after a start.
    await restart(async () => {});
    for await (const { text } of bot.inbox) if (text === "two") break;
    same((await bot.messages(ada)).map(({ isUnread }) => isUnread), [false, true]);
    await until(async () => (await partner.message(first.id))?.status === "read");
} else {
    for (let round = 0; round < 10; round++) await restart(async () => {});
    await bot.send("hello", { to: ada });
    await bot.flush();
}
await Promise.all([partner.close(), bot.close()]);
same(warnings, []);
console.log("done");
