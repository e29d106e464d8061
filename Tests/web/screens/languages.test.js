import { Refusal } from "../../../Sources/Web/api/api.js";
import { pickLanguage } from "../../../Sources/Web/languages/choice.js";
import { isolate, t, tCount, useLanguage } from "../../../Sources/Web/languages/text.js";
import { explain, fullDate, list, size } from "../../../Sources/Web/wording/words.js";
import { same, test } from "../suite.js";

/** @param {string} tag @param {Parameters<typeof useLanguage>[1]} catalog @param {() => void} check */
function speaking(tag, catalog, check) {
    useLanguage(pickLanguage("", [tag]), catalog);
    try {
        check();
    } finally {
        useLanguage(pickLanguage("en", []), {});
    }
}

test("the language is the chosen one, or the browser's first that has a catalog", () => {
    same(pickLanguage("", ["fr-FR", "pt-BR", "en"]).locale, "pt-BR");
    same(pickLanguage("de", ["en-US", "de-CH"]).locale, "de-CH");
    same(pickLanguage("ar", ["en-US"]), { code: "ar", locale: "ar", isRightToLeft: true });
    for (const tags of [[], ["fr"], ["en-US@posix"]]) same(pickLanguage("constructor", tags).locale, "en-GB");
});

test("dates, numbers and lists are in the language of the texts", () => {
    const words = () => [fullDate(new Date(2020, 4, 3).getTime()), size(1500), size(999_999), list(["a", "b"])];
    speaking("de", {}, () => same(words(), ["3. Mai 2020", "1,5 KB", "1 MB", "a und b"]));
    speaking("fr", {}, () => same(words(), ["3 May 2020", "1.5 KB", "1 MB", "a and b"]));
});

test("Arabic has six plural forms", () => {
    const forms = ["zero", "one", "two", "few", "many", "other"];
    speaking("ar", { eggs: Object.fromEntries(forms.map((form) => [form, form])) }, () =>
        same([0, 1, 2, 103, 11, 100].map((count) => tCount(count, "egg", "eggs")), forms));
});

test("a value is never read as a pattern", () => {
    same(t("verb|Add {a} to {b}", { a: "{b} $&", b: "x|y" }), "Add {b} $& to x|y");
});

test("a name cannot turn the sentence around it", () => {
    same(t("{name} left", { name: "Ada" }), "Ada left");
    same(t("{name} left", { name: "ليلى" }), "\u200e\u2068ليلى\u2069 left");
    speaking("ar", {}, () => same(t("{name} هنا", { name: "Ada" }), "\u200f\u2068Ada\u2069 هنا"));
    same(isolate("a\u2069\n\u202eb\u2067"), "\u2068a \u202eb\u2067\u2069\u2069");
});

test("the English of a node is shown only on an English page", () => {
    const shown = () => explain(new Refusal("NEW_CODE", "the node's words")).split(": ")[1];
    same(shown(), "the node's words.");
    speaking("de", {}, () => same(shown(), "NEW_CODE"));
});
