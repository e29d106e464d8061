import { t } from "../languages/text.js";
import { explain } from "../wording/words.js";
import { addLayer } from "./layers.js";
import { instead, make, tool } from "./make.js";

/** How long a notice of what has worked stays. */
const toastMs = 4000;

/**
 * Opens a dialog that is gone when it is closed.
 *
 * @param {Record<string, any>} attributes
 * @param {...(import("./make.js").Child | import("./make.js").Child[])} content
 */
export function open(attributes, ...content) {
    const dialog = make("dialog", attributes, ...content);
    dialog.addEventListener("close", () => dialog.remove());
    document.body.append(dialog);
    dialog.showModal();
    addLayer(() => dialog.open,
        () => dialog.dispatchEvent(new Event("cancel", { cancelable: true })) && dialog.close());
    return dialog;
}

/**
 * One question. Resolves with the value of the button, or "" for the way out.
 *
 * @param {object} question
 * @param {string} question.title
 * @param {string} question.text
 * @param {import("./make.js").Child[]} [question.more] Stands above the text.
 * @param {string} question.keep The way out says what stays.
 * @param {{ value: string, text: string, isBad?: boolean }[]} question.choices
 * @returns {Promise<string>}
 */
export function ask({ title, text, more, keep, choices }) {
    return new Promise((resolve) => {
        const button = (/** @type {string} */ value, /** @type {string} */ text, classes = "") =>
            make("button", { class: `btn ${classes}`, type: "button", click: () => dialog.close(value) }, text);
        const dialog = open({ "aria-labelledby": "ask-title", close: () => resolve(dialog.returnValue) },
            make("h2", { id: "ask-title", tabindex: -1, autofocus: true }, title), more,
            make("p", { class: "soft" }, text),
            make("div", { class: "btns" }, button("", keep), choices.map(({ value, text, isBad }, i) => {
                return button(value, text, `${isBad ? "no" : ""} ${i === choices.length - 1 ? "main" : ""}`);
            })));
    });
}

/**
 * A window with something to read or to fill in.
 *
 * @param {string} title
 * @param {...import("./make.js").Child} content
 */
export function openDialog(title, ...content) {
    const dialog = open({ "aria-labelledby": "dialog-title" },
        make("div", { class: "bar" }, make("h2", { id: "dialog-title", tabindex: -1, autofocus: true }, title),
            tool("close", t("Close"), { click: () => dialog.close() })),
        ...content);
    return dialog;
}

/**
 * A form in a dialog. It stays open, and says why, as long as `save` fails.
 *
 * @param {object} form
 * @param {string} form.title
 * @param {import("./make.js").Child[]} form.content
 * @param {string} form.deed
 * @param {() => Promise<unknown>} form.save
 * @param {HTMLElement} [form.other] A second button.
 * @param {boolean} [form.isBad]
 */
export function openForm({ title, content, deed, save, other, isBad }) {
    const problem = make("p", { class: "hint no", role: "alert" });
    const button = make("button", { class: `btn main ${isBad ? "no" : ""}` }, deed);
    const submit = instead(async () => {
        button.disabled = true;
        problem.textContent = "";
        try {
            await save();
            dialog.close();
        } catch (error) {
            problem.textContent = explain(error);
            button.disabled = false;
            dialog.querySelector("input")?.focus();
        }
    });
    const dialog = openDialog(title,
        make("form", { submit }, content, problem, make("div", { class: "btns" }, other, button)));
    dialog.querySelector("input")?.focus();
}

/**
 * Says what has worked and cannot be seen.
 *
 * @param {string} text
 */
export function toast(text) {
    document.querySelector(".toast")?.remove();
    const notice = make("p", { class: "toast", role: "status" }, text);
    document.body.append(notice);
    setTimeout(() => notice.remove(), toastMs);
}

/** @param {string} text */
export async function copy(text) {
    await navigator.clipboard.writeText(text);
    toast(t("Copied"));
}
