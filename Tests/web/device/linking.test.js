// The devices of an account.

import { readBody } from "../../../Sources/Web/encryption/body.js";
import { fromBase64 } from "../../../Sources/Web/encryption/bytes.js";
import { readReport, states } from "../../../Sources/Web/encryption/report.js";
import { password } from "../person.js";
import { holds, same } from "../suite.js";
import { fails, forgeOnce, link, logIn, rest, scenario, signUp, tell, triesToSend, until } from "./world.js";

scenario("a linked device reads and writes, and a removed one gets no slot", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    const tablet = await logIn(alice);
    await tell(alice, bob.name, "hello", bob);
    await tell(bob, alice.name, "before", alice);
    await tablet.commands.startLinking();
    await fails("BAD_CODE", alice.commands.addDevice("hens"));
    await fails("WRONG_CODE", alice.commands.addDevice("A".repeat(20)));
    await link(alice, tablet);
    await until("bob was told", () => bob.device.state.readers(alice.name).length === 2);
    await tell(bob, alice.name, "to both", alice, tablet);
    same(tablet.got("waiting").map(({ message }) => message), [alice.got("text")[0].message], "a line for `before`");
    const places = tablet.updates.filter(({ type }) => type === "keepPlace");
    same(places.map(({ about }) => about), [bob.got("text")[0].message], "a place for `hello`");
    await tell(tablet, bob.name, "from the tablet", bob, alice);
    await tell(alice, alice.name, "a note", tablet);

    const phone = await link(tablet);
    await until("the first device shows the third", () => alice.trust.newDevices.join() === phone.account.device);
    await rest(alice, bob, tablet, phone);
    await fails("WRONG_CREDENTIALS", alice.commands.removeDevice(tablet.account.device, "wrong horse"));
    await alice.commands.removeDevice(tablet.account.device, password);
    await phone.commands.logOut();
    // The nodes need not tell anybody of a change. Alice tells her contacts when she has seen it.
    await alice.commands.safetyNumber(alice.name);
    await until("bob was told of both", () => bob.device.state.readers(alice.name).length === 1);
    await tell(alice, bob.name, "both are gone", bob);
    await tell(bob, alice.name, "after", alice);
    same([...readBody(fromBase64(bob.sends.at(-1).body)).slots.keys()], [BigInt(alice.account.device)]);
});

scenario("linking a device removes one that is logged out from the chain", async () => {
    const [alice] = await signUp("alice");
    const lost = await link(alice);
    await lost.close();
    await alice.api.delete(`devices/${lost.account.device}`, { password });
    const tablet = await link(alice);
    await until("the list shows the new device", () => alice.trust.devices.includes(tablet.account.device));
    same(alice.trust.devices, [alice.account.device, tablet.account.device]);
});

scenario("a new device does not trust a chain without the answer to its code", async () => {
    const [alice] = await signUp("alice");
    const tablet = await logIn(alice);
    tablet.forgeAnswer = (_, link) => (link.answer &&= btoa("x".repeat(32)));
    tablet.say(alice.name, "secret");
    await alice.commands.addDevice((await tablet.commands.startLinking()).code);
    await until("the answer is refused", () => tablet.trust.standing === "forged");
    same(tablet.sends, []);
    await tablet.commands.startLinking().catch(() => {});
    await until("the device has logged out", () => tablet.errors.some(({ code }) => code === "STOPPED 4007"));
});

scenario("a slow new device gets the verified marks, and only from its own account", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await alice.commands.safetyNumber(bob.name);
    await alice.commands.verify(bob.name);
    const tablet = await logIn(alice);
    const { code } = await tablet.commands.startLinking();
    await tablet.close();
    await alice.commands.addDevice(code);
    await alice.skip(20_000);
    await alice.connection.until((state) => state.link.fetching.size === 0);
    await tablet.start();
    await until("the mark arrives", () => tablet.trust.verified.length);
    bob.say(alice.name, { type: "verified", people: [{ user: "eve", identity: new Uint8Array(32) }] });
    await tell(bob, alice.name, "hello", tablet);
    same(tablet.trust.verified, [bob.name]);
});

