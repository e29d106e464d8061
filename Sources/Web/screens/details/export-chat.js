import { ask, openDialog } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { copyOf } from "../../files/copies.js";
import { downloadFile } from "../../files/download.js";
import { safeName } from "../../files/file-name.js";
import { patiently } from "../../files/patience.js";
import { isPassing } from "../../files/upload.js";
import { Zip } from "../../files/zip.js";
import { t, tCount } from "../../languages/text.js";
import { explain } from "../../wording/words.js";
import { troubleOf } from "../chat/delivery.js";
import { isLine, preview } from "../home/sentences.js";
import { fileTitleOf, nameOf, saveAs } from "../media/file-loading.js";

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../../history/entry.js").Entry} Entry */

const quotedMax = 80;

/**
 * Saves the messages of a chat as a text file, alone or in a ZIP file with their files.
 *
 * @param {Home} home
 * @param {string} chat
 */
export async function exportChat(home, chat) {
    const answer = await ask({
        title: t("Export this chat?"), keep: t("Not now"),
        choices: [{ value: "text", text: t("Save as text") }, { value: "all", text: t("Save with files") }],
        text: t("The export is not encrypted. It leaves out disappearing messages."),
    });
    if (!answer) return;
    const entries = (await home.client.entries(chat, Infinity)).filter(({ lifetimeS }) => !lifetimeS);
    const title = fileTitleOf(home, chat);
    if (answer === "text") return saveAs(safeName(`${title}.txt`), linesOf(home, entries), "text/plain;charset=utf-8");
    const status = make("p", { class: "soft", role: "status" });
    const dialog = openDialog(t("Export chat"), status);
    const tell = (/** @type {string} */ text) => {
        status.textContent = text;
        return dialog.open;
    };
    await saveWithFiles(home, entries, title, tell).catch((error) => tell(explain(error)));
}

/**
 * A long chat becomes several ZIP files. The last one has the text.
 *
 * @param {Home} home
 * @param {Entry[]} entries
 * @param {string} title
 * @param {(text: string) => boolean} tell Returns false if the person has stopped it.
 */
async function saveWithFiles(home, entries, title, tell) {
    const { api, client: { database } } = home;
    const all = entries.filter(({ file }) => file).length;
    /** @type {Map<number, string>} */
    const paths = new Map();
    let [zip, zips, left] = [new Zip(), 0, all];
    for (const { key, file, atMs } of entries) {
        if (!file) continue;
        if (!tell(tCount(left--, "{count} file is still to come.", "{count} files are still to come."))) return;
        const content = await patiently(async () => downloadFile(api, file, await copyOf(database, file)))
            .catch((error) => (isPassing(error) || error.code === "LOGGED_OUT" ? Promise.reject(error) : undefined));
        if (!content) continue;
        const path = `files/${`${all - left}`.padStart(`${all}`.length, "0")} ${nameOf(file)}`;
        paths.set(key, path);
        await zip.add(path, content, atMs);
        if (!zip.isFull) continue;
        saveAs(safeName(`${title} ${++zips}.zip`), zip.finish(), "application/zip");
        zip = new Zip();
    }
    await zip.add("chat.txt", new Blob(linesOf(home, entries, paths)), home.client.now());
    saveAs(safeName(zips ? `${title} ${zips + 1}.zip` : `${title}.zip`), zip.finish(), "application/zip");
    const lacking = all - paths.size;
    tell([t("The export has {files} of {all} files.", { files: paths.size, all }),
        lacking ? t("The others are damaged, or neither on this device nor on the server.") : ""].join(" "));
}

/** @param {Home} home @param {Entry[]} entries @param {Map<number, string>} [paths] Of the saved files, by entry. */
function linesOf(home, entries, paths) {
    const named = new Map(entries.map((entry) => [entry.message, entry]));
    return entries.map((entry) => {
        const answered = entry.answers ? named.get(entry.answers) : undefined;
        return `${lineOf(home, entry, answered, paths?.get(entry.key))}\n`;
    });
}

/** @param {Home} home @param {Entry} entry @param {Entry} [answered] @param {string} [path] */
function lineOf(home, entry, answered, path) {
    const { type, text, file, author, reactions = {} } = entry;
    const marks = [
        answered && t("Answers {name}: {text}", {
            name: home.titleOf(answered.author, answered.atMs),
            text: [...preview(home, answered)].slice(0, quotedMax).join(""),
        }),
        entry.isForwarded && t("Forwarded"), entry.isEdited && t("Edited"),
        author === home.user && troubleOf(home, entry),
        ...Object.entries(reactions).map(([user, reaction]) => `${reaction} ${home.titleOf(user)}`),
    ].flatMap((mark) => (mark ? ` [${mark}]` : [])).join("");
    const body = type === "text" && !file ? text : `<${path || file?.name || preview(home, entry)}>`;
    const words = isLine(home, entry) ? `* ${preview(home, entry)}`
        : `${home.titleOf(author, entry.atMs)}: ${body}${marks}`;
    // Sweden writes the local time as 2030-12-31 23:59:59.
    const time = new Date(entry.atMs).toLocaleString("sv-SE");
    // The bar keeps a further line from posing as a message, or as a formula in a spreadsheet.
    return `[${time}] ${words}`.split(/\r\n|[\n\r\u2028\u2029]/)
        .map((line) => line.replaceAll("\t", "    ").replace(/\p{Cc}/gu, "\ufffd")).join("\n  | ");
}
