import { requestOnce, result } from "./transaction.js";

// What the tabs and the service worker keep beside the conversations: preferences, and unfinished uploads.

const databaseName = "roost: local";
const stores = /** @type {const} */ (["preferences", "uploads"]);

/** @param {typeof stores[number]} name */
export function localStore(name) {
    /** @param {IDBTransactionMode} mode @param {(store: IDBObjectStore) => IDBRequest} act */
    const use = (mode, act) => requestOnce({ name: databaseName, stores }, name, act, mode);
    return {
        all: () => use("readonly", (store) => store.getAll()),
        /** @param {string} key */
        get: (key) => use("readonly", (store) => store.get(key)),
        /** @param {string} key @param {unknown} value */
        put: (key, value) => use("readwrite", (store) => store.put(value, key)),
        /** @param {string} key */
        delete: (key) => use("readwrite", (store) => store.delete(key)),
    };
}

export const preferences = localStore("preferences");

export const deleteLocalStores = () => result(indexedDB.deleteDatabase(databaseName));
