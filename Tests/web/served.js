// Checks the browser client as a node serves it, and prints its size: node Tests/web/served.js PATH-OF-ROOST

import { createRequire } from "node:module";
import { releaseOf, sourceFiles } from "./source-files.js";
import { same } from "./suite.js";
import { TestNode } from "./test-node.js";

const typescript = createRequire("/usr/share/nodejs/")("/usr/share/nodejs/typescript");
const printer = typescript.createPrinter({ removeComments: true });

/**
 * What a file means to a browser. The node removes comments without a parser, so a parser checks the result.
 *
 * @param {string} path
 * @param {Uint8Array} bytes
 */
function meaning(path, bytes) {
    const text = new TextDecoder().decode(bytes);
    if (path.endsWith(".js")) return printer.printFile(typescript.createSourceFile(path, text, 99));
    return path.endsWith(".css") ? text.replace(/\/\*.*?\*\//gs, "").replace(/\s+/g, " ") : bytes.join();
}

const node = await TestNode.open(process.argv[2] ?? ".build/release/roost", 18_250);
try {
    let total = 0;
    /** @param {string} path @param {string} encodings */
    const get = (path, encodings) =>
        fetch(node.url + path, { headers: { "Accept-Encoding": encodings, Connection: "close" } });
    const load = async (/** @type {string} */ path) => {
        const response = await get(path, "br, gzip");
        total += Number(response.headers.get("Content-Length") ?? Infinity);
        return new Uint8Array(await response.arrayBuffer());
    };
    const release = JSON.parse(new TextDecoder().decode(await load("/worker.js")).split("const release =")[1]);
    const served = [];
    for (const path of release.paths) served.push({ path, bytes: await load(path) });
    same(release, releaseOf(served), "the service worker's list");
    for (const { path, bytes } of sourceFiles()) {
        const file = served.find((file) => file.path === path);
        same(file && meaning(path, file.bytes) === meaning(path, bytes), true, `${path} is as in the repository`);
    }
    for (const [encodings, chosen] of Object.entries({ identity: null, "gzip; q=0": null, "GZIP;q=0.5": "gzip" })) {
        same((await get("/", encodings)).headers.get("Content-Encoding"), chosen, encodings);
    }
    console.log(`All ${served.length + 1} files: ${total} bytes compressed. test_loading.py limits the first screen.`);
} finally {
    await node.close();
}
