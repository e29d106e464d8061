import { openDatabase } from "../history/schema.js";
import { Client } from "./client.js";

// The package's entry in browsers. What types.d.ts declares is a promise; the other modules are not.

export { Failure } from "./failure.js";

/** @type {typeof import("./types").RoostClient} */
export const RoostClient = {
    open: (options) => Client.open(options, async (directory) => {
        const name = `roost app: ${directory}`;
        const store = await openDatabase(name);
        // Another tab has a later release, or deletes the database.
        store.addEventListener("versionchange", () => store.close());
        return { store, name, locks: navigator.locks, socket: WebSocket };
    }),
};
