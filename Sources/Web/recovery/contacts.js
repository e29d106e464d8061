import { readName } from "../typing/people.js";

// What has become of the people in a backup. A recovered device has none of their keys, so it would notice nothing.

/** @typedef {import("../history/transfer.js").Saved} Saved */

const askedMax = 200;

/**
 * @param {Pick<import("../api/api.js").Api, "get" | "post">} api
 * @param {Pick<import("./format.js").Head, "identities">[]} heads
 * @param {Saved[]} saved
 * @returns {Promise<{ records: Saved[], renewed: string[] }>} The latter have an identity that no backup knows.
 */
export async function followContacts(api, heads, saved) {
    const known = heads.map(({ identities }) => identities ?? {});
    const open = [...new Set(known.flatMap(Object.keys))].filter((name) => readName(name) === name);
    /** @type {string[]} */
    const renewed = [];
    while (open.length > 0) {
        const { keys } = await api.post("keys", { users: open.slice(0, askedMax) });
        // A name's new holder has a warning of its own.
        for (const { user, identity, releasedAtMs } of keys) {
            if (identity && !releasedAtMs && known.every((all) => all[user] !== identity)) renewed.push(user);
        }
        open.splice(0, keys.length || 1);
    }
    const { blocked } = await api.get("blocks");
    // The lost device may have taken the report that corrects a receipt, and a block drops it. So no receipt counts for
    // a message with one tick if its reader is blocked or renewed, or is a group: its members are not compared.
    const doubted = new Set([...blocked, ...renewed]);
    const records = saved.map((record) => {
        const { chat = "", origin, received, mark } = record;
        if (!(origin || received) || mark || !(doubted.has(chat) || chat.startsWith("~"))) return record;
        /** @type {Saved["loss"]} */
        const loss = renewed.includes(chat) ? { reason: "newIdentity", readers: [chat] } : undefined;
        return { ...record, origin: undefined, received: undefined, loss: record.loss ?? loss };
    });
    return { records, renewed };
}
