import { openDialog } from "../../elements/dialogs.js";
import { icon, make } from "../../elements/make.js";
import { fileLabel } from "../../elements/parts.js";
import { isVisual, kindOf } from "../../files/kinds.js";
import { filesIn } from "../../history/chat-files.js";
import { locale, t } from "../../languages/text.js";
import { dayOf } from "../../wording/words.js";
import { drawPreview, openingLabel } from "./attachments.js";
import { nameOf, showProblem } from "./file-loading.js";
import { openGallery } from "./gallery.js";

/** @typedef {import("../../history/entry.js").Entry} Entry */

/** The photos and videos of a chat by month, the latest first. It shows previews, and reads as far as one scrolls. */
export class Grid {
    #months = make("div");
    #note = make("p", { class: "soft", role: "status" });
    #scroll = make("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": t("Photos and videos") },
        this.#months, this.#note);
    #problem = make("p", { class: "hint no", role: "alert" });
    #tiles = /** @type {Map<number, HTMLElement>} */ (new Map());
    #monthName = new Intl.DateTimeFormat(locale, { month: "long", year: "numeric" });
    #isReading = false;
    #home;
    #pages;

    /** @param {import("../home/home.js").Home} home @param {string} chat */
    constructor(home, chat) {
        this.#home = home;
        this.#pages = filesIn(home.client.database, chat);
    }

    open() {
        const dialog = openDialog(t("Photos and videos"), this.#problem, this.#scroll);
        dialog.classList.add("grid");
        const closed = new AbortController();
        const { signal } = closed;
        dialog.addEventListener("close", () => closed.abort());
        this.#home.addEventListener("entries", (/** @type {any} */ { detail }) => this.#forget(detail), { signal });
        // The gallery can open the menu of a message, which lies behind this dialog.
        document.addEventListener("contextmenu", (/** @type {any} */ { target }) =>
            target.matches(".msg") && dialog.close(), { signal, capture: true });
        this.#scroll.addEventListener("scroll", () => this.#fill());
        addEventListener("resize", () => this.#fill(), { signal });
        void this.#fill();
    }

    async #fill() {
        if (this.#isReading) return;
        this.#isReading = true;
        try {
            const scroll = this.#scroll;
            while (scroll.scrollHeight - scroll.scrollTop < 2 * scroll.clientHeight) {
                const { done, value } = await this.#pages.next();
                if (done) {
                    this.#note.textContent = this.#tiles.size > 0 ? "" : t("This chat has no photos or videos.");
                    break;
                }
                for (const entry of value) this.#add(entry);
            }
        } catch (error) {
            showProblem(this.#problem, error);
        }
        this.#isReading = false;
    }

    /** @param {Entry} entry */
    #add({ key, chat, file, atMs, isFolded }) {
        if (!file || !isVisual(file) || isFolded) return;
        const month = this.#monthName.format(dayOf(atMs));
        if (this.#months.lastChild?.firstChild?.textContent !== month) {
            this.#months.append(make("div", {}, make("h3", { class: "over" }, month), make("ul")));
        }
        const click = () => openGallery(this.#home, chat, key).catch((error) => showProblem(this.#problem, error));
        const tile = make("li", {},
            make("button", { class: "tile", type: "button", "aria-label": openingLabel(file), click },
                file.preview ? drawPreview(file.preview) : fileLabel(nameOf(file)),
                kindOf(file) === "video" && make("span", { class: "cue" }, icon("play"))));
        this.#tiles.set(key, tile);
        this.#months.lastChild?.lastChild?.appendChild(tile);
    }

    /** @param {import("../../history/store.js").Changed} changed */
    #forget({ entries, gone }) {
        for (const key of [...gone, ...entries.filter(({ file }) => !file).map(({ key }) => key)]) {
            const tile = this.#tiles.get(key);
            if (!tile) continue;
            this.#tiles.delete(key);
            (tile.matches(":only-child") ? tile.closest("div") : tile)?.remove();
            void this.#fill();
        }
    }
}
