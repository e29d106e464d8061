import { openForm } from "./dialogs.js";
import { make } from "./make.js";
import { field } from "./parts.js";

/**
 * Some fields to fill in.
 *
 * @param {object} form
 * @param {string} form.title
 * @param {{ label: string, value?: string, type?: string }[]} form.fields
 * @param {string} form.hint
 * @param {string} form.deed
 * @param {(values: string[]) => Promise<unknown>} form.save
 */
export function fillIn({ title, fields, hint, deed, save }) {
    const inputs = fields.map(({ label, ...attributes }, i) => make("input", { id: `field-${i}`, ...attributes }));
    openForm({
        title, deed,
        content: [...fields.map(({ label }, i) => field(label, inputs[i])), make("p", { class: "hint" }, hint)],
        save: () => save(inputs.map(({ value }) => value.trim())),
    });
}
