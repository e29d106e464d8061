import { fromBase64 } from "../encryption/bytes.js";
import { isRecoveryCode, isRemoval, signerOf } from "../encryption/chain.js";
import { readName } from "../typing/people.js";

// What has become of the people in a backup. A recovered device has none of their keys, so it would notice nothing.

/** @typedef {import("../history/transfer.js").Saved} Saved */

const askedMax = 200;

/** @param {{ length: number, entries?: string[] }} keys */
const hasAllDevices = ({ length, entries = [] }) => entries.length === length
    && !entries.map((text) => fromBase64(text)).some((entry) => isRemoval(entry) || isRecoveryCode(signerOf(entry)));

/**
 * The backup's device may have taken a report that corrects a receipt, and a block drops it. So receipts can tell of a
 * loss, but give no second tick.
 *
 * @param {Saved} record
 * @returns {Saved}
 */
export const frozen = (record) =>
    ((record.origin || record.received) && !record.mark ? { ...record, frozen: true } : record);

/**
 * @param {Pick<import("../api/api.js").Api, "get" | "post">} api
 * @param {Pick<import("./format.js").Head, "identities">[]} heads
 * @param {Saved[]} saved
 * @returns {Promise<{ records: Saved[], blocked: string[], renewed: string[] }>} The last have an identity that no
 *     backup knows.
 */
export async function followContacts(api, heads, saved) {
    const known = heads.map(({ identities }) => identities ?? {});
    const open = [...new Set(known.flatMap(Object.keys))].filter((name) => readName(name) === name);
    /** @type {string[]} */
    const renewed = [];
    /** @type {Set<string>} Those who are not blocked and have never lost a device. */
    const steady = new Set();
    while (open.length > 0) {
        const { keys } = await api.post("keys", { users: open.slice(0, askedMax) });
        for (const { user, identity, releasedAtMs, ...chain } of keys) {
            if (!identity) continue;
            const before = known.flatMap((all) => all[user] ?? []);
            if (before.every((one) => one === identity) && hasAllDevices(chain)) steady.add(user);
            // A name's new holder has a warning of its own.
            if (!releasedAtMs && !before.includes(identity)) renewed.push(user);
        }
        open.splice(0, keys.length || 1);
    }
    const { blocked } = await api.get("blocks");
    for (const name of blocked) steady.delete(name);
    const records = saved.map((record) => {
        const { chat = "", origin, mark, loss } = record;
        if (mark || loss || steady.has(chat)) return record;
        if (!origin || !renewed.includes(chat)) return frozen(record);
        return { ...record, loss: { reason: "newIdentity", readers: [chat] } };
    });
    return { records, blocked, renewed };
}
