// Runs the tests in the page, and tells the server that has opened it: see browser.js.

const output = /** @type {HTMLElement} */ (document.querySelector("pre"));
/** @param {string} line */
const show = (line) => output.append(`${line}\n`);

let failed = 1;
try {
    const { runTests } = await import("./all.js");
    const result = await runTests(show, decodeURIComponent(location.hash.slice(1)));
    failed = result.passed > 0 ? result.failed : 1;
    show(`${result.passed} passed, ${result.failed} failed`);
} catch (error) {
    show(String(error instanceof Error ? error.stack : error));
}
await fetch("/result", { method: "POST", body: JSON.stringify({ failed, text: output.textContent }) });

export {};
