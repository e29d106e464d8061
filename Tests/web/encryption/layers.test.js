// Chains, contents, codes, files and ML-KEM under hostile conditions, written from the specification alone.

import { join, toHex, utf8 } from "../../../Sources/Web/encryption/bytes.js";
import { append, emptyChain, makeEntry } from "../../../Sources/Web/encryption/chain.js";
import { mayChange, readContent, writeContent } from "../../../Sources/Web/encryption/content.js";
import { createDevice } from "../../../Sources/Web/encryption/device.js";
import { fileId, openFile, paddedLength, sealFile, storedLength } from "../../../Sources/Web/encryption/file.js";
import { shake128 } from "../../../Sources/Web/encryption/keccak.js";
import { createLinkCode, readLinkCode } from "../../../Sources/Web/encryption/linking.js";
import { decapsulate, encapsulate, publicKeyOf } from "../../../Sources/Web/encryption/ml-kem.js";
import { systemRandomness as random } from "../../../Sources/Web/encryption/randomness.js";
import { holds, refuses, same, test } from "../suite.js";
import { joined, source } from "./file-source.js";

test("a chain has 1 to 6 devices, and each is signed by one of them", async () => {
    const devices = await Promise.all([1n, 2n, 3n, 4n, 5n, 6n, 7n].map((id) => createDevice("alice", id, random)));
    const [first, second] = devices;
    let chain = await emptyChain("alice");
    const foreign = await makeEntry(chain, second, 1n, first.keys);
    await refuses("chain", () => append(chain, foreign), "signed by another device");
    await refuses("chain", async () => append(chain, await makeEntry(chain, first, 1n)), "begins with a removal");
    const other = await emptyChain("bob");
    await refuses("chain", async () => append(chain, await makeEntry(other, first, 1n, first.keys)), "another account");
    for (const { device, keys } of devices.slice(0, 6)) {
        chain = await append(chain, await makeEntry(chain, first, device, keys));
    }
    const seventh = await makeEntry(chain, first, 7n, devices[6].keys);
    await refuses("chain", () => append(chain, seventh), "a seventh device");
    const impostor = { ...first, signingKey: second.signingKey };
    await refuses("signature", async () => append(chain, await makeEntry(chain, impostor, 2n)), "a stolen id");
    for (const id of [2n, 3n, 4n, 5n, 6n]) chain = await append(chain, await makeEntry(chain, first, id));
    await refuses("chain", async () => append(chain, await makeEntry(chain, first, 1n)), "no device left");
    await refuses("chain", async () => append(chain, await makeEntry(chain, first, 2n, second.keys)), "comes again");
    same(chain.devices.size, 1);
});

test("strange contents are unknown, never an error", () => {
    for (const content of [
        "", "null", "7", "[]", '"text"', "{", '{"type":7}', '{"type":"text"}', '{"type":"text","text":7}',
        '{"type":"__proto__","text":"x"}', '{"type":"constructor"}', '{"type":"toString"}',
        '{"type":"text","text":"x","about":"AAAA"}', '{"type":"text","text":"x","lifetimeS":-1}',
        '{"type":"reaction","about":"AAAAAAAAAAAAAAAAAAAAAA==","text":null}', '{"type":"hologram"}',
        '{"type":"group keys","keys":{"length":1}}', "[".repeat(60_000),
        JSON.stringify({ type: "resend", ids: Array(201).fill("AAAAAAAAAAAAAAAAAAAAAA==") }),
    ]) {
        same(readContent(utf8(content)), { type: "unknown" }, content.slice(0, 80));
    }
    same(readContent(Uint8Array.of(0xff, 0xfe)), { type: "unknown" });
    for (const byte of [0x01, 0x80, 0xff]) {
        const json = join(utf8('{"type":"text","text":"yes","x":"a'), Uint8Array.of(byte), utf8('"}'));
        same(readContent(json), { type: "unknown" });
    }
    same(readContent(utf8('{"type":"text","text":"yes","text":"no"}')), { type: "text", text: "no" });
    same(readContent(utf8('{"type":"text","text":"x","__proto__":{"a":1},"b":2}')), { type: "text", text: "x" });
});

test("contents keep their bytes and long numbers", () => {
    const file = { type: "file", id: random.bytes(32), key: random.bytes(32), size: 2n ** 40n, name: "a\u0000<b>.jpg" };
    same(readContent(writeContent(file)), file);
    const key = { group: "~1", user: "bob", device: 2n ** 64n - 1n, chain: file.id, n: 3, public: file.key };
    same(readContent(writeContent({ type: "group keys", keys: [key] })), { type: "group keys", keys: [key] });
});

