import { icon, make } from "../../elements/make.js";
import { button, fileLabel } from "../../elements/parts.js";
import { describe } from "../../files/description.js";
import { safeName } from "../../files/file-name.js";
import { isVisual, kindOf } from "../../files/kinds.js";
import { copyOf, fileOf, storeFiles } from "../../files/stored-file.js";
import { abandonUpload, isPassing, uploadFile } from "../../files/upload.js";
import { localStore } from "../../history/local-store.js";
import { DatabaseClosed } from "../../history/transaction.js";
import { t } from "../../languages/text.js";
import { explain, size } from "../../wording/words.js";
import { newAlbum } from "../media/albums.js";

/**
 * A file on its way to the server, as it is stored.
 *
 * @typedef {object} Upload
 * @property {string} key Sorts by time.
 * @property {string} chat
 * @property {import("../../files/stored-file.js").StoredFile} file
 * @property {string} [album] The same for the photos and videos that go together.
 * @property {string} [text] Follows as a message of its own. Each file of an album has it, as any may be taken back.
 * @property {string} [about] The message that it answers.
 * @property {import("../../files/upload.js").Begun} [begun]
 */

/**
 * After `isNamed`, a message may name the file.
 *
 * @typedef {{ upload: Upload, part: number, error?: unknown, abort: AbortController, isNamed?: boolean }} Attempt
 */

const retryPauseMs = 15_000;
const nameLengthMax = 200;
/** No tab may take up half of an album. */
const addingLock = "roost: new uploads";
const store = localStore("uploads");

/** @param {Upload[]} uploads @returns {Upload[][]} Each album, and each other file. */
function batchesOf(uploads) {
    const batches = /** @type {Map<string, Upload[]>} */ (new Map());
    for (const upload of uploads) {
        const name = upload.album ?? upload.key;
        batches.set(name, [...(batches.get(name) ?? []), upload]);
    }
    return [...batches.values()];
}

/** @param {import("./home.js").Home} home @returns {Uploads} */
export function uploadsOf(home) {
    home.uploads ??= new Uploads(home);
    return home.uploads;
}

/**
 * Sends files: those of a chat in order, and the messages of an album when the server has all of its files. An upload
 * continues after a lost connection and after a reload. Texts do not wait for it.
 */
export class Uploads {
    /** @type {Map<string, Attempt>} */
    #attempts = new Map();
    #home;

    /** @param {import("./home.js").Home} home */
    constructor(home) {
        this.#home = home;
    }

