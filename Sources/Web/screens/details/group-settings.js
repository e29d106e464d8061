import { openForm } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { field } from "../../elements/parts.js";
import { t } from "../../languages/text.js";

/** @typedef {import("../home/home.js").Home} Home */

// Not translated: clients that do not know the note show them.
const announcements = {
    description: "I have changed the description of this group.",
    adminsWrite: "Only admins can write here from now on.",
    allWrite: "All members can write here from now on.",
};

/** @param {Home} home @param {string} group @param {object} fields @param {keyof typeof announcements} note */
async function change(home, group, fields, note) {
    home.learn(group, await home.api.patch(`groups/${group}`, fields));
    await home.client.send({ to: group, note, body: { text: announcements[note] } });
}

/** @param {Home} home @param {string} group @param {boolean} adminsOnly */
export const setAdminsOnly = (home, group, adminsOnly) =>
    change(home, group, { adminsOnly }, adminsOnly ? "adminsWrite" : "allWrite");

/** @param {Home} home @param {string} group */
export function describe(home, group) {
    const before = home.known.get(group)?.description ?? "";
    const input = make("textarea", { id: "description", rows: 5, maxlength: 600, dir: "auto" }, before);
    const hint = t("It is not encrypted. The server and everybody with the invite link can read it.");
    const save = async () => {
        const description = input.value.replace(/(?![\n\t])[\p{Cc}\p{Cs}]/gu, "").trim();
        if (description !== before) await change(home, group, { description }, "description");
    };
    const content = [field(t("Description"), /** @type {any} */ (input), hint)];
    openForm({ title: t("About this group"), deed: t("Save"), content, save });
    input.focus();
}
