// Messages to a person under hostile conditions, written from the specification alone.

import { joinBody, makeSlot } from "../../../Sources/Web/encryption/body.js";
import { join, text, u32, u64 } from "../../../Sources/Web/encryption/bytes.js";
import { writeContent } from "../../../Sources/Web/encryption/content.js";
import { beginSession } from "../../../Sources/Web/encryption/handshake.js";
import { sealPayload, seedFor } from "../../../Sources/Web/encryption/payload.js";
import { createPrekey, readPrekey } from "../../../Sources/Web/encryption/prekey.js";
import { agreementPublic, sign } from "../../../Sources/Web/encryption/primitives.js";
import { systemRandomness as random } from "../../../Sources/Web/encryption/randomness.js";
import { keyFor, nextToSend } from "../../../Sources/Web/encryption/ratchet.js";
import { viewOfChains } from "../../../Sources/Web/encryption/views.js";
import { describe, holds, refuses, same, test } from "../suite.js";
import { load } from "../vectors.js";
import { Client, dice, say, twoPeople } from "./client.js";

const day = 24 * 3600 * 1000;
const forged = ["format", "tampered", "no slot", "session", "prekey", "zero secret", "duplicate"];

/** @param {Uint8Array} bytes @param {number} at */
function flipped(bytes, at) {
    const out = bytes.slice();
    out[at] ^= 1;
    return out;
}

/** Two people who have both read something, so that messages are short. */
async function talking() {
    const people = await twoPeople();
    await people.bob.read(await people.alice.send("bob", say("hello")));
    await people.alice.read(await people.bob.send("alice", say("hello back")));
    return people;
}

/**
 * Refuses the message for one of the reasons, and changes nothing.
 *
 * @param {Client} client
 * @param {any} message
 * @param {string | string[]} [codes]
 * @param {string} [what]
 */
async function refusesUnchanged(client, message, codes = forged, what = "message") {
    for (const user of [client.own.user, message.from, message.to]) await client.contact(user);
    const before = describe(client.state);
    await refuses(codes, () => client.read(message), what);
    holds(describe(client.state) === before, `${what}: the state is unchanged`);
}

test("a short text has the promised size", async () => {
    const { alice } = await talking();
    same((await alice.send("bob", say("short"))).body.length, 283);
});

test("a message with any byte changed is refused and changes nothing", async () => {
    const { alice, bob } = await talking();
    const message = await alice.send("bob", say("genuine"));
    for (let at = 0; at < message.body.length; at++) {
        await refusesUnchanged(bob, { ...message, body: flipped(message.body, at) }, forged, `byte ${at}`);
    }
    same((await bob.read(message)).content, say("genuine"));
});

test("the first message of a session with a changed byte is refused and changes nothing", async () => {
    const { alice, bob } = await twoPeople();
    const message = await alice.send("bob", say("genuine"));
    for (let at = 0; at < message.body.length; at += 53) {
        await refusesUnchanged(bob, { ...message, body: flipped(message.body, at) }, forged, `byte ${at}`);
    }
    same((await bob.read(message)).content, say("genuine"));
});

test("truncated and lengthened messages are refused", async () => {
    const { alice, bob } = await talking();
    const message = await alice.send("bob", say("genuine"));
    for (let length = 0; length < message.body.length; length += 7) {
        await refusesUnchanged(bob, { ...message, body: message.body.slice(0, length) }, "format", `${length} bytes`);
    }
    for (const more of [1, 160, 65_536]) {
        const body = join(message.body, new Uint8Array(more));
        await refusesUnchanged(bob, { ...message, body }, ["format", "tampered"], `${more} bytes more`);
    }
});

test("a message is read once, also after its session was forgotten", async () => {
    const { alice, bob } = await twoPeople();
    const first = await alice.send("bob", say("once"));
    const second = await alice.send("bob", say("twice"));
    await bob.read(first);
    await refusesUnchanged(bob, first, "duplicate");
    await bob.read(second);
    await refusesUnchanged(bob, second, "duplicate");
    const contact = await bob.contact("alice");
    bob.contacts.set("alice", { ...contact, sessions: new Map() });
    await refusesUnchanged(bob, first, "replay");
    await refusesUnchanged(bob, second, "replay");
});

