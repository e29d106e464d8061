// Opens the sample of what a browser keeps about contacts and messages that it doubts.

import { isUnchecked } from "../../../Sources/Web/device/going-back.js";
import { judge } from "../../../Sources/Web/device/forks.js";
import { State } from "../../../Sources/Web/device/state.js";
import { trustOf } from "../../../Sources/Web/device/trust.js";
import { toBase64, utf8 } from "../../../Sources/Web/encryption/bytes.js";
import { createDevice } from "../../../Sources/Web/encryption/device.js";
import { systemRandomness } from "../../../Sources/Web/encryption/randomness.js";
import { Database } from "../../../Sources/Web/history/database.js";
import { Intake } from "../../../Sources/Web/history/intake.js";
import { ticks } from "../../../Sources/Web/history/ticks.js";
import { decodeSample } from "../samples.js";
import { same, test } from "../suite.js";

const sample = () => decodeSample("browser-doubts");

test("doubts: a stored fork and a stored identity that went back still wait for the person", async () => {
    const own = await createDevice("alice", 9n, systemRandomness);
    const state = new State(own, (await sample()).records, systemRandomness, /** @type {any} */ ({}));
    same([...trustOf(state).held], [["bob", "removalUndone"], ["erin", "goneBack"]]);
    state.link.lossMark = 7;
    same(["bob", "erin"].map((user) => isUnchecked(state, user)), [true, false]);
    // The offered chain continues the stored one. Only `ended` shows that its new device was once removed.
    const offered = /** @type {any} */ (state.people.get("bob")).offered.chain;
    same(await judge(state, offered, await state.chain("bob"), false), "ask");
});

if (globalThis.indexedDB) {
    test("doubts: stored chats keep an erasure, a deleted reader, a hole and a doubted message", async () => {
        const { chats, entries } = await sample();
        await Database.delete("alice");
        const database = await Database.open({ user: "alice", device: "9" });
        try {
            await database.change(async (_, transaction) => {
                for (const chat of chats) transaction.objectStore("chats").put(chat);
                for (const entry of entries) transaction.objectStore("entries").put(entry);
            });
            const intake = await Intake.open(database, { name: "test", source: "transfer" });
            await intake.add([100, 101].map((atMs) => ({
                chat: "jonas", author: "jonas", atMs, id: toBase64(new Uint8Array(16).fill(atMs)),
                content: toBase64(utf8(`{"type":"text","text":"At ${atMs}"}`)),
            })));
            await intake.end();
            // Each of the first updates derives the marks of a message again.
            await database.save(new Map(), /** @type {any[]} */ ([
                ...[2, 4, 5, 6].map((id) => ({ type: "progress", id, fields: {} })),
                { type: "refused", id: 3, code: "READERS_CHANGED" }, { type: "doubt", chat: "jonas", atMs: 1500 },
            ]));
            const texts = (await database.entries("jonas")).filter(({ text }) => text);
            same(texts.map(({ text, loss }) => [text, loss?.reason]),
                [["At 101", undefined], ["Egg 2", "accountDeleted"], ["Egg 3", "restored"]]);
            same((await database.chats()).find(({ name }) => name === "jonas")?.doubt, { upToMs: 2000, count: 2 });
            same((await database.entries("~5f0c2a91d3e4b687")).map(({ tick }) => tick),
                [ticks.delivered, ticks.sent, ticks.delivered]);
        } finally {
            database.close();
        }
    });
}
