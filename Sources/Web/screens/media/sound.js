import { fill, icon, make, tool } from "../../elements/make.js";
import { button, fileLabel } from "../../elements/parts.js";
import { describe } from "../../files/description.js";
import { columnsOf } from "../../files/waveform.js";
import { t } from "../../languages/text.js";
import { size } from "../../wording/words.js";
import { explainFile, keyOf, nameOf, save } from "./file-loading.js";
import { playBlob, playFile, resume } from "./playback.js";
import { bars, drawWave, timeText } from "./wave.js";

// Voice messages and other sounds. One plays at a time, and goes on while its message is drawn again.

/**
 * @typedef {object} Sound
 * @property {unknown} key
 * @property {string} name
 * @property {number} size
 * @property {number} [durationMs] Of a voice message.
 * @property {Uint8Array} [waveform]
 * @property {(playback: import("./playback.js").Playback) => unknown} play
 * @property {() => Promise<void>} [save]
 */

const speeds = [1, 1.5, 2];
const steps = 100;
/** Where each sound was left, or where the person has put its slider, from 0 to 1. */
const places = /** @type {Map<unknown, number>} */ (new Map());
const player = make("audio");
let current = /** @type {{ row: SoundRow, end: AbortController } | undefined} */ (undefined);

document.body.append(player);
for (const type of ["timeupdate", "play", "pause", "ratechange", "durationchange"]) {
    // A sound ends when its message has left the screen.
    player.addEventListener(type, () => (current?.row.element.isConnected ? current.row.draw() : stop()));
}
player.addEventListener("ended", stop);
document.addEventListener("play", ({ target }) => target === player || player.pause(), true);

function stop() {
    const ended = current;
    ended?.row.keepPlace();
    current = undefined;
    ended?.end.abort();
    ended?.row.draw();
}

class SoundRow {
    #toggle = button([], () => this.#press(), "dot");
    #place = make("input", { type: "range", max: steps, value: 0, "aria-label": t("Position") });
    #time = make("span", { class: "soft num" });
    #speed = button([], () => this.#changeSpeed(), "speed num");
    #problem = make("span", { class: "small problem", role: "alert" });
    #saver;
    #sound;

    /** @param {Sound} sound */
    constructor(sound) {
        const { name, durationMs, waveform = [] } = sound;
        this.#sound = sound;
        const click = () => sound.save?.().catch((error) => this.#fail(error));
        this.#saver = tool("download", t("Save {name}", { name }), { click, hidden: !sound.save });
        this.#place.addEventListener("input", () => this.#seek(this.#place.valueAsNumber / steps));
        const levels = columnsOf(waveform, bars);
        this.element = make("div", { class: "file sound" }, this.#toggle,
            make("div", { class: "grow" }, !durationMs && fileLabel(name),
                make("div", { class: "track", dir: "ltr" }, drawWave(levels), drawWave(levels, "heard"), this.#place),
                make("div", { class: "under small" }, this.#time, this.#speed, this.#saver), this.#problem));
        if (current && current.row.#sound.key === sound.key) current.row = this;
        this.draw();
    }

    get #isLoaded() {
        return current?.row === this && player.readyState > 0;
    }

    get #startPart() {
        return places.get(this.#sound.key) ?? 0;
    }

    keepPlace() {
        if (player.ended) places.delete(this.#sound.key);
        else if (this.#isLoaded && this.#lengthS) places.set(this.#sound.key, player.currentTime / this.#lengthS);
    }

    /** Not every recording states its length. */
    get #lengthS() {
        const stated = this.#isLoaded && Number.isFinite(player.duration) ? player.duration : 0;
        return Math.max(stated, (this.#sound.durationMs ?? 0) / 1000);
    }

    draw() {
        const { name, durationMs } = this.#sound;
        const isCurrent = current?.row === this;
        const isPlaying = isCurrent && !(this.#isLoaded && player.paused);
        const atS = this.#isLoaded ? player.currentTime : this.#startPart * this.#lengthS;
        const part = this.#lengthS ? Math.min(1, atS / this.#lengthS) : this.#startPart;
        const label = isPlaying ? t("Pause") : durationMs ? t("Play the voice message") : t("Play {name}", { name });
        // A new icon between the press and the release would swallow the click.
        if (this.#toggle.getAttribute("aria-label") !== label) {
            fill(this.#toggle, { "aria-label": label }).replaceChildren(icon(isPlaying ? "pause" : "play"));
        }
        fill(this.#place, { "aria-valuetext": timeText(atS) }).valueAsNumber = part * steps;
        this.element.style.setProperty("--heard", `${part * 100}%`);
        this.#time.textContent = isCurrent ? timeText(atS)
            : durationMs ? timeText(Math.max(1, this.#lengthS)) : size(this.#sound.size);
        const speed = `${player.defaultPlaybackRate}×`;
        if (this.#speed.textContent !== speed) {
            fill(this.#speed, { "aria-label": t("Speed: {speed}", { speed }), dir: "ltr" }).textContent = speed;
        }
        this.#speed.hidden = !isCurrent;
        this.#saver.hidden = isCurrent || !this.#sound.save;
    }

    #press() {
        if (current?.row !== this) this.#begin();
        else if (!this.#isLoaded) stop();
        else if (player.paused) resume(player);
        else player.pause();
    }

    #begin() {
        stop();
        const begun = { row: /** @type {SoundRow} */ (this), end: new AbortController() };
        const { signal } = begun.end;
        current = begun;
        this.#problem.replaceChildren();
        // Safari lets a player begin later only if it was used during the tap.
        player.load();
        const goOn = () => this.#startPart && begun.row.#seek(this.#startPart);
        player.addEventListener("loadedmetadata", goOn, { signal });
        this.#sound.play({ player, signal, fail: (error) => begun.row.#fail(error) });
        this.draw();
    }

    /** @param {number} part */
    #seek(part) {
        places.set(this.#sound.key, part);
        if (this.#isLoaded) player.currentTime = part * this.#lengthS;
        this.draw();
    }

    #changeSpeed() {
        const speed = speeds[(speeds.indexOf(player.defaultPlaybackRate) + 1) % speeds.length];
        Object.assign(player, { defaultPlaybackRate: speed, playbackRate: speed });
    }

    /** @param {unknown} error */
    #fail(error) {
        if (current?.row === this) stop();
        this.#problem.textContent = explainFile(error);
    }
}

/** @param {import("../home/home.js").Home} home @param {import("../chat/message.js").Item} item */
export const drawSentSound = (home, { key, file }) => new SoundRow({
    ...file, key: `${key} ${keyOf(file)}`, name: nameOf(file),
    play: (playback) => playFile(home, file, playback), save: () => save(home, file),
}).element;

/** @param {File} file */
export function drawRecording(file) {
    const described = describe(file);
    const blob = new Blob([file], { type: described.mediaType });
    return new SoundRow({ ...described, key: file, size: file.size, play: (to) => playBlob(blob, to) }).element;
}
