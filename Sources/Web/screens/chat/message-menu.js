import { openAlert } from "../../elements/alert.js";
import { openDialog, openForm, toast } from "../../elements/dialogs.js";
import { addLayer } from "../../elements/layers.js";
import { fill, icon, make, refill, tool } from "../../elements/make.js";
import { field, person } from "../../elements/parts.js";
import { readAlbum } from "../../history/album.js";
import { readPoll, toggleVote } from "../../history/poll.js";
import { ticks } from "../../history/ticks.js";
import { t } from "../../languages/text.js";
import { clock, explain } from "../../wording/words.js";
import { isGroup } from "../home/home.js";
import { preview } from "../home/sentences.js";
import { answersTitle, showAnswers } from "./answers.js";
import { isEditable } from "./composer.js";
import { deedsFor } from "./deeds.js";
import { endedIn } from "./ended.js";
import { draftOf } from "./forward.js";
import { isSent } from "./message.js";
import { isPinned, pin } from "./pins.js";

/** @typedef {import("../../history/entry.js").Entry} Entry */
/** @typedef {import("../home/home.js").Home} Home */

const reportedLengthMax = 1000;
const reactions = ["❤️", "👍", "😂", "😮", "😢", "🙏"];

/** What one can do with a message. One menu and one set of buttons serve all messages. */
export class MessageMenu {
    /** The keys of the entries that are being sent again. */
    #repeating = /** @type {Set<number>} */ (new Set());
    /**
     * The open message.
     *
     * @type {HTMLElement | undefined}
     */
    #message;
    /** The entries on which its items act. */
    #held = /** @type {Entry[]} */ ([]);
    element = make("div", { class: "menu", role: "menu", "aria-label": t("Message"), popover: "auto" });
    #home;
    #composer;
    #find;
    #choose;
    /**
     * A second press can come before the entry shows the first.
     *
     * @type {WeakMap<Entry, string>}
     */
    #unsaved = new WeakMap();

