import { joinBody, makeSlot, openKey, readBody } from "../../../Sources/Web/encryption/body.js";
import { text, toHex, utf8 } from "../../../Sources/Web/encryption/bytes.js";
import { append, emptyChain, head, linkAnswer, makeEntry } from "../../../Sources/Web/encryption/chain.js";
import { newContact } from "../../../Sources/Web/encryption/contact.js";
import { readContent } from "../../../Sources/Web/encryption/content.js";
import { createDevice } from "../../../Sources/Web/encryption/device.js";
import { fileId, openFile, sealFile } from "../../../Sources/Web/encryption/file.js";
import { openGroupMessage, sealGroupMessage } from "../../../Sources/Web/encryption/group-message.js";
import { acceptSession, beginSession, who } from "../../../Sources/Web/encryption/handshake.js";
import { linkRequest } from "../../../Sources/Web/encryption/linking.js";
import { changeMembers, enterGroup, membersHash, signMembers } from "../../../Sources/Web/encryption/members.js";
import { openMessage, sealMessage } from "../../../Sources/Web/encryption/message.js";
import * as kem from "../../../Sources/Web/encryption/ml-kem.js";
import { encodeView, messageId, openPayload, sealPayload, viewOf } from "../../../Sources/Web/encryption/payload.js";
import { createPrekey, readPrekey } from "../../../Sources/Web/encryption/prekey.js";
import * as primitives from "../../../Sources/Web/encryption/primitives.js";
import { decapsulate, systemRandomness } from "../../../Sources/Web/encryption/randomness.js";
import { keyFor, nextToSend } from "../../../Sources/Web/encryption/ratchet.js";
import { safetyNumber } from "../../../Sources/Web/encryption/safety-number.js";
import { senderKeyId } from "../../../Sources/Web/encryption/sender-key.js";
import { holds, refuses, same, test } from "../suite.js";
import { deviceOf, hex, scripted, vectors } from "../vectors.js";
import { joined, source } from "./file-source.js";

test("primitives give the published results", async () => {
    const { label, x25519, x25519Refused, ed25519, hkdf, aesgcm } = vectors.primitives;
    same(toHex(text(label.text)), label.bytes);
    same(await primitives.dh(hex(x25519.secret), hex(x25519.public)), hex(x25519.shared));
    for (const { public: key, reason } of x25519Refused) {
        await refuses(reason, () => primitives.dh(hex(x25519.secret), hex(key)));
    }
    same(await primitives.signingPublic(hex(ed25519.secret)), hex(ed25519.public));
    const key = await primitives.signingKey(hex(ed25519.secret));
    same(await primitives.sign(key, ed25519.label, hex(ed25519.data)), hex(ed25519.signature));
    await primitives.checkSignature(hex(ed25519.public), hex(ed25519.signature), ed25519.label, hex(ed25519.data));
    same(await primitives.hkdf(hex(hkdf.secret), hex(hkdf.salt), hex(hkdf.info), hkdf.length), hex(hkdf.out));
    same(await primitives.seal(hex(aesgcm.key), hex(aesgcm.plain), hex(aesgcm.aad)), hex(aesgcm.sealed));
    same(await primitives.unseal(hex(aesgcm.key), hex(aesgcm.sealed), hex(aesgcm.aad)), hex(aesgcm.plain));
});

test("ML-KEM-768 gives the published results, ours and the browser's", async () => {
    const { seed, public: key, m, ciphertext, shared, wrongCiphertext } = vectors.primitives.mlkem768;
    same(kem.publicKeyOf(hex(seed)), hex(key));
    same(kem.encapsulate(hex(key), hex(m)), { secret: hex(shared), ciphertext: hex(ciphertext) });
    const wrong = hex(ciphertext);
    wrong[wrongCiphertext.flippedByte] ^= 1;
    for (const open of [kem.decapsulate, decapsulate]) {
        same(await open(hex(seed), hex(ciphertext)), hex(shared));
        same(await open(hex(seed), wrong), hex(wrongCiphertext.shared));
    }
    const made = await systemRandomness.encapsulate(hex(key));
    same(kem.decapsulate(hex(seed), made.ciphertext), made.secret);
});

