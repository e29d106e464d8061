import { openForm } from "../../elements/dialogs.js";
import { fill, follow, make } from "../../elements/make.js";
import { field, person } from "../../elements/parts.js";
import { locale, t } from "../../languages/text.js";
import { readNames } from "../../typing/people.js";
import { matcher } from "../../typing/search.js";
import { isGroup } from "../home/home.js";
import { Pane } from "../pane.js";
import { mistake, naming } from "./finding.js";

/** @typedef {import("../home/home.js").Home} Home */

/** Each name that is asked for, or shown, costs a request that counts against a limit. */
const namedMax = 200;

/**
 * Those with a conversation, and the members of one's groups. Small groups come first.
 *
 * @param {Home} home
 * @param {string[]} [contacts]
 */
function acquaintances(home, contacts = []) {
    const circles = [...home.chats.keys()]
        .map((name) => (isGroup(name) ? home.membersOf(name).map(({ user }) => user) : [name]))
        .sort((a, b) => a.length - b.length);
    return [...new Set([...contacts, ...circles.flat()])].filter((name) => name !== home.user && !home.barrierOf(name));
}

/** @param {Home} home @returns {Promise<string[]>} Offline there are none. */
export const contactsOf = (home) => home.api.get("contacts").then(({ contacts }) => contacts, () => []);

/** @param {Home} home @param {string[]} contacts The chats of the list, and then people with whom there is none yet. */
export function recipients(home, contacts) {
    const listed = new Set(home.list.map(({ name }) => name));
    return [...listed, ...acquaintances(home, contacts).filter((name) => !listed.has(name)).slice(0, namedMax)];
}

const howToChoose = () => t("Choose a person in the list, or type a user name under “Others”.");

/** The people whom one knows: contacts, those with a conversation, and the members of one's groups. */
export class KnownPeople {
    #home;
    /** @type {string[]} */
    #contacts = [];

    /** @param {Home} home It tells `change` when the contacts are here. */
    constructor(home) {
        this.#home = home;
        void contactsOf(home).then((contacts) => {
            this.#contacts = contacts;
            home.note();
        });
    }

    /** @param {string} text Those whose names have all its words, by name. @param {string[]} [without] */
    matching(text, without = []) {
        const home = this.#home;
        const [matches, hidden] = [matcher(text), new Set(without)];
        const storedName = (/** @type {string} */ user) => home.known.get(user)?.displayName;
        return acquaintances(home, this.#contacts).filter((name) => !hidden.has(name))
            .map((key, i) => ({ key, title: (i < namedMax ? home.titleOf(key) : storedName(key)) || key }))
            .filter(({ key, title }) => matches(`${title} ${key}`)).slice(0, namedMax)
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

    /** The user names, some as they were typed. Refuses a search without a choice: as a name it may be a stranger's. */
    chosen() {
        const [text, others] = [this.#filter.value.trim(), readNames(this.#others.value)];
        if (text && others.length === 0 && !this.#known.matching(text).some(({ key }) => this.#ticked.has(key))) {
            throw mistake(`${t("Nobody is chosen for “{text}”.", { text })} ${howToChoose()}`);
        }
        return [...new Set([...others, ...this.#ticked])];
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
        const members = this.home.membersOf(this.name).map(({ user }) => user);
        const found = this.#known.matching(this.#filter.value, members);
        const ticked = [...this.#ticked].filter((name) => !found.some(({ key }) => key === name))
            .map((key) => ({ key, title: this.home.titleOf(key) }));
        this.#search.hidden = this.#list.hidden = !this.#filter.value && found.length + ticked.length === 0;
        follow(this.#rows, [...found, ...ticked], ({ key }) => {
            const change = () => void (box.checked ? this.#ticked.add(key) : this.#ticked.delete(key));
            const box = make("input", { type: "checkbox", checked: this.#ticked.has(key), change });
            return make("li", {}, make("label", { class: "row" }, person(this.home, key, key), box));
        });
    }
}

customElements.define("roost-people-choice", PeopleChoice);

/**
 * Asks for people who are not in a group.
 *
 * @param {Home} home
 * @param {string} group
 * @param {{ title: string, hint?: string, deed: string, take: (names: string[]) => Promise<unknown> }} question
 */
export function choosePeople(home, group, { title, hint, deed, take }) {
    const people = new PeopleChoice(home, group);
    openForm({
        title, deed, content: [make("div", {}, people), hint && make("p", { class: "hint" }, hint)],
        async save() {
            const names = people.chosen();
            if (names.length === 0) throw mistake(howToChoose());
            await naming(home.api, names, take);
        },
    });
}
