import { logFailure, Refusal } from "../api/api.js";

/**
 * An open question about the account of a person whose messages the nodes have dropped.
 *
 * @typedef {object} Doubt
 * @property {number} upToMs The time of the latest dropped message.
 * @property {number} count An answer does not cover a message that was dropped while the request was on its way.
 */

/** @typedef {{ type: "account", chat: string, asked: Doubt, deletedUpToMs: number }} Answer */

/** @typedef {{ get(path: string): Promise<{ releasedAtMs?: number, returnedAtMs?: number }> }} Api */

/**
 * Asks the nodes up to which time the messages to a name went to an account that is deleted, or to a group that is
 * gone. Rejects without an answer.
 *
 * @param {Api} api
 * @param {string} chat
 * @param {Doubt} asked
 * @returns {Promise<Answer>}
 */
export async function askAboutReader(api, chat, asked) {
    const endMs = await api.get(`${chat.startsWith("~") ? "groups" : "users"}/${chat}`).then(
        ({ releasedAtMs = 0, returnedAtMs = 0 }) => Math.max(releasedAtMs, returnedAtMs), (error) => {
            if (error instanceof Refusal && ["UNKNOWN_USER", "UNKNOWN_GROUP"].includes(error.code)) return Infinity;
            throw error;
        });
    return { type: "account", chat, asked, deletedUpToMs: Math.min(endMs, asked.upToMs) };
}

/** Asks about the doubts of all chats. One that gets no answer stays for the next `ask`. */
export class ReaderCheck {
    /** @type {Map<string, Doubt>} */
    #doubts = new Map();
    /** @type {Set<string>} */
    #asking = new Set();
    #api;
    #save;
    #awaitsReceipts;

    /**
     * @param {Api} api
     * @param {(take: () => Answer[]) => Promise<void>} save It takes the answer in the step that stores it, and must
     *     `note` the chats that it changes.
     * @param {() => boolean} awaitsReceipts Meanwhile an answer would mark messages that have arrived.
     */
    constructor(api, save, awaitsReceipts) {
        this.#awaitsReceipts = awaitsReceipts;
        this.#api = api;
        this.#save = save;
    }

    /** @param {{ name: string, doubt?: Doubt }[]} chats As they are stored now. */
    note(chats) {
        for (const { name, doubt } of chats) {
            const isNew = doubt?.count !== this.#doubts.get(name)?.count;
            if (doubt) this.#doubts.set(name, doubt);
            else this.#doubts.delete(name);
            if (isNew) void this.#askAbout(name);
        }
    }

    async ask() {
        await Promise.all([...this.#doubts.keys()].map((name) => this.#askAbout(name)));
    }

    /** @param {string} name */
    async #askAbout(name) {
        if (this.#asking.has(name)) return;
        this.#asking.add(name);
        try {
            for (let doubt = this.#doubts.get(name); doubt; doubt = this.#doubts.get(name)) {
                if (this.#awaitsReceipts()) break;
                const answer = await askAboutReader(this.#api, name, doubt);
                await this.#save(() => (this.#awaitsReceipts() ? [] : [answer]));
            }
        } catch (error) {
            logFailure("The nodes have not said whether an account exists.", error);
        }
        this.#asking.delete(name);
    }
}
