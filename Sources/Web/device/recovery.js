import { toBase64 } from "../encryption/bytes.js";
import { addBlocks, byStart, followBlocks, listBlocks, startAfter } from "./blocks.js";
import { write } from "./drafts.js";
import { lostIdentities, meet, takeLostIdentities } from "./going-back.js";
import { groupKeysForNewDevice, verifiedMarks } from "./handover.js";
import { takeVerified, tellOfIdentity } from "./keys.js";
import { takeGroupKeys } from "./sender-keys.js";

// What a backup keeps of the person's decisions. It has no keys of sessions or groups.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("../encryption/content.js").Content} Content */

/** @param {State} state */
export async function forBackup(state) {
    const lists = groupKeysForNewDevice(state).filter(({ keys }) => keys.length === 0);
    const accepted = state.people.entries.flatMap(([name, { isAccepted }]) => (isAccepted ? name : [])).sort();
    const contents = [...verifiedMarks(state), ...lostIdentities(state), ...lists, ...listBlocks(state)];
    const identities = Object.fromEntries(accepted.flatMap((name) => {
        const identity = state.contacts.get(name)?.chain.heads[1];
        return identity ? [[name, toBase64(identity)]] : [];
    }));
    const { knownCode } = state.self;
    return { own: state.own, chain: await state.chain(state.user), contents, accepted, identities, knownCode };
}

/**
 * The recovery code has shown that this identity is genuine. The drafts leave once it has added this device.
 *
 * @param {State} state
 * @param {{ identity: Uint8Array, contents: Content[], accepted: string[], witnesses: string[],
 *     renewed?: string[], blocked?: string[], savedAtMs?: number }} recovery
 */
export async function takeRecovery(state, recovery) {
    const { identity, contents, accepted, witnesses, renewed = [], blocked = [], savedAtMs = 0 } = recovery;
    state.changeSelf({ recovered: identity });
    for (const name of accepted) state.people.change(name, { isAccepted: true });
    for (const content of contents) {
        if (content.type === "verified") takeVerified(state, content.people);
        if (content.type === "group keys") await takeGroupKeys(state, state.own, state.user, { ...content, keys: [] });
    }
    // A backup does not say which holder of a name was accepted.
    for (const name of accepted) meet(state, name, 1);
    // The latest backup comes last and counts. So an identity in several backups is taken at its last place only.
    const lost = contents.flatMap((content) => (content.type === "lost identities" ? content.people : []));
    const latestFirst = new Map(lost.reverse().map((person) => [`${person.user} ${person.identity}`, person]));
    takeLostIdentities(state, [...latestFirst.values()].reverse());
    // Verified people have a warning of their own.
    for (const name of renewed) if (!state.people.get(name)?.verified) tellOfIdentity(state, name, false);
    const beforeMs = BigInt(Math.round(state.nowMs + state.self.clockMs));
    for (const name of witnesses) write(state, name, { type: "latest request", beforeMs });
    // No device has saved since a restore, so none may have sent its lost messages again.
    // The lost time of a region that is gone ends when a device hears of it, which says nothing.
    const time = savedAtMs > 0 && state.self.doubtedMs?.find(([, endMs]) =>
        endMs > savedAtMs && state.self.restores?.some(({ restoredAtMs }) => restoredAtMs === endMs));
    if (time) state.changeSelf({ isRestoreNew: true, lostSinceMs: time[0] });
    recoverBlocks(state, contents, blocked, savedAtMs);
    followBlocks(state, blocked, Number(beforeMs));
}

/**
 * A block that the backups lack may have begun as soon as the last one was saved.
 *
 * @param {State} state
 * @param {Content[]} contents
 * @param {string[]} blocked
 * @param {number} savedAtMs
 */
function recoverBlocks(state, contents, blocked, savedAtMs) {
    /** @type {import("./state.js").Block[]} */
    const saved = contents.flatMap((content) => (content.type === "blocks" ? content.blocks : [])).sort(byStart);
    // The device's own list must not decide: it dates the nodes' blocks to its first connection.
    const later = blocked.flatMap((user) => {
        const last = saved.filter((block) => block.user === user).at(-1);
        return last && !last.endMs ? [] : { user, startMs: startAfter(last, savedAtMs) };
    });
    if (saved.length + later.length > 0) addBlocks(state, [...saved, ...later]);
}
