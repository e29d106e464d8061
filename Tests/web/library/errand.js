// One run of a script that opens, writes to bob and flushes: node errand.js NODE MODE TEXT…
// A text that ends with ".txt" goes as a file. In the mode "offline" it has no socket, and in "endless" no `drained`.

const [node, mode, ...texts] = process.argv.slice(2);
class Silent extends EventTarget {
    close() {}
}
/** @type {any} */ (globalThis).WebSocket = mode === "offline" ? Silent : class extends WebSocket {
    /** @param {string} url @param {string} protocol */
    constructor(url, protocol) {
        super(url, protocol);
        this.addEventListener("message", (event) => {
            if (mode === "endless" && JSON.parse(event.data).drained) event.stopImmediatePropagation();
        });
    }
};
const { fetch } = globalThis;
/** @param {RequestInfo | URL} url @param {RequestInit} [options] */
globalThis.fetch = (url, options) => {
    const fields = new Headers(options?.headers).get("upload-metadata");
    if (fields) console.log(`days: ${atob(fields.match(/days ([^,]+)/)?.[1] ?? "")}`);
    return fetch(url, options);
};

const { RoostClient } = await import("roost-client");
const client = await RoostClient.open({ directory: "robot", node });
if (mode === "register") await client.register({ name: "robot", password: "correct horse" });
for (const text of texts) {
    if (text.endsWith(".txt")) await client.sendFile(new Blob([text]), { to: "bob", name: text });
    else await client.send(text, { to: "bob" });
}
if (mode !== "offline") await client.flush({ timeoutMs: 100_000 });
for (const { text, disappearsAt, failure } of (await client.messages("bob")).filter(({ isOwn }) => isOwn)) {
    console.log(`${text.slice(0, 40)}: ${failure ?? (disappearsAt ? "disappears" : "stays")}`);
}
await client.close();

export {};
