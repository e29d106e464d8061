import { ask, toast } from "../../elements/dialogs.js";
import { fillIn } from "../../elements/fill-in.js";
import { egg, fill, make, refill, tool } from "../../elements/make.js";
import { action, choice, person, section } from "../../elements/parts.js";
import { selection } from "../../elements/selection.js";
import { flags } from "../../history/choices.js";
import { isolate, t, tCount } from "../../languages/text.js";
import { go, pathTo } from "../../wording/route.js";
import { lastSeen } from "../../wording/last-seen.js";
import { lifetimes, span } from "../../wording/words.js";
import { barrierSentence } from "../chat/barrier.js";
import { makePoll } from "../chat/polls.js";
import { richText } from "../chat/rich-text.js";
import { switchTo } from "../chat/stars.js";
import { isGroup } from "../home/home.js";
import { choosePeople } from "../list/people.js";
import { Pane } from "../pane.js";
import { portraitButtons } from "../settings/portrait-choice.js";
import { askToErase, deleteChat } from "./chat-removal.js";
import { exportChat } from "./export-chat.js";
import { linkOf, linkSection } from "./group-link.js";
import { describe, setAdminsOnly } from "./group-settings.js";
import { compareSafetyNumber } from "./safety.js";

/** What belongs to a conversation: the person or the members, and what one may change. */
export class Details extends Pane {
    #page = make("div");
    #state = "";

    begin() {
        const { home, name } = this;
        const close = tool("close", t("Close details"), { href: pathTo("chat", name) });
        const label = t("Details of {title}", { title: home.titleOf(name) });
        fill(this, { class: "pane side", role: "region", "aria-label": label },
            make("div", { class: "bar" }, close),
            make("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": t("Details") },
                this.alert, this.#page));
        if (isGroup(name)) void this.attempt(() => home.refresh(name));
        close.focus();
    }

    draw() {
        const { home, name } = this;
        const { lifetimeS, isMuted, isPinned, isArchived } = home.chats.get(name) ?? {};
        const { verified, strangers, unconfirmed } = home.client.trust;
        const members = home.known.get(name)?.members?.map((/** @type {any} */ { user }) => home.titleOf(user));
        const state = JSON.stringify([
            { ...home.known.get(name), atMs: 0 }, home.presence.get(name), lifetimeS, isMuted, isPinned, isArchived,
            linkOf(home, name), members, home.barrierOf(name), verified, strangers.get(name), unconfirmed.get(name),
        ]);
        if (state === this.#state) return;
        this.#state = state;
        refill(this.#page,
            home.known.get(name)?.isGone ? this.#gone() : isGroup(name) ? this.#group() : this.#person());
    }

    /** @param {string} status @param {...import("../../elements/make.js").Child} more */
    #hero(status, ...more) {
        const title = this.home.titleOf(this.name);
        return make("div", { class: "hero" }, egg(this.name, title, "l"), make("h1", { dir: "auto" }, title),
            make("p", { class: "soft small" }, status), more);
    }

    #gone() {
        return [this.#hero(barrierSentence(this.home, this.name)), ...this.#common(), this.#endings()];
    }

    /** @param {...import("../../elements/make.js").Child} more */
    #endings(...more) {
        const { home, name } = this;
        const save = () => this.attempt(() => exportChat(home, name));
        const remove = () => this.attempt(() => deleteChat(home, name));
        return section("", [
            action({ symbol: "download", text: t("Export chat"), act: save }),
            action({ symbol: "trash", text: t("Delete for me"), isBad: true, act: remove }), ...more,
        ]);
    }

    #common() {
        const { home, name } = this;
        const chat = home.chats.get(name);
        const { lifetimeS = 0 } = chat ?? {};
        /** @param {keyof typeof flags} kind @param {string} symbol @param {string} text */
        const mark = (kind, symbol, text, hint = "") => choice({
            symbol, text, hint, isOn: chat?.[flags[kind]] ?? false,
            change: (isOn) => this.attempt(() => switchTo(home, [{ chat: name, kind, isOn }])),
        });
        const times = lifetimes.includes(lifetimeS) ? lifetimes : [...lifetimes, lifetimeS];
        return [
            !home.barrierOf(name) && section("", [selection({
                symbol: "timer", text: t("Disappear after"), value: lifetimeS,
                options: times.map((seconds) => ({ value: seconds, text: seconds ? span(seconds) : t("Never") })),
                change: (lifetimeS) =>
                    void home.client.send({ to: name, kind: "LIFETIME_CHANGE", body: { text: "" }, lifetimeS }),
            })], t("Everybody here can change this. It counts for what is written from then on.")),
            section("", [
                mark("mute", "mute", t("Muted")),
                mark("top", "pin", t("Pinned")),
                mark("archive", "archive", t("Archived"), t("A new message brings it back, unless it is muted.")),
            ], t("These count on all your browsers.")),
        ];
    }

