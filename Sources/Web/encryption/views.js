import { isSame } from "./bytes.js";
import { head } from "./chain.js";
import { viewOf } from "./payload.js";

/**
 * How the sender's view of devices and members compares with ours.
 *
 * - `same`: both see the same.
 * - `hidden`: the server keeps back entries, from us or because we have not fetched them yet.
 * - `fork`: the server shows different entries to different people.
 * - `older`: a list from before we came into the group, or one that we have forgotten.
 *
 * @typedef {"same" | "hidden" | "fork" | "older"} Agreement
 */

/** @typedef {import("./chain.js").Chain} Chain */
/** @typedef {import("./payload.js").View} View */

/**
 * What we see of two chains, to put into a payload.
 *
 * @param {Chain} sender
 * @param {Chain} reader
 */
export const viewOfChains = (sender, reader) =>
    viewOf(sender.entries.length, head(sender), reader.entries.length, head(reader));

/** @param {Chain} sender @param {import("./members.js").Members} members */
export const viewOfMembers = (sender, { version, hashes }) =>
    viewOf(sender.entries.length, head(sender), version, /** @type {Uint8Array} */ (hashes.get(version)));

/**
 * @param {View} view From a payload.
 * @param {Chain} sender
 * @param {Chain} reader
 * @returns {Promise<Agreement>}
 */
export async function compareChains(view, sender, reader) {
    const [own, other] = [sender.heads[view.own], reader.heads[view.other]];
    return own && other ? compare(view, own, other) : "hidden";
}

/**
 * @param {View} view From a payload.
 * @param {Chain} sender
 * @param {import("./members.js").Members} members
 * @returns {Promise<Agreement>}
 */
export async function compareMembers(view, sender, members) {
    if (view.other < Math.min(...members.hashes.keys())) return "older";
    const [own, other] = [sender.heads[view.own], members.hashes.get(view.other)];
    return own && other ? compare(view, own, other) : "hidden";
}

/** @param {View} view @param {Uint8Array} own @param {Uint8Array} other @returns {Promise<Agreement>} */
async function compare(view, own, other) {
    const ours = await viewOf(view.own, own, view.other, other);
    return isSame(ours.hash, view.hash) ? "same" : "fork";
}
