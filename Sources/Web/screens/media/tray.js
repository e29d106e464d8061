import { icon, make, showBlob, tool } from "../../elements/make.js";
import { safeName } from "../../files/file-name.js";
import { describe } from "../../files/description.js";
import { kindOf } from "../../files/kinds.js";
import { t } from "../../languages/text.js";
import { list, size } from "../../wording/words.js";
import { previewBlob } from "./file-loading.js";
import { drawRecording } from "./sound.js";

/** @typedef {import("../../files/prepare.js").Prepared} Prepared */
/** @typedef {{ file: File, ready?: Promise<Prepared>, prepared?: Prepared }} Attached */

/** The files that go with the next message. The person sees them first: a paste can be a mistake. */
export class Tray {
    #items = make("ul", { class: "tray", "aria-label": t("Attached") });
    #originals = make("input", { type: "checkbox", change: () => this.#drawNotes() });
    #promise = make("p", { class: "hint" });
    #choice = make("div", { class: "originals", hidden: true },
        this.#promise, make("label", {}, this.#originals, t("Send the original")));
    #warning = make("p", { class: "hint no set", role: "status", hidden: true });
    element = make("div", {}, this.#items, this.#choice, this.#warning);
    /** @type {Map<Element, Attached>} */
    #attached = new Map();
    #onChange;

    /** @param {() => void} onChange The person has removed a file. */
    constructor(onChange) {
        this.#onChange = onChange;
    }

    /** As they were attached. */
    get files() {
        return [...this.#attached.values()].map(({ file }) => file);
    }

    /** @param {File[]} files */
    add(files) {
        for (const file of files) {
            const click = () => {
                this.#attached.delete(item);
                item.remove();
                this.#drawNotes();
                this.#onChange();
            };
            const name = safeName(file.name);
            const isVoice = kindOf(describe(file)) === "voice";
            const face = isVoice ? drawRecording(file) : make("div", { class: "doc" }, icon("file", "s"),
                make("span", { class: "cut" }, name, make("br"), make("span", { class: "soft" }, size(file.size))));
            const item = make("li", { class: isVoice && "recorded" }, face, isVoice
                ? tool("trash", t("Throw the recording away"), { click })
                : tool("close", t("Remove {name}", { name }), { click }));
            /** @type {Attached} */
            const attached = { file };
            // Sending reports a failure.
            if (!isVoice) this.#prepare(attached).then((picture) => picture && face.replaceWith(picture), () => {});
            this.#attached.set(item, attached);
            this.#items.append(item);
        }
    }

    /** @param {Attached} attached @returns {Promise<Element | undefined>} Its picture. */
    async #prepare(attached) {
        attached.ready = import("../../files/prepare.js").then(({ prepare }) => prepare(attached.file));
        attached.prepared = await attached.ready;
        this.#drawNotes();
        const { preview } = attached.prepared;
        return preview && showBlob(make("img", { alt: safeName(attached.file.name) }), previewBlob(preview));
    }

    /** Empties the tray, and resolves with the files as they are to be sent. */
    take() {
        const isOriginal = this.#originals.checked;
        const attached = [...this.#attached.values()];
        this.#attached.clear();
        this.#items.replaceChildren();
        this.#drawNotes();
        return Promise.all(attached.map(async ({ file, ready }) => (isOriginal || !ready ? file : (await ready).file)));
    }

    #drawNotes() {
        const all = [...this.#attached.values()].flatMap(({ prepared }) => prepared ?? []);
        const namesOf = (/** @type {(prepared: Prepared) => unknown} */ holds) =>
            list(all.filter(holds).map(({ file }) => safeName(file.name)));
        this.#choice.hidden = !all.some(({ metadata }) => metadata === "cleaned");
        // The choice is never carried over to the next photo.
        if (this.#choice.hidden) this.#originals.checked = false;
        this.#promise.textContent = this.#originals.checked ? t("With location and camera data")
            : all.some(({ isScaled }) => isScaled) ? t("Smaller, and without location and camera data")
            : t("Without location and camera data");
        const unreadable = namesOf(({ isUnreadable }) => isUnreadable);
        const exposed = namesOf(({ metadata }) => metadata === "exposed");
        this.#warning.hidden = !unreadable && !exposed;
        this.#warning.textContent = [
            unreadable && t("This browser cannot show {names}. Readers get a file to save.", { names: unreadable }),
            exposed && t("Roost cannot remove location and camera data from {names}. Readers get what is in there.",
                { names: exposed }),
        ].join(" ").trim();
    }
}
