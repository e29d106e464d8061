import { Refusal } from "../account/api.js";

/**
 * The tab that leads the others.
 *
 * @typedef {object} Leader
 * @property {(command: any) => void} take
 * @property {(name: string, values: any[]) => Promise<unknown>} call
 * @property {() => Promise<void>} close
 */

/**
 * Makes the tabs of an account work as one. One of them leads and has the connection; when it closes, another one takes
 * over. Commands reach the leader, and its events reach all tabs. A command can be lost while no tab leads; a call
 * waits for a leader.
 *
 * @param {object} options
 * @param {string} options.name
 * @param {(share: (event: any) => void) => Promise<Leader>} options.lead Called when this tab begins to lead.
 * @param {(event: any) => void} options.tell
 */
export function joinTabs({ name, lead, tell }) {
    const channel = new BroadcastChannel(name);
    const waiting = new AbortController();
    /** @type {Leader | null} */
    let leader = null;
    let release = () => {};
    let isClosed = false;
    const tab = crypto.randomUUID();
    /** The calls of this tab without an answer, and the leader that each has gone to. */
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
        if (whoLeads && leader) post({ leads: tab });
        if (answer) calls.get(answer.id)?.end(answer);
        if (call?.to === tab) {
            leader?.call(call.name, call.values)
                .then((value) => ({ value }), ({ code = "INTERNAL_ERROR", message }) => ({ code, message }))
                .then((outcome) => post({ answer: { id: call.id, ...outcome } }));
        }
        for (const open of leads ? calls.values() : []) {
            // A call is never repeated: it may have had its effect.
            if (!open.to) post({ call: { ...open.call, to: (open.to = leads) } });
            else if (open.to !== leads) open.end({ code: "UNAVAILABLE", message: "another tab was closed: try again" });
        }
    };
    channel.onmessage = ({ data }) => take(data);
    const share = (/** @type {any} */ event) => post({ event });
    const done = navigator.locks.request(name, { signal: waiting.signal }, async () => {
        leader = await lead(share);
        post({ leads: tab });
        if (!isClosed) await new Promise((resolve) => (release = () => resolve(undefined)));
        await leader.close();
    });
    // Closing a tab that never led ends its wait for the lock.
    done.catch((error) => {
        if (!isClosed) tell({ type: "stop", code: 0, text: `This tab could not take over: ${error}` });
    });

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
        close() {
            isClosed = true;
            release();
            waiting.abort();
            channel.close();
        },
    };
}