test("a message opens only for its sender, device and recipient", async () => {
    const { server, alice, bob } = await talking();
    const carol = await Client.register(server, "carol", 21n);
    const tablet = await alice.link(2n);
    const message = await alice.send("bob", say("for bob"));
    await refusesUnchanged(bob, { ...message, from: "carol", device: 21n }, ["session", "tampered"]);
    await refusesUnchanged(bob, { ...message, device: tablet.own.device }, ["session", "tampered"]);
    await refusesUnchanged(bob, { ...message, device: 99n }, "device");
    await refusesUnchanged(bob, { ...message, to: "carol" }, ["tampered"]);
    await refusesUnchanged(carol, message, "no slot");
    await bob.read(message);
});

test("nobody can put another payload behind a slot", async () => {
    const { alice, bob } = await talking();
    const [one, two] = [await alice.send("bob", say("one")), await alice.send("bob", say("two"))];
    const swapped = join(one.body.slice(0, 107), two.body.slice(107));
    await refusesUnchanged(bob, { ...one, body: swapped }, "tampered");
});

test("a changed lifetime is refused", async () => {
    const { alice, bob } = await talking();
    const message = await alice.send("bob", { ...say("gone soon"), lifetimeS: 60 });
    await refusesUnchanged(bob, message, "tampered");
    await refusesUnchanged(bob, { ...message, lifetimeS: 1 }, "tampered");
    same((await bob.read({ ...message, lifetimeS: 60 })).content.text, "gone soon");
});

test("bodies with too many, too few or equal slots are refused", async () => {
    const { alice, bob } = await talking();
    const message = await alice.send("bob", say("genuine"));
    const slot = message.body.slice(2, 107);
    const payload = message.body.slice(107);
    for (const count of [0, 2, 11, 12, 255]) {
        const body = join(Uint8Array.of(1, count), ...Array.from({ length: count }, () => slot), payload);
        await refusesUnchanged(bob, { ...message, body }, "format", `${count} slots`);
    }
});

test("numbers beyond a chain's end are refused before any work", async () => {
    const { alice, bob } = await talking();
    const message = await alice.send("bob", say("genuine"));
    // The header begins behind format, count, device, flag and session.
    const header = 2 + 17;
    for (const [before, n] of [[0, 1000], [0, 2 ** 32 - 1], [1001, 0], [2 ** 32 - 1, 0]]) {
        const body = message.body.slice();
        body.set(join(u32(before), u32(n)), header + 32);
        await refusesUnchanged(bob, { ...message, body }, "format", `${before}, ${n}`);
    }
});

test("an X25519 key of zeros is refused on both sides", async () => {
    const { server, alice, bob } = await twoPeople();
    const message = await alice.send("bob", say("genuine"));
    const body = message.body.slice();
    body.fill(0, 2 + 17, 2 + 17 + 32);
    await refusesUnchanged(bob, { ...message, body }, "zero secret");

    // A prekey that is signed well, but has no real key.
    const prekey = (await createPrekey([], bob.own, random)).published.slice(0, 1220);
    prekey.fill(0, 4, 36);
    const signature = await sign(bob.own.signingKey, "Roost 1 prekey", join(text("bob"), u64(11n), prekey));
    server.publish("bob", 11n, join(prekey, signature));
    const carol = await Client.register(server, "carol", 21n);
    await refuses("zero secret", () => carol.send("bob", say("hello")));
});

test("a prekey that the device has not signed is refused", async () => {
    const { server, alice, bob } = await twoPeople();
    const mallory = await Client.register(server, "mallory", 31n);
    server.publish("bob", 11n, mallory.prekeys[0].published);
    await refuses("signature", () => alice.send("bob", say("hello")));
    server.publish("bob", 11n, flipped(bob.prekeys[0].published, 700));
    await refuses("signature", () => alice.send("bob", say("hello")));
    server.prekeys.delete("bob");
    await refuses("prekey", () => alice.send("bob", say("hello")));
});

test("a removed device reads nothing new, and is heard only until drained", async () => {
    const { alice, bob } = await talking();
    const tablet = await alice.link(2n);
    const early = await tablet.send("bob", say("sent before"));
    const late = await tablet.send("bob", say("held back by the server"));
    await alice.remove(2n);
    same((await bob.read(early)).content, say("sent before"));
    await refusesUnchanged(tablet, await bob.send("alice", say("secret")), "no slot");
    bob.drained();
    await refusesUnchanged(bob, late, "device");
});

