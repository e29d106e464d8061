import { forgetFile } from "../files/file-cache.js";
import { Events } from "./events.js";
import { checkedName, Failure, failureOf, requireTexts } from "./failure.js";
import { Login } from "./login.js";
import { Session } from "./session.js";
import { goneMessage, groupOf, messageOf } from "./views.js";
import { change, write, writtenEntry } from "./writing.js";

/** @typedef {import("./types").RoostClient} Declared */
/** @typedef {import("./types").Message} Message */
/** @typedef {import("./session.js").Place} Place */
/** @typedef {import("../account/account.js").Account} Account */

/** Close codes of the protocol. */
const codes = { unauthenticated: 4001, removed: 4007, disabled: 4008 };
const waitMaxMs = 30_000;
/** Not every step of the device is told. */
const lookingPauseMs = 100;
const notLoggedIn = () => new Failure("notLoggedIn", "this device is not logged in: call logIn or register");

/** @implements {Declared} */
export class Client {
    #events = new Events();
    /** @type {Session | undefined} The latest one, even if it has stopped: its history can still be read. */
    #session;
    /** @type {Failure | undefined} Why no session runs. */
    #stopped = notLoggedIn();
    /** @type {Promise<unknown>} */
    #loggingIn = Promise.resolve();
    /** @type {Set<Promise<unknown>>} Messages that are stored, and whose calls have not returned yet. */
    #storing = new Set();
    /** @type {Promise<void> | undefined} */
    #closing;
    #isInboxRead = false;
    #place;
    #origin;
    #login;

    /** @param {Place} place @param {string} origin */
    constructor(place, origin) {
        this.#place = place;
        this.#origin = origin;
        this.#login = new Login(place.store, origin);
    }

    /**
     * @param {import("./types").OpenOptions} options
     * @param {(directory: string) => Promise<Place>} openPlace
     * @returns {Promise<Declared>}
     */
    static async open(options, openPlace) {
        /** @type {Client | undefined} */
        let client;
        try {
            const { directory, node } = options;
            requireTexts({ directory, node });
            if (!/^https?:\/\/[^/?#@]+\/?$/.test(node)) {
                throw new Failure("invalid", "node must be an address such as https://chat.example.org");
            }
            const { origin } = new URL(node);
            client = new Client(await openPlace(directory), origin);
            const account = await client.#login.load();
            if (account) await client.#start(account);
            return client;
        } catch (error) {
            await client?.close();
            throw failureOf(error);
        }
    }

    /** @returns {Declared["state"]} */
    get state() {
        return !this.#session?.client || this.#stopped?.kind === "notLoggedIn" ? "loggedOut" : this.#session.state;
    }

    /** @returns {Declared["connection"]} */
    get connection() {
        return this.#stopped ? { type: "stopped", reason: this.#stopped.message } : this.#running.connection;
    }

    get user() {
        return this.#session?.account.user;
    }

    /** @returns {Declared["events"]} */
    get events() {
        return { [Symbol.asyncIterator]: () => this.#events[Symbol.asyncIterator]() };
    }

    /** @returns {Declared["inbox"]} */
    get inbox() {
        return { [Symbol.asyncIterator]: () => this.#readInbox() };
    }

    /** @type {Declared["register"]} */
    register(account) {
        return this.#enter(() => this.#login.register(account));
    }

    /** @type {Declared["logIn"]} */
    logIn(login) {
        return this.#enter(() => this.#login.logIn(login));
    }

    /** @type {Declared["logOut"]} */
    logOut(options) {
        return this.#changeLogin(async () => {
            // Another tab may have logged in since.
            const account = await this.#login.load();
            if (account && account.token !== this.#session?.account.token) await this.#start(account);
            // A login that has expired still has its keys.
            const trust = await this.#session?.database.trust();
            if (trust?.standing === "listed" && trust.devices.length === 1 && !options?.evenIfLastDevice) {
                throw new Failure("lastDevice", "this is the account's last device: pass evenIfLastDevice");
            }
            if (this.#stopped?.kind !== "notLoggedIn") {
                const { client } = this.#running;
                // The server may end the connection before it answers.
                await this.#do(() => client.logOut()).catch((error) => {
                    if (error.kind !== "notLoggedIn") throw error;
                });
                client.stop(codes.removed, "this device has logged out");
            }
            this.#stop(new Failure("notLoggedIn", "this device has logged out"));
            await this.#login.forget();
            this.#session = undefined;
        });
    }

