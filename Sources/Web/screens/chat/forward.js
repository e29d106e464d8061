import { Refusal } from "../../api/api.js";
import { openForm, toast } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { field, person } from "../../elements/parts.js";
import { uploadFile } from "../../files/upload.js";
import { t } from "../../languages/text.js";
import { matcher } from "../../typing/search.js";
import { holdOf } from "../details/safety.js";
import { preview } from "../home/sentences.js";
import { loadToForward } from "../media/exposure.js";

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../../history/entry.js").Entry} Entry */

/**
 * Asks to which chats a copy of a message goes.
 *
 * @param {Home} home
 * @param {Entry} entry
 */
export function forward(home, entry) {
    const chats = home.list.filter(({ name }) => !home.barrierOf(name) && !holdOf(home, name)).map(({ name }) => {
        const box = make("input", { type: "checkbox" });
        return { name, box, row: make("label", { class: "row" }, person(home, name), box) };
    });
    const filter = make("input", { id: "forward-to", type: "search", autocomplete: "off", dir: "auto" });
    filter.addEventListener("input", () => {
        const fits = matcher(filter.value);
        for (const { name, box, row } of chats) {
            row.hidden = !box.checked && filter.value.trim() !== "" && !fits(`@${name} ${home.titleOf(name)}`);
        }
    });
    const save = async () => {
        const chosen = chats.filter(({ box }) => box.checked);
        if (chosen.length === 0) throw new Refusal("NO_CHAT_CHOSEN", "choose a chat");
        const source = entry.file && await loadToForward(home, entry.file);
        for (const { name, box } of chosen) {
            await sendCopy(home, entry, name, source, true);
            // A second attempt must not repeat this one.
            box.checked = false;
        }
        toast(t("Forwarded"));
    };
    openForm({
        title: t("Forward to"), deed: t("Forward"), save,
        content: [
            make("p", { class: "cut soft", dir: "auto" }, preview(home, entry)), field(t("Search"), filter),
            make("div", { class: "rows targets" }, chats.map(({ row }) => row)),
        ],
    });
}

/**
 * A file gets a new key. So it outlasts the original, and its id does not show the nodes where it came from.
 *
 * @param {Home} home
 * @param {Entry} entry
 * @param {string} to
 * @param {Blob} [source]
 * @param {boolean} [forwarded]
 */
export async function sendCopy(home, { text, file }, to, source, forwarded) {
    const copy = source && await uploadFile(home.api, source, { lifetimeS: home.chats.get(to)?.lifetimeS });
    await home.send({ to, body: { text, file: copy && { ...file, ...copy } }, forwarded, source });
}
