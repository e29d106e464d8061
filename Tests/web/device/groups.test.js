// Signed member lists and sender keys.

import { fromBase64 } from "../../../Sources/Web/encryption/bytes.js";
import { readGroupBody } from "../../../Sources/Web/encryption/group-message.js";
import { password } from "../person.js";
import { holds, same } from "../suite.js";
import { damage, enter, fails, forgeOnce, link, rest, scenario, signUp, tell, unique, until } from "./world.js";

/** @typedef {import("../person.js").Person} Person */

/** @param {Person} admin @param {...Person} others @returns {Promise<string>} */
const create = async (admin, ...others) =>
    (await admin.commands.createGroup("hens", others.map(({ name }) => name))).group;

/** @param {Person} reader @param {Person} writer @returns {boolean} Whether it has the key of the last message. */
function hasKey(reader, writer) {
    const { key } = readGroupBody(fromBase64(writer.sends.filter(({ kind }) => !kind).at(-1).body));
    return reader.device.state.senderKeys.all.some(({ keys }) => keys.some(({ id }) => id === key));
}

scenario("people enter a group in three ways, and a removed member lacks the next key", async () => {
    const [alice, bob, carol, dave] = await signUp("alice", "bob", "carol", "dave");
    await carol.api.patch("me", { privacy: { groups: "nobody", firstMessages: "nobody" } });
    const group = await create(alice, bob, carol);
    await tell(alice, group, "added", bob);
    await carol.commands.acceptRequest(group);
    await tell(carol, group, "invited", alice, bob);
    await dave.commands.joinGroup(group, (await alice.commands.openLink(group)).secret);
    await tell(dave, group, "joined", alice, bob, carol);
    await tell(alice, group, "welcome", bob, carol, dave);
    holds(hasKey(bob, alice), "a member has the key");
    await alice.commands.removeMember(group, bob.name);
    await tell(alice, group, "without bob", carol, dave);
    holds(!hasKey(bob, alice), "the key is new");
    bob.say(group, "still here?");
    await until("bob is refused", () => bob.updates.some(({ code }) => code === "NOT_A_MEMBER"));
    await alice.commands.addMembers(group, [bob.name]);
    await tell(bob, group, "back", alice, carol, dave);
    for (const { events } of [alice, bob, carol, dave]) holds(!/strangers|Differ/.test(`${events}`), `${events}`);
});

scenario("several members speak at once to more devices than a body has slots", async () => {
    const [admin, ...others] = await signUp(...Array(13).fill("hen"));
    const group = await create(admin, ...others);
    const speakers = others.slice(0, 4);
    for (const person of speakers) person.say(group, person.name);
    await until("all have read all", () => others.every((one) => one.texts.length + +speakers.includes(one) === 4));
});

for (const [cluster, divides, firstBytes] of /** @type {[string, boolean, number[]][]} */ ([
    ["that divides messages", true, [5, 2]], ["of an older release", false, [1, 1, 2]],
])) {
    scenario(`a first message to a larger group through a node ${cluster}`, async () => {
        const [admin, ...others] = await signUp(...Array(13).fill("hen"));
        admin.device.state.link.hasLargeGroups &&= divides;
        let requests = 0;
        // The node may answer for only the first users.
        admin.forgeAnswer = (path, answer) => path === "keys" && ++requests && answer.keys.splice(8);
        await tell(admin, await create(admin, ...others), "hello", ...others);
        // The members announce their devices meanwhile, which can cause further requests.
        same(Math.min(requests, 2), divides ? 2 : 0);
        same(admin.sends.map(({ body }) => fromBase64(body)[0]).slice(-firstBytes.length), firstBytes);
    });
}

scenario("a group goes on while the keys of one member cannot be fetched", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    alice.forgeAnswer = (path, answer) => path.includes(carol.name) && delete answer.identity;
    alice.say(await create(alice, bob, carol), "hello");
    await until("it is sent", () => alice.skip(1000).then(() => bob.texts.length && carol.got("waiting").length));
    alice.forgeAnswer = () => {};
    await carol.skip(11_000);
    await until("it is repaired", () => alice.skip(1000).then(() => carol.texts.length));
});

