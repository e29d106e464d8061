// Conversations in the browser's database. In Node, library/store.js provides one.

import { toBase64 } from "../../../Sources/Web/encryption/bytes.js";
import { states } from "../../../Sources/Web/encryption/report.js";
import { answerFileRequest, askForFile, tellOfMiss } from "../../../Sources/Web/files/requests.js";
import { Database } from "../../../Sources/Web/history/database.js";
import { DatabaseClosed } from "../../../Sources/Web/history/transaction.js";
import { readFormerHistory, writeFormerHistory } from "../../../Sources/Web/history/former-history.js";
import { goneIds } from "../../../Sources/Web/history/gone-ids.js";
import { openDatabase } from "../../../Sources/Web/history/schema.js";
import { search } from "../../../Sources/Web/history/search.js";
import { ticks } from "../../../Sources/Web/history/ticks.js";
import { completed, result } from "../../../Sources/Web/history/transaction.js";
import { savedOf } from "../../../Sources/Web/history/transfer.js";
import { same, test } from "../suite.js";
import { load } from "../vectors.js";

const account = { user: "mira", device: "7" };

/** @param {(database: Database) => Promise<void>} act */
async function withDatabase(act) {
    await Database.delete(account.user);
    const database = await Database.open(account);
    try {
        await act(database);
    } finally {
        database.close();
    }
}

const idOf = (/** @type {number} */ n) => new Uint8Array(16).fill(n);

/** @param {number} n @param {object} [fields] Of the content. @param {any} [changes] Of the place. */
function received(n, fields, changes = {}) {
    const { lostFrom = 0, ...more } = changes;
    const place = { chat: "jonas", author: "jonas", received: ["9", "3", n], atMs: 1000, ...more };
    const content = { type: "text", text: `message ${n}`, ...fields };
    const message = { ...place, message: toBase64(idOf(n)), content };
    return [{ type: "arrived", place, lostFrom }, { type: "message", message }];
}

/** @param {number} id @param {object} content */
const own = (id, content) => received(id, content, { id, author: account.user, received: undefined });

/** @param {Database} database @param {any[]} updates */
const save = (database, updates) => database.save(new Map(), updates.flat());

/** @param {Database} database */
const texts = async (database) => (await database.entries("jonas")).map(({ text, event }) => event?.event ?? text);

/** @param {Database} database */
const unread = async (database) => (await database.chats()).map(({ unread }) => unread);

