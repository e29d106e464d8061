import { ChatList } from "./chat-list.js";
import { Details } from "./details.js";
import { ask, toast } from "./dialogs.js";
import { fill, icon, make, refill } from "./make.js";
import { NewChat, NewGroup } from "./new-chat.js";
import { Pane } from "./pane.js";
import { button } from "./parts.js";
import { Request } from "./request.js";
import { Room } from "./room.js";
import { go, goInstead, pathTo, route } from "./route.js";
import { Search } from "./search.js";
import { lookForRelease, watchReleases } from "./service-worker.js";
import { Settings } from "./settings.js";
import { SettingsPage } from "./settings-page.js";
import { explain } from "./words.js";

/** The name of a user, a group or a page. */
const namePattern = /^~?[a-z0-9._-]*[a-z0-9_-][a-z0-9._-]*$/;

/** The frame: lists, a conversation, and its details. The address says what is in it. */
export class House extends Pane {
    /** @type {{ list?: HTMLElement, main?: HTMLElement, side?: HTMLElement }} */
    #panes = {};
    #keys = { list: "", main: "", side: "" };
    /** @type {(() => void) | undefined} */
    #loadRelease;
    #skip = make("a", { class: "skip", href: "#write" }, "Skip to the message field");
    #banner = make("div", { class: "banner", role: "status", hidden: true });

    begin() {
        fill(this, { class: "app", role: "main" }, this.#skip);
        this.listen(this.#skip, "click", (event) => {
            event.preventDefault();
            document.getElementById("write")?.focus();
        });
        this.before(this.#banner);
        this.listen(window, "hashchange", () => this.#arrange());
        this.listen(document, "keydown", (event) => this.#press(event));
        this.listen(window, "online", () => this.home.client.hurry());
        this.listen(window, "offline", () => this.draw());
        this.listen(window, "focus", () => this.home.notifier.refresh());
        // An upgrade of the cluster ends each connection.
        this.listen(this.home, "online", lookForRelease);
        void watchReleases((load) => {
            this.#loadRelease = load;
            this.home.note();
        });
        this.#arrange();
    }

    disconnectedCallback() {
        super.disconnectedCallback();
        this.#banner.remove();
    }

    draw() {
        const { unread } = this.home;
        document.title = unread > 0 ? `(${unread}) Roost` : "Roost";
        if (this.#keys.main.startsWith("none")) this.#place("main", this.#emptyKey, () => this.#nothing());
        const { symbol = "", text = "", next = undefined } = this.#notice() ?? {};
        if (this.#banner.dataset.text === text) return;
        this.#banner.dataset.text = text;
        this.#banner.hidden = !text;
        refill(this.#banner, text ? [icon(symbol, "s"), make("span", {}, text), next] : []);
    }

    #notice() {
        const { problem, isAway } = this.home;
        if (problem) {
            const next = button("Start again", () => location.reload(), "text-btn");
            return { symbol: "alert", text: `Roost has stopped. ${problem}`, next };
        }
        if (isAway) {
            const reason = navigator.onLine ? "Connecting again…" : "You are offline.";
            return { symbol: "away", text: `${reason} What you write goes out later.` };
        }
        const next = this.#loadRelease && button("Load it", this.#loadRelease, "text-btn");
        return next && { symbol: "again", text: "A new version of Roost is ready.", next };
    }

    get #emptyKey() {
        return this.home.list.length > 0 ? "none chosen" : "none yet";
    }

    #arrange() {
        const { home } = this;
        const [place = "", name = "", detail = ""] = route();
        // Names become parts of requests. An address can come from anybody, as a link.
        if (name ? !namePattern.test(name) : ["chat", "request", "join"].includes(place)) return goInstead("");
        if (place === "join") {
            void this.#join(name, detail);
            return;
        }
        const hasMain = ["chat", "request"].includes(place) || (place === "settings" && name !== "");
        this.dataset.depth = detail === "details" ? "side" : hasMain ? "main" : "list";

        const list = ["settings", "search", "new", "new-group"].includes(place) ? place : "chats";
        this.#place("list", list, () => this.#list(list));

        // On a wide window a conversation stays while its person searches for another.
        const stays = ["search", "new", "new-group"].includes(place) && this.#keys.main.startsWith("chat ");
        const page = name || "profile";
        const main = place === "settings" ? `settings ${page}`
            : hasMain ? `${place} ${name}` : stays ? this.#keys.main : this.#emptyKey;
        this.#place("main", main, () => this.#main(place, place === "settings" ? page : name));
        home.show(place === "chat" ? name : "");
        this.#skip.hidden = !document.getElementById("write");

        const side = place === "chat" && detail === "details" ? name : "";
        if (side) this.#place("side", side, () => new Details(home, side));
        else {
            this.#panes.side?.remove();
            this.#panes.side = undefined;
            this.#keys.side = "";
        }
    }

    /**
     * Somebody has followed the invite link of a group.
     *
     * @param {string} group
     * @param {string} secret
     */
    async #join(group, secret) {
        const answer = await ask({
            title: "Do you want to come into this group?", keep: "Stay out",
            text: "Everybody in the group will see your name and what you write there.",
            choices: [{ value: "join", text: "Come in" }],
        });
        if (!answer) return goInstead("");
        try {
            this.home.learn(group, await this.home.client.joinGroup(group, secret));
            goInstead("chat", group);
        } catch (error) {
            toast(explain(error));
            goInstead("");
        }
    }

    /** @param {"list" | "main" | "side"} place @param {string} key @param {() => HTMLElement} build */
    #place(place, key, build) {
        if (this.#keys[place] === key && this.#panes[place]) return;
        const pane = build();
        this.#keys[place] = key;
        if (this.#panes[place]) this.#panes[place]?.replaceWith(pane);
        else this.append(pane);
        this.#panes[place] = pane;
    }

    /** @param {string} place */
    #list(place) {
        switch (place) {
            case "settings": return new Settings(this.home);
            case "search": return new Search(this.home);
            case "new": return new NewChat(this.home);
            case "new-group": return new NewGroup(this.home);
            default: return new ChatList(this.home);
        }
    }

    /** @param {string} place @param {string} name */
    #main(place, name) {
        if (place === "chat") return new Room(this.home, name);
        if (place === "request") return new Request(this.home, name);
        return place === "settings" ? new SettingsPage(this.home, name) : this.#nothing();
    }

    #nothing() {
        const keys = navigator.userAgent.includes("Mac") ? "⌘ K" : "Ctrl K";
        const content = this.home.list.length > 0 ? [
            make("p", {}, "Choose a chat",
                make("span", { class: "keys" }, ", or press ", make("kbd", {}, keys), " to search")),
        ] : [
            make("h1", { class: "big" }, "Whom would you like to write to?"),
            make("p", {}, "Ask for their user name, or tell them yours. You are ", make("b", {}, this.home.user),
                ` at ${location.host}.`),
            make("div", { class: "btns" },
                make("a", { class: "btn main", href: "#/new" }, icon("compose", "s flip"), "New chat")),
        ];
        return make("section", { class: "pane room", "aria-label": "Conversation" },
            make("div", { class: "none" }, content));
    }

