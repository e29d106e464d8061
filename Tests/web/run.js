// Runs the tests of the browser client in Node: node Tests/web/run.js [PART OF A NAME]
// With --node-only in place of a name, it runs only the files with tests that browser.js cannot run.

import { File } from "node:buffer";
import { webcrypto } from "node:crypto";

// Node 18 has WebCrypto and File, but not under the names that browsers use.
globalThis.File ??= File;
globalThis.crypto ??= /** @type {Crypto} */ (/** @type {unknown} */ (webcrypto));

await import("./catalogs.test.js");
await import("./imports.test.js");
await import("./screens/links.test.js");
await import("./screens/links-fuzz.test.js");
const isNodeOnly = process.argv[2] === "--node-only";
const { runTests } = await (isNodeOnly ? import("./suite.js") : import("./all.js"));
const { passed, failed } = await runTests(console.log, isNodeOnly ? "" : process.argv[2]);
console.log("The tests of the database and of tabs need a browser: node Tests/web/browser.js");
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed > 0 || passed === 0 ? 1 : 0;
