import { Refusal } from "../api/api.js";

// IndexedDB with promises. A transaction stays open as long as each step waits only for its requests.

/** Work that was on its way when the login ended. Nobody waits for its result any more. */
export class DatabaseClosed extends Refusal {
    constructor() {
        super("LOGGED_OUT", "this browser was logged out");
    }
}

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
export const result = (request) =>
    new Promise((resolve, reject) => {
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
    });

/**
 * Resolves when everything is on disk.
 *
 * @param {IDBTransaction} transaction
 * @returns {Promise<void>}
 */
export const completed = (transaction) =>
    new Promise((resolve, reject) => {
        transaction.oncomplete = () => resolve();
        transaction.onabort = () => reject(transaction.error);
    });

/**
 * Opens a database of plain stores for one request.
 *
 * @param {{ name: string, stores: readonly string[] }} layout
 * @param {string} store
 * @param {(store: IDBObjectStore) => IDBRequest} act
 * @param {[IDBTransactionMode, IDBTransactionOptions?]} how
 */
export async function requestOnce({ name, stores }, store, act, ...how) {
    const opening = indexedDB.open(name, 1);
    opening.onupgradeneeded = () => stores.map((each) => opening.result.createObjectStore(each));
    const database = await result(opening);
    try {
        const transaction = database.transaction(store, ...how);
        const request = act(transaction.objectStore(store));
        await completed(transaction);
        return request.result;
    } finally {
        database.close();
    }
}

/**
 * Goes through a range of an index or a store until `take` returns false.
 *
 * @param {IDBRequest<any>} request Of a cursor.
 * @param {(value: any, key: IDBValidKey) => boolean} take
 * @returns {Promise<void>}
 */
export const walk = (request, take) =>
    new Promise((resolve, reject) => {
        request.onerror = () => reject(request.error);
        request.onsuccess = () => {
            const cursor = request.result;
            if (cursor && take(cursor.value, cursor.key)) cursor.continue();
            else resolve();
        };
    });

/**
 * The first wanted values of a range.
 *
 * @param {IDBRequest<IDBCursorWithValue | null>} request
 * @param {number} count
 * @param {(value: any) => boolean} [isWanted]
 */
export async function collect(request, count, isWanted = () => true) {
    /** @type {any[]} */
    const found = [];
    await walk(request, (value) => !isWanted(value) || found.push(value) < count);
    return found;
}

/**
 * Runs the transactions of one connection. An open transaction keeps its stores locked while its tab is frozen, and the
 * service worker could then not store the message of a push.
 */
export class Transactions {
    #begin;
    /** @type {Set<IDBTransaction>} */
    #open = new Set();
    /** @type {WeakSet<IDBTransaction>} */
    #interrupted = new WeakSet();
    /** @type {Promise<unknown> | undefined} */
    #pause;

    /** @param {IDBDatabase["transaction"]} begin */
    constructor(begin) {
        this.#begin = begin;
    }

    /**
     * Resolves when the transaction has ended. If `act` fails, it has changed nothing.
     *
     * @template T
     * @param {(transaction: IDBTransaction) => T | Promise<T>} act Runs again after an interruption.
     * @param {Parameters<IDBDatabase["transaction"]>} scope
     * @returns {Promise<T>}
     */
    async run(act, ...scope) {
        for (let aborts = 0; ;) {
            while (this.#pause) await this.#pause;
            const transaction = this.#begin(...scope);
            const done = completed(transaction);
            done.catch(() => {});
            this.#open.add(transaction);
            try {
                const value = await act(transaction);
                await done;
                return value;
            } catch (/** @type {any} */ error) {
                abort(transaction);
                if (this.#interrupted.has(transaction)) continue;
                // The browser may abort one by itself. That has changed nothing, so it gets one more try.
                if (error?.name !== "AbortError" || ++aborts > 1) throw error;
            } finally {
                this.#open.delete(transaction);
            }
        }
    }

    /**
     * Aborts what is open, and begins nothing until the pause is over.
     *
     * @param {Promise<unknown>} pause
     */
    interrupt(pause) {
        this.#pause = pause.then(() => (this.#pause = undefined));
        for (const transaction of this.#open) if (abort(transaction)) this.#interrupted.add(transaction);
    }
}

/** @param {IDBTransaction} transaction @returns {boolean} False if it ends by itself already. */
function abort(transaction) {
    try {
        transaction.abort();
        return true;
    } catch {
        return false;
    }
}
