import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

export const root = fileURLToPath(new URL("../../Sources/Web", import.meta.url));

/**
 * The files of the browser client except the service worker, the dashboard and Node's part, with their paths on a node.
 *
 * @returns {{ path: string, bytes: any }[]}
 */
export const sourceFiles = (folder = "") => readdirSync(root + folder).flatMap((/** @type {string} */ name) => {
    const path = `${folder}/${name}`;
    if (["/dashboard", "/node"].includes(path)) return [];
    if (!name.includes(".")) return sourceFiles(path);
    if (name.endsWith(".ts") || ["/package.json", "/tsconfig.json", "/worker.js"].includes(path)) return [];
    return { path: path.replace("index.html", ""), bytes: readFileSync(root + path) };
});

/**
 * What a node tells the service worker about these files.
 *
 * @param {{ path: string, bytes: Uint8Array }[]} files
 * @returns {Release}
 */
export function releaseOf(files) {
    const hash = (/** @type {Uint8Array | string} */ bytes) => createHash("sha256").update(bytes).digest("base64url");
    return { paths: files.map(({ path }) => path), hash: hash(files.map(({ bytes }) => hash(bytes)).join("")) };
}
