import { tell, write } from "./actions.js";
import { OutboundStream, ticks } from "./outbound-stream.js";

/** @typedef {import("./actions.js").Action} Action */
/** @typedef {import("./outbound-stream.js").Content} Content */

/** Less than the node's limits. */
const inFlightMax = 128;
const inFlightBytesMax = 512 * 1024;

/** Errors after which the same message may succeed later. */
const passing = ["UNAVAILABLE", "DISK_FULL", "MAILBOX_FULL", "TOO_MANY_UNSENT", "OVERLOADED", "RATE_LIMITED"];
/** Errors after which this message can never succeed, but the next one can. */
const single = ["BODY_TOO_LARGE"];
/** Errors after which no message to this recipient can succeed. */
const final = ["UNKNOWN_USER", "BAD_USER_NAME", "NOT_A_MEMBER"];

/** Numbers messages, keeps them until they are `sent`, and follows their progress. */
export class Outbox {
    /** @type {OutboundStream[]} By age: new messages take the latest one of their recipient. */
    #streams = [];
    #counters = { stream: 1 };
    #changes;
    #random;

    /**
     * @param {ReadonlyMap<string, any>} records Everything that was saved.
     * @param {import("./actions.js").Changes} changes
     * @param {() => number} random
     */
    constructor(records, changes, random) {
        this.#changes = changes;
        this.#random = random;
        this.#counters = { ...this.#counters, ...records.get("counters") };
        const messages = [...records].filter(([key]) => key.startsWith("message ")).map(([, message]) => message);
        for (const [key, record] of records) {
            if (!key.startsWith("out ")) continue;
            const own = messages.filter(({ to, stream }) => to === record.to && stream === record.stream);
            const stream = this.#open({ ...record }, own.map((message) => ({ ...message })).sort((a, b) => a.n - b.n));
            // Nobody knows whether these reached a node before the restart.
            stream.written = new Set(own.map(({ id }) => id));
        }
        this.#streams.sort((a, b) => a.record.made - b.record.made);
    }

    get unsentCount() {
        return this.#streams.reduce((count, stream) => count + stream.unsent.length, 0);
    }

    /** When a delayed stream may continue. */
    get nextRetryMs() {
        return Math.min(...this.#streams.map(({ retryAtMs }) => retryAtMs ?? Infinity));
    }

    /**
     * Queues a message.
     *
     * @param {number} id
     * @param {string} to
     * @param {Content} content
     */
    append(id, to, content) {
        const stream = this.#latest(to) ?? this.#begin(to);
        stream.append(id, content);
        this.#note(stream);
    }

    /**
     * A new connection: everything that is not `sent` goes again.
     *
     * @returns {Action[]}
     */
    restart() {
        for (const stream of this.#streams) {
            stream.rewind();
            stream.retryAtMs = null;
        }
        // Asks for receipts that were missed while offline, but only where a tick can still rise.
        return this.#streams
            .filter(({ record, messages }) => record.sentUpTo > 0 && messages.length > 0)
            .map(({ record: { to, stream } }, i) => write({ query: { id: `${i + 1}`, to, stream } }));
    }

    /**
     * Writes what the limits allow: each stream from its lowest unsent number.
     *
     * @param {number} nowMs
     * @returns {Action[]}
     */
    pump(nowMs) {
        const flying = this.#streams.flatMap((stream) => stream.unsent.filter(({ n }) => n < stream.cursor));
        let room = inFlightMax - flying.length;
        let bytes = inFlightBytesMax - flying.reduce((sum, { content }) => sum + (content?.body.length ?? 0), 0);
        /** @type {Action[]} */
        const actions = [];
        for (const stream of this.#streams) {
            if (stream.retryAtMs !== null && nowMs < stream.retryAtMs) continue;
            stream.retryAtMs = null;
            while (room > 0 && bytes > 0) {
                const next = stream.takeNext();
                if (!next) break;
                const { id, to, n, content } = next.message;
                const send = { id: `${id}`, to, stream: stream.record.stream, n: `${n}`, ...content };
                actions.push(write({ send: next.isRetry ? { ...send, retry: true } : send }));
                room--;
                bytes -= content?.body.length ?? 0;
            }
        }
        return actions;
    }

    /** @param {any} accepted @returns {Action[]} */
    accepted({ to, stream, n }) {
        const message = this.#find(to, stream)?.messages.find((candidate) => candidate.n === n);
        if (!message || message.tick >= ticks.accepted) return [];
        message.tick = ticks.accepted;
        return [{ type: "tick", id: message.id, tick: ticks.accepted }];
    }

    /** @param {any} sent @returns {Action[]} */
    sent({ to, stream, upTo = 0, sentAtMs }) {
        const found = this.#find(to, stream);
        if (found) found.failures = 0;
        /** @type {Action[]} */
        const covered = (found?.unsent ?? []).filter(({ n }) => n <= upTo)
            .map(({ id }) => ({ type: "sent", id, sentAtMs }));
        return [...covered, ...this.#raise(found, ticks.sent, upTo)];
    }

    /**
     * The progress of the readers, from a `receipt` or a `state`.
     *
     * @param {any} progress
     * @returns {Action[]}
     */
    progressed({ to, stream, deliveredUpTo = 0, readUpTo = 0, expired = [] }) {
        const found = this.#find(to, stream);
        const ended = found?.expire(expired) ?? [];
        return [
            ...ended.map(({ id }) => /** @type {Action} */ ({ type: "tick", id, tick: ticks.expired })),
            ...this.#raise(found, ticks.delivered, deliveredUpTo),
            ...this.#raise(found, ticks.read, readUpTo),
        ];
    }

    /**
     * A message was refused, or a `query` failed.
     *
     * @param {any} error
     * @param {number} nowMs
     * @returns {Action[]}
     */
    failed(error, nowMs) {
        const { code, to, stream, n, expected = 0, retryAfterMs = 0 } = error;
        // An error without a number answers a query and is not about a message.
        const found = n ? this.#find(to, stream) : undefined;
        if (final.includes(code)) return this.#refuseAll(error);
        if (!found) return passing.includes(code) ? [] : [tell({ error })];
        if (code === "SEQ_REUSED" || (code === "SEQ_GAP" && expected <= found.record.sentUpTo)) {
            return code === "SEQ_GAP" ? this.#moveUnsent(found) : [{ type: "reused" }, ...this.#moveUnsent(found)];
        }
        // The error of an earlier message has given the reason.
        if (code === "GIVEN_UP") return [];
        const ids = code === "STALE_KEYS" ? found.takeBack(n) : [];
        if (ids.length > 0) {
            this.#note(found);
            return [{ type: "stale", to, ids, other: error.seen?.other ?? 0 }];
        }
        if (code === "SEQ_GAP" || code === "STALE_KEYS") {
            this.#delay(found, nowMs, 0);
            return [];
        }
        if (single.includes(code)) return this.#refuse(found, error);
        return this.#delay(found, nowMs, retryAfterMs) ? [tell({ error })] : [];
    }

    /** @param {string} to */
    #latest(to) {
        return this.#streams.filter(({ record }) => record.to === to).at(-1);
    }

    /** @param {string} to @param {string} stream */
    #find(to, stream) {
        return this.#streams.find(({ record }) => record.stream === stream && record.to === to);
    }

