// The devices of an account.

import { readBody } from "../../../Sources/Web/encryption/body.js";
import { fromBase64 } from "../../../Sources/Web/encryption/bytes.js";
import { password } from "../person.js";
import { holds, same } from "../suite.js";
import { fails, link, logIn, rest, scenario, signUp, tell, until } from "./world.js";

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
    same(tablet.got("waiting"), []);
    await tell(tablet, bob.name, "from the tablet", bob, alice);
    await tell(alice, alice.name, "a note", tablet);

    const phone = await link(tablet);
    await until("the first device shows the third", () => alice.trust.newDevices.join() === phone.account.device);
    await rest(alice, bob, tablet, phone);
    await fails("WRONG_CREDENTIALS", alice.commands.removeDevice(tablet.account.device, "wrong horse"));
    await alice.commands.removeDevice(tablet.account.device, password);
    await phone.commands.logOut();
    await tell(alice, bob.name, "both are gone", bob);
    await tell(bob, alice.name, "after", alice);
    same([...readBody(fromBase64(bob.sends.at(-1).body)).slots.keys()], [BigInt(alice.account.device)]);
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

scenario("messages for too few devices are encrypted again, and keep their order", async () => {
    const [alice, bob] = await signUp("alice", "bob");
    await bob.commands.safetyNumber(alice.name);
    const tablet = await link(alice);
    for (const text of ["1", "2"]) bob.say(alice.name, text);
    await tell(bob, alice.name, "3", alice, tablet);
    holds(bob.errors.some(({ code }) => code === "STALE_KEYS"), "the node has refused the first one");
    same([alice.texts, tablet.texts], [["1", "2", "3"], ["1", "2", "3"]]);
});

scenario("lost keys mean a new device, and a new identity stops those who have verified the old one", async () => {
    const [alice, bob, carol] = await signUp("alice", "bob", "carol");
    for (const other of [bob, carol]) await tell(alice, other.name, "old", other);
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
    bob.say(alice.name, "is it you?");
    await bob.skip(1000);
    same([bob.sends, bob.texts, bob.events, carol.events], [[], ["old"], ["newIdentity"], ["newIdentity"]]);
    await bob.commands.agree(alice.name);
    await until("both arrive", () => bob.texts.length === 2 && again.texts.length === 1);
    same(bob.trust.verified, []);
});
