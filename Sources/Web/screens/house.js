import { toast } from "../elements/dialogs.js";
import { fill, icon, instead, make, refill } from "../elements/make.js";
import { button } from "../elements/parts.js";
import { preferences } from "../history/local-store.js";
import { number, t, tParts } from "../languages/text.js";
import { go, goInstead, route } from "../wording/route.js";
import { watchCalls } from "./calls/calls.js";
import { ChatList } from "./list/chat-list.js";
import { Pane } from "./pane.js";
import { hasPanes, loadPanes, makePane } from "./panes.js";
import { lookForRelease, registration, watchReleases } from "./service-worker.js";

/** The name of a user, a group or a page. */
const namePattern = /^~?[a-z0-9._-]*[a-z0-9_-][a-z0-9._-]*$/;

/** The frame: lists, a conversation, and its details. The address says what is in it. */
export class House extends Pane {
    /** @type {{ list?: HTMLElement, main?: HTMLElement, side?: HTMLElement }} */
    #panes = {};
    #keys = { list: "", main: "", side: "" };
    /** @type {(() => void) | undefined} */
    #loadRelease;
    #lacksPane = false;
    #skip = make("a", { class: "skip", href: "#write" }, t("Skip to the message field"));
    #banner = make("div", { class: "banner", role: "status", hidden: true });

