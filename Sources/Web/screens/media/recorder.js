import { make, tool } from "../../elements/make.js";
import { Recording } from "../../files/recording.js";
import { columnsOf } from "../../files/waveform.js";
import { t } from "../../languages/text.js";
import { isInCall, notInCall } from "./call-priority.js";
import { bars, drawWave, timeText } from "./wave.js";

/** @param {any} error */
function explainMicrophone(error) {
    switch (error?.name) {
        case "NotAllowedError": return t("Roost may not use the microphone. Allow it in the browser's settings.");
        case "NotFoundError": return t("This device has no microphone.");
        case "NotReadableError": return t("The microphone does not answer. Another app may be using it.");
        default: return t("This browser cannot record voice messages.");
    }
}

/**
 * Records a voice message. The recording also ends when its controls are out of sight, and at a call.
 *
 * @param {HTMLElement} covered The controls take its place.
 * @param {() => void} onLevel Is called often while the microphone is on.
 * @returns {Promise<{ file?: File, isToSend?: boolean, problem?: string }>}
 */
export async function record(covered, onLevel) {
    if (isInCall()) return { problem: notInCall() };
    const time = make("span", { class: "num", role: "timer" }, timeText(0));
    const track = make("div", { class: "track" });
    /** @type {Recording} */
    let recording;
    let wish = "keep";
    const end = (/** @type {string} */ chosen) => () => {
        wish = chosen;
        recording.stop();
    };
    // "Send" takes the place of the microphone, so it gets the second half of a double click.
    const send = (/** @type {MouseEvent} */ { detail }) => detail > 1 || end("send")();
    const stop = tool("stop", t("Stop and listen"), { click: end("keep") });
    const controls = make("div", { class: "write rec", role: "group", "aria-label": t("Recording") },
        tool("trash", t("Throw the recording away"), { click: end("drop") }), make("span", { class: "on" }), time,
        track, stop, tool("send", t("Send"), { class: "main", click: send }));
    try {
        recording = await Recording.begin(() => {
            if (!controls.offsetParent || isInCall()) recording.stop();
            time.textContent = timeText(Math.floor(recording.durationMs / 1000));
            const latest = [...Array(bars).fill(0), ...recording.levels].slice(-bars);
            track.replaceChildren(drawWave(columnsOf(latest, bars)));
            onLevel();
        });
    } catch (error) {
        return { problem: explainMicrophone(error) };
    }
    // The person has gone elsewhere while the browser asked for the microphone.
    if (!covered.offsetParent) end("drop")();
    const warn = (/** @type {Event} */ event) => event.preventDefault();
    addEventListener("beforeunload", warn);
    /** @type {HTMLAudioElement | null} */ (document.querySelector("audio[src]"))?.pause();
    covered.hidden = true;
    covered.after(controls);
    stop.focus();
    const file = await recording.file.finally(() => {
        removeEventListener("beforeunload", warn);
        controls.remove();
        covered.hidden = false;
    });
    if (wish === "drop") return {};
    return file ? { file, isToSend: wish === "send" } : { problem: t("Nothing was recorded. Try again.") };
}
