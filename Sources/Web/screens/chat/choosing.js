import { addLayer } from "../../elements/layers.js";
import { fill, make, refill, tool } from "../../elements/make.js";
import { t, tCount } from "../../languages/text.js";
import { deedsFor, hidesDisappearing } from "./deeds.js";

/** @typedef {import("../../history/entry.js").Entry} Entry */

/** Choosing several messages. Meanwhile its bar takes the place of the head, and a press on a message only marks it. */
export class Choosing {
    element = make("div", { class: "bar choosing", role: "group", "aria-label": t("Select"), hidden: true });
    /** They stay chosen when the log no longer draws them. */
    #chosen = /** @type {Map<number, Entry>} */ (new Map());
    #count = make("h1", { "aria-live": "polite" });
    #tools = make("div", { class: "tools" });
    #note = make("p", { class: "hint", role: "status" });
    #home;
    #log;
    #find;

    /**
     * @param {import("../home/home.js").Home} home
     * @param {HTMLElement} log
     * @param {(key: number) => Entry | undefined} find
     */
    constructor(home, log, find) {
        this.#home = home;
        this.#log = log;
        this.#find = find;
        fill(this.element, { keydown: (/** @type {KeyboardEvent} */ event) => this.#press(event) },
            tool("close", t("Close"), { click: () => this.#end() }), this.#count, this.#tools, this.#note);
        log.addEventListener("keydown", (event) => this.#press(event), { capture: true });
        for (const type of ["click", "contextmenu"]) {
            log.addEventListener(type, (event) => this.#isOn && this.#toggle(event), { capture: true });
        }
    }

    get #isOn() {
        return !this.element.hidden;
    }

    /** @param {Entry[]} entries */
    begin(entries) {
        this.#chosen = new Map(entries.map((entry) => [entry.key, entry]));
        this.element.hidden = false;
        addLayer(() => this.#isOn && this.element.isConnected, () => this.#end());
        this.#draw();
    }

    #end() {
        const last = this.#log.querySelector(`[data-key="${[...this.#chosen.keys()].at(-1)}"]`);
        this.#chosen.clear();
        this.element.hidden = true;
        for (const box of this.#log.querySelectorAll(".pick")) box.remove();
        /** @type {HTMLElement} */ (last ?? this.#log).focus({ preventScroll: true });
    }

    /** @param {import("../../history/store.js").Changed} changed What is deleted or has disappeared must not go on. */
    take({ entries, gone }) {
        const changed = entries.filter(({ key }) => this.#chosen.has(key));
        for (const entry of changed) this.#chosen.set(entry.key, entry);
        if (gone.filter((key) => this.#chosen.delete(key)).length + changed.length > 0) this.#draw();
    }

    /** Gives each message of the log its box. */
    mark() {
        if (!this.#isOn) return;
        for (const message of this.#log.querySelectorAll(".msg[data-key]")) {
            const box = message.querySelector(".pick") ?? message.appendChild(
                make("span", { class: "pick", role: "checkbox", tabindex: -1, "aria-label": t("Select") }));
            fill(box, { "aria-checked": this.#chosen.has(Number(message.getAttribute("data-key"))) });
        }
    }

    #draw() {
        const entries = [...this.#chosen.values()].sort((a, b) => a.key - b.key);
        const { uses, deletion } = deedsFor(this.#home, entries, () => this.#end());
        this.#count.textContent = tCount(entries.length, "{count} selected", "{count} selected");
        this.#note.textContent = hidesDisappearing(entries)
            ? t("Disappearing messages are not passed on together.") : "";
        refill(this.#tools, [...uses, deletion].map(({ symbol, label, isPossible, act }) => tool(symbol, label,
            { id: `all-${symbol}`, flip: symbol === "forward", disabled: !isPossible, click: act })));
        this.mark();
    }

    /** @param {Event} event */
    #toggle(event) {
        event.preventDefault();
        event.stopImmediatePropagation();
        const message = /** @type {Element} */ (event.target).closest(".msg[data-key]");
        const entry = this.#find(Number(message?.getAttribute("data-key")));
        if (!entry) return;
        if (!this.#chosen.delete(entry.key)) this.#chosen.set(entry.key, entry);
        this.#draw();
    }

    /** @param {KeyboardEvent} event */
    #press(event) {
        if (!this.#isOn) return;
        if (event.key === "Escape") {
            event.stopImmediatePropagation();
            this.#end();
        } else if ([" ", "Enter"].includes(event.key) && event.currentTarget === this.#log) this.#toggle(event);
    }
}
