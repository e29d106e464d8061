import { ticks } from "../history/ticks.js";

// A stream from this device to one recipient: the messages that are not `sent` yet, by number.

/**
 * What to send, as in the protocol's `send`.
 *
 * @typedef {{ body: Uint8Array, kind?: string, lifetimeS?: number, seen?: { own: number, other: number } }} Content
 */

/**
 * @typedef {object} OutboundMessage
 * @property {number} id
 * @property {string} to
 * @property {string} stream
 * @property {number} n
 * @property {number} tick
 * @property {Content} content
 */

/**
 * @typedef {object} StreamRecord
 * @property {string} to
 * @property {string} stream
 * @property {number} made Numbers the streams of this device: new messages take the latest one.
 * @property {number} next The number of the next message.
 * @property {number} sentUpTo
 */

/** One stream. It reports each change to `changed`, so that the store can follow. */
export class OutboundStream {
    /** The lowest number that was not written on this connection. */
    cursor = 1;
    /**
     * No message is written before this time.
     *
     * @type {number | null}
     */
    retryAtMs = null;
    failures = 0;
    /**
     * Until this connection knows the nodes' position in the stream: when to ask, or what was `sent` when it asked.
     *
     * @type {{ askAtMs: number } | { sentUpTo: number } | null}
     */
    doubt = null;
    /**
     * Messages that may have reached a node: to send one again is a retry.
     *
     * @type {Set<number>}
     */
    written = new Set();
    /** Of these, the ones that were written more than once. */
    retried = /** @type {Set<number>} */ (new Set());

    /**
     * @param {StreamRecord} record
     * @param {OutboundMessage[]} messages By number.
     * @param {(message: OutboundMessage, isGone?: boolean) => void} changed
     */
    constructor(record, messages, changed) {
        this.record = record;
        this.messages = messages;
        this.changed = changed;
    }

    /**
     * Appends a new message, or one from another stream.
     *
     * @param {number} id
     * @param {Content} content
     */
    append(id, content) {
        const { to, stream } = this.record;
        const message = { id, to, stream, n: this.record.next++, tick: ticks.waiting, content };
        this.messages.push(message);
        this.changed(message);
    }

    /** Continues at the lowest unsent number. */
    rewind() {
        this.cursor = this.record.sentUpTo + 1;
    }

    /** The next message to write on this connection. */
    takeNext() {
        const from = Math.max(this.cursor, this.record.sentUpTo + 1);
        const message = this.messages.find(({ n }) => n >= from);
        if (!message) return undefined;
        this.cursor = message.n + 1;
        const isRetry = this.written.has(message.id);
        this.written.add(message.id);
        if (isRetry) this.retried.add(message.id);
        return { message, isRetry };
    }

    /**
     * Removes the messages up to a number, which the nodes have on disk, and returns them.
     *
     * @param {number} upTo
     */
    takeSent(upTo) {
        const sent = this.messages.filter(({ n }) => n <= upTo);
        this.messages = this.messages.slice(sent.length);
        this.record.sentUpTo = Math.max(this.record.sentUpTo, sent.at(-1)?.n ?? 0);
        for (const message of sent) {
            this.written.delete(message.id);
            this.retried.delete(message.id);
            this.changed(message, true);
        }
        return sent;
    }

    /** Removes all messages, and returns them. */
    takeUnsent() {
        const unsent = this.messages.splice(0);
        for (const message of unsent) this.changed(message, true);
        return unsent;
    }

    /**
     * Removes a message that was refused for good. Its number is free, so all later messages move down by one.
     *
     * @param {number} n
     */
    refuse(n) {
        const unsent = this.takeUnsent();
        this.record.next = this.record.sentUpTo + 1;
        for (const message of unsent) {
            // The node has given up the later ones, so they count as new.
            if (message.n >= n) this.written.delete(message.id);
            if (message.n !== n) this.append(message.id, message.content);
        }
        this.rewind();
        return unsent.find((message) => message.n === n);
    }

    /**
     * Removes the messages from a number on, which the node has not taken. Returns their ids. If a retry is on its way,
     * they stay: the node may take it, and then a new body would be the second one under the number.
     *
     * @param {number} n
     */
    takeBack(n) {
        const taken = this.messages.filter((message) => message.n >= n);
        if (taken[0]?.n !== n || this.retried.has(taken[0].id)) return [];
        this.messages.length -= taken.length;
        this.record.next = n;
        this.cursor = Math.min(this.cursor, n);
        for (const message of taken) {
            this.written.delete(message.id);
            this.changed(message, true);
        }
        return taken.map(({ id }) => id);
    }
}
