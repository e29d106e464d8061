// Writes the table of web_files.c, which compiles Sources/Web into the program: node Tests/web/embed.js

import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { root, sourceFiles } from "./source-files.js";

export const tablePath = `${root}/../Server/Shells/CWebFiles/web_files.c`;

/** What web_files.c must contain. */
export function currentTable() {
    const paths = [...sourceFiles(), ...sourceFiles("/dashboard"), { path: "/worker.js" }]
        .map(({ path }) => path.replace(/\/$/, "/index.html")).sort();
    const entries = paths.map((path) => `#define FILE_PATH "../../../Web${path}"\n#include "file.h"\n`).join("");
    return readFileSync(tablePath, "utf8").replace(/(?<=files\[\] = \{\n).*?(?=\};)/s, entries);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) writeFileSync(tablePath, currentTable());
