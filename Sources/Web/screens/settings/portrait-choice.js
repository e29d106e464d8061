import { openForm } from "../../elements/dialogs.js";
import { make, showBlob } from "../../elements/make.js";
import { button } from "../../elements/parts.js";
import { uploadPlain } from "../../files/upload.js";
import { t } from "../../languages/text.js";
import { explain } from "../../wording/words.js";

/**
 * Buttons that set and remove the person's own picture, or that of a group.
 *
 * @param {import("../home/home.js").Home} home
 * @param {string} name
 */
export function portraitButtons(home, name) {
    const isOwn = name === home.user;
    const problem = make("p", { class: "hint no", role: "alert" });
    const attempt = (/** @type {() => Promise<void>} */ act) => () => {
        problem.replaceChildren();
        return act().catch((error) => problem.replaceChildren(explain(error)));
    };
    const set = async (/** @type {string} */ avatar) => {
        await home.api.patch(isOwn ? "me" : `groups/${name}`, { avatar });
        remove.hidden = !avatar;
        home.learn(name, { ...home.known.get(name), avatar });
    };
    const offer = async () => {
        const [photo] = picker.files ?? [];
        picker.value = "";
        if (!photo) return;
        const { makePortrait } = await import("../../files/portrait.js");
        const portrait = await makePortrait(photo);
        if (!portrait) return problem.append(t("This browser cannot read this picture. Choose a JPEG or a PNG."));
        const audience = isOwn ? t("Everybody who finds you can see it, and so can the server.")
            : t("The members can see it, and so can the server.");
        openForm({
            title: t("New picture"), deed: t("Use this picture"),
            content: [showBlob(make("img", { class: "offered", alt: "" }), portrait),
                make("p", { class: "hint" }, audience)],
            save: async () => set(await uploadPlain(home.api, new Uint8Array(await portrait.arrayBuffer()))),
        });
    };
    const picker = make("input", { type: "file", accept: "image/*", hidden: true, change: attempt(offer) });
    const remove = button(t("Remove the picture"), attempt(() => set("")), "text-btn small");
    remove.hidden = !home.known.get(name)?.avatar;
    return make("div", { class: "portrait-choice" }, picker,
        button(t("Choose a picture"), () => picker.click(), "text-btn small"), remove, problem);
}
