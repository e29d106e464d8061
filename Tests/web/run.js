// Runs the tests of the browser client in Node: node Tests/web/run.js [PART OF A NAME]

import { webcrypto } from "node:crypto";

// Node 18 has WebCrypto, but not under the name that browsers use.
globalThis.crypto ??= /** @type {Crypto} */ (/** @type {unknown} */ (webcrypto));

await import("./catalogs.test.js");
await import("./imports.test.js");
const { runTests } = await import("./all.js");
const { passed, failed } = await runTests(console.log, process.argv[2]);
console.log("The tests of the database and of tabs need a browser: node Tests/web/browser.js");
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed > 0 || passed === 0 ? 1 : 0;