/**
 * The chain of an account of the vectors after `length` entries.
 *
 * @param {string} user
 * @param {number} length
 */
async function chainOf(user, length) {
    let chain = await emptyChain(user);
    const { steps } = vectors.chains.find((/** @type {any} */ c) => c.user === user);
    for (const { entry } of steps.slice(0, length)) chain = await append(chain, hex(entry));
    return chain;
}

test("device chains grow entry by entry, and refuse the wrong ones", async () => {
    for (const { user, start, identity, steps, next, refused } of vectors.chains) {
        let chain = await emptyChain(user);
        same(head(chain), hex(start));
        for (const { op, device, signer, entry, headAfter, devicesAfter } of steps) {
            const keys = op === 1 ? (await deviceOf(user, device)).keys : undefined;
            same(await makeEntry(chain, await deviceOf(user, signer), BigInt(device), keys), hex(entry));
            chain = await append(chain, hex(entry));
            same(head(chain), hex(headAfter));
            same([...chain.devices.keys()].map(Number).sort((a, b) => a - b), devicesAfter);
        }
        same(chain.heads[1], hex(identity));
        if (next) await append(chain, hex(next));
        for (const { what, entry, reason } of refused ?? []) {
            await refuses(reason, () => append(chain, hex(entry)), what);
        }
    }
});

test("linking gives the published tags", async () => {
    const { code, user, device, request, head: entry, answer } = vectors.link;
    same(await linkRequest(code, user, BigInt(device), (await deviceOf(user, device)).keys), hex(request));
    same(await linkAnswer(code, hex(entry)), hex(answer));
});

test("the safety number is the same for both people", async () => {
    const [a, b] = vectors.safetyNumber.identities.map(hex);
    same(await safetyNumber(a, b), vectors.safetyNumber.number);
    same(await safetyNumber(b, a), vectors.safetyNumber.number);
});

/** @param {any} vector */
async function prekeyOf({ user, device, id, agreeSecret, kemSeed }) {
    const before = /** @type {any} */ ({ id: id - 1 });
    return createPrekey([before], await deviceOf(user, device), scripted([agreeSecret, kemSeed]));
}

test("prekeys are published with the right signature", async () => {
    for (const vector of vectors.prekeys) {
        const { published } = await prekeyOf(vector);
        same(published, hex(vector.prekey));
        const { keys } = await deviceOf(vector.user, vector.device);
        same((await readPrekey(published, vector.user, BigInt(vector.device), keys)).id, vector.id);
    }
});

/**
 * Both sides of a published handshake.
 *
 * @param {any} vector
 */
async function handshake({ from, to, ephemeralSecret, m, ratchetSecret }) {
    const [first, second] = [await deviceOf(from[0], from[1]), await deviceOf(to[0], to[1])];
    const vector = vectors.prekeys.find((/** @type {any} */ p) => p.user === to[0] && p.device === to[1]);
    const prekey = await prekeyOf(vector);
    const read = await readPrekey(prekey.published, second.user, second.device, second.keys);
    const begun = await beginSession(first, second, read, scripted([ephemeralSecret, m, ratchetSecret]));
    return { first, second, begun, accepted: await acceptSession(second, first, prekey, begun.opening), prekey };
}

test("handshakes give the published session keys", async () => {
    for (const vector of vectors.handshakes) {
        const { first, second, begun, accepted, prekey } = await handshake(vector);
        same(who(first), hex(vectors.devices[0].who));
        same(begun.id, hex(vector.sessionId));
        same(begun.opening, hex(vector.opening));
        same(begun.ratchet.root, hex(vector.rootAfterFirstStep));
        same(begun.ratchet.sendChain, hex(vector.firstChainKey));
        same(accepted.id, hex(vector.sessionId));
        same(accepted.ratchet.root, hex(vector.sessionKey));
        const used = { ...prekey, used: [vector.sessionId] };
        await refuses("replay", () => acceptSession(second, first, used, begun.opening));
    }
});

