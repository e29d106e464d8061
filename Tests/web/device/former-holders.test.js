// Bob is away while fay writes to him, and an operator gives her name out again.

import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { fetchKeys } from "../../../Sources/Web/device/fetching.js";
import { day, hour } from "../../../Sources/Web/device/state.js";
import { readFrame } from "../../../Sources/Web/protocol/frames.js";
import { holds, same } from "../suite.js";
import { enter, link, node, rest, roost, scenario, signUp, tell, triesToSend, until } from "./world.js";

/** @typedef {import("../person.js").Person} Person */

/** @param {Person} person */
async function release(person, verbs = ["delete", "release"]) {
    await person.close();
    for (const verb of verbs) {
        const words = ["user", verb, person.name, "--yes", "--data", `${node.directory}/data`];
        same(await new Promise((resolve) => spawn(roost, words, { stdio: "ignore" }).once("exit", resolve)), 0, verb);
    }
}

/** @param {Person} former */
async function succeed(former) {
    await release(former);
    const next = await (await enter("users", former.name)).start();
    await until("the next holder has keys", () => next.isReady);
    return next;
}

/** @param {Person} from @param {string} to @param {string} text */
async function leave(from, to, text) {
    from.say(to, text);
    await rest(from);
}

/** @param {Person} person @param {...string} texts */
const reads = (person, ...texts) => until(`${texts} arrive`, () => texts.every((text) => person.texts.includes(text)));

/** @param {Person} person @param {string} name */
const hasSentTo = (person, name) => person.sends.some(({ to, kind }) => to === name && !kind);

scenario("former holders: two are read in their order, whatever the order of the backlog", async () => {
    const [bob, carol, fay] = await signUp("bob", "carol", "fay");
    await rest(bob);
    await bob.close();
    await leave(fay, bob.name, "of the first");
    const { group } = await fay.commands.createGroup("hens", [bob.name, carol.name]);
    await tell(fay, group, "to the group", carol);
    const second = await succeed(fay);
    await leave(second, bob.name, "of the second");
    const third = await succeed(second);
    await leave(third, bob.name, "of the third");

    // The present holder's message comes first, and the nodes answer for her before the rest is here.
    /** @type {string[]} */
    const late = [];
    bob.forgeFrame = (frame) => {
        if (!frame.drained && (!frame.message || frame.message.device === third.account.device)) return;
        late.push(JSON.stringify(frame));
        for (const key of Object.keys(frame)) delete frame[key];
        frame.pong = {};
    };
    await bob.start();
    const isAnswered = () => bob.device.state.link.failed.has(fay.name) || bob.texts.length > 0;
    await until("the nodes have answered", () => isAnswered() && late.some((text) => text.includes('"drained"')));
    bob.forgeFrame = () => {};
    for (const text of late) bob.connection.tell((session, nowMs) => session.received(readFrame(text), nowMs));

    await reads(bob, "of the first", "to the group", "of the second", "of the third");
    same(bob.texts.slice(-2), ["of the second", "of the third"]);
    await tell(bob, group, "from bob", carol);
    bob.say(fay.name, "secret");
    await triesToSend(bob);
    same([[...bob.trust.held], hasSentTo(bob, fay.name)], [[[fay.name, "newHolder"]], false]);
    await bob.commands.agree(fay.name);
    await reads(third, "secret");
});

scenario("former holders: a deleted one shows the release before it", async () => {
    const [bob, fay] = await signUp("bob", "fay");
    await rest(bob);
    await bob.close();
    await leave(fay, bob.name, "of the first");
    const second = await succeed(fay);
    await leave(second, bob.name, "of the second");
    const path = `users/${fay.name}/keys`;
    const { releasedAtMs } = await bob.api.get(path);
    await release(second, ["delete"]);
    same((await bob.api.get(path)).releasedAtMs, releasedAtMs);
    await bob.start();
    await reads(bob, "of the first", "of the second");
    same(bob.texts, ["of the first", "of the second"]);
});

