// A device goes on with the sample of its settings.

import { readFileSync } from "node:fs";
import { followBlocks, learnBlocks, wasBlocked } from "../../../Sources/Web/device/blocks.js";
import { incomingOf } from "../../../Sources/Web/device/receiving.js";
import { withNote } from "../../../Sources/Web/encryption/body.js";
import { followRestore } from "../../../Sources/Web/session/restores.js";
import { same } from "../suite.js";
import { scenario, signUp } from "./world.js";

scenario("settings: those of a restore and a block open", async () => {
    const sample = JSON.parse(`${readFileSync("Tests/released/records/browser-settings")}`);
    const [mira] = await signUp("mira");
    await mira.close();
    Object.assign(mira.records.get("self"), sample);
    await mira.start();
    await mira.commands.catchUp();
    same([mira.trust.isRestoreNew, mira.trust.lostSinceMs], [true, sample.lostSinceMs]);

    same((await mira.commands.forBackup()).knownCode, sample.knownCode);

    const { state } = mira.device;
    const [{ user: from, startMs, endMs }] = sample.blocks;
    const isRefused = (/** @type {number} */ atMs) =>
        wasBlocked(state, incomingOf(state, { from, body: withNote(Uint8Array.of(1, 1, 1), atMs) }));
    same([startMs - 1, startMs, endMs].map(isRefused), [false, true, false]);
    followBlocks(state, [from], endMs + 10);
    followBlocks(state, [], endMs + 20);
    followBlocks(state, [from], endMs + 5);
    same([9, 10, 19, 20].map((ms) => isRefused(endMs + ms)), [false, true, true, false]);

    // This backup has her last change.
    await mira.commands.knowRestore();
    const history = { async *everyEntry() {}, chats: async () => [] };
    const time = { backupAtMs: sample.changedAtMs + 1, restoredAtMs: sample.changedAtMs + 2, generation: 2 };
    await mira.connection.ask((device) => followRestore(device, history, time, true));
    same([state.self.isRestoreNew, state.self.restores?.slice(0, -1)], [false, sample.restores]);
});

scenario("settings: a refused copy leaves one gap when a list shows that its block had ended", async () => {
    const { refusedCopies } = JSON.parse(`${readFileSync("Tests/released/records/refused-copies")}`).browser;
    const [mira] = await signUp("mira");
    const { state } = mira.device;
    state.changeSelf({ refusedCopies });
    const [{ user, firstSentAtMs: startMs }, { firstSentAtMs: endMs }] = refusedCopies;
    const gaps = [{ startMs }, { startMs: endMs, endMs }, { startMs: endMs, endMs }].map((block) => {
        learnBlocks(state, [{ user, ...block }]);
        return state.updates.splice(0).flatMap((/** @type {any} */ { message }) => message?.content.event ?? []);
    });
    same(gaps, [[], [{ event: "lost", count: 1 }], []]);
});

scenario("settings: a device goes on with the recovery code for which release 0.7 has saved", async () => {
    const [mira] = await signUp("mira");
    await mira.close();
    mira.records.set("backup", { code: "7165055921202458059" });
    await mira.start();
    same((await mira.commands.forBackup()).knownCode, "7165055921202458059");
});
