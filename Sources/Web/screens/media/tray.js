import { Refusal } from "../../api/api.js";
import { icon, make, showBlob, tool } from "../../elements/make.js";
import { safeName } from "../../files/file-name.js";
import { describe } from "../../files/description.js";
import { kindOf } from "../../files/kinds.js";
import { alwaysTakenBytes, largestFile } from "../../files/limit.js";
import { t } from "../../languages/text.js";
import { list, reasonOf, size } from "../../wording/words.js";
import { askToExpose, documentHint, exposureOf, seemsDocument } from "./exposure.js";
import { previewBlob } from "./file-loading.js";
import { drawRecording } from "./sound.js";

/** @typedef {import("../../files/prepare.js").Prepared} Prepared */
/**
 * @typedef {object} Attached
 * @property {File} file
 * @property {Promise<Prepared>} [ready]
 * @property {Prepared} [prepared]
 * @property {import("./shrinker.js").Shrinker} [shrinker]
 */

/** A browser that plays one of these says little about the readers' browsers. */
const rareCodecs = ["HEVC", "ProRes", "MPEG-4", "H.263"];

/** The files that go with the next message. The person sees them first: a paste can be a mistake. */
export class Tray {
    #items = make("ul", { class: "tray", "aria-label": t("Attached") });
    #originals = make("input", { type: "checkbox", change: () => this.#drawNotes() });
    #promise = make("p", { class: "hint" });
    #choice = make("div", { class: "originals", hidden: true },
        this.#promise, make("label", {}, this.#originals, t("Send the original")));
    #documents = make("p", { class: "hint set", hidden: true }, documentHint());
    #warning = make("p", { class: "hint no set", role: "status", hidden: true });
    #offers = make("div", { class: "offers" });
    element = make("div", {}, this.#items, this.#choice, this.#documents, this.#warning, this.#offers);
    /** @type {Map<Element, Attached>} */
    #attached = new Map();
    /** Without the server's answer, the upload finds out. */
    #bytesMax = Infinity;
    #asking = Promise.resolve();
    #api;
    #onChange;

    /**
     * @param {import("../../api/api.js").Api} api
     * @param {() => void} onChange The person has removed a file, or made one smaller.
     */
    constructor(api, onChange) {
        this.#api = api;
        this.#onChange = onChange;
    }

    /** As they were attached. */
    get files() {
        return [...this.#attached.values()].map(({ file }) => file);
    }

    /** Why the files cannot be sent now. */
    get obstacle() {
        const all = [...this.#attached.values()];
        if (all.some(({ shrinker }) => shrinker?.isRunning)) return t("Wait until the video is smaller.");
        return all.some((attached) => this.#sizeOf(attached) > this.#bytesMax) ? reasonOf("MEDIA_TOO_LARGE") : "";
    }

    /**
     * Zero while it is not known.
     *
     * @param {Attached} attached
     */
    #sizeOf({ file, ready, prepared }) {
        return this.#originals.checked || !ready ? file.size : prepared?.file.size ?? 0;
    }

    /** @param {File[]} files */
    add(files) {
        if (this.#bytesMax === Infinity && files.some((file) => file.size > alwaysTakenBytes)) {
            this.#asking = largestFile(this.#api).then((bytesMax) => {
                this.#bytesMax = bytesMax;
                this.#drawNotes();
            }, () => {});
        }
        for (const file of files) this.#show(this.#items.appendChild(make("li")), { file });
        this.#drawNotes();
    }

    /** @param {Element} item @param {Attached} attached */
    #show(item, attached) {
        const { file } = attached;
        const click = () => {
            this.#remove(item);
            this.#drawNotes();
            this.#onChange();
        };
        const name = safeName(file.name);
        const isVoice = kindOf(describe(file)) === "voice";
        const face = isVoice ? drawRecording(file) : make("div", { class: "doc" }, icon("file", "s"),
            make("span", { class: "cut" }, name, make("br"), make("span", { class: "soft" }, size(file.size))));
        item.classList.toggle("recorded", isVoice);
        item.replaceChildren(face, isVoice ? tool("trash", t("Throw the recording away"), { click })
            : tool("close", t("Remove {name}", { name }), { click }));
        this.#attached.set(item, attached);
        // Sending reports a failure.
        if (!isVoice) this.#prepare(item, attached, face).catch(() => {});
    }