scenario("an invitation from before a device's first list needs the confirmation of a member", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    await carol.api.patch("me", { privacy: { groups: "nobody" } });
    const group = await create(alice, carol);
    await alice.api.patch(`groups/${group}`, { name: "roosters" });
    await alice.commands.addMembers(group, [bob.name]);
    await tell(bob, group, "before", alice);
    await alice.close();
    await carol.commands.acceptRequest(group);
    await until("bob doubts the list", () => bob.trust.held.get(group) === "membersUnconfirmed");
    await alice.start();
    await tell(bob, group, "after", alice, carol);
});

scenario("a withdrawn invitation ends on the server and for the members, and a new one works", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    await carol.api.patch("me", { privacy: { groups: "nobody" } });
    const group = await create(alice, bob, carol);
    await alice.commands.uninvite(group, carol.name);
    await fails("UNKNOWN_REQUEST", carol.commands.acceptRequest(group));
    await until("bob knows", () => bob.device.state.groups.get(group)?.members.leftAt?.has(carol.name));
    await alice.commands.addMembers(group, [carol.name]);
    await carol.commands.acceptRequest(group);
    await tell(bob, group, "welcome", alice, carol);
    await fails("ALREADY_IN_GROUP", alice.commands.uninvite(group, carol.name));
});

scenario("somebody whom no member has signed into a group gets no key", async () => {
    const [alice, bob, eve] = await signUp("alice", "bob", "eve");
    const group = await create(alice, bob);
    await alice.api.post(`groups/${group}/members`, { members: [eve.name] });
    await tell(bob, group, "secret", alice);
    await until("eve has the body", () => eve.got("waiting").length);
    same([hasKey(eve, bob), bob.trust.strangers.get(group)], [false, [eve.name]]);
    same(eve.trust.held.get(group), "membersUnconfirmed");
    await fails("MEMBERS_UNCONFIRMED", eve.commands.openLink(group));
}, { hasFaults: true });

scenario("a removal that the server hides from a member is noticed", async () => {
    const [alice, bob, eve] = await signUp("alice", "bob", "eve");
    const group = await create(alice, bob, eve);
    await tell(alice, group, "before", bob);
    forgeOnce(bob, (message) => (message.kind = "CONTROL"), "GROUP_EVENT");
    await alice.commands.removeMember(group, eve.name);
    await tell(alice, group, "after", bob);
    await bob.skip(31_000);
    same(bob.events, ["added", "membersDiffer"]);
});

scenario("a linked device takes part in a group, and its removal changes the keys", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    const group = await create(alice, bob);
    await tell(bob, group, "before", alice);
    const tablet = await link(alice);
    await tell(tablet, group, "from the tablet", alice, bob);
    await rest(alice, tablet);
    await tell(alice, group, "from the first", bob, tablet);
    await tell(bob, group, "to both", alice, tablet);
    await alice.commands.removeDevice(tablet.account.device, password);
    await until("the group was told", () => bob.device.state.people.get(alice.name)?.isOutdated);
    await tell(bob, group, "after", alice);
    holds(!hasKey(tablet, bob), "the key is new");
});

scenario("a group does not wait for a member without keys, and a lost sender key is repaired", async () => {
    const [[alice, bob], carol] = [await signUp("alice", "bob"), await enter("users", unique("carol"))];
    const group = await create(alice, bob, carol);
    forgeOnce(bob, damage, "CONTROL");
    alice.say(group, "first");
    await until("it waits", () => bob.got("waiting").length);
    await carol.start();
    await until("carol has keys", () => carol.isReady);
    await rest(carol);
    for (const person of [bob, carol]) await person.skip(11_000);
    await until("it is repaired", () => bob.texts.length && carol.texts.length);
    await tell(alice, group, "second", bob, carol);
    same(bob.got("waiting").length, 1);
}, { hasFaults: true });

