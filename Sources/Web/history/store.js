import { begun } from "./entry.js";
import { Removals } from "./removals.js";
import { result } from "./transaction.js";
import { addChore, voidSheets } from "./upkeep.js";
import { writersAfter } from "./writers.js";

/** @typedef {import("./entry.js").Entry} Entry */
/** @typedef {import("./entry.js").Message} Message */
/** @typedef {import("./entry.js").Address} Address */
/** @typedef {import("./entry.js").Place} Place */

/**
 * Work for the tab with the keys: to send a message, to forget its copies of messages, to report messages as opened, to
 * upload a file again, to tell of one that a reader has missed, or to load the history.
 *
 * @typedef {{ to: string, content: Message["content"], writtenAtMs?: number } |
 *     { forget: string[], release?: Uint8Array } |
 *     { file: Uint8Array, from: string, isUnasked?: true } | { missed: Uint8Array, from: string, forget: string[] } |
 *     { history: import("./body.js").NamedFile } | { chat: string, opened: string[] }} Task
 */

/**
 * A conversation in the list.
 *
 * @typedef {object} Chat
 * @property {string} name The person or the group.
 * @property {Entry | null} last
 * @property {number} unread
 * @property {number} lifetimeS New messages disappear after this time; 0 if they stay.
 * @property {number} [lifetimeAtMs] When its change was sent.
 * @property {boolean} [isLifetimeLocal] This device has made that change.
 * @property {number} [lifetimeId] The latest change of this device.
 * @property {[delivered: number, read: number]} [ticks] How far all members of a group have come.
 * @property {number[][]} [reach] The runs of numbers that all members have: `ticks` also covers what one has lost.
 * @property {number[][]} [lostTimes] Readers may lack the messages of these lost times, whatever their receipts say.
 * @property {number[]} [ticking] The own entries of a group whose ticks can still rise.
 * @property {Map<string, number>} [identities] By reader: the last own entry before a new identity became known.
 * @property {import("../session/readers.js").Doubt} [doubt] The nodes must be asked whether the account exists.
 * @property {number} [deletedUpToMs] Own messages up to this time went to an account that is known to be deleted.
 * @property {number} [freedUpToMs] The person has deleted this device's copies of the files up to then.
 * @property {number} [erasedUpToMs] No backup or transfer brings back what is older.
 * @property {Record<string, number>} stored The latest number of each stream that arrived here.
 * @property {Record<string, number>} seen The latest number of each stream that the person has seen on any device.
 * @property {string} [draft] A text that is not sent yet.
 * @property {number} [draftFiles] How many files are attached to it.
 * @property {boolean} [isMuted]
 * @property {boolean} [isPinned]
 * @property {boolean} [isArchived] Until the next message, unless the chat is muted.
 * @property {number} [wokenAtMs] Of that message; 0 for a mention.
 * @property {Record<string, { isOn: boolean, atMs: number }>} [choices] By kind, and a message's id.
 * @property {boolean} [isMentioned] An unread message names this person.
 * @property {import("./writers.js").Writers} [writers] Only admins write in this group.
 * @property {{ secret: string, version: number, invitation?: { id: string, code: string } }} [link] The invite link
 *     that this device has made.
 * @property {number} [linkVersion] The group's version at the latest change of its link.
 */

/**
 * What a transaction has changed, for the screen.
 *
 * @typedef {{ entries: Entry[], gone: number[], chats: Chat[], hasTasks?: boolean, hasChores?: boolean,
 *     signals?: Message[] }} Changed
 */

/** After this many entries, the search gets its next sheet. */
const indexPause = 250;

/** @param {string} name @returns {Chat} */
const newChat = (name) => ({ name, last: null, unread: 0, lifetimeS: 0, stored: {}, seen: {} });

/** The entries and conversations during one transaction. It keeps them in step, and collects what has changed. */
export class Store {
    /** @readonly @type {Map<number, Entry>} Also those that were removed afterwards. */
    changed = new Map();
    /** @type {Map<string, Chat>} */
    #chats = new Map();
    /** @type {Message[]} */
    #signals = [];
    #hasTasks = false;
    #hasChores = false;
    #payloads;
    #entries;
    #chatStore;
    #tasks;

    /** @param {IDBTransaction} transaction @param {string} user */
    constructor(transaction, user) {
        this.#entries = transaction.objectStore("entries");
        this.#chatStore = transaction.objectStore("chats");
        this.#tasks = transaction.objectStore("tasks");
        this.#payloads = transaction.objectStore("payloads");
        /** @readonly */
        this.removals = new Removals(transaction, user, this);
    }

    /** @param {string} name */
    async has(name) {
        return this.#chats.has(name) || (await result(this.#chatStore.count(name))) > 0;
    }

