import { fromBase64, toBase64, utf8 } from "../../../Sources/Web/encryption/bytes.js";
import { entryFrom, savedChats, savedOf } from "../../../Sources/Web/history/transfer.js";
import { cut, merge, parse } from "../../../Sources/Web/recovery/format.js";
import { checkHead, checkPart } from "../../../Sources/Web/recovery/shapes.js";
import { holds, same, test } from "../suite.js";
import { variantsOf } from "../variants.js";
import { load } from "../vectors.js";

// A stolen device can sign and encrypt any backup, so these tests change what is inside.

const { records } = await load("backup.json");

/** @param {any} value @returns {Generator<unknown>} It with one other value, also inside of JSON in base64. */
function* reshaped(value) {
    yield* [undefined, null, true, -1, 1e300, "", "?", [], [null], {}];
    if (typeof value === "string" && value.startsWith("eyJ")) {
        for (const bytes of changed(parse(fromBase64(value)))) yield toBase64(bytes);
    }
    for (const [name, field] of typeof value === "object" ? Object.entries(value) : []) {
        for (const other of reshaped(field)) yield Object.assign(structuredClone(value), { [name]: other });
    }
}

/** @param {unknown} value @returns {Uint8Array[]} */
const changed = (value) =>
    [...reshaped(value)].map((one) => utf8(JSON.stringify(one) ?? "")).concat(...variantsOf(JSON.stringify(value), 40));

/** @template T @param {unknown} seed @param {(value: unknown) => T} check */
function* taken(seed, check) {
    same(check(seed), seed);
    for (const bytes of changed(seed)) {
        try {
            yield check(parse(bytes));
        } catch {
            // It counts as damage, which the person can skip.
        }
    }
}

test("a fuzzed part of a backup is refused, or can be restored and saved again", async () => {
    for (const record of records) {
        for (const part of taken([record], checkPart)) {
            const entries = merge([part, [record]]).flatMap((one) => entryFrom(one, "alice") ?? []);
            const isShown = ({ chat = "", atMs = 1 / 0 }) => chat.at(0) && new Date(atMs).toJSON();
            holds(entries.every(isShown), JSON.stringify(part));
            for (const again of cut(entries.flatMap((entry) => savedOf(entry) ?? []))) checkPart(parse(again));
        }
    }
});

test("a fuzzed head of a backup is refused, or has all that a recovery reads", () => {
    const browser = toBase64(utf8(JSON.stringify({ chats: [{ name: "bob", isMuted: true }], language: "de" })));
    const parts = [{ id: "0a", key: "AQ==" }];
    const seed = { savedAtMs: 1, parts, contents: ["e30="], accepted: ["bob"], apps: { browser } };
    for (const head of taken(seed, checkHead)) {
        const { chats = [] } = head.apps.browser ? parse(fromBase64(head.apps.browser)) : /** @type {any} */ ({});
        const texts = head.accepted.concat(head.parts.map(({ id }) => id), savedChats(chats).map(({ name }) => name));
        holds(texts.every((text) => typeof text === "string"), JSON.stringify(head));
        holds(new Date(head.savedAtMs).toJSON(), `${head.savedAtMs} is a time`);
        for (const content of head.contents) fromBase64(content);
    }
});
