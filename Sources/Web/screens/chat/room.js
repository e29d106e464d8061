import { egg, fill, follow, icon, make, refill, tool } from "../../elements/make.js";
import { isolate, number, t, tCount } from "../../languages/text.js";
import { lastSeen } from "../../wording/last-seen.js";
import { pathTo, route } from "../../wording/route.js";
import { list, span } from "../../wording/words.js";
import { callButtons } from "../calls/calls.js";
import { agreeToErase } from "../details/chat-removal.js";
import { compareSafetyNumber, drawHold, drawNewHolder, holdOf, newHolderIn } from "../details/safety.js";
import { isGroup } from "../home/home.js";
import { preview, typingSentence } from "../home/sentences.js";
import { uploadsOf } from "../home/uploads.js";
import { joinAlbums } from "../media/albums.js";
import { drawAlbum, drawFile, isTile } from "../media/attachments.js";
import { Pane } from "../pane.js";
import { showAnswers } from "./answers.js";
import { barrierSentence, drawBarrier } from "./barrier.js";
import { Choosing } from "./choosing.js";
import { Composer, hasFinger } from "./composer.js";
import { HistoryWindow } from "./history-window.js";
import { lookUpTools } from "./look-up.js";
import { MessageMenu } from "./message-menu.js";
import { drawItem, itemsOf } from "./message.js";
import { PinBar } from "./pins.js";
import { makePoll } from "./polls.js";

/** @typedef {import("../../history/entry.js").Entry} Entry */

/** The end counts as visible within this distance. */
const nearEndPx = 60;
/** The head names the members of smaller groups. */
const namedMax = 20;
/** Screen readers get one sentence in this time. */
const newsPauseMs = 2000;
const newsLifetimeMs = 20_000;

/** One conversation. */
export class Room extends Pane {
    #window = new HistoryWindow(this.home.client, this.name);
    /** The key of the conversation's latest entry, which may be beyond the window. */
    #latest = 0;
    /**
     * Messages that others answer, and that are not among the entries.
     *
     * @type {Map<string, Entry | null>}
     */
    #answered = new Map();
    /** @type {{ key: number, count: number } | null} */
    #fresh = null;
    #isLoaded = false;
    #wasNearEnd = true;
    /** What the server was last told about what the person has seen. */
    #seen = "";
    /** Messages that came while the end was out of sight. */
    #missed = 0;
    /** @type {string[]} */
    #news = [];
    #newsAtMs = 0;
    #messages = make("ol");
    #log = make("div", { class: "scroll log", tabindex: 0, role: "region" }, this.#messages);
    #jump = make("button", { class: "jump", type: "button", hidden: true });
    #head = make("div", { class: "bar" });
    #headState = "";
    #hold = make("div");
    #drop = make("p", { class: "drop", hidden: true }, icon("image"), t("Let go to attach"));
    #entry = (/** @type {number} */ key) => this.#entries.find((entry) => entry.key === key);
    #choosing = new Choosing(this.home, this.#log, this.#entry);
    #pins = new PinBar(this.home, this.name, (key) => void this.#reveal(key));

