import { renewWith } from "../account/renewal.js";
import { isOfFormerHolder, undoLogin } from "../account/succession.js";
import { Api } from "../api/api.js";
import { result, Transactions } from "../history/transaction.js";
import { AppDatabase } from "./app-database.js";
import { Failure, requireTexts } from "./failure.js";

/** @typedef {import("../account/account.js").Account} Account */
/** @typedef {import("./types").PasswordLogin} PasswordLogin */
/** @typedef {import("./types").AppLogin} AppLogin */

const accountKey = ["account"];
const stores = ["records", "entries", "chats", "undo", "tasks", "sources", "payloads", "known"];

/** The account of a directory: how it gets its token, and how it loses it. */
export class Login {
    #store;
    #origin;
    #api;
    #transactions;

    /** @param {IDBDatabase} store @param {string} origin */
    constructor(store, origin) {
        this.#store = store;
        this.#origin = origin;
        this.#api = new Api(undefined, origin);
        this.#transactions = new Transactions((...scope) => store.transaction(...scope));
    }

    /** @returns {Promise<Account | undefined>} */
    load() {
        return this.#get("payloads", accountKey);
    }

    /** @param {PasswordLogin & { invitation?: string }} wanted @returns {Promise<Account>} */
    async register({ name, password, invitation, deviceName }) {
        requireTexts({ name, password });
        const stored = await this.load();
        if (stored && stored.user !== name) throw otherAccount(stored);
        const made = await this.#api.post("users", { name, password, invitation, deviceName, session: true });
        return this.#begin(made, stored);
    }

    /** @param {PasswordLogin | AppLogin} login @returns {Promise<Account>} */
    async logIn(login) {
        const isByApp = "token" in login;
        const { name, password } = isByApp ? await this.ticket(login.token) : login;
        requireTexts({ name, password });
        const stored = await this.load();
        if (stored && stored.user !== name) throw otherAccount(stored);
        if (stored?.token && (!isByApp || await this.#isValid(stored))) return stored;
        const own = stored && await this.#get("records", "own");
        const renewed = own && await renewWith(own, this.#api, stored, "sessions", { name, password });
        if (renewed) return this.#keep({ ...stored, ...renewed });
        const { deviceName } = login;
        const session = { name, password, deviceName, devicePass: stored?.devicePass, makeRoom: isByApp || undefined };
        return this.#begin(await this.#api.post("sessions", session), stored);
    }

    /** @param {string} token @returns {Promise<PasswordLogin>} The ticket stands for the password. */
    async ticket(token) {
        requireTexts({ token });
        const { user, ticket } = await this.#api.post("app/tickets", { token: token.trim() });
        return { name: user, password: ticket };
    }

    /**
     * The server has ended a login. The history stays.
     *
     * @param {Account} account
     * @param {boolean} isRemoved Otherwise the device may get a new token, and keeps its keys for that.
     * @returns {Promise<void>}
     */
    async end(account, isRemoved) {
        // Another tab may have logged in since.
        if ((await this.load())?.token !== account.token) return;
        if (isRemoved) await this.#retire(account);
        await this.#keep({ ...account, token: "" });
    }

    /** @returns {Promise<void>} */
    forget() {
        return this.#transactions.run((transaction) => {
            for (const name of stores) transaction.objectStore(name).clear();
        }, stores, "readwrite", { durability: "strict" });
    }

    /** @param {Account} account Of a new device. @param {Account | undefined} before @returns {Promise<Account>} */
    async #begin(account, before) {
        const api = new Api(account.token, this.#origin);
        if (before && await isOfFormerHolder(before, new AppDatabase(this.#store, before), api)) {
            await undoLogin(api);
            throw new Failure("otherAccount",
                `this directory belongs to an earlier account with the name ${before.user}: log in with another one`);
        }
        if (before) await this.#retire(before);
        return this.#keep({ ...account, loggedInAtMs: Date.now() });
    }

    /** @param {Account} account @returns {Promise<unknown>} What still waits enters the inbox as unreadable. */
    #retire(account) {
        return new AppDatabase(this.#store, account).retire();
    }

    /** @param {Account} account @returns {Promise<boolean>} */
    #isValid({ token }) {
        return new Api(token, this.#origin).get("me").then(() => true, (error) => {
            if (error.code === "UNAUTHENTICATED") return false;
            throw error;
        });
    }

    /** @param {Account} account @returns {Promise<Account>} */
    async #keep({ user, device, token, devicePass, loggedInAtMs }) {
        const account = { user, device, token, devicePass, loggedInAtMs };
        await this.#transactions.run((transaction) => transaction.objectStore("payloads").put(account, accountKey),
            "payloads", "readwrite", { durability: "strict" });
        return account;
    }

    /** @param {string} store @param {IDBValidKey} key @returns {Promise<any>} */
    #get(store, key) {
        return this.#transactions.run((transaction) => result(transaction.objectStore(store).get(key)), store);
    }
}

/** @param {Account} account @returns {Failure} */
const otherAccount = ({ user }) => new Failure("otherAccount", `this directory belongs to ${user}: open another one`);