test("a device that was linked later is written to, and the sender is told of it", async () => {
    const { alice, bob } = await talking();
    const before = await alice.send("bob", say("to one device"));
    const tablet = await bob.link(12n);
    await refusesUnchanged(tablet, before, "no slot");
    await bob.contact("bob");
    holds((await bob.read(before)).answer, "alice does not know of the tablet, so bob answers");
    await alice.read(await bob.send("alice", { type: "answer" }, { only: [{ user: "alice", device: 1n }] }));
    const after = await alice.send("bob", say("to both"));
    same((await tablet.read(after)).content, say("to both"));
    same((await bob.read(after)).content, say("to both"));
});

test("the own other devices read what was sent", async () => {
    const { alice, bob } = await talking();
    const tablet = await alice.link(2n);
    const message = await alice.send("bob", say("from the phone"));
    same((await tablet.read(message)).content, say("from the phone"));
    same((await bob.read(message)).content, say("from the phone"));
    const note = await alice.send("alice", say("to myself"));
    same((await tablet.read(note)).content, say("to myself"));
});

test("readers notice hidden and forked device chains", async () => {
    const { server, alice, bob } = await talking();
    const entries = /** @type {Uint8Array[]} */ (server.chains.get("alice"));
    await alice.link(2n);
    const message = await alice.send("bob", say("with a tablet"));
    server.chains.set("alice", entries);
    same((await bob.read(message)).agreement, "hidden");

    // A thief of alice's key shows bob another second entry.
    const known = alice.contacts;
    alice.contacts = new Map();
    await alice.link(3n);
    await bob.contact("alice");
    alice.contacts = known;
    server.chains.set("alice", known.get("alice")?.chain.entries ?? []);
    same((await bob.read(await alice.send("bob", say("again")))).agreement, "fork");
});

test("two devices that begin at once agree on one session", async () => {
    const { alice, bob } = await twoPeople();
    const [one, two] = [await alice.send("bob", say("one")), await bob.send("alice", say("two"))];
    same((await alice.read(two)).content, say("two"));
    same((await bob.read(one)).content, say("one"));
    for (let i = 0; i < 3; i++) {
        await bob.read(await alice.send("bob", say("still here")));
        await alice.read(await bob.send("alice", say("me too")));
    }
    const ids = [alice, bob].map(({ contacts }, i) => {
        const [sessions] = [...(contacts.get(i === 0 ? "bob" : "alice")?.sessions.values() ?? [])];
        return sessions[0].id;
    });
    same(ids[0], ids[1]);
});

test("sessions are replaced after two weeks and when their chain is full", async () => {
    const { alice, bob } = await talking();
    const short = (await alice.send("bob", say("short"))).body.length;
    alice.nowMs = bob.nowMs = 14 * day;
    const renewed = await alice.send("bob", say("after two weeks"));
    same(renewed.body.length, short + 1124);
    await bob.read(renewed);
    await alice.read(await bob.send("alice", say("answer")));
    let message = renewed;
    for (let i = 0; i <= 100; i++) message = await alice.send("bob", say("one-way"));
    same(message.body.length, short);
    holds((await bob.read(message)).answer, "bob answers after 100 messages without one");

    const contact = await alice.contact("bob");
    const [session] = contact.sessions.get(11n) ?? [];
    const full = { ...session, ratchet: { ...session.ratchet, sent: 1000 } };
    alice.contacts.set("bob", { ...contact, sessions: new Map([[11n, [full]]]) });
    message = await alice.send("bob", say("too many"));
    same(message.body.length, short + 1124);
    same((await bob.read(message)).content, say("too many"));
});

test("an opening under another session's id is refused", async () => {
    const { server, alice, bob } = await twoPeople();
    const { keys } = bob.own;
    const prekey = await readPrekey(bob.prekeys[0].published, "bob", 11n, keys);
    server.prekeys.clear();
    // A sender who follows the rules but for the id.
    const session = { ...(await beginSession(alice.own, bob.own, prekey, random)), id: random.bytes(8) };
    const payloadKey = random.bytes(32);
    const address = { from: "alice", device: 1n, to: "bob" };
    const [{ chain }, theirs] = [await alice.contact("alice"), await alice.contact("bob")];
    const content = writeContent(say("hello"));
    const payload = await sealPayload(payloadKey, address, await viewOfChains(chain, theirs.chain), content);
    const { header, key } = await nextToSend(session.ratchet, random);
    const slot = await makeSlot(11n, session, header, key, payload, payloadKey);
    await refusesUnchanged(bob, { ...address, body: joinBody([slot], payload) }, "tampered");
});

