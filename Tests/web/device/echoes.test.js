// The own messages that come back from a group. These tests need no node.

import { receive } from "../../../Sources/Web/device/receiving.js";
import { State } from "../../../Sources/Web/device/state.js";
import { createDevice } from "../../../Sources/Web/encryption/device.js";
import { systemRandomness } from "../../../Sources/Web/encryption/randomness.js";
import { same, test } from "../suite.js";

test("an echo that waits in its queue reaches the history at once, so that no receipt overtakes it", async () => {
    const own = await createDevice("alice", 1n, systemRandomness);
    const state = new State(own, new Map(), systemRandomness, /** @type {any} */ ({}));
    for (const [n, device] of ["2", "1"].entries()) {
        const origin = { author: "alice", device, stream: "3", n: 1 };
        await receive(state, { from: "~5f0c2a91d3e4b687", device: "9", stream: "1", n: n + 1, origin });
    }
    same(state.held.size, 2);
    const updates = state.updates.map((/** @type {any} */ { type, place }) => [type, place.origin]);
    same(updates, [["returned", ["1", "3", 1]]]);
});
