import { fromBase64 } from "../encryption/bytes.js";

// What this device sends of choices and admins' deletions. As a task, the first would stop a leader of release 0.7,
// and the second would not take effect here. So they wait as chores for a leader that knows them.

/** @typedef {import("../encryption/content.js").Content} Content */

/** @param {import("./store.js").Store} store @param {string} to @param {Content} content @returns {void} */
export const sendClaim = (store, to, content) =>
    store.addChore(["claim", "out", Date.now(), crypto.randomUUID()], { to, content });

/**
 * @param {import("./database.js").Database} database
 * @param {Pick<import("./entry.js").Entry, "chat" | "author" | "message">} entry Of another member.
 */
export const deleteAsAdmin = (database, { chat, author, message = "" }) => database.change(async ({ store }) =>
    sendClaim(store, chat, { type: "deletion", about: fromBase64(message), author }), "strict");
