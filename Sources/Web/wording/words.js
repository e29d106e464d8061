import { Refusal } from "../api/api.js";
import { safeName } from "../files/file-name.js";
import { isEnglish, isolate, locale, t } from "../languages/text.js";
import { broadReasons, reasons } from "./reasons.js";

// Times, lengths and reasons in the words of the page.

const day = 24 * 3600 * 1000;
/** @param {number} ms From the server. Dates throw on what is not a number or too far away. */
const inRange = (ms) => (Math.abs(ms) < 1e14 ? ms : 0);
/** @param {Intl.DateTimeFormatOptions} options */
const format = (options) => {
    /** @type {Record<string, Intl.DateTimeFormat>} */
    const formatters = {};
    return (/** @type {number} */ ms) => {
        formatters[locale] ??= new Intl.DateTimeFormat(locale, options);
        return formatters[locale].format(inRange(ms));
    };
};
export const clock = format({ timeStyle: "short" });
const weekday = format({ weekday: "long" });
export const date = format({ day: "numeric", month: "short" });
const shortDate = format({ dateStyle: "short" });
export const fullDate = format({ day: "numeric", month: "long", year: "numeric" });

/** @param {number} ms */
export const dayOf = (ms) => new Date(inRange(ms)).setHours(0, 0, 0, 0);

/** @param {number} ms @param {number} nowMs */
export const daysAgo = (ms, nowMs) => Math.round((dayOf(nowMs) - dayOf(ms)) / day);

/**
 * The heading of a day in a conversation.
 *
 * @param {number} ms
 * @param {number} nowMs
 */
export function dayName(ms, nowMs) {
    const days = daysAgo(ms, nowMs);
    if (days === 0 || days === 1) return days === 0 ? t("Today") : t("Yesterday");
    return days > 1 && days < 7 ? weekday(ms) : fullDate(ms);
}

/**
 * A time in a list: today's hour, or the day.
 *
 * @param {number} ms
 * @param {number} nowMs
 */
export function listTime(ms, nowMs) {
    const days = daysAgo(ms, nowMs);
    if (days === 0) return clock(ms);
    if (days === 1) return t("Yesterday");
    if (days > 1 && days < 7) return weekday(ms);
    return new Date(ms).getFullYear() === new Date(nowMs).getFullYear() ? date(ms) : shortDate(ms);
}

/** @param {import("../history/body.js").NamedFile} file */
export const fileName = ({ name, mediaType = "", durationMs }) =>
    durationMs ? t("Voice message") : mediaType.startsWith("image/") ? t("Photo")
        : mediaType.startsWith("video/") ? t("Video") : safeName(name || t("File"));

/** @param {string[]} names */
export const list = (names) => new Intl.ListFormat(isEnglish() ? "en-GB" : locale).format(names.map(isolate));

/** The lifetimes that a person can choose, in seconds. */
export const lifetimes = [0, 3600, 24 * 3600, 7 * 24 * 3600, 28 * 24 * 3600];

/** @param {number} seconds */
export function span(seconds) {
    /** @type {[number, string][]} */
    const units = [[7 * 24 * 3600, "week"], [24 * 3600, "day"], [3600, "hour"], [60, "minute"], [1, "second"]];
    const [length, unit] = units.find(([length]) => seconds % length === 0 && seconds >= length) ?? [1, "second"];
    return new Intl.NumberFormat(locale, { style: "unit", unit, unitDisplay: "long" }).format(seconds / length);
}

/** @param {number} bytes */
export function size(bytes) {
    if (bytes < 1000) return t("{size} B", { size: bytes });
    const rounded = Number(Number(bytes).toPrecision(3));
    if (rounded >= 1e9) return t("{size} GB", { size: rounded / 1e9 });
    return rounded < 1e6 ? t("{size} KB", { size: rounded / 1000 }) : t("{size} MB", { size: rounded / 1e6 });
}

/** @param {unknown} error */
export function explain(error) {
    if (error instanceof Refusal) {
        const { code, message } = error;
        if (code === "MISTYPED" && !error.answer) return message;
        // The nodes write English. A refusal without a code is the page's own.
        const detail = isEnglish() || !code ? t("That did not work: {reason}.", { reason: message }) : undefined;
        return reasons()[code] ?? detail ?? broadReasons()[code]
            ?? t("That did not work. Try again, or give this code to the people who run the server: {code}", { code });
    }
    if (/** @type {Error} */ (error)?.name === "QuotaExceededError") return reasons().DEVICE_FULL;
    console.error(error);
    return t("That did not work. Load the page again, then try once more.");
}

/**
 * Why the server has refused a message.
 *
 * @param {string} code
 */
export const reasonOf = (code) => reasons()[code] ?? t("The server has refused it.");

/** @param {string} [name] As stored. Browsers name themselves in English. */
export function deviceTitle(name) {
    const [, browser, system] = name?.match(/^(\w+) on (\w+)$/) ?? [];
    return system ? t("{browser} on {system}", { browser, system }) : name || t("A device without a name");
}
