import { safeName } from "../../../Sources/Web/files/file-name.js";
import { linksIn } from "../../../Sources/Web/typing/links.js";
import { kindOf, readEmail, readMobile, readName, readNames } from "../../../Sources/Web/typing/people.js";
import { matcher } from "../../../Sources/Web/typing/search.js";
import { same, test } from "../suite.js";
import { load } from "../vectors.js";

/** @type {Record<string, (text: string) => unknown>} */
const readers = {
    name: readName, names: readNames, email: readEmail, mobile: readMobile, kind: kindOf, fileName: safeName,
    links: (text) => linksIn(text).map(({ href }) => href),
};

test("what people type is read as the table says", async () => {
    for (const [section, rows] of Object.entries(await load("typed.json"))) {
        for (const { typed, read } of rows) same([typed, readers[section](typed) ?? null], [typed, read]);
    }
});

test("a search ignores only the marks that people leave out", () => {
    same(["केला", "किला", "कल"].filter(matcher("केला")), ["केला"]);
    same(["がき", "かき"].filter(matcher("がき")), ["がき"]);
    for (const [query, text] of [["cafe", "café"], ["كتب", "كَتَبَ"], ["שלום", "שָׁלוֹם"], ["जरा", "ज़रा"]]) {
        same([text, matcher(query)(text)], [text, true]);
    }
});

test("a search finds all its words in any order, case and spelling", () => {
    const finds = (/** @type {string} */ query) => matcher(query)("Grüße aus der Straße: it’s our trip, κόσμος ılık");
    const queries = ["strasse", "GRÜSSE", "STRAẞE", "trip\u00a0our", "it's", "ΚΟΣ", "ILIK", "„our trip“"];
    same(queries.filter(finds), queries);
    same(["trip their", "strase"].filter(finds), []);
});
