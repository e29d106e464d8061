// Member lists whose changes the server has lost, or whose signers are gone.

import { receive } from "../../../Sources/Web/device/receiving.js";
import { day } from "../../../Sources/Web/device/state.js";
import { withNote } from "../../../Sources/Web/encryption/body.js";
import { utf8 } from "../../../Sources/Web/encryption/bytes.js";
import { password } from "../person.js";
import { holds, same } from "../suite.js";
import { logIn, rest, scenario, signUp, tell, until } from "./world.js";

/** @param {import("../person.js").Person} person @param {string} from @param {object} event */
const give = (person, from, event) =>
    person.connection.ask(({ state }) =>
        receive(state, { from, kind: "GROUP_EVENT", body: utf8(JSON.stringify(event)) }),
    );

const versionNow = () => Math.floor((Date.now() - Date.UTC(2020, 0)) / 1000);

for (const hasLink of [false, true]) {
    scenario(`lost changes: one device has seen a removal, with the link ${hasLink ? "open" : "closed"}`, async () => {
        const people = await signUp("alice", "bob", "eve");
        const [alice, bob, eve] = people;
        const { group } = await alice.commands.createGroup("hens", [bob.name, eve.name]);
        if (hasLink) await alice.commands.openLink(group);
        await tell(alice, group, "before", bob, eve);
        await rest(...people);
        const [savedVersion, by, list] = [hasLink ? 3 : 2, alice.name, people.map(({ name }) => name)];
        await give(bob, group, { event: "removed", by, members: [eve.name], version: savedVersion + 1 });
        const restored = { event: "restored", by, list, hasLink, savedVersion, version: versionNow() };
        for (const person of [alice, eve, bob]) await give(person, group, restored);
        holds(alice.events.includes("restored"), "she is told in any case");
        await until("she is warned", () => alice.events.includes("returned") && alice.trust.held.has(group));
        await alice.commands.agree(group);
        await tell(alice, group, "eve may stay", bob, eve);
        await bob.skip(1);
        same(bob.trust.held.get(group), "membersUnconfirmed");

        // He warns again, and her answer lasts.
        await give(bob, group, restored);
        await bob.commands.agree(group);
        await tell(bob, group, "all right", alice);
        await tell(alice, group, "good", bob, eve);
    });
}

scenario("lost changes: a warning holds messages only from a member, and in the week after a restore", async () => {
    const people = await signUp("alice", "bob", "eve");
    const [alice, bob, eve] = people;
    const { group } = await alice.commands.createGroup("hens", [bob.name, eve.name]);
    await tell(alice, group, "before", bob, eve);
    await rest(...people);
    /** @param {number} version */
    const restore = (version) =>
        give(bob, group, { event: "restored", by: alice.name, list: people.map(({ name }) => name), version });
    /** @param {string} author @param {string} name @param {number} sentAtMs */
    const warn = async (author, name, sentAtMs) => {
        const body = withNote(Uint8Array.of(1, 0, ...utf8(name.padEnd(176))), 0);
        const frame = { from: group, origin: { author, to: group }, kind: "CONTROL", body, sentAtMs };
        await bob.connection.ask(({ state }) => receive(state, frame));
        await bob.skip(1);
        return [bob.events.filter((event) => event === "returned").length, bob.trust.held.has(group)];
    };
    await restore(10);
    same(await warn(eve.name, alice.name, Date.UTC(2020, 0)), [0, false], "no restore leads to this version");
    await restore(versionNow());
    same(await warn("stranger", alice.name, Date.now()), [0, false], "from a stranger");
    same(await warn(eve.name, bob.name, Date.now()), [0, false], "about himself");
    for (const days of [8, 9]) same(await warn(eve.name, alice.name, Date.now() + days * day), [1, false], "late");
    same(await warn(alice.name, eve.name, Date.now() + 6 * day), [2, true], "in time");
});

scenario("lost changes: a new device asks about the members whom a lost one has added", async () => {
    const [ada, first] = await signUp("ada", "bob");
    /** @type {object[]} */
    const events = [];
    first.forgeFrame = ({ message }) => message?.kind === "GROUP_EVENT" && events.push(JSON.parse(atob(message.body)));
    const { group } = await first.commands.createGroup("hens", [ada.name]);
    await until("he has both events", () => events.length >= 2);
    await first.close();
    const bob = await logIn(first);
    await bob.commands.newIdentity(password);
    await until("he knows the group", () => bob.isReady && bob.trust.held.has(group));
    await rest(bob);
    await bob.connection.ask(({ state }) => state.groups.delete(group));
    for (const event of events) await give(bob, group, event);
    await until("he is asked", () => bob.trust.unconfirmed.get(group)?.includes(ada.name));
    await bob.commands.agree(group);
    await tell(bob, group, "back", ada);
    await tell(ada, group, "welcome", bob);
});
