// A device hears that the server may have lost its messages.

import { checkReceipt, noteBlock, tellBlocks } from "../../../Sources/Web/device/blocks.js";
import { addReaders } from "../../../Sources/Web/device/copies.js";
import { write } from "../../../Sources/Web/device/drafts.js";
import { forget } from "../../../Sources/Web/device/repair.js";
import { day } from "../../../Sources/Web/device/state.js";
import { ticks } from "../../../Sources/Web/history/ticks.js";
import { followRestore, markOrphans } from "../../../Sources/Web/session/restores.js";
import { password } from "../person.js";
import { same } from "../suite.js";
import { load } from "../vectors.js";
import { link, logIn, rest, scenario, signUp, tell, until } from "./world.js";

/**
 * @param {import("../person.js").Person} person It is killed as soon as it has heard of the restore.
 * @param {any[]} entries Its history.
 * @param {Parameters<typeof followRestore>[2]} time
 */
async function restore(person, entries = [], time = { backupAtMs: 1, restoredAtMs: 2 }, isOwn = false) {
    await rest(person);
    const history = { async *everyEntry() { yield* entries; }, chats: async () => [] };
    await person.connection.ask(async (device) => {
        device.state.link.isOnline = false;
        await followRestore(device, history, time, isOwn);
    });
    await person.close();
    await rest(await person.start());
}

/** @param {import("../person.js").Person} person */
const stayedBack = ({ updates }) => updates.filter(({ type }) => type === "notSentAgain").map(({ chat }) => chat);

scenario("sending again: a message keeps its id, and no later member or identity gets it", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    const { group } = await alice.commands.createGroup("hens", [bob.name]);
    await tell(alice, group, "to the group", bob);
    await tell(alice, carol.name, "to carol", carol);
    await restore(alice);
    await until("both have come again", () => bob.texts.length + carol.texts.length === 4);
    for (const reader of [bob, carol]) same(new Set(reader.got("text").map(({ message }) => message)).size, 1);
    for (const reader of [bob, carol]) {
        const types = reader.updates.map(({ message }) => message?.content?.type);
        same(types.filter((type) => type === "text" || type === "second turn"), ["text", "second turn", "text"]);
    }

    await carol.close();
    const next = await logIn(carol);
    await next.commands.newIdentity(password);
    await until("carol has keys", () => next.isReady);
    await alice.commands.addMembers(group, [carol.name]);
    await restore(alice);
    await tell(alice, group, "later", next);
    await tell(alice, carol.name, "last", next);
    same(next.texts, ["later", "last"]);
    same(next.got("second turn"), []);
    same(alice.updates.filter(({ code }) => code === "READERS_CHANGED").length, 2);
    same(stayedBack(alice).sort(), [carol.name, group]);
}, { hasFaults: true });

scenario("sending again: a deletion goes as a new message to a group with a later member", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    const { group } = await alice.commands.createGroup("hens", [bob.name]);
    const deletion = { type: "deletion", about: new Uint8Array(16) };
    await alice.connection.ask(async ({ state }) => write(state, group, deletion));
    await until("the deletion has come", () => bob.got("deletion").length === 1);
    await rest(alice);
    await alice.commands.addMembers(group, [carol.name]);
    await restore(alice);
    await tell(alice, group, "later", bob);
    same([new Set(bob.got("deletion").map(({ message }) => message)).size, stayedBack(alice)], [2, []]);
});

scenario("sending again: a choice of the lost time keeps its time", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    const { group } = await alice.commands.createGroup("hens", [bob.name]);
    await tell(alice, group, "early", bob);
    const choices = [{ chat: group, kind: "pin", about: new Uint8Array(16), on: true, changedAtMs: 5n }];
    await alice.connection.ask(async ({ state }) => write(state, group, { type: "choices", choices }));
    await until("the pin has come", () => bob.got("choices").length === 1);
    await restore(alice);
    await tell(alice, group, "later", bob);
    same(bob.got("choices").map(({ content }) => Number(content.choices[0].changedAtMs)), [5, 5]);
});

scenario("sending again: a member whose name was released since is a later one", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    const { group } = await alice.commands.createGroup("hens", [bob.name]);
    await tell(alice, group, "early", bob);
    await rest(alice);
    await alice.connection.ask(async ({ state }) => state.people.change(bob.name, { releasedAtMs: state.nowMs + day }));
    await restore(alice);
    await tell(alice, group, "later", bob);
    same([bob.texts, stayedBack(alice)], [["early", "later"], [group]]);
});