test("the ratchet gives the published keys, with messages late and lost", async () => {
    const { begun, accepted } = await handshake(vectors.handshakes[0]);
    const sides = { alice: begun.ratchet, bob: accepted.ratchet };
    for (const { side, does, header, messageKey, newRatchetSecret, rootAfter, skippedAfter } of vectors.ratchet) {
        const name = /** @type {"alice" | "bob"} */ (side);
        const random = scripted(newRatchetSecret ? [newRatchetSecret] : []);
        const next = does === "sends" ? await nextToSend(sides[name], random) : await keyFor(sides[name], hex(header));
        if (does === "sends") same(/** @type {any} */ (next).header, hex(header));
        same(next.key, hex(messageKey));
        same(next.ratchet.root, hex(rootAfter));
        same(next.ratchet.skipped.size, skippedAfter);
        sides[name] = next.ratchet;
    }
});

test("bodies are made and opened as published", async () => {
    for (const vector of vectors.bodies) {
        const { from, device, to, view, content, payloadKey, slots } = vector;
        const address = { from, device: BigInt(device), to };
        const [own, other] = [await chainOf(from, view.senderEntries), await chainOf(to, view.otherEntries)];
        const seen = await viewOf(own.entries.length, head(own), other.entries.length, head(other));
        same(encodeView(seen), hex(view.bytes));
        const payload = await sealPayload(hex(payloadKey), address, seen, utf8(content));
        same(payload, hex(vector.payload));
        same(await messageId(payload), hex(vector.messageId));
        same(await openPayload(hex(payloadKey), address, payload), { view: seen, content: utf8(content) });

        const read = readBody(hex(vector.body));
        same(read.payload, payload);
        const made = [];
        for (const { reader, messageKey, slot } of slots) {
            const found = read.slots.get(BigInt(reader[1]));
            if (!found) throw new Error("a slot is missing");
            same(await openKey(hex(messageKey), payload, found.sealed, found.start), hex(payloadKey));
            const session = { id: found.session, opening: found.opening };
            made.push(await makeSlot(found.device, session, found.header, hex(messageKey), payload, hex(payloadKey)));
            same(made[made.length - 1], hex(slot));
        }
        same(joinBody(made, payload), hex(vector.body));
    }
});

test("a group's list, sender key and messages are as published", async () => {
    const { group, version, openLink, members: names, membersHash: hash, senderKey, messages, events } = vectors.group;
    const alice = await deviceOf("alice", 1);
    same(await membersHash(group, version, openLink, names), hex(hash));
    same(await signMembers(alice, group, version, openLink, names), hex(vectors.group.signature));
    const chains = { alice: await chainOf("alice", 2), bob: await chainOf("bob", 3) };
    const signer = { chain: chains.alice, device: 1n, signature: hex(vectors.group.signature) };
    let members = await enterGroup({ user: "bob", group, version, openLink, members: names, signer });
    holds(members.agreed, "the list is signed by the member who has added bob");

    const chain = chains.alice;
    same(await senderKeyId(hex(senderKey.public)), senderKey.id);
    const key = { chain: hex(senderKey.chain), n: senderKey.n, public: hex(senderKey.public) };
    const signingKey = await primitives.signingKey(hex(senderKey.secret));
    /** @type {import("../../../Sources/Web/encryption/sender-key.js").OwnSenderKey} */
    let own = { key, signingKey, holders: [], madeAtMs: 0 };
    let theirs = key;
    for (const { payloadKey, content, messageId: id, body, chainAfter } of messages) {
        const random = scripted([payloadKey]);
        const message = { own: alice, chain, members, senderKey: own, content: utf8(content), random };
        const sealed = await sealGroupMessage(message);
        same(sealed.body, hex(body));
        same(sealed.id, hex(id));
        own = sealed.senderKey;
        const opened = await openGroupMessage({
            from: "alice", device: 1n, body: hex(body), chain, members, senderKey: theirs,
        });
        same([opened.content, opened.id, opened.agreement], [readContent(utf8(content)), hex(id), "same"]);
        same(opened.senderKey.chain, hex(chainAfter));
        theirs = opened.senderKey;
    }

    for (const event of events) {
        const [user, device] = event.signer ?? [];
        const by = chains[/** @type {"alice" | "bob"} */ (user)];
        const changed = await changeMembers(members, {
            version: event.version,
            added: event.added,
            removed: event.removed,
            openLink: event.openLink ?? undefined,
            signer: by && { chain: by, device: BigInt(device), signature: hex(event.signature) },
        });
        members = changed.members;
        same(changed.strangers, event.notLetIn);
        same([members.members, members.openLink], [event.membersAfter, event.openLinkAfter]);
        same(members.hashes.get(event.version), hex(event.hashAfter));
    }
});

