import { t } from "../languages/text.js";
import { clock, date, daysAgo } from "./words.js";

/** @param {number} ms @param {number} nowMs */
export function lastSeen(ms, nowMs) {
    const days = daysAgo(ms, nowMs);
    if (days <= 0) return t("last seen at {time}", { time: clock(ms) });
    if (days === 1) return t("last seen yesterday at {time}", { time: clock(ms) });
    return t("last seen on {date}", { date: date(ms) });
}
