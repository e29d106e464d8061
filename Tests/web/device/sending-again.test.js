// A device hears that the server may have lost its messages.

import { followRestore } from "../../../Sources/Web/session/restores.js";
import { password } from "../person.js";
import { same } from "../suite.js";
import { logIn, rest, scenario, signUp, tell, until } from "./world.js";

/** @param {import("../person.js").Person} person It is killed as soon as it has heard of the restore. */
async function restore(person) {
    await rest(person);
    const history = { async *everyEntry() {}, chats: async () => [] };
    await person.connection.ask(async (device) => {
        device.state.link.isOnline = false;
        await followRestore(device, history, { backupAtMs: 1, restoredAtMs: 2 }, false);
    });
    await person.close();
    await rest(await person.start());
}

scenario("sending again: a message keeps its id, and no later member or identity gets it", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    const { group } = await alice.commands.createGroup("hens", [bob.name]);
    await tell(alice, group, "to the group", bob);
    await tell(alice, carol.name, "to carol", carol);
    await restore(alice);
    await until("both have come again", () => bob.texts.length + carol.texts.length === 4);
    for (const reader of [bob, carol]) same(new Set(reader.got("text").map(({ message }) => message)).size, 1);

    await carol.close();
    const next = await logIn(carol);
    await next.commands.newIdentity(password);
    await until("carol has keys", () => next.isReady);
    await alice.commands.addMembers(group, [carol.name]);
    await restore(alice);
    await tell(alice, group, "later", next);
    await tell(alice, carol.name, "last", next);
    same(next.texts, ["later", "last"]);
    same(alice.updates.filter(({ code }) => code === "READERS_CHANGED").length, 2);
}, { hasFaults: true });
