import { batchSize, Intake } from "./intake.js";
import { withTimedIds } from "./numbered.js";
import { collect } from "./transaction.js";
import { choicesOf, savedOf, takeChoices } from "./transfer.js";

// The single file in which release 0.7 sends and expects the history: see `history` on the page about encryption.

/** @typedef {import("./database.js").Database} Database */

/** Its reader holds the file in memory. Beyond this, the oldest messages are left out. */
const bytesMax = 32 * 1024 * 1024;

/** @param {Database} database @returns {Promise<Blob>} */
export async function writeFormerHistory(database) {
    /** @type {Blob[]} */
    const pages = [];
    for (let before = Infinity, bytes = 0; before > 0 && bytes < bytesMax;) {
        const range = IDBKeyRange.upperBound(before, true);
        const page = await database.read("entries", (entries) => collect(entries.openCursor(range, "prev"), batchSize));
        before = page.at(-1)?.key ?? 0;
        // That release can show neither events nor this reason.
        const messages = page.map(savedOf).filter((saved) => saved?.content && saved.loss?.reason !== "restored")
            .map((saved) => JSON.stringify({ ...saved, unread: undefined })).reverse();
        if (messages.length === 0) continue;
        pages.unshift(new Blob([messages.join(), pages.length > 0 ? "," : ""]));
        bytes += pages[0].size;
    }
    return new Blob(['{"messages":[', ...pages, `],${JSON.stringify(choicesOf(await database.chats())).slice(1)}`]);
}

/**
 * @param {Database} database
 * @param {string} name Of the file.
 * @param {Blob} file
 * @param {(changed: import("./store.js").Changed) => void} report
 * @returns {Promise<void>}
 */
export async function readFormerHistory(database, name, file, report) {
    const { messages, ...choices } = JSON.parse(await file.text());
    const intake = await Intake.open(database, { name, source: "transfer" });
    for (let at = intake.progress.batches * batchSize; at < messages.length; at += batchSize) {
        report(await intake.add(await withTimedIds(messages.slice(at, at + batchSize))));
    }
    report(await intake.end((...within) => takeChoices(...within, choices)));
}
