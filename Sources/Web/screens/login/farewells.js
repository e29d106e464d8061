import { ask } from "../../elements/dialogs.js";
import { button } from "../../elements/parts.js";
import { t } from "../../languages/text.js";
import { showNotice } from "../doorstep.js";
import { isIosBrowser } from "../platform.js";

// The screens that say why this browser is no longer logged in.

/** @typedef {keyof typeof notices} Farewell */

const notices = {
    removed: {
        title: t("This browser was logged out"),
        text: t("Another of your devices or the server has removed it, it stayed away for too long, or the account was "
            + "deleted. Your chats are still here, hidden until you log in again. A login to another account deletes "
            + "them."),
    },
    ended: { title: t("This browser was logged out"), text: t("Your chats and new messages wait for your login.") },
    keyless: {
        title: t("Your browser has lost its keys"),
        text: t("It could not read them again, so Roost has logged it out. Your chats are still here, hidden until you "
            + "log in again. A login to another account deletes them."),
    },
    cleared: {
        title: t("Your browser has cleared Roost"),
        text: t("Browsers do that when space runs out, or after a long absence. Your messages are gone from here, and "
            + "still on your other devices. A recovery code brings them back too."),
        hint: isIosBrowser ? t("Put Roost on your home screen, and log in there. That is safer from being cleared.")
            : t("Install Roost, and most browsers keep it."),
    },
    disabled: { title: t("This account is closed"),
        text: t("The people who run this server have closed it. Ask them.") },
};

/** @param {Farewell} farewell @param {(isStolen: boolean) => void} logIn @param {HTMLElement} [other] */
export function showFarewell(farewell, logIn, other) {
    const theft = ["removed", "ended"].includes(farewell)
        && button(t("Somebody else has my account"), () => logIn(true), "btn wide");
    showNotice({ ...notices[farewell], button: { text: t("Log in again"), click: () => logIn(false) } }, theft, other);
}

/** @param {boolean} isComplete @param {() => void} click */
export function showDeletion(isComplete, click) {
    const text = isComplete ? t("Your chats are gone from this browser. Your other devices hide theirs, and offer to "
            + "delete them.")
        : t("Your chats are gone from this browser. The server has not confirmed that it has deleted all your data: "
            + "ask the people who run it.");
    const title = isComplete ? t("Your account is deleted") : t("Your account is closed");
    showNotice({ title, text, button: { text: t("Done"), click } });
}

export const mayDeleteChats = (text = t("They are gone from this browser for good.")) => ask({
    title: t("Delete the chats?"), text, keep: t("Keep them"),
    choices: [{ value: "delete", text: t("Delete"), isBad: true }],
});
