// Groups under hostile conditions, written from the specification alone.

import { writeContent } from "../../../Sources/Web/encryption/content.js";
import { openGroupMessage, readGroupBody, sealGroupMessage } from "../../../Sources/Web/encryption/group-message.js";
import { changeMembers, enterGroup, signMembers, withConfirmed } from "../../../Sources/Web/encryption/members.js";
import { signingKey } from "../../../Sources/Web/encryption/primitives.js";
import { systemRandomness as random } from "../../../Sources/Web/encryption/randomness.js";
import { believable, prepareSenderKey, senderKeyLifetimeMs } from "../../../Sources/Web/encryption/sender-key.js";
import { holds, refuses, same, test } from "../suite.js";
import { Client, say, Server } from "./client.js";

const group = "~5f0c2a91d3e4b687";
const readers = [{ user: "bob", device: 11n }, { user: "carol", device: 21n }];

/** Alice, bob and carol in a group that alice has made, and the sender key of alice's device. */
async function threeMembers() {
    const server = new Server();
    const alice = await Client.register(server, "alice", 1n);
    const names = ["alice", "bob", "carol"];
    const signer = await signed(alice, 1, false, names);
    const members = await enterGroup({ user: "bob", group, version: 1, openLink: false, members: names, signer });
    const { senderKey } = await prepareSenderKey(null, readers, 0, random);
    const { chain } = await alice.contact("alice");
    return { server, alice, members, senderKey, chain };
}

/** @param {Client} client @param {number} version @param {boolean} openLink @param {string[]} names */
const signed = async (client, version, openLink, names) => ({
    chain: (await client.contact(client.own.user)).chain,
    device: client.own.device,
    signature: await signMembers(client.own, group, version, openLink, names),
});

/** @param {Awaited<ReturnType<typeof threeMembers>>} world @param {string} text */
async function speak({ alice, chain, members, senderKey }, text) {
    const message = { own: alice.own, chain, members, senderKey, content: writeContent(say(text)), random };
    return sealGroupMessage(message);
}

test("a short text to a group has the promised size", async () => {
    same((await speak(await threeMembers(), "short")).body.length, 301);
});

test("a group message with any byte changed is refused", async () => {
    const world = await threeMembers();
    const { body } = await speak(world, "genuine");
    const { chain, members } = world;
    const known = { from: "alice", device: 1n, chain, members, senderKey: world.senderKey.key };
    for (let at = 0; at < body.length; at++) {
        const changed = body.slice();
        changed[at] ^= 1;
        await refuses(["format", "signature"], () => openGroupMessage({ ...known, body: changed }), `byte ${at}`);
    }
    for (let length = 0; length < body.length; length += 5) {
        const cut = () => openGroupMessage({ ...known, body: body.slice(0, length) });
        await refuses(["format", "signature"], cut, `${length} bytes`);
    }
    same((await openGroupMessage({ ...known, body })).content, say("genuine"));
});

test("messages of a group are read once and in order", async () => {
    const world = await threeMembers();
    const first = await speak(world, "one");
    const second = await speak({ ...world, senderKey: first.senderKey }, "two");
    const { chain, members } = world;
    const known = { from: "alice", device: 1n, chain, members, senderKey: world.senderKey.key };
    const read = await openGroupMessage({ ...known, body: second.body });
    same(read.content, say("two"));
    const later = { ...known, senderKey: read.senderKey };
    await refuses("duplicate", () => openGroupMessage({ ...later, body: second.body }));
    await refuses("duplicate", () => openGroupMessage({ ...later, body: first.body }));
});

test("a member cannot write in another member's name", async () => {
    const world = await threeMembers();
    const { key } = world.senderKey;
    // Bob knows the chain, but has another signing key.
    const forged = { ...world.senderKey, signingKey: await signingKey(random.bytes(32)) };
    const { body } = await speak({ ...world, senderKey: forged }, "not from alice");
    const known = { body, chain: world.chain, members: world.members, senderKey: key };
    await refuses("signature", () => openGroupMessage({ ...known, from: "alice", device: 1n }));
    // A genuine message under another name does not open either.
    const genuine = await speak(world, "from alice");
    const moved = { ...known, body: genuine.body };
    await refuses("tampered", () => openGroupMessage({ ...moved, from: "bob", device: 11n }));
    await refuses("tampered", () => openGroupMessage({ ...moved, from: "alice", device: 2n }));
    const elsewhere = { ...world.members, group: "~0000000000000000" };
    await refuses("tampered", () => openGroupMessage({ ...moved, from: "alice", device: 1n, members: elsewhere }));
});

