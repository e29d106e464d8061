import { fill, tool } from "../../elements/make.js";
import { t } from "../../languages/text.js";

const firstStep = 2.5;
const keyStep = 1.5;
/** A notch of a wheel has about 100. */
const doublingDelta = 300;
/** How many pixels of the screen one of the picture may fill. */
const pixelsMax = 4;

/** Enlarges the picture in a frame, which then scrolls. Two fingers use the browser's own zoom. */
export class Zoom {
    button = tool("search", t("Zoom"), { "aria-pressed": false, click: () => this.#toggle() });
    /** At 1, the whole picture fits. */
    #scale = 1;
    #frame;

    /** @param {HTMLElement} frame */
    constructor(frame) {
        this.#frame = frame;
        frame.addEventListener("dblclick", (event) => this.#toggle(event));
        frame.addEventListener("wheel", (event) => {
            if (!this.#image) return;
            event.preventDefault();
            const delta = event.deltaMode === event.DOM_DELTA_PIXEL ? event.deltaY : 100 * Math.sign(event.deltaY);
            this.#set(this.#scale * 2 ** (-delta / doublingDelta), event);
        }, { passive: false });
        frame.addEventListener("mousemove", ({ buttons, target, movementX, movementY }) => {
            if (buttons === 1 && target === this.#image) frame.scrollBy(-movementX, -movementY);
        });
    }

    get isOn() {
        return this.#scale > 1;
    }

    get #image() {
        return this.#frame.querySelector("img");
    }

    /** The frame has got another picture, or a video. */
    reset() {
        this.#scale = 1;
        this.button.hidden = !this.#image;
        this.#draw();
    }

    /** @param {string} key */
    press(key) {
        if (key === "+" || key === "=") this.#set(this.#scale * keyStep);
        if (key === "-") this.#set(this.#scale / keyStep);
    }

    /**
     * The width of the picture while all of it shows.
     *
     * @param {HTMLImageElement} image
     */
    #fitWidth({ naturalWidth, naturalHeight }) {
        return Math.min(this.#frame.offsetWidth, (this.#frame.offsetHeight * naturalWidth) / naturalHeight);
    }

    /**
     * A long screenshot becomes legible in one step.
     *
     * @param {MouseEvent} [event]
     */
    #toggle(event) {
        const image = this.#image;
        if (!image) return;
        const legible = Math.min(image.naturalWidth, this.#frame.offsetWidth) / this.#fitWidth(image);
        this.#set(this.isOn ? 1 : Math.max(firstStep, legible), event);
    }

    /** @param {number} scale @param {MouseEvent} [event] What is below the pointer stays there. */
    #set(scale, event) {
        const image = this.#image;
        if (!image?.naturalWidth) return;
        const fit = this.#fitWidth(image);
        const sizeAt = (/** @type {number} */ scale) =>
            [fit * scale, (fit * scale * image.naturalHeight) / image.naturalWidth];
        const [frame, before] = [this.#frame, image].map((element) => element.getBoundingClientRect());
        const [x, y] = event ? [event.x, event.y] : [frame.x + frame.width / 2, frame.y + frame.height / 2];
        const old = this.#scale;
        this.#scale = Math.max(1, Math.min(scale, Math.max(firstStep, (pixelsMax * image.naturalWidth) / fit)));
        const [width, height] = this.isOn ? sizeAt(this.#scale).map((side) => `${side}px`) : ["", ""];
        Object.assign(image.style, { width, height });
        this.#draw();
        // The middle of the element is that of the picture, also while it has bars at its sides.
        const [after, growth] = [image.getBoundingClientRect(), this.#scale / old];
        this.#frame.scrollBy(after.x + after.width / 2 + (x - before.x - before.width / 2) * growth - x,
            after.y + after.height / 2 + (y - before.y - before.height / 2) * growth - y);
    }

    #draw() {
        const frame = this.#frame;
        const wasOn = frame.classList.contains("zoomed");
        fill(this.button, { "aria-pressed": this.isOn });
        frame.classList.toggle("zoomed", this.isOn);
        // With the focus, the arrow keys scroll.
        frame.tabIndex = this.isOn ? 0 : -1;
        if (this.isOn && !wasOn) frame.focus();
    }
}
