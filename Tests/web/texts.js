// Finds the texts of a module with TypeScript's parser, and compares them with a catalog.

import { createRequire } from "node:module";

const ts = createRequire("/usr/share/nodejs/")("/usr/share/nodejs/typescript");

/** @typedef {{ key: string, isCounted: boolean }} Text */

/** A word with a capital, a sentence, or words around a value. Class names and keys have none of these. */
const prose = /^[A-Z][a-z]+$|(^|\s)(A|I|[A-Z][a-z]+)[,:]? [a-z{]|[a-z}] [a-z]+[.?]$|[a-z]…/;
const neverTranslated =
    /^(Roost( \{\})?|Bearer \{\}|Adobe|Browser|Firefox|Edge|Opera|Chrome|Safari|Android|Windows|Mac|Linux)$/;
/** Calls whose texts are for developers, or are compared. */
const technicalCall =
    /^(console\.\w+|logFailure|\w*Error|DOMException|Failure|Refused|Refusal|super)$|\.(includes|startsWith|get)$/;
/** Stands above a statement or a property whose English is meant. */
const exemption = "// Not translated:";

/** @param {string} text */
const placeholders = (text) => [...new Set(Array.from(text.matchAll(/\{(\w+)\}/g), ([, name]) => name))].sort();

/** @param {any} node @returns {string | undefined} */
function literal(node) {
    if (node && ts.isStringLiteralLike(node)) return node.text;
    if (node?.operatorToken?.kind !== ts.SyntaxKind.PlusToken) return undefined;
    const parts = [literal(node.left), literal(node.right)];
    return parts.includes(undefined) ? undefined : parts.join("");
}

/** @param {any} node */
const isTechnical = (node) => (node.arguments && technicalCall.test(node.expression.getText()))
    || ["===", "!==", "in"].includes(node.operatorToken?.getText())
    || (node.parent && ts.isCaseClause(node.parent) && node.parent.expression === node)
    || (node.parent && node.getFullText().slice(0, node.getLeadingTriviaWidth()).includes(exemption));

/**
 * The texts that a module translates, its wrong calls, and the English outside of such calls.
 *
 * @param {string} path
 * @param {string} source
 */
export function readTexts(path, source) {
    const file = ts.createSourceFile(path, source, ts.ScriptTarget.Latest, true);
    /** @type {{ texts: Text[], faults: string[] }} */
    const found = { texts: [], faults: [] };
    /** @param {any} node @param {string} fault */
    const report = (node, fault) =>
        found.faults.push(`${path}:${file.getLineAndCharacterOfPosition(node.getStart()).line + 1}: ${fault}`);

    /** @param {any} call @param {boolean} isCounted @returns {void} */
    function readCall(call, isCounted) {
        const forms = (isCounted ? call.arguments.slice(1, 3) : call.arguments.slice(0, 1)).map(literal);
        const values = call.arguments[isCounted ? 3 : 1];
        if (forms.includes(undefined)) return void report(call, "the text must be a literal");
        found.texts.push({ key: forms.at(-1), isCounted });
        if (values) visit(values, false);
        const given = values ? values.properties?.map((/** @type {any} */ { name }) => name?.text) : [];
        const needed = placeholders(forms.join()).filter((name) => !isCounted || name !== "count");
        if (`${given?.sort()}` !== `${needed}`) report(call, `the values must be { ${needed.join(", ")} }`);
    }

    /** @param {any} node @param {boolean} isExempt @returns {void} */
    function visit(node, isExempt) {
        const callee = node.arguments ? node.expression.getText() : "";
        if (["t", "tParts", "tCount"].includes(callee)) return readCall(node, callee === "tCount");
        const eventName = node.arguments?.[callee.endsWith(".listen") ? 1 : 0]?.getText();
        if (/(\.listen|EventListener|Event)$/.test(callee) && eventName?.startsWith("t(")) {
            report(node, "the name of an event must not be translated");
        }
        if (/^Intl\.\w+Format$|\.toLocale\w*String$/.test(callee) && !/locale|"/.test(node.arguments[0]?.getText())) {
            report(node, `${callee} needs the page's locale`);
        }
        const spans = node.templateSpans?.map((/** @type {any} */ span) => span.literal.text);
        const text = spans ? [node.head.text, ...spans].join("{}") : ts.isStringLiteralLike(node) ? node.text : "";
        const isMeant = isExempt || isTechnical(node);
        if (!isMeant && prose.test(text) && !neverTranslated.test(text)) report(node, `not translated: ${text}`);
        ts.forEachChild(node, (/** @type {any} */ child) => void visit(child, isMeant));
    }

    visit(file, false);
    return found;
}

/**
 * The plural forms that a language needs, each with whether it stands for one number only and so may leave it out.
 * Forms for millions fall back to `other`.
 *
 * @param {string} language
 */
function pluralForms(language) {
    const rules = new Intl.PluralRules(language);
    const all = Array.from({ length: 200 }, (_, count) => rules.select(count));
    // No screen counts to 0, which Hindi and Portuguese treat as 1.
    return new Map(all.map((form) => [`${form}`, all.slice(1).filter((other) => other === form).length <= 1]));
}

/**
 * @param {Text[]} texts
 * @param {string} language
 * @param {import("../../Sources/Web/languages/text.js").Catalog} catalog
 * @returns {Generator<string>}
 */
export function* catalogFaults(texts, language, catalog) {
    const used = new Map(texts.map(({ key, isCounted }) => [key, isCounted]));
    const plurals = pluralForms(language);
    for (const key of Object.keys(catalog)) if (!used.has(key)) yield `unused: ${key}`;
    for (const [key, isCounted] of used) {
        const entry = /** @type {any} */ (catalog[key]);
        for (const [form, isOneNumber] of isCounted && entry ? plurals : new Map([["", false]])) {
            const text = form ? entry[form] : entry;
            const names = (/** @type {string} */ pattern) =>
                placeholders(pattern).filter((name) => !isOneNumber || name !== "count").join();
            if (!text || typeof text !== "string") yield `missing${form && ` form ${form}`}: ${key}`;
            else if (names(text) !== names(key) || /[{}|]/.test(text.replace(/\{\w+\}/g, ""))) {
                yield `wrong placeholders: ${key}`;
            } else if (text === key && /[a-z]+ [a-z]+ [a-z]+/.test(key)) yield `still English: ${key}`;
        }
    }
}
