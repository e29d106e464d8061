import { ask } from "../../elements/dialogs.js";
import { safeName } from "../../files/file-name.js";
import { t } from "../../languages/text.js";
import { isLine, preview } from "../home/sentences.js";
import { troubleOf } from "../chat/delivery.js";
import { saveAs } from "../media/file-loading.js";

/** @typedef {import("../home/home.js").Home} Home */

/**
 * Saves the messages of a chat as a text file.
 *
 * @param {Home} home
 * @param {string} chat
 */
export async function exportChat(home, chat) {
    const answer = await ask({
        title: t("Export this chat?"), keep: t("Not now"), choices: [{ value: "save", text: t("Save as text") }],
        text: t("The file is not encrypted. It names photos and files, and leaves out disappearing messages."),
    });
    if (!answer) return;
    const entries = await home.client.entries(chat, Infinity);
    const lines = entries.filter(({ lifetimeS }) => !lifetimeS).map((entry) => `${lineOf(home, entry)}\n`);
    saveAs(safeName(`Roost ${home.titleOf(chat).replace(/[\\/]/g, " ")}.txt`), lines, "text/plain;charset=utf-8");
}

/** @param {Home} home @param {import("../../history/entry.js").Entry} entry */
function lineOf(home, entry) {
    const { type, text, file, author, reactions = {} } = entry;
    const marks = [
        entry.isForwarded && t("Forwarded"), entry.isEdited && t("Edited"),
        author === home.user && troubleOf(home, entry),
        ...Object.entries(reactions).map(([user, reaction]) => `${reaction} ${home.titleOf(user)}`),
    ].flatMap((mark) => (mark ? ` [${mark}]` : [])).join("");
    const body = type === "text" && !file ? text : `<${file?.name || preview(home, entry)}>`;
    const words = isLine(home, entry) ? `* ${preview(home, entry)}` : `${home.titleOf(author)}: ${body}${marks}`;
    // Sweden writes the local time as 2030-12-31 23:59:59.
    const time = new Date(entry.atMs).toLocaleString("sv-SE");
    // The bar keeps a further line from posing as a message, or as a formula in a spreadsheet.
    return `[${time}] ${words}`.split(/\r\n|[\n\r\u2028\u2029]/)
        .map((line) => line.replaceAll("\t", "    ").replace(/\p{Cc}/gu, "\ufffd")).join("\n  | ");
}
