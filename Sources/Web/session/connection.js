import { Refusal } from "../api/api.js";
import { t } from "../languages/text.js";
import { readFrame, writeFrame } from "../protocol/frames.js";

/** @typedef {import("../protocol/actions.js").Action} Action */
/** @typedef {import("../device/device.js").Device} Device */
/** @typedef {import("../device/state.js").State} State */

/** How long a person waits for the nodes. */
const waitMaxMs = 20_000;

/** The shell around a device: socket, requests, timer and store. */
export class Connection {
    /** @type {((device: Device) => unknown)[]} */
    #events = [];
    /** Called after each step. */
    #watchers = /** @type {Set<() => void>} */ (new Set());
    /** @type {Promise<void> | undefined} */
    #running;
    #isClosed = false;
    /** @type {WebSocket | null} */
    #socket = null;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    #alarm;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    #retry;
    #options;
    /** @type {WebSocket | null} Its frames are left out. */
    #refused = null;

    /**
     * @param {object} options
     * @param {Device} options.device
     * @param {(records: Map<string, object | null>, updates: State["updates"]) => Promise<void>} options.save Writes
     *     everything in one transaction, and resolves when it is on disk.
     * @param {import("../api/api.js").Api} options.api
     * @param {string} options.node Such as `wss://chat.example.org`.
     * @param {(action: Action) => void} options.tell Gets every action that concerns the person.
     * @param {(welcome: any) => unknown} [options.prepare] Runs in the step of a `welcome`, before the device gets it.
     *     If it returns `false`, the device gets nothing, and connects again.
     * @param {() => unknown} [options.begin] Runs first in each step, when the store has all that the device knows.
     * @param {typeof WebSocket} [options.socket]
     * @param {() => number} [options.now]
     */
    constructor({ device, save, api, node, tell, prepare, begin, socket = WebSocket, now = Date.now }) {
        this.#options = { device, save, api, node, tell, prepare, begin, socket, now };
    }

    /** Connects, and again whenever the connection is lost. */
    open() {
        this.#retry = undefined;
        const socket = new this.#options.socket(`${this.#options.node}/v1/connect`, "roost.v1.json");
        this.#socket = socket;
        // A replaced socket may still report events.
        const isCurrent = () => this.#socket === socket;
        socket.onopen = () => isCurrent() && this.tell((session, nowMs) => session.connected(nowMs));
        socket.onmessage = ({ data }) => isCurrent() && this.#receive(data);
        socket.onclose = ({ code, reason }) => {
            if (!isCurrent()) return;
            this.#socket = null;
            this.tell((session, nowMs) => session.disconnected(code, reason, nowMs));
        };
    }

    /** Whether it waits for the next attempt. */
    get isOffline() {
        return this.#retry !== undefined;
    }

    /** Connects now if it waits for the next attempt. */
    hurry() {
        if (this.#retry === undefined) return;
        clearTimeout(this.#retry);
        this.open();
    }

    /** Ends the connection for good. Resolves when nothing more is written to the store. */
    async close() {
        this.#isClosed = true;
        clearTimeout(this.#alarm);
        clearTimeout(this.#retry);
        this.#retry = undefined;
        const socket = this.#socket;
        this.#socket = null;
        socket?.close(1000);
        await this.#running;
    }

    /**
     * Gives the device an event in its next step.
     *
     * @param {(device: Device) => unknown} event
     */
    do(event) {
        if (this.#isClosed) return;
        this.#events.push(event);
        this.#running ??= Promise.resolve().then(() => this.#run());
    }

    /** @param {Parameters<Device["tell"]>[0]} event An event of the session. */
    tell(event) {
        this.do((device) => device.tell(event));
    }

    /**
     * Resolves with the result of an event when its step is saved.
     *
     * @template T
     * @param {(device: Device) => T | Promise<T>} event
     * @returns {Promise<T>}
     */
    async ask(event) {
        /** @type {[T] | undefined} */
        let result;
        this.do(async (device) => (result = [await event(device)]));
        return (await this.until(() => result))[0];
    }

    /**
     * Waits for a step after which there is a value.
     *
     * @template T
     * @param {(state: State) => T | undefined} find
     * @returns {Promise<T>}
     */
    until(find) {
        return new Promise((resolve, reject) => {
            const timer = setTimeout(() => {
                this.#watchers.delete(watcher);
                reject(new Refusal("OFFLINE", "the server cannot be reached"));
            }, waitMaxMs);
            const watcher = () => {
                const found = find(this.#options.device.state);
                if (!found) return;
                clearTimeout(timer);
                this.#watchers.delete(watcher);
                resolve(found);
            };
            this.#watchers.add(watcher);
            this.do(() => {});
        });
    }

    /** @param {string} data */
    #receive(data) {
        /** @type {import("../protocol/frames.js").Frame} */
        let frame;
        try {
            frame = readFrame(data);
        } catch (error) {
            // The node is newer or broken. Nothing can be concluded from this frame, so it is left out.
            console.warn("A frame from the node is not readable.", error);
            return;
        }
        const socket = this.#socket;
        if (frame.welcome) {
            this.do(async () => {
                if (await this.#options.prepare?.(frame.welcome) === false) this.#refused = socket;
            });
        }
        this.tell((session, nowMs) =>
            (this.#refused === socket ? [{ type: "abort" }] : session.received(frame, nowMs)));
    }

    async #run() {
        const { device, save, tell, begin, now } = this.#options;
        try {
            // The events that arrive during a step share the next transaction.
            while (this.#events.length > 0) {
                device.begin(now());
                await begin?.();
                for (const event of this.#events.splice(0)) await event(device);
                const { records, updates, actions } = await device.end();
                if (!this.#isClosed && records.size + updates.length > 0) await save(records, updates);
                if (this.#isClosed) return;
                for (const action of actions) this.#carryOut(action);
                for (const watcher of this.#watchers) watcher();
            }
            clearTimeout(this.#alarm);
            const waitMs = device.nextDeadlineMs - now();
            if (waitMs === Infinity || this.#isClosed) return;
            this.#alarm = setTimeout(() => this.do(() => device.wake()), Math.max(0, waitMs));
        } catch (error) {
            // The memory is now ahead of the store. To go on could use a key twice, or acknowledge a lost message.
            const text = t("The messages could not be saved: {error}", { error: `${error}` });
            if (!this.#isClosed) tell({ type: "stop", code: 0, text });
            void this.close();
        } finally {
            this.#running = undefined;
        }
    }

    /** @param {State["actions"][0]} action */
    #carryOut(action) {
        const socket = this.#socket;
        switch (action.type) {
            // A frame cannot reach a later connection: that is opened only after `reconnect`.
            case "write": return socket?.readyState === 1 && socket.send(writeFrame(action.frame));
            case "request":
                return this.#options.api.request(action.method, action.path, action.body)
                    .then((answer) => ({ answer }), (error) => ({ code: error.code ?? "OFFLINE" }))
                    .then((outcome) => this.do(() => action.take(outcome)));
            case "abort":
                // A dead connection may take minutes to close.
                this.#socket = null;
                socket?.close();
                return socket && this.tell((session) => session.disconnected(1006, "the node was silent"));
            case "reconnect":
                this.#retry = setTimeout(() => this.open(), action.afterMs);
                break;
            case "stop": void this.close();
        }
        return this.#options.tell(action);
    }
}