    /**
     * @param {import("./outbound-stream.js").StreamRecord} record
     * @param {import("./outbound-stream.js").OutboundMessage[]} messages
     */
    #open(record, messages) {
        const stream = new OutboundStream(record, messages, (message, isGone) => {
            this.#changes.note(`message ${message.id}`, isGone ? null : message);
        });
        stream.rewind();
        this.#streams.push(stream);
        return stream;
    }

    /**
     * Begins a stream. Its number is random, so that a device that lost its state never continues a stream that it does
     * not know.
     *
     * @param {string} to
     */
    #begin(to) {
        const stream = `${1 + Math.floor(this.#random() * (Number.MAX_SAFE_INTEGER - 1))}`;
        return this.#open({ to, stream, made: this.#counters.stream++, next: 1, sentUpTo: 0 }, []);
    }

    /** @param {OutboundStream} stream */
    #note({ record }) {
        this.#changes.note(`out ${record.to} ${record.stream}`, record);
        this.#changes.note("counters", this.#counters);
    }

    /**
     * @param {OutboundStream | undefined} stream
     * @param {number} tick
     * @param {number} upTo
     * @returns {Action[]}
     */
    #raise(stream, tick, upTo) {
        if (!stream || upTo === 0) return [];
        const raised = stream.raise(tick, upTo);
        this.#note(stream);
        this.#dropIfSpent(stream);
        return raised.map(({ id }) => ({ type: "tick", id, tick }));
    }

    /**
     * Forgets an old stream without messages. The latest one is kept for its numbers.
     *
     * @param {OutboundStream} stream
     */
    #dropIfSpent(stream) {
        const { to, stream: name } = stream.record;
        if (stream.messages.length > 0 || this.#latest(to) === stream) return;
        this.#streams = this.#streams.filter((other) => other !== stream);
        this.#changes.note(`out ${to} ${name}`, null);
    }

    /**
     * Gives up a stream whose numbers are in doubt, and moves its unsent messages to a new one.
     *
     * @param {OutboundStream} stream
     * @returns {Action[]}
     */
    #moveUnsent(stream) {
        const unsent = stream.takeUnsent();
        if (unsent.length === 0) return [];
        const next = this.#begin(stream.record.to);
        // Readers may have these bodies, and drop them by their ids. They must not be encrypted again.
        for (const { id, content } of unsent) next.append(id, /** @type {Content} */ ({ ...content, seen: undefined }));
        this.#note(next);
        this.#dropIfSpent(stream);
        return [this.#changes.save()];
    }

    /**
     * Begins again at the lowest unsent number, later each time. False if that was planned already.
     *
     * @param {OutboundStream} stream
     * @param {number} nowMs
     * @param {number} leastMs
     */
    #delay(stream, nowMs, leastMs) {
        if (stream.retryAtMs !== null) return false;
        const longest = 250 * 2 ** Math.min(stream.failures++, 5);
        stream.retryAtMs = nowMs + Math.max(leastMs, longest / 2 + (this.#random() * longest) / 2);
        stream.rewind();
        return true;
    }

    /**
     * @param {OutboundStream} stream
     * @param {any} error
     * @returns {Action[]}
     */
    #refuse(stream, { n, code, text }) {
        const gone = stream.refuse(n);
        this.#note(stream);
        return gone ? [this.#changes.save(), { type: "refused", id: gone.id, code, text }] : [];
    }

    /**
     * The recipient does not exist. No message was accepted, so the numbers are free again.
     *
     * @param {any} error
     * @returns {Action[]}
     */
    #refuseAll({ to, code, text }) {
        const gone = this.#streams.filter(({ record }) => record.to === to).flatMap((stream) => {
            const unsent = stream.takeUnsent();
            stream.record.next = stream.record.sentUpTo + 1;
            stream.rewind();
            this.#note(stream);
            return unsent;
        });
        if (gone.length === 0) return [];
        const refused = gone.map(({ id }) => /** @type {Action} */ ({ type: "refused", id, code, text }));
        return [this.#changes.save(), ...refused];
    }
}
