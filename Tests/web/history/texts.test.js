import { utf8 } from "../../../Sources/Web/encryption/bytes.js";
import { readContent } from "../../../Sources/Web/encryption/content.js";
import { mentionedIn, spansOf, trimmed } from "../../../Sources/Web/history/markup.js";
import { chosenBy, readPoll, toggleVote, writePoll } from "../../../Sources/Web/history/poll.js";
import { isBarred, isOpenToMembers, writersAfter } from "../../../Sources/Web/history/writers.js";
import { same, test } from "../suite.js";
import { load } from "../vectors.js";

/** @param {string} typed */
const shown = (typed) =>
    spansOf(typed).map(({ style, text }) => (style === "plain" ? text : `<${style} ${text}>`)).join("");

test("emphasis counts only at the edges of words", () => {
    same(shown("*a b*, (**c**) _مرحبا_ `*d*`"), "<bold a b>, (<bold c>) <italic مرحبا> <code *d*>");
    const plain = ["2*3*4", "2 * 3 * 4", "a_b_c", "__init__", "https://a.example/_b_", "* a\n* b", "*.js *.py", "**a*"];
    same(plain.map(shown), plain);
});

test("code keeps its indentation", () => {
    same(shown("```python\n  if a:\n\t*b*\n```\nok"), "<block   if a:\n\t*b*>ok");
    same(["\n \n  a\n    b \n", "  a "].map(trimmed), ["  a\n    b", "a"]);
});

test("a mention is a whole user name outside of code and addresses", () => {
    same(mentionedIn("@Ben. (@a.b), *@kim* `@no` me@no.example https://a.example/@no"), ["ben", "a.b", "kim"]);
});

test("a poll is read only in its exact form", () => {
    const poll = { question: "When?", options: [..."abcdefghij"], allowsSeveral: true };
    same(readPoll(writePoll(poll)), poll);
    same(["📊 a\n1️⃣ b", "📊 a\n1️⃣ b\n3️⃣ c", "📊 \n1️⃣ b\n2️⃣ c", `${writePoll(poll)}\nk`].filter(readPoll), []);
});

test("a person has one vote unless the poll allows several", () => {
    const poll = { question: "When?", options: ["a", "b"], allowsSeveral: false };
    same(["2️⃣1️⃣1️⃣", "3️⃣", "👍"].map((reaction) => chosenBy(poll, reaction)), [[0], [], []]);
    same([toggleVote(poll, 1, "1️⃣"), toggleVote(poll, 0, "1️⃣")], ["2️⃣", ""]);
    same(toggleVote({ ...poll, allowsSeveral: true }, 1, "1️⃣"), "1️⃣2️⃣");
});

test("both clients let a member send the same", async () => {
    const vectors = await load("members.json");
    for (const list of ["open", "barred"]) {
        const reactions = vectors[`${list}Reactions`].map((/** @type {string} */ text) => ({ type: "reaction", text }));
        const others = vectors[list].map((/** @type {object} */ json) => readContent(utf8(JSON.stringify(json))));
        same([...reactions, ...others].filter((content) => isOpenToMembers(content) !== (list === "open")), []);
    }
});

test("who writes follows the group's order, and only an admin lifts the rule", () => {
    const writers = { admins: ["ada"], sinceMs: 10 };
    const after = (/** @type {object} */ entry) => writersAfter(writers, { author: "ada", atMs: 11, ...entry })?.admins;
    same([isBarred(writers, "ben", 9), isBarred(writers, "ben", 11), isBarred(writers, "ada")], [false, true, false]);
    same(after({ event: { event: "handedOver", by: "ada", members: ["ben"] } }), ["ben"]);
    same([after({ note: "allWrite" }), after({ note: "allWrite", author: "ben" })], [undefined, ["ada"]]);
});

test("a text with a note of another form is still a text", () => {
    const { text, note } = readContent(utf8('{"type":"text","text":"hi","note":{"a":1}}'));
    same([text, note], ["hi", undefined]);
});