scenario("former holders: a chain that cannot be fetched holds the next one back only for a time", async () => {
    const [bob, fay] = await signUp("bob", "fay");
    await rest(bob);
    await bob.close();
    await leave(fay, bob.name, "of the first");
    await leave(await succeed(fay), bob.name, "of the next");
    let failures = 0;
    bob.forgeAnswer = (path) => {
        if (!path.includes("formerDevices")) return;
        // From the second request on, a minute has passed.
        if (failures++ > 0) bob.device.state.link.times.set(`former ${fay.name}`, 0);
        throw Object.assign(new Error("a region is cut off"), { code: "UNAVAILABLE" });
    };
    await bob.start();
    await reads(bob, "of the next");
    holds(failures > 1, "the request is repeated");
}, { hasFaults: true });

scenario("former holders: a verified one's later device is read, and the next holder waits", async () => {
    const [bob, fay] = await signUp("bob", "fay");
    await tell(bob, fay.name, "hello", fay);
    const { state } = bob.device;
    const { identity } = await bob.api.get(`users/${fay.name}/keys`);
    await rest(bob, fay);
    await bob.connection.ask(() => state.people.change(fay.name, { verified: identity }));
    await bob.close();
    const tablet = await link(fay);
    await leave(tablet, bob.name, "of the tablet");
    await tablet.close();
    await leave(await succeed(fay), bob.name, "of the next");
    await bob.start();
    await reads(bob, "of the tablet");
    await until("bob is asked", () => bob.trust.held.get(fay.name) === "newHolder");
    same(bob.texts, ["of the tablet"]);
    await bob.commands.agree(fay.name);
    await reads(bob, "of the next");
});

for (const reason of ["goneBack", "newHolder"]) {
    scenario(`former holders: the question about one (${reason}) stays until its messages are read`, async () => {
        const [bob, carol, fay] = await signUp("bob", "carol", "fay");
        await tell(bob, fay.name, "hello", fay);
        const { group } = await carol.commands.createGroup("hens", [bob.name]);
        await tell(carol, group, "from carol", bob);
        const { identity } = await bob.api.get(`users/${fay.name}/keys`);
        await rest(bob, fay);
        const restored = { restoredAtMs: 1000 };
        if (reason === "goneBack") bob.forgeFrame = ({ welcome }) => welcome && Object.assign(welcome, restored);
        else await bob.connection.ask(() => bob.device.state.people.change(fay.name, { verified: identity }));
        await bob.close();
        const second = await succeed(fay);
        await leave(second, bob.name, "of the second");
        await carol.commands.addMembers(group, [fay.name]);
        await until("she is in the group", () => second.device.state.groups.get(group));
        await tell(second, group, "to the group", carol);
        await rest(second);
        const third = await succeed(second);
        await leave(third, bob.name, "of the third");
        await tell(carol, group, "the group goes on");

        // No author would have a copy any more.
        bob.clockMs += 15 * day;
        await bob.start();
        await reads(bob, "the group goes on");
        // The person takes hours, and the nodes answer for the third one again.
        for (let hours = 0; hours < 7; hours++) {
            await bob.close();
            bob.clockMs += hour;
            await bob.start();
            await until("the backlog is here", () => bob.device.state.link.drainedAtMs);
            await bob.skip(11_000);
        }
        await bob.connection.ask(({ state }) => fetchKeys(state, fay.name));
        bob.say(fay.name, "secret");
        await triesToSend(bob);
        same([bob.trust.held.get(fay.name), bob.texts.some((text) => text.startsWith("of the"))], [reason, false]);

        await bob.commands.agree(fay.name);
        await reads(bob, "of the second", "to the group", "of the third");
        await triesToSend(bob);
        same([bob.trust.held.get(fay.name), third.texts], ["newHolder", []]);
        await bob.commands.agree(fay.name);
        await reads(third, "secret");
    }, { hasFaults: true });
}

