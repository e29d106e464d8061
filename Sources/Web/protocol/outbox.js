import { ticks } from "../history/ticks.js";
import { tell, write } from "./actions.js";
import { OutboundStream } from "./outbound-stream.js";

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

/** Numbers messages, and keeps them until they are `sent`. */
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
            // Release 0.2 kept sent messages too.
            stream.takeSent(record.sentUpTo);
            // Nobody knows whether these reached a node before the restart.
            stream.written = new Set(stream.messages.map(({ id }) => id));
        }
        this.#streams.sort((a, b) => a.record.made - b.record.made);
    }

    get unsentCount() {
        return this.#streams.reduce((count, stream) => count + stream.messages.length, 0);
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

    /** @param {string} to Its streams are dropped with their messages. */
    drop(to) {
        for (const stream of this.#streams.filter(({ record }) => record.to === to)) {
            stream.takeUnsent();
            this.#changes.note(`out ${to} ${stream.record.stream}`, null);
        }
        this.#streams = this.#streams.filter(({ record }) => record.to !== to);
    }

    /** A new connection: everything that is not `sent` goes again. */
    restart() {
        for (const stream of this.#streams) {
            stream.rewind();
            stream.retryAtMs = null;
            stream.doubt = { askAtMs: 0 };
        }
    }

    /**
     * Whether new messages must wait for the position of their stream. `SEQ_REUSED` would show a restored database too
     * late: the message has used an old key by then, and after a restart it is a retry, which the nodes take for the
     * delivered message of that number.
     *
     * @param {string} to
     */
    isPaused(to) {
        return !!this.#latest(to)?.doubt;
    }

    /** @param {string} to @param {number} nowMs @returns {Action[]} */
    askPosition(to, nowMs) {
        const found = this.#latest(to);
        if (!found?.doubt || !("askAtMs" in found.doubt) || nowMs < found.doubt.askAtMs) return [];
        found.doubt = { sentUpTo: found.record.sentUpTo };
        return [write({ query: { id: "1", to, stream: found.record.stream } })];
    }

    /** @param {any} state @returns {Action[]} */
    takePosition({ to, stream, heldUpTo = 0 }) {
        const found = this.#find(to, stream);
        if (!found?.doubt || !("sentUpTo" in found.doubt)) return [];
        // A mailbox forgets a stream behind many newer ones, and each start from one backup begins a new one.
        const fits = heldUpTo < found.record.next && heldUpTo >= found.doubt.sentUpTo;
        found.doubt = null;
        return fits ? [] : [{ type: "reused" }, ...this.#moveUnsent(found)];
    }

    /**
     * Writes what the limits allow: each stream from its lowest unsent number.
     *
     * @param {number} nowMs
     * @returns {Action[]}
     */
    pump(nowMs) {
        const flying = this.#streams.flatMap((stream) => stream.messages.filter(({ n }) => n < stream.cursor));
        let room = inFlightMax - flying.length;
        let bytes = inFlightBytesMax - flying.reduce((sum, { content }) => sum + content.body.length, 0);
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
                bytes -= content.body.length;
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
        if (!found) return [];
        found.failures = 0;
        const sent = found.takeSent(upTo);
        this.#note(found);
        this.#dropIfSpent(found);
        return sent.map(({ id }) => ({ type: "sent", id, sentAtMs }));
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
        const asked = n ? undefined : this.#find(to, stream);
        if (asked?.doubt && passing.includes(code)) {
            asked.doubt = { askAtMs: nowMs + Math.max(retryAfterMs, 1000) };
            return [tell({ error })];
        }
        // The message gets the same error.
        if (asked) asked.doubt = null;
        if (final.includes(code)) return n && !found ? [] : this.#refuseAll(error);
        if (!found) return passing.includes(code) ? [] : [tell({ error })];
        // The error may be about a message that has moved already.
        if (code.startsWith("SEQ_") && found.messages.length === 0) return [];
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
        const next = this.#begin(stream.record.to);
        // Readers may have these bodies, and drop them by their ids. They must not be encrypted again.
        for (const { id, content } of unsent) next.append(id, { ...content, seen: undefined });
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
        // An owner of the group may keep a refused message under its number.
        if (code === "NOT_A_MEMBER") this.drop(to);
        const refused = gone.map(({ id }) => /** @type {Action} */ ({ type: "refused", id, code, text }));
        return [this.#changes.save(), ...refused];
    }
}
