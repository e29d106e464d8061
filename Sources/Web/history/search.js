import { fold, wordsOf } from "../typing/search.js";
import { rangeOf, readRun, sheetKey, spansOf } from "./sheets.js";
import { collect, result } from "./transaction.js";

// Searches the history in short transactions. It reads the entries only where their folded texts are on no sheet.

/** @typedef {import("./database.js").Database} Database */
/** @typedef {import("./entry.js").Entry} Entry */
/** @typedef {import("./sheets.js").Span} Span */
/** @typedef {{ keys: number[], chats: string[], text: string }} Sheet The text has a line for each key. */

const sheetSize = 500;
const scanSize = 200;
const sheetsAtOnce = 32;

/** @param {Entry} entry @returns {string} */
const lineOf = ({ call, file, text }) => (call ? "" : fold((file ? file.name : text) ?? "").replaceAll("\n", " "));

/** @param {string} query @param {string} earlier @returns {boolean} Whether it can only have fewer results. */
export function isNarrower(query, earlier) {
    const [before, words] = [wordsOf(earlier), wordsOf(query)];
    return before.length > 0 && before.every((part) => words.some((word) => word.includes(part)));
}

/**
 * The results of a query among all those of an earlier one. Undefined if it may have others.
 *
 * @param {{ query: string, found: Entry[] }} earlier
 * @param {string} query
 * @returns {Entry[] | undefined}
 */
export function narrow(earlier, query) {
    if (!isNarrower(query, earlier.query)) return undefined;
    const words = wordsOf(query);
    return earlier.found.filter((entry) => words.every((word) => lineOf(entry).includes(word)));
}

/**
 * The messages with all words of a query, the latest first, as they are found. Each step takes one transaction.
 *
 * @param {Database} database
 * @param {string} query
 * @param {string} [chat] Without it, all conversations.
 * @returns {AsyncGenerator<Entry[]>}
 */
export async function* search(database, query, chat) {
    const words = wordsOf(query);
    const hasWords = (/** @type {string} */ text) => words.every((word) => text.includes(word));
    const isWanted = (/** @type {Entry | undefined} */ entry) =>
        !!entry && (!chat || entry.chat === chat) && hasWords(lineOf(entry));
    const spans = words.length > 0 ? (await spansOf(database, "search")).reverse() : [];
    for (let start = 0; start < spans.length; start += sheetsAtOnce) {
        const some = spans.slice(start, start + sheetsAtOnce);
        /** @type {(Sheet | undefined)[]} */
        const sheets = await database.read("payloads", (payloads) =>
            Promise.all(some.map((span) => result(payloads.get(sheetKey("search", span))))));
        for (const [i, sheet] of sheets.entries()) {
            if (!sheet) for await (const page of scan(database, some[i])) yield page.filter(isWanted);
            if (!sheet || !hasWords(sheet.text)) continue;
            const lines = sheet.text.split("\n");
            const keys = sheet.keys.filter((_, n) => (!chat || sheet.chats[n] === chat) && hasWords(lines[n]));
            const found = await database.read("entries", (entries) =>
                Promise.all(keys.reverse().map((key) => result(entries.get(key)))));
            yield found.filter(isWanted);
        }
    }
}

/** @param {Database} database @param {Span} span @returns {AsyncGenerator<Entry[]>} The latest first. */
async function* scan(database, span) {
    for (let range = rangeOf(span); ;) {
        const page = await database.read("entries", (entries) => collect(entries.openCursor(range, "prev"), scanSize));
        yield page;
        if (page.length < scanSize) return;
        range = IDBKeyRange.bound(span.after, page[scanSize - 1].key, true, true);
    }
}

/**
 * Makes the sheets that the search lacks, except for the latest entries.
 *
 * @param {Database} database
 * @returns {Promise<void>}
 */
export async function writeSheets(database) {
    for (const gap of (await spansOf(database, "search")).filter(({ isGap }) => isGap)) {
        for (let { after } = gap; after < gap.last;) {
            after = await database.write(["entries", "payloads"], async (entries) => {
                /** @type {Entry[]} */
                const run = [];
                const span = await readRun(entries, { ...gap, after }, (entry) => run.push(entry) === sheetSize);
                const [keys, chats] = [run.map(({ key }) => key), run.map(({ chat }) => chat)];
                const sheet = { keys, chats, text: run.map(lineOf).join("\n") };
                const payloads = entries.transaction.objectStore("payloads");
                if (span.last < Infinity) payloads.put(sheet, sheetKey("search", span));
                return span.last;
            });
        }
    }
}
