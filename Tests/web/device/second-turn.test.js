// Opens the sample of the drafts and copies that a restore concerns. These tests need no node.
//
// Alice has sent "Egg 1" to Bob, and "Egg 2" to the hens while Carol's keys could not be fetched. "Egg 3" to the hens
// and a request to Bob were posted, but no `sent` came. Then Dave joined the hens, and Erin was removed from the coop.
// The sample has her `records` at that time, the `changes` by a restore that lost all this, and the nodes' `keys`.

import { Device } from "../../../Sources/Web/device/device.js";
import { agreeToGroup } from "../../../Sources/Web/device/groups.js";
import { sendToLeftOut } from "../../../Sources/Web/device/repair.js";
import { sealDrafts, sent } from "../../../Sources/Web/device/sending.js";
import { groupOf, hour } from "../../../Sources/Web/device/state.js";
import { noteEnd, noteOf } from "../../../Sources/Web/encryption/body.js";
import { toBase64 } from "../../../Sources/Web/encryption/bytes.js";
import { readContent } from "../../../Sources/Web/encryption/content.js";
import { withConfirmed } from "../../../Sources/Web/encryption/members.js";
import { systemRandomness } from "../../../Sources/Web/encryption/randomness.js";
import { followRestore } from "../../../Sources/Web/session/restores.js";
import { decodeSample } from "../samples.js";
import { same, test } from "../suite.js";

/** @typedef {import("../../../Sources/Web/device/state.js").State} State */

const startMs = 1_600_000_000_000;
const coop = "~f7d3f8f2aec8707d";
/** The ids of the drafts, which are also their times. */
const [egg1, egg2, egg3, request] = [1000, 2000, 3000, 3001].map((ms) => startMs + ms);

/** @param {"before the restore" | "after the restore"} when */
async function open(when) {
    const { records, changes, keys } = await decodeSample("browser-second-turn");
    const stored = new Map([...records, ...(when === "after the restore" ? changes : [])]);
    const device = await Device.open({ user: "alice", device: "1", token: "" }, stored, systemRandomness);
    const { state } = device;
    state.nowMs = startMs + 2 * hour;
    Object.assign(state.link, { isOnline: true, drainedAtMs: state.nowMs - 1 });

    /** Answers the requests for keys. Returns whether there were any. */
    async function answer() {
        const requests = state.actions.splice(0).flatMap((action) => (action.type === "request" ? action : []));
        for (const { path, take } of requests) await take({ answer: keys[path.split("/")[1]] });
        return requests.length > 0;
    }

    /** @param {string} to Returns all that leaves for this recipient, with the id that its readers see. */
    async function post(to) {
        /** @type {{ id: number, message?: string, body: Uint8Array }[]} */
        const posts = [];
        do {
            await sealDrafts(state, () => false, ({ id, to: recipient }, { body }) => {
                if (recipient === to) posts.push({ id, message: state.drafts.get(id)?.posted?.message, body });
            });
        } while (await answer());
        return posts;
    }

    /** @param {number} id */
    const firstMessage = (id) => (records.get(`copy ${id}`) ?? records.get(`draft ${id}`).posted).message;
    return { device, state, answer, post, firstMessage };
}

/** @param {State} state */
const stayedBack = ({ updates }) => updates.flatMap((update) => (update.type === "notSentAgain" ? update.id : []));

test("second turn: a stored copy goes again under its id, but not to a later member", async () => {
    const { device, state, post, firstMessage } = await open("before the restore");
    sent(state, egg3, egg3);
    const history = { async *everyEntry() {}, chats: async () => [] };
    await followRestore(device, history, { backupAtMs: startMs, restoredAtMs: startMs + hour }, false);
    const copies = (await post("bob")).filter(({ id }) => id === egg1);
    same(copies.map(({ message, body }) => [message, noteOf(body)]), [[firstMessage(egg1), egg1]]);
    same(stayedBack(state), [egg2, egg3]);
});

test("second turn: a member whom a stored copy or draft has left out gets the message", async () => {
    const { state, answer, firstMessage } = await open("before the restore");
    sent(state, egg3, egg3);
    do sendToLeftOut(state);
    while (await answer());
    const resent = state.drafts.all.flatMap(({ only, json }) =>
        only?.map(({ user }) => [user, toBase64(readContent(json).id)]) ?? []);
    same(resent, [["carol", firstMessage(egg2)], ["carol", firstMessage(egg3)]]);
});

test("second turn: stored drafts wait for the backlog, follow their list and keep their ids", async () => {
    const { state, post, firstMessage } = await open("after the restore");
    state.link.drainedAtMs = undefined;
    same(await post("bob"), []);
    state.link.drainedAtMs = state.nowMs - 1;
    const [list, ...others] = await post("bob");
    same(state.drafts.all.flatMap(({ id, json }) => (id === list.id ? readContent(json).type : [])), ["second turn"]);
    same(others.map(({ message, body }) => [message, noteOf(body)]),
        [[firstMessage(egg1), egg1], [firstMessage(request), -1]]);
    same(stayedBack(state), [egg2]);
});

test("second turn: a stored return of a member is told to the group, and only the person can agree to it", async () => {
    const { state, post } = await open("after the restore");
    same((await post(coop)).map(({ body }) => new TextDecoder().decode(body.slice(noteEnd)).trim()), ["erin"]);
    /** Whether the list is agreed once another device of the account has confirmed it. */
    const isAgreed = () => {
        const list = /** @type {any} */ (groupOf(state, coop)).members;
        const { version, hashes } = list;
        return withConfirmed(list, [{ group: coop, version, hash: hashes.get(version) }]).agreed;
    };
    same(isAgreed(), false);
    agreeToGroup(state, coop);
    same(isAgreed(), true);
});
