// Texts in the person's language. The English text is the key of its translations: see Docs/Develop/Translating.md.

/** @typedef {Record<string, string | Partial<Record<Intl.LDMLPluralRule, string>>>} Catalog */
/** @typedef {Record<string, string | number>} Values */

/** For `Intl`: the language of the texts, perhaps with a region. */
export let locale = "en";
let isRightToLeft = false;
/** @type {Map<string, Catalog[string]>} */
let translations = new Map();
let numbers = new Intl.NumberFormat(locale);
let plurals = new Intl.PluralRules(locale);

/** @param {{ locale: string, isRightToLeft: boolean }} language @param {Catalog} catalog */
export function useLanguage(language, catalog) {
    ({ locale, isRightToLeft } = language);
    translations = new Map(Object.entries(catalog));
    numbers = new Intl.NumberFormat(locale);
    plurals = new Intl.PluralRules(locale);
}

export const isEnglish = () => locale.split("-")[0] === "en";

/** @param {number} value */
export const number = (value) => numbers.format(value);

/** The blocks that Unicode keeps for scripts from right to left, and the characters that set a direction. */
const turning = /[\p{Bidi_Control}\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/**
 * Keeps a name from changing the order of the sentence around it, as `<bdi>` does, also in titles and notifications.
 *
 * @param {string} text
 */
export function isolate(text) {
    if (!text || !(isRightToLeft || turning.test(text))) return text;
    // An unpaired mark or the end of a paragraph in the text would end the isolation in the wrong place.
    let depth = 0;
    const paired = text.replace(/[\p{Cc}\u2029]/gu, " ").replace(/[\u2066-\u2069]/g, (mark) => {
        if (mark === "\u2069" && depth === 0) return "";
        depth += mark === "\u2069" ? -1 : 1;
        return mark;
    });
    return `\u2068${paired}${"\u2069".repeat(depth + 1)}`;
}

/**
 * @template T
 * @param {string} pattern
 * @param {Record<string, string | number | T>} values
 * @returns {(string | T)[]}
 */
function filled(pattern, values) {
    const parts = pattern.split(/\{(\w+)\}/).map((part, index) => {
        if (index % 2 === 0) return part;
        const value = values[part];
        return typeof value === "number" ? number(value) : typeof value === "string" ? isolate(value) : value;
    });
    // dir="auto" follows the first letter, even an isolated one.
    if (parts[0] === "" && `${parts[1]}`.startsWith("\u2068")) parts[0] = isRightToLeft ? "\u200f" : "\u200e";
    return parts;
}

/**
 * A text with elements in it, as children for `make`.
 *
 * @template T
 * @param {string} english
 * @param {Record<string, string | number | T>} values
 */
export function tParts(english, values) {
    const translation = translations.get(english);
    return filled(typeof translation === "string" ? translation : english.replace(/^[a-z ]+\|/, ""), values);
}

/**
 * @param {string} english A literal, with a `{name}` for each value. A prefix such as `verb|` tells two meanings apart.
 * @param {Values} [values]
 */
export const t = (english, values = {}) => tParts(english, values).join("");

/**
 * A text that depends on `{count}`. Its key is `other`.
 *
 * @param {number} count
 * @param {string} one
 * @param {string} other
 * @param {Values} [values]
 */
export function tCount(count, one, other, values = {}) {
    const forms = translations.get(other);
    const translation = typeof forms === "object" ? forms[plurals.select(count)] ?? forms.other : undefined;
    return filled(translation ?? (count === 1 ? one : other), { ...values, count }).join("");
}
