import { requestOnce } from "../history/transaction.js";

// The account that is logged in here. Its token is a secret: it leaves this database only for the node.

/**
 * @typedef {object} Account
 * @property {string} user
 * @property {string} device
 * @property {string} token Empty after the server has logged the device out.
 * @property {string} [lastToken] The refused one, while the device may get a new one and keep its keys.
 * @property {string} [devicePass] Lets the next login go ahead of strangers who guess passwords. It opens nothing.
 * @property {string} [recoveryCode] With which the person has just logged in. It is never stored.
 * @property {number} [loggedInAtMs] When this device began, by this computer's clock.
 * @property {boolean} [isBack] An earlier device of the account has left its history here.
 */

const key = "current";

/** @param {(store: IDBObjectStore) => IDBRequest} act @param {[IDBTransactionMode, IDBTransactionOptions?]} how */
const use = (act, ...how) => requestOnce({ name: "roost", stores: ["account"] }, "account", act, ...how);

/** The login does without it. */
const loadDatabase = () => import("../history/database.js");

/** @returns {Promise<Account | undefined>} */
export const loadAccount = () => use((store) => store.get(key), "readonly");

/** @param {Account} account */
export async function keepAccount({ user, device, token, lastToken, isBack, devicePass, loggedInAtMs }) {
    const optional = Object.entries({ lastToken, devicePass, loggedInAtMs }).filter(([, value]) => value);
    const kept = { user, device, token, isBack, ...Object.fromEntries(optional) };
    await use((store) => store.put(kept, key), "readwrite", { durability: "strict" });
}

/**
 * Deletes the token and the keys, and keeps the history. The server's word must not delete that.
 *
 * @param {Account} account
 */
export async function retireAccount(account) {
    const { Database } = await loadDatabase();
    await keepAccount({ ...account, token: "", lastToken: "" });
    const database = await Database.open(account);
    await database.retire();
    database.close();
}

/**
 * Deletes the token and everything that the account has in this browser.
 *
 * @param {string} user
 */
export async function forgetAccount(user) {
    const { Database } = await loadDatabase();
    await use((store) => store.delete(key), "readwrite");
    await Database.delete(user);
}
