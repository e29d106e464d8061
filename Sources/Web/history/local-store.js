import { completed, result } from "./transaction.js";

// What the tabs and the service worker keep beside the conversations: preferences, and unfinished uploads.

const databaseName = "roost: local";
const stores = /** @type {const} */ (["preferences", "uploads"]);

/** @param {typeof stores[number]} name */
export function localStore(name) {
    /** @param {IDBTransactionMode} mode @param {(store: IDBObjectStore) => IDBRequest} act */
    const use = async (mode, act) => {
        const opening = indexedDB.open(databaseName, 1);
        opening.onupgradeneeded = () => stores.forEach((store) => opening.result.createObjectStore(store));
        const database = await result(opening);
        try {
            const transaction = database.transaction(name, mode);
            const request = act(transaction.objectStore(name));
            await completed(transaction);
            return request.result;
        } finally {
            database.close();
        }
    };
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