    startLinking() {
        return this.#do(async ({ client }) => (await client.startLinking()).code);
    }

    async waitUntilLinked() {
        await this.#do(({ client }) => this.#events.until(() => {
            if (client.trust.standing === "forged") throw new Failure("notLinked", "the server has forged the linking");
            return this.#running.state === "ready";
        }));
    }

    /** @type {Declared["linkDevice"]} */
    linkDevice(link) {
        return this.#doLinked(async ({ client }) => void await client.addDevice(link.code));
    }

    /** @type {Declared["startNewIdentity"]} */
    startNewIdentity(proof) {
        return this.#do(async ({ client }) => {
            const { password } = "token" in proof ? await this.#login.ticket(proof.token) : proof;
            await client.newIdentity(password);
            await this.#within(waitMaxMs, "the new identity is not confirmed yet", () => this.state === "ready");
        });
    }

    /** @type {Declared["send"]} */
    send(text, options) {
        return this.#send(text, options);
    }

    /** @type {Declared["sendFile"]} */
    async sendFile(file, options) {
        if (!(file instanceof Blob)) throw new Failure("invalid", "file must be a Blob, such as new Blob([bytes])");
        return this.#send(file, options);
    }

    /** @type {Declared["loadFile"]} */
    loadFile(id) {
        return this.#do(async (session) => {
            const { file } = await writtenEntry(session, id);
            if (!file) throw new Failure("invalid", "this message has no file");
            // Only the page would delete the copy with its message.
            return session.client.loadFile(file).finally(() => forgetFile(file.id));
        });
    }

    /** @type {Declared["edit"]} */
    edit(id, edit) {
        return this.#change(id, "edit", edit?.to);
    }

    /** @type {Declared["delete"]} */
    delete(id) {
        return this.#change(id, "deletion", "");
    }

    /** @type {Declared["react"]} */
    react(id, reaction) {
        return this.#change(id, "reaction", reaction?.with);
    }

    /** @type {Declared["markRead"]} */
    markRead(conversation) {
        return this.#do(async ({ database }) => {
            const upTo = (await database.chat(checkedName(conversation)))?.last?.key;
            if (upTo !== undefined) await this.#see(conversation, upTo);
        });
    }

    /** @type {Declared["typing"]} */
    typing(conversation) {
        this.#running.client.type(checkedName(conversation));
    }

    /** @type {Declared["watch"]} */
    watch(conversations) {
        this.#running.watch(conversations.map(checkedName));
    }

    /** @type {Declared["flush"]} */
    flush(options) {
        return this.#do(({ database }) => this.#within(options?.timeoutMs ?? waitMaxMs,
            "messages still wait on this device: see connection and notices()",
            async () => await database.unsentCount() === 0));
    }

    conversations() {
        return this.#read(async ({ database }) => {
            const chats = (await database.chats()).sort((a, b) => (b.last?.key ?? 0) - (a.last?.key ?? 0));
            return Promise.all(chats.map(async ({ name, unread, last, lifetimeS }) => ({
                id: name, isGroup: name.startsWith("~"), unreadCount: unread, lifetimeSeconds: lifetimeS,
                lastMessage: last ? await messageOf(last, database) : undefined,
            })));
        });
    }

    /** @type {Declared["messages"]} */
    messages(conversation, options) {
        return this.#read(async ({ database }) => {
            const { limit = 50, before = Infinity } = options ?? {};
            if (!(limit >= 1 && before > 0)) throw new Failure("invalid", "limit and before must be positive");
            const entries = await database.entries(checkedName(conversation), limit, before);
            return Promise.all(entries.map((entry) => messageOf(entry, database)));
        });
    }

    /** @type {Declared["message"]} */
    message(id) {
        return this.#read(async ({ database }) => {
            const entry = Number.isFinite(id) ? await database.entryAt(id) : undefined;
            return entry && messageOf(entry, database);
        });
    }

    /** @type {Declared["createGroup"]} */
    createGroup(group) {
        return this.#doLinked(async ({ client }) =>
            groupOf(await client.createGroup(group.name, group.members.map(checkedName))));
    }

    /** @type {Declared["group"]} */
    group(id) {
        return this.#do(async ({ api }) => groupOf(await api.get(`groups/${checkedName(id)}`)));
    }

    /** @type {Declared["add"]} */
    add(users, group) {
        return this.#doLinked(async ({ client }) => {
            await client.addMembers(checkedName(group.to), users.map(checkedName));
            return this.group(group.to);
        });
    }

    /** @type {Declared["remove"]} */
    remove(user, group) {
        return this.#doLinked(async ({ client }) =>
            void await client.removeMember(checkedName(group.from), checkedName(user)));
    }

    /** @type {Declared["leave"]} */
    leave(group) {
        return this.#do(async ({ api, database }) => {
            const isSent = async () => await database.unsentCount(group) === 0;
            // A message that cannot go must not keep the person in the group. It fails afterwards.
            await this.#within(waitMaxMs, "", isSent).catch(() => {});
            await api.delete(`groups/${checkedName(group)}/members/${this.user}`);
        });
    }

    /** @type {Declared["accept"]} */
    accept(conversation) {
        return this.#do(async ({ client }) => void await client.acceptRequest(checkedName(conversation)));
    }

    /** @type {Declared["decline"]} */
    decline(conversation) {
        return this.#do(async ({ api }) => void await api.delete(`requests/${checkedName(conversation)}`));
    }

    notices() {
        return this.#stopped ? [] : this.#running.notices;
    }

    /** @type {Declared["trust"]} */
    trust(notice) {
        return this.#do(async ({ client, shown }) => {
            const name = "group" in notice ? notice.group : "user" in notice && notice.user;
            if (!name || shown.get(notice) === undefined) throw new Failure("invalid", "nothing waits for this notice");
            if (!await client.agree(name, shown.get(notice))) {
                throw new Failure("refused", "the keys or members have changed again", { code: "CHANGED_MEANWHILE" });
            }
        });
    }

    /** @type {Declared["dismiss"]} */
    dismiss(notice) {
        return this.#do(async ({ client }) => {
            if (notice.type === "deviceAdded") await client.knowDevices(`${notice.device}`);
            else if (notice.type === "databaseRestored") await client.knowRestore();
            else throw new Failure("invalid", "this notice ends with its cause");
        });
    }

    /** @type {Declared["safetyNumber"]} */
    safetyNumber(user) {
        return this.#doLinked(({ client }) => client.safetyNumber(checkedName(user)));
    }

    close() {
        this.#closing ??= Promise.allSettled(this.#storing).then(async () => {
            this.#stop(new Failure("closed", "this client is closed"));
            this.#events.end();
            await this.#place.store.close();
        });
        return this.#closing;
    }

    /** @returns {Session} */
    get #running() {
        if (this.#stopped) throw this.#stopped;
        return /** @type {Session} */ (this.#session);
    }

    /**
     * Fails as soon as the session stops.
     *
     * @template T
     * @param {(session: Session) => Promise<T>} act
     * @returns {Promise<T>}
     */
    async #do(act) {
        let isDone = false;
        try {
            const session = this.#running;
            const stopped = this.#events.until(() => isDone || !this.#running);
            return /** @type {T} */ (await Promise.race([act(session), stopped]));
        } catch (error) {
            throw failureOf(error);
        } finally {
            isDone = true;
            this.#events.tell();
        }
    }

    /** @template T @param {(session: Session) => Promise<T>} act @returns {Promise<T>} */
    #doLinked(act) {
        return this.#do((session) => {
            if (session.state === "needsLink") throw new Failure("notLinked", "link this device first");
            return act(session);
        });
    }

    /** @template T @param {(session: Session) => Promise<T>} act @returns {Promise<T>} */
    async #read(act) {
        if (!this.#session || this.#stopped?.kind === "closed") throw this.#stopped;
        const session = this.#session;
        try {
            if (this.#stopped) await session.removeEnded();
            return await act(session);
        } catch (error) {
            throw failureOf(error);
        }
    }

    /** @param {number} waitMs @param {string} problem @param {() => boolean | Promise<boolean>} isDone */
    async #within(waitMs, problem, isDone) {
        const endMs = performance.now() + waitMs;
        while (this.#running && !await isDone()) {
            if (!(performance.now() < endMs)) throw new Failure("unreachable", problem);
            await new Promise((resolve) => setTimeout(resolve, lookingPauseMs));
        }
    }

    /** @param {string | Blob} content @param {Parameters<typeof write>[2]} options @returns {Promise<Message>} */
    #send(content, options) {
        const sending = this.#doLinked(async (session) => {
            if (options.replyingTo !== undefined) await this.#untilNamed(options.replyingTo);
            const mark = await write(session, content, options);
            const key = await this.#events.until(async () => (await this.#running.database.marked(mark))?.key);
            const message = await this.message(key) ?? await goneMessage(key, options.to, session.database);
            if (message.failure === "TOO_MANY_UNSENT") throw new Failure("outboxFull", "too many messages wait");
            return message;
        });
        // An upload can take long, and has stored nothing until it ends.
        if (typeof content === "string") this.#storing.add(sending);
        return sending.finally(() => this.#storing.delete(sending));
    }

    /** @param {number} id @param {Parameters<typeof change>[2]} type @param {string} text @returns {Promise<void>} */
    #change(id, type, text) {
        return this.#doLinked(async (session) => {
            await this.#untilNamed(id);
            await change(session, id, type, text);
        });
    }

    /** @param {number} id The name by which readers know an own message can change until it is sent. */
    #untilNamed(id) {
        return this.#within(waitMaxMs, "the message that this concerns is not sent yet",
            async () => (await this.message(id))?.status !== "waiting");
    }

    /** @param {string} conversation @param {number} upTo @returns {Promise<void>} */
    #see(conversation, upTo) {
        return this.#do(({ client, database }) => this.#within(waitMaxMs, "no tab has stored the mark", async () => {
            // A command is lost while no tab leads.
            client.see(conversation, upTo);
            return (await database.firstUnread(conversation) ?? Infinity) > upTo;
        }));
    }

    /** @returns {AsyncGenerator<Message>} */
    async *#readInbox() {
        if (this.#isInboxRead) throw new Failure("invalid", "another loop reads the inbox");
        this.#isInboxRead = true;
        try {
            while (!this.#closing) {
                const key = await this.#do(() => this.#events.until(() => this.#running.database.firstInInbox()));
                const message = await this.message(key);
                if (message) yield message;
                // This comes first, so that no kill leaves a message unread for good.
                if (message?.isUnread) await this.#see(message.conversation, key);
                await this.#read(({ database }) => database.takeFromInbox(key, message?.body.type === "unreadable"));
            }
        } catch (error) {
            if (!this.#closing) throw error;
        } finally {
            this.#isInboxRead = false;
        }
    }

    /** @param {() => Promise<void>} act One at a time, in all tabs. @returns {Promise<void>} */
    #changeLogin(act) {
        const { locks, name } = this.#place;
        const done = this.#loggingIn.then(() => locks.request(`${name} login`, async () => {
            if (this.#stopped?.kind === "closed") throw this.#stopped;
            await act();
        })).catch((error) => Promise.reject(failureOf(error)));
        this.#loggingIn = done.catch(() => {});
        return done;
    }

    /** @param {() => Promise<Account>} getAccount @returns {Promise<void>} */
    async #enter(getAccount) {
        await this.#changeLogin(async () => {
            const account = await getAccount();
            if (this.#stopped || account.token !== this.#session?.account.token) await this.#start(account);
        });
        await this.#within(waitMaxMs, "the device has not got its keys yet", () => this.state !== "preparing");
    }

    /** @param {Account} account @returns {Promise<void>} */
    async #start(account) {
        this.#session?.end();
        const session = new Session(account, {
            place: this.#place, origin: this.#origin, login: this.#login, events: this.#events,
            stop: (code, text) => this.#takeStop(account, code, text),
        });
        if (account.token) await session.start();
        if (this.#stopped?.kind === "closed") return session.end();
        this.#session = session;
        this.#stopped = account.token ? undefined : notLoggedIn();
        await session.removeEnded();
    }

    /** @param {Account} account @param {number} code @param {string} text */
    #takeStop(account, code, text) {
        if (!Object.values(codes).includes(code)) return this.#stop(new Failure(code ? "refused" : "storage", text));
        this.#stop(new Failure("notLoggedIn", `the server has ended this login: ${text}`));
        // The token works again once the account is enabled.
        if (code === codes.disabled) return;
        // If this fails, the server says the same at the next start.
        this.#changeLogin(() => this.#login.end(account, code === codes.removed)).catch(() => {});
    }

    /** @param {Failure} reason */
    #stop(reason) {
        const before = this.state;
        this.#stopped = reason;
        this.#session?.end();
        this.#events.tell({ type: "connection", connection: this.connection });
        if (this.state !== before) this.#events.tell({ type: "state", state: this.state });
    }
}
