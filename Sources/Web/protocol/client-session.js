import { Changes, tell, write } from "./actions.js";
import { Inbox } from "./inbox.js";
import { Outbox } from "./outbox.js";

/** @typedef {import("./actions.js").Action} Action */
/** @typedef {import("./frames.js").Frame} Frame */

const second = 1000;
export const pingAfterMs = 25 * second;
export const silenceMaxMs = 60 * second;
const reconnectMaxMs = 30 * second;
const receiptsPauseMs = second;
const typingPauseMs = 3 * second;
const watchedMax = 256;
const receiptsMax = 256;
/** As many as a mailbox keeps. The next connection brings further ones again. */
const earlyReceiptsMax = 65_536;

/** Close codes after which the same connection would fail again. */
const finalCodes = [1002, 1003, 1007, 1009, 4001, 4003, 4007, 4008];
/** A node answers this ping at once, and again after each change of the account. */
const accountNonce = "119225732132467";

/**
 * The client's side of the protocol, without clock, socket and database. Every event returns the actions that follow.
 */
export class ClientSession {
    /** @type {Set<string>} Their ticks are not stored yet, so the next connection must bring them again. */
    heldReaders = new Set();
    /** @type {"offline" | "greeting" | "online" | "stopped"} */
    #link = "offline";
    /** The latest counts of each group in which another member is ahead of this device. */
    #countsAhead = /** @type {Map<string, any>} */ (new Map());
    /** Receipts wait here for the end of the backlog, which may hold reports about their messages. */
    #early = /** @type {Frame[] | null} */ ([]);
    #changes = new Changes();
    /**
     * Receipts to report as stored.
     *
     * @type {Map<string, any>}
     */
    #receipts = new Map();
    /** @type {number | null} */
    #receiptsAtMs = null;
    /**
     * The people and groups on the screen.
     *
     * @type {string[]}
     */
    #watched = [];
    /**
     * When to repeat a `watch` that came too often.
     *
     * @type {number | null}
     */
    #watchAtMs = null;
    /** @type {{ to: string, atMs: number } | null} */
    #typed = null;
    #isPinged = false;
    #heardAtMs = 0;
    #attempts = 0;
    #connectedAtMs = 0;
    #wasReplaced = false;
    /** @type {number | null} */
    #byeMs = null;
    #hello;
    #random;
    #inbox;
    #outbox;

    /**
     * @param {object} options
     * @param {ReadonlyMap<string, any>} options.records Everything that was saved.
     * @param {() => number} options.random From 0 to less than 1. It must differ in each run of a device.
     * @param {string} options.token
     * @param {string} [options.client] For the operator's logs.
     * @param {number} [options.window]
     */
    constructor({ records, random, token, client = "roost-web/1", window = 64 }) {
        this.#random = random;
        this.#hello = { token, client, window };
        this.#inbox = new Inbox(records, this.#changes);
        this.#outbox = new Outbox(records, this.#changes, random);
    }

    get isOnline() {
        return this.#link === "online";
    }

    get holdsReceipts() {
        return this.#early !== null;
    }

    /** The messages that are not `sent` yet. */
    get unsentCount() {
        return this.#outbox.unsentCount;
    }

    /** When to call `wake`. */
    get nextDeadlineMs() {
        if (!this.isOnline) return this.#link === "greeting" ? this.#heardAtMs + silenceMaxMs : Infinity;
        const silence = this.#heardAtMs + (this.#isPinged ? silenceMaxMs : pingAfterMs);
        return Math.min(
            silence, this.#outbox.nextRetryMs, this.#watchAtMs ?? Infinity, this.#receiptsAtMs ?? Infinity,
        );
    }

    // Events of the connection

