import { openDialog } from "../../elements/dialogs.js";
import { make, tool } from "../../elements/make.js";
import { action } from "../../elements/parts.js";
import { t } from "../../languages/text.js";
import { go } from "../../wording/route.js";
import { showStarred } from "./stars.js";

/**
 * The buttons in a chat's head that find things again. A narrow head shows only the last, which offers the others.
 *
 * @param {import("../home/home.js").Home} home
 * @param {string} chat
 */
export function lookUpTools(home, chat) {
    const showGrid = async () => (await import("../media/grid.js")).openGrid(home, chat);
    const ways = [
        { symbol: "image", text: t("Photos and files"), act: showGrid },
        { symbol: "star", text: t("Starred messages"), act: () => showStarred(home, chat) },
        { symbol: "search", text: t("Search in this chat"), act: () => go("search", chat) },
    ];
    const offer = () => {
        const dialog = openDialog(home.titleOf(chat),
            make("div", { class: "rows" }, ways.map(({ act, ...way }) => action({
                ...way,
                act() {
                    dialog.close();
                    void act();
                },
            }))));
    };
    return [
        ...ways.map(({ symbol, text, act }) => tool(symbol, text, { class: "roomy", click: act })),
        tool("more", t("More"), { class: "tight", click: offer }),
    ];
}
