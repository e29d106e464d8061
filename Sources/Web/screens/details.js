import { ask, fillIn, toast } from "./dialogs.js";
import { isGroup } from "./home.js";
import { egg, fill, make, refill, tool } from "./make.js";
import { Pane } from "./pane.js";
import { action, choice, person, section, selection } from "./parts.js";
import { go, pathTo } from "./route.js";
import { compareSafetyNumber } from "./safety.js";
import { lastSeen, lifetimes, plural, span } from "./words.js";

/** @param {string} text User names, as somebody types them. */
export const namesIn = (text) => text.toLowerCase().split(/[\s,]+/).filter(Boolean);

/** What belongs to a conversation: the person or the members, and what one may change. */
export class Details extends Pane {
    #page = make("div");
    #state = "";
    /** The server tells the secret of a link only when the link is made. */
    #link = "";

    /**
     * @param {import("./home.js").Home} home
     * @param {string} name
     */
    constructor(home, name) {
        super(home);
        this.name = name;
    }

    begin() {
        const { home, name } = this;
        const close = tool("close", "Close details", { href: pathTo("chat", name) });
        fill(this, { class: "pane side", role: "region", "aria-label": `Details of ${home.titleOf(name)}` },
            make("div", { class: "bar" }, close),
            make("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": "Details" },
                this.alert, this.#page));
        if (isGroup(name)) void this.attempt(() => home.refresh(name));
        close.focus();
    }

    draw() {
        const { home, name } = this;
        const { lifetimeS, isMuted, isPinned } = home.chats.get(name) ?? {};
        const { verified, strangers, unconfirmed } = home.client.trust;
        const members = home.known.get(name)?.members?.map((/** @type {any} */ { user }) => home.titleOf(user));
        const state = JSON.stringify([
            home.known.get(name), home.presence.get(name), lifetimeS, isMuted, isPinned, this.#link, members,
            verified, strangers.get(name), unconfirmed.get(name),
        ]);
        if (state === this.#state) return;
        this.#state = state;
        refill(this.#page, isGroup(name) ? this.#group() : this.#person());
    }

    #common() {
        const { home, name } = this;
        const { lifetimeS = 0, isMuted = false, isPinned = false } = home.chats.get(name) ?? {};
        const times = lifetimes.includes(lifetimeS) ? lifetimes : [...lifetimes, lifetimeS];
        return [
            section("", [selection({
                symbol: "timer", text: "Disappear after", value: lifetimeS,
                options: times.map((seconds) => ({ value: seconds, text: seconds ? span(seconds) : "Never" })),
                change: (lifetimeS) => void home.client.send({
                    to: name, kind: "LIFETIME_CHANGE", body: { text: "" }, ...(lifetimeS ? { lifetimeS } : {}),
                }),
            })], "Everybody here can change this. It counts for what is written from then on."),
            section("", [
                choice({
                    symbol: "mute", text: "Muted", isOn: isMuted,
                    change: (isMuted) => home.client.keep(name, { isMuted }),
                }),
                choice({
                    symbol: "pin", text: "Pinned", isOn: isPinned,
                    change: (isPinned) => home.client.keep(name, { isPinned }),
                }),
            ]),
        ];
    }

    #person() {
        const { home, name } = this;
        const { state, lastSeenMs } = home.presence.get(name) ?? {};
        const first = home.shortName(name);
        const status = state === "ONLINE" ? ", online"
            : lastSeenMs ? `, ${lastSeen(Number(lastSeenMs), home.client.now())}` : "";
        const addContact = async () => {
            if (await this.attempt(() => home.api.put(`contacts/${name}`))) toast("Added to your contacts");
        };
        return [
            make("div", { class: "hero" }, egg(name, home.titleOf(name), "l"),
                make("h1", { dir: "auto" }, home.titleOf(name)), make("p", { class: "soft small" }, name + status)),
            section("", [action({
                symbol: "shield", text: "Safety number", act: () => compareSafetyNumber(home, name),
                value: home.client.trust.verified.includes(name) ? "Compared" : "Not compared",
            })]),
            ...this.#common(),
            section("", [action({ symbol: "invite", text: "Add to contacts", act: addContact })]),
            section("", [
                action({ symbol: "trash", text: "Erase this chat for both", isBad: true, act: () => this.#erase() }),
                action({ symbol: "block", text: `Block ${first}`, isBad: true, act: () => this.#block() }),
            ]),
        ];
    }

    async #erase() {
        const { home, name } = this;
        const answer = await ask({
            title: "Erase this chat for both?", keep: "Keep it",
            choices: [{ value: "erase", text: "Erase it", isBad: true }],
            text: `All messages between you and ${home.shortName(name)} are deleted, here and there.`,
        });
        if (!answer) return;
        await this.attempt(async () => {
            await home.api.delete(`conversations/${name}`);
            await home.client.send({ to: name, kind: "ERASURE", body: { text: "" } });
        });
    }

    async #block() {
        const first = this.home.shortName(this.name);
        const answer = await ask({
            title: `Block ${first}?`, text: `Nothing that ${first} writes comes to you. Nobody tells ${first}.`,
            keep: "Do not block", choices: [{ value: "block", text: "Block", isBad: true }],
        });
        if (answer && await this.attempt(() => this.home.api.put(`blocks/${this.name}`))) toast("Blocked");
    }

    /**
     * Changes the group, then shows what it has become.
     *
     * @param {() => Promise<unknown>} act
     */
    async #change(act) {
        await act();
        await this.home.refresh(this.name);
    }

    #group() {
        const { home, name } = this;
        /** @type {{ members: { user: string, admin: boolean }[], hasLink: boolean }} */
        const { members: shown, hasLink } = { members: [], hasLink: false, ...home.known.get(name) };
        // The person agrees to the list that gets the keys, whatever else the server shows.
        const members = home.client.trust.unconfirmed.get(name)
            ?.map((user) => ({ user, admin: shown.some((member) => member.user === user && member.admin) })) ?? shown;
        const isAdmin = members.some(({ user, admin }) => user === home.user && admin);
        const title = home.titleOf(name);
        const strangers = home.client.trust.strangers.get(name) ?? [];
        const path = `groups/${name}`;
        const rename = () => fillIn({
            title: "Name of the group", fields: [{ label: "Name", value: title }], deed: "Save",
            hint: "Everybody in it sees the name.",
            save: ([text]) => this.#change(() => home.api.patch(path, { name: text })),
        });
        const add = () => fillIn({
            title: "Add people", fields: [{ label: "User names" }], hint: "With spaces between them.", deed: "Add",
            save: ([text]) => this.#change(() => home.client.addMembers(name, namesIn(text))),
        });
        return [
            make("div", { class: "hero" }, egg(name, title, "l"), make("h1", { dir: "auto" }, title),
                make("p", { class: "soft small" }, plural(members.length, "member", "members")),
                isAdmin && make("button", { class: "text-btn small", type: "button", click: rename }, "Rename")),
            section("Members", [
                isAdmin && action({ symbol: "invite", text: "Add people", act: add }),
                ...members.map(({ user, admin }) => make("button", {
                    class: "row", type: "button", id: `member-${user}`, click: () => this.#manage(user, admin, isAdmin),
                }, person(home, user, strangers.includes(user) && "Not added by a member: reads nothing"),
                admin && make("span", { class: "val" }, "Admin"))),
            ]),
            isAdmin && this.#invitation(hasLink),
            ...this.#common(),
            section("", [action({ symbol: "leave", text: "Leave the group", isBad: true, act: () => this.#leave() })]),
        ];
    }

    /** @param {boolean} hasLink */
    #invitation(hasLink) {
        const { home, name } = this;
        const makeLink = () => this.attempt(() => this.#change(async () => {
            const { secret } = await home.client.openLink(name);
            this.#link = `${location.origin}${location.pathname}${pathTo("join", name, secret)}`;
        }));
        const end = () => this.attempt(() => this.#change(async () => {
            await home.client.closeLink(name);
            this.#link = "";
        }));
        const copy = async () => {
            await navigator.clipboard.writeText(this.#link);
            toast("Copied");
        };
        return section("Invite link", [
            this.#link && make("p", { class: "row link" }, this.#link),
            this.#link && action({ symbol: "copy", text: "Copy the link", act: copy }),
            action({ symbol: "link", text: hasLink ? "Make a new link" : "Make a link", act: makeLink }),
            hasLink && action({ symbol: "close", text: "Switch the link off", isBad: true, act: end }),
        ], "Everybody who has the link can come in and read, and while it is on, the server could let somebody in "
            + "too. A new link ends the old one.");
    }

    /**
     * What one can do with a member.
     *
     * @param {string} user
     * @param {boolean} isTheirs Whether the member is an admin.
     * @param {boolean} isAdmin Whether the person is one.
     */
    async #manage(user, isTheirs, isAdmin) {
        const { api, user: me } = this.home;
        if (user === me) return;
        const path = `groups/${this.name}`;
        const answer = !isAdmin ? "write" : await ask({
            title: this.home.titleOf(user), text: `${user}, in this group`, keep: "Close",
            choices: [
                { value: "remove", text: "Remove", isBad: true },
                { value: "role", text: isTheirs ? "Make a plain member" : "Make an admin" },
                { value: "write", text: "Write" },
            ],
        });
        if (answer === "write") go("chat", user);
        const remove = () => this.home.client.removeMember(this.name, user);
        if (answer === "remove") await this.attempt(() => this.#change(remove));
        if (answer === "role") {
            const method = isTheirs ? "DELETE" : "PUT";
            await this.attempt(() => this.#change(() => api.request(method, `${path}/admins/${user}`)));
        }
    }

    async #leave() {
        const answer = await ask({
            title: "Leave the group?", text: "You get no more of its messages. What you have stays.", keep: "Stay",
            choices: [{ value: "leave", text: "Leave", isBad: true }],
        });
        const path = `groups/${this.name}/members/${this.home.user}`;
        if (answer && await this.attempt(() => this.home.api.delete(path))) go("chat", this.name);
    }
}

customElements.define("roost-details", Details);