scenario("sending again: not to a member who joined before the message was confirmed", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    const { group } = await alice.commands.createGroup("hens", [bob.name]);
    alice.forgeFrame = ({ sent }) => {
        if (sent) alice.connection.do(({ state }) => addReaders(state, group, [carol.name]));
    };
    await tell(alice, group, "early", bob);
    await rest(alice);
    alice.forgeFrame = () => {};
    await alice.commands.addMembers(group, [carol.name]);
    await restore(alice);
    await restore(alice);
    await tell(alice, group, "later", carol);
    same(carol.texts, ["later"]);
}, { hasFaults: true });

scenario("sending again: the author hears once of a former member, also after two ticks", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    const { group } = await alice.commands.createGroup("hens", [bob.name, carol.name]);
    for (const text of ["one", "two"]) await tell(alice, group, text, bob);
    await alice.commands.removeMember(group, carol.name);
    await rest(alice);
    const own = { author: alice.name, chat: group, tick: ticks.delivered, type: "text", atMs: 1 };
    await restore(alice, alice.device.state.copies.all.map(({ id, message }) => ({ ...own, id, message })));
    await tell(alice, group, "later", bob);
    same(alice.events.filter((event) => event === "readerLeft").length, 1);
}, { hasFaults: true });

scenario("sending again: a rewind also repeats what has two ticks, if they leave somebody out", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    const { group } = await alice.commands.createGroup("hens", [bob.name, carol.name]);
    await tell(alice, group, "early", bob);
    await alice.commands.removeMember(group, carol.name);
    await rest(alice);
    const own = { author: alice.name, chat: group, tick: ticks.delivered, type: "text", atMs: Date.now() };
    const entries = alice.device.state.copies.all.map(({ id, message }) => ({ ...own, id, message }));
    await restore(alice, entries, { backupAtMs: own.atMs - 31 * day, restoredAtMs: own.atMs });
    await tell(alice, group, "later", bob);
    same(alice.events.filter((event) => event === "readerLeft").length, 1);
});

scenario("sending again: only a device that may have missed a lost time doubts earlier messages", async () => {
    const [alice] = await signUp("alice");
    const early = { author: alice.name, chat: "bob", tick: ticks.sent, type: "text", id: 1, message: "a", atMs: day };
    const heard = { author: "bob", chat: "bob", type: "text", message: "b", atMs: 50 * day };
    /** @param {number} backupAtMs @param {number} generation @param {object[]} later */
    const follow = async (backupAtMs, generation, ...later) => {
        await alice.commands.knowRestore();
        const count = alice.updates.length;
        await restore(alice, [early, ...later], { backupAtMs, restoredAtMs: 60 * day + 1, generation });
        const updates = alice.updates.slice(count);
        same(updates.filter(({ type }) => type === "doubt").map(({ chat }) => chat), ["bob"]);
        if (updates.some(({ type }) => type === "mayBeLost")) return "marked";
        return alice.device.state.self.isRestoreNew ? "told" : "nothing";
    };
    same(await follow(40 * day, 1), "nothing");
    same(await follow(40 * day, 2), "marked");
    same(await follow(40 * day, 2, heard), "nothing");
    same(await follow(55 * day, 2, heard), "told");
    // A rewind, and two regions that are gone.
    same(await follow(30 * day + 1, 1), "marked");
    same(await follow(0, 1), "nothing");
    same(await follow(0, 2), "marked");
});

scenario("sending again: the messages of a device that is gone are marked, but not those of a listed one", async () => {
    const [alice] = await signUp("alice");
    const { device } = (await link(alice)).device.state.own;
    const own = { author: alice.name, chat: "bob", tick: ticks.sent, type: "text", atMs: 1 };
    const entries = [`${device}`, "7"].map((id, key) => ({ ...own, key, message: id, origin: [id, "1", 1] }));
    const history = /** @type {any} */ ({ async *everyEntry() { yield* entries; }, chats: async () => [] });
    const marked = async () => {
        await alice.connection.ask(({ state }) => markOrphans(state, history, [{ device: `${device}` }]));
        return alice.updates.splice(0).flatMap(({ type, key }) => (type === "mayBeLost" ? key : []));
    };
    await restore(alice);
    const sample = await load("../released/records/browser-orphans");
    same(alice.device.state.self.doubtedMs, sample.doubtedMs);
    await alice.connection.ask(({ state }) => state.changeSelf(sample));
    same([await marked(), await marked()], [[1], []]);
    await alice.commands.removeDevice(`${device}`, password);
    await rest(alice);
    same(await marked(), [0, 1]);
});

