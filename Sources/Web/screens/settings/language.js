import { openForm } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { languages, saveChoice, savedChoice } from "../../languages/choice.js";
import { t } from "../../languages/text.js";

/** Asks for a language, and loads the page again in it. */
export async function chooseLanguage() {
    const before = await savedChoice();
    let chosen = before;
    const rows = Object.entries({ "": t("The browser’s language"), ...languages }).map(([value, name]) => {
        const change = () => {
            chosen = value;
        };
        return make("label", { class: "row" },
            make("input", { type: "radio", name: "language", value, checked: value === before, change }),
            make("bdi", { lang: value || undefined }, name));
    });
    openForm({
        title: t("Language"), deed: t("Save"),
        content: [
            make("div", { class: "languages", role: "radiogroup", "aria-label": t("Language") }, rows),
            make("p", { class: "hint" }, t("An AI language model made the translations. No native speaker has checked "
                + "them, so they may have mistakes.")),
        ],
        async save() {
            if (chosen === before) return;
            await saveChoice(chosen);
            location.reload();
            // A dialog that closes steps back in the history, which would cancel the reload.
            await new Promise(() => {});
        },
    });
    rows.map((row) => row.querySelector("input")).find((input) => input?.checked)?.focus();
}