scenario("a member who was left out gets the message without asking, and a removed one does not", async () => {
    const [alice, bob, carol, dave] = await signUp("alice", "bob", "carol", "dave");
    const group = await create(alice, bob, carol, dave);
    await rest(alice, bob, carol, dave);
    await Promise.all([bob.close(), dave.close()]);
    alice.forgeAnswer = (path, answer) => {
        if ([bob, dave].some(({ name }) => path.startsWith(`users/${name}/keys`))) delete answer.identity;
    };
    alice.say(group, "first");
    await until("the group goes on", async () => {
        await alice.skip(1000);
        return carol.texts.includes("first");
    });
    await alice.commands.removeMember(group, dave.name);
    await rest(alice);
    await alice.close();
    const leftOut = () => alice.device.state.copies.all.flatMap((copy) => copy.leftOut ?? []);
    holds(leftOut().includes(bob.name), "bob is noted");
    alice.forgeAnswer = () => {};
    await alice.start();
    await until("nobody is left out", () => leftOut().length === 0 && alice.isIdle);
    await alice.close();
    holds(!alice.device.state.contacts.get(dave.name)?.sessions.size, "nothing was encrypted for dave");
    await bob.start();
    await until("bob reads it", () => bob.texts.includes("first"));
});

/**
 * Bob has no keys yet when alice writes.
 *
 * @param {(alice: Person, group: string, bob: Person) => Promise<unknown>} end
 */
async function writeEarly(end) {
    const [[alice, carol], bob] = [await signUp("alice", "carol"), await enter("users", unique("bob"))];
    const group = await create(alice, bob, carol);
    await alice.api.put(`groups/${group}/admins/${carol.name}`);
    await tell(alice, group, "early", carol);
    await end(alice, group, bob);
    await bob.start();
    await until("it waits", () => bob.isReady && bob.got("waiting").length && bob.device.state.link.drainedAtMs);
    return { alice, bob };
}

/** @param {Person} alice @param {string} group */
const dissolve = (alice, group) => alice.api.post(`groups/${group}/dissolve`);
/** @param {Person} from @param {Person} to */
const hasWritten = (from, to) => from.sends.some((send) => send.to === to.name);

for (const [cause, end] of /** @type {[string, typeof dissolve][]} */ ([
    ["the group is dissolved", dissolve],
    ["its author has left", (alice, group) => alice.api.delete(`groups/${group}/members/${alice.name}`)],
])) {
    scenario(`a member without keys gets a message although ${cause}`, async () => {
        const { bob } = await writeEarly(end);
        await until("it is repaired", () => bob.skip(11_000).then(() => bob.texts.includes("early")));
    });
}

scenario("a member without keys asks again when the group ends before the answer", async () => {
    let group = "";
    const { alice, bob } = await writeEarly((admin, name) => admin.close().then(() => (group = name)));
    await until("bob has asked", () => bob.skip(11_000).then(() => bob.device.state.unread.all[0].tries));
    await rest(bob);
    await dissolve(alice, group);
    await alice.start();
    await until("it is repaired", () => bob.texts.includes("early"));
});

scenario("a removed member without keys gets no answer", async () => {
    const { alice, bob } = await writeEarly((admin, group, { name }) => admin.commands.removeMember(group, name));
    // As after a dissolution.
    const { unread } = bob.device.state;
    await bob.connection.ask(() => unread.change(unread.all[0].id, { asksDirectly: true }));
    await until("alice is asked", () => bob.skip(11_000).then(() => alice.got("resend").length));
    await rest(alice);
    holds(!hasWritten(alice, bob), "alice is silent");
});

scenario("a removed author is not asked, and cannot write into the group any more", async () => {
    const { alice, bob } = await writeEarly(async (admin, group, { name, api }) => {
        await admin.api.put(`groups/${group}/admins/${name}`);
        await api.delete(`groups/${group}/members/${admin.name}`);
    });
    await until("a try has passed", () => bob.skip(11_000).then(() => bob.device.state.unread.all[0].tries));
    const [{ message, to, json }] = alice.device.state.copies.all;
    alice.say(bob.name, { type: "resent", id: fromBase64(message), to, content: json });
    await tell(alice, bob.name, "behind it", bob);
    same([bob.texts, hasWritten(bob, alice)], [["behind it"], false]);
});

scenario("no question accepts a former member who would have to ask", async () => {
    const { alice, bob } = await writeEarly(async (admin, group, { api }) => {
        await api.patch("me", { privacy: { firstMessages: "contacts" } });
        await dissolve(admin, group);
    });
    await until("a try has passed", () => bob.skip(11_000).then(() => bob.device.state.unread.all[0].tries));
    await rest(bob);
    holds(!hasWritten(bob, alice), "bob has not written");
    await tell(bob, alice.name, "what did you write?", alice);
    await bob.skip(3_600_000);
    await until("it is repaired", () => bob.texts.includes("early"));
});