    begin() {
        fill(this, { class: "app", role: "main" }, this.#skip);
        this.listen(this.#skip, "click", instead(() => document.getElementById("write")?.focus()));
        this.before(this.#banner);
        watchCalls(this.home);
        this.listen(window, "hashchange", () => this.#arrange());
        this.listen(document, "keydown", (event) => this.#press(event));
        this.listen(window, "online", () => this.home.client.hurry());
        this.listen(window, "offline", () => this.draw());
        this.listen(window, "focus", () => this.home.notifier.refresh());
        this.listen(this.home, "entries", ({ detail }) => {
            for (const entry of detail.entries) if (entry.event) this.#followLink(entry.chat, entry);
        });
        this.listen(this.home, "online", () => this.home.chats.forEach(({ name }) => this.#followLink(name)));
        // An upgrade of the cluster ends each connection.
        this.listen(this.home, "online", lookForRelease);
        void watchReleases((load) => {
            this.#loadRelease = load;
            this.home.note();
        });
        // Without a worker nothing else keeps the panes for a time without the network.
        registration.then((current) => (current ? undefined : loadPanes())).catch(() => {});
        this.#arrange();
        const [place] = route();
        void preferences.get("shared").then(async (shared) =>
            (place ? place === "share" : shared) && (await import("./chat/shared-draft.js")).offerShared(this.home));
    }

    disconnectedCallback() {
        super.disconnectedCallback();
        this.#banner.remove();
    }

    draw() {
        const { unread } = this.home;
        document.title = unread > 0 ? `(${number(unread)}) Roost` : "Roost";
        if (this.#keys.main.startsWith("none")) this.#place("main", this.#emptyKey, () => this.#nothing());
        const { symbol = "", text = "", next = undefined } = this.#notice() ?? {};
        if (this.#banner.dataset.text === text) return;
        this.#banner.dataset.text = text;
        this.#banner.hidden = !text;
        refill(this.#banner, text ? [icon(symbol, "s"), make("span", {}, text),
            this.home.isFull && button(t("Make room"), () => go("settings", "storage"), "text-btn"), next] : []);
    }

    #notice() {
        const { problem, isAway } = this.home;
        // Browsers do not try a failed module again.
        if (problem || (this.#lacksPane && !isAway)) {
            const text = problem ? t("Roost has stopped. {reason}", { reason: problem })
                : t("A part of Roost could not be loaded.");
            return { symbol: "alert", text, next: button(t("Start again"), () => location.reload(), "text-btn") };
        }
        if (isAway) {
            const reason = navigator.onLine ? t("Connecting again…") : t("You are offline.");
            return { symbol: "away", text: `${reason} ${t("What you write goes out later.")}` };
        }
        const next = this.#loadRelease && button(t("Load it"), this.#loadRelease, "text-btn");
        return next && { symbol: "again", text: t("A new version of Roost is ready."), next };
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
            const { hash } = location;
            return void import("./details/group-invitation.js").then((links) => links.joinByLink(home, name, hash));
        }
        const hasMain = ["chat", "request"].includes(place) || (place === "settings" && name !== "");
        const needed = [place, place === "settings" ? "page" : detail];
        this.setAttribute("aria-busy", `${!hasPanes(needed)}`);
        if (!hasPanes(needed)) return void this.#load(needed);
        this.dataset.depth = detail === "details" ? "side" : hasMain ? "main" : "list";

        const list = ["settings", "search", "new", "new-group"].includes(place) ? place : "chats";
        this.#place("list", list, () => (list === "chats" ? new ChatList(home) : makePane(list, home)));

        // On a wide window a conversation stays while its person searches for another.
        const stays = ["search", "new", "new-group"].includes(place) && this.#keys.main.startsWith("chat ");
        const page = name || "profile";
        if (place === "settings") this.#place("main", `settings ${page}`, () => makePane("page", home, page));
        else if (hasMain) this.#place("main", `${place} ${name}`, () => makePane(place, home, name));
        else if (!stays) this.#place("main", this.#emptyKey, () => this.#nothing());
        home.show(place === "chat" ? name : "");
        this.#skip.hidden = !document.getElementById("write");

        const side = place === "chat" && detail === "details" ? name : "";
        if (side) this.#place("side", side, () => makePane("details", home, side));
        else {
            this.#panes.side?.remove();
            this.#panes.side = undefined;
            this.#keys.side = "";
        }
    }

    /** @param {string} chat @param {import("../history/entry.js").Entry} [entry] */
    #followLink(chat, entry) {
        if (entry?.event.event !== "joined" && !this.home.chats.get(chat)?.link?.invitation) return;
        // The next connection tries again.
        import("./details/link-upkeep.js").then((links) => links.followLink(this.home, chat, entry)).catch(() => {});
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

    /** @param {string[]} panes */
    async #load(panes) {
        // Modules of two releases must not meet.
        if (this.#loadRelease && !navigator.serviceWorker?.controller) return location.reload();
        try {
            await loadPanes(panes);
        } catch (error) {
            console.warn(error);
            this.#lacksPane = true;
            toast(t("A part of Roost could not be loaded."));
            this.home.note();
            return goInstead("");
        }
        if (!this.isGone) this.#arrange();
    }

    #nothing() {
        const keys = navigator.userAgent.includes("Mac") ? "⌘ K" : t("Ctrl K");
        const content = this.home.list.length > 0 ? [
            make("p", {}, t("Choose a chat")),
            make("p", { class: "keys" }, tParts("Press {keys} to search", { keys: make("kbd", { dir: "ltr" }, keys) })),
        ] : [
            make("h1", { class: "big" }, t("Whom would you like to write to?")),
            make("p", {}, t("Ask for their user name, or tell them yours."), " ", tParts("You are {user} at {server}.",
                { user: make("b", { dir: "ltr" }, this.home.user), server: location.host })),
            make("div", { class: "btns" },
                make("a", { class: "btn main", href: "#/new" }, icon("compose", "s flip"), t("New chat"))),
        ];
        return make("section", { class: "pane room", "aria-label": t("Conversation") },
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
        const list = this.home.list.filter((chat) => !chat.isArchived);
        const [, open] = route();
        const at = list.findIndex(({ name }) => name === open);
        const order = step > 0 ? list.slice(at + 1) : list.slice(0, Math.max(0, at)).reverse();
        const next = order.find(({ unread }) => !isUnread || unread > 0);
        if (next) go("chat", next.name);
    }
}

customElements.define("roost-house", House);
