// People for tests who need no browser.

import { Api } from "../../Sources/Web/api/api.js";
import { Device } from "../../Sources/Web/device/device.js";
import { compose } from "../../Sources/Web/device/sending.js";
import { noTrust } from "../../Sources/Web/device/trust.js";
import { systemRandomness } from "../../Sources/Web/encryption/randomness.js";
import { Commands } from "../../Sources/Web/session/commands.js";
import { Connection } from "../../Sources/Web/session/connection.js";
import { NodeSocket } from "./session/node-socket.js";

export const password = "correct horse";

/** A device whose store is in memory. Its fields let a test play a crash or a dishonest server. */
export class Person {
    records = /** @type {Map<string, any>} */ (new Map());
    /** All that was saved for the history. */
    updates = /** @type {any[]} */ ([]);
    errors = /** @type {any[]} */ ([]);
    /** The `send` frames. */
    sends = /** @type {any[]} */ ([]);
    /** How many `receiptsKnown` frames it has written. */
    confirmations = 0;
    /** How often it has asked for a new search for orphans. */
    doubtedCount = 0;
    /** Of all runs. */
    failures = /** @type {Record<string, number>} */ ({});
    trust = noTrust();
    clockMs = 0;
    kills = 0;
    /** Asked before and after each transaction. */
    isKilled = () => false;
    /** @type {(frame: any) => void} Changes a frame from the node in place. */
    forgeFrame = () => {};
    /** @type {(path: string, answer: any) => void} */
    forgeAnswer = () => {};
    /** @type {() => unknown} Runs before each `welcome`. */
    prepare = () => true;
    device = /** @type {Device} */ (/** @type {unknown} */ (null));
    connection = /** @type {Connection} */ (/** @type {unknown} */ (null));
    commands = /** @type {Commands} */ (/** @type {unknown} */ (null));
    /** What was written, until a transaction has taken it. */
    #tasks = /** @type {Map<number, { to: string, content: any }>} */ (new Map());
    #taskCount = 0;
    /** During a step, an answer counts as taken before its effects are made and saved. */
    #isInStep = false;

    /** @param {string} url @param {import("../../Sources/Web/account/account.js").Account} account */
    constructor(url, account) {
        this.url = url;
        this.account = account;
        this.name = account.user;
        this.api = apiOf(url, account.token);
        const request = this.api.request.bind(this.api);
        this.api.request = async (method, path, body) => {
            const answer = await request(method, path, body);
            this.forgeAnswer(path, answer);
            return answer;
        };
    }

    /** @param {string} url @param {"users" | "sessions"} resource @param {string} name */
    static async enter(url, resource, name) {
        return new Person(url, await apiOf(url).post(resource, { name, password, session: true }));
    }

    /** Runs from what is saved. */
    async start() {
        const person = this;
        class Socket extends NodeSocket {
            /** @param {string} text */
            send(text) {
                if (text.startsWith('{"send"')) person.sends.push(JSON.parse(text).send);
                if (text.startsWith('{"receiptsKnown"')) person.confirmations++;
                super.send(text);
            }

            /** @param {string} text */
            deliver(text) {
                const frame = JSON.parse(text);
                if (frame.error) person.errors.push(frame.error);
                person.forgeFrame(frame);
                super.deliver(JSON.stringify(frame));
            }
        }
        this.device = await Device.open(this.account, structuredClone(this.records), systemRandomness);
        this.device.state.failures = this.failures;
        this.#watchSteps();
        this.connection = new Connection({
            device: this.device, api: this.api, node: this.url.replace(/^http/, "ws"),
            socket: /** @type {any} */ (Socket), now: () => Date.now() + this.clockMs,
            save: (records, updates) => this.#save(records, updates), prepare: this.prepare,
            tell: (action) => {
                if (action.type === "doubted") this.doubtedCount++;
                if (action.type === "stop") this.errors.push({ code: `STOPPED ${action.code}`, text: action.text });
                if (action.type === "reconnect") setTimeout(() => this.connection.hurry(), 200);
            },
        });
        this.commands = new Commands(this.connection, this.api);
        for (const [key, task] of this.#tasks) this.#take(key, task);
        this.connection.open();
        return this;
    }

    #watchSteps() {
        const { device } = this;
        const begin = device.begin.bind(device);
        const end = device.end.bind(device);
        device.begin = (nowMs) => {
            this.#isInStep = true;
            begin(nowMs);
        };
        device.end = async () => {
            const step = await end();
            // A step with changes ends in `#save`.
            this.#isInStep = step.records.size + step.updates.length > 0;
            return step;
        };
    }

    /** @param {Map<string, any>} records @param {any[]} updates */
    async #save(records, updates) {
        // A disk takes time as well.
        await new Promise((resolve) => setTimeout(resolve, 1));
        if (this.isKilled()) return this.#kill();
        for (const [key, record] of structuredClone(records)) {
            if (record) this.records.set(key, record);
            else this.records.delete(key);
        }
        this.trust = this.records.get("trust");
        this.updates.push(...updates);
        for (const { key } of updates) this.#tasks.delete(key);
        this.#isInStep = false;
        return this.isKilled() ? this.#kill() : undefined;
    }

    #kill() {
        this.kills++;
        void this.close().then(() => this.start());
    }

    /** Others can write to this device. */
    get isReady() {
        return !!this.records.get("self")?.prekeys[0]?.uploadedAtMs;
    }

    /** Nothing waits to be sent, asked or saved. */
    get isIdle() {
        if (this.#isInStep) return false;
        const { drafts, held, link } = this.device.state;
        return !!link.drainedAtMs && this.#tasks.size + drafts.size + held.size + link.fetching.size === 0;
    }

    /** @param {string} type @returns {any[]} What has arrived with this type of content. */
    got(type) {
        return this.updates.flatMap(({ message }) => (message?.content.type === type && !message.id ? message : []));
    }

    get texts() {
        return this.got("text").map(({ content }) => content.text);
    }

    get events() {
        return this.got("event").map(({ content }) => content.event.event);
    }

    /** The id of the message that the person has written last. */
    get lastMessage() {
        const { id } = this.updates.filter(({ message }) => message?.id).at(-1).message;
        return this.updates.filter((update) => update.id === id && update.fields?.message).at(-1).fields.message;
    }

    /** @param {string} to @param {string | object} content */
    say(to, content) {
        const task = { to, content: typeof content === "string" ? { type: "text", text: content } : content };
        this.#tasks.set(++this.#taskCount, task);
        this.#take(this.#taskCount, task);
    }

    /** @param {number} key @param {{ to: string, content: any }} task */
    #take(key, { to, content }) {
        this.connection.do(({ state }) => {
            compose(state, to, content);
            state.updates.push({ type: "done", key });
        });
    }

    /** @param {number} ms Lets this time pass at once. */
    skip(ms) {
        this.clockMs += ms;
        this.connection.tell((session, nowMs) => session.received({ pong: {} }, nowMs));
        return this.connection.ask((device) => device.wake());
    }

    async close() {
        await this.connection?.close();
    }
}

/** @param {string} url @param {string} [token] */
function apiOf(url, token) {
    const api = new Api(token, url);
    const send = api.send.bind(api);
    // The node closes idle connections, and Node's `fetch` does not repeat a request.
    api.send = (method, path, options) =>
        send(method, path, { ...options, headers: { ...options?.headers, Connection: "close" } });
    return api;
}
