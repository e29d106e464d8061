import { Refusal } from "../../api/api.js";
import { openForm } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { field, person } from "../../elements/parts.js";
import { t } from "../../languages/text.js";
import { matcher } from "../../typing/search.js";
import { holdOf } from "../details/safety.js";
import { recipients } from "../list/people.js";
import { untilClosed } from "./ended.js";

/**
 * Asks for chats in which the person can write. Resolves when the dialog is closed: true if each chosen chat was taken.
 *
 * @param {import("../home/home.js").Home} home
 * @param {object} question
 * @param {string} question.title
 * @param {string} question.about What goes there.
 * @param {string} question.deed
 * @param {boolean} [question.isSingle]
 * @param {AbortSignal} [question.signal] Closes the dialog.
 * @param {(chat: string, closed: AbortSignal) => Promise<unknown>} question.take It can be tried again after a failure.
 * @returns {Promise<boolean>}
 */
export async function chooseChats(home, { title, about, deed, isSingle, signal, take }) {
    const chats = recipients(home).filter((name) => !home.barrierOf(name) && !holdOf(home, name)).map((name) => {
        const box = make("input", { type: isSingle ? "radio" : "checkbox", name: "chat" });
        return { name, box, row: make("label", { class: "row" }, person(home, name), box) };
    });
    const filter = make("input", { id: "forward-to", type: "search", autocomplete: "off", dir: "auto" });
    filter.addEventListener("input", () => {
        const fits = matcher(filter.value);
        for (const { name, box, row } of chats) {
            row.hidden = !box.checked && filter.value.trim() !== "" && !fits(`@${name} ${home.titleOf(name)}`);
        }
    });
    let isTaken = false;
    const closed = new AbortController();
    // The dialog's own event comes a moment later.
    signal?.addEventListener("abort", () => closed.abort());
    const save = async () => {
        const chosen = chats.filter(({ box }) => box.checked);
        if (chosen.length === 0) throw new Refusal("NO_CHAT_CHOSEN", "choose a chat");
        for (const { name, box } of chosen) {
            await take(name, closed.signal).catch((error) => {
                if (!closed.signal.aborted) throw error;
            });
            if (closed.signal.aborted) return;
            // A second attempt must not repeat this one.
            box.checked = false;
        }
        isTaken = true;
    };
    openForm({
        title, deed, save,
        content: [
            make("p", { class: "cut soft", dir: "auto" }, about), field(t("Search"), filter),
            make("div", { class: "rows targets" }, chats.map(({ row }) => row)),
        ],
    });
    await untilClosed(/** @type {HTMLDialogElement} */ (filter.closest("dialog")), signal);
    closed.abort();
    return isTaken;
}
