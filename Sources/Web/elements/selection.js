import { icon, make } from "./make.js";
import { idOf } from "./parts.js";

/**
 * A row with one of several values.
 *
 * @template {string | number} T
 * @param {object} row
 * @param {string} row.text
 * @param {T} row.value
 * @param {{ value: T, text: string }[]} row.options
 * @param {(value: T) => void} row.change
 * @param {string} [row.symbol]
 */
export function selection({ text, value, options, change, symbol }) {
    const choices = options.map((option) =>
        make("option", { value: option.value, selected: option.value === value }, option.text));
    const select = make("select", { id: idOf(text) }, choices);
    select.addEventListener("change", () => change(options[select.selectedIndex].value));
    return make("label", { class: "row" }, symbol && icon(symbol), make("span", { class: "grow" }, text), select);
}
