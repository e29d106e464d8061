import { toBase64 } from "../encryption/bytes.js";
import { isControl, mayChange } from "../encryption/content.js";
import { signalled } from "./calls.js";
import { changed, entryOf } from "./entry.js";
import { setLifetime, tellLifetimes } from "./lifetimes.js";
import { Marks } from "./marks.js";
import { Removals } from "./removals.js";
import { ticks } from "./ticks.js";
import { result } from "./transaction.js";
import { answerLatest, goneKey, showsGap } from "./witness.js";
import { isBarred, writersAfter } from "./writers.js";

/** @typedef {import("./entry.js").Entry} Entry */
/** @typedef {import("./entry.js").Message} Message */
/** @typedef {import("./entry.js").Address} Address */
/** @typedef {import("./entry.js").Place} Place */

/**
 * What a step of the device does to the history. A message has `arrived` before it is decrypted; one of this device has
 * `returned` from a group; a `read` comes from another device of the account; a task is `done`. A `newcomer` is a
 * member, an identity or an own device that does not know the lifetimes: this device `tells` them, or does so if it has
 * set one.
 *
 * @typedef {{ type: "message", message: Message } | { type: "arrived", place: Place, lostFrom: number } |
 *     { type: "returned", place: Place } | { type: "progress", id: number, fields: Partial<Entry> } |
 *     { type: "sent", id: number, sentAtMs?: number } | { type: "refused", id: number, code: string } |
 *     { type: "receipt" | "groupReceipt", receipt: any } | { type: "newcomer", chat: string, tells: boolean } |
 *     { type: "report", chat: string, reader: string, state: number, ids: string[] } |
 *     { type: "restored", chat: string, lostMs: number[] } | import("../session/readers.js").Answer |
 *     { type: "started" } |
 *     { type: "read", read: any } | { type: "withdrawn", id: number } | { type: "done", key: number }} Update
 */

/**
 * Work for the tab with the keys: to send a message, to forget its copies of messages, to report messages as opened, to
 * answer a file request, or to load the history.
 *
 * @typedef {{ to: string, content: Message["content"] } | { forget: string[], release?: Uint8Array } |
 *     { file: Uint8Array, from: string } | { history: import("./body.js").NamedFile } |
 *     { chat: string, opened: string[] }} Task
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
 * @property {number[][]} [lostTimes] Members may lack the messages of these times, which restores have lost.
 * @property {number[]} [ticking] The own entries of a group whose ticks can still rise.
 * @property {Map<string, number>} [identities] By reader: the last own entry before a new identity became known.
 * @property {import("../session/readers.js").Doubt} [doubt] The nodes must be asked whether the account exists.
 * @property {number} [deletedUpToMs] Own messages up to this time went to an account that is known to be deleted.
 * @property {Record<string, number>} stored The latest number of each stream that arrived here.
 * @property {Record<string, number>} seen The latest number of each stream that the person has seen on any device.
 * @property {string} [draft] A text that is not sent yet.
 * @property {number} [draftFiles] How many files are attached to it.
 * @property {boolean} [isMuted]
 * @property {boolean} [isPinned]
 * @property {boolean} [isArchived] Until the next message, unless the chat is muted.
 * @property {boolean} [isMentioned] An unread message names this person.
 * @property {import("./writers.js").Writers} [writers] Only admins write in this group.
 * @property {{ secret: string, version: number }} [link] The invite link that this device has made.
 * @property {number} [linkVersion] The group's version at the latest change of its link.
 */

/**
 * What a transaction has changed, for the screen.
 *
 * @typedef {{ entries: Entry[], gone: number[], chats: Chat[], hasTasks?: boolean, signals?: Message[] }} Changed
 */

/** @param {string} name @returns {Chat} */
const newChat = (name) => ({ name, last: null, unread: 0, lifetimeS: 0, stored: {}, seen: {} });

const restoresMax = 16;
/** How many changes wait for one message. */
const earlyMax = 200;
const earlyLifetimeS = 14 * 24 * 3600;

/** Writes messages and their effects in one transaction of the database. */
export class Changes {
    /** @type {Map<number, Entry>} */
    #changed = new Map();
    /** @type {Map<string, Chat>} */
    #chats = new Map();
    #entries;
    #chatStore;
    #undo;
    #tasks;
    /** By conversation and id: the changes that wait for a message. With its author too: the message was read. */
    #payloads;
    #hasTasks = false;
    /** @type {Message[]} */
    #signals = [];
    #marks;
    #removals;
    #user;

