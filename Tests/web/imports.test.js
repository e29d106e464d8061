// The modules of the browser client form layers. This test reads files, so it runs only in Node.

import { readFileSync } from "node:fs";
import { currentTable, tablePath } from "./embed.js";
import { root, sourceFiles } from "./source-files.js";
import { holds, same, test } from "./suite.js";

/** A module loads only from its own folder and from those before it. The last two are the pages. */
const folders = [
    "encryption", "languages", "typing", "api", "history", "account", "protocol", "device", "files", "session",
    "recovery", "library", "node", "calls", "wording", "worker", "elements", "screens", "dashboard",
];

/** Statements and calls. A type in a comment loads nothing. */
const importPattern = /\b(?:from|import|load)\s*\(?\s*["'`]([./][^"'`]*\.js)["'`]/g;

/** @param {string} path @param {string} text @returns {string[]} The paths that the module imports. */
function importsOf(path, text) {
    const code = text.replace(/\/\*\*.*?\*\//gs, "");
    return [...code.matchAll(importPattern)].map(([, target]) => new URL(target, `file://${path}`).pathname);
}

/** @param {Map<string, string[]>} imports @returns {string[]} A cycle, if there is one. */
function findCycle(imports) {
    const cleared = new Set();
    /** @param {string} path @param {string[]} trail @returns {string[]} */
    function visit(path, trail) {
        if (trail.includes(path)) return [...trail.slice(trail.indexOf(path)), path];
        if (cleared.has(path)) return [];
        const targets = imports.get(path);
        if (!targets) throw new Error(`${trail.at(-1)} imports ${path}, which is no module of the client`);
        const cycle = targets.map((target) => visit(target, [...trail, path])).find(({ length }) => length) ?? [];
        cleared.add(path);
        return cycle;
    }
    return [...imports.keys()].map((path) => visit(path, [])).find(({ length }) => length) ?? [];
}

/** @param {string} path @param {string} text @returns {string[]} How the module breaks the order of the folders. */
function breachesOf(path, text) {
    const rank = (/** @type {string} */ module) => folders.indexOf(module.split(/[/.]/)[1]);
    if (rank(path) < 0) return [`${path} is in a folder without a place in the order`];
    const upward = importsOf(path, text).filter((target) => rank(target) > rank(path));
    const named = !path.startsWith("/screens/") && /["'`][./]*\/screens\//.test(text) ? ["the screens"] : [];
    return [...upward, ...named].map((target) => `${path} imports ${target}`);
}

const worker = { path: "/worker.js", bytes: readFileSync(`${root}/worker.js`) };
const modules = [...["", "/dashboard", "/node"].flatMap((folder) => sourceFiles(folder)), worker]
    .filter(({ path }) => path.endsWith(".js"));

test("the search for import cycles follows every form of import, but no type", () => {
    const texts = Object.entries({
        "/a.js": '/** @type {import("./a.js").A} */\nimport {\n    b,\n} from "./in/b.js";',
        "/in/b.js": 'export * from "../c.js";',
        "/c.js": 'import "/d.js";',
        "/d.js": 'await import("./e.js");',
        "/e.js": 'await load("./in/b.js");',
    });
    const imports = new Map(texts.map(([path, text]) => [path, importsOf(path, text)]));
    same(findCycle(imports), ["/in/b.js", "/c.js", "/d.js", "/e.js", "/in/b.js"]);
});

test("no modules import each other in a circle", () => {
    const imports = new Map(modules.map(({ path, bytes }) => [path, importsOf(path, `${bytes}`)]));
    holds(imports.get("/device/device.js")?.includes("/device/state.js"), "the imports were read");
    same(findCycle(imports), [], "Move what both sides need to a module of its own. The cycle");
});

test("the check of the order finds an import from above, a type of the screens, and an unknown folder", () => {
    same([
        breachesOf("/history/a.js", 'import { b } from "../session/b.js";\nimport { c } from "../api/c.js";'),
        breachesOf("/dashboard/in/a.js", '/** @type {import("../../screens/b.js").B} */'),
        breachesOf("/other/a.js", ""),
    ].flat(), [
        "/history/a.js imports /session/b.js", "/dashboard/in/a.js imports the screens",
        "/other/a.js is in a folder without a place in the order",
    ]);
});

test("no folder imports from one above it, and none from the screens", () => {
    const breaches = modules.flatMap(({ path, bytes }) => breachesOf(path, `${bytes}`));
    same(breaches, [], "Move what both sides need to a lower folder. The imports");
});

test("the program contains every file of the client", () => {
    holds(readFileSync(tablePath, "utf8") === currentTable(), "Run node Tests/web/embed.js");
});
