// Notices that the nodes send in place of another own device's message.

import { receive } from "../../../Sources/Web/device/receiving.js";
import { same } from "../suite.js";
import { scenario, signUp } from "./world.js";

scenario("lost end: a lost copy and a lost note are told, and an expired copy is not", async () => {
    const [alice] = await signUp("alice");
    const copy = { from: alice.name, device: "9", stream: `${2n ** 63n}`, n: 1, kind: "EXPIRED" };
    const origin = { author: alice.name, to: "bob", device: "9", stream: "1", n: 2 };
    for (const [count, frame] of [copy, { ...copy, n: 2, origin }, { ...copy, stream: "2" }].entries()) {
        await alice.connection.ask(({ state }) => receive(state, frame));
        same(alice.events.filter((event) => event === "expired").length, count);
    }
});
