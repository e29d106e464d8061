import { openDialog } from "../../elements/dialogs.js";
import { fill, icon, make } from "../../elements/make.js";
import { fileLabel } from "../../elements/parts.js";
import { isVisual, kindOf } from "../../files/kinds.js";
import { ChatFiles } from "../../history/chat-files.js";
import { locale, t } from "../../languages/text.js";
import { dayOf, size } from "../../wording/words.js";
import { endedIn } from "../chat/ended.js";
import { drawPreview, openingLabel } from "./attachments.js";
import { nameOf, save, showProblem } from "./file-loading.js";
import { openGallery } from "./gallery.js";

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../../history/chat-files.js").FileEntry} FileEntry */

/**
 * @typedef {object} Kind
 * @property {string} title
 * @property {string} none
 * @property {string} layout A class.
 * @property {(file: FileEntry["file"]) => boolean} has
 * @property {(file: FileEntry["file"]) => HTMLElement} draw A button.
 * @property {(home: Home, entry: FileEntry) => Promise<unknown>} open
 */

/** @returns {Kind[]} */
const kinds = () => [{
    title: t("Photos and videos"), none: t("This chat has no photos or videos."), layout: "tiles", has: isVisual,
    draw: (file) => make("button", { class: "tile", type: "button", "aria-label": openingLabel(file) },
        file.preview ? drawPreview(file.preview) : fileLabel(nameOf(file)),
        kindOf(file) === "video" && make("span", { class: "cue" }, icon("play"))),
    open: (home, { chat, key }) => openGallery(home, chat, key),
}, {
    title: t("Files"), none: t("This chat has no other files."), layout: "papers",
    has: (file) => !isVisual(file) && kindOf(file) !== "voice",
    draw: (file) => make("button",
        { class: "row", type: "button", "aria-label": t("Save {name}", { name: nameOf(file) }) },
        icon("download"), make("span", { class: "grow" }, fileLabel(nameOf(file)),
            make("span", { class: "small soft num" }, size(file.size)))),
    open: (home, { file }) => save(home, file),
}];

/** One kind of a chat's files by month, the latest first. It shows previews, and reads as far as one scrolls. */
class Shelf {
    #months = make("div");
    #note = make("p", { class: "soft", role: "status" });
    element = make("div", { class: "scroll", tabindex: 0, role: "region", scroll: () => this.fill() },
        this.#months, this.#note);
    #places = /** @type {Map<number, HTMLElement>} */ (new Map());
    #monthName = new Intl.DateTimeFormat(locale, { month: "long", year: "numeric" });
    #isReading = false;
    #home;
    #pages;
    #kind;
    #problem;

    /** @param {Home} home @param {ChatFiles} files @param {Kind} kind @param {HTMLElement} problem */
    constructor(home, files, kind, problem) {
        this.#home = home;
        this.#pages = files.pages();
        this.#kind = kind;
        this.#problem = problem;
        fill(this.element, { "aria-label": kind.title });
    }

    /** Reads nothing while it is hidden. */
    async fill() {
        if (this.#isReading) return;
        this.#isReading = true;
        try {
            const { element } = this;
            while (element.scrollHeight - element.scrollTop < 2 * element.clientHeight) {
                const { done, value } = await this.#pages.next();
                if (done) {
                    this.#note.textContent = this.#places.size > 0 ? "" : this.#kind.none;
                    break;
                }
                for (const entry of value) if (this.#kind.has(entry.file)) this.#add(entry);
            }
        } catch (error) {
            showProblem(this.#problem, error);
        }
        this.#isReading = false;
    }

    /** @param {FileEntry} entry */
    #add(entry) {
        const month = this.#monthName.format(dayOf(entry.atMs));
        if (this.#months.lastChild?.firstChild?.textContent !== month) {
            this.#months.append(
                make("div", {}, make("h3", { class: "over" }, month), make("ul", { class: this.#kind.layout })));
        }
        const click = () => {
            this.#problem.replaceChildren();
            this.#kind.open(this.#home, entry).catch((error) => showProblem(this.#problem, error));
        };
        const place = make("li", {}, fill(this.#kind.draw(entry.file), { click }));
        this.#places.set(entry.key, place);
        this.#months.lastChild?.lastChild?.appendChild(place);
    }

    /** @param {Set<number>} keys */
    forget(keys) {
        for (const key of keys) {
            const place = this.#places.get(key);
            if (!place) continue;
            this.#places.delete(key);
            (place.matches(":only-child") ? place.closest("div") : place)?.remove();
            void this.fill();
        }
    }
}

/** @param {Home} home @param {string} chat */
export function openGrid(home, chat) {
    const files = new ChatFiles(home.client.database, chat);
    const problem = make("p", { class: "hint no", role: "alert" });
    const views = kinds().map((kind, i) => ({
        shelf: new Shelf(home, files, kind, problem),
        tab: make("button", { type: "button", click: () => show(i) }, kind.title),
    }));
    const show = (/** @type {number} */ chosen) => {
        for (const [i, { shelf, tab }] of views.entries()) {
            if (i === chosen) tab.setAttribute("aria-current", "true");
            else tab.removeAttribute("aria-current");
            shelf.element.hidden = i !== chosen;
        }
        void views[chosen].shelf.fill();
    };
    const dialog = openDialog(home.titleOf(chat), make("div", { class: "tabs" }, views.map(({ tab }) => tab)), problem,
        ...views.map(({ shelf }) => shelf.element));
    dialog.classList.add("grid");
    const closed = new AbortController();
    const { signal } = closed;
    dialog.addEventListener("close", () => closed.abort());
    home.addEventListener("entries", (/** @type {any} */ { detail }) => {
        for (const { shelf } of views) shelf.forget(endedIn(detail));
    }, { signal });
    addEventListener("resize", () => views.map(({ shelf }) => shelf.fill()), { signal });
    // The gallery can open the menu of a message, which lies behind this dialog.
    document.addEventListener("contextmenu", (/** @type {any} */ { target }) =>
        target.matches(".msg") && dialog.close(), { signal, capture: true });
    show(0);
}
