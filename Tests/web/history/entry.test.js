// What messages do to a conversation, without a database.

import { readContent, writeContent } from "../../../Sources/Web/encryption/content.js";
import { contentOf } from "../../../Sources/Web/history/body.js";
import { changed, entryOf, placeOf } from "../../../Sources/Web/history/entry.js";
import { holds, same, test } from "../suite.js";

const user = "mira";
const frame = { from: "jonas", device: "9", stream: "3", n: 4, sentAtMs: 1_000_000 };

/**
 * @param {any} fields
 * @param {string} [text]
 */
const message = ({ kind, ...fields }, text = "") =>
    ({ ...placeOf({ ...frame, ...fields }, user, 5_000_000), content: contentOf({ to: user, kind, body: { text } }) });
const entry = (fields = {}, text = "soup") => ({ ...entryOf(message(fields, text), user, 5_000_000), key: 1 });

test("only the author changes a message, and only in time", () => {
    const edit = message({ n: 5, kind: "EDIT" }, "stew");
    same(changed(entry(), edit)?.text, "stew");
    holds(changed(entry(), edit)?.isEdited, "an edited message says so");
    same(changed(entry(), { ...edit, author: "karin" }), undefined, "an edit by somebody else");
    same(changed(entry(), { ...edit, chat: "karin" }), undefined, "an edit from another conversation");
    const late = message({ n: 5, kind: "EDIT", sentAtMs: 1_900_001 }, "stew");
    same(changed(entry(), late), undefined, "an edit after 15 minutes");
});

test("an own deletion as an admin puts no earlier one in doubt", () => {
    const deletion = message({ n: 5, kind: "DELETION" });
    const again = (/** @type {any} */ line) => changed(line, { ...deletion, isByAdmin: "doubtful" });
    const lines = [entry(), again(entry()), changed(entry(), deletion)];
    same(lines.map((line) => again(line)?.isByAdmin), ["doubtful", "doubtful", true]);
});

test("a deleted message keeps nothing of its content", () => {
    const reacted = changed(entry(), message({ kind: "REACTION" }, "❤️"));
    const gone = changed(/** @type {any} */ (reacted), message({ n: 5, kind: "DELETION" }));
    same([gone?.type, gone?.text, gone?.reactions, gone?.unread], ["gone", "", undefined, undefined]);
    same(changed(/** @type {any} */ (gone), message({ n: 6, kind: "EDIT" }, "soup")), undefined,
        "an edit afterwards");
});

test("everybody has one reaction, and an empty one takes it back", () => {
    const react = (/** @type {any} */ entry, /** @type {string} */ author, /** @type {string} */ text) =>
        changed(entry, { ...message({ kind: "REACTION" }, text), author });
    let reacted = react(entry(), "jonas", "😂");
    reacted = react(reacted, "mira", "❤️");
    reacted = react(reacted, "jonas", "👍");
    same(reacted?.reactions, { mira: "❤️", jonas: "👍" });
    same(react(reacted, "mira", "")?.reactions, { jonas: "👍" });
});

test("messages find their conversation and their author", () => {
    const origin = { author: "lena", to: "~5f", device: "17", stream: "1", n: 12 };
    const inGroup = message({ from: "~5f", origin });
    same([inGroup.chat, inGroup.author, inGroup.origin, inGroup.received],
        ["~5f", "lena", ["17", "1", 12], ["9", "3", 4]]);
    const copy = message({ from: user, origin: { ...origin, author: user, to: "jonas" } });
    same([copy.chat, copy.author, copy.received], ["jonas", user, undefined]);
    same(entryOf(copy, user, 0).unread, undefined, "one's own message is not unread");
    same(message({ from: user }).chat, user, "a note to oneself");
    same(message({ origin }).author, "jonas", "the author outside groups");
});

test("a file keeps its fields, and a name that was cut inside a character stays readable", () => {
    const file = { id: new Uint8Array(32).fill(1), key: new Uint8Array(32), size: 5, name: "🐔🐔".slice(0, 3) };
    const content = readContent(writeContent(contentOf({ to: user, body: { text: "", file } })));
    same(entryOf({ ...message({}), content }, user, 0).file, { ...file, name: "🐔\ufffd" });
});