    /** @param {KeyboardEvent} event */
    #press(event) {
        if (document.querySelector("dialog[open]")) return;
        const target = /** @type {HTMLElement} */ (event.target);
        const isCommand = event.ctrlKey || event.metaKey;
        if (isCommand && event.key.toLowerCase() === "k") go("search");
        else if (event.key === "F6") this.#nextPane(event.shiftKey ? -1 : 1);
        else if (event.altKey && ["ArrowUp", "ArrowDown"].includes(event.key) && target.closest(".list, .composer")) {
            this.#step(event.key === "ArrowUp" ? -1 : 1, event.shiftKey);
        } else if (event.key === "Escape" && this.#keys.side) {
            go("chat", this.#keys.side);
            document.getElementById("write")?.focus();
        } else return;
        event.preventDefault();
    }

    /** @param {number} step */
    #nextPane(step) {
        const all = /** @type {HTMLElement[]} */ ([...this.querySelectorAll(":scope > .pane")]);
        const panes = all.filter((pane) => pane.offsetParent);
        const at = panes.findIndex((pane) => pane.contains(document.activeElement));
        const next = panes.at((at + step + panes.length) % panes.length);
        // What one most likely wants to use there.
        for (const wanted of ["textarea", ".row[aria-current]", "input, a, button"]) {
            const found = /** @type {HTMLElement[]} */ ([...(next?.querySelectorAll(wanted) ?? [])]);
            const first = found.find((element) => element.offsetParent);
            if (first) return first.focus();
        }
    }

    /**
     * Goes to the chat above or below.
     *
     * @param {number} step
     * @param {boolean} isUnread
     */
    #step(step, isUnread) {
        const { list } = this.home;
        const [, open] = route();
        const at = list.findIndex(({ name }) => name === open);
        const order = step > 0 ? list.slice(at + 1) : list.slice(0, Math.max(0, at)).reverse();
        const next = order.find(({ unread }) => !isUnread || unread > 0);
        if (next) location.hash = pathTo("chat", next.name);
    }
}

customElements.define("roost-house", House);