scenario("former holders: one who goes while the question about her is open is still read", async () => {
    const [bob, fay] = await signUp("bob", "fay");
    await tell(bob, fay.name, "hello", fay);
    const { identity } = await bob.api.get(`users/${fay.name}/keys`);
    await rest(bob, fay);
    await bob.connection.ask(({ state }) => state.people.change(fay.name, { verified: identity }));
    const second = await succeed(fay);
    await leave(second, bob.name, "of the second");
    await until("bob is asked", () => bob.trust.held.get(fay.name) === "newHolder");
    await leave(await succeed(second), bob.name, "of the third");
    // One failed request, long after the first one, gives nothing up.
    await bob.skip(61_000);
    await until("bob is connected", () => bob.device.state.link.drainedAtMs);
    bob.forgeAnswer = (path) => {
        if (!path.includes("formerDevices")) return;
        bob.forgeAnswer = () => {};
        throw Object.assign(new Error("a node restarts"), { code: "UNAVAILABLE" });
    };
    await bob.commands.agree(fay.name);
    await reads(bob, "of the second", "of the third");
});

scenario("former holders: the agreement to the present one opens her messages to a group without her", async () => {
    const [bob, carol, fay] = await signUp("bob", "carol", "fay");
    await tell(bob, fay.name, "hello", fay);
    const { identity } = await bob.api.get(`users/${fay.name}/keys`);
    await rest(bob, fay);
    await bob.connection.ask(({ state }) => state.people.change(fay.name, { verified: identity }));
    const next = await succeed(fay);
    const { group } = await carol.commands.createGroup("hens", [bob.name, fay.name]);
    await until("she is in the group", () => next.device.state.groups.get(group));
    await tell(next, group, "to the group", carol);
    await until("her key and her text wait", () => bob.device.state.unread.size === 2);
    await next.close();
    await bob.commands.agree(fay.name);
    await reads(bob, "to the group");
}, { hasFaults: true });

scenario("former holders: a next holder without keys gets nothing for the former one's devices", async () => {
    const [bob, carol, fay] = await signUp("bob", "carol", "fay");
    await rest(bob);
    await bob.close();
    await leave(fay, bob.name, "of the first");
    await release(fay);
    await enter("users", fay.name);
    await bob.start();
    await reads(bob, "of the first");
    const { isFormer } = JSON.parse(`${readFileSync("Tests/released/records/browser-former-holder")}`);
    same(bob.records.get(`person ${fay.name}`)?.isFormer, isFormer);
    const { group } = await bob.commands.createGroup("hens", [carol.name, fay.name]);
    await tell(bob, group, "to the group", carol);
    same(bob.device.state.groups.get(group)?.ownKey?.holders, [`${carol.name} ${carol.account.device}`]);
    bob.say(fay.name, "secret");
    await triesToSend(bob);
    holds(!hasSentTo(bob, fay.name), "the text waits");
});

scenario("former holders: a message that the server holds back leads no device back", async () => {
    const [bob, fay] = await signUp("bob", "fay");
    let late = "";
    bob.forgeFrame = (frame) => {
        if (frame.message?.device !== fay.account.device) return;
        late = JSON.stringify(frame);
        delete frame.message;
        frame.pong = {};
    };
    await leave(fay, bob.name, "of the first");
    await until("the message is held back", () => late);
    const next = await succeed(fay);
    await tell(next, bob.name, "of the next", bob);
    await release(next);
    const identity = () => bob.device.state.contacts.get(fay.name)?.chain.heads[1];
    const before = identity();
    await bob.connection.tell((session, nowMs) => session.received(readFrame(late), nowMs));
    await until("the message is given up", () => bob.device.state.unread.size > 0);
    same([bob.texts, identity(), bob.events], [["of the next"], before, []]);
}, { hasFaults: true });
