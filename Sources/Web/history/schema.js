import { contentOf } from "./body.js";
import { ticks } from "./ticks.js";
import { result } from "./transaction.js";

/** The steps from each version of the database to the next. */
export const steps = [create, encrypt, endEarlyChanges];

/** @param {string} name @param {number} [version] */
export function openDatabase(name, version = steps.length) {
    const request = indexedDB.open(name, version);
    request.onupgradeneeded = async ({ oldVersion }) => {
        const transaction = /** @type {IDBTransaction} */ (request.transaction);
        try {
            for (const step of steps.slice(oldVersion, version)) await step(transaction);
        } catch (error) {
            transaction.abort();
            throw error;
        }
    };
    return result(request);
}

/** @param {IDBTransaction} transaction */
function create({ db }) {
    for (const name of ["records", "undo", "known"]) db.createObjectStore(name);
    db.createObjectStore("drafts", { autoIncrement: true });
    db.createObjectStore("chats", { keyPath: "name" });
    const entries = db.createObjectStore("entries", { keyPath: "key", autoIncrement: true });
    entries.createIndex("chat", ["chat", "key"]);
    for (const name of ["origin", "id", "unread", "endsAtMs"]) entries.createIndex(name, name);
}

/**
 * The outbox of version 1 has plain bodies, which must not leave. Its texts and files are written again.
 *
 * @param {IDBTransaction} transaction
 */
async function encrypt(transaction) {
    const [records, entries, drafts] = ["records", "entries", "drafts"].map((name) => transaction.objectStore(name));
    const tasks = transaction.db.createObjectStore("tasks", { autoIncrement: true });
    for (const name of ["sources", "payloads"]) transaction.db.createObjectStore(name);
    entries.createIndex("message", "message");
    entries.createIndex("file", "file.id");
    for (const kind of ["out", "message"]) records.delete(IDBKeyRange.bound(`${kind} `, `${kind}!`));
    transaction.objectStore("undo").clear();
    for (const entry of await result(entries.index("id").getAll())) {
        if (entry.type !== "text" || entry.tick >= ticks.sent || entry.refused) continue;
        entries.delete(entry.key);
        tasks.add({ to: entry.chat, content: contentOf({ to: entry.chat, body: entry, lifetimeS: entry.lifetimeS }) });
    }
    for (const draft of await result(drafts.getAll())) {
        if (!draft.kind) tasks.add({ to: draft.to, content: contentOf({ ...draft, about: undefined }) });
    }
    transaction.db.deleteObjectStore("drafts");
}

/** @param {IDBTransaction} transaction */
function endEarlyChanges(transaction) {
    transaction.objectStore("payloads").createIndex("endsAtMs", "endsAtMs");
}