scenario("sending again: a reader refuses only what was sent during a block", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    for (const text of ["before", "during", "after"]) await tell(alice, bob.name, text, bob);
    await rest(alice);
    const [, during, after] = alice.device.state.copies.all;
    await bob.connection.ask(({ state }) => {
        // This ends no block.
        noteBlock(state, alice.name, false, Number(during.storedAtMs) - 1);
        noteBlock(state, alice.name, true, Number(during.storedAtMs));
        noteBlock(state, alice.name, false, Number(after.storedAtMs));
    });
    await restore(alice);
    await tell(alice, bob.name, "later", bob);
    same(bob.texts.slice(3), ["before", "after", "later"]);
    await until("she is told", () => alice.updates.some(({ ids }) => ids?.includes(during.message)));
});

scenario("sending again: all devices of an account know its blocks, and nobody else adds one", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await bob.connection.ask(({ state }) => noteBlock(state, alice.name, true, 1));
    const laptop = await link(bob);
    await until("the new device knows", () => laptop.device.state.self.blocks?.length === 1);
    await laptop.connection.ask(({ state }) => {
        noteBlock(state, alice.name, false, Date.now() + 3_600_000);
        tellBlocks(state);
    });
    await until("the first one knows", () => bob.device.state.self.blocks?.length === 2);
    const blocks = [{ user: alice.name, startMs: 2n, endMs: 2n }];
    await alice.connection.ask(({ state }) => write(state, bob.name, { type: "blocks", blocks }));
    for (const text of ["delivered", "dropped"]) await tell(alice, bob.name, text, bob, laptop);
    await restore(alice, [{ author: alice.name, message: bob.got("text")[0].message, tick: ticks.delivered }]);
    await tell(alice, bob.name, "later", bob, laptop);
    for (const reader of [bob, laptop]) same(reader.texts.slice(2), ["delivered", "later"]);
});

scenario("a blocked reader's new identity counts before its receipt", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await bob.close();
    alice.say(bob.name, "waits");
    await until("it is sent", () => alice.device.state.copies.size > 0);
    await alice.api.request("PUT", `blocks/${bob.name}`);
    await alice.connection.ask(({ state }) => noteBlock(state, bob.name, true, Date.now()));
    await (await logIn(bob)).commands.newIdentity(password);
    const told = () => alice.updates.filter(({ type, receipt }) => type === "beyondRepair" || receipt?.deliveredUpTo);
    await until("she has both", () => told().length > 1);
    same(told().slice(0, 2).map(({ type }) => type), ["beyondRepair", "receipt"]);
});

scenario("a blocked reader's linked device leaves the ticks to the receipt", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await tell(alice, bob.name, "first", bob);
    await rest(alice, bob);
    await alice.api.request("PUT", `blocks/${bob.name}`);
    await alice.connection.ask(({ state }) => noteBlock(state, bob.name, true, Date.now()));
    await link(bob);
    await alice.connection.ask(({ state }) => checkReceipt(state, { reader: bob.name, deliveredUpTo: 9 }));
    const told = () => alice.updates
        .filter(({ type, receipt }) => type === "beyondRepair" || receipt?.deliveredUpTo === 9);
    await until("she has the receipt", () => told().some(({ receipt }) => receipt));
    same(told().map(({ type }) => type), ["receipt"]);
});

scenario("after a restore, a reader's new identity counts before its receipt", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await tell(alice, bob.name, "first", bob);
    const { state } = alice.device;
    await alice.connection.ask(() => {
        Object.assign(state.link, { restoredAtMs: 2, lossMark: 2 });
        same(checkReceipt(state, { reader: bob.name, deliveredUpTo: 1 }).deliveredUpTo, 0);
    });
    await until("his keys release it", () => state.link.receipts.size === 0);
    same(checkReceipt(state, { reader: bob.name, deliveredUpTo: 1 }).deliveredUpTo, 1);
    await (await logIn(bob)).commands.newIdentity(password);
    await alice.connection.ask(() => {
        state.link.lossMark = 3;
        checkReceipt(state, { reader: bob.name, deliveredUpTo: 2 });
    });
    const told = () => alice.updates
        .filter(({ type, receipt }) => type === "beyondRepair" || receipt?.deliveredUpTo === 2);
    await until("she has both", () => told().length > 1);
    same(told().slice(0, 2).map(({ type, upToMs }) => [type, upToMs]), [["beyondRepair", 2], ["receipt", undefined]]);
});

