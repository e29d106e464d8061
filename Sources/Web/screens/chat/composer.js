import { fill, icon, instead, make, tool } from "../../elements/make.js";
import { describe } from "../../files/description.js";
import { isVisual } from "../../files/kinds.js";
import { trimmed } from "../../history/markup.js";
import { ticks } from "../../history/ticks.js";
import { t } from "../../languages/text.js";
import { explain, reasonOf } from "../../wording/words.js";
import { preview } from "../home/sentences.js";
import { uploadsOf } from "../home/uploads.js";
import { Tray } from "../media/tray.js";
import { draftOf, joined } from "./draft.js";
import { emojiPicker } from "./emoji.js";
import { endedIn } from "./ended.js";
import { isLong, textFile } from "./long-text.js";
import { mentionPicker } from "./mentions.js";

/** @typedef {import("../../history/entry.js").Entry} Entry */

const draftPauseMs = 500;
const composingKeyCode = 229;
const editableForMs = 15 * 60_000;

/** A finger types on the screen, where Enter must give a new line. */
export const hasFinger = () => matchMedia("(pointer: coarse)").matches;

/**
 * Readers take an edit for 15 minutes.
 *
 * @param {Entry} entry
 * @param {number} nowMs
 */
export const isEditable = ({ type, file, tick = 0, atMs, refused }, nowMs) =>
    type === "text" && !file && !refused && tick >= ticks.sent && nowMs - atMs < editableForMs;

