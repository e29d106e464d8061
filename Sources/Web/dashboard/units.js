import { clock, dayOf, listTime } from "../wording/words.js";

// Figures as text. What is not known is a dash, never 0.

const whole = new Intl.NumberFormat(undefined, { maximumFractionDigits: 0 });
const small = new Intl.NumberFormat(undefined, { maximumSignificantDigits: 2 });
export const unknown = "–";

/** @param {number} [value] */
export const number = (value) => (value === undefined ? unknown : (value < 10 ? small : whole).format(value));

/** @param {number} [value] */
export function milliseconds(value) {
    if (value === undefined) return unknown;
    return value < 1000 ? `${number(value)} ms` : `${number(value / 1000)} s`;
}

/** @param {number} [count] */
export function bytes(count) {
    if (count === undefined) return unknown;
    const power = Math.min(4, Math.floor(Math.log2(Math.max(1, count)) / 10));
    return `${number(count / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/** @param {number} ms */
export function duration(ms) {
    /** @type {[number, string][]} */
    const units = [[365 * 86_400_000, "year"], [86_400_000, "day"], [3_600_000, "hour"], [60_000, "minute"]];
    const [length, unit] = units.find(([length]) => ms >= 2 * length) ?? [1000, "second"];
    return plural(Math.max(0, Math.round(ms / length)), unit, `${unit}s`);
}

/** @param {number} ms @param {number} nowMs */
export const moment = (ms, nowMs) => (dayOf(ms) === dayOf(nowMs) ? clock(ms) : `${listTime(ms, nowMs)}, ${clock(ms)}`);

/** @param {string} text */
export const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** @param {number} count @param {string} one @param {string} many */
export const plural = (count, one, many) => `${count.toLocaleString()} ${count === 1 ? one : many}`;