    /** Takes up what is stored, and what waits for the network. */
    async resume() {
        const due = (await navigator.locks.request(addingLock, store.all)).filter((/** @type {Upload} */ { key }) =>
            !this.#attempts.has(key) || isPassing(this.#attempts.get(key)?.error));
        if (!this.#home.isClosed) for (const batch of batchesOf(due)) void this.#attempt(batch);
    }

    close() {
        for (const { abort } of this.#attempts.values()) abort.abort();
    }

    /**
     * Takes all of the files, or none.
     *
     * @param {string} chat
     * @param {File[]} files
     * @param {string} text
     * @param {string} [about]
     */
    add(chat, files, text, about) {
        return navigator.locks.request(addingLock, () => this.#add(chat, files, text, about));
    }

    /** @param {string} chat @param {File[]} files @param {string} text @param {string} [about] */
    async #add(chat, files, text, about) {
        /** @type {Upload[]} */
        const uploads = [];
        const visuals = files.filter((file) => isVisual(describe(file)));
        const album = newAlbum();
        const nowMs = Date.now();
        try {
            for (const [i, file] of [...files.filter((file) => !visuals.includes(file)), ...visuals].entries()) {
                const key = `upload ${nowMs} ${album} ${`${i}`.padStart(6, "0")}`;
                const fields = {
                    key, chat, ...(i === 0 && { about }), ...(i === files.length - 1 && { text }),
                    ...(visuals.includes(file) && { album, text }),
                };
                const [stored] = await storeFiles([file], ([file]) => this.#keep({ ...fields, file }));
                uploads.push({ ...fields, file: stored });
            }
        } catch (error) {
            for (const { key } of uploads) await store.delete(key);
            throw error;
        }
        for (const batch of batchesOf(uploads)) void this.#attempt(batch);
    }

    /** @param {Upload} upload After a logout, the next account would find it and send it. */
    async #keep(upload) {
        if (this.#home.isClosed) throw new DatabaseClosed();
        await store.put(upload.key, upload);
    }

    /** @param {Upload[]} batch */
    async #attempt(batch) {
        /** @type {Attempt[]} */
        const attempts = batch.map((upload) => ({ upload, part: 0, abort: new AbortController() }));
        for (const attempt of attempts) this.#attempts.set(attempt.upload.key, attempt);
        this.#home.note();
        try {
            await navigator.locks.request(`roost: uploads to ${batch[0].chat}`, () => this.#send(attempts));
        } catch (error) {
            for (const attempt of attempts) attempt.error ??= error;
            if (isPassing(error)) setTimeout(() => this.#home.isClosed || this.resume(), retryPauseMs);
        }
        for (const { upload, error } of attempts) if (!error) this.#attempts.delete(upload.key);
        this.#home.note();
    }

    /** @param {Attempt[]} attempts A file that the server refuses does not hold up the others. */
    async #send(attempts) {
        const ready = [];
        for (const attempt of attempts) {
            try {
                ready.push({ attempt, file: await this.#upload(attempt) });
            } catch (error) {
                if (isPassing(error) || this.#home.isClosed) throw error;
                attempt.error = error;
            }
        }
        /** Stays stored until the next message is safe, because it has the caption. */
        let last = /** @type {Upload | undefined} */ (undefined);
        for (const { attempt, file } of ready) {
            /** @type {Upload | undefined} */
            const upload = await store.get(attempt.upload.key);
            if (!file || !upload || attempt.abort.signal.aborted) continue;
            if (last) await this.#forget(last);
            const { chat: to, about, album } = upload;
            attempt.isNamed = true;
            const [source, writtenAtMs] = [fileOf(upload.file), Number(upload.key.split(" ")[1])];
            await this.#home.send({ to, body: { text: "", file }, about, album, source, writtenAtMs });
            last = upload;
        }
        if (!last) return;
        if (last.text) await this.#home.send({ to: last.chat, body: { text: last.text }, album: last.album });
        await this.#forget(last);
        for (const { upload } of this.#attempts.values()) {
            const failed = last.album && upload.album === last.album && await store.get(upload.key);
            if (failed) await this.#keep(Object.assign(upload, failed, { text: "" }));
        }
    }

    /** @param {Upload} upload */
    async #forget({ key }) {
        await store.delete(key);
        this.#attempts.delete(key);
        this.#home.note();
    }

    /** @param {Attempt} attempt @returns {Promise<import("../../history/body.js").NamedFile | undefined>} */
    async #upload(attempt) {
        const home = this.#home;
        /** @type {Upload | undefined} */
        const upload = await store.get(attempt.upload.key);
        // Another tab has sent or stopped it.
        if (!upload) return undefined;
        const file = await copyOf(upload.file);
        const described = describe(file);
        const stored = await uploadFile(home.api, file, {
            signal: attempt.abort.signal, begun: upload.begun, keep: (begun) => this.#keep({ ...upload, begun }),
            lifetimeS: await home.client.uploadLifetimeS(upload.chat),
            progress: (part) => {
                attempt.part = part;
                home.note();
            },
        });
        const preview = isVisual(described) && await (await import("../../files/preview.js")).makePreview(file);
        const name = file.name.length > nameLengthMax ? safeName(file.name) : file.name;
        return { ...stored, ...described, name, ...(preview && { preview }) };
    }

    /**
     * What a conversation shows below its messages.
     *
     * @param {string} chat
     */
    itemsOf(chat) {
        const attempts = [...this.#attempts.values()].filter(({ upload }) => upload.chat === chat);
        return attempts.map(({ upload: { key, album, text }, part, error }, i) => {
            const problem = !error ? ""
                : isPassing(error) ? t("Waits for the network.") : t("Not sent. {reason}", { reason: explain(error) });
            const isLast = !album || attempts[i + 1]?.upload.album !== album;
            return { key, type: "upload", part, problem, text: isLast ? text : "" };
        });
    }

    /** @param {import("../chat/message.js").Item} item */
    draw({ key, part, problem, text }) {
        const attempt = /** @type {Attempt} */ (this.#attempts.get(key));
        const { upload, abort } = attempt;
        const name = kindOf(describe(upload.file)) === "voice" ? t("Voice message") : upload.file.name;
        const retry = () => (isPassing(attempt.error) ? this.resume() : this.#attempt([upload]));
        const click = async () => {
            abort.abort();
            const { begun } = await store.get(key) ?? {};
            await this.#forget(upload);
            if (begun && !attempt.isNamed) await abandonUpload(this.#home.api, begun);
        };
        return make("li", { class: "msg mine first" },
            make("div", { class: "bubble" }, make("div", { class: "file" },
                make("button", { class: "dot", "aria-label": t("Do not send {name}", { name }), click }, icon("close")),
                make("div", { class: "grow" }, fileLabel(name),
                    make("progress", { value: part, "aria-label": t("Upload of {name}", { name }) }),
                    make("span", { class: "small soft num" }, size(upload.file.size)))),
            text && make("p", { dir: "auto" }, text)),
            problem && make("p", { class: "seen" }, `${problem} `, button(t("Try again"), retry, "text-btn")));
    }
}