test("files are stored and opened as published", async () => {
    for (const { size, key, id, stored, storedBytes, storedSha256, storedStart, storedEnd } of vectors.files) {
        const data = Uint8Array.from({ length: size }, (_, i) => i % 251);
        const sealed = await joined(sealFile(hex(key), source(data)));
        if (stored) same(sealed, hex(stored));
        same([sealed.length, await primitives.sha256(sealed)], [storedBytes, hex(storedSha256)]);
        same([sealed.slice(0, 32), sealed.slice(-32)], [hex(storedStart), hex(storedEnd)]);
        same(await fileId(sealFile(hex(key), source(data))), hex(id));
        same(await joined(openFile({ id: hex(id), key: hex(key), size }, source(sealed))), data);
    }
});

test("whole clients write and read the published conversation", async () => {
    /** @type {Record<string, any>} */
    const clients = {};
    const [alice, bob] = [await newContact("alice"), await newContact("bob")];
    const contacts = new Map([["alice", alice], ["bob", bob]]);
    const published = new Map();
    for (const { user, device, random, entry, prekey } of vectors.conversation.clients) {
        const script = scripted(random);
        const own = await createDevice(user, BigInt(device), script);
        const first = await createPrekey([], own, script);
        same([script.left.length, first.published], [0, hex(prekey)]);
        const contact = contacts.get(user) ?? alice;
        same(await makeEntry(contact.chain, own, own.device, own.keys), hex(entry));
        contacts.set(user, { ...contact, chain: await append(contact.chain, hex(entry)) });
        published.set(user, new Map([[own.device, first.published]]));
        clients[user] = { own, prekeys: [first] };
    }
    for (const client of Object.values(clients)) client.contacts = new Map(contacts);

    /** @param {any} step */
    const read = async ({ from, to, content, body }) => {
        const client = clients[to];
        const { device } = clients[from].own;
        const opened = await openMessage({ ...client, from, device, to, body: hex(body), nowMs: 0 });
        same([opened.content, opened.agreement], [readContent(utf8(content)), "same"]);
        opened.contacts.forEach((contact, user) => client.contacts.set(user, contact));
        client.prekeys = opened.prekeys;
    };
    for (const step of vectors.conversation.steps) {
        const client = clients[step.from];
        const random = scripted(step.random);
        const content = utf8(step.content);
        const sealed = await sealMessage({ ...client, to: step.to, prekeys: published, content, nowMs: 0, random });
        same(sealed.body, hex(step.body));
        same(random.left, []);
        sealed.contacts.forEach((contact, user) => client.contacts.set(user, contact));
        if (step.read === "at once") await read(step);
    }
    for (const step of vectors.conversation.steps) if (step.read !== "at once") await read(step);
});
