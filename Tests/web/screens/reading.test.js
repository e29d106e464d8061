// When a conversation on the screen sends `read`.

import { isReadDue } from "../../../Sources/Web/screens/chat/reading.js";
import { same, test } from "../suite.js";

const chat = { stored: { "9 1": 5 }, seen: { "9 1": 4 } };

/** @param {number} n @returns {Parameters<typeof isReadDue>[1]} */
const line = (n, fields = {}) => [{ author: "jonas", type: "text", received: ["9", "1", n], ...fields }];

test("a message that nobody sees causes a read only if presence is shown to everybody", () => {
    const imported = line(5, { received: ["8", "1", 5] });
    for (const entries of [[], line(4), line(5, { againAtMs: 1 }), line(5, { type: "waiting" }), imported]) {
        const audiences = ["everyone", "contacts", "nobody", undefined];
        same(audiences.map((audience) => isReadDue(chat, entries, "mira", audience)), [true, false, false, false]);
    }
});

test("a visible message causes a read although presence is hidden", () => {
    same(isReadDue({ ...chat, unread: 1 }, [], "mira", "nobody"), true, "unread");
    same(isReadDue(chat, line(5), "mira", "nobody"), true, "repaired");
    same(isReadDue(chat, line(5, { author: "mira", againAtMs: 1 }), "mira", "nobody"), true, "own, in a group");
});
