import { loadAccount } from "../account/account.js";
import { Api, Refusal } from "../api/api.js";
import { noTrust } from "../device/trust.js";
import { contentBytesMax, writeContent } from "../encryption/content.js";
import { contentOf } from "../history/body.js";
import { Database } from "../history/database.js";
import { isBarred, isOpenToMembers } from "../history/writers.js";
import { Commands } from "./commands.js";
import { load } from "./late.js";
import { lead } from "./leader.js";
import { joinTabs } from "./tabs.js";

/** @typedef {Awaited<ReturnType<typeof openClient>>} Client */

/**
 * What the tabs get: actions of the session, changes of the conversations, and the state of the connection for a tab
 * that has just been opened. After `history`, conversations have older entries.
 *
 * @typedef {import("../protocol/actions.js").Action | ({ type: "changed" } & import("../history/store.js").Changed) |
 *     { type: "status", isOnline: boolean } | { type: "history" } | { type: "keysLost" }} Event
 */

/**
 * The client of one account, for a page that may be open in several tabs.
 *
 * @param {object} options
 * @param {string} options.user
 * @param {string} options.device
 * @param {string} options.token
 * @param {string} options.node Such as `wss://chat.example.org`. A page may connect only to the address it came from.
 * @param {(event: Event) => void} options.tell Gets what concerns the person, in every tab.
 * @param {typeof WebSocket} [options.socket]
 * @param {Api} [options.api]
 * @param {boolean} [options.takesOver] Makes a new connection at once, even if a tab has one.
 * @param {typeof import("../history/destroyed.js")} [options.destroyed] A service worker cannot load it later.
 * @param {Database} [options.database] An app has its own, with its own `account`, and its own `name` for its tabs.
 * @param {typeof loadAccount} [options.account]
 * @param {string} [options.name]
 * @param {LockManager} [options.locks]
 */
