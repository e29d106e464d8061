import { toast } from "../../elements/dialogs.js";
import { explain } from "../../wording/words.js";
import { draftFilesOf } from "../home/draft-files.js";

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {{ text: string, files: File[], answered?: import("../../history/entry.js").Entry }} Written */

const drafts = /** @type {WeakMap<Home, Map<string, Draft>>} */ (new WeakMap());

/** @param {...string} texts */
export const joined = (...texts) => texts.filter(Boolean).join("\n");

/** @param {Home} home @param {string} chat */
export function draftOf(home, chat) {
    const all = drafts.get(home) ?? new Map();
    drafts.set(home, all);
    if (!all.has(chat)) all.set(chat, new Draft(home, chat));
    return /** @type {Draft} */ (all.get(chat));
}

/**
 * What is written in a chat and not sent. It outlasts the composer. Files that are being prepared or asked about have
 * left the composer, but stay in the stored draft with their caption.
 */
class Draft {
    /**
     * Set by the latest composer. False if that is off the page.
     *
     * @type {(written: Written, why: string) => boolean}
     */
    takeBack = () => false;
    #held = /** @type {Set<Written>} */ (new Set());
    /** While there are any, the stored draft has more than the composer's text and files. */
    #holds = 0;
    #text = "";
    #files = /** @type {File[]} */ ([]);
    #problem = "";
    #home;
    #chat;

    /** @param {Home} home @param {string} chat */
    constructor(home, chat) {
        this.#home = home;
        this.#chat = chat;
    }

    /** What a new composer begins with. */
    open() {
        const problem = this.#problem;
        this.#problem = "";
        if (this.#holds > 0) return { text: this.#text, files: Promise.resolve(this.#files), problem };
        const text = this.#home.chats.get(this.#chat)?.draft ?? "";
        return { text, files: draftFilesOf(this.#home).of(this.#chat), problem };
    }

    /** @param {string} text */
    async keepText(text) {
        this.#text = text;
        await this.#home.client.keep(this.#chat, { draft: joined(...[...this.#held].map(({ text }) => text), text) });
    }

    /** @param {File[]} files */
    keepFiles(files) {
        this.#files = files;
        draftFilesOf(this.#home).keep(this.#chat, [...[...this.#held].flatMap(({ files }) => files), ...files]);
    }

    /**
     * Keeps all that the composer had until `send` has stored it.
     *
     * @param {Written} written
     * @param {() => Promise<unknown>} send
     */
    async hold(written, send) {
        this.#held.add(written);
        this.#holds++;
        this.#files = [];
        try {
            const [sent] = await Promise.allSettled([send(), this.keepText("")]);
            this.#held.delete(written);
            if (sent.status === "rejected") return await this.giveBack(written, sent.reason);
            this.keepFiles(this.#files);
            await this.keepText(this.#text);
        } finally {
            this.#holds--;
        }
    }

    /**
     * @param {Written} written
     * @param {unknown} error Why it was not sent.
     * @param {string} [since] What was typed after it.
     */
    async giveBack(written, error, since = this.#text) {
        if (this.#home.isClosed || this.takeBack(written, explain(error))) return;
        this.#problem = explain(error);
        toast(this.#problem);
        if (written.files.length > 0) this.keepFiles([...written.files, ...this.#files]);
        await this.keepText(joined(written.text, since));
    }
}
