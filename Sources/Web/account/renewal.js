import { Api, Refusal } from "../api/api.js";
import { fromBase64, join, text, toBase64, u64 } from "../encryption/bytes.js";
import { sign } from "../encryption/primitives.js";
import { Database } from "../history/database.js";
import { loadAccount, retireAccount } from "./account.js";

// With single sign-on, a login can end while its device stays in the account. The device then gets a new token, and
// keeps its keys and its waiting messages.

/** @typedef {import("./account.js").Account} Account */

/**
 * Deletes the keys if the device is gone. They stay without an answer, and with that of an older node.
 *
 * @param {Account} account
 * @returns {Promise<boolean>} Whether they stay.
 */
export async function keepIfRenewable(account) {
    const { lastToken } = account;
    const stays = await new Api(lastToken).get("sso")
        .then(({ renewable }) => renewable !== false, ({ code }) => code !== "NOT_FOUND");
    if (!stays && (await loadAccount())?.lastToken === lastToken) await retireAccount(account);
    return stays;
}

/**
 * @param {Account} account
 * @param {string} path Of a resource that answers with a session.
 * @param {object} credentials
 * @returns {Promise<Account | undefined>} Nothing if this browser must log in as a new device.
 */
export async function renew(account, path, credentials) {
    const database = await Database.open(account);
    const own = (await database.load().finally(() => database.close())).get("own");
    return own ? renewWith(own, new Api(), account, path, credentials) : undefined;
}

/**
 * @param {import("../encryption/device.js").OwnDevice} own
 * @param {Api} api
 * @param {Account} account
 * @param {string} path
 * @param {object} credentials
 * @returns {Promise<Account | undefined>} Nothing if the account no longer has the device.
 */
export async function renewWith(own, api, { user, device, devicePass }, path, credentials) {
    const body = { ...credentials, device, devicePass };
    /** @param {string} [signature] */
    const logIn = (signature) => api.post(path, { ...body, signature }).catch((error) => {
        if (error instanceof Refusal && error.code === "UNKNOWN_DEVICE") return error.answer;
        throw error;
    });
    let answer = await logIn();
    if (answer.challenge) {
        const signed = join(text(user), u64(BigInt(device)), fromBase64(answer.challenge, 32));
        answer = await logIn(toBase64(await sign(own.signingKey, "Roost 1 login", signed)));
    }
    return answer.token ? answer : undefined;
}
