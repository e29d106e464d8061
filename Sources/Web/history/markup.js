// The marks that people type into a text. They travel as typed.

/** @typedef {{ style: "plain" | "bold" | "italic" | "code" | "block", text: string }} Span */

const code = /```(?:[a-z+#]{0,12}\n)?([\s\S]+?)\n?```\n?|`([^`\n]+)`/g;
/** Only at the edges of words, so that sums, names and addresses stay as they are. */
const emphasis = new RegExp(`(?<=(?:^|\\s)[("„“«¿¡]?)(?:${/(\*\*?)([^\s*][^*\n]*)(?<!\s)\1/.source}|`
    + `${/_([^\s_][^_\n]*)(?<!\s)_/.source})(?![\\p{L}\\p{N}*_]|\\.\\p{L})`, "gu");
const mention = /(?<![\w@/.-])@([\w.-]{0,63}[\w-])(?![\w@-])/g;

/**
 * Turns the matches in a text, and what lies between them, into a list.
 *
 * @template T
 * @template {{ index?: number, [group: number]: string }} M
 * @param {string} text
 * @param {Iterable<M>} matches
 * @param {(match: M) => T} inside
 * @param {(text: string) => T[]} between
 */
export function divide(text, matches, inside, between) {
    /** @type {T[][]} */
    const parts = [];
    let at = 0;
    for (const match of matches) {
        parts.push(between(text.slice(at, match.index)), [inside(match)]);
        at = (match.index ?? 0) + match[0].length;
    }
    return [...parts, between(text.slice(at))].flat();
}

/** @param {Span["style"]} style @param {string} text @returns {Span} */
const span = (style, text) => ({ style, text });

/** @param {string} text */
const emphasisIn = (text) => divide(text, text.matchAll(emphasis),
    ([, , bold, italic]) => span(bold ? "bold" : "italic", bold ?? italic), (rest) => [span("plain", rest)]);

/** @param {string} text */
export const spansOf = (text) => divide(text, text.matchAll(code),
    ([, block, inline]) => span(block ? "block" : "code", block ?? inline), emphasisIn).filter((part) => part.text);

/** @param {string} text */
export const withoutMarks = (text) =>
    spansOf(text).map((part) => (part.style === "block" ? `${part.text}\n` : part.text)).join("");

/** @param {string} text */
export const mentionsIn = (text) => text.matchAll(mention);

/**
 * The user names behind an @, outside of code.
 *
 * @param {string} text
 */
export const mentionedIn = (text) => (text.includes("@") ? spansOf(text) : [])
    .filter(({ style }) => style !== "code" && style !== "block")
    .flatMap((part) => [...mentionsIn(part.text)].map(([, user]) => user.toLowerCase()));

/**
 * A text of several lines keeps the indentation of its first one.
 *
 * @param {string} text
 */
export const trimmed = (text) => (text.trim().includes("\n") ? text.trimEnd().replace(/^\s*\n/, "") : text.trim());
