import { tell, write } from "./actions.js";

/** @typedef {import("./actions.js").Action} Action */

/**
 * What this device has stored of a stream from another device.
 *
 * @typedef {object} InboundStream
 * @property {string} from
 * @property {string} device
 * @property {string} stream
 * @property {number} watermark Everything up to this number is stored and never shown again.
 * @property {number} readUpTo The person has seen everything up to this number.
 * @property {number} readConfirmedUpTo The node has probably received `read` up to this number.
 */

/** Remembers what was received, so that nothing is shown twice, and acknowledges it. */
export class Inbox {
    /** @type {Map<string, InboundStream>} */
    #streams;
    /**
     * The numbers to acknowledge. They come from this connection, not from the watermark: a cluster that lost an
     * acknowledgement delivers again from a lower number, and refuses an `ack` beyond what it has delivered.
     *
     * @type {Map<string, number>}
     */
    #acks = new Map();
    /** The senders whose messages get no `ack` and no `read` for now. */
    #held = /** @type {Set<string>} */ (new Set());
    #changes;
    #hasDrained = false;
    /** Whether a `read` is due: its message has arrived again, or its stream was held. */
    #hasReadAgain = false;
    /** Whether the last `ping` came after the last `read`. */
    #isPingBehindReads = false;

    /** @param {ReadonlyMap<string, any>} records @param {import("./actions.js").Changes} changes */
    constructor(records, changes) {
        this.#changes = changes;
        this.#streams = new Map([...records].filter(([key]) => key.startsWith("in ")));
        for (const [key, stream] of this.#streams) this.#streams.set(key, { ...stream });
    }

    /** A new connection. */
    restart() {
        this.#acks.clear();
        this.#hasDrained = this.#hasReadAgain = this.#isPingBehindReads = false;
    }

    /** @param {any} message @returns {Action[]} */
    take(message) {
        const { n } = message;
        const key = keyOf(message);
        const inbound = this.#open(message);
        this.#acks.set(key, Math.max(this.#acks.get(key) ?? 0, n));
        if (n > inbound.watermark) {
            message.lostFrom &&= Math.max(message.lostFrom, inbound.watermark + 1);
            inbound.watermark = n;
            this.#changes.note(key, inbound);
            return [{ type: "show", message }];
        }
        if (n <= inbound.readUpTo) {
            // The cluster has lost the acknowledgement of this message, and perhaps its `read` too.
            inbound.readConfirmedUpTo = Math.min(inbound.readConfirmedUpTo, n - 1);
            this.#hasReadAgain = true;
        }
        return [];
    }

    /**
     * How far the person has read a stream, and the number of its next `ack`; 0 for none.
     *
     * @param {{ from: string, device: string, stream: string }} key
     */
    positionIn(key) {
        return { readUpTo: this.#streams.get(keyOf(key))?.readUpTo ?? 0, ackDue: this.#acks.get(keyOf(key)) ?? 0 };
    }

    /**
     * Whether a member has acknowledged messages that this device lacks. Its report may be among them.
     *
     * @param {{ group: string, delivered?: { upTo: number }[] }} counts
     */
    isBehind({ group, delivered = [] }) {
        const streams = [...this.#streams.values()].filter(({ from }) => from === group);
        const stored = Math.max(0, ...streams.map(({ watermark }) => watermark));
        return stored > 0 && delivered.some(({ upTo }) => upTo > stored);
    }

    /** @param {Set<string>} senders Neither `ack` nor `read` leaves for their streams, until the next call. */
    hold(senders) {
        if ([...this.#held].some((from) => !senders.has(from))) this.#hasReadAgain = true;
        this.#held = senders;
    }

    /**
     * Acknowledges what has arrived, once it is saved.
     *
     * @returns {Action[]}
     */
    acknowledge() {
        const acks = [...this.#acks].flatMap(([key, upTo]) => {
            const { from, device, stream } = /** @type {InboundStream} */ (this.#streams.get(key));
            if (this.#held.has(from)) return [];
            this.#acks.delete(key);
            return write({ ack: { device, stream, upTo: `${upTo}` } });
        });
        const frames = [...acks, ...(this.#hasReadAgain && this.#hasDrained ? this.#sayReads() : [])];
        return frames.length > 0 ? [this.#changes.save(), ...frames] : [];
    }

    /** @returns {Action[]} */
    drained() {
        this.#hasDrained = true;
        return this.#sayReads();
    }

    /**
     * The person has seen a stream up to a number.
     *
     * @param {{ from: string, device: string, stream: string }} key
     * @param {number} upTo
     * @param {boolean} isOnline
     * @returns {Action[]}
     */
    markRead(key, upTo, isOnline) {
        const inbound = this.#streams.get(keyOf(key));
        const seen = Math.min(upTo, inbound?.watermark ?? 0);
        if (!inbound || seen <= inbound.readUpTo) return [];
        inbound.readUpTo = seen;
        this.#changes.note(keyOf(key), inbound);
        // Until the backlog is complete, the node may not know what this device has stored.
        if (!isOnline || !this.#hasDrained || this.#held.has(key.from)) return [this.#changes.save()];
        this.#isPingBehindReads = false;
        return [this.#changes.save(), sayRead(inbound)];
    }

    /**
     * The person has read a stream on another device, perhaps before its messages came here.
     *
     * @param {any} read
     * @returns {Action[]}
     */
    readElsewhere(read) {
        const inbound = this.#open(read);
        if (read.upTo <= inbound.readUpTo) return [tell({ read })];
        inbound.readUpTo = inbound.readConfirmedUpTo = read.upTo;
        this.#changes.note(keyOf(read), inbound);
        return [this.#changes.save(), tell({ read })];
    }

    /** The nodes have lost what the person has read. A connection may ask them 512 questions at once. */
    repeatReads() {
        for (const inbound of [...this.#streams.values()].slice(-256)) inbound.readConfirmedUpTo = 0;
    }

    pinged() {
        this.#isPingBehindReads = true;
    }

    /** A `pong` confirms all reads that were sent before the `ping`. */
    ponged() {
        if (!this.#isPingBehindReads) return;
        for (const [key, inbound] of this.#streams) {
            if (inbound.readConfirmedUpTo === inbound.readUpTo || this.#held.has(inbound.from)) continue;
            inbound.readConfirmedUpTo = inbound.readUpTo;
            this.#changes.note(key, inbound);
        }
    }

    /** @param {{ from: string, device: string, stream: string }} named */
    #open({ from, device, stream }) {
        const key = keyOf({ from, device, stream });
        const known = this.#streams.get(key)
            ?? { from, device, stream, watermark: 0, readUpTo: 0, readConfirmedUpTo: 0 };
        this.#streams.set(key, known);
        return known;
    }

    /** Sends reads that were not sent yet, and repeats those that an earlier connection may have lost. */
    #sayReads() {
        this.#hasReadAgain = this.#isPingBehindReads = false;
        const unconfirmed = [...this.#streams.values()].filter((inbound) => {
            return inbound.readUpTo > inbound.readConfirmedUpTo && !this.#held.has(inbound.from);
        });
        return unconfirmed.map(sayRead);
    }
}

/** @param {{ from: string, device: string, stream: string }} stream */
const keyOf = ({ from, device, stream }) => `in ${from} ${device} ${stream}`;

/** @param {InboundStream} inbound */
const sayRead = ({ from, device, stream, readUpTo }) =>
    write({ read: { from, device, stream, upTo: `${readUpTo}` } });
