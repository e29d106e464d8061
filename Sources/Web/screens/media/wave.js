import { makeSvg } from "../../elements/make.js";

export const bars = 40;

/** @param {ArrayLike<number>} levels At most `bars` values from 0 to 255. */
export function drawWave(levels, classes = "") {
    const d = Array.from(levels, (level, i) => `M${2 + 4 * i} ${12 - level / 24}v${level / 12}`).join("");
    const frame = { viewBox: `0 0 ${4 * bars} 24`, preserveAspectRatio: "none", "aria-hidden": true };
    return makeSvg("svg", { class: `wave ${classes}`, ...frame }, makeSvg("path", { d }));
}

/** @param {number} seconds */
export function timeText(seconds) {
    const whole = Math.round(seconds);
    return `${Math.floor(whole / 60)}:${`${whole % 60}`.padStart(2, "0")}`;
}
