import { Database } from "../history/database.js";
import { completed, result } from "../history/transaction.js";

// The account that is logged in here. Its token is a secret: it leaves this database only for the node.

/**
 * @typedef {object} Account
 * @property {string} user
 * @property {string} device
 * @property {string} token Empty after the server has logged the device out.
 * @property {string} [recoveryCode] With which the person has just logged in. It is never stored.
 * @property {boolean} [isBack] An earlier device of the account has left its history here.
 */

const key = "current";

async function open() {
    const request = indexedDB.open("roost", 1);
    request.onupgradeneeded = () => void request.result.createObjectStore("account");
    return result(request);
}

/** @returns {Promise<Account | undefined>} */
export async function loadAccount() {
    const database = await open();
    const account = await result(database.transaction("account").objectStore("account").get(key));
    database.close();
    return account;
}

/** @param {Account} account */
export async function keepAccount({ user, device, token, isBack }) {
    const database = await open();
    const transaction = database.transaction("account", "readwrite", { durability: "strict" });
    transaction.objectStore("account").put({ user, device, token, isBack }, key);
    await completed(transaction);
    database.close();
}

/**
 * Deletes the token and the keys, and keeps the history. The server's word must not delete that.
 *
 * @param {Account} account
 */
export async function retireAccount(account) {
    await keepAccount({ ...account, token: "" });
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
    const database = await open();
    const transaction = database.transaction("account", "readwrite");
    transaction.objectStore("account").delete(key);
    await completed(transaction);
    database.close();
    await Database.delete(user);
}
