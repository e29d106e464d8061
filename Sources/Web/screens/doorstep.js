import { icon, logo, make } from "../elements/make.js";
import { t } from "../languages/text.js";

// The frame of the screens that come before the conversations.

/** @typedef {import("../elements/make.js").Child} Child */

let noteShown = () => {};
/** @type {Promise<void>} */
export const firstScreen = new Promise((resolve) => {
    noteShown = resolve;
});

/**
 * Replaces the whole screen.
 *
 * @param {HTMLElement} screen
 */
export function show(screen) {
    for (const old of document.querySelectorAll(".gate, .app, .app ~ .toast, #news *, dialog")) old.remove();
    document.title = "Roost";
    document.body.append(screen);
    noteShown();
}

/** Without HTTPS the browser could not keep the choice. */
const languageButton = () => isSecureContext && make("button", {
    class: "text-btn small language", type: "button",
    click: async () => (await import("./settings/language.js")).chooseLanguage(),
}, icon("globe", "s"), t("Language"));

/** @param {HTMLElement} content */
export const showDoorstep = (content) => show(make("main", { class: "gate" },
    make("img", { src: "art/dusk.svg", alt: "" }),
    make("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": "Roost" }, content, languageButton())));

/** @param {string} title @param {...Child} text */
export const heading = (title, ...text) =>
    make("div", {}, make("h1", { class: "big" }, title), make("p", { class: "soft" }, text));

/**
 * @param {{ title: string, text: string, hint?: string, button?: { text: string, click: () => void } }} notice
 * @param {...Child} other More buttons.
 */
export function showNotice({ title, text, hint, button }, ...other) {
    const next = button && make("button", { class: "btn main wide", type: "button", click: button.click }, button.text);
    showDoorstep(make("div", { class: "form" }, logo(), heading(title, text), next, other,
        hint && make("p", { class: "hint" }, hint)));
}