/** The field in which a message is written, with the message that it answers or changes. */
export class Composer {
    /** @type {{ kind: "reply" | "edit", entry: Entry } | null} */
    #above = null;
    /** What was in the field when an edit began. */
    #interrupted = "";
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    #draftTimer;
    #field = make("textarea", { id: "write", rows: 1, dir: "auto" });
    #problem = make("p", { class: "hint no set", role: "alert", hidden: true });
    #bar = make("div", { class: "above", hidden: true });
    #send = tool("send", t("Send"), { class: "main", type: "submit" });
    #microphone = tool("mic", t("Record a voice message"), {
        // It takes the place of "Send", so it gets the second half of a double click.
        click: (/** @type {MouseEvent} */ { detail }) => detail > 1 || this.#record(),
    });
    #line = make("div", { class: "write" });
    #isRecording = false;
    #tray;
    #draft;
    /** The files of the draft are in the tray. */
    #restored;
    #emoji = emojiPicker((emoji) => {
        this.#field.setRangeText(emoji, this.#field.selectionStart, this.#field.selectionEnd, "end");
        this.#changed();
        this.focus();
    });
    #home;
    #chat;
    #onEditLast;
    #onSend;

    /**
     * @param {import("../home/home.js").Home} home
     * @param {string} chat
     * @param {() => void} editLast The person wants to change the latest own message.
     * @param {() => void} onSend
     */
    constructor(home, chat, editLast, onSend) {
        this.#home = home;
        this.#chat = chat;
        this.#tray = new Tray(home.api, () => {
            this.#filesChanged();
            // The button that had the focus is gone.
            if (document.activeElement === document.body) this.focus();
        });
        this.#draft = draftOf(home, chat);
        this.#draft.takeBack = (written, reason) => this.#takeBack(written, reason);
        const { text, files, problem } = this.#draft.open();
        if (problem) this.#refuse(problem);
        this.#onEditLast = editLast;
        this.#onSend = onSend;
        this.#field.value = text;
        this.#field.enterKeyHint = hasFinger() ? "enter" : "send";
        this.#field.addEventListener("input", () => this.#changed());
        this.#field.addEventListener("keydown", (event) => this.#press(event));
        this.#field.addEventListener("paste", (event) => {
            const text = event.clipboardData?.getData("text/plain") ?? "";
            // Office programs add a picture of the copied text. A copied picture comes with its address at most.
            const isPictured = event.clipboardData?.types.includes("text/html")
                && !/^((https?|data|blob|file):\S+)?$/.test(text.trim());
            const files = isPictured ? [] : [...(event.clipboardData?.files ?? [])];
            if (files.length === 0 && !isLong(text)) return;
            event.preventDefault();
            this.attach(files.length > 0 ? files : [textFile(text)]);
        });
        const choose = () => {
            this.attach([...(picker.files ?? [])]);
            picker.value = "";
        };
        const picker = make("input", { type: "file", multiple: true, hidden: true, change: choose });
        const submit = instead(() => this.#submit());
        const label = t("Write to {name}", { name: home.titleOf(chat) });
        this.element = make("form", { class: "composer", "aria-label": label, submit },
            this.#bar, this.#tray.element, this.#emoji.element, mentionPicker(home, chat, this.#field), this.#problem,
            fill(this.#line, {}, picker, tool("plus", t("Attach a photo or file"), { click: () => picker.click() }),
                make("label", { class: "sr", for: "write" }, t("Message")), this.#field, this.#emoji.button,
                this.#microphone, this.#send));
        // The field keeps the focus, so the keyboard of a phone stays open.
        this.#send.addEventListener("mousedown", (event) => event.preventDefault());
        this.#draw();
        this.#restored = files.then((files) => {
            this.#tray.add(files);
            this.#draw();
        }, (error) => this.#refuse(explain(error)));
        // The field has no size before it is on the page.
        requestAnimationFrame(() => this.#fit());
    }

    focus() {
        this.#field.focus();
    }

    /** @param {Entry} entry */
    reply(entry) {
        this.#set({ kind: "reply", entry });
    }

    /** @param {Entry} entry */
    edit(entry) {
        if (this.#above?.kind !== "edit") this.#interrupted = this.#field.value;
        this.#field.value = entry.text;
        this.#set({ kind: "edit", entry });
        this.#field.setSelectionRange(entry.text.length, entry.text.length);
    }

    /** @param {import("../../history/store.js").Changed} changed */
    take(changed) {
        if (!this.#above || !endedIn(changed).has(this.#above.entry.key)) return;
        if (this.#above.kind === "edit") this.#field.value = this.#interrupted;
        this.#above = null;
        this.#bar.replaceChildren();
        this.#draw();
    }

    /** @param {File[]} files */
    attach(files) {
        this.#tray.add(files);
        this.#set(this.#above?.kind === "reply" ? this.#above : null);
        this.#filesChanged();
    }

    async #record() {
        if (this.#isRecording) return;
        const { client } = this.#home;
        this.#isRecording = true;
        this.#problem.hidden = true;
        try {
            const { record } = await import("../media/recorder.js");
            const { file, isToSend, problem } =
                await record(this.#line, () => this.#home.isClosed || client.type(this.#chat, true));
            if (problem) this.#refuse(problem);
            if (!hasFinger()) this.focus();
            if (!file) return;
            this.#tray.add([file]);
            this.#draft.keepFiles(this.#tray.files);
            this.#draw();
            if (isToSend) await this.#submit();
        } catch (error) {
            this.#refuse(explain(error));
        } finally {
            this.#isRecording = false;
        }
    }

    #filesChanged() {
        this.#problem.hidden = true;
        this.#draw();
        void this.#restored.then(() => this.#draft.keepFiles(this.#tray.files));
    }

    /** Keeps what is written when the conversation is left. */
    leave() {
        if (this.#draftTimer === undefined) return;
        clearTimeout(this.#draftTimer);
        void this.#keep();
    }

    /** @param {{ kind: "reply" | "edit", entry: Entry } | null} above */
    #set(above) {
        if (this.#above?.kind === "edit" && above?.kind !== "edit") this.#field.value = this.#interrupted;
        this.#above = above;
        this.#draw();
        this.focus();
    }

    #draw() {
        const { kind, entry } = this.#above ?? {};
        this.#bar.hidden = !entry;
        if (entry) {
            const isReply = kind === "reply";
            const who = this.#home.speakerOf(entry.author, entry.atMs);
            this.#bar.replaceChildren(icon(isReply ? "reply" : "edit", isReply ? "flip" : ""),
                make("div", { class: "grow" }, make("b", {}, isReply ? who : t("Edit message")),
                    make("span", { class: "soft cut", dir: "auto" }, preview(this.#home, entry))),
                tool("close", isReply ? t("Do not reply") : t("Do not edit"), { click: () => this.#set(null) }));
        }
        this.#send.setAttribute("aria-label", kind === "edit" ? t("Save the change") : t("Send"));
        this.#drawLine();
    }

    #drawLine() {
        const mayRecord = this.#isEmpty && this.#above?.kind !== "edit";
        this.#microphone.hidden = !mayRecord;
        this.#send.hidden = mayRecord;
        this.#send.toggleAttribute("disabled", this.#isEmpty);
        this.#field.placeholder = this.#tray.files.map(describe).some(isVisual) ? t("Add a caption") : t("Message");
        this.#fit();
    }

    /** Makes the field as high as its text, where the style cannot. */
    #fit() {
        if (CSS.supports("field-sizing", "content") || !this.#field.offsetParent) return;
        this.#field.style.height = "auto";
        this.#field.style.height = `${this.#field.scrollHeight}px`;
    }

    get #isEmpty() {
        return !this.#field.value.trim() && this.#tray.files.length === 0;
    }

    #changed() {
        this.#problem.hidden = true;
        this.#drawLine();
        if (this.#above?.kind === "edit") return;
        if (this.#field.value) this.#home.client.type(this.#chat);
        clearTimeout(this.#draftTimer);
        this.#draftTimer = setTimeout(() => this.#keep(), draftPauseMs);
    }

    async #keep() {
        this.#draftTimer = undefined;
        const text = this.#above?.kind === "edit" ? this.#interrupted : this.#field.value;
        if (!isLong(text)) await this.#draft.keepText(text);
    }

    /** @param {KeyboardEvent} event */
    #press(event) {
        // Safari ends a composition before the key that confirms it, and marks that key only by this code.
        if (event.isComposing || event.keyCode === composingKeyCode) return;
        if (event.key === "Enter" && !event.shiftKey && !hasFinger()) {
            event.preventDefault();
            void this.#submit();
        } else if (event.key === "ArrowUp" && !event.altKey && !this.#field.value) {
            event.preventDefault();
            this.#onEditLast();
        } else if (event.key === "Escape" && !this.#emoji.element.hidden) {
            event.stopPropagation();
            this.#emoji.close();
        } else if (event.key === "Escape" && this.#above) {
            event.stopPropagation();
            this.#set(null);
        }
    }

    /** @param {string} reason */
    #refuse(reason) {
        this.#problem.textContent = reason;
        this.#problem.hidden = false;
    }

    async #submit() {
        const text = trimmed(this.#field.value);
        const isEdit = this.#above?.kind === "edit";
        if (isEdit ? !text : this.#isEmpty) return;
        if (isLong(text)) return this.#refuse(reasonOf("BODY_TOO_LARGE"));
        if (!isEdit && this.#tray.obstacle) return this.#refuse(this.#tray.obstacle);
        const draft = { to: this.#chat, body: { text }, about: this.#above?.entry.message };
        const written = isEdit ? { text, files: [] } : { text, files: this.#tray.files, answered: this.#above?.entry };
        const taken = isEdit ? [] : this.#tray.take();
        this.#field.value = isEdit ? this.#interrupted : "";
        clearTimeout(this.#draftTimer);
        this.#above = null;
        this.#emoji.close();
        this.#draw();
        if (!isEdit) this.#onSend();
        if (written.files.length > 0) {
            const send = async () => uploadsOf(this.#home).add(this.#chat, await taken, text, draft.about);
            return this.#draft.hold(written, send);
        }
        try {
            await (isEdit ? this.#home.client.send({ ...draft, kind: "EDIT" }) : this.#home.send(draft));
        } catch (error) {
            return this.#draft.giveBack(written, error, this.#field.value);
        }
        await this.#keep();
    }

    /** @param {import("./draft.js").Written} written @param {string} reason */
    #takeBack({ text, files, answered }, reason) {
        if (!this.element.isConnected) return false;
        if (this.#above?.kind === "edit") this.#interrupted = joined(text, this.#interrupted);
        else this.#field.value = joined(text, this.#field.value);
        if (answered) this.#above ??= { kind: "reply", entry: answered };
        this.#tray.add(files);
        this.#filesChanged();
        this.#refuse(reason);
        this.focus();
        void this.#keep();
        return true;
    }
}