test("strangers are not heard, and a message waits for its key", async () => {
    const world = await threeMembers();
    const { body } = await speak(world, "hello");
    const known = { from: "alice", device: 1n, body, chain: world.chain };
    const without = await changeMembers(world.members, { version: 2, removed: ["alice"] });
    const senderKey = world.senderKey.key;
    await refuses("members", () => openGroupMessage({ ...known, members: without.members, senderKey }));
    await refuses("session", () => openGroupMessage({ ...known, members: world.members, senderKey: undefined }));
    const waited = await openGroupMessage({ ...known, members: without.members, senderKey, hasWaited: true });
    same(waited.content, say("hello"));
});

test("a new sender key follows when a reader goes, after 1,000 messages and after a week", async () => {
    const { senderKey } = await threeMembers();
    const nameOf = (/** @type {typeof senderKey} */ { key }) => key.public;
    const again = await prepareSenderKey(senderKey, readers, 1, random);
    same([nameOf(again.senderKey), again.missing], [nameOf(senderKey), []]);
    const dave = { user: "dave", device: 31n };
    const more = await prepareSenderKey(senderKey, [...readers, dave], 1, random);
    same([nameOf(more.senderKey), more.missing], [nameOf(senderKey), [dave]]);
    const spent = { ...senderKey, key: { ...senderKey.key, n: 1000 } };
    for (const next of [
        await prepareSenderKey(senderKey, readers.slice(1), 1, random),
        await prepareSenderKey(senderKey, readers, senderKeyLifetimeMs, random),
        await prepareSenderKey(spent, readers, 1, random),
    ]) {
        holds(nameOf(next.senderKey).join() !== nameOf(senderKey).join(), "the key is new");
        same(next.missing.length, next.senderKey.holders.length);
    }
    await refuses("session", async () => speak({ ...(await threeMembers()), senderKey: spent }, "too many"));
});

test("the server can add nobody, and only a member's signature can", async () => {
    const { server, alice, members } = await threeMembers();
    const mallory = await Client.register(server, "mallory", 31n);
    const after = ["alice", "bob", "mallory"];
    const change = { version: 2, added: ["mallory"], removed: ["carol"] };
    const wrong = [
        undefined,
        await signed(mallory, 2, false, after),
        { ...(await signed(alice, 2, false, after)), signature: (await signed(mallory, 2, false, after)).signature },
        { ...(await signed(alice, 2, false, after)), device: 31n },
        await signed(alice, 3, false, after),
        await signed(alice, 2, true, after),
        await signed(alice, 2, false, members.members),
    ];
    for (const signer of wrong) {
        const changed = await changeMembers(members, { ...change, signer });
        same([changed.members.members, changed.strangers], [["alice", "bob"], ["mallory"]]);
    }
    const signer = await signed(alice, 2, false, after);
    same((await changeMembers(members, { ...change, signer })).members.members, after);
    await refuses("members", () => changeMembers(members, { version: 3, removed: ["carol"] }));
    await refuses("members", () => changeMembers(members, { version: 1, removed: ["carol"] }));
});

test("nothing is said before a trusted member has confirmed the list", async () => {
    const world = await threeMembers();
    const shown = { user: "bob", group, version: 1, openLink: false, members: [...world.members.members, "eve"] };
    const unsigned = await enterGroup(shown);
    holds(!unsigned.agreed, "nobody has signed this list");
    await refuses("members", () => speak({ ...world, members: unsigned }, "hello"));
    const { body } = await speak(world, "hello");
    const known = { from: "alice", device: 1n, body, chain: world.chain, senderKey: world.senderKey.key };
    const read = await openGroupMessage({ ...known, members: { ...unsigned, trusted: ["alice"] } });
    same([read.agreement, read.members.agreed], ["fork", false]);

    const honest = await enterGroup({ ...shown, members: world.members.members });
    const confirmed = await openGroupMessage({ ...known, members: { ...honest, trusted: ["alice"] } });
    same([confirmed.agreement, confirmed.members.agreed], ["same", true]);

    const hash = /** @type {Uint8Array} */ (honest.hashes.get(1));
    holds(withConfirmed(honest, [{ group, version: 1, hash }]).agreed, "another own device confirms it");
    holds(!withConfirmed(unsigned, [{ group, version: 1, hash }]).agreed, "that was another list");
});

test("a device speaks only for itself, but own devices pass on all keys", () => {
    const keys = [{ user: "alice", device: 1n }, { user: "alice", device: 2n }, { user: "carol", device: 21n }];
    same(believable(keys, { user: "alice", device: 1n }, "bob"), keys.slice(0, 1));
    same(believable(keys, { user: "bob", device: 11n }, "bob"), keys);
});

test("a body names its sender key", async () => {
    const world = await threeMembers();
    const { body } = await speak(world, "hello");
    same(readGroupBody(body).n, 0);
    await refuses("format", () => readGroupBody(Uint8Array.of(1, ...body.slice(1))));
});
