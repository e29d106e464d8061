import { drawSteps } from "../../elements/codes.js";
import { openDialog } from "../../elements/dialogs.js";
import { icon, make } from "../../elements/make.js";
import { button } from "../../elements/parts.js";
import { t } from "../../languages/text.js";
import { beginTakingBack } from "./progress.js";

/**
 * The ways back for an owner who is not logged in here.
 *
 * @param {{ user: string, useCode?: () => void, useLink: () => void }} gate No code works where no password does.
 */
export function chooseWayBack({ user, useCode, useLink }) {
    /** @param {string} symbol @param {string} text @param {string} hint @param {() => void} [act] */
    const way = (symbol, text, hint, act) => button(
        [icon(symbol), make("span", { class: "grow" }, text, make("span", { class: "hint" }, hint))],
        () => leave(dialog, act), "row");
    const dialog = openDialog(t("Somebody else has my account"),
        make("p", { class: "soft" }, t("Is one of your devices still logged in? Then open its settings, and choose "
            + "“Somebody else has my account” there.")),
        make("div", { class: "box-rows" },
            useCode && way("key", t("I have a recovery code"), t("It sets a new password."), useCode),
            way("lock", t("I can still log in"), t("Roost then shows the next steps.")),
            way("users", t("None of this works"), t("The people who run this server can help."),
                () => askOperator(user, useLink))));
    dialog.querySelector(".box-rows")?.addEventListener("click", () => beginTakingBack());
}

/** @param {HTMLDialogElement} dialog @param {() => void} [next] */
function leave(dialog, next) {
    if (next) dialog.addEventListener("close", () => next());
    dialog.close();
}

/** @param {string} user @param {() => void} [useLink] */
export function askOperator(user, useLink) {
    // Not translated: a command.
    const command = `roost user take-back ${/^[\w.-]+$/.test(user) ? user : "NAME"}`;
    const dialog = openDialog(t("Ask for your account back"),
        drawSteps(
            [t("Contact the people who run this server, outside Roost. This command logs everybody out of your "
                + "account:"), make("br"), make("code", { dir: "ltr" }, command)],
            [t("They check who you are, and send you a link. Open it in this browser, and choose a new password.")],
            [t("Use your recovery code. If you have none that works, choose “I have no other device”.")],
            [t("Roost then shows the next steps.")]),
        useLink && make("div", { class: "btns" },
            button(t("I have a link"), () => leave(dialog, useLink), "btn main")));
}
