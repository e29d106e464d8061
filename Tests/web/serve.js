// Serves the browser client and forwards its requests to a node: node Tests/web/serve.js [NODE [PORT]]
//
// For development only: it serves the files as they are on the disk, to this machine.

import { readFile } from "node:fs/promises";
import { createServer, request as forward } from "node:http";
import { extname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";
import { releaseOf, root, sourceFiles } from "./source-files.js";

const types = /** @type {Record<string, string>} */ ({
    ".css": "text/css", ".html": "text/html; charset=utf-8", ".js": "text/javascript", ".svg": "image/svg+xml",
    ".json": "application/json", ".png": "image/png", ".webmanifest": "application/manifest+json",
});
/** The same as in WebFileResource.swift. */
const policy = "default-src 'self'; img-src 'self' blob:; media-src 'self' blob:; object-src 'none'; base-uri 'none'; "
    + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types worker";

/** What a node appends to the service worker. */
const release = () => `const release = ${JSON.stringify(releaseOf(sourceFiles()))}`;

/**
 * @param {string} node Such as `http://127.0.0.1:7400`.
 * @param {number} port 0 for any.
 * @returns {Promise<{ url: string, close: () => void }>}
 */
export async function serve(node, port) {
    /** @param {any} request */
    const toNode = ({ method, url, headers }) => {
        // For the node this is a request from its own origin.
        const { origin: _, ...others } = headers;
        // Without an agent each request has a connection of its own: the node closes idle ones.
        return forward(new URL(url, node), { method, agent: false, headers: { ...others, host: new URL(node).host } });
    };
    const server = createServer(async (/** @type {any} */ request, /** @type {any} */ response) => {
        const { pathname } = new URL(request.url, "http://localhost");
        if (pathname.startsWith("/v1/")) {
            const onward = toNode(request);
            onward.on("response", (/** @type {any} */ answer) => {
                response.writeHead(answer.statusCode, answer.headers);
                answer.pipe(response);
                response.on("close", () => answer.destroy());
            });
            onward.on("error", () => response.headersSent ? response.destroy() : response.writeHead(502).end());
            request.on("close", () => request.complete || onward.destroy());
            return request.pipe(onward);
        }
        try {
            const path = pathname.endsWith("/") ? `${pathname}index.html` : pathname;
            const content = await readFile(join(root, normalize(path)));
            response.writeHead(200, {
                "Content-Type": types[extname(path)] ?? "application/octet-stream", "Content-Security-Policy": policy,
                "X-Content-Type-Options": "nosniff", "Referrer-Policy": "no-referrer", "Cache-Control": "no-store",
                // For an app on another origin, which imports /library/roost.js.
                "Access-Control-Allow-Origin": "*",
            }).end(path === "/worker.js" ? content + release() : content);
        } catch {
            response.writeHead(404).end();
        }
    });
    server.on("upgrade", (/** @type {any} */ request, /** @type {any} */ socket, /** @type {any} */ head) => {
        const onward = toNode(request);
        const end = () => socket.destroy();
        socket.on("error", () => onward.destroy());
        onward.on("error", end);
        onward.on("response", end);
        onward.on("upgrade", (/** @type {any} */ answer, /** @type {any} */ other, /** @type {any} */ rest) => {
            const lines = Object.entries(answer.headers).map(([name, value]) => `${name}: ${value}\r\n`);
            socket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join("")}\r\n`);
            socket.write(rest);
            other.write(head);
            other.on("error", end);
            other.on("close", end);
            socket.on("close", () => other.destroy());
            socket.pipe(other).pipe(socket);
        });
        onward.end();
    });
    await new Promise((resolve, reject) => server.on("error", reject).listen(port, "127.0.0.1",
        () => resolve(undefined)));
    return {
        url: `http://127.0.0.1:${server.address().port}/`,
        close() {
            server.close();
            server.closeAllConnections?.();
        },
    };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
    const [, , node = "http://127.0.0.1:7400", port = "8080"] = process.argv;
    const { url } = await serve(node, Number(port));
    console.log(`Open ${url} in a browser. It talks to the node at ${node}.`);
}
