import { ask, toast } from "../../elements/dialogs.js";
import { icon, make, refill, tool } from "../../elements/make.js";
import { chosenEntries, isChosen, pinsMax } from "../../history/choices.js";
import { number, t } from "../../languages/text.js";
import { preview } from "../home/sentences.js";
import { markMessages } from "./stars.js";

/** @typedef {import("../../history/entry.js").Entry} Entry */
/** @typedef {import("../home/home.js").Home} Home */

/** @param {Home} home @param {Entry} entry */
export const isPinned = (home, { chat, message }) => isChosen(home.chats.get(chat), "pin", message);

/** @param {Home} home @param {string} name @returns {Promise<Entry[]>} The latest pin first. */
async function pinnedIn({ chats, client }, name) {
    const chat = chats.get(name);
    return chat?.choices ? chosenEntries(client.database, [chat], "pin") : [];
}

/** @param {Home} home @param {Entry} entry @param {boolean} isOn */
export async function pin(home, entry, isOn) {
    const oldest = isOn && (await pinnedIn(home, entry.chat))[pinsMax - 1];
    if (oldest && !await ask({
        title: t("Replace the oldest pin?"), keep: t("Keep it"), choices: [{ value: "yes", text: t("Replace it") }],
        text: t("This chat has no room for another pinned message."),
        more: [make("p", { class: "cut hint", dir: "auto" }, preview(home, oldest))],
    })) return;
    const isStored = await markMessages(home, "pin", oldest ? [[oldest, false], [entry, true]] : [[entry, isOn]]);
    if (isStored && home.isAway && entry.chat !== home.user) toast(t("The change goes out when you are connected."));
}

/** @param {Home} home @param {Entry} entry A cross could also mean that only this person hides the bar. */
async function askToUnpin(home, entry) {
    const choices = [{ value: "yes", text: t("Unpin") }];
    const question = { title: t("Unpin it for everyone?"), text: t("The message stays in the chat."), choices };
    if (await ask({ ...question, keep: t("Keep it") })) await pin(home, entry, false);
}

/** The pinned messages at the top of a chat. A press goes to the one that it shows, and then it shows the next. */
export class PinBar {
    element = make("div", { class: "pins", role: "group", "aria-label": t("Pinned messages"), hidden: true });
    /** @type {Entry[]} */
    #entries = [];
    #at = 0;
    #state = "";
    #home;
    #chat;
    #reveal;

    /** @param {Home} home @param {string} chat @param {(key: number) => void} reveal */
    constructor(home, chat, reveal) {
        this.#home = home;
        this.#chat = chat;
        this.#reveal = reveal;
        void this.#load();
    }

    /** @param {import("../../history/store.js").Changed} changed */
    take({ chats }) {
        if (chats.some(({ name }) => name === this.#chat)) void this.#load();
    }

    async #load() {
        const entries = await pinnedIn(this.#home, this.#chat);
        if (entries[0]?.key !== this.#entries[0]?.key || this.#at >= entries.length) this.#at = 0;
        this.#entries = entries;
        this.draw();
    }

    draw() {
        const [home, entry, { length }] = [this.#home, this.#entries[this.#at], this.#entries];
        const [text, mayUnpin] = [entry && preview(home, entry), !home.barrierOf(this.#chat)];
        const state = JSON.stringify([entry?.key, text, this.#at, length, mayUnpin]);
        if (state === this.#state) return;
        this.#state = state;
        this.element.hidden = !entry;
        const click = () => {
            this.#reveal(entry.key);
            this.#at = (this.#at + 1) % length;
            this.draw();
        };
        refill(this.element, entry ? [
            make("button", { id: "pinned", type: "button", click }, icon("pin", "s"),
                make("span", { class: "cut grow" }, make("bdi", {}, text)),
                length > 1 && make("span", { class: "soft", dir: "ltr" }, `${number(this.#at + 1)}/${number(length)}`)),
            mayUnpin && tool("close", t("Unpin"), { id: "unpin", click: () => askToUnpin(home, entry) }),
        ] : []);
    }
}