test("nobody makes a new ratchet key twice without an answer", async () => {
    const { alice, bob } = await talking();
    await bob.read(await alice.send("bob", say("turned")));
    const [{ ratchet }] = (await bob.contact("alice")).sessions.get(1n) ?? [];
    const another = join(await agreementPublic(random.bytes(32)), u32(0), u32(0));
    await refuses("tampered", () => keyFor(ratchet, another));
});

test("the keys of at most 2,000 skipped messages are kept, the oldest go first", async () => {
    const { alice, bob } = await talking();
    const messages = [];
    for (let i = 0; i < 4; i++) messages.push(await alice.send("bob", say(`message ${i}`)));
    await bob.read(messages[1]);
    const contact = await bob.contact("alice");
    const [session] = contact.sessions.get(1n) ?? [];
    const others = Array.from({ length: 1999 }, (_, i) => /** @type {const} */ ([`other ${i}`, new Uint8Array(32)]));
    const skipped = new Map([...session.ratchet.skipped, ...others]);
    const crowded = { ...session, ratchet: { ...session.ratchet, skipped } };
    bob.contacts.set("alice", { ...contact, sessions: new Map([[1n, [crowded]]]) });
    same((await bob.read(messages[3])).content, say("message 3"));
    same((await bob.contact("alice")).sessions.get(1n)?.[0].ratchet.skipped.size, 2000);
    await refusesUnchanged(bob, messages[0], "duplicate");
    same((await bob.read(messages[2])).content, say("message 2"));
});

test("ordinary messages move to a renewed session only after its answer", async () => {
    const { alice, bob } = await talking();
    const renewal = await alice.send("bob", { type: "answer" }, { renew: true });
    same((await alice.send("bob", say("on the old session"))).body.length, 283);
    holds((await bob.read(renewal)).answer, "bob answers the opening");
    await alice.read(await bob.send("alice", { type: "answer" }));
    const id = (/** @type {Uint8Array} */ body) => body.slice(11, 19);
    same(id((await alice.send("bob", say("on the new one"))).body), id(renewal.body));
});

test("old prekeys are deleted a week after their replacement", async () => {
    const { alice, bob } = await twoPeople();
    const late = await alice.send("bob", say("late"));
    bob.nowMs = 7 * day;
    await bob.replacePrekey();
    bob.nowMs = 14 * day - 1;
    bob.drained();
    same(bob.prekeys.map(({ id }) => id), [1, 2]);
    bob.nowMs = 14 * day;
    bob.drained();
    same(bob.prekeys.map(({ id }) => id), [2]);
    await refusesUnchanged(bob, late, "prekey");
});

test("everything arrives once, in random order, with losses, between several devices", async () => {
    for (const seed of [1, 2]) {
        const roll = dice(seed);
        const { alice, bob } = await twoPeople();
        const devices = [alice, bob, await alice.link(2n), await bob.link(12n)];
        const waiting = new Map(devices.map((client) => [client, /** @type {any[]} */ ([])]));
        let read = 0;
        for (let step = 0; step < 150; step++) {
            const client = devices[roll(4)];
            const queue = waiting.get(client) ?? [];
            if (roll(2) === 0 || queue.length === 0) {
                const message = await client.send(roll(2) === 0 ? "alice" : "bob", say(`message ${step}`));
                for (const [other, inbox] of waiting) {
                    const isReader = [message.to, message.from].includes(other.own.user) && other !== client;
                    if (isReader && roll(10) > 0) inbox.push({ ...message, step });
                }
            } else {
                const [message] = queue.splice(roll(Math.min(queue.length, 4)), 1);
                same((await client.read(message)).content, say(`message ${message.step}`));
                if (roll(5) === 0) await refusesUnchanged(client, message, "duplicate");
                read++;
            }
        }
        holds(read > 40, `${read} messages were read`);
    }
});

test("a stored draft has one key for each view, and keeps it once it is sealed", async () => {
    const stored = { key: Uint8Array.from((await load("../released/records/browser-draft")).seed.key) };
    const [one, other] = [1, 2].map((own) => ({ own, other: 1, hash: new Uint8Array(16) }));
    const first = await seedFor(stored, one, random);
    same([await seedFor(stored, one, random), await seedFor(first, other, random)], [first, first]);
    const keys = [stored, first, await seedFor(stored, other, random)].map(({ key }) => `${key}`);
    same(new Set(keys).size, 3);
});
