// The modules of the browser client form layers. This test reads files, so it runs only in Node.

import { sourceFiles } from "./source-files.js";
import { holds, same, test } from "./suite.js";

/** Statements and calls. A type in a comment loads nothing. */
const importPattern = /\b(?:from|import)\s*\(?\s*["'`]([./][^"'`]*\.js)["'`]/g;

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

test("the search for import cycles follows every form of import, but no type", () => {
    const modules = Object.entries({
        "/a.js": '/** @type {import("./a.js").A} */\nimport {\n    b,\n} from "./in/b.js";',
        "/in/b.js": 'export * from "../c.js";',
        "/c.js": 'import "/d.js";',
        "/d.js": 'await import("./in/b.js");',
    });
    const imports = new Map(modules.map(([path, text]) => [path, importsOf(path, text)]));
    same(findCycle(imports), ["/in/b.js", "/c.js", "/d.js", "/in/b.js"]);
});

test("no modules import each other in a circle", () => {
    const modules = [...sourceFiles(), ...sourceFiles("/dashboard")].filter(({ path }) => path.endsWith(".js"));
    const imports = new Map(modules.map(({ path, bytes }) => [path, importsOf(path, `${bytes}`)]));
    holds(imports.get("/device/device.js")?.includes("/device/state.js"), "the imports were read");
    same(findCycle(imports), [], "Move what both sides need to a module of its own. The cycle");
});
