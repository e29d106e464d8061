import { fill, follow, make } from "../../elements/make.js";
import { field, person } from "../../elements/parts.js";
import { locale, t } from "../../languages/text.js";
import { readNames } from "../../typing/people.js";
import { matcher } from "../../typing/search.js";
import { isGroup } from "../home/home.js";
import { Pane } from "../pane.js";

/** @typedef {import("../home/home.js").Home} Home */

/** The people whom one knows: contacts, those with a conversation, and the members of one's groups. */
export class KnownPeople {
    #home;
    /** @type {string[]} */
    #contacts = [];

    /** @param {Home} home It tells `change` when the contacts are here. Offline they are left out. */
    constructor(home) {
        this.#home = home;
        home.api.get("contacts").then(({ contacts }) => {
            this.#contacts = contacts;
            home.note();
        }, () => {});
    }

    /** @param {string} text Those whose names have all its words, by name. */
    matching(text) {
        const home = this.#home;
        const matches = matcher(text);
        const met = [...home.chats.keys()]
            .flatMap((name) => (isGroup(name) ? home.membersOf(name).map(({ user }) => user) : name));
        return [...new Set([...this.#contacts, ...met])]
            .filter((name) => name !== home.user && !home.known.get(name)?.isGone)
            .map((name) => ({ key: name, title: home.titleOf(name) }))
            .filter(({ key, title }) => matches(`${title} ${key}`))
            .sort((a, b) => a.title.localeCompare(b.title, locale));
    }
}

/** The part of a form in which one chooses people for a group. Its name is that of the group, if it exists. */
export class PeopleChoice extends Pane {
    #known = new KnownPeople(this.home);
    /** @type {Set<string>} */
    #ticked = new Set();
    #rows = make("ul");
    #filter = make("input", { id: "people-filter", type: "search", autocomplete: "off" });
    #others = make("input", { id: "group-others", dir: "ltr", autocomplete: "off", autocapitalize: "none" });
    #search = fill(field(t("Search"), this.#filter), { class: "field set" });
    #list = make("fieldset", { class: "rows" }, make("legend", { class: "over" }, t("People you know")), this.#rows);

    /** The user names, some of them as they were typed. */
    get chosen() {
        return [...new Set([...readNames(this.#others.value), ...this.#ticked])];
    }

    begin() {
        const others = field(t("Others"), this.#others, t("User names, with spaces between them"));
        // A dialog has margins of its own, and must keep its button in sight.
        const isInDialog = !!this.closest("dialog");
        for (const part of [this.#search, others]) part.classList.toggle("set", !isInDialog);
        this.#rows.classList.toggle("targets", isInDialog);
        fill(this, {}, make("div", {}, this.#search, this.#list, others));
        this.listen(this.#filter, "input", () => this.draw());
        // Enter would send the form without the person who was searched for.
        this.listen(this.#filter, "keydown", (event) => {
            if (event.key !== "Enter") return;
            event.preventDefault();
            /** @type {HTMLElement | null} */ (this.#rows.querySelector("input:not(:checked)"))?.focus();
        });
    }

    draw() {
        const members = new Set(this.home.membersOf(this.name).map(({ user }) => user));
        const all = this.#known.matching("").filter(({ key }) => !members.has(key));
        const found = new Set(this.#known.matching(this.#filter.value).map(({ key }) => key));
        this.#search.hidden = this.#list.hidden = all.length === 0;
        follow(this.#rows, all.filter(({ key }) => found.has(key) || this.#ticked.has(key)), ({ key }) => {
            const change = () => void (box.checked ? this.#ticked.add(key) : this.#ticked.delete(key));
            const box = make("input", { type: "checkbox", checked: this.#ticked.has(key), change });
            return make("li", {}, make("label", { class: "row" }, person(this.home, key, key), box));
        });
    }
}

customElements.define("roost-people-choice", PeopleChoice);
