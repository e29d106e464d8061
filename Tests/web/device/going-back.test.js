// The server loses the identity of erin, and shows the one that she had before.

import { password } from "../person.js";
import { same } from "../suite.js";
import { link, logIn, rest, scenario, signUp, tell, triesToSend, until } from "./world.js";

/** @typedef {import("../person.js").Person} Person */

/** @param {Person} erin */
async function beginIdentity(erin) {
    await erin.close();
    const again = await logIn(erin);
    await again.commands.newIdentity(password);
    await until("erin has keys", () => again.isReady);
    return again;
}

/**
 * Connects a device again, to a node that tells of a restore and shows these keys.
 *
 * @param {Person} person
 * @param {number} restoredAtMs 0 for none.
 * @param {any} [keys] An answer from entry 0 on.
 */
async function restore(person, restoredAtMs, keys) {
    await person.close();
    person.forgeFrame = ({ welcome }) => welcome && restoredAtMs && Object.assign(welcome, { restoredAtMs });
    person.forgeAnswer = (path, answer) => path.startsWith(`users/${keys?.user}/keys`) && Object.assign(answer, keys);
    person.sends.length = 0;
    await person.start();
}

/** @param {Person} person @returns {Promise<any>} */
const keysOf = (person) => person.api.get(`users/${person.name}/keys`);

/** @param {Person} person @param {string} name */
async function waitsUntilAgreed(person, name) {
    const hasSent = () => person.sends.some(({ to, kind }) => to === name && !kind);
    person.say(name, "secret");
    await until("the device holds or sends", () => person.trust.held.size > 0 || hasSent());
    await triesToSend(person);
    same([person.trust.held.get(name), hasSent()], ["goneBack", false]);
    same(person.got("event").at(-1).content.event, { event: "newIdentity", hasGoneBack: true });
    await person.commands.agree(name);
    await until("the message leaves", hasSent);
    same(person.trust.held.size, 0);
}

scenario("going back: an identity that was known before waits, also if no restore is told", async () => {
    const [alice, erin] = await signUp("alice", "erin");
    await tell(alice, erin.name, "to the first", erin);
    const former = await keysOf(erin);
    await tell(alice, erin.name, "to the second", await beginIdentity(erin));
    await rest(alice);
    await restore(alice, 0, former);
    await waitsUntilAgreed(alice, erin.name);
}, { hasFaults: true });

scenario("going back: an unknown identity waits after a restore, also on devices that have missed it", async () => {
    const [alice, erin] = await signUp("alice", "erin");
    const tablet = await link(alice);
    const former = await keysOf(erin);
    await tablet.commands.safetyNumber(erin.name);
    await rest(alice, tablet);
    await tablet.close();
    await beginIdentity(erin);
    await alice.commands.safetyNumber(erin.name);
    same(alice.events, [], "alice knows only the second identity");
    await restore(alice, 1000, former);
    await until("alice has checked", () => alice.trust.held.size > 0);
    await rest(alice);
    await restore(tablet, 1000, former);
    await waitsUntilAgreed(tablet, erin.name);

    const laptop = await logIn(alice);
    await restore(laptop, 0, former);
    await until("the laptop must be linked", () => laptop.device.state.link.fetched.has(alice.name));
    await link(alice, laptop);
    await until("the laptop is told", () => laptop.trust.held.get(erin.name) === "goneBack");
    await waitsUntilAgreed(alice, erin.name);
}, { hasFaults: true });

scenario("going back: a group leaves the former holder out", async () => {
    const [alice, bob, erin] = await signUp("alice", "bob", "erin");
    const former = await keysOf(erin);
    const second = await beginIdentity(erin);
    const { group } = await alice.commands.createGroup("hens", [bob.name, erin.name]);
    await tell(alice, group, "to all", bob, second);
    await rest(alice);
    await restore(alice, 1000, former);
    await until("alice has checked", () => alice.trust.held.get(erin.name) === "goneBack");
    await tell(alice, group, "secret", bob);
    const holders = alice.device.state.groups.get(group)?.ownKey?.holders;
    same(holders, [`${bob.name} ${bob.account.device}`]);
    await alice.commands.agree(erin.name);
    const accepted = () => alice.updates.filter(({ type }) => type === "identityAccepted");
    await until("the history is told", () => accepted().length > 0);
    same(accepted(), [{ type: "identityAccepted", chat: group, reader: erin.name }]);
}, { hasFaults: true });

scenario("going back: a new identity after a restore does not wait, also with no message in between", async () => {
    const [alice, erin] = await signUp("alice", "erin");
    await tell(alice, erin.name, "to the first", erin);
    await rest(alice);
    await restore(alice, 1000);
    await rest(alice);
    await tell(alice, erin.name, "to the second", await beginIdentity(erin));
    same([alice.events, alice.trust.held.size], [["newIdentity"], 0]);
}, { hasFaults: true });

scenario("going back: an agreement covers only the identity that was shown", async () => {
    const [alice, erin] = await signUp("alice", "erin");
    await tell(alice, erin.name, "to the first", erin);
    const former = await keysOf(erin);
    await tell(alice, erin.name, "to the second", await beginIdentity(erin));
    await rest(alice);
    await restore(alice, 1000, former);
    await until("alice has checked", () => alice.trust.held.get(erin.name) === "goneBack");
    alice.forgeAnswer = () => {};
    alice.say(erin.name, "secret");
    await alice.commands.agree(erin.name);
    const hasSent = () => alice.sends.some(({ to, kind }) => to === erin.name && !kind);
    await until("the device holds or sends", () => alice.trust.held.size > 0 || hasSent());
    same([alice.trust.held.get(erin.name), hasSent()], ["newIdentity", false]);
    await alice.commands.agree(erin.name);
    await until("the message leaves", hasSent);
}, { hasFaults: true });