    /** @param {Element} item */
    #remove(item) {
        const shrinker = this.#attached.get(item)?.shrinker;
        shrinker?.stop();
        shrinker?.element.remove();
        this.#attached.delete(item);
        item.remove();
    }

    /** @param {Element} item @param {Attached} attached @param {Element} face */
    async #prepare(item, attached, face) {
        attached.ready = import("../../files/prepare.js").then(({ prepare }) => prepare(attached.file));
        attached.prepared = await attached.ready;
        this.#drawNotes();
        const { file, preview, video } = attached.prepared;
        if (!preview) return;
        face.replaceWith(showBlob(make("img", { alt: safeName(attached.file.name) }), previewBlob(preview)));
        if (!video) return;
        item.append(make("span", { class: "weight num" }, size(file.size)));
        const [{ planSmaller, Shrinker }] = await Promise.all([import("./shrinker.js"), this.#asking]);
        const plan = planSmaller(file.size, video.durationS, this.#bytesMax);
        if (!plan || !this.#attached.has(item)) return;
        attached.shrinker = new Shrinker(attached.file, plan, (smaller) => {
            attached.shrinker?.element.remove();
            this.#show(item, { file: smaller });
            this.#drawNotes();
            this.#onChange();
        });
        this.#offers.append(attached.shrinker.element);
    }

    /** Empties the tray, and resolves with the files as they are to be sent. Rejects if they must stay. */
    async take() {
        const isOriginal = this.#originals.checked;
        const attached = [...this.#attached.values()];
        for (const item of this.#attached.keys()) this.#remove(item);
        this.#drawNotes();
        const all = await Promise.all(attached.map(({ file, ready }) => ready ?? /** @type {Prepared} */ ({ file })));
        const files = (isOriginal ? attached : all).map(({ file }) => file);
        // "Send" can come before a file is prepared, and so before any warning.
        if (files.some((file) => file.size > this.#bytesMax)) throw new Refusal("MEDIA_TOO_LARGE", "too large");
        const exposed = namesOf(all, ({ metadata }) => metadata === "exposed");
        if (exposed.length > 0 && !isOriginal) await askToExpose(exposed);
        return files;
    }

    #drawNotes() {
        const attached = [...this.#attached.values()];
        const all = attached.flatMap(({ prepared }) => prepared ?? []);
        const cleaned = all.filter(({ metadata }) => metadata === "cleaned");
        this.#choice.hidden = cleaned.length === 0;
        // The choice is never carried over to the next photo.
        if (this.#choice.hidden) this.#originals.checked = false;
        this.#promise.textContent = this.#originals.checked ? t("With location and camera data")
            : all.some(({ isScaled }) => isScaled) ? t("Smaller, and without location and camera data")
            : cleaned.every(({ file }) => kindOf(describe(file)) === "sound") ? t("Without location, title and cover")
            : t("Without location and camera data");
        this.#documents.hidden =
            !attached.some(({ file, prepared }) => (prepared ? !prepared.metadata : seemsDocument(describe(file))));
        const unreadable = list(namesOf(all, ({ isUnreadable }) => isUnreadable));
        const exposed = namesOf(all, ({ metadata }) => metadata === "exposed");
        this.#warning.textContent = [
            ...attached.flatMap((one) => this.#warningsOf(one)),
            unreadable && t("This browser cannot show {names}. Readers get a file to save.", { names: unreadable }),
            exposed.length > 0 && exposureOf(exposed),
        ].filter(Boolean).join(" ");
        this.#warning.hidden = !this.#warning.textContent;
    }

    /** @param {Attached} attached */
    #warningsOf(attached) {
        const [name, bytes] = [safeName(attached.file.name), this.#sizeOf(attached)];
        const { codec = "", isUnplayable = false } = attached.prepared?.video ?? {};
        return [
            bytes > this.#bytesMax && t("{name} is {size}. This server takes files of up to {limit}.",
                { name, size: size(bytes), limit: size(this.#bytesMax) }),
            (isUnplayable || rareCodecs.includes(codec)) && t("Some browsers cannot play {name}. Readers can save it.",
                { name: codec ? `${name} (${codec})` : name }),
        ];
    }
}

/** @param {Prepared[]} all @param {(prepared: Prepared) => unknown} holds */
const namesOf = (all, holds) => all.filter(holds).map(({ file }) => safeName(file.name));
