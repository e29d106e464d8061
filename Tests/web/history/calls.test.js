import { callLine } from "../../../Sources/Web/calls/lines.js";
import { afterSignal, isRinging, ringMs } from "../../../Sources/Web/history/calls.js";
import { same, test } from "../suite.js";

/** @type {import("../../../Sources/Web/history/entry.js").Entry} */
const ring = { key: 1, chat: "ben", author: "ben", type: "text", text: "", atMs: 0, call: { id: "a" } };

test("a call whose caller has vanished stops ringing and counts as missed", () => {
    same([callLine(ring, ringMs - 1), callLine(ring, ringMs)], ["Incoming voice call", "Missed voice call"]);
});

test("a message in a group never rings", () => same(isRinging({ ...ring, chat: "~1" }, 0), false));

test("the caller's end decides a call's line in any order", () => {
    const end = { step: "end", reason: "ended", durationS: 3725 };
    const [offer, decline] = [{ step: "offer" }, { step: "end", reason: "declined" }];
    for (const order of [[offer, decline, end], [decline, end, offer], [end, offer, decline]]) {
        const call = order.reduce((line, signal) => afterSignal(line, signal, signal === end), { id: "a" });
        same(callLine({ ...ring, call }, 0), "Voice call, 1:02:05");
    }
});