    /** @param {IDBTransaction} transaction @param {string} user */
    constructor(transaction, user) {
        this.#entries = transaction.objectStore("entries");
        this.#chatStore = transaction.objectStore("chats");
        this.#undo = transaction.objectStore("undo");
        this.#tasks = transaction.objectStore("tasks");
        this.#payloads = transaction.objectStore("payloads");
        this.#marks = new Marks(this, transaction, user);
        this.#removals = new Removals(transaction, user, (task) => this.#addTask(task));
        this.#user = user;
    }

    /** @param {Update} update */
    async apply(update) {
        switch (update.type) {
            case "message": return this.#addOnce(update.message);
            case "arrived": return this.#follow(update.place, update.lostFrom);
            case "returned": return this.#returned(update.place);
            case "progress": return this.progress(update.id, update.fields);
            case "sent": return this.#sent(update.id, update.sentAtMs);
            case "refused": return this.refuse(update.id, update.code);
            case "withdrawn": {
                const entry = await this.#byId(update.id);
                return entry && this.remove({ ...entry, refused: "WITHDRAWN" });
            }
            case "receipt": return this.#marks.takeReceipt(update.receipt);
            case "groupReceipt": return this.#marks.takeGroupReceipt(update.receipt);
            case "report": return this.#marks.takeReport(update);
            case "account": return this.#marks.takeAccount(update);
            case "started": return this.#marks.doubtUnchecked();
            case "newcomer": return this.#tellLifetimes(update.chat, update.tells);
            case "restored": {
                const chat = await this.chat(update.chat);
                chat.lostTimes = [...(chat.lostTimes ?? []), update.lostMs].slice(-restoresMax);
                return undefined;
            }
            case "read": return this.#seeElsewhere(update.read);
            case "done": return result(this.#tasks.delete(update.key));
        }
    }

    /**
     * The server can deliver a body again, and its repair would bring back a deleted message or an older edit.
     * The ids stay for good: the server can hold back a repaired copy for any time.
     *
     * @param {Message} message
     */
    async #addOnce(message) {
        const { type } = message.content;
        const key = `${message.chat} ${message.message}`;
        if (!message.message || isControl(type)) return this.#add(message);
        // In a repair, a member can claim the id of somebody else's message.
        const ofAuthor = `${key} ${message.author}`;
        const had = await result(this.#payloads.get(ofAuthor))
            ?? (type === "waiting" && await result(this.#payloads.get(goneKey(message.message))));
        // What a backup has brought needs no repair.
        if (had === "restored" && type === "waiting") this.#removals.forgetCopy(message.author, message.message);
        if (had) return;
        await this.#add(message);
        if (type === "waiting" || type === "lost") return;
        this.#payloads.put(true, ofAuthor);
        await this.#marks.confirmOpened(message.chat, message.message);
        const early = await result(this.#payloads.get(key));
        if (early) this.#payloads.delete(key);
        for (const change of early?.changes ?? []) await this.#change(change);
    }

    /** @param {Message} message */
    async #add(message) {
        const { chat: name, author, atMs, id, content } = message;
        const known = (await this.#named(message.message, name)).find((entry) => entry.author === author);
        if (known && !isPlaceholder(known)) return undefined;
        const erasedUpToMs = id === undefined ? atMs : Infinity;
        if (content.note === "erase" && author === this.#user && !name.startsWith("~")) {
            await this.#erase(name, erasedUpToMs);
            return this.#addText(message);
        }
        if (["text", "file", "unknown", "waiting", "lost"].includes(content.type)) return this.#addText(message, known);
        if (known) await this.remove(known);
        const note = (/** @type {any} */ event) => this.append({
            chat: name, author, atMs, type: "event", text: "", event, id, message: message.message,
        });
        switch (content.type) {
            case "edit":
            case "deletion":
            case "reaction": return this.#change(message);
            case "lifetimes": return id === undefined ? this.#takeLifetimes(message) : undefined;
            case "lifetime":
                setLifetime(await this.chat(name), content.lifetimeS, id ? undefined : atMs, id);
                if (id) (await this.chat(name)).lifetimeId = id;
                return note({ event: "lifetime", lifetimeS: content.lifetimeS });
            case "erasure":
                if (name.startsWith("~")) return undefined;
                if (author !== this.#user && await this.#removals.wouldEraseMessages(name, atMs)) {
                    return note({ event: "eraseAsked" });
                }
                await this.#erase(name, erasedUpToMs);
                return note({ event: "erased" });
            case "event":
                if (content.event.event !== "newIdentity") return note(content.event);
                // Somebody who is only in a group with this person has no conversation.
                if (!name.startsWith("~") && !this.#chats.has(name) && !(await result(this.#chatStore.count(name)))) {
                    return undefined;
                }
                await note(content.event);
                return this.#marks.takeNewIdentity(name, author);
            case "call": {
                if (name.startsWith("~")) return undefined;
                // Only changes with a conversation reach the tabs.
                await this.chat(name);
                this.#signals.push(message);
                const entry = await signalled(this.#entries, message);
                return entry && this.put(entry);
            }
            case "latest request": {
                const answer = await answerLatest(this.#entries, message, this.#user);
                return answer && this.#addTask(answer);
            }
            case "latest answer":
                return await showsGap(this.#entries, this.#payloads, message) && note({ event: "backupOlder" });
            case "history": {
                const history = { id: content.id, key: content.key, size: Number(content.size) };
                return author === this.#user ? this.#addTask({ history }) : undefined;
            }
            case "file request":
                // A request of this account to somebody else is not for its devices.
                if (name === author) this.#addTask({ file: content.id, from: author });
                return undefined;
            case "file answer":
                for (const entry of await result(this.#entries.index("file").getAll(content.id))) {
                    if (entry.author !== author || entry.fileState !== "asked") continue;
                    await this.put({ ...entry, fileState: content.gone ? "gone" : "back" });
                }
        }
        return undefined;
    }

    /** @param {Message} message Only this account can speak of other conversations than the message's own. */
    async #takeLifetimes({ chat: name, author, atMs, content: { chats } }) {
        const isOwn = author === this.#user;
        for (const { chat, lifetimeS, changedAtMs } of isOwn ? chats : chats.slice(0, 1)) {
            // A time in the future would outlast all later changes.
            const changedAt = Math.min(Number(changedAtMs), atMs);
            if (!setLifetime(await this.chat(isOwn ? chat : name), lifetimeS, changedAt) || isOwn) continue;
            const event = { event: "lifetime", lifetimeS };
            await this.append({ chat: name, author, atMs, type: "event", text: "", event });
        }
    }

    /** @param {string} to @param {boolean} tells */
    async #tellLifetimes(to, tells) {
        /** @type {Chat[]} */
        const stored = await result(this.#chatStore.getAll(to === this.#user ? undefined : to));
        const chats = [...new Map([...stored.map((chat) => /** @type {const} */ ([chat.name, chat])), ...this.#chats])];
        const told = chats
            .filter(([name, chat]) => (to === this.#user || name === to) && (tells || chat.isLifetimeLocal));
        for (const content of tellLifetimes(told.map(([, chat]) => chat))) this.#addTask({ to, content });
    }

    /**
     * Asks the author of a file to upload it again, once.
     *
     * @param {Uint8Array} id
     */
    async askForFile(id) {
        for (const entry of await result(this.#entries.index("file").getAll(id))) {
            if (entry.fileState) continue;
            await this.put({ ...entry, fileState: "asked" });
            this.#addTask({ to: entry.author, content: { type: "file request", id } });
        }
    }

    /**
     * @param {Awaited<ReturnType<typeof import("./transfer.js").readHistory>>} history Only the first one counts.
     * @param {number} kept The last key of an earlier device in this browser. What it has missed comes behind that.
     */
    async addHistory({ entries, lifetimes }, kept = 0) {
        /** @type {Entry[]} */
        const here = await result(this.#entries.getAll());
        const since = here.filter(({ key }) => key > kept);
        if (since[0]?.key % 1) return;
        const known = new Map(here.map((entry) => [entry.message, entry]));
        const erased = new Set(since.flatMap(({ chat, event }) => (event?.event === "erased" ? chat : [])));
        for (const entry of entries) {
            const same = entry.message ? known.get(entry.message) : undefined;
            if (same && isPlaceholder(same) && same.author === entry.author && same.chat === entry.chat) {
                await this.put({ ...same, ...entry, key: same.key });
                await this.#marks.confirmOpened(entry.chat, entry.message ?? "");
            }
            if (same || erased.has(entry.chat)) continue;
            const isOlder = here[0]?.key <= kept && entry.atMs < here[0].atMs;
            const placed = { ...entry, key: isOlder ? entry.key * here[0].key : kept + entry.key * (1 - (kept % 1)) };
            this.#entries.add(placed);
            const chat = await this.chat(entry.chat);
            if (!chat.last || chat.last.key < placed.key) chat.last = placed;
        }
        for (const { chat, lifetimeS } of lifetimes) (await this.chat(chat)).lifetimeS ||= lifetimeS;
    }

    /** Without its keys the device can neither send nor repair. Returns the key of the last entry. */
    async retire() {
        for (const id of (await result(this.#undo.getAllKeys())).reverse()) await this.refuse(Number(id), "LOGGED_OUT");
        const entries = await result(this.#entries.getAll());
        for (const entry of entries) {
            if (entry.type === "waiting") await this.put({ ...entry, type: "lost" });
            if (entry.id && !entry.refused && (entry.tick ?? 0) < ticks.sent) await this.refuse(entry.id, "LOGGED_OUT");
        }
        return entries.at(-1)?.key ?? 0;
    }

    /** @param {Task} task */
    #addTask(task) {
        this.#tasks.add(task);
        this.#hasTasks = true;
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

    /**
     * The progress of a message of this device.
     *
     * @param {number} id
     * @param {Partial<Entry>} progress
     */
    async progress(id, progress) {
        const entry = await this.#byId(id);
        // A change that is `sent` can no longer be refused.
        if (!entry) return progress.tick === ticks.sent ? result(this.#undo.delete(id)) : undefined;
        const next = begun({ ...entry, ...progress }, (progress.tick ?? 0) >= ticks.sent);
        await this.put(next);
        return this.#marks.settle(next);
    }

    /** @param {number} id @param {number} [sentAtMs] */
    async #sent(id, sentAtMs) {
        const undo = await result(this.#undo.get(id));
        const at = (/** @type {number} */ time) => ({ from: this.#user, sentAtMs: time });
        // Readers ignore an edit or a deletion that is too late, so this device must not show it either.
        if (undo && sentAtMs && undo.type !== "reaction" && !mayChange(undo.type, at(sentAtMs), at(undo.before.atMs))) {
            return this.refuse(id, "TOO_LATE");
        }
        if (undo) await result(this.#undo.delete(id));
        const entry = await this.#byId(id);
        if (entry?.event?.event === "lifetime" && (await this.chat(entry.chat)).lifetimeId === id) {
            setLifetime(await this.chat(entry.chat), entry.event.lifetimeS, sentAtMs ?? entry.atMs, id);
        }
        return sentAtMs ? this.progress(id, { atMs: sentAtMs }) : undefined;
    }

    /**
     * A message of this device will never be sent.
     *
     * @param {number} id
     * @param {string} code
     */
    async refuse(id, code) {
        const entry = await this.#byId(id);
        // Its number goes to the next message.
        if (entry) return this.put({ ...entry, refused: code, origin: undefined });
        const before = (await result(this.#undo.get(id)))?.before;
        if (!before) return;
        await result(this.#undo.delete(id));
        // The entry may have disappeared meanwhile.
        if (await result(this.#entries.count(before.key))) await this.put(before);
        const event = { event: "unchanged", code };
        await this.append({ chat: before.chat, author: this.#user, atMs: Date.now(), type: "event", text: "", event });
    }

    /** @param {Entry} entry */
    async put(entry) {
        await result(this.#entries.put(entry));
        this.#changed.set(entry.key, entry);
        const chat = await this.chat(entry.chat);
        if (chat.last?.key === entry.key) chat.last = entry;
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
     * Removes an entry from this device.
     *
     * @param {Entry} entry
     */
    async remove(entry) {
        const { key, chat: name } = entry;
        this.#removals.delete(entry);
        if (entry.refused) this.#removals.release(entry);
        const chat = await this.chat(name);
        chat.unread = await result(this.#entries.index("unread").count(name));
        if (chat.last?.key !== key) return;
        const before = IDBKeyRange.bound([name, 0], [name, key], false, true);
        const cursor = await result(this.#entries.index("chat").openCursor(before, "prev"));
        chat.last = cursor?.value ?? null;
    }

    /** @param {Entry} entry Its lifetime has ended. */
    async expire(entry) {
        const line = this.#marks.vanish(entry);
        if (!line) return this.remove(entry);
        this.#removals.forget(entry);
        return this.put(line);
    }

    /** @param {IDBValidKey} key Of a record in `payloads` whose time is over. @param {number} nowMs */
    async expireRecord(key, nowMs) {
        if (Array.isArray(key) && key[0] === "reports") await this.#marks.endReports(`${key[1]}`, nowMs);
        else this.#payloads.delete(key);
    }

    /**
     * Empties a conversation on this device.
     *
     * @param {string} name
     */
    async clear(name) {
        await this.#marks.erase(name, Infinity);
        await this.#removals.clear(name);
        Object.assign(await this.chat(name), { last: null, unread: 0, draft: "", isArchived: false, isPinned: false });
    }

    /** @param {number} key @param {Partial<Entry>} fields */
    async amend(key, fields) {
        const entry = await result(this.#entries.get(key));
        if (entry) await this.put({ ...entry, ...fields });
    }

    /**
     * The backlog may have come before the rule.
     *
     * @param {string} name
     * @param {Chat["writers"]} writers
     */
    async setWriters(name, writers) {
        const chat = await this.chat(name);
        const isNew = chat.writers?.sinceMs !== writers?.sinceMs;
        chat.writers = writers;
        for (const entry of isNew ? await result(this.#entries.index("unread").getAll(name)) : []) {
            if (isBarred(writers, entry.author, entry.atMs)) await this.put({ ...entry, isFolded: true });
        }
    }

    /** @param {string} name @param {number} upToMs */
    async #erase(name, upToMs) {
        await this.#marks.erase(name, upToMs);
        await this.#removals.erase(name, upToMs);
        (await this.chat(name)).unread = await result(this.#entries.index("unread").count(name));
    }

    /** Writes the conversations, and returns what is new on the screen. */
    async end() {
        for (const [chat, opened] of await this.#marks.end()) this.#addTask({ chat, opened });
        for (const chat of this.#chats.values()) chat.isMentioned &&= chat.unread > 0;
        for (const chat of this.#chats.values()) await result(this.#chatStore.put(chat));
        const gone = this.#removals.end();
        const entries = [...this.#changed.values()].filter(({ key }) => !gone.has(key));
        const chats = [...this.#chats.values()];
        return { entries, gone: [...gone], chats, hasTasks: this.#hasTasks, signals: this.#signals };
    }

    /**
     * Follows a stream, and tells of messages that will never arrive.
     *
     * @param {Place} place
     * @param {number} lostFrom
     */
    async #follow({ chat: name, received, atMs }, lostFrom) {
        if (!received) return;
        const chat = await this.chat(name);
        const before = chat.stored[streamOf(received)] ?? 0;
        raise(chat.stored, received);
        const count = lostFrom > 0 ? received[2] - Math.max(lostFrom, before + 1) : 0;
        if (count <= 0) return;
        const event = { event: "lost", count };
        await this.append({ chat: chat.name, author: "", atMs, type: "event", text: "", event });
    }

    /**
     * The group's number of a message is needed for its receipts.
     *
     * @param {Place} place
     */
    async #returned({ chat, origin, received, atMs }) {
        const entry = origin && (await result(this.#entries.index("origin").get(origin)));
        if (entry?.chat !== chat) return;
        await this.put({ ...entry, received, atMs });
        await this.#marks.settle({ ...entry, received, atMs });
    }

    /**
     * The person has seen a stream on another device, perhaps before its messages came here.
     *
     * @param {{ from: string, device: string, stream: string, upTo: number }} read
     */
    async #seeElsewhere({ from, device, stream, upTo }) {
        raise((await this.chat(from)).seen, [device, stream, upTo]);
        await this.see(from, ({ received: at }) => at?.[0] === device && at[1] === stream && at[2] <= upTo);
    }

    /** @param {Message} message @param {Entry} [waiting] The line that has kept its place. */
    async #addText(message, waiting) {
        const chat = await this.chat(message.chat);
        const { unread, ...entry } = entryOf(message, this.#user, Date.now());
        // A message without a lifetime proves nothing: its author may not know of the change either.
        if (entry.lifetimeS && entry.id === undefined) setLifetime(chat, entry.lifetimeS, 0);
        if (unread && isBarred(chat.writers, entry.author, entry.atMs)) entry.isFolded = true;
        else if (unread && entry.isMention) chat.isMentioned = true;
        if (!entry.isFolded && (!chat.isMuted || entry.isMention)) chat.isArchived &&= false;
        if (waiting) {
            // Nobody has seen the text yet.
            const isNew = unread && entry.type === "text" && !waiting.unread;
            if (isNew) chat.unread++;
            const { text } = waiting.isEdited ? waiting : entry;
            const whole = { ...waiting, ...entry, text, ...(isNew ? { unread } : {}) };
            await this.put(whole);
            return this.#marks.settle(whole);
        }
        const { received } = message;
        const isSeen = received !== undefined && received[2] <= (chat.seen[streamOf(received)] ?? 0);
        if (unread && !isSeen) chat.unread++;
        return this.#marks.settle(await this.append(unread && !isSeen ? { ...entry, unread } : begun(entry, isSeen)));
    }

    /** @param {Message} message */
    async #change(message) {
        const { type, about } = message.content;
        const named = await this.#named(toBase64(about), message.chat);
        const entry = named.find(({ type }) => type === "text") ?? named[0];
        const next = entry && changed(entry, message);
        const key = `${message.chat} ${toBase64(about)}`;
        // Each device has its own stream. The text of an edit must not stay if its message is gone, or never comes.
        if (!entry && !(await result(this.#payloads.get(`${key} ${message.author}`)))) {
            const lifetimeS = Math.max((await this.chat(message.chat)).lifetimeS || Infinity, 60);
            const endsAtMs = Date.now() + Math.min(lifetimeS, earlyLifetimeS) * 1000;
            const changes = [...((await result(this.#payloads.get(key)))?.changes ?? []), message];
            if (changes.length <= earlyMax) this.#payloads.put({ changes, endsAtMs }, key);
        }
        if (!entry || !next) return;
        if (message.id !== undefined) await result(this.#undo.put({ before: entry, type }, message.id));
        if (type === "deletion") this.#removals.forget(entry);
        if (type === "deletion") this.#removals.release(entry);
        if (entry.unread && !next.unread) (await this.chat(entry.chat)).unread--;
        await this.put(next);
    }

    /** @param {Omit<Entry, "key">} entry */
    async append(entry) {
        const key = Number(await result(this.#entries.add(entry)));
        const whole = { ...entry, key };
        this.#changed.set(key, whole);
        const chat = await this.chat(entry.chat);
        chat.last = whole;
        chat.writers &&= writersAfter(chat.writers, entry);
        if (["linkMade", "linkRevoked"].includes(entry.event?.event)) chat.linkVersion = entry.event.version;
        return whole;
    }

    /**
     * Anybody can copy a payload and so its id, but only its author's copy opens.
     *
     * @param {string | undefined} message
     * @param {string} chat
     * @returns {Promise<Entry[]>}
     */
    async #named(message, chat) {
        const entries = message ? await result(this.#entries.index("message").getAll(message)) : [];
        return entries.filter((entry) => entry.chat === chat);
    }

    /** @param {number} id @returns {Promise<Entry | undefined>} */
    #byId(id) {
        return result(this.#entries.index("id").get(id));
    }
}

/**
 * An entry whose time on the screen has begun, if it disappears.
 *
 * @template {Omit<Entry, "key">} E
 * @param {E} entry
 * @param {boolean} hasBegun
 * @returns {E}
 */
const begun = (entry, hasBegun) => hasBegun && entry.lifetimeS && !entry.endsAtMs
    ? { ...entry, endsAtMs: Date.now() + entry.lifetimeS * 1000 } : entry;

/** @param {Entry} entry */
const isPlaceholder = ({ type }) => type === "waiting" || type === "lost";

/** @param {Address} address */
export const streamOf = ([device, stream]) => `${device} ${stream}`;

/** @param {Record<string, number>} numbers @param {Address} address */
function raise(numbers, address) {
    numbers[streamOf(address)] = Math.max(numbers[streamOf(address)] ?? 0, address[2]);
}
