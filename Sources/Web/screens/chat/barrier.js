import { toast } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { button } from "../../elements/parts.js";
import { t } from "../../languages/text.js";
import { explain } from "../../wording/words.js";
import { deleteChat } from "../details/chat-removal.js";

/** @typedef {import("../home/home.js").Home} Home */

/**
 * Why the person cannot write in a chat; empty if they can.
 *
 * @param {Home} home
 * @param {string} chat
 */
export function barrierSentence(home, chat) {
    switch (home.barrierOf(chat)) {
        case "left": return t("You are no longer in this group. Your messages with one tick may not reach everybody.");
        case "deleted": return t("This account was deleted.");
        case "blocked": return t("You have blocked {name}.", { name: home.titleOf(chat) });
        case "adminsOnly": return t("Only admins can write here. You can react and vote.");
        default: return "";
    }
}

/**
 * The notice in the place of the message field.
 *
 * @param {Home} home
 * @param {string} chat
 */
export function drawBarrier(home, chat) {
    const barrier = home.barrierOf(chat);
    const offer = (/** @type {string} */ text, /** @type {() => Promise<unknown>} */ act) =>
        button(text, () => act().catch((error) => toast(explain(error))));
    return barrier && make("div", { class: "ask barrier" },
        make("span", { role: "status" }, barrierSentence(home, chat)),
        barrier === "blocked" && offer(t("Unblock"), () => home.setBlocked(chat, false)),
        ["left", "deleted"].includes(barrier) && offer(t("Delete for me"), () => deleteChat(home, chat)));
}
