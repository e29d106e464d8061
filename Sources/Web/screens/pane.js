import { make } from "../elements/make.js";
import { explain } from "../wording/words.js";

/** A part of the page that follows the state, until it is taken away. */
export class Pane extends HTMLElement {
    #ended = new AbortController();
    /** What has failed in this part. */
    alert = make("p", { class: "hint no alert", role: "alert", hidden: true });

    /** @param {import("./home/home.js").Home} home @param {string} [name] Of the chat or the page that it shows. */
    constructor(home, name = "") {
        super();
        this.home = home;
        this.name = name;
    }

    connectedCallback() {
        this.begin();
        this.listen(this.home, "change", () => this.draw());
        this.draw();
    }

    disconnectedCallback() {
        this.#ended.abort();
    }

    /** Builds what never changes. */
    begin() {}

    /** Shows the current state. It is called often. */
    draw() {}

    get isGone() {
        return this.#ended.signal.aborted;
    }

    /**
     * Handles an event as long as this part is on the page.
     *
     * @param {EventTarget} target
     * @param {string} type
     * @param {(event: any) => void} act
     */
    listen(target, type, act) {
        target.addEventListener(type, act, { signal: this.#ended.signal });
    }

    /**
     * Does what the person has asked for, or says why it has failed. Returns whether it has worked.
     *
     * @param {() => Promise<unknown>} act
     */
    async attempt(act) {
        this.alert.hidden = true;
        try {
            await act();
            return true;
        } catch (error) {
            this.alert.textContent = explain(error);
            this.alert.hidden = false;
            this.alert.scrollIntoView({ block: "nearest" });
            return false;
        }
    }
}
