// Devices and the node are killed during a conversation.

import { dice } from "../encryption/client.js";
import { holds, same } from "../suite.js";
import { link, node, rest, scenario, signUp, tell, until } from "./world.js";

const pause = (/** @type {number} */ ms) => new Promise((resolve) => setTimeout(resolve, ms));
const numbers = (/** @type {number} */ length) => Array.from({ length }, (_, i) => `${i}`);

scenario("devices that are killed around any transaction read everything once and in order", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    const all = [alice, bob, await link(bob)];
    const { group } = await alice.commands.createGroup("hens", [bob.name]);
    await until("all are in the group", () => all.every(({ events }) => events.includes("added")));
    const roll = dice(1);
    for (const person of all) person.isKilled = () => roll(25) === 0;
    const texts = numbers(30);
    for (const text of texts) {
        for (const to of [bob.name, group]) alice.say(to, text);
        for (const to of [alice.name, group]) bob.say(to, text);
        await until("some progress", () => alice.texts.length >= 2 * Number(text) - 2);
    }
    for (const person of all) person.isKilled = () => false;
    await until("everything has arrived", () => all.every(({ texts }, i) => texts.length >= [60, 60, 120][i]));
    await rest(...all);
    for (const person of all) {
        const got = person.got("text").map(({ chat, author, content }) => [`${chat} ${author}`, content.text]);
        for (const way of new Map(/** @type {any} */ (got)).keys()) {
            same(got.filter(([other]) => other === way).map(([, text]) => text), texts, way);
        }
    }
    const kills = all.reduce((sum, person) => sum + person.kills, 0);
    holds(kills >= 5, `${kills} kills`);
});

scenario("a first backlog waits on the node until the keys of its author are here", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await bob.close();
    for (const text of numbers(250)) alice.say(bob.name, text);
    await rest(alice);
    bob.forgeAnswer = (path, answer) => path.includes(alice.name) && delete answer.identity;
    await bob.start();
    await until("the keys were asked for twice", () => (bob.device.state.link.refetches.get(alice.name) ?? 0) > 1);
    holds(bob.device.state.held.size < 200, "the rest waits on the node");
    bob.forgeAnswer = () => {};
    await until("everything has arrived", () => bob.texts.length === 250);
});

scenario("a device that was restored from a backup can be read at once", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await tell(alice, bob.name, "one", bob);
    await rest(alice);
    const backup = structuredClone(alice.records);
    for (const text of ["two", "three"]) await tell(alice, bob.name, text, bob);
    await alice.close();
    alice.records = backup;
    (await alice.start()).say(bob.name, "four");
    await tell(alice, bob.name, "five", bob);
    same([bob.texts.slice(3), bob.got("waiting")], [["four", "five"], []]);
});

scenario("a text that a restored database encrypts again keeps its id", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    const { group } = await alice.commands.createGroup("hens", [bob.name]);
    for (const to of [bob.name, group]) await tell(alice, to, `first to ${to}`, bob);
    await rest(alice, bob);
    await alice.close();
    alice.forgeFrame = (frame) => Object.keys(frame).forEach((kind) => delete frame[kind]);
    await alice.start();
    for (const to of [bob.name, bob.name, group]) alice.say(to, "ok");
    await until("the texts are saved", () => alice.updates.filter(({ type }) => type === "done").length === 5);
    await alice.close();
    const backup = structuredClone(alice.records);
    const ids = () => bob.got("text").filter(({ content }) => content.text === "ok").map(({ message }) => message);
    alice.forgeFrame = () => {};
    await alice.start();
    await until("the texts arrive", () => ids().length === 3);
    await alice.close();
    alice.records = backup;
    await alice.start();
    for (const to of [bob.name, group]) await tell(alice, to, `last to ${to}`, bob);
    same(new Set(ids()).size, 3);
}, { hasFaults: true });

scenario("600 messages arrive once and in order while the node is killed 3 times", async () => {
    const people = await signUp("alice", "bob");
    const [alice, bob] = people;
    const texts = numbers(300);
    for (const [i, text] of texts.entries()) {
        alice.say(bob.name, text);
        bob.say(alice.name, text);
        if (i % 100 === 50) {
            await until("messages flow", () => bob.texts.length > i - 50);
            await node.kill();
            node.start();
        }
        await pause(5);
    }
    await until("everything is delivered", () => people.every(({ updates }) =>
        updates.some(({ receipt }) => receipt?.deliveredUpTo >= texts.length)));
    await until("everything has arrived", () => people.every((person) => person.texts.length >= texts.length));
    for (const person of people) same(person.texts, texts);
    // The receipts are confirmed a second later. An error about that frame would come before the next message.
    for (const person of people) await person.skip(1000);
    await until("the receipts are confirmed", () => people.every(({ confirmations }) => confirmations > 0));
    await Promise.all([tell(alice, bob.name, "last", bob), tell(bob, alice.name, "last", alice)]);
    await rest(alice, bob);
});
