import { returnFromProvider } from "../../account/sign-on.js";
import { t } from "../../languages/text.js";
import { showNotice } from "../doorstep.js";

/**
 * Takes the answer of the provider of single sign-on.
 *
 * @param {URLSearchParams} answer
 * @param {(login: Promise<import("../../account/sign-on.js").Login>) => unknown} goOn If this tab has asked for it.
 */
export function finishSignOn(answer, goOn) {
    const login = returnFromProvider(answer);
    // The door shows a refusal, which can come before the door has loaded.
    login?.catch(() => {});
    if (login) return goOn(login);
    showNotice({
        title: t("This login began elsewhere"),
        text: t("Go back to the window in which you began it, or begin again here."),
        button: { text: t("Open Roost"), click: () => location.reload() },
    });
}