    #person() {
        const { home, name } = this;
        const { state, lastSeenMs } = home.presence.get(name) ?? {};
        const isBlocked = home.barrierOf(name) === "blocked";
        const status = isBlocked ? t("Blocked") : state === "ONLINE" ? t("online")
            : lastSeenMs && lastSeen(Number(lastSeenMs), home.client.now());
        const erase = () => this.attempt(() => askToErase(home, name));
        const unblock = () => this.attempt(() => home.setBlocked(name, false));
        const title = home.titleOf(name);
        const addContact = async () => {
            if (await this.attempt(() => home.api.put(`contacts/${name}`))) toast(t("Added to your contacts"));
        };
        return [
            this.#hero([isolate(name), status].filter(Boolean).join(" · ")),
            section("", [action({
                symbol: "shield", text: t("Safety number"), act: () => compareSafetyNumber(home, name),
                value: home.client.trust.verified.includes(name) ? t("Compared") : t("Not compared"),
            })]),
            ...this.#common(),
            !isBlocked && section("", [
                action({ symbol: "poll", text: t("New poll"), act: () => makePoll(home, name) }),
                action({ symbol: "invite", text: t("Add to contacts"), act: addContact }),
            ]),
            this.#endings(
                !isBlocked && action({ symbol: "trash", text: t("Erase this chat for both"), isBad: true, act: erase }),
                action({
                    symbol: "block", isBad: !isBlocked, act: isBlocked ? unblock : () => this.#block(),
                    text: isBlocked ? t("Unblock {name}", { name: title }) : t("Block {name}", { name: title }),
                })),
        ];
    }

    async #block() {
        const name = this.home.titleOf(this.name);
        const answer = await ask({
            title: t("Block {name}?", { name }),
            text: t("Nothing that {name} writes comes to you. Nobody tells {name}.", { name }),
            keep: t("Do not block"), choices: [{ value: "block", text: t("Block"), isBad: true }],
        });
        if (answer && await this.attempt(() => this.home.setBlocked(this.name, true))) toast(t("Blocked"));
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
        const shown = home.membersOf(name);
        // The person agrees to the list that gets the keys, whatever else the server shows.
        const members = home.client.trust.unconfirmed.get(name)
            ?.map((user) => ({ user, admin: shown.some((member) => member.user === user && member.admin) })) ?? shown;
        const isAdmin = members.some(({ user, admin }) => user === home.user && admin);
        const title = home.titleOf(name);
        const strangers = home.client.trust.strangers.get(name) ?? [];
        const path = `groups/${name}`;
        const rename = () => fillIn({
            title: t("Name of the group"), fields: [{ label: t("Name"), value: title }], deed: t("Save"),
            hint: t("Everybody in it sees the name."),
            save: ([text]) => this.#change(() => home.api.patch(path, { name: text })),
        });
        const add = () => choosePeople(home, name, {
            title: t("Add people"), deed: t("Add"),
            take: (names) => this.#change(() => home.client.addMembers(name, names)),
        });
        const uninvite = () => choosePeople(home, name, {
            title: t("Withdraw an invitation"), hint: t("The members are told."), deed: t("Withdraw"),
            take: (names) => this.#change(async () => {
                for (const user of names) await home.client.uninvite(name, user);
            }),
        });
        return [
            this.#hero(tCount(members.length, "{count} member", "{count} members"),
                isAdmin && make("button", { class: "text-btn small", type: "button", click: rename }, t("Rename")),
                isAdmin && portraitButtons(home, name)),
            this.#settings(isAdmin),
            section(t("Members"), [
                isAdmin && action({ symbol: "invite", text: t("Add people"), act: add }),
                ...members.map(({ user, admin }) => make("button", {
                    class: "row", type: "button", id: `member-${user}`, click: () => this.#manage(user, admin, isAdmin),
                }, person(home, user, strangers.includes(user) && t("Not added by a member: reads nothing")),
                admin && make("span", { class: "val" }, t("Admin")))),
                isAdmin && action({ symbol: "close", text: t("Withdraw an invitation"), act: uninvite }),
            ]),
            isAdmin && linkSection(home, name, (act) => this.attempt(() => this.#change(act))),
            ...this.#common(),
            this.#endings(
                action({ symbol: "leave", text: t("Leave the group"), isBad: true, act: () => this.#leave() })),
        ];
    }

    /** @param {boolean} isAdmin */
    #settings(isAdmin) {
        const { home, name } = this;
        const { description, writers } = home.known.get(name) ?? {};
        // An earlier release of the nodes has no settings.
        if (description === undefined || !(description || isAdmin)) return undefined;
        const change = async (/** @type {boolean} */ isOn) => {
            await this.attempt(() => setAdminsOnly(home, name, isOn));
            // After a failure the switch goes back.
            this.#state = "";
            this.draw();
        };
        return section(t("About this group"), [
            description && make("div", { class: "row" },
                make("p", { class: "about grow", dir: "auto" }, richText(description))),
            isAdmin && action({ symbol: "edit", text: t("Edit the description"), act: () => describe(home, name) }),
            isAdmin && choice({ symbol: "lock", text: t("Only admins write"), isOn: !!writers, change }),
        ]);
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
            more: [this.home.known.get(this.name)?.hasLink
                && make("p", { class: "hint" }, t("Whoever is removed can come back by the link until you end it."))],
            title: this.home.titleOf(user), text: t("{name}, in this group", { name: user }), keep: t("Close"),
            choices: [
                { value: "remove", text: t("Remove"), isBad: true },
                { value: "role", text: isTheirs ? t("Make a plain member") : t("Make an admin") },
                { value: "write", text: t("Write") },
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
            title: t("Leave the group?"), text: t("You get no more of its messages. What you have stays."),
            keep: t("Stay"),
            choices: [{ value: "leave", text: t("Leave"), isBad: true }],
        });
        const path = `groups/${this.name}/members/${this.home.user}`;
        if (answer && await this.attempt(() => this.#change(() => this.home.api.delete(path)))) go("chat", this.name);
    }
}

customElements.define("roost-details", Details);
