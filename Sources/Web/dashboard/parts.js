import { drawQrCode } from "../elements/codes.js";
import { openDialog, toast } from "../elements/dialogs.js";
import { icon, make, makeSvg, picture, refill } from "../elements/make.js";
import { button } from "../elements/parts.js";
import { qrBytesMax } from "../elements/qr-code.js";
import { explain } from "../wording/words.js";

// Pieces that several pages have.

/** @typedef {import("../elements/make.js").Child} Child */

/** @param {string} text A sentence with commands between backticks. A last full stop would look like a part of one. */
export const prose = (text) =>
    text.replace(/`\.$/, "`").split("`").map((part, index) => (index % 2 ? make("code", {}, part) : part));

/** @param {string} text */
export const hint = (text) => make("p", { class: "hint" }, prose(text));

/** @param {string} title @param {string} width A class. @param {...(Child | Child[])} content */
export const panel = (title, width, ...content) =>
    make("section", { class: `panel ${width}` }, make("h2", {}, title), ...content);

/** @param {string} title @param {Child} tool @param {...Child} content */
export const sheet = (title, tool, ...content) => make("main", { class: "sheet" },
    make("div", { class: "heading" }, make("h1", { class: "big" }, title), tool), content);

/** @param {string} text */
export const nothing = (text) =>
    make("div", { class: "none" }, picture("scene", "scene", undefined, "0 0 240 84"), make("p", {}, text));

/** @param {string} text @param {string} severity */
export const badge = (text, severity) => make("span", { class: "badge", "data-severity": severity }, text);

/** @param {Child[][]} rows Each has a name, then the parts of its value. */
export const facts = (rows) => rows.length > 0 && make("dl", { class: "facts" },
    rows.map(([name, ...value]) => make("div", {}, make("dt", {}, name), make("dd", {}, value))));

/** @param {number} share From 0 to 1. The figure must stand beside it. @param {string} [severity] */
export const meter = (share, severity) =>
    makeSvg("svg", { class: "meter", "aria-hidden": true, "data-severity": severity },
        makeSvg("rect", { width: `${Math.round(100 * Math.min(1, Math.max(0, share || 0)))}%`, height: "100%" }));

/** @param {string[]} titles @param {Child[][]} rows The first cell names its row. @param {string} [classes] */
export const table = (titles, rows, classes) => make("table", { class: classes },
    make("thead", {}, make("tr", {}, titles.map((title) => make("th", { scope: "col" }, title)))),
    make("tbody", {}, rows.map(([name, ...cells]) => make("tr", {}, make("th", { scope: "row" }, name),
        cells.map((cell, index) => make("td", { "data-title": titles[index + 1] }, cell))))));

/**
 * A handler that keeps the value of a control.
 *
 * @template T
 * @template {keyof T} K
 * @param {T} wish
 * @param {K} key
 */
export const into = (wish, key) => (/** @type {T[K]} */ value) => {
    wish[key] = value;
};

/**
 * Fills an element with what needs the node's answer, or with the reason why there is none.
 *
 * @param {HTMLElement} element
 * @param {() => Promise<Child[]>} draw
 */
export async function load(element, draw) {
    if (!element.firstChild) element.append(hint("Asking the cluster…"));
    try {
        refill(element, await draw());
    } catch (error) {
        const again = () => {
            element.replaceChildren();
            void load(element, draw);
        };
        refill(element, [make("p", { class: "hint no", role: "alert" }, explain(error)), button("Try again", again)]);
    }
}

/** @param {string} text @param {string} label @param {string} [classes] */
export function copyButton(text, label, classes = "btn") {
    // A dialog would cover a toast.
    const tell = (/** @type {string} */ news) => (element.closest("dialog") ? refill(element, [news]) : toast(news));
    const click = () => navigator.clipboard.writeText(text)
        .then(() => tell("Copied"), () => tell("Not copied: select the text instead"));
    const element = make("button", { class: classes, type: "button", value: text, click }, icon("copy", "s"), label);
    return element;
}

/** @param {string} title @param {string} text @param {string} link */
export const showLink = (title, text, link) => openDialog(title,
    make("p", { class: "soft" }, `${text} You see it only now.`),
    new Blob([link]).size <= qrBytesMax && drawQrCode(link, "The link as a QR code"),
    make("p", { class: "link" }, link),
    /^https?:..(127\.|localhost[:/]|\[::1)/.test(link) &&
        hint("This address works only on the server itself. To change it, start the nodes with `--public-url`."),
    make("div", { class: "btns" }, copyButton(link, "Copy the link", "btn main")));
