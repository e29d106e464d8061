import { open } from "../../elements/dialogs.js";
import { fill, make, showBlob, tool } from "../../elements/make.js";
import { kindOf } from "../../files/kinds.js";
import { t } from "../../languages/text.js";
import { clock, dayName } from "../../wording/words.js";
import { loadPicture, nameOf, previewBlob, save, showProblem } from "./file-loading.js";
import { playFile } from "./playback.js";
import { Reel } from "./reel.js";
import { Zoom } from "./zoom.js";

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("./reel.js").Visual} Visual */

const swipePx = 60;
/** The lower edge of a video holds its slider. */
const controlsPx = 80;

class Gallery {
    #title = make("h2", { id: "photo-title", tabindex: -1, autofocus: true, "aria-live": "polite" });
    #frame = make("div", { class: "frame" });
    #zoom = new Zoom(this.#frame);
    #problem = make("p", { role: "alert" });
    #caption = make("p", { dir: "auto", tabindex: 0 });
    #earlier = tool("back", t("Previous"), { class: "earlier", flip: true, click: () => this.#step(1) });
    #later = tool("next", t("Next"), { class: "later", flip: true, click: () => this.#step(-1) });
    #more = tool("more", t("More"), { click: () => this.#openMenu() });
    #left = new AbortController();
    #home;
    #reel;
    #shown;
    #dialog;

    /** @param {Home} home @param {Reel} reel @param {Visual} first */
    constructor(home, reel, first) {
        this.#home = home;
        this.#reel = reel;
        this.#shown = first;
        const changed = (/** @type {any} */ { detail }) => {
            reel.forget(detail);
            if (reel.visuals.includes(this.#shown)) this.#drawAround();
            else this.#dialog.close();
        };
        const close = () => {
            this.#left.abort();
            home.removeEventListener("entries", changed);
        };
        const click = () => save(home, this.#shown.file).catch((error) => this.#fail(error));
        this.#dialog = open({ class: "viewer", "aria-labelledby": "photo-title", close },
            make("div", { class: "bar" }, this.#title, this.#zoom.button, tool("download", t("Save"), { click }),
                this.#more, tool("close", t("Close"), { click: () => this.#dialog.close() })),
            make("div", { class: "stage" }, this.#frame, this.#earlier, this.#later, this.#problem), this.#caption);
        home.addEventListener("entries", changed);
        this.#listen();
    }

    #listen() {
        const toLeft = getComputedStyle(this.#dialog).direction === "rtl" ? -1 : 1;
        this.#dialog.addEventListener("keydown", ({ key, target, altKey, ctrlKey, metaKey }) => {
            if (target instanceof HTMLVideoElement || altKey || ctrlKey || metaKey) return;
            this.#zoom.press(key);
            if (this.#zoom.isOn) return;
            if (key === "ArrowLeft" || key === "ArrowRight") this.#step(key === "ArrowLeft" ? toLeft : -toLeft);
        });
        let start = /** @type {Touch | undefined} */ (undefined);
        this.#frame.addEventListener("touchstart", ({ touches }) => {
            const isLow = touches[0].clientY > this.#frame.getBoundingClientRect().bottom - controlsPx;
            const isZoomed = this.#zoom.isOn || (visualViewport?.scale ?? 1) > 1;
            start = touches.length === 1 && !isLow && !isZoomed ? touches[0] : undefined;
        }, { passive: true });
        this.#frame.addEventListener("touchend", ({ changedTouches: [end] }) => {
            const [x, y] = start ? [end.clientX - start.clientX, end.clientY - start.clientY] : [0, 0];
            if (Math.abs(x) > Math.max(swipePx, Math.abs(y))) this.#step(Math.sign(x) * toLeft);
        });
    }

    /** @param {number} back @returns {Visual | undefined} */
    #neighbour(back) {
        return this.#reel.visuals[this.#reel.visuals.indexOf(this.#shown) + back];
    }

    /** @param {number} back */
    #step(back) {
        const next = this.#neighbour(back);
        if (next) this.show(next);
    }

    /** @param {Visual} entry */
    show(entry) {
        const home = this.#home;
        const { file, author, atMs } = entry;
        this.#shown = entry;
        this.#left.abort();
        this.#left = new AbortController();
        const { signal } = this.#left;
        const fail = (/** @type {unknown} */ error) => void (signal.aborted || this.#fail(error));
        this.#problem.replaceChildren();
        this.#title.replaceChildren(make("bdi", {}, home.speakerOf(author, atMs)),
            make("span", { class: "soft small" }, `${dayName(atMs, home.client.now())} · ${clock(atMs)}`));
        const name = nameOf(file);
        const poster = file.preview && URL.createObjectURL(previewBlob(file.preview));
        if (poster) signal.addEventListener("abort", () => URL.revokeObjectURL(poster));
        if (kindOf(file) === "video") {
            // The player's own download would get only one part of a stream.
            const controls = { controls: true, controlslist: "nodownload noremoteplayback", playsinline: true };
            const player = make("video", { ...controls, poster, "aria-label": name });
            this.#frame.replaceChildren(player);
            void playFile(home, file, { player, signal, fail });
        } else {
            const image = make("img", { alt: name, src: poster, draggable: "false" });
            this.#frame.replaceChildren(image);
            loadPicture(home, file, { isWanted: () => !signal.aborted, tell: fail }).then((blob) => {
                if (!signal.aborted) this.#problem.replaceChildren();
                showBlob(image, blob);
            }, fail);
        }
        this.#zoom.reset();
        this.#drawAround();
        this.#reel.surround(entry).then(() => this.#drawAround(), fail);
    }

    #drawAround() {
        this.#caption.textContent = this.#reel.captionOf(this.#shown) ?? nameOf(this.#shown.file);
        // A disabled button would lose the focus, and the arrow keys with it.
        fill(this.#earlier, { "aria-disabled": !this.#neighbour(1) });
        fill(this.#later, { "aria-disabled": !this.#neighbour(-1) });
        this.#more.hidden = !this.#message;
    }

    get #message() {
        return document.querySelector(`.msg[data-key="${this.#shown.key}"]`);
    }

    /** On a phone, a tap on a photo opens the gallery instead of the message's menu. */
    #openMenu() {
        this.#dialog.close();
        this.#message?.scrollIntoView({ block: "nearest" });
        this.#message?.dispatchEvent(new Event("contextmenu", { bubbles: true }));
    }

    /** @param {unknown} error */
    #fail(error) {
        showProblem(this.#problem, error);
    }
}

/**
 * Fills the window with a photo or a video, and leads to the others of its chat.
 *
 * @param {Home} home
 * @param {string} chat
 * @param {number} key
 */
export async function openGallery(home, chat, key) {
    const reel = new Reel(home.client.database, chat, key);
    await reel.reach(key);
    const first = reel.visuals.find((entry) => entry.key === key);
    if (first && !document.querySelector(".viewer[open]")) new Gallery(home, reel, first).show(first);
}