    /** @param {string} [name] Without it, all conversations. */
    async chats(name) {
        /** @type {Chat[]} */
        const stored = await result(this.#chatStore.getAll(name));
        const byName = new Map([...stored, ...this.#chats.values()].map((chat) => [chat.name, chat]));
        return [...byName.values()].filter((chat) => name === undefined || chat.name === name);
    }

    /**
     * The record of a conversation. It is written at the end, so change it in place.
     *
     * @param {string} name
     */
    async chat(name) {
        const known = this.#chats.get(name) ?? (await result(this.#chatStore.get(name))) ?? newChat(name);
        this.#chats.set(name, known);
        return /** @type {Chat} */ (known);
    }

    /** @param {Omit<Entry, "key">} entry */
    async append(entry) {
        const key = Number(await result(this.#entries.add(entry)));
        const whole = { ...entry, key };
        this.changed.set(key, whole);
        if (key % indexPause === 0) this.addChore(["index", "texts"]);
        const chat = await this.chat(entry.chat);
        if (!chat.last || chat.last.key < key) chat.last = whole;
        chat.writers &&= writersAfter(chat.writers, entry);
        if (["linkMade", "linkRevoked"].includes(entry.event?.event)) chat.linkVersion = entry.event.version;
        return whole;
    }

    /** @param {Entry} entry */
    async put(entry) {
        await result(this.#entries.put(entry));
        this.changed.set(entry.key, entry);
        const chat = await this.chat(entry.chat);
        if (chat.last?.key === entry.key) chat.last = entry;
    }

    /**
     * Removes an entry from this device.
     *
     * @param {Entry} entry
     */
    async remove(entry) {
        const { key, chat: name } = entry;
        this.removals.delete(entry);
        if (entry.refused) this.removals.release(entry);
        const chat = await this.chat(name);
        chat.unread = await result(this.#entries.index("unread").count(name));
        if (chat.last?.key !== key) return;
        const before = IDBKeyRange.bound([name, 0], [name, key], false, true);
        const cursor = await result(this.#entries.index("chat").openCursor(before, "prev"));
        chat.last = cursor?.value ?? null;
    }

    /**
     * The person has seen these entries, here or elsewhere.
     *
     * @param {string} name
     * @param {(entry: Entry) => boolean} isSeen
     */
    async see(name, isSeen) {
        const unread = /** @type {Entry[]} */ (await result(this.#entries.index("unread").getAll(name)));
        const chat = await this.chat(name);
        const seen = unread.filter(isSeen);
        for (const { unread: _, ...entry } of seen) {
            if (entry.received) raise(chat.seen, entry.received);
            await this.put(begun(entry, true));
        }
        chat.unread = unread.length - seen.length;
        return seen;
    }

    /**
     * The person has seen a stream on another device, perhaps before its messages came here.
     *
     * @param {{ from: string, device: string, stream: string, upTo: number }} read
     */
    async seeElsewhere({ from, device, stream, upTo }) {
        raise((await this.chat(from)).seen, [device, stream, upTo]);
        await this.see(from, ({ received: at }) => at?.[0] === device && at[1] === stream && at[2] <= upTo);
    }

    /**
     * Follows a stream, and tells of messages that will never arrive.
     *
     * @param {Place} place
     * @param {number} lostFrom
     * @param {boolean} endsGap The message itself is lost. Another device may have it unread, so no `read` covers it.
     */
    async follow({ chat: name, received, origin, atMs }, lostFrom, endsGap = false) {
        // A copy has the number of its original.
        const address = received ?? (lostFrom && origin);
        if (!address) return;
        const chat = await this.chat(name);
        const before = chat.stored[streamOf(address)] ?? 0;
        if (received && !endsGap) raise(chat.stored, received);
        const count = lostFrom > 0 ? address[2] + Number(endsGap) - Math.max(lostFrom, before + 1) : 0;
        if (count <= 0) return;
        const event = { event: "lost", count };
        await this.append({ chat: chat.name, author: "", atMs, type: "event", text: "", event });
    }

    /**
     * Anybody can copy a payload and so its id, but only its author's copy opens.
     *
     * @param {string | undefined} message
     * @param {string} chat
     * @returns {Promise<Entry[]>}
     */
    async named(message, chat) {
        const entries = message ? await result(this.#entries.index("message").getAll(message)) : [];
        return entries.filter((entry) => entry.chat === chat);
    }

    /**
     * Returns whether a message has waited for it.
     *
     * @param {Uint8Array} id
     * @param {string | undefined} author
     * @param {boolean} isGone
     */
    async takeFileAnswer(id, author, isGone) {
        const waiting = (await result(this.#entries.index("file").getAll(id))).filter((entry) =>
            entry.author === author && (entry.fileState === "asked" || (entry.fileState === "gone" && !isGone)));
        for (const entry of waiting) await this.put({ ...entry, fileState: isGone ? "gone" : "back" });
        return waiting.length > 0;
    }

    /** @param {Task} task */
    addTask(task) {
        this.#tasks.add(task);
        this.#hasTasks = true;
    }

    /** @param {IDBValidKey[]} name @param {object} [fields] */
    addChore(name, fields) {
        addChore(this.#payloads, name, fields);
        this.#hasChores = true;
    }

    /** @param {number} key */
    endTask(key) {
        return result(this.#tasks.delete(key));
    }

    /** @param {Message} message Of a call. Only changes with a conversation reach the tabs. */
    async signal(message) {
        await this.chat(message.chat);
        this.#signals.push(message);
    }

    /** Writes the conversations, and returns what is new on the screen. */
    async end() {
        for (const { chat, message } of this.removals.ended.values()) {
            const { choices = {} } = await this.chat(chat);
            for (const kind of ["star", "pin"]) delete choices[`${kind} ${message}`];
        }
        for (const chat of this.#chats.values()) chat.isMentioned &&= chat.unread > 0;
        for (const chat of this.#chats.values()) await result(this.#chatStore.put(chat));
        const gone = this.removals.end();
        const entries = [...this.changed.values()].filter(({ key }) => !gone.has(key));
        for (const { file } of entries) if (file) this.addChore(["file", file.id]);
        if (await voidSheets(this.#payloads, [...this.changed.keys(), ...gone])) this.addChore(["index", "texts"]);
        return {
            entries, gone: [...gone], chats: [...this.#chats.values()], hasTasks: this.#hasTasks,
            hasChores: this.#hasChores, signals: this.#signals,
        };
    }
}

/** @param {Address} address */
export const streamOf = ([device, stream]) => `${device} ${stream}`;

/** @param {Record<string, number>} numbers @param {Address} address */
function raise(numbers, address) {
    numbers[streamOf(address)] = Math.max(numbers[streamOf(address)] ?? 0, address[2]);
}