if (globalThis.indexedDB) {
    test("each use rejects alike after another tab has deleted the database", () => withDatabase(async (database) => {
        await Database.delete(account.user);
        const uses = [
            database.know("jonas", {}), database.known(), database.chats(), database.entry("AAAA"), database.trust(),
            database.entries("jonas"), database.entriesWith(idOf(1)), database.keep("jonas", {}), search(database, "a").next(),
            database.addTask({ forget: [] }), database.removeEnded(0), database.claim("1"), save(database, []),
        ];
        const reasons = await Promise.all(uses.map((use) => use.catch((error) => error)));
        same(reasons.filter((reason) => !(reason instanceof DatabaseClosed)), []);
    }));

    test("a later device skips only the copies that its account had", () => withDatabase(async (database) => {
        /** @param {number[]} numbers Also their times. @param {boolean} delivered @param {object} [place] */
        const turn = (numbers, delivered, place, restoredAtMs = 20n) => received(99, {
            type: "second turn", startMs: 10, restoredAtMs,
            messages: numbers.map((n) => ({ id: idOf(n), sentAtMs: BigInt(n), delivered })),
        }, place);
        const mine = { author: account.user };
        await save(database, [
            received(3), received(8, { type: "waiting" }), turn([11, 8, 1], true), turn([4, 3, 2], false),
            turn([5], false, mine), turn([6], true, { author: "other" }), turn([8, 7], false, {}, 9n),
            received(1, { type: "waiting" }), received(5, {}, mine),
            ...[1, 2, 3, 4, 6, 7, 8, 11].map((n) => received(n)),
        ]);
        same(await texts(database), [3, 8, 4, 6, 7, 11].map((n) => `message ${n}`));
    }));

    test("a later device skips what a restored group hands out again", () => withDatabase(async (database) => {
        const again = (/** @type {number} */ n) => received(n, { type: "waiting", mayBeEarlier: true }, { atMs: n });
        await save(database, [again(2), received(3, undefined, { atMs: 3 }), ...[1, 2, 4].map(again)]);
        await save(database, received(5, { type: "waiting", mayBeEarlier: true, isPassed: true }, { atMs: 5 }));
        await save(database, [1, 2, 4, 5].map((n) => received(n)));
        same(await texts(database), [2, 3, 4].map((n) => `message ${n}`));
    }));

    test("a repaired message without a line takes the place that was kept", () => withDatabase(async (database) => {
        const [{ place }, { message }] = received(1);
        await save(database, [{ type: "keepPlace", place, about: message?.message }, received(2)]);
        same(await texts(database), ["message 2"]);
        const sample = await (await fetch(new URL("../../released/records/browser-place", import.meta.url))).json();
        await database.change(async (_, transaction) => {
            same(await result(transaction.objectStore("payloads").get(sample.key)), sample.value);
        });
        await save(database, received(1));
        same(await texts(database), ["message 1", "message 2"]);
        same((await database.chats())[0].last?.text, "message 2");
    }));

    test("stored doubts about a tick keep its place out of a backup", () => withDatabase(async (database) => {
        const sample = await (await fetch(new URL("../../released/records/browser-ticks", import.meta.url))).json();
        await save(database, own(1, {}));
        const entry = { ...(await database.entries("jonas"))[0], tick: ticks.sent, origin: ["7", "1", 1] };
        same([{}, ...sample].map((fields) => !!savedOf({ ...entry, ...fields })?.origin), [true, false, false]);
    }));

    test("stored marks of copies open, and have a limit", () => withDatabase(async (database) => {
        const sample = await (await fetch(new URL("../../released/records/browser-history", import.meta.url))).json();
        const store = (/** @type {[string, unknown][]} */ marks) => database.change(async (_, transaction) => {
            for (const [key, value] of marks) transaction.objectStore("payloads").put(value, key);
        });
        const turn = received(99, { type: "second turn", startMs: 0, restoredAtMs: 0n, messages: [] });
        await store(Object.entries(sample.payloads));
        same([...(await goneIds(database)).values()], [false]);
        await save(database, [turn, received(1), own(2, {})]);
        const [entry] = await database.entries("jonas");
        await database.change(async ({ store }) => void await store.put({ ...entry, ...sample.entry }));
        const ids = [entry.message];
        await save(database, [{ type: "report", chat: "jonas", reader: "jonas", state: states.lost, ids }]);
        same((await database.entries("jonas")).map(({ text, loss }) => [text, !!loss]), [["message 2", false]]);

        await store(Array.from({ length: 9999 }, (_, n) => [`< ${n}`, true]));
        await save(database, [turn, received(1)]);
        same(await texts(database), ["message 2", "message 1"]);
    }));

    test("an interrupted step frees the database, and is saved once afterwards", () => withDatabase(async (database) => {
        const other = await Database.open(account);
        const saved = save(database, [received(1), received(2)]);
        let resume = () => {};
        database.interrupt(new Promise((resolve) => (resume = () => resolve(undefined))));
        const searched = database.entries("jonas");
        await save(other, [received(3)]);
        same(await texts(other), ["message 3"]);
        other.close();
        resume();
        await Promise.all([saved, searched]);
        same([await texts(database), await unread(database)], [["message 3", "message 1", "message 2"], [3]]);
    }));

    test("a text to send is not interrupted", () => withDatabase(async (database) => {
        const added = database.addTask({ forget: [] });
        database.interrupt(new Promise(() => {}));
        await added;
        const other = await Database.open(account);
        same((await other.tasks(0)).size, 1);
        other.close();
    }));

    test("unread messages are counted until they are seen, here or elsewhere", () => withDatabase(async (database) => {
        await save(database, [received(1), received(2), received(3)]);
        same(await unread(database), [3]);
        const [first] = await database.entries("jonas");
        const { streams } = await database.see("jonas", first.key);
        same([streams, await unread(database)], [[["9", "3", 1]], [2]]);
        await save(database, [{ type: "read", read: { from: "jonas", device: "9", stream: "3", upTo: 4 } }]);
        // The fourth was seen elsewhere before it came here.
        await save(database, [received(4), received(5)]);
        same(await unread(database), [1]);
        await save(database, [received(6, { type: "deletion", about: idOf(5) })]);
        same(await unread(database), [0], "after the unread message was deleted");
        const shown = (await database.entries("jonas")).length;
        await save(database, [received(7, { type: "answer" })]);
        same([await unread(database), (await database.entries("jonas")).length], [[0], shown], "a message for clients");
    }));

    test("a server that counts less tells which messages were seen", () => withDatabase(async (database) => {
        await save(database, [received(1), received(2), received(3)]);
        const [, second] = await database.entries("jonas");
        await database.leaveUnread("jonas", 1, second.key);
        same(await unread(database), [2]);
    }));

    test("lost copies of another device's messages are reported", () => withDatabase(async (database) => {
        await save(database, [received(5, {}, { lostFrom: 3, received: undefined, origin: ["9", "3", 5] })]);
        same((await database.entries("jonas"))[0].event, { event: "lost", count: 2 });
    }));

    test("the end of a gap counts as lost, and cannot be read", () => withDatabase(async (database) => {
        await save(database, [received(1), [{ ...received(2, {}, { lostFrom: 2 })[0], endsGap: true }]]);
        same((await database.entries("jonas"))[1].event, { event: "lost", count: 1 });
        await database.change(async ({ store }) => same(Object.values((await store.chat("jonas")).stored), [1]));
    }));

    test("the refusal of a repeated deletion is told", () => withDatabase(async (database) => {
        const sent = { type: "progress", id: 1, fields: { message: toBase64(idOf(1)) } };
        const deletions = [2, 3].map((id) => own(id, { type: "deletion", about: idOf(1) }));
        await save(database, [own(1, { type: "text", text: "mine" }), [sent], ...deletions]);
        await save(database, [[2, 3].map((id) => ({ type: "refused", id, code: "TOO_LATE" }))]);
        same(await texts(database), ["mine", "unchanged", "unchanged"]);
    }));

    test("lost messages are reported once", () => withDatabase(async (database) => {
        await save(database, [received(1), received(5, {}, { lostFrom: 3 }), received(6, {}, { lostFrom: 3 })]);
        same(await texts(database), ["message 1", "lost", "message 5", "message 6"]);
        same((await database.entries("jonas"))[1].event.count, 2);
    }));

    test("an edit that was sent too late is taken back", () => withDatabase(async (database) => {
        await save(database, [own(1, { text: "soup" }), { type: "sent", id: 1, sentAtMs: 5000 }]);
        await save(database, [own(2, { type: "edit", about: idOf(1), text: "stew" })]);
        same(await texts(database), ["stew"]);
        await save(database, [{ type: "sent", id: 2, sentAtMs: 905_001 }]);
        same(await texts(database), ["soup", "unchanged"]);
    }));

    test("a repaired message takes the place of its line, once", () => withDatabase(async (database) => {
        await save(database, [1, 2, 3, 4].map((n) => received(n, { type: "waiting", text: "" })));
        await save(database, [
            received(5, { type: "edit", about: idOf(2), text: "edited" }),
            received(6, { type: "deletion", about: idOf(3) }),
            received(7), received(1), received(1, { text: "again" }), received(2), received(3),
            received(4, { type: "reaction", about: idOf(1), text: "👍" }),
        ]);
        same([await texts(database), await unread(database)], [["message 1", "edited", "", "message 7"], [3]]);
    }));

    test("an erasure also reaches the sent copies, and is ignored in groups", () => withDatabase(async (database) => {
        const inGroup = { chat: "~5f" };
        await save(database, [received(1, {}, inGroup), received(2, { type: "erasure" }, inGroup)]);
        await save(database, [own(3, {}), own(4, { type: "erasure" })]);
        same([await texts(database), (await database.entries("~5f"))[0].text], [["erased"], "message 1"]);
        same([...(await database.tasks(0)).values()], [{ forget: [`mira ${toBase64(idOf(3))}`, "mira 3"] }]);
    }));

    test("a message that the server delivers again has no effect", () => withDatabase(async (database) => {
        const edit = (/** @type {number} */ n) => received(n, { type: "edit", about: idOf(1) });
        await save(database, [received(1), received(2), edit(3), edit(4)]);
        await database.remove((await database.entries("jonas"))[1]);
        await save(database, [received(2, { type: "waiting" }), received(2), edit(3)]);
        same(await texts(database), ["message 4"]);
    }));

    test("the other person's erasure only asks", () => withDatabase(async (database) => {
        await save(database, [received(1), received(2, { type: "erasure" }), received(3, { note: "erase" })]);
        same(await texts(database), ["message 1", "eraseAsked", "message 3"]);
    }));

    test("an erasure that comes late spares later messages", () => withDatabase(async (database) => {
        await save(database, [received(1), received(3, {}, { atMs: 3000 })]);
        await save(database, [received(2, { type: "erasure" }, { atMs: 2000, author: account.user })]);
        same([await texts(database), await unread(database)], [["message 3", "erased"], [1]]);
    }));

    for (const erasure of [{ type: "erasure" }, { note: "erase" }]) {
        test(`a delayed ${erasure.type ?? "note"} erases nothing later`, () => withDatabase(async (database) => {
            await save(database, [received(1, {}, { atMs: 1000 }), received(2, {}, { atMs: 3000 })]);
            await save(database, [received(3, { ...erasure, upToMs: 2000n }, { atMs: 4000, author: account.user })]);
            same((await texts(database)).slice(0, -1), ["message 2"]);
        }));
    }

    test("a deletion or a reaction can overtake its message", () => withDatabase(async (database) => {
        await save(database, [
            received(3, { type: "deletion", about: idOf(1) }),
            received(4, { type: "deletion", about: idOf(2) }, { author: "eve" }),
            received(5, { type: "reaction", about: idOf(2), text: "👍" }, { author: "__proto__" }),
        ]);
        await save(database, [received(1), received(2)]);
        same([await texts(database), await unread(database)], [["", "message 2"], [1]]);
        same(Object.entries((await database.entries("jonas"))[1].reactions ?? {}), [["__proto__", "👍"]]);
    }));

    test("an edit waits for its message, but not for good", () => withDatabase(async (database) => {
        await save(database, [1, 2].map((n) => received(n + 2, { type: "edit", about: idOf(n), text: "edited" })));
        for (const n of [1, 2]) {
            await database.removeEnded(Date.now() + n * 8 * 24 * 3600_000);
            await save(database, [received(n)]);
        }
        same(await texts(database), ["edited", "message 2"]);
    }));

    test("a device that was logged out leaves no keys, and nothing that waits", () => withDatabase(async (database) => {
        await database.save(new Map(Object.entries({ own: {}, "out jo 5": {}, "person jo": { verified: "a" } })), []);
        await save(database, [own(1, {}), { type: "progress", id: 1, fields: { tick: 2 } }, own(2, {})]);
        await save(database, [3, 4].map((n) => own(n, { type: "edit", about: idOf(1) })));
        await save(database, [received(5, { type: "waiting", text: "" })]);
        await database.save(new Map([["person sam", { isAccepted: true }]]), []);
        for (let i = 0; i < 2; i++) await database.retire();
        same([...(await database.load()).keys()], ["person jo", "person sam"]);
        same((await database.entries("jonas")).map(({ refused, text, type }) => refused || text || type),
            ["message 1", "LOGGED_OUT", "lost", "event", "event"]);
    }));

    test("another device's history fills the time in which this browser was logged out", async () => {
        const messages = [1, 2, 3, 4].map((n) => received(n, {}, { atMs: n }));
        let file = new Blob();
        await withDatabase(async (database) => {
            await save(database, messages);
            file = await writeFormerHistory(database);
        });
        await withDatabase(async (database) => {
            await save(database, messages[1]);
            await database.retire();
            await save(database, messages[3]);
            await readFormerHistory(database, "file", file, () => {});
            same(await texts(database), [1, 2, 3, 4].map((n) => `message ${n}`));
        });
    });

    test("only readers can ask for a file, and only its author answers", () => withDatabase(async (database) => {
        const [mine, theirs] = [1, 2].map((n) => ({ type: "file", id: new Uint8Array(32).fill(n), size: 1n }));
        await save(database, [own(1, mine), received(2, theirs)]);
        const ask = (/** @type {string} */ from, { id: file } = mine) =>
            answerFileRequest(/** @type {any} */ (null), database, account, { file, from });
        same([(await ask("jonas"))?.gone, await ask("eve"), await ask("jonas", theirs)], [true, undefined, undefined]);
        for (let i = 0; i < 2; i++) await askForFile(database, theirs.id);
        same((await database.tasks(0)).size, 2, "requests to the author and to the own devices");
        const answer = { type: "file answer", id: theirs.id };
        await save(database, [received(3, { ...answer, gone: true }, { chat: "eve", author: "eve" })]);
        await save(database, [received(4, answer)]);
        same((await database.entriesWith(theirs.id))[0].fileState, "back");
    }));

    test("only a reader can say that it has missed a file, and only once", () => withDatabase(async (database) => {
        const { browser: sample } = await load("../released/records/missed-files");
        const mine = { type: "file", id: new Uint8Array(32).fill(1), size: 1n };
        await save(database, [received(1, mine, { id: 1, author: account.user, chat: "~hens", received: undefined })]);
        const counts = [];
        for (const from of ["eve", "jonas", "jonas"]) {
            await tellOfMiss(database, account, { missed: mine.id, from }, async () => ["jonas", "mira"]);
            counts.push((await database.entries("~hens")).filter(({ event }) => event?.event === sample.event).length);
        }
        same(counts, [0, 1, 1]);
        const [entry] = await database.entriesWith(mine.id);
        same({ ...entry, ...sample.entry }, entry);
    }));

    test("a new device gets the history before its own messages, without those that disappear", async () => {
        let file = new Blob();
        await withDatabase(async (database) => {
            await save(database, [received(1), received(2, { lifetimeS: 60 }), received(3), received(4)]);
            await save(database, [received(5, { type: "lifetime", lifetimeS: 60 })]);
            file = await writeFormerHistory(database);
        });
        await withDatabase(async (database) => {
            await save(database, [received(4), received(6, { type: "history" })]);
            same((await database.tasks(0)).size, 0, "tasks after a history from somebody else");
            for (let i = 0; i < 2; i++) await readFormerHistory(database, "file", file, () => {});
            await save(database, [received(7, { type: "edit", about: idOf(3), text: "edited" })]);
            same([await texts(database), await unread(database)], [["message 1", "edited", "message 4"], [1]]);
            same((await database.chats())[0].lifetimeS, 60);
        });
    });

    test("a new device gets a lost message with its mark, which no receipt ends", async () => {
        const chat = "~5f0c2a91d3e4b687";
        const loss = { reason: /** @type {const} */ ("leftOut"), readers: ["jonas"] };
        let file = new Blob();
        await withDatabase(async (database) => {
            await save(database, [1, 2].map((n) => received(n, {}, { chat, author: account.user })));
            const [first, second] = await database.entries(chat);
            await database.change(async (changes) => {
                await changes.amend(first.key, { loss });
                await changes.amend(second.key, { loss: { reason: "restored", readers: [] } });
            });
            file = await writeFormerHistory(database);
        });
        await withDatabase(async (database) => {
            await readFormerHistory(database, "file", file, () => {});
            const read = [{ upTo: 9, members: 3 }];
            const receipt = { group: chat, members: 3, delivered: read, read };
            await save(database, [{ type: "groupReceipt", receipt }]);
            same((await database.entries(chat)).map((entry) => [entry.text, entry.tick, entry.loss]),
                [["message 1", ticks.sent, loss]]);
        });
    });

    test("imported own messages get their ticks, also if a receipt has come before them", async () => {
        const chat = "~5f0c2a91d3e4b687";
        const reached = (/** @type {number} */ upTo) => ({
            type: "groupReceipt", receipt: { group: chat, members: 3, delivered: [{ upTo, members: 3 }], read: [] },
        });
        let file = new Blob();
        await withDatabase(async (database) => {
            await save(database, [received(2, {}, { chat, author: account.user })]);
            file = await writeFormerHistory(database);
        });
        await withDatabase(async (database) => {
            await save(database, [received(3, {}, { chat }), reached(1)]);
            await readFormerHistory(database, "file", file, () => {});
            await save(database, [reached(3)]);
            same((await database.entries(chat))[0].tick, ticks.delivered);
        });
    });

    test("a database from before the encryption keeps its history and sends no plain body", async () => {
        await Database.delete(account.user);
        const old = await openDatabase("roost mira", 1);
        const transaction = old.transaction(["entries", "records", "drafts"], "readwrite");
        for (const [id, text] of ["waits", "accepted", "sent"].entries()) {
            transaction.objectStore("entries").add({ chat: "jonas", type: "text", text, id, tick: id });
        }
        for (const key of ["message 1", "out jonas 5", "in jonas 9 3"]) transaction.objectStore("records").put({}, key);
        transaction.objectStore("drafts").add({ to: "jonas", body: { text: "draft" } });
        await completed(transaction);
        old.close();
        const database = await Database.open(account);
        const tasks = [...(await database.tasks(0)).values()].map((/** @type {any} */ task) => task.content.text);
        same([await texts(database), tasks], [["sent"], ["waits", "accepted", "draft"]]);
        same([...(await database.load()).keys()], ["in jonas 9 3"]);
        database.close();
    });

    test("a message disappears after its time on the screen", () => withDatabase(async (database) => {
        await save(database, [received(1, { lifetimeS: 60 }), received(2)]);
        await database.removeEnded(Date.now() + 3600_000);
        same(await texts(database), ["message 1", "message 2"], "before it was seen");
        const beforeMs = Date.now();
        await database.see("jonas", Infinity);
        await database.removeEnded(beforeMs + 30_000);
        same((await texts(database)).length, 2, "messages after half the time");
        await database.removeEnded(Date.now() + 61_000);
        same(await texts(database), ["message 2"]);
    }));
}
