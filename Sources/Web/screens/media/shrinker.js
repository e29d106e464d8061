import { make } from "../../elements/make.js";
import { button, fileLabel } from "../../elements/parts.js";
import { makeSmaller } from "../../files/smaller-video.js";
import { t } from "../../languages/text.js";
import { size } from "../../wording/words.js";

export { planSmaller } from "../../files/smaller-video.js";

/** The offer to make an attached video smaller, and its progress. A result with a flaw waits for the person's word. */
export class Shrinker {
    #note = make("span", { class: "soft", role: "status" });
    #progress = make("progress", { "aria-label": t("Make smaller"), hidden: true });
    #button = button(t("Make smaller"), () => (this.#running ? this.stop() : this.#run()), "text-btn");
    #flawed = make("div");
    #running = /** @type {AbortController | undefined} */ (undefined);
    #file;
    #plan;
    #onDone;

    /**
     * @param {File} file
     * @param {import("../../files/smaller-video.js").Plan} plan
     * @param {(smaller: File) => void} onDone
     */
    constructor(file, plan, onDone) {
        this.#file = file;
        this.#plan = plan;
        this.#onDone = onDone;
        this.element = make("div", { class: "shrinker" },
            make("div", { class: "grow" }, fileLabel(file.name), this.#note, this.#progress, this.#flawed),
            this.#button);
        this.#draw();
    }

    get isRunning() {
        return !!this.#running;
    }

    stop() {
        this.#running?.abort();
        this.#running = undefined;
        this.#draw();
    }

    #draw() {
        this.#flawed.replaceChildren();
        this.#progress.hidden = !this.#running;
        this.#button.textContent = this.#running ? t("Stop") : t("Make smaller");
        this.#note.textContent = this.#running ? t("This takes as long as the video. Stay in this chat.")
            : t("Now {size}, afterwards about {smaller}",
                { size: size(this.#file.size), smaller: size(this.#plan.bytes) });
    }

    async #run() {
        this.#running = new AbortController();
        const { signal } = this.#running;
        const progress = (/** @type {number} */ part) => {
            this.#progress.value = part;
            if (!this.element.isConnected) this.stop();
        };
        this.#draw();
        const smaller = await makeSmaller(this.#file, this.#plan, { signal, progress }).catch(() => undefined);
        if (signal.aborted) return;
        this.stop();
        if (smaller) this.#offer(smaller);
        else this.#note.textContent = t("This browser could not make it smaller. The video is unchanged.");
    }

    /** @param {import("../../files/smaller-video.js").Smaller} smaller */
    #offer({ file, isSilent, isJerky }) {
        if (!isSilent && !isJerky) return this.#onDone(file);
        this.#note.textContent = [
            isSilent && t("The smaller video is silent."),
            isJerky && t("The smaller video stutters, because this device was too slow."),
            t("The original is still attached."),
        ].filter(Boolean).join(" ");
        this.#flawed.append(button(t("Use the smaller video"), () => this.#onDone(file), "text-btn"));
    }
}
