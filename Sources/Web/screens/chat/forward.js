import { toast } from "../../elements/dialogs.js";
import { uploadFile } from "../../files/upload.js";
import { albumOf } from "../../history/album.js";
import { t, tCount } from "../../languages/text.js";
import { preview } from "../home/sentences.js";
import { newAlbum } from "../media/albums.js";
import { documentHint, loadToForward, seemsDocument } from "../media/exposure.js";
import { chooseChats } from "./chat-choice.js";

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../../history/entry.js").Entry} Entry */
/** @typedef {import("../../history/body.js").Draft} Draft */
/** @typedef {import("../../history/body.js").NamedFile} NamedFile */
/** @typedef {import("../media/exposure.js").Loaded} Loaded */

/**
 * Asks to which chats copies of messages go. Resolves with whether they have gone.
 *
 * @param {Home} home
 * @param {Entry[]} entries Oldest first.
 * @param {AbortSignal} signal One of them is no more.
 */
export async function forward(home, entries, signal) {
    /** @type {Map<string, Copies>} */
    const copies = new Map();
    /** One cleaning of a file, and one answer about it, serve for all chats. */
    const loaded = /** @type {Map<NamedFile, Loaded>} */ (new Map());
    const isDone = await chooseChats(home, {
        title: t("Forward to"), deed: t("Forward"), signal,
        about: entries.length === 1 ? preview(home, entries[0])
            : tCount(entries.length, "{count} message", "{count} messages"),
        hint: entries.some(({ file }) => file && seemsDocument(file)) ? documentHint() : undefined,
        take(to, closed) {
            const own = copies.get(to) ?? new Copies(home, entries, to);
            copies.set(to, own);
            return own.send(closed, async (file) => {
                const known = loaded.get(file) ?? await loadToForward(home, file, closed);
                loaded.set(file, known);
                return known;
            });
        },
    });
    if (isDone) toast(t("Forwarded"));
    else if (signal.aborted) toast(t("A message has disappeared, or was deleted."));
    else if ((await Promise.all([...copies.values()].map((own) => own.hasSentAny()))).includes(true)) {
        toast(t("Stopped. A part was forwarded."));
    }
    return isDone;
}

/** Messages on their way to one chat. After a failure, `send` goes on where it has stopped. */
class Copies {
    #drafts = /** @type {Draft[]} */ ([]);
    #sent = 0;
    #sending = Promise.resolve();
    /** Each album gets a new name. With the old one, it would join an earlier copy of itself. */
    #albums = /** @type {Map<string, string>} */ (new Map());
    #home;
    #entries;
    #to;

    /** @param {Home} home @param {Entry[]} entries @param {string} to */
    constructor(home, entries, to) {
        this.#home = home;
        this.#entries = entries;
        this.#to = to;
    }

    async hasSentAny() {
        await this.#sending.catch(() => {});
        return this.#sent > 0;
    }

    /**
     * @param {AbortSignal} signal No message leaves before the server has all files, or after this has aborted.
     * @param {(file: NamedFile) => Promise<Loaded>} load
     */
    async send(signal, load) {
        const home = this.#home;
        for (const entry of this.#entries.slice(this.#drafts.length)) {
            signal.throwIfAborted();
            const loaded = entry.file && await load(entry.file);
            const draft = await draftOf(home, { text: entry.text, ...loaded }, this.#to, signal);
            this.#drafts.push({ ...draft, forwarded: true, album: this.#newAlbumOf(entry) });
        }
        for (const draft of this.#drafts.slice(this.#sent)) {
            signal.throwIfAborted();
            this.#sending = home.send(draft).then(() => void this.#sent++);
            await this.#sending;
        }
    }

    /** @param {Entry} entry */
    #newAlbumOf(entry) {
        const name = albumOf(entry);
        if (entry.album && !this.#albums.has(name)) this.#albums.set(name, newAlbum());
        return this.#albums.get(name);
    }
}

/**
 * A file gets a new key. So it outlasts the original, and its id does not show the nodes where it came from.
 *
 * @param {Home} home
 * @param {{ text: string } & Partial<Loaded>} message
 * @param {string} to
 * @param {AbortSignal} [signal]
 * @returns {Promise<Draft>}
 */
export async function draftOf(home, { text, file, source }, to, signal) {
    const writtenAtMs = file && Date.now();
    source ??= file && await home.client.loadFile(file);
    const lifetimeS = source && await home.client.uploadLifetimeS(to);
    const copy = source && await uploadFile(home.api, source, { signal, lifetimeS });
    return { to, body: { text, file: copy && { ...file, ...copy } }, source, writtenAtMs };
}
