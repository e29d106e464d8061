import { toast } from "../../elements/dialogs.js";
import { egg, fill, follow, icon, instead, make } from "../../elements/make.js";
import { field, head, person } from "../../elements/parts.js";
import { locale, t } from "../../languages/text.js";
import { readNames } from "../../typing/people.js";
import { matcher } from "../../typing/search.js";
import { go, pathTo } from "../../wording/route.js";
import { list } from "../../wording/words.js";
import { isGroup } from "../home/home.js";
import { Pane } from "../pane.js";
import { findPerson, naming } from "./finding.js";

/** A list of the people whom one knows: contacts, and those with a conversation. */
class People extends Pane {
    people = make("ul");
    /** @type {string[]} */
    #contacts = [];

    async loadContacts() {
        // Offline, the list has the people with a conversation.
        await this.attempt(async () => (this.#contacts = (await this.home.api.get("contacts")).contacts));
        this.draw();
    }

    /** Those whose names contain a text, by name. */
    known(text = "") {
        const { home } = this;
        const matches = matcher(text);
        const names = new Set([...this.#contacts, ...home.chats.keys()]);
        return [...names].filter((name) => !isGroup(name) && name !== home.user)
            .map((name) => ({ key: name, title: home.titleOf(name) }))
            .filter(({ key, title }) => matches(`${title} ${key}`))
            .sort((a, b) => a.title.localeCompare(b.title, locale));
    }
}

/** Finds somebody by the whole user name, e-mail address or number, or among the people one knows. */
export class NewChat extends People {
    #field = make("input", {
        type: "search", placeholder: t("Name, e-mail or number"), autocomplete: "off", autocapitalize: "none",
    });
    #invite = make("a", { class: "row", href: "#/settings/invite" }, fill(egg("~", "", "s"), {}, icon("invite", "s")),
        make("span", { class: "name" }, t("Invite somebody")));

    begin() {
        const submit = instead(() => this.attempt(() => this.#find()));
        const group = fill(egg("~", "", "s"), {}, icon("users", "s"));
        fill(this, { class: "pane list", role: "region", "aria-label": t("New chat") },
            head(t("New chat"), { href: "#/", label: t("Back to chats") }),
            make("form", { class: "rows", submit },
                make("label", { class: "find" }, icon("search", "s"),
                    make("span", { class: "sr" }, t("Name, e-mail or number")), this.#field), this.alert),
            make("div", { class: "scroll", tabindex: -1 }, make("div", { class: "rows" },
                make("a", { class: "row", href: "#/new-group" }, group,
                    make("span", { class: "name" }, t("New group"))),
                this.#invite, make("h2", { class: "over" }, t("People you know")), this.people,
                make("p", { class: "hint foot-note" },
                    t("Others you find by their whole name: type it and press Enter. Nobody is listed.")))));
        this.listen(this.#field, "input", () => {
            // A number reads from left to right in every language.
            this.#field.dir = this.#field.value ? "auto" : "";
            this.draw();
        });
        void this.loadContacts();
        this.#field.focus();
    }

    draw() {
        this.#invite.hidden = !this.home.mayInvite;
        follow(this.people, this.known(this.#field.value.trim()), ({ key }) =>
            make("li", {}, make("a", { class: "row", href: pathTo("chat", key) }, person(this.home, key, key))));
    }

    async #find() {
        const text = this.#field.value.trim();
        if (!text) return;
        const found = await findPerson(this.home.api, text);
        this.home.learn(found.user, found);
        go("chat", found.user);
    }
}

/** Makes a group of people whom one knows, or whose names one types. */
export class NewGroup extends People {
    /** @type {Set<string>} */
    #chosen = new Set();
    #name = make("input", { id: "group-name", maxlength: 60, required: true, autocomplete: "off" });
    #others = make("input", { id: "group-others", dir: "ltr", autocomplete: "off", autocapitalize: "none" });

    begin() {
        const submit = instead(() => this.attempt(() => this.#create()));
        const others = field(t("Others"), this.#others, t("User names, with spaces between them"));
        others.classList.add("set");
        const name = field(t("Name"), this.#name);
        name.classList.add("set");
        const people = make("fieldset", { class: "rows" }, make("legend", { class: "over" }, t("Who comes in?")),
            this.people);
        const form = make("form", { class: "pane", submit },
            head(t("New group"), { href: "#/new", label: t("Back") },
                make("button", { class: "btn main" }, t("Create"))),
            this.alert, name, make("div", { class: "scroll", tabindex: -1 }, people, others));
        fill(this, { class: "pane list", role: "region", "aria-label": t("New group") }, form);
        void this.loadContacts();
        this.#name.focus();
    }

    draw() {
        follow(this.people, this.known(), ({ key }) => {
            const change = () => void (box.checked ? this.#chosen.add(key) : this.#chosen.delete(key));
            const box = make("input", { type: "checkbox", checked: this.#chosen.has(key), change });
            return make("li", {}, make("label", { class: "row" }, person(this.home, key), box));
        });
    }

    async #create() {
        const { home } = this;
        const members = [...new Set([...readNames(this.#others.value), ...this.#chosen])];
        const title = this.#name.value.trim();
        const group = await naming(home.api, members, (names) => home.client.createGroup(title, names));
        home.learn(group.group, group);
        /** @type {string[]} */
        const invited = group.invited ?? [];
        const names = list(invited.map((name) => home.titleOf(name)));
        if (names) toast(t("Invited: {names}", { names }));
        go("chat", group.group);
    }
}

customElements.define("roost-new-chat", NewChat);
customElements.define("roost-new-group", NewGroup);