export async function openClient(options) {
    const { user, device, token, node, tell, socket, api = new Api(token), takesOver, locks } = options;
    const database = options.database ?? await Database.open(options);
    /** @type {import("../device/trust.js").Trust | undefined} */
    let told;
    /** Events wait until the caller has the client. */
    let early = /** @type {Event[] | undefined} */ ([]);
    const tabs = joinTabs({
        name: options.name ?? `roost ${user}`,
        takesOver, locks,
        tell(event) {
            if (event.type === "trust") told = event.trust;
            if (early) early.push(event);
            else tell(event);
        },
        async lead(share, term) {
            // A tab can sleep through a logout. It would then replace the keys of the next login with its own.
            const current = await (options.account ?? loadAccount)();
            if (current?.user === user && current.token !== token) {
                throw new Error("its login has ended");
            }
            const account = { user, device, token };
            return lead({ account, database, api, node, share, term, socket });
        },
    });
    api.onChange = (method, path) => tabs.send({ hasChanged: true, method, path });
    const saved = (await database.trust()) ?? noTrust();
    setTimeout(() => {
        const events = early ?? [];
        early = undefined;
        for (const event of events) tell(event);
    });
    /** @param {Promise<import("../history/store.js").Changed>} change */
    const share = async (change) => {
        const changed = await change;
        tabs.share({ type: "changed", ...changed });
        if (changed.hasTasks) tabs.send({ tasks: true });
        if (changed.hasChores) tabs.send({ chores: true });
    };
    const names = Object.getOwnPropertyNames(Commands.prototype).filter((name) => name !== "constructor");
    const calls = names.map((name) => [name, (/** @type {any[]} */ ...values) => tabs.call(name, values)]);
    const commands = /** @type {Record<keyof Commands, (...values: any[]) => Promise<any>>} */ (
        Object.fromEntries(calls));
    return {
        ...commands,
        // For what only pages load.
        database, share,
        showHistory: () => tabs.share({ type: "history" }),
        /**
         * The nodes tell the secret only once, so this device keeps it.
         *
         * @param {string} group
         */
        async openLink(group) {
            const { secret, version } = await commands.openLink(group);
            await share(database.keep(group, { link: { secret, version } }));
            return { secret, version };
        },
        get trust() {
            return told ?? saved;
        },
        /** The time of the nodes, as far as it is known. Compare the times of entries with this. */
        now: () => Date.now() + (told ?? saved).clockMs,
        /**
         * Resolves when the message is safe on this device.
         *
         * @param {import("../history/body.js").Draft} draft
         */
        async send(draft) {
            const { to, body, source, writtenAtMs } = draft;
            const content = contentOf(draft);
            if (body.text.length > contentBytesMax || writeContent(content).length > contentBytesMax) {
                throw new Refusal("BODY_TOO_LARGE", "the message is too long: send it as a file");
            }
            const chat = to.startsWith("~") && (await database.chats()).find(({ name }) => name === to);
            if (chat && isBarred(chat.writers, user) && !isOpenToMembers(content)) {
                throw new Refusal("NOT_AN_ADMIN", "only admins can write in this group");
            }
            if (body.file && source) await (await import("../files/copies.js")).keepSource(database, body.file, source);
            await database.addTask({ to, content, ...(writtenAtMs && { writtenAtMs }) }, draft);
            tabs.send({ tasks: true, hurry: true });
        },
        /** @param {string} to The nodes keep a file by the lifetime of its message, which the backlog may change. */
        async uploadLifetimeS(to) {
            // The second call is for the next leader. One of release 0.7 lacks it: the known lifetime must then do.
            await commands.awaitBacklog().catch(() => commands.awaitBacklog()).catch(() => {});
            return (await database.chat(to))?.lifetimeS;
        },
        /** @param {string} to @param {import("../encryption/content.js").Content} content A signal of a call. */
        async signal(to, content) {
            // An invalid content must fail here, not in the tab with the keys.
            writeContent(content);
            await database.addTask({ to, content });
            tabs.send({ tasks: true, hurry: true });
        },
        /** @param {import("../history/body.js").NamedFile} file */
        loadFile: async (file) => (await load("../files/requests.js")).loadFile(api, database, file, share),
        /** Asks the server what was read on other devices meanwhile. */
        async compareUnread() {
            const chats = await database.chats();
            const { conversations = [] } = await api.get("unread");
            const { lostMs } = told ?? saved;
            for (const { name, unread, last } of chats) {
                const count = conversations.find((/** @type {any} */ chat) => chat.with === name)?.unread ?? 0;
                if (unread > count) await share(database.leaveUnread(name, count, last?.key ?? 0, lostMs));
            }
        },
        /**
         * The person has seen a conversation up to this entry.
         *
         * @param {string} chat
         * @param {number} upTo
         */
        see: (chat, upTo) => tabs.send({ see: { chat, upTo } }),
        /**
         * Sets the people and groups on the screen.
         *
         * @param {string[]} names
         */
        watch: (names) => tabs.send({ watch: names }),
        /**
         * The person is typing.
         *
         * @param {string} to
         */
        type: (to, isRecording = false) => tabs.send({ typing: to, isRecording }),
        /** Asks for a `status`. */
        greet: () => tabs.send({ greet: true }),
        /** Does not wait for the next attempt to connect. */
        hurry: () => tabs.send({ hurry: true }),
        /** @type {Database["keep"]} */
        keep: (...options) => /** @type {any} */ (share(database.keep(...options))),
        /** @type {Database["remove"]} */
        remove: (...options) => /** @type {any} */ (share(database.remove(...options))),
        /** @param {number} key @param {Partial<import("../history/entry.js").Entry>} fields */
        amend: (key, fields) => share(database.change((changes) => changes.amend(key, fields))),
        /** @param {string} group @param {import("../history/writers.js").Writers} [writers] */
        setWriters: async (group, writers) =>
            share((await import("../history/new-writers.js")).setWriters(database, group, writers)),
        chats: () => database.chats(),
        /** @type {Database["entries"]} */
        entries: (...options) => database.entries(...options),
        /** @type {Database["entry"]} */
        entry: (message) => database.entry(message),
        /** @type {Database["firstUnread"]} */
        firstUnread: (name) => database.firstUnread(name),
        known: () => database.known(),
        /** @type {Database["know"]} */
        know: (...options) => database.know(...options),
        /**
         * Ends the client in all tabs, as a close frame does.
         *
         * @param {number} code
         * @param {string} text
         */
        stop: (code, text) => tabs.share({ type: "stop", code, text }),
        isSending: tabs.isSending,
        rest: tabs.rest,
        wake: tabs.wake,
        /** @type {Database["interrupt"]} */
        interrupt: (pause) => database.interrupt(pause),
        close() {
            tabs.close();
            database.close();
        },
    };
}