    /**
     * A connection is open.
     *
     * @param {number} nowMs
     * @returns {Action[]}
     */
    connected(nowMs) {
        if (this.#link === "stopped") return [];
        this.#link = "greeting";
        this.#inbox.restart();
        this.#byeMs = null;
        this.#connectedAtMs = this.#heardAtMs = nowMs;
        this.#isPinged = false;
        return [write({ hello: this.#hello })];
    }

    /**
     * The connection ended or could not be opened.
     *
     * @param {number} code Of the close frame; 1006 if there was none.
     * @param {string} text
     * @returns {Action[]}
     */
    disconnected(code, text, nowMs = Infinity) {
        if (this.#link === "stopped") return [];
        // An earlier session of this device can outlive its socket, and then replace this one.
        const triesAgain = code === 4003 && nowMs < this.#connectedAtMs + 120_000 && !this.#wasReplaced;
        if (this.#link !== "offline") this.#wasReplaced = triesAgain;
        if (finalCodes.includes(code) && !triesAgain) {
            this.#link = "stopped";
            return [{ type: "stop", code, text }];
        }
        this.#link = "offline";
        const longest = Math.min(reconnectMaxMs, 500 * 2 ** Math.min(this.#attempts++, 10));
        const afterMs = this.#byeMs ?? this.#random() * longest;
        this.#byeMs = null;
        return [{ type: "reconnect", afterMs }];
    }

    /**
     * A frame from the node.
     *
     * @param {Frame} frame
     * @param {number} nowMs
     * @returns {Action[]}
     */
    received(frame, nowMs) {
        this.#heardAtMs = nowMs;
        this.#isPinged = false;
        if (frame.welcome) return this.#welcomed(frame.welcome, nowMs);
        if (frame.accepted) return this.#outbox.accepted(frame.accepted);
        if (frame.sent) return [...this.#outbox.sent(frame.sent), ...this.#pump(nowMs)];
        if (frame.message) {
            return [...this.#inbox.take(frame.message), ...this.#takeCounts(this.#countsAhead.get(frame.message.from))];
        }
        if (frame.read) return this.#inbox.readElsewhere(frame.read);
        if (this.#early && (frame.receipt || frame.groupReceipt)) {
            if (this.#early.length < earlyReceiptsMax) this.#early.push(frame);
            return [];
        }
        if (frame.receipt) return this.#takeReceipt(frame.receipt, nowMs);
        if (frame.groupReceipt) return this.#takeCounts(frame.groupReceipt);
        if (frame.error) return this.#failed(frame.error, nowMs);
        if (frame.drained) return this.#drained(nowMs);
        if (frame.state) return [...this.#outbox.takePosition(frame.state), ...this.#pump(nowMs)];
        if (frame.pong && frame.pong.nonce !== accountNonce) this.#inbox.ponged();
        else if (frame.bye) this.#byeMs = frame.bye.reconnectAfterMs ?? 0;
        else return [tell(frame)];
        return [];
    }

    /** @param {any} [groupReceipt] @returns {Action[]} */
    #takeCounts(groupReceipt) {
        if (!groupReceipt) return [];
        this.#countsAhead.delete(groupReceipt.group);
        if (!this.#inbox.isBehind(groupReceipt)) return [tell({ groupReceipt })];
        this.#countsAhead.set(groupReceipt.group, groupReceipt);
        return [];
    }

    /** All frames of one read are handled: acknowledges messages once they are saved. */
    readCycleEnded() {
        return this.#inbox.acknowledge();
    }

    /** @type {Inbox["hold"]} */
    hold(senders) {
        this.#inbox.hold(senders);
    }

    /** @type {Outbox["drop"]} */
    dropStreams(to) {
        this.#outbox.drop(to);
    }

    /** @type {Inbox["repeatReads"]} */
    repeatReads() {
        this.#inbox.repeatReads();
    }

    /** @type {Inbox["positionIn"]} */
    positionIn(key) {
        return this.#inbox.positionIn(key);
    }

    /** @type {Outbox["isPaused"]} */
    isPaused(to) {
        return this.#outbox.isPaused(to);
    }

    /** @type {Outbox["askPosition"]} */
    askPosition(to, nowMs) {
        return this.isOnline ? this.#outbox.askPosition(to, nowMs) : [];
    }

    /**
     * `nextDeadlineMs` has passed.
     *
     * @param {number} nowMs
     * @returns {Action[]}
     */
    wake(nowMs) {
        if (!this.isOnline && nowMs < this.nextDeadlineMs) return [];
        if (nowMs >= this.#heardAtMs + silenceMaxMs) return [{ type: "abort" }];
        /** @type {Action[]} */
        const actions = [];
        if (!this.#isPinged && nowMs >= this.#heardAtMs + pingAfterMs) {
            this.#isPinged = true;
            this.#inbox.pinged();
            actions.push(write({ ping: { nonce: "1" } }));
        }
        if (this.#watchAtMs !== null && nowMs >= this.#watchAtMs) actions.push(...this.#sayWatched());
        return [...actions, ...this.#sayReceipts(nowMs), ...this.#pump(nowMs)];
    }

    // Events of the person

    /**
     * Queues a message, and sends it as soon as possible. `id` names it in later actions.
     *
     * @param {number} id
     * @param {string} to
     * @param {import("./outbound-stream.js").Content} content
     * @param {number} nowMs
     * @returns {Action[]}
     */
    post(id, to, content, nowMs) {
        this.#outbox.append(id, to, content);
        return [this.#changes.save(), ...this.#pump(nowMs)];
    }

    /** Saves what could wait. */
    save() {
        return this.#changes.save();
    }

    /**
     * The person has seen a stream up to a number.
     *
     * @param {{ from: string, device: string, stream: string }} key
     * @param {number} upTo
     */
    markRead(key, upTo) {
        return this.#inbox.markRead(key, upTo, this.isOnline);
    }

    /**
     * Sets the people and groups on the screen.
     *
     * @param {string[]} names
     * @returns {Action[]}
     */
    watch(names) {
        this.#watched = names.slice(0, watchedMax);
        return this.isOnline ? this.#sayWatched() : [];
    }

    /**
     * The person is typing. Call it for every key.
     *
     * @param {string} to
     * @param {number} nowMs
     * @returns {Action[]}
     */
    type(to, nowMs, isRecording = false) {
        const isRecent = this.#typed?.to === to && nowMs < this.#typed.atMs + typingPauseMs;
        if (!this.isOnline || isRecent) return [];
        this.#typed = { to, atMs: nowMs };
        return [write({ typing: { to, ...(isRecording && { recording: true }) } })];
    }

    /** @param {number} nowMs */
    #pump(nowMs) {
        return this.isOnline ? this.#outbox.pump(nowMs) : [];
    }

    /** @param {any} welcome @param {number} nowMs @returns {Action[]} */
    #welcomed(welcome, nowMs) {
        if (this.#link !== "greeting") return [];
        this.#link = "online";
        this.#early = [];
        this.#countsAhead.clear();
        this.#receipts.clear();
        this.#receiptsAtMs = null;
        this.#attempts = 0;
        this.#outbox.restart();
        const watching = this.#watched.length > 0 ? this.#sayWatched() : [];
        return [{ type: "online", welcome }, ...watching, ...this.#pump(nowMs)];
    }

    /** @param {number} nowMs @returns {Action[]} */
    #drained(nowMs) {
        const early = this.#early ?? [];
        this.#early = null;
        return [
            ...this.#inbox.drained(), ...early.flatMap((frame) => this.received(frame, nowMs)), { type: "drained" },
            write({ ping: { nonce: accountNonce } }),
        ];
    }

    /** @param {any} error @param {number} nowMs @returns {Action[]} */
    #failed(error, nowMs) {
        if (error.code === "RATE_LIMITED" && !error.to) {
            // Only the latest set of watched people matters.
            this.#watchAtMs = nowMs + (error.retryAfterMs ?? 0);
            return [];
        }
        return [...this.#outbox.failed(error, nowMs), ...this.#pump(nowMs)];
    }

    /** @param {any} receipt @param {number} nowMs @returns {Action[]} */
    #takeReceipt(receipt, nowMs) {
        const { reader, device, stream, deliveredUpTo = 0, readUpTo = 0 } = receipt;
        const key = `${reader} ${device} ${stream}`;
        const due = this.#receipts.get(key);
        this.#receipts.set(key, {
            ...receipt,
            deliveredUpTo: Math.max(deliveredUpTo, due?.deliveredUpTo ?? 0),
            readUpTo: Math.max(readUpTo, due?.readUpTo ?? 0),
        });
        this.#receiptsAtMs ??= nowMs + receiptsPauseMs;
        return [tell({ receipt })];
    }

    /**
     * Reports which receipts are stored, at most once a second.
     *
     * @param {number} nowMs
     * @returns {Action[]}
     */
    #sayReceipts(nowMs) {
        if (this.#receiptsAtMs === null || nowMs < this.#receiptsAtMs) return [];
        const due = [...this.#receipts].filter(([, { reader }]) => !this.heldReaders.has(reader))
            .slice(0, receiptsMax);
        for (const [key] of due) this.#receipts.delete(key);
        this.#receiptsAtMs = this.#receipts.size > 0 ? nowMs + receiptsPauseMs : null;
        if (due.length === 0) return [];
        // The ticks must be on disk first: nobody repeats them later.
        return [this.#changes.save(), write({ receiptsKnown: { receipts: due.map(([, receipt]) => receipt) } })];
    }

    /** @returns {Action[]} */
    #sayWatched() {
        this.#watchAtMs = null;
        return [write({ watch: { users: this.#watched } })];
    }
}
