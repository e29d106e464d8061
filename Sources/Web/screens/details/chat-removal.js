import { ask } from "../../elements/dialogs.js";
import { clearChat } from "../../history/clearing.js";
import { t } from "../../languages/text.js";
import { go } from "../../wording/route.js";
import { draftFilesOf } from "../home/draft-files.js";

/** @typedef {import("../home/home.js").Home} Home */

/** @param {string} title @param {string} text @param {string} deed */
const confirm = (title, text, deed) =>
    ask({ title, text, keep: t("Keep it"), choices: [{ value: "yes", text: deed, isBad: true }] });

/** @param {Home} home @param {string} chat */
const clear = ({ client }, chat) => client.share(clearChat(client.database, chat));

/** @param {Home} home @param {string} chat */
export async function deleteChat(home, chat) {
    const text = home.membersOf(chat).length > 0
        ? t("Its messages are deleted on this device only. You stay in the group.")
        : t("Its messages are deleted on this device only. Others keep theirs.");
    if (!await confirm(t("Delete this chat for you?"), text, t("Delete the chat"))) return;
    draftFilesOf(home).keep(chat, []);
    await clear(home, chat);
    go("");
}

/**
 * Erases this person's side, and asks the other.
 *
 * @param {Home} home
 * @param {string} chat
 */
export async function askToErase(home, chat) {
    const text = t("The messages are deleted on your devices, and your files on the server. {name} is asked to do the "
        + "same, and can refuse.", { name: home.titleOf(chat) });
    if (!await confirm(t("Erase this chat for both?"), text, t("Erase it"))) return;
    await home.api.delete(`conversations/${chat}`);
    // Other clients would obey an erasure without asking.
    // Not translated: released clients show it.
    await home.client.send({ to: chat, note: "erase", body: { text: "I have erased our chat. Please erase it too." } });
    go("chat", chat);
}

/** @param {Home} home @param {string} chat */
export async function agreeToErase(home, chat) {
    const text = t("All messages between you and {name} are deleted on your devices.", { name: home.titleOf(chat) });
    if (!await confirm(t("Erase this chat for both?"), text, t("Erase it"))) return;
    if (home.reaches(chat)) await home.client.send({ to: chat, kind: "ERASURE", body: { text: "" } });
    else await clear(home, chat);
}
