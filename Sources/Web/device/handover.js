import { inParts } from "./state.js";

// What a device hands to a new one, directly or through a backup.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("../encryption/content.js").Content} Content */

/** More long names would not fit into a body. */
const keysOfMessageMax = 100;

/**
 * What a new device needs to read and write in all groups. Take it before the entry that adds the device.
 *
 * @param {State} state
 * @returns {Content[]}
 */
export function groupKeysForNewDevice(state) {
    const { user, device } = state.own;
    const groups = state.groups.all.filter(({ hasLeft }) => !hasLeft);
    const own = groups
        .flatMap(({ members: { group }, ownKey }) => (ownKey ? { ...ownKey.key, group, user, device } : []));
    const others = state.senderKeys.all
        .flatMap(({ keys, ...writer }) => keys.map(({ id: _, ...key }) => ({ ...key, ...writer })));
    const agreed = groups.filter(({ members }) => members.agreed)
        .map(({ members: { group, version, hashes } }) => ({ group, version, hash: hashes.get(version) }));
    return [
        ...inParts([...own, ...others], keysOfMessageMax).map((keys) => ({ type: "group keys", keys })),
        ...inParts(agreed, keysOfMessageMax).map((lists) => ({ type: "group keys", keys: [], lists })),
    ];
}

/**
 * The messages that tell a new device whom the person has verified.
 *
 * @param {State} state
 */
export function verifiedMarks(state) {
    const all = state.people.entries.flatMap(([user, { verified }]) => (verified ? { user, identity: verified } : []));
    return inParts(all, 200).map((people) => ({ type: "verified", people }));
}