    begin() {
        const { home, name } = this;
        this.composer = new Composer(home, name, () => this.#editLast(), () => this.#toLatest());
        this.menu = new MessageMenu(home, this.composer, this.#entry, (entries) => this.#choosing.begin(entries));
        fill(this, { class: "pane room", role: "region" }, this.#choosing.element, this.#head, this.#pins.element,
            this.#log, this.#drop,
            make("div", { class: "foot" }, this.#jump, this.#hold, this.composer.element), this.menu.element);
        this.#messages.classList.toggle("group", isGroup(name));
        this.listen(home, "entries", ({ detail }) => this.#take(detail));
        this.listen(home, "wrote", ({ detail }) => detail === name && this.#toLatest());
        this.listen(this.#log, "scroll", () => this.#scrolled());
        this.listen(this.#log, "keydown", (event) => this.#press(event));
        // A tap beside the menu only closes it.
        let closesMenu = false;
        this.listen(this.#log, "pointerdown", () => (closesMenu = !!this.querySelector(":popover-open")));
        this.listen(this.#log, "click", (event) => (closesMenu && event.detail > 0) || this.#click(event));
        this.listen(this.#log, "contextmenu", (event) => {
            const message = event.target.closest(".msg[data-key]");
            if (!message || event.target.closest("a, img") || !getSelection()?.isCollapsed) return;
            event.preventDefault();
            this.menu?.open(message);
        });
        this.listen(this.#log, "pointerover", (event) => {
            const message = event.pointerType === "mouse" && event.target.closest?.(".msg[data-key]");
            if (message && this.menu && this.menu.hand.parentElement !== message) message.append(this.menu.hand);
        });
        this.listen(this, "dragover", (event) => {
            this.#drop.hidden = !event.dataTransfer.types.includes("Files") || this.#hold.hasChildNodes();
            if (!this.#drop.hidden) event.preventDefault();
        });
        this.listen(this, "dragleave", ({ relatedTarget }) => (this.#drop.hidden ||= !this.contains(relatedTarget)));
        this.listen(this, "drop", (event) => {
            if (this.#drop.hidden) return;
            event.preventDefault();
            this.#drop.hidden = true;
            this.composer?.attach([...event.dataTransfer.files]);
        });
        // A keyboard or a growing composer must not cover the latest message.
        let wasShown = false;
        new ResizeObserver(() => {
            if (this.#jump.hidden) this.#follow(wasShown && this.#isWatched);
            wasShown = this.#log.clientHeight > 0;
        }).observe(this.#log);
        this.listen(this.#jump, "click", () => this.#toLatest("smooth"));
        this.listen(document, "visibilitychange", () => this.#look());
        this.listen(home, "online", () => {
            // The previous connection, or another tab that had it, may have lost the last word.
            this.#seen = "";
            this.#look();
        });
        this.listen(window, "focus", () => this.#look());
        this.listen(window, "hashchange", () => this.#revealFound());
        this.listen(home, "history", () => {
            const key = this.#isAtEnd ? undefined : Number(this.#topmost?.dataset.key) || undefined;
            if (this.#isLoaded) void this.#grow(this.#window.moveTo(key));
        });
        void this.#load().then(() => this.#revealFound());
        if (!hasFinger()) this.composer.focus();
    }

    disconnectedCallback() {
        super.disconnectedCallback();
        this.composer?.leave();
    }

    get #entries() {
        return this.#window.entries;
    }

    async #load() {
        const { unread = 0, last } = this.home.chats.get(this.name) ?? {};
        const first = await this.home.client.firstUnread(this.name);
        if (first !== undefined) this.#fresh = { key: first, count: Math.max(unread, 1) };
        await this.#window.moveTo(this.#found ?? first);
        this.#latest = Math.max(this.#latest, last?.key ?? 0, this.#entries.at(-1)?.key ?? 0);
        this.#isLoaded = true;
        this.draw();
        const wave = this.#entries.find(({ key, note }) => key === first && note === "invited");
        if (wave) {
            // A failure only loses an offer.
            import("../login/first-meeting.js").then((code) => code.meetNewcomer(this.home, wave)).catch(() => {});
        }
        if (this.#found) return;
        const mark = this.#messages.querySelector("#new");
        if (mark) mark.scrollIntoView({ block: "center" });
        else this.#toEnd();
        this.#scrolled();
    }

    /** The address can name a message that a search has found. */
    get #found() {
        const [, name, key] = route();
        return (name === this.name && Number(key)) || undefined;
    }

    #revealFound() {
        if (this.#found) void this.#reveal(this.#found);
        else this.#look();
    }

    /**
     * Scrolls to a message, and marks it.
     *
     * @param {number} key
     */
    async #reveal(key) {
        if (!this.#window.covers(key)) {
            if (!await this.#window.moveTo(key)) return;
            this.draw();
        }
        // It may be gone by now.
        const message = this.#drawn.reverse().find(({ dataset }) => Number(dataset.key) <= key) ?? this.#drawn[0];
        message?.scrollIntoView({ block: "center" });
        message?.classList.toggle("found", message.dataset.key === `${key}`);
        message?.focus({ preventScroll: true });
        this.#scrolled();
    }

    /** @param {Promise<boolean>} growing What the person looks at stays in its place. */
    async #grow(growing) {
        if (!await growing) return;
        const key = this.#topmost?.dataset.key;
        const before = this.#topOf(key);
        this.draw();
        this.#log.scrollTop += this.#topOf(key) - before || 0;
        this.#scrolled();
    }

    /** @param {number | string} [key] How far below the upper edge that message is; NaN if it is not drawn. */
    #topOf(key) {
        const message = this.#messages.querySelector(`[data-key="${key}"]`);
        return Number(message?.getBoundingClientRect().top) - this.#log.getBoundingClientRect().top;
    }

    get #topmost() {
        const { top } = this.#log.getBoundingClientRect();
        return this.#drawn.find((message) => message.getBoundingClientRect().top >= top) ?? this.#drawn.at(-1);
    }

    get #drawn() {
        return /** @type {HTMLElement[]} */ ([...this.#messages.querySelectorAll("[data-key]")]);
    }

    /** @param {import("../../history/store.js").Changed} changed */
    #take(changed) {
        this.#choosing.take(changed);
        this.#pins.take(changed);
        this.menu?.take(changed);
        this.composer?.take(changed);
        const wasAtEnd = this.#isAtEnd;
        const quoted = [...this.#answered].filter(([id, entry]) =>
            changed.gone.includes(entry?.key ?? NaN) || changed.entries.some(({ message }) => message === id));
        for (const [id] of quoted) this.#answered.delete(id);
        if (!this.#window.take(changed, wasAtEnd && this.#isWatched) && quoted.length === 0) return;
        const added = changed.entries.filter(({ chat, key }) => chat === this.name && key > this.#latest);
        for (const { key } of added) this.#latest = Math.max(this.#latest, key);
        if (!this.#isLoaded) return;
        this.draw();
        for (const { key } of added) this.#messages.querySelector(`[data-key="${key}"]`)?.classList.add("fresh");
        const fromOthers = added.filter(({ author, type }) => author !== this.home.user && type !== "event");
        if (!this.#isAtEnd) this.#missed += fromOthers.length;
        this.#say(fromOthers);
        this.#scrolled();
    }

    draw() {
        this.#drawHead();
        this.#pins.draw();
        const wasAtEnd = this.#isAtEnd;
        this.#drawHold();
        if (!this.#isLoaded) return;
        const items = itemsOf(this.home, this.#entries, { fresh: this.#fresh, find: (id) => this.#find(id) });
        if (!this.#window.hasOlder) items.unshift({ key: "notice", type: "notice", ...this.#notice() });
        const typing = isGroup(this.name) ? "" : typingSentence(this.home, this.name, true);
        if (typing && !this.#window.hasNewer) items.push({ key: "typing", type: "typing", text: typing });
        if (!this.#window.hasNewer) items.push(...uploadsOf(this.home).itemsOf(this.name));
        follow(this.#messages, joinAlbums(items, isTile), (item) => this.#drawItem(item));
        this.menu?.follow(this.#messages);
        this.#choosing.mark();
        if (wasAtEnd) this.#follow(this.#isWatched);
    }

    /** @param {import("./message.js").Item} item @returns {HTMLElement} */
    #drawItem(item) {
        if (item.type === "album") return drawAlbum(item, (part) => this.#drawItem(part));
        if (item.type === "upload") return uploadsOf(this.home).draw(item);
        return drawItem(item, (message) => drawFile(this.home, message));
    }

    #notice() {
        const { home, name } = this;
        if (isGroup(name)) return { text: t("Only the members of this group can read this.") };
        const canCompare = !home.client.trust.verified.includes(name);
        return { text: t("Only you and {name} can read this.", { name: home.titleOf(name) }), canCompare };
    }

    #drawHold() {
        const member = newHolderIn(this.home, this.name) ?? "";
        const reason = barrierSentence(this.home, this.name) + holdOf(this.home, this.name) + member;
        if (reason === this.#hold.dataset.reason) return;
        this.#hold.dataset.reason = reason;
        const hold = this.home.reaches(this.name) && drawHold(this.home, this.name);
        refill(this.#hold, [hold || drawBarrier(this.home, this.name)]);
        this.composer?.element.toggleAttribute("hidden", this.#hold.hasChildNodes());
        if (member) this.#hold.prepend(drawNewHolder(this.home, member));
    }

    #drawHead() {
        const { home, name } = this;
        const title = home.titleOf(name);
        const { lifetimeS = 0 } = home.chats.get(name) ?? {};
        // Letters of other scripts can look the same, so no comparison of names finds every imitation.
        const user = isGroup(name) || title === name ? "" : isolate(`@${name}`);
        const status = [user, this.#status()].filter(Boolean).join(" · ");
        const isHome = home.presence.get(name)?.state === "ONLINE";
        const canWrite = !home.barrierOf(name) && !holdOf(home, name);
        const state = JSON.stringify([title, status, lifetimeS, isHome, canWrite]);
        if (state === this.#headState) return;
        this.#headState = state;
        this.setAttribute("aria-label", title);
        this.#log.setAttribute("aria-label",
            isGroup(name) ? t("Messages in {title}", { title }) : t("Messages with {title}", { title }));
        const hadFocus = this.#head.contains(document.activeElement);
        const details = pathTo("chat", name, "details");
        const label = t("{title}. Details", { title: status ? `${title}, ${status}` : title });
        this.#head.replaceChildren();
        fill(this.#head, {}, tool("back", t("Back to chats"), { href: "#/", class: "back", flip: true }),
            make("h1", {}, make("a", { class: "row grow", href: details, "aria-label": label },
                egg(name, title, isHome ? "s home" : "s"),
                make("span", { class: "grow" }, make("span", { class: "name cut", dir: "auto" }, title),
                    status && make("span", { class: "last" }, status)))),
            canWrite && callButtons(home, name),
            lifetimeS > 0
                && tool("timer", t("Messages disappear after {time}", { time: span(lifetimeS) }), { href: details }),
            canWrite && isGroup(name) && tool("poll", t("New poll"), { click: () => makePoll(home, name) }),
            lookUpTools(home, name));
        if (hadFocus) this.#head.querySelector("a")?.focus();
    }

    /** The second line of the head: the first that is true. */
    #status() {
        const { home, name } = this;
        if (home.barrierOf(name) === "deleted") return t("Deleted account");
        if (home.barrierOf(name) === "blocked") return t("Blocked");
        const typing = typingSentence(home, name);
        if (typing) return typing;
        if (isGroup(name)) {
            const members = home.membersOf(name);
            if (members.length > namedMax) return tCount(members.length, "{count} member", "{count} members");
            const others = members.filter(({ user }) => user !== home.user).map(({ user }) => home.titleOf(user));
            return members.length > 0 ? list([...others.map(isolate), t("subject|you")]) : "";
        }
        const { state, lastSeenMs } = home.presence.get(name) ?? {};
        if (state === "ONLINE") return t("online");
        return state === "OFFLINE" && lastSeenMs ? lastSeen(Number(lastSeenMs), home.client.now()) : "";
    }

    /** @param {string} name The id of a message. */
    #find(name) {
        const near = this.#entries.find(({ message }) => message === name);
        if (near || this.#answered.has(name)) return near ?? this.#answered.get(name) ?? undefined;
        this.#answered.set(name, null);
        void this.home.client.entry(name).then((entry) => {
            // A message of another conversation is none of this one's business.
            if (entry?.chat !== this.name) return;
            this.#answered.set(name, entry);
            this.draw();
        });
        return undefined;
    }

    get #belowPx() {
        return this.#log.scrollHeight - this.#log.scrollTop - this.#log.clientHeight;
    }

    get #isAtEnd() {
        // A pane that is hidden has no sizes.
        if (this.#log.clientHeight > 0) this.#wasNearEnd = this.#belowPx < nearEndPx;
        return this.#wasNearEnd && !this.#window.hasNewer;
    }

    /** On a phone, another pane may be in its place. */
    get #isWatched() {
        return document.visibilityState === "visible" && document.hasFocus() && !!this.offsetParent;
    }

    /** @param {boolean} isWatched Otherwise the first unread message must stay in sight. */
    #follow(isWatched) {
        this.#toEnd();
        if (isWatched) return;
        this.#log.scrollTop += Math.min(0, this.#topOf(this.#entries.find(({ unread }) => unread)?.key) || 0);
    }

    /** @param {ScrollBehavior} [behavior] */
    async #toLatest(behavior) {
        if (!this.#window.hasNewer) return this.#toEnd(behavior);
        if (!await this.#window.moveTo()) return;
        this.draw();
        this.#toEnd();
        this.#scrolled();
    }

    /** @param {ScrollBehavior} [behavior] */
    #toEnd(behavior = "auto") {
        this.#log.scrollTo({ top: this.#log.scrollHeight, behavior });
    }

    #scrolled() {
        if (this.#isAtEnd) this.#missed = 0;
        this.#jump.hidden = this.#isAtEnd;
        this.#jump.replaceChildren();
        fill(this.#jump, {}, icon("down", "s"),
            this.#missed > 0 && make("span", { class: "count" }, number(this.#missed)),
            make("span", { class: "sr" }, t("Jump to the latest message")));
        if (this.#isLoaded && this.#log.scrollTop < this.#log.clientHeight) void this.#grow(this.#window.addOlder());
        if (this.#isLoaded && this.#belowPx < this.#log.clientHeight) void this.#grow(this.#window.addNewer());
        this.#look();
    }

    /** Tells the server what the person sees: the messages down to the lower edge, if somebody is there to look. */
    #look() {
        if (this.isGone || !this.#isLoaded || !this.#isWatched) return;
        const edge = this.#log.getBoundingClientRect().bottom;
        const drawn = this.#drawn.reverse();
        const lowest = drawn.find((message) => message.getBoundingClientRect().top < edge);
        const upTo = Number((this.#isAtEnd && lowest === drawn[0] ? this.#entries.at(-1) : lowest?.dataset)?.key ?? 0);
        const { stored = {}, seen = {}, unread = 0 } = this.home.chats.get(this.name) ?? {};
        const isBehind = unread > 0 || Object.entries(stored).some(([stream, n]) => n > (seen[stream] ?? 0));
        const state = `${upTo} ${Object.values(stored).join()}`;
        if (!isBehind || state === this.#seen) return;
        this.#seen = state;
        this.home.client.see(this.name, upTo);
    }

    /**
     * Screen readers hear new messages, not the whole list.
     *
     * @param {Entry[]} entries
     */
    #say(entries) {
        if (entries.length === 0) return;
        const sentence = (/** @type {Entry} */ entry) =>
            `${this.home.titleOf(entry.author)}: ${preview(this.home, entry)}`;
        this.#news.push(...entries.map(sentence));
        const tell = () => {
            if (this.#news.length === 0 || this.isGone) return;
            const [first, ...others] = this.#news;
            const sum = tCount(this.#news.length, "{count} new message in {title}", "{count} new messages in {title}",
                { title: this.home.titleOf(this.name) });
            const line = make("span", {}, others.length > 0 ? sum : first);
            document.querySelector("#news")?.replaceChildren(line);
            // The message may disappear, or be deleted.
            setTimeout(() => line.remove(), newsLifetimeMs);
            this.#news = [];
            this.#newsAtMs = Date.now();
        };
        setTimeout(tell, Math.max(0, this.#newsAtMs + newsPauseMs - Date.now()));
    }

    #editLast() {
        const entry = this.#entries.filter(({ author, type }) => author === this.home.user && type === "text").at(-1);
        if (entry && !this.#window.hasNewer && this.menu?.canEdit(entry)) this.composer?.edit(entry);
    }

    /** @param {any} event */
    #click({ target }) {
        const entry = this.#entry(Number(target.closest("[data-key]")?.dataset.key));
        const quote = target.closest("[data-to]");
        const reaction = target.closest("[data-react]");
        const option = target.closest("[data-vote]:enabled");
        const { answer, line } = target.closest("[data-answer]")?.dataset ?? {};
        if (entry && option) void this.menu?.vote(entry, Number(option.dataset.vote));
        if (answer === "show") void this.home.client.amend(Number(line), { isFolded: false });
        if (answer === "keep") void this.home.client.amend(Number(line), { isDeclined: true });
        if (answer === "erase") void agreeToErase(this.home, this.name);
        if (quote) void this.#reveal(Number(quote.dataset.to));
        if (entry && reaction) void this.menu?.react(entry, reaction.dataset.react);
        if (entry && target.closest("[data-readers]")) void this.menu?.readers(entry);
        if (entry && target.closest("[data-voters]")) showAnswers(this.home, entry);
        if (entry && target.closest("[data-again]")) void this.menu?.sendAgain(entry);
        if (target.closest("[data-compare]")) void compareSafetyNumber(this.home, this.name);
        // Safari on a phone has no event for a long press.
        if (entry && hasFinger() && !target.closest("a, button, input")) this.menu?.open(target.closest(".msg"));
    }

    /** @param {KeyboardEvent} event */
    #press(event) {
        const target = /** @type {HTMLElement} */ (event.target);
        const isMessage = target.matches(".msg");
        if (!isMessage && target !== this.#log) return;
        const messages = /** @type {HTMLElement[]} */ ([...this.#messages.querySelectorAll(".msg[data-key]")]);
        const at = isMessage ? messages.indexOf(target) : messages.length;
        /** @type {Record<string, number>} */
        const steps = { ArrowUp: at - 1, ArrowDown: at + 1, Home: 0, End: messages.length - 1 };
        if (event.key in steps) messages[Math.min(Math.max(steps[event.key], 0), messages.length - 1)]?.focus();
        else if (event.key === "Enter" && isMessage) this.menu?.open(target);
        else if (event.key === "r" && isMessage && !event.ctrlKey && !event.metaKey) this.menu?.reply(target);
        else if (event.key === "Escape") this.composer?.focus();
        else return;
        event.preventDefault();
        event.stopPropagation();
    }
}

customElements.define("roost-room", Room);