scenario("a device that was away when it was added is linked later, and shows what it was left out of", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await tell(alice, bob.name, "hello", bob);
    const tablet = await logIn(alice);
    const { code } = await tablet.commands.startLinking();
    await tablet.close();
    await alice.commands.addDevice(code);
    await alice.skip(20_000);
    await tell(alice, bob.name, "left out", bob);
    await alice.close();
    tablet.clockMs += 11 * 60_000;
    await tablet.start();
    await until("it is linked", () => tablet.trust.standing === "listed");
    await until("it has a line", () => tablet.got("waiting").length > 0);
    same(tablet.got("waiting").map(({ message }) => message), [bob.got("text")[1].message]);
}, { hasFaults: true });

scenario("messages for too few devices are encrypted again, and keep their order", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await bob.commands.safetyNumber(alice.name);
    const tablet = await link(alice);
    for (const text of ["1", "2"]) bob.say(alice.name, text);
    await tell(bob, alice.name, "3", alice, tablet);
    holds(bob.errors.some(({ code }) => code === "STALE_KEYS"), "the node has refused the first one");
    // A server could deliver the refused body too. Readers drop it by its id.
    const first = bob.updates.find(({ message }) => message?.content.text === "1").message.id;
    const ids = bob.updates.flatMap(({ id, fields }) => (id === first && fields?.message) || []);
    same([ids.length > 1, new Set(ids).size], [true, 1]);
    same([alice.texts, tablet.texts], [["1", "2", "3"], ["1", "2", "3"]]);
});

scenario("the server cannot move a copy to another conversation through a repair", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    const tablet = await link(alice);
    forgeOnce(tablet, ({ origin }) => (origin.to = "carol"));
    alice.say(bob.name, { type: "erasure" });
    await until("it waits", () => tablet.got("waiting").length);
    await tablet.skip(11_000);
    await until("it is sent again", () => tablet.got("resent").length);
    same([tablet.got("erasure"), tablet.got("lost").length], [[], 1]);
}, { hasFaults: true });

scenario("lost keys mean a new device, and a new identity stops those who have verified the old one", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    for (const other of [bob, carol]) await tell(alice, other.name, "old", other);
    for (const other of [bob, carol]) await other.commands.safetyNumber(alice.name);
    await bob.commands.verify(alice.name);
    await alice.close();
    alice.records.clear();
    await alice.start();
    await until("the device has stopped", () => alice.errors.some(({ code }) => code === "STOPPED 4007"));

    const again = await logIn(alice);
    await again.commands.newIdentity(password);
    again.say(bob.name, "new");
    await tell(again, carol.name, "new", carol);
    await until("bob is asked", () => bob.trust.held.get(alice.name) === "newIdentity");
    await bob.commands.verify(alice.name, false);
    await until("alice is told that her message waits", () => again.updates.some(({ type }) => type === "report"));
    bob.say(alice.name, "is it you?");
    await triesToSend(bob);
    same(bob.sends.map(({ body }) => readReport(fromBase64(body))?.state), [states.waiting], "only a report has left");
    same([bob.texts, bob.events, carol.events], [["old"], ["newIdentity"], ["newIdentity"]]);
    await fails("CHANGED_MEANWHILE", carol.commands.verify(alice.name));
    same(await bob.commands.safetyNumber(alice.name), await again.commands.safetyNumber(bob.name));
    await bob.commands.verify(alice.name);
    await until("both arrive", () => bob.texts.length === 2 && again.texts.length === 1);
    same(bob.trust.verified, [alice.name]);
});

scenario("a connected sender writes to a new identity that is away", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await tell(bob, alice.name, "old", alice);
    await alice.close();
    const again = await logIn(alice);
    await again.commands.newIdentity(password);
    await again.close();
    const before = bob.sends.length;
    bob.say(alice.name, "new");
    await until("it has left", () => bob.sends.length > before && bob.isIdle);
    await bob.close();
    await again.start();
    await until("it opens without a repair", () => again.texts.includes("new"));
});

scenario("a removed device is forgotten after a day without `drained`, also across a restart", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    const tablet = await link(alice);
    await bob.close();
    bob.forgeFrame = (frame) => delete frame.drained;
    await tablet.commands.logOut();
    await (await bob.start()).commands.safetyNumber(alice.name);
    for (const isAccepted of [true, false]) {
        await bob.close();
        bob.clockMs += 13 * 3600_000;
        const { removed } = await (await bob.start()).connection.ask(({ state }) => state.chain(alice.name));
        same(!!removed.get(BigInt(tablet.account.device)), isAccepted);
    }
});
