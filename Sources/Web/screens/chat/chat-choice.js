import { Refusal } from "../../api/api.js";
import { openForm } from "../../elements/dialogs.js";
import { follow, make } from "../../elements/make.js";
import { field, person } from "../../elements/parts.js";
import { t } from "../../languages/text.js";
import { matcher } from "../../typing/search.js";
import { holdOf } from "../details/safety.js";
import { contactsOf, recipients } from "../list/people.js";
import { untilClosed } from "./ended.js";

/**
 * Asks for chats in which the person can write. Resolves when the dialog is closed: true if each chosen chat was taken.
 *
 * @param {import("../home/home.js").Home} home
 * @param {object} question
 * @param {string} question.title
 * @param {string} question.about What goes there.
 * @param {string} [question.hint]
 * @param {string} question.deed
 * @param {boolean} [question.isSingle]
 * @param {AbortSignal} [question.signal] Closes the dialog.
 * @param {(chat: string, closed: AbortSignal) => Promise<unknown>} question.take It can be tried again after a failure.
 * @returns {Promise<boolean>}
 */
export async function chooseChats(home, { title, about, hint, deed, isSingle, signal, take }) {
    const rows = make("div", { class: "rows targets" });
    const boxes = () => [...rows.querySelectorAll("input")];
    const filter = make("input", { id: "forward-to", type: "search", autocomplete: "off", dir: "auto" });
    const narrow = () => {
        const fits = matcher(filter.value);
        for (const { value: name, checked, parentElement: row } of boxes()) {
            if (row) row.hidden = !checked && filter.value.trim() !== "" && !fits(`@${name} ${home.titleOf(name)}`);
        }
    };
    /** @param {string[]} contacts */
    const offer = (contacts) => {
        const names = recipients(home, contacts).filter((name) => !home.barrierOf(name) && !holdOf(home, name));
        follow(rows, names.map((key) => ({ key })), ({ key }) => make("label", { class: "row" }, person(home, key),
            make("input", { type: isSingle ? "radio" : "checkbox", name: "chat", value: key })));
        narrow();
    };
    filter.addEventListener("input", narrow);
    // The dialog does not wait for the network.
    offer([]);
    void contactsOf(home).then(offer);
    let isTaken = false;
    const closed = new AbortController();
    // The dialog's own event comes a moment later.
    signal?.addEventListener("abort", () => closed.abort());
    const save = async () => {
        const chosen = boxes().filter(({ checked }) => checked);
        if (chosen.length === 0) throw new Refusal("NO_CHAT_CHOSEN", "choose a chat");
        for (const box of chosen) {
            await take(box.value, closed.signal).catch((error) => {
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
            make("p", { class: "cut soft", dir: "auto" }, about), hint && make("p", { class: "hint" }, hint),
            field(t("Search"), filter), rows,
        ],
    });
    await untilClosed(/** @type {HTMLDialogElement} */ (filter.closest("dialog")), signal);
    closed.abort();
    return isTaken;
}
