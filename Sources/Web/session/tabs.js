import { Refusal } from "../api/api.js";
import { t } from "../languages/text.js";

/**
 * The tab that leads the others.
 *
 * @typedef {object} Leader
 * @property {(command: any) => void} take
 * @property {(name: string, values: any[]) => Promise<unknown>} call
 * @property {() => boolean} isSending
 * @property {() => Promise<void>} close
 */

/**
 * One time in which a tab leads. After `end` the tab waits for its next turn.
 *
 * @typedef {{ id: string, end: () => void }} Term
 */

/**
 * Makes the tabs of an account work as one. One of them leads and has the connection; when it closes or rests, another
 * one takes over. Commands reach the leader, and its events reach all tabs. A command can be lost while no tab leads; a
 * call waits for a leader.
 *
 * @param {object} options
 * @param {string} options.name
 * @param {(share: (event: any) => void, term: Term) => Promise<Leader>} options.lead Called when this tab begins to
 *     lead.
 * @param {(event: any) => void} options.tell
 * @param {boolean} [options.takesOver] Does not wait for the leader, which may be frozen.
 * @param {LockManager} [options.locks]
 */
export function joinTabs({ name, lead, tell, takesOver = false, locks = navigator.locks }) {
    const channel = new BroadcastChannel(name);
    /** @type {Leader | null} */
    let leader = null;
    let term = "";
    /** Ends the wait for the lock, or the term. */
    let turn = new AbortController();
    /** The last step of an ended term. A frozen tab cannot finish it, so the lock does not wait for it. */
    let closing = Promise.resolve();
    let isResting = false;
    let isClosed = false;
    /** The calls of this tab without an answer, and the term that each has gone to. */
    const calls = /** @type {Map<string, { call: object, to?: string, end: (answer: any) => void }>} */ (new Map());

    /** @param {any} message To all tabs, this one included. */
    const post = (message) => {
        if (isClosed) return;
        channel.postMessage(message);
        take(message);
    };
    /** @param {any} message */
    const take = ({ event, command, whoLeads, leads, call, answer }) => {
        if (event) tell(event);
        if (command) leader?.take(command);
        if (whoLeads && leader) post({ leads: term });
        if (answer) calls.get(answer.id)?.end(answer);
        if (call?.to === term) {
            leader?.call(call.name, call.values)
                .then((value) => ({ value }), ({ code = "INTERNAL_ERROR", message }) => ({ code, message }))
                .then((outcome) => post({ answer: { id: call.id, ...outcome } }));
        }
        // The leader that is being replaced would answer from what it knew before.
        if (!leads || (takesOver && leads !== term)) return;
        for (const open of calls.values()) {
            // A call is never repeated: it may have had its effect.
            if (!open.to) post({ call: { ...open.call, to: (open.to = leads) } });
            else if (open.to !== leads) open.end({ code: "UNAVAILABLE", message: "another tab was closed: try again" });
        }
    };
    channel.onmessage = ({ data }) => take(data);
    const share = (/** @type {any} */ event) => post({ event });

    /** @param {AbortController} own */
    async function serve(own) {
        if (own.signal.aborted) return;
        const ended = new Promise((resolve) => own.signal.addEventListener("abort", resolve));
        const id = crypto.randomUUID();
        const serving = await lead(share, { id, end: () => own.abort() });
        if (!own.signal.aborted) {
            [leader, term] = [serving, id];
            post({ leads: term });
            await ended;
            leader = null;
        }
        closing = serving.close();
    }

    async function takeTurns() {
        for (let steal = takesOver; !isClosed && !isResting; steal = false) {
            const own = new AbortController();
            turn = own;
            let served = Promise.resolve();
            const begin = () => {
                served = serve(own);
                return served;
            };
            // The request fails when its wait is ended, and when the lock is stolen.
            await locks.request(name, steal ? { steal } : { signal: own.signal }, begin).catch((error) => {
                if (!own.signal.aborted && error?.name !== "AbortError") throw error;
            });
            own.abort();
            await served;
            await closing;
        }
    }

    let turns = Promise.resolve();
    const enqueue = () => {
        turns = turns.then(takeTurns).catch((error) => {
            const text = t("This tab could not take over: {error}", { error: `${error}` });
            if (!isClosed) tell({ type: "stop", code: 0, text });
        });
    };
    enqueue();

    return {
        /**
         * Tells an event to all tabs, this one included.
         */
        share,
        /** @param {any} command */
        send: (command) => (leader ? leader.take(command) : post({ command })),
        /** @param {string} name @param {any[]} values @returns {Promise<any>} */
        call: (name, values) => new Promise((resolve, reject) => {
            const id = crypto.randomUUID();
            const end = (/** @type {any} */ { value, code, message }) => {
                calls.delete(id);
                if (code) reject(new Refusal(code, message));
                else resolve(value);
            };
            calls.set(id, { call: { id, name, values }, end });
            post({ whoLeads: true });
        }),
        /** Whether this tab leads, and has messages on their way to a node. */
        isSending: () => leader?.isSending() ?? false,
        /** Ends the connection, and leaves the lead to others until `wake`. */
        rest() {
            isResting = true;
            turn.abort();
        },
        wake() {
            if (!isResting) return;
            isResting = false;
            enqueue();
        },
        close() {
            isClosed = true;
            turn.abort();
            channel.close();
        },
    };
}