scenario("a receipt that waits for keys comes again on the next connection", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await tell(alice, bob.name, "first", bob);
    await bob.close();
    alice.say(bob.name, "second");
    await until("it is sent", () => alice.device.state.drafts.size === 0 && alice.device.state.copies.size > 1);
    await alice.connection.ask(({ state }) => {
        noteBlock(state, bob.name, true, Date.now());
        // No answer comes to this request.
        state.link.fetching.set(bob.name, false);
    });
    await bob.start();
    const isSecond = (/** @type {any} */ receipt) => receipt?.deliveredUpTo === 2;
    await until("it is held", () => alice.device.state.link.receipts.get(bob.name)?.some(isSecond));
    await alice.skip(2000);
    await alice.close();
    await alice.start();
    await until("it has come again", () => alice.updates.some(({ receipt }) => isSecond(receipt)));
});

scenario("sending again: a fast clock does not move the time of linking", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    const laptop = await link(bob);
    await until("it knows the nodes' time", () => laptop.device.state.self.linkedByMs);
    await laptop.connection.ask(({ state }) => state.changeSelf({ unlistedAtMs: Date.now() + 3_600_000 }));
    await tell(alice, bob.name, "afterwards", laptop);
    await restore(alice);
    await until("the list has come", () => laptop.got("second turn").length > 0);
    const { startMs, messages } = laptop.got("second turn")[0].content;
    same(0 < startMs && startMs <= messages[0].sentAtMs, true);
});

scenario("sending again: the list is a control message, which release 0.7 passes over", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await tell(alice, bob.name, "text", bob);
    /** @type {string[]} */
    const kinds = [];
    bob.forgeFrame = ({ message }) => void (message && kinds.push(message.kind ?? ""));
    await restore(alice);
    await until("it has come again", () => bob.texts.length === 2);
    same([bob.got("second turn").length, kinds.filter((kind) => kind !== "CONTROL")], [1, [""]]);
});

scenario("sending again: a copy does not wait for the agreement to another identity", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await tell(alice, bob.name, "early", bob);
    await alice.commands.safetyNumber(bob.name);
    await alice.commands.verify(bob.name);
    await bob.close();
    await (await logIn(bob)).commands.newIdentity(password);
    await restore(alice);
    await until("it is given up", () => alice.updates.some(({ code }) => code === "READERS_CHANGED"));
});

scenario("sending again: a deletion in the step that ends the backlog stops a copy", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await tell(alice, bob.name, "early", bob);
    await rest(alice);
    const gone = [`${alice.name} ${alice.lastMessage}`];
    await alice.connection.ask(async (device) => {
        const history = { async *everyEntry() {}, chats: async () => [] };
        await followRestore(device, history, { backupAtMs: 1, restoredAtMs: 2 }, false);
        device.state.link.drainedAtMs = device.state.nowMs;
        alice.connection.do(({ state }) => forget(state, gone));
    });
    await tell(alice, bob.name, "later", bob);
    same(bob.texts, ["early", "later"]);
});

scenario("sending again: a lost erasure is marked, and a doubt outlasts the next restore", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await tell(alice, bob.name, "early", bob);
    await rest(alice);
    const [{ id, message }] = alice.device.state.copies.all;
    const own = { author: alice.name, chat: bob.name, tick: ticks.sent };
    await restore(alice, [
        { ...own, id, message, type: "text", atMs: 0, isDoubted: true },
        { ...own, id: 1000, key: 7, message: "erasure", type: "event", event: { event: "erased" }, atMs: 1 },
    ]);
    same(alice.updates.filter(({ fields }) => fields?.isDoubted).map((one) => one.id), [id]);
    same(alice.updates.filter(({ type }) => type === "mayBeLost").map(({ key }) => key), [7]);
});

scenario("sending again: a welcome that cannot be prepared leads to the next connection", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await alice.close();
    const answers = [false, true];
    alice.prepare = () => answers.shift();
    await tell(bob, alice.name, "hello", await alice.start());
    same(answers, []);
});

scenario("sending again: a device leaves a node that never welcomes it", async () => {
    const [alice] = await signUp("alice");
    const { device } = alice;
    await alice.connection.close();
    await device.tell((session) => session.disconnected(1006, ""));
    await device.tell((session, nowMs) => session.connected(nowMs));
    device.begin(device.nextDeadlineMs);
    await device.wake();
    same(device.state.actions.at(-1)?.type, "abort");
});

