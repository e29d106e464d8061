import { isRinging } from "../history/calls.js";
import { locale, t } from "../languages/text.js";

/** @param {number} seconds */
export function duration(seconds) {
    const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
    return parts.slice(seconds < 3600 ? 1 : 0)
        .map((part, i) => part.toLocaleString(locale, { minimumIntegerDigits: i ? 2 : 1 })).join(":");
}

/**
 * A call, as conversations, lists and notifications tell of it.
 *
 * @param {import("../history/entry.js").Entry} entry
 * @param {number} nowMs
 */
export function callLine(entry, nowMs) {
    const { video, state = entry.refused ? "failed" : "missed", durationS = 0 } = entry.call ?? {};
    const isOwn = entry.author !== entry.chat;
    if (durationS > 0) {
        const length = duration(durationS);
        return video ? t("Video call, {length}", { length }) : t("Voice call, {length}", { length });
    }
    const missed = video ? t("Missed video call") : t("Missed voice call");
    const plain = video ? t("Video call") : t("Voice call");
    if (isRinging(entry, nowMs)) return isOwn ? plain : video ? t("Incoming video call") : t("Incoming voice call");
    switch (state) {
        case "missed": return isOwn ? t("Your call was not answered") : missed;
        case "busy": return isOwn ? t("You called during another call") : missed;
        case "declined": return isOwn ? t("Your call was declined") : t("You declined a call");
        case "relay":
        case "failed": return t("The call could not be connected");
        default: return plain;
    }
}
