import { make, makeSvg } from "../../elements/make.js";
import { duration } from "../units.js";

/** @typedef {import("../overview").Point} Point */
/** @typedef {{ key: string, title: string, now: number | undefined }} Series */
/** @typedef {(format: (value?: number) => string, ...series: Series[]) => HTMLElement} Plot */

/** Points come every five seconds. No line crosses a longer gap than this. */
const gapMs = 20_000;
const spanMinMs = 60_000;

/** @param {number} value @returns {number} A round number that is no smaller. */
function ceiling(value) {
    if (value <= 1) return 1;
    const power = 10 ** Math.floor(Math.log10(value));
    return power * ([1, 2, 3, 5, 8].find((step) => step * power >= value) ?? 10);
}

/** @param {Point[]} history @param {string} key @returns {Point[][]} The stretches without a gap. */
function stretches(history, key) {
    /** @type {Point[][]} */
    const found = [];
    for (const [index, point] of history.entries()) {
        if (point[key] === undefined) continue;
        const before = history[index - 1];
        if (before?.[key] === undefined || point.atMs - before.atMs > gapMs) found.push([]);
        found[found.length - 1].push(point);
    }
    return found;
}

/**
 * Makes plots that share their time, so that pointing at one reads all.
 *
 * @param {Point[]} history
 * @param {number} [pointer] From 0 to 1.
 * @returns {Plot}
 */
export function plotter(history, pointer) {
    const endMs = history.at(-1)?.atMs ?? 0;
    const spanMs = Math.max(spanMinMs, endMs - (history[0]?.atMs ?? 0));
    const x = (/** @type {Point} */ { atMs }) => Math.round(1000 * (1 - (endMs - atMs) / spanMs));
    const pointed = pointer === undefined ? undefined : history.find((point) => x(point) >= 1000 * pointer);
    return (format, ...series) => {
        const peak = Math.max(0, ...series.flatMap(({ key }) => history.map((point) => point[key] ?? 0)));
        const top = ceiling(peak);
        const curves = series.map(({ key }, index) => makeSvg("g", { class: `series-${index}` },
            ...stretches(history, key).flatMap((points) => {
                const line = points.map((point) => `${x(point)} ${(100 - (100 * (point[key] ?? 0)) / top).toFixed(1)}`);
                return [
                    index === 0 && makeSvg("path", { class: "area", d: `M${line.join("L")}V100H${x(points[0])}z` }),
                    makeSvg("path", { class: "curve", d: `M${line.join("L")}h0` }),
                ];
            })));
        const label =
            `${series.map(({ title }) => title).join(" and ")} over ${duration(spanMs)}: at most ${format(peak)}`;
        const shape = { viewBox: "0 0 1000 100", preserveAspectRatio: "none" };
        return make("div", { class: "plot" },
            make("dl", {}, series.map(({ key, title, now }, index) => make("div", { class: `series-${index}` },
                make("dt", {}, title), make("dd", { class: "figure" }, format(pointed ? pointed[key] : now))))),
            make("p", { class: "axis top", "aria-hidden": true }, format(top)),
            makeSvg("svg", { class: "curves", role: "img", "aria-label": label, ...shape },
                makeSvg("path", { class: "rule", d: "M0 0H1000M0 50H1000M0 100H1000" }), ...curves,
                pointed && makeSvg("path", { class: "pointer", d: `M${x(pointed)} 0V100` })),
            make("p", { class: "axis", "aria-hidden": true }, make("span", {}, `${duration(spanMs)} ago`),
                pointed ? `at ${new Date(pointed.atMs).toLocaleTimeString()}` : "now"));
    };
}
