import { result } from "./transaction.js";
import { goneKey } from "./witness.js";

/**
 * The ids of the messages that were removed here, and whether that was for everyone.
 *
 * @param {Pick<import("./database.js").Database, "read">} database
 * @returns {Promise<Map<string, boolean>>}
 */
export async function goneIds(database) {
    const [keys, values] = await database.read("payloads", (payloads) => {
        const range = IDBKeyRange.bound(goneKey(""), goneKey("~"));
        return Promise.all([result(payloads.getAllKeys(range)), result(payloads.getAll(range))]);
    });
    return new Map(keys.map((key, i) => [`${key}`.slice(goneKey("").length), values[i] !== "here"]));
}