    /**
     * @param {Home} home
     * @param {import("./composer.js").Composer} composer
     * @param {(key: number) => Entry | undefined} find
     * @param {(entries: Entry[]) => void} choose Begins to choose several messages, with these.
     */
    constructor(home, composer, find, choose) {
        this.#home = home;
        this.#composer = composer;
        this.#find = find;
        this.#choose = choose;
        /** The buttons beside the message under the mouse. */
        this.hand = make("div", { class: "hand" },
            tool("reply", t("Reply"), { tabindex: -1, flip: true, click: () => this.reply(this.#underMouse) }),
            tool("more", t("More"), { tabindex: -1, click: () => this.open(this.#underMouse) }));
        this.element.addEventListener("keydown", (event) => this.#press(event));
        this.element.addEventListener("toggle", (/** @type {any} */ { newState }) => {
            if (newState === "closed") this.#closed();
        });
    }

    get #underMouse() {
        return /** @type {HTMLElement} */ (this.hand.closest(".msg"));
    }

    /** @param {HTMLElement} message */
    reply(message) {
        const entry = this.#entryOf(message);
        if (entry?.message && entry.type === "text" && !this.#home.barrierOf(entry.chat)) this.#composer.reply(entry);
    }

    /** @param {HTMLElement} message */
    async open(message) {
        const entry = this.#entryOf(message);
        if (!entry) return;
        this.#message?.removeAttribute("data-open");
        this.#message = message;
        message.dataset.open = "";
        const held = this.#held = [entry];
        const album = entry.album ? await readAlbum(this.#home.client.database, entry) : [];
        if (this.#held !== held || !this.#message?.isConnected) return;
        held.push(...album);
        // An earlier menu may have told of its closing meanwhile.
        this.#message.dataset.open = "";
        refill(this.element, this.#items(entry, album));
        const element = /** @type {any} */ (this.element);
        element.showPopover();
        addLayer(() => element.matches(":popover-open"), () => element.hidePopover());
        element.querySelector(":scope > button")?.focus();
    }

    /**
     * Stays at the open message when that was drawn again, and closes when it is gone.
     *
     * @param {HTMLElement} messages
     */
    follow(messages) {
        if (!this.#message?.hasAttribute("data-open") || this.#message.isConnected) return;
        const same = messages.querySelector(`[data-key="${this.#message.dataset.key}"]`);
        this.#message = same instanceof HTMLElement ? fill(same, { "data-open": true }) : undefined;
        if (!same) /** @type {any} */ (this.element).hidePopover();
    }

    /** @param {import("../../history/store.js").Changed} changed */
    take(changed) {
        const ended = endedIn(changed);
        if (!this.#held.some(({ key, type }) => type === "text" && ended.has(key))) return;
        this.#held = [];
        this.#message?.removeAttribute("data-open");
        if (this.element.matches(":popover-open")) /** @type {any} */ (this.element).hidePopover();
        this.element.replaceChildren();
    }

    /** @param {Entry} entry @param {Entry[]} album A caption stands for all of it. */
    #items(entry, album) {
        const isInAlbum = album.length > 1;
        const { uses, deletion } = deedsFor(this.#home, isInAlbum && !entry.file ? album : [entry]);
        const isOwn = entry.author === this.#home.user;
        const isText = entry.type === "text";
        const hasLeft = isSent(this.#home, entry);
        const canAnswer = isText && hasLeft && entry.message !== undefined && this.#home.reaches(entry.chat);
        const choose = async () => (await import("./any-reaction.js")).chooseReaction((text) => this.#set(entry, text));
        /**
         * @param {import("../../elements/make.js").Child[]} content
         * @param {() => void} act
         * @param {Record<string, any>} [attributes]
         */
        const item = (content, act, attributes) => make("button", {
            type: "button", role: "menuitem", tabindex: -1, ...attributes, click: () => {
                /** @type {any} */ (this.element).hidePopover();
                act();
            },
        }, content);
        const react = (/** @type {string} */ text) =>
            item([text], () => void this.react(entry, text),
                { "aria-label": t("React with {emoji}", { emoji: text }) });
        const offer = (/** @type {import("./deeds.js").Deed} */ { symbol, label, isPossible, act }, classes = "") =>
            isPossible && item([icon(symbol, symbol === "forward" ? "flip" : ""), label], act, { class: classes });
        return [
            // On a phone the menu may cover its message.
            make("p", { class: "cut hint", dir: "auto", "aria-hidden": true }, preview(this.#home, entry)),
            // A reaction to a poll would replace the vote.
            canAnswer && !readPoll(entry.text)
                && make("div", { class: "quick", role: "group", "aria-label": t("React") },
                reactions.map(react), item([icon("plus")], choose, { "aria-label": t("Choose a reaction") })),
            canAnswer && !this.#home.barrierOf(entry.chat)
                && item([icon("reply", "flip"), t("Reply")], () => this.#composer.reply(entry)),
            ...uses.map((deed) => offer(deed)),
            canAnswer && !this.#home.barrierOf(entry.chat)
                && item([icon("pin"), isPinned(this.#home, entry) ? t("Unpin") : t("Pin")],
                    () => void pin(this.#home, entry, !isPinned(this.#home, entry))),
            item([icon("select"), t("Select")], () => this.#choose([entry])),
            isInAlbum && item([icon("image"), t("Select the album")], () => this.#choose(album)),
            this.canEdit(entry) && item([icon("edit"), t("Edit")], () => this.#composer.edit(entry)),
            isOwn && canAnswer && item([icon("info"), t("Who has it")], () => void this.readers(entry)),
            Object.keys(entry.reactions ?? {}).length > 0
                && item([icon("users"), answersTitle(this.#home, entry)], () => showAnswers(this.#home, entry)),
            make("hr"),
            !isOwn && isText && item([icon("alert"), t("Report")], () => report(this.#home, entry)),
            !hasLeft && !entry.refused && !entry.tick
                && item([icon("close"), t("Do not send")], () => void this.#withdraw(entry), { class: "no" }),
            offer(deletion, "no"),
        ];
    }

    /**
     * An edit of a poll would change what people have voted for.
     *
     * @param {Entry} entry
     */
    canEdit(entry) {
        const home = this.#home;
        return entry.author === home.user && isEditable(entry, home.client.now()) && !entry.note && !entry.call
            && !readPoll(entry.text) && !home.barrierOf(entry.chat);
    }

    /** @param {Entry} entry */
    async #withdraw({ id }) {
        if (!await this.#home.client.withdraw(id)) toast(t("It may have left already. Delete it when it is sent."));
    }

    /**
     * Adds a reaction, or takes back the same one.
     *
     * @param {Entry} entry
     * @param {string} reaction
     */
    async react(entry, reaction) {
        await this.#set(entry, this.#reactionTo(entry) === reaction ? "" : reaction);
    }

    /** @param {Entry} entry @param {number} option */
    async vote(entry, option) {
        const poll = readPoll(entry.text);
        if (poll) await this.#set(entry, toggleVote(poll, option, this.#reactionTo(entry)));
    }

    /** @param {Entry} entry */
    #reactionTo(entry) {
        return this.#unsaved.get(entry) ?? new Map(Object.entries(entry.reactions ?? {})).get(this.#home.user);
    }

    /** @param {Entry} entry @param {string} text */
    async #set(entry, text) {
        if (!this.#home.reaches(entry.chat)) return;
        this.#unsaved.set(entry, text);
        await this.#home.client.send({ to: entry.chat, kind: "REACTION", about: entry.message, body: { text } });
    }

    /**
     * Writes a lost message once more, in place of its entry. In a group it goes to all members.
     *
     * @param {Entry} entry
     */
    async sendAgain(entry) {
        const { key, chat, isForwarded } = entry;
        const { client } = this.#home;
        if (this.#repeating.has(key)) return;
        this.#repeating.add(key);
        try {
            // What has lost the message may have lost its file too.
            await this.#home.write({ ...await draftOf(this.#home, entry, chat), forwarded: isForwarded });
            await client.remove(entry);
        } catch (error) {
            toast(explain(error));
        }
        this.#repeating.delete(key);
    }

    /**
     * Shows who has received and read a message.
     *
     * @param {Entry} entry
     */
    async readers({ chat, origin, received, loss, tick = 0 }) {
        // In a group, messages are asked for by the group's number.
        const address = isGroup(chat) ? received : origin;
        if (!address) return;
        try {
            const answer = await this.#home.api.get(`messages/${[chat, ...address].join(":")}`);
            // The nodes do not know who could not open it.
            const lacks = (/** @type {string} */ user) =>
                (isGroup(chat) ? loss?.readers.includes(user) : tick < ticks.delivered);
            const readers = answer.readers
                .map((/** @type {any} */ one) => (lacks(one.user) ? { user: one.user } : one));
            openDialog(t("Who has it"), make("div", { class: "rows" },
                this.#part(t("Read"), readers, "readByMs", ({ read }) => read),
                this.#part(t("On a device"), readers, "deliveredByMs", ({ read, delivered }) => delivered && !read),
                this.#part(loss ? t("Not delivered") : t("Waits for them"), readers, "",
                    ({ delivered }) => !delivered)));
        } catch (error) {
            openAlert(t("Who has it"), explain(error));
        }
    }

    /**
     * @param {string} title
     * @param {any[]} readers
     * @param {string} time The field with the time.
     * @param {(reader: any) => boolean} isIn
     */
    #part(title, readers, time, isIn) {
        const rows = readers.filter(isIn).map((reader) => make("li", { class: "row" }, person(this.#home, reader.user),
            reader[time] && make("time", { class: "val" }, clock(Number(reader[time])))));
        return rows.length > 0 && make("div", {}, make("h3", { class: "over" }, title), make("ul", {}, rows));
    }

    /** @param {HTMLElement} message */
    #entryOf(message) {
        return this.#find(Number(message.dataset.key));
    }

    #closed() {
        this.#message?.removeAttribute("data-open");
        const { activeElement } = document;
        if (activeElement === document.body || this.element.contains(activeElement)) this.#message?.focus();
    }

    /** @param {KeyboardEvent} event */
    #press(event) {
        /** @type {Record<string, number>} */
        const steps = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 };
        if (!(event.key in steps)) return;
        event.preventDefault();
        const items = /** @type {HTMLElement[]} */ ([...this.element.querySelectorAll("[role=menuitem]")]);
        const at = items.findIndex((item) => item === document.activeElement);
        items.at((at + steps[event.key]) % items.length)?.focus();
    }
}

/** @param {Home} home @param {Entry} entry */
function report(home, { chat, author, text, file, atMs }) {
    const reason = make("input", { id: "reason", maxlength: 100, autocomplete: "off" });
    const words = [...[file?.name, text].filter(Boolean).join("\n")].slice(0, reportedLengthMax).join("");
    const notice = make("p", { class: "soft" }, t("The people who run this server will see this one message, who wrote "
        + "it, and your name. {name} is not told.", { name: home.titleOf(author, atMs) }));
    openForm({
        title: t("Report this message?"), deed: t("Report it"), isBad: true,
        content: [notice, field(t("What is wrong with it?"), reason, t("You can leave this empty."))],
        save: async () => {
            await home.api.post("reports", {
                // The node refuses half of a surrogate pair, and an author must not escape a report by that.
                user: author, text: words.replace(/\p{Cs}/gu, ""), reason: reason.value, sentAt: Math.round(atMs),
                group: isGroup(chat) ? chat : undefined,
            });
            toast(t("Reported"));
        },
    });
}
