// Runs the tests of the browser client in a real browser: node Tests/web/browser.js [BROWSER [PART OF A NAME]]

import { spawn } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { extname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));
const types = /** @type {Record<string, string>} */ ({
    ".html": "text/html", ".js": "text/javascript", ".json": "application/json",
});
const name = process.argv[2] ?? "chromium";
const profile = await mkdtemp(join(tmpdir(), "roost-browser-"));

const server = createServer(async (/** @type {any} */ request, /** @type {any} */ response) => {
    if (request.method === "POST") {
        let body = "";
        for await (const part of request) body += part;
        response.end();
        return finish(JSON.parse(body));
    }
    try {
        const path = normalize(new URL(request.url, "http://localhost").pathname);
        const content = await readFile(join(root, path));
        response.writeHead(200, { "Content-Type": types[extname(path)] ?? "application/octet-stream" }).end(content);
    } catch {
        response.writeHead(404).end();
    }
});
await new Promise((resolve) => server.listen(0, "127.0.0.1", () => resolve(undefined)));
const url = `http://127.0.0.1:${server.address().port}/Tests/web/index.html#${encodeURIComponent(process.argv[3] ?? "")}`;

// Chromium's sandbox does not start for root.
const options = name.includes("firefox")
    ? ["--headless", "--no-remote", "--profile", profile, url]
    : ["--headless", "--no-sandbox", "--disable-gpu", "--no-first-run", `--user-data-dir=${profile}`, url];
await writeFile(join(profile, "user.js"), 'user_pref("browser.shell.checkDefaultBrowser", false);\n');
// A group of its own: Debian's headless shell is a script, and a signal to that alone would leave the browser running.
const browser = spawn(name, options, { stdio: "ignore", detached: true });
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => finish({ failed: 1, text: `${signal}\n` }));
browser.on("error", (/** @type {Error} */ error) => finish({ failed: 1, text: `${name} does not start: ${error}\n` }));
const giveUp = () => finish({ failed: 1, text: "The browser has not answered in 25 minutes.\n" });
const timeout = setTimeout(giveUp, 25 * 60_000);

/** @param {{ failed: number, text: string }} result */
async function finish({ failed, text }) {
    clearTimeout(timeout);
    process.stdout.write(text);
    process.exitCode = failed > 0 ? 1 : 0;
    server.close();
    server.closeAllConnections?.();
    if (browser.pid && browser.exitCode === null && browser.signalCode === null) {
        process.kill(-browser.pid, "SIGKILL");
        await new Promise((resolve) => browser.once("exit", resolve));
    }
    await rm(profile, { recursive: true, force: true, maxRetries: 5 });
}
