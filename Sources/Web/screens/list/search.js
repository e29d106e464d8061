import { egg, fill, follow, icon, make, picture, tool } from "../../elements/make.js";
import { isNarrower, narrow, search } from "../../history/search.js";
import { t } from "../../languages/text.js";
import { fold, matcher, wordsOf } from "../../typing/search.js";
import { pathTo, route } from "../../wording/route.js";
import { listTime } from "../../wording/words.js";
import { endedIn } from "../chat/ended.js";
import { preview } from "../home/sentences.js";
import { Pane } from "../pane.js";
import { KnownPeople } from "./people.js";

const pauseMs = 150;
const foundMax = 50;
/** More words and spaces than a row can show. */
const partsMax = 80;

/** @type {WeakMap<object, { chat: string, text: string }>} For who comes back from a result to look at the next. */
const opened = new WeakMap();

/** Searches what is on this device: all of it, or the chat that the address names. */
export class Search extends Pane {
    /** @type {import("../../history/entry.js").Entry[]} */
    #found = [];
    #text = "";
    #isComplete = true;
    /** @type {Parameters<typeof narrow>[0] | undefined} The latest search that has found all, until entries change. */
    #earlier;
    #changes = 0;
    /** Rising ends the search that is on its way. A letter that only narrows that waits for its results. */
    #runs = 0;
    #asked = "";
    #typed = Promise.resolve();
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    #timer;
    #field = make("input", { type: "search", autocomplete: "off" });
    #label = make("span", { class: "sr" });
    #back = tool("back", t("Back to chats"), { href: "#/", flip: true });
    #known = new KnownPeople(this.home);
    #chats = make("ul");
    #messages = make("ul");
    #scope = make("h2", { class: "over" });
    #results = make("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": t("Results") },
        make("div", { class: "rows" },
            make("h2", { class: "over" }, t("People and groups")), this.#chats,
            this.#scope, this.#messages,
            make("p", { class: "hint foot-note" }, t("Searched on this device."))));
    #title = make("h2");
    #none = make("div", { class: "none", hidden: true }, picture("scene", "scene", "", "0 0 240 84"), this.#title,
        make("p", {}, t("Roost searches what is on this device. Older messages may be on your others.")));

    begin() {
        fill(this, { class: "pane list", role: "search" }, make("h1", { class: "sr" }, t("Search")),
            make("div", { class: "bar" }, this.#back,
                make("label", { class: "find grow" }, icon("search", "s"), this.#label, this.#field)),
            this.#results, this.#none);
        this.listen(this.#field, "input", () => this.#plan());
        this.listen(this.#messages, "click", () => opened.set(this.home, { chat: this.name, text: this.#text }));
        this.listen(this.home, "entries", ({ detail }) => this.#forget(endedIn(detail)));
        this.listen(this.home, "history", () => this.#forget(new Set()));
        this.listen(window, "hashchange", () => this.#aim());
        this.#aim();
    }

    #plan() {
        const waits = isNarrower(this.#field.value, this.#asked);
        if (!waits) this.#runs++;
        clearTimeout(this.#timer);
        const timer = setTimeout(async () => {
            if (waits) await Promise.allSettled([this.#typed]);
            if (timer === this.#timer) this.#typed = this.#search();
        }, pauseMs);
        this.#timer = timer;
    }

    #aim() {
        const { home } = this;
        const [place, chat = ""] = route();
        if (place !== "search") return;
        this.name = chat;
        this.#earlier = undefined;
        const label = chat ? t("Search in {title}", { title: home.titleOf(chat) }) : t("Search chats and messages");
        const back = chat ? t("Close") : t("Back to chats");
        this.#label.textContent = label;
        this.#scope.textContent = chat ? label : t("Messages");
        fill(this.#back, { href: chat ? pathTo("chat", chat) : "#/", "aria-label": back, title: back });
        const last = opened.get(home);
        opened.delete(home);
        if (last?.chat === chat) this.#field.value = last.text;
        this.#field.placeholder = chat && label;
        this.#field.focus();
        this.#field.select();
        void this.#search();
    }

    /** @param {Set<number>} keys */
    #forget(keys) {
        this.#earlier = undefined;
        this.#changes++;
        if (!this.#found.some(({ key }) => keys.has(key))) return;
        this.#found = this.#found.filter(({ key }) => !keys.has(key));
        this.draw();
        // A search that is on its way would show them again.
        void this.#search();
    }

    async #search() {
        const [text, { database }] = [this.#field.value.trim(), this.home.client];
        const [run, changes] = [++this.#runs, this.#changes];
        this.#asked = text;
        const known = this.#earlier && narrow(this.#earlier, text);
        const found = known ?? [];
        const show = (/** @type {boolean} */ isComplete) => {
            [this.#text, this.#found, this.#isComplete] = [text, found.slice(0, foundMax), isComplete];
            this.draw();
        };
        for await (const more of known ? [] : search(database, text, this.name || undefined)) {
            if (run !== this.#runs || this.isGone) return;
            if (found.push(...more) >= foundMax) break;
            if (more.length > 0) show(false);
        }
        if (run !== this.#runs) return;
        if (found.length < foundMax && changes === this.#changes) this.#earlier = { query: text, found };
        show(true);
    }

    draw() {
        const { home } = this;
        const [wanted, matches] = [this.#text, matcher(this.#text)];
        const people = wanted ? this.#known.matching(wanted).map(({ key }) => key) : [];
        const chats = [...new Set([...home.list.map(({ name }) => name), ...people])]
            .map((name) => ({ key: name, name, title: home.titleOf(name), time: "", text: "" }))
            .filter(({ name, title }) => wanted && !this.name && matches(`${title} ${name}`));
        const messages = this.#found.map((entry) => ({
            key: `${entry.key}`, name: entry.chat, title: home.titleOf(entry.chat),
            time: listTime(entry.atMs, home.client.now()),
            speaker: home.speakerOf(entry.author, entry.atMs),
            text: preview(home, entry),
        }));
        follow(this.#chats, chats, (item) => this.#row(item));
        follow(this.#messages, messages, (item) => this.#row(item));
        for (const rows of [this.#chats, this.#messages]) {
            /** @type {HTMLElement} */ (rows.previousElementSibling).hidden = rows.childElementCount === 0;
        }
        const isEmpty = Boolean(wanted) && this.#isComplete && chats.length + messages.length === 0;
        this.#none.hidden = !isEmpty;
        this.#results.hidden = isEmpty;
        this.#title.textContent = t("No “{text}” here", { text: this.#text });
    }

    /** @param {{ key: string, name: string, title: string, time: string, text: string, speaker?: string }} item */
    #row({ key, name, title, time, text, speaker }) {
        /** @param {string} classes @param {string} text @param {HTMLElement} [time] */
        const line = (classes, text, time) => make("span", { class: "line" },
            make("span", { class: `${classes} cut`, dir: "auto" },
                time ? [] : [make("bdi", {}, speaker), ": "], marked(text, this.#text)), time);
        const href = text ? pathTo("chat", name, key) : pathTo("chat", name);
        return make("li", {}, make("a", { class: "row", href }, egg(name, title),
            make("span", { class: "grow" }, line("name", title, make("time", {}, time)), text && line("last", text))));
    }
}

/**
 * Marks the words in which the search has found something.
 *
 * @param {string} text
 * @param {string} wanted
 */
function marked(text, wanted) {
    const words = wordsOf(wanted);
    const isFound = (/** @type {string} */ part) => words.some((word) => fold(part).includes(word));
    const parts = text.split(/([\s。，、]+)/);
    // A long message begins shortly before the place.
    const first = Math.max(0, parts.findIndex(isFound));
    const start = parts.slice(0, first).join("").length > 30 ? first - 2 : 0;
    /** @type {(string | HTMLElement)[]} */
    const shown = start > 0 ? ["…"] : [];
    for (const part of parts.slice(start, start + partsMax)) {
        // Found words with only a space between them share a mark.
        const before = shown.at(-2);
        if (!isFound(part)) shown.push(part);
        else if (before instanceof HTMLElement) before.append(...shown.splice(-1), part);
        else shown.push(make("mark", {}, part));
    }
    return shown;
}

customElements.define("roost-search", Search);