scenario("two ticks: an erasure causes a line, and so does a message without a copy for a further device", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    await link(bob);
    for (const reader of [bob, carol]) await tell(alice, reader.name, "hello", reader);
    const own = { author: alice.name, tick: ticks.delivered, type: "text", atMs: 1 };
    const entries = [{}, { chat: carol.name }, { atMs: 3 }, { type: "gone" }]
        .map((fields, index) => ({ ...own, chat: bob.name, id: 900 + index, message: `${index}`, ...fields }));
    await restore(alice, entries);
    same(stayedBack(alice), [bob.name]);
    await alice.connection.ask(({ state }) => write(state, bob.name, { type: "erasure", upToMs: 1n }));
    await until("it has come", () => bob.got("erasure").length > 0);
    const { message } = bob.got("erasure")[0];
    await restore(alice, [{ ...own, chat: bob.name, message }], { backupAtMs: 1, restoredAtMs: Date.now() + day });
    await tell(alice, bob.name, "later", bob);
    same([stayedBack(alice), bob.got("erasure").length], [[bob.name, bob.name], 1]);
}, { hasFaults: true });

scenario("two ticks: a copy goes only if the reader's fresh keys show that there was a further device", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    for (const reader of [bob, carol]) await tell(alice, reader.name, "hello", reader);
    await rest(alice);
    const entries = alice.device.state.copies.all.map(({ id, to, message }) =>
        ({ author: alice.name, tick: ticks.delivered, type: "text", id, chat: to, message }));
    // Bob tells only those of a new device to whom he has written.
    await tell(bob, alice.name, "hi", alice);
    await rest(alice, bob);
    const known = await alice.device.state.contact(bob.name);
    await link(bob);
    await until("alice has heard of it", () => alice.device.state.readers(bob.name).length === 2);
    await rest(alice);
    await alice.connection.ask(({ state }) => state.contacts.set(bob.name, known));
    let failures = 2;
    alice.forgeAnswer = (path, answer) => path.includes(bob.name) && failures-- > 0 && delete answer.identity;
    await restore(alice, entries);
    for (const reader of [bob, carol]) await tell(alice, reader.name, "later", reader);
    same([bob.texts, carol.texts], [["hello", "hello", "later"], ["hello", "later"]]);
    same([carol.got("second turn"), stayedBack(alice)], [[], []]);
});

scenario("a message of an ended identity shows as a gap, and is reported to its account", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await bob.close();
    alice.say(bob.name, "early");
    await until("it is sent", () => alice.device.state.copies.size > 0);
    const [{ message }] = alice.device.state.copies.all;
    await alice.close();
    const next = await logIn(alice);
    await next.commands.newIdentity(password);
    await bob.start();
    await until("she is told", () => next.updates.some(({ ids }) => ids?.includes(message)));
    same([bob.texts, bob.got("waiting").length + bob.got("lost").length > 0], [[], true]);
}, { hasFaults: true });

scenario("sending again: a late own message of a lost time makes the search for orphans due again", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    const laptop = await link(alice);
    /** @param {import("../person.js").Person} author @param {string} to @param {number} endMs */
    const searchAfter = async (author, to, endMs) => {
        await alice.connection.ask(({ state }) => state.changeSelf({ doubtedMs: [[0, endMs]], orphansMarkedFor: "1" }));
        const before = alice.doubtedCount;
        await tell(author, to, `${to} ${endMs}`, alice);
        await rest(alice);
        return [!alice.device.state.self.orphansMarkedFor, alice.doubtedCount > before];
    };
    same(await searchAfter(laptop, bob.name, 1), [false, false]);
    same(await searchAfter(laptop, bob.name, Infinity), [true, true]);
    await rest(laptop);
    same(await searchAfter(bob, alice.name, Infinity), [false, false]);
});

scenario("sending again: a device that has followed a restore is no longer awaited", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    const laptop = await link(alice);
    await tell(laptop, bob.name, "again", bob, alice);
    await alice.connection.ask(({ state }) => state.changeSelf({ changedAtMs: 0 }));
    await restore(alice, [], undefined, true);
    same(alice.device.state.self.awaitedDevices?.map(({ device }) => device), [laptop.account.device]);
    await restore(laptop);
    await until("the laptop is heard of", () => alice.device.state.self.awaitedDevices?.length === 0);
    const chats = laptop.sends.map(({ to }) => to);
    same(chats.lastIndexOf(bob.name) < chats.lastIndexOf(alice.name), true, "the copy leaves first");
});
