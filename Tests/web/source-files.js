import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

export const root = fileURLToPath(new URL("../../Sources/Web", import.meta.url));

/**
 * The files of the browser client, with the paths at which a node serves them.
 *
 * @returns {{ path: string, bytes: any }[]}
 */
export const sourceFiles = (folder = "") => readdirSync(root + folder).flatMap((/** @type {string} */ name) => {
    const path = `${folder}/${name}`;
    if (!name.includes(".")) return sourceFiles(path);
    return /\.(json|ts)$/.test(name) ? [] : { path: path.replace("index.html", ""), bytes: readFileSync(root + path) };
});
