import { stored } from "../home/watch.js";

// That the person is taking their account back. It outlasts the page, because an operator's link opens a new one.

/** @param {string} [code] The id of the recovery code that a thief may know; empty for none, undefined if unknown. */
export const beginTakingBack = (code) =>
    localStorage.setItem("roost theft", JSON.stringify({ sinceMs: Date.now(), code, ...stored("theft") }));

/** @param {import("../home/home.js").Home} home */
export function endTakingBack(home) {
    localStorage.removeItem("roost theft");
    home.note();
}
