import { safeName } from "../../../Sources/Web/files/file-name.js";
import { linksIn } from "../../../Sources/Web/typing/links.js";
import { linkIn, personPath } from "../../../Sources/Web/typing/own-links.js";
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

test("a pasted link tells its host, and keeps the whole name", () => {
    const rows = [
        ["https://a.example/#/chat/anna.", "a.example", "#/chat/anna."],
        ["Write to https://a.example/#/chat/anna.", "a.example", "#/chat/anna"],
        [`Write to (A.example:7400/${personPath("anna.")}).`, "a.example:7400", "#/chat/anna%2E"],
        [`https://a.example:443/${personPath("a.b_")}`, "a.example", "#/chat/a.b%5F"],
        ["Come:<https://a.example/#invite=0f>.", "a.example", "#invite=0f"],
        ["https://a.example/#reset=0f.", "a.example", "#reset=0f"],
        ["a.example says https://a.example.b.example/#/join/~1/x", "a.example.b.example", "#/join/~1/x"],
        ["https://a.example@b.example/#invite=0f", "b.example", "#invite=0f"],
        ["http://[::1]:7400/#invite=0f", "[::1]:7400", "#invite=0f"],
        ["https://a.example:port/#invite=0f", "https://a.example:port/", "#invite=0f"],
        ["<#invite=0f>", "", "#invite=0f"],
    ];
    for (const [text, host, path] of rows) same([text, linkIn(text)], [text, { host, path }]);
    same(linkIn("https://a.example/"), undefined);
});
