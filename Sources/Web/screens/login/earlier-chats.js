import { isOfFormerHolder, undoLogin } from "../../account/succession.js";
import { Api } from "../../api/api.js";
import { Database } from "../../history/database.js";
import { t } from "../../languages/text.js";
import { mayDeleteChats } from "./farewells.js";

/** @typedef {import("../../account/account.js").Account} Account */

/**
 * Decides about the chats of the login before this one. The server's word alone must not delete them.
 *
 * @param {Account} before
 * @param {Account} account A new device.
 * @returns {Promise<"keep" | "delete" | "refuse">} After `refuse` the chats stay, and the new device is logged out.
 */
export async function fateOfChats(before, account) {
    const api = new Api(account.token);
    let text;
    if (before.user === account.user) {
        const database = await Database.open(before);
        if (!await isOfFormerHolder(before, database, api).finally(() => database.close())) return "keep";
        text = t("This browser has the chats of an earlier account with this name. To log in here, delete them.");
    } else if (!before.lastToken) return "delete";
    // A provider may have chosen another account without a question.
    if (await mayDeleteChats(text)) return "delete";
    await undoLogin(api);
    return "refuse";
}
