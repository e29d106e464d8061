import { cleanName } from "../files/file-name.js";
import { egg, icon, make, tool } from "./make.js";

// Pieces that several panes have.

/** @typedef {import("./make.js").Child} Child */

/** @param {Child | Child[]} content @param {() => unknown} click @param {string} [classes] */
export const button = (content, click, classes = "btn") =>
    make("button", { class: classes, type: "button", click }, content);

/**
 * The head of a pane.
 *
 * @param {string} title
 * @param {{ href: string, label: string, isOnlyOnPhones?: boolean }} back
 * @param {...Child} tools
 */
export const head = (title, { href, label, isOnlyOnPhones = false }, ...tools) =>
    make("div", { class: `bar ${isOnlyOnPhones ? "top" : ""}` },
        tool("back", label, { href, class: isOnlyOnPhones ? "back" : "", flip: true }),
        make("h1", {}, title), ...tools);

/**
 * A box of rows with a heading and a sentence below.
 *
 * @param {string} title
 * @param {Child[]} rows
 * @param {string} [hint]
 */
export const section = (title, rows, hint) =>
    make("div", { class: "set" },
        title && make("h2", {}, title), make("div", { class: "box-rows" }, rows),
        hint && make("p", { class: "hint" }, hint));

/**
 * The id of a row, by which it gets the focus again when its pane is drawn again.
 *
 * @param {string} text
 */
export const idOf = (text) => `row-${text.replaceAll(" ", "-")}`;

/**
 * A row that does something.
 *
 * @param {object} row
 * @param {string} row.text
 * @param {() => void} row.act
 * @param {string} [row.symbol]
 * @param {string} [row.value] The current value of what the row changes.
 * @param {boolean} [row.isBad]
 */
export const action = ({ text, act, symbol, value, isBad }) =>
    make("button", { class: `row ${isBad ? "no" : ""}`, type: "button", id: idOf(text), click: act },
        symbol && icon(symbol), make("span", { class: "grow" }, text),
        value !== undefined && [make("span", { class: "val cut", dir: "auto" }, value), icon("next", "s flip")]);

/**
 * A row that is on or off.
 *
 * @param {object} row
 * @param {string} row.text
 * @param {boolean} row.isOn
 * @param {(isOn: boolean) => void} row.change
 * @param {string} [row.symbol]
 * @param {string} [row.hint]
 */
export function choice({ text, isOn, change, symbol, hint }) {
    const input = make("input", {
        id: idOf(text), class: "switch", type: "checkbox", role: "switch", checked: isOn,
        change: () => change(input.checked),
    });
    return make("label", { class: "row" }, symbol && icon(symbol),
        make("span", { class: "grow" }, text, hint && make("span", { class: "hint" }, hint)), input);
}

/**
 * The inside of a row about a person.
 *
 * @param {Record<"titleOf" | "speakerOf", (name: string) => string>} home
 * @param {string} name
 * @param {Child} [second] The second line.
 */
export const person = (home, name, second) => [
    egg(name, home.titleOf(name), "s"),
    make("span", { class: "grow" },
        make("span", { class: "name", dir: "auto" }, home.speakerOf(name)),
        second && [make("br"), make("span", { class: "last" }, second)]),
];

/**
 * The name of a file. Where it does not fit, its ending stays in sight.
 *
 * @param {string} name
 */
export function fileLabel(name) {
    const { stem, ending } = cleanName(name);
    return make("span", { class: "cut file-name", dir: "ltr" }, make("bdi", {}, stem), make("bdi", {}, ending));
}

/**
 * A field with its label and a sentence below.
 *
 * @param {string} label
 * @param {HTMLElement} input It must have an id.
 * @param {string} [hint]
 */
export function field(label, input, hint) {
    if (hint) input.setAttribute("aria-describedby", `${input.id}-hint`);
    return make("div", { class: "field" }, make("label", { for: input.id }, label), input,
        hint && make("p", { class: "hint", id: `${input.id}-hint` }, hint));
}
