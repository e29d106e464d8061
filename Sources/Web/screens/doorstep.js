import { make, picture } from "./make.js";

// The frame of the screens that come before the conversations.

/** @typedef {import("./make.js").Child} Child */

/**
 * Replaces the whole screen.
 *
 * @param {HTMLElement} screen
 */
export function show(screen) {
    for (const old of document.querySelectorAll(".gate, .app, dialog")) old.remove();
    document.title = "Roost";
    document.body.append(screen);
}

/** @param {HTMLElement} content */
export const showDoorstep = (content) => show(make("main", { class: "gate" },
    make("img", { src: "art/dusk.svg", alt: "" }),
    make("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": "Roost" }, content)));

export const logo = () => make("p", { class: "logo" }, picture("logo", ""), "Roost");

/** @param {string} title @param {...Child} text */
export const heading = (title, ...text) =>
    make("div", {}, make("h1", { class: "big" }, title), make("p", { class: "soft" }, text));

/**
 * @param {{ title: string, text: string, hint?: string, button?: { text: string, click: () => void } }} notice
 * @param {Child} [other] A second button.
 */
export function showNotice({ title, text, hint, button }, other) {
    const next = button && make("button", { class: "btn main wide", type: "button", click: button.click }, button.text);
    showDoorstep(make("div", { class: "form" }, logo(), heading(title, text), next, other,
        hint && make("p", { class: "hint" }, hint)));
}
