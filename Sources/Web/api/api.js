// The HTTP resources of the node that serves this page.

/** Messages wait for some answers, so a dead connection must not hold them up for minutes. */
const answerWithinMs = 30_000;

/** The node has refused a request, or did not answer. */
export class Refusal extends Error {
    /**
     * @param {string} code As in the protocol, or `OFFLINE`.
     * @param {string} text
     * @param {any} [answer]
     */
    constructor(code, text, answer) {
        super(text);
        this.code = code;
        this.answer = answer;
    }
}

/**
 * Logs a failure of work that is repeated later. An ended login is no news: the client's state tells of it.
 *
 * @param {string} text
 * @param {any} error
 */
export function logFailure(text, error) {
    if (!["UNAUTHENTICATED", "LOGGED_OUT"].includes(error?.code)) console.warn(text, error);
}

/** These change nothing that a person must look at after a restore. */
const routine = /^(keys|media|calls|me\/(prekey|backup))|\/(push|preview)$/;

export class Api {
    /** @type {(method: string, path: string) => void} A request has changed the account, its devices or its groups. */
    onChange = () => {};
    #token;
    #origin;

    /** @param {string} [token] @param {string} [origin] Of the node, where there is no page. */
    constructor(token, origin = "") {
        this.#token = token;
        this.#origin = origin;
    }

    /**
     * @param {string} method
     * @param {string} path Below `/v1/`.
     * @param {object} [body]
     * @returns {Promise<any>}
     */
    async request(method, path, body) {
        const signal = /** @type {any} */ (AbortSignal).timeout(answerWithinMs);
        const response = await this.send(method, path, { body: body && JSON.stringify(body), signal });
        // A proxy in between may answer with something else.
        const answer = response.status === 204 ? {} : await response.json().catch(() => ({}));
        if (response.ok && method !== "GET" && !routine.test(path)) this.onChange(method, path);
        // No tab warns of a password that this browser has set.
        const mark = !this.#origin && response.headers.get("Roost-Password-Mark");
        if (mark) localStorage.setItem("roost password", JSON.stringify({ mark, atMs: Date.now() }));
        if (response.ok) return answer;
        const { code = "UNAVAILABLE", text = "the server has not answered" } = answer.error ?? {};
        throw new Refusal(code, text, answer);
    }

    /**
     * A request whose answer is not JSON.
     *
     * @param {string} method
     * @param {string} path
     * @param {{ body?: BodyInit, headers?: Record<string, string>, signal?: AbortSignal }} [options]
     */
    async send(method, path, options = {}) {
        const { body, headers, signal } = options;
        /** @type {Record<string, string>} */
        const authorization = this.#token ? { Authorization: `Bearer ${this.#token}` } : {};
        try {
            return await fetch(`${this.#origin}/v1/${path}`, {
                method, body, signal, headers: { ...authorization, ...headers }, cache: "no-store",
            });
        } catch (error) {
            if (signal?.aborted && signal.reason?.name !== "TimeoutError") throw error;
            throw new Refusal("OFFLINE", "the server cannot be reached");
        }
    }

    /** @param {string} path */
    get = (path) => this.request("GET", path);
    /** @param {string} path @param {object} [body] */
    post = (path, body) => this.request("POST", path, body);
    /** @param {string} path @param {object} [body] */
    put = (path, body) => this.request("PUT", path, body);
    /** @param {string} path @param {object} [body] */
    patch = (path, body) => this.request("PATCH", path, body);
    /** @param {string} path @param {object} [body] */
    delete = (path, body) => this.request("DELETE", path, body);
}