test("edits and deletions count only from the author and in time", () => {
    const [original, minute] = [{ from: "alice", sentAtMs: 1_000_000 }, 60_000];
    const after = (/** @type {number} */ minutes) => ({ from: "alice", sentAtMs: 1_000_000 + minutes * minute });
    same([mayChange("edit", after(15), original), mayChange("edit", after(15.1), original)], [true, false]);
    same([mayChange("deletion", after(2880), original), mayChange("deletion", after(2881), original)], [true, false]);
    same(mayChange("edit", { ...after(1), from: "bob" }, original), false);
    same(mayChange("text", after(1), original), false);
});

test("link codes are read as people type them", async () => {
    const code = createLinkCode(random);
    same(readLinkCode(` ${code.replace(/..../g, "$& ").toLowerCase()} `), code);
    for (const typed of ["", code.slice(1), `${code}A`, code.replace(/./, "1")]) {
        await refuses("format", () => readLinkCode(typed), typed);
    }
});

test("a file with a changed, missing or moved part is refused", async () => {
    const [key, data] = [random.bytes(32), new Uint8Array(200_000).fill(7)];
    const stored = await joined(sealFile(key, source(data)));
    const id = await fileId(sealFile(key, source(data)));
    const file = { id, key, size: data.length };
    /** @param {Uint8Array} bytes @param {object} [changes] */
    const open = (bytes, changes) => () => joined(openFile({ ...file, ...changes }, source(bytes)));
    same((await open(stored)()).length, data.length);

    const chunk = 65_552;
    const moved = join(stored.slice(chunk, 2 * chunk), stored.slice(0, chunk), stored.slice(2 * chunk));
    const flipped = stored.slice();
    flipped[stored.length - 1] ^= 1;
    await refuses("tampered", open(moved), "chunks moved");
    await refuses("tampered", open(flipped), "a changed byte");
    await refuses("format", open(stored.slice(0, -1)), "a byte missing");
    await refuses("format", open(stored.slice(0, 3 * chunk)), "the last chunk missing");
    await refuses("format", open(new Uint8Array()), "nothing");
    await refuses("tampered", open(stored, { key: random.bytes(32) }), "another key");
    for (const size of [-1, 0.5, Number.NaN, 0, 300_000, 2 ** 60]) {
        await refuses("format", open(stored, { size }), `${size} bytes`);
    }
    // The same with a right id, as a sender could craft it.
    const { sha256 } = await import("../../../Sources/Web/encryption/primitives.js");
    await refuses("tampered", open(moved, { id: await sha256(await sha256(moved)) }), "crafted");
});

test("a file of any size takes little memory", async () => {
    const key = random.bytes(32);
    let largest = 0;
    const size = 12_345_678;
    const data = {
        size,
        read: async (/** @type {number} */ start, /** @type {number} */ end) => {
            largest = Math.max(largest, end - start);
            return new Uint8Array(end - start).fill(start % 251);
        },
    };
    let total = 0;
    for await (const piece of sealFile(key, data)) total += piece.length;
    same([total, largest], [storedLength(size), 65_536]);
});

test("padding adds at most 12 % and leaves few lengths", () => {
    const lengths = new Set();
    for (let size = 2; size < 100_000; size += 7) {
        const padded = paddedLength(size);
        holds(padded >= size && padded <= size * 1.12, `${size} becomes ${padded}`);
        lengths.add(padded);
    }
    holds(lengths.size < 250, `${lengths.size} lengths`);
    same([paddedLength(0), paddedLength(1), paddedLength(9), paddedLength(2 ** 40 + 1)], [0, 1, 10, 2 ** 40 + 2 ** 34]);
});

test("ML-KEM-768 agrees with other implementations on 100 random keys and ciphertexts", () => {
    // Go's crypto/mlkem has this test, and others repeat it. Each round adds the key, the ciphertext, its secret, and
    // the secret of a random ciphertext.
    const input = shake128();
    const results = [];
    for (let i = 0; i < 100; i++) {
        const seed = input.read(64);
        const key = publicKeyOf(seed);
        const { ciphertext, secret } = encapsulate(key, input.read(32));
        if (i % 10 === 0) same(decapsulate(seed, ciphertext), secret);
        results.push(key, ciphertext, secret, decapsulate(seed, input.read(1088)));
    }
    same(toHex(shake128(...results).read(32)), "1114b1b6699ed191734fa339376afa7e285c9e6acf6ff0177d346696ce564415");
});

test("ML-KEM-768 refuses broken keys and lengths", async () => {
    const seed = random.bytes(64);
    const key = publicKeyOf(seed);
    // The first coefficient is 4095, beyond the modulus.
    const beyond = join(Uint8Array.of(0xff, key[1] | 0x0f), key.slice(2));
    for (const broken of [beyond, key.slice(1), join(key, Uint8Array.of(0)), new Uint8Array()]) {
        await refuses("format", () => encapsulate(broken, random.bytes(32)));
        await refuses("format", () => random.encapsulate(broken));
    }
    await refuses("format", () => decapsulate(seed, new Uint8Array(1087)));
});
