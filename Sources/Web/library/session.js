import { Api } from "../api/api.js";
import { openClient } from "../session/client.js";
import "../session/early.js";
import { AppDatabase } from "./app-database.js";
import { messageOf, noticesOf } from "./views.js";

/** @typedef {import("./types").Event} Event */
/** @typedef {import("./types").Notice} Notice */
/** @typedef {import("../account/account.js").Account} Account */
/**
 * What differs between a browser and Node.
 *
 * @typedef {{ store: IDBDatabase, name: string, locks: LockManager, socket: typeof WebSocket }} Place
 */
/**
 * @typedef {object} Owner
 * @property {Place} place
 * @property {string} origin
 * @property {import("./login.js").Login} login
 * @property {import("./events.js").Events} events
 * @property {(code: number, text: string) => void} stop
 */

const states = /** @type {const} */ ({
    starting: "preparing", unlinked: "needsLink", forged: "needsLink", listed: "ready",
});

/** The page's client during one login. It turns what that tells into the events of an app. */
export class Session {
    /** @type {import("./types").Connection} */
    connection = { type: "connecting" };
    client = /** @type {import("../session/client.js").Client} */ (/** @type {unknown} */ (undefined));
    /** @type {WeakMap<Notice, string | undefined>} What `trust` agrees to. */
    shown = new WeakMap();
    /** @type {Set<string>} */
    #told = new Set();
    /** @type {import("./types").State} */
    #state = "loggedOut";
    /** Keeps the events in order while one reads the history. */
    #telling = Promise.resolve();
    /** @type {string[] | undefined} */
    #watched;
    #isEnded = false;
    #owner;

    /** @param {Account} account @param {Owner} owner */
    constructor(account, owner) {
        this.account = account;
        this.api = new Api(account.token, owner.origin);
        this.database = new AppDatabase(owner.place.store, account);
        this.#owner = owner;
    }

    /** @returns {Promise<void>} Without it, only the history can be read. */
    async start() {
        const { place: { store, name, locks, socket }, origin, login } = this.#owner;
        this.client = await openClient({
            ...this.account, name, locks, socket, api: this.api, node: origin.replace(/^http/, "ws"),
            // `end` closes this one, so that work on its way writes nothing behind a logout.
            database: new AppDatabase(store, this.account),
            // Another account would have the same database, so a tab leads only with the stored token.
            account: async () => ({ ...this.account, token: (await login.load())?.token ?? "" }),
            tell: (event) => this.#enqueue(() => this.#take(event)),
        });
        this.client.greet();
        this.#enqueue(async () => this.#takeTrust());
    }

    /** @returns {import("./types").State} */
    get state() {
        return states[this.client.trust.standing];
    }

    /** @returns {Notice[]} */
    get notices() {
        return noticesOf(this.client.trust).map(({ notice, shown }) => {
            this.shown.set(notice, shown);
            return notice;
        });
    }

    /** @param {string[]} conversations */
    watch(conversations) {
        this.#watched = conversations;
        this.client.watch(conversations);
    }

    /** @returns {Promise<void>} The leader does this only from its third second on, and only during a login. */
    async removeEnded() {
        const change = this.database.removeEnded(Date.now());
        await (this.client && !this.#isEnded ? this.client.share(change) : change);
    }

    end() {
        if (!this.#isEnded) this.client?.close();
        this.#isEnded = true;
    }

    /** @param {() => Promise<Event[]>} take */
    #enqueue(take) {
        this.#telling = this.#telling.then(async () => {
            const events = this.#isEnded ? [] : await take();
            if (!this.#isEnded) this.#owner.events.tell(...events);
        }).catch((error) => {
            if (!this.#isEnded) this.#owner.stop(0, `the history cannot be read: ${error}`);
        });
    }

    /** @param {import("../session/client.js").Event} event @returns {Promise<Event[]>} */
    async #take(event) {
        switch (event.type) {
            case "changed": return this.#takeChanges(event);
            case "trust": return this.#takeTrust();
            case "told": return takeFrame(event.frame);
            case "status":
                return event.isOnline && this.connection.type === "connecting" ? this.#connect("online") : [];
            case "online": return this.#connect("catchingUp");
            case "reconnect": return this.#connect("offline");
            case "drained":
                // Another tab may have taken the lead.
                if (this.#watched) this.client.watch(this.#watched);
                // After a failure, the next connection asks again.
                this.#catchUp().catch(() => {});
                return this.#connect("online");
            case "stop": this.#owner.stop(event.code, event.text);
        }
        return [];
    }

    /** @param {"catchingUp" | "online" | "offline"} type @returns {Event[]} */
    #connect(type) {
        if (type === this.connection.type) return [];
        this.connection = { type };
        return [{ type: "connection", connection: this.connection }];
    }

    /** @param {import("./app-database.js").Changed} changed @returns {Promise<Event[]>} */
    async #takeChanges({ entries, gone, announced }) {
        /** @type {Event[]} */
        const events = gone.length > 0 ? [{ type: "removed", ids: gone }] : [];
        for (const entry of entries) {
            const isNew = announced?.includes(entry.key);
            events.push({ type: isNew ? "message" : "changed", message: await messageOf(entry, this.database) });
            const isRule = entry.chat.startsWith("~") && (entry.note === "adminsWrite" || entry.note === "allWrite");
            if (isNew && (isRule || entry.event?.version)) this.learnWriters(entry.chat).catch(() => {});
        }
        return events;
    }

    /** @returns {Event[]} */
    #takeTrust() {
        const [{ state }, before] = [this, this.#told];
        /** @type {Event[]} */
        const events = state === this.#state ? [] : [{ type: "state", state }];
        [this.#state, this.#told] = [state, new Set()];
        for (const notice of this.notices) {
            const name = JSON.stringify([notice, this.shown.get(notice)]);
            this.#told.add(name);
            if (!before.has(name)) events.push({ type: "notice", notice });
        }
        return events;
    }

    /** @param {string} group @returns {Promise<void>} */
    async learnWriters(group) {
        await this.client.setWriters(group, (await this.api.get(`groups/${group}`)).writers);
    }

    /** Fetches what the connection does not bring by itself. */
    async #catchUp() {
        await this.client.compareUnread();
        const { messages, invitations } = await this.api.get("requests");
        for (const request of [...messages, ...invitations]) this.#enqueue(async () => takeFrame({ request }));
        const chats = await this.client.chats();
        for (const { group, writers } of (await this.api.get("groups")).groups) {
            const known = chats.find(({ name }) => name === group);
            if (writers || known?.writers) await this.client.setWriters(group, writers);
        }
    }
}

/** @param {import("../protocol/frames.js").Frame} frame @returns {Event[]} */
function takeFrame({ typing, request }) {
    if (request) return [{ type: "request", from: request.from, group: request.group }];
    if (!typing) return [];
    const until = new Date(Date.now() + Number(typing.forMs ?? 0));
    return [{ type: "typing", user: typing.from, conversation: typing.group ?? typing.from, until }];
}
