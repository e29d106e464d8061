import { openDialog, toast } from "../../elements/dialogs.js";
import { egg, follow, make, tool } from "../../elements/make.js";
import { choose, chosenEntries, isChosen } from "../../history/choices.js";
import { t } from "../../languages/text.js";
import { pathTo } from "../../wording/route.js";
import { explain, listTime } from "../../wording/words.js";
import { preview } from "../home/sentences.js";

/** @typedef {import("../../history/entry.js").Entry} Entry */
/** @typedef {import("../home/home.js").Home} Home */

/** @param {Home} home @param {Parameters<typeof choose>[1]} wishes */
export const switchTo = ({ client }, wishes) => client.share(choose(client.database, wishes, client.now()));

/**
 * Returns whether it has worked.
 *
 * @param {Home} home
 * @param {"star" | "pin"} kind
 * @param {[entry: Entry, isOn: boolean][]} changes Of one chat.
 */
export function markMessages(home, kind, changes) {
    const wishes = changes.map(([{ chat, message: about }, isOn]) => ({ chat, kind, about, isOn }));
    return switchTo(home, wishes).then(() => true, (error) => {
        toast(explain(error));
        return false;
    });
}

/** @param {Home} home @param {Entry[]} entries */
export const areStarred = (home, entries) =>
    entries.length > 0 && entries.every(({ chat, message }) => isChosen(home.chats.get(chat), "star", message));

/** @param {Home} home @param {Entry[]} entries Of one chat. @param {boolean} isOn */
export const star = (home, entries, isOn) => markMessages(home, "star", entries.map((entry) => [entry, isOn]));

/** @param {Home} home @param {string} [chat] Without it, those of all chats. */
export async function showStarred(home, chat) {
    const rows = make("ul", { class: "rows stars" });
    const hint = make("p", { class: "hint" });
    const dialog = openDialog(t("Starred messages"), rows, hint);
    /** @param {{ key: string, entry: Entry, title: string, text: string }} item */
    const row = ({ entry, title, text }) => make("li", {},
        make("a", { class: "row", href: pathTo("chat", entry.chat, `${entry.key}`), click: () => dialog.close() },
            egg(home.holderOf(entry.author, entry.atMs), home.titleOf(entry.author, entry.atMs), "s"),
            make("span", { class: "grow" },
                make("span", { class: "line" }, make("span", { class: "name cut", dir: "auto" }, title),
                    make("time", {}, listTime(entry.atMs, home.client.now()))),
                make("span", { class: "line" }, make("span", { class: "last cut", dir: "auto" }, text)))),
        tool("star", t("Remove the star"), { class: "starred", click: () => star(home, [entry], false) }));
    const draw = async () => {
        const chats = [...home.chats.values()].filter(({ name }) => !chat || name === chat);
        const entries = (await chosenEntries(home.client.database, chats, "star")).sort((a, b) => b.atMs - a.atMs);
        follow(rows, entries.map((entry) => {
            const speaker = home.speakerOf(entry.author, entry.atMs);
            const title = chat || entry.author === entry.chat ? speaker : `${speaker} · ${home.titleOf(entry.chat)}`;
            return { key: `${entry.key}`, entry, title, text: preview(home, entry) };
        }), row);
        hint.textContent = entries.length > 0 ? t("Only you see your stars.")
            : t("Choose “Star” in a message’s menu to find it here again. Only you see your stars.");
    };
    home.addEventListener("entries", draw);
    dialog.addEventListener("close", () => home.removeEventListener("entries", draw));
    await draw();
}
