import { make } from "../../elements/make.js";
import { button } from "../../elements/parts.js";
import { t } from "../../languages/text.js";
import { go } from "../../wording/route.js";
import { clock, deviceTitle, fullDate, list } from "../../wording/words.js";

/** @typedef {{ key: string, text: string, yes: [string, () => unknown], no: [string, () => unknown] }} Card */

/**
 * What the person should decide, the most urgent first. The key is the title.
 *
 * @param {import("../home/home.js").Home} home
 * @returns {Generator<Card>}
 */
export function* cardsOf(home) {
    const { client, endingDevices, notifier } = home;
    const toDevices = () => go("settings", "devices");
    if (client.trust.newDevices.length > 0) {
        yield {
            key: t("A device was added to your account"), text: t("It reads all your messages from now on."),
            yes: [t("See or remove it"), toDevices], no: [t("It is mine"), () => client.knowDevices()],
        };
    }
    yield* home.backups.warnings;
    if (client.trust.isRestoreNew) {
        const backupAtMs = client.trust.lostSinceMs ?? client.trust.lostMs?.[0] ?? 0;
        yield {
            key: t("The server was restored from a backup"),
            text: t("Messages since {date}, {time} may be missing. Changes of groups, blocks, devices and your "
                + "password may be undone.", { date: fullDate(backupAtMs), time: clock(backupAtMs) }),
            yes: [t("Devices"), toDevices], no: [t("Close"), () => client.knowRestore()],
        };
    }
    if (endingDevices.length > 0) {
        const soonest = fullDate(Math.min(...endingDevices.map(({ endsAtMs }) => endsAtMs)));
        const devices = list(endingDevices.map(({ name }) => deviceTitle(name)));
        const dismiss = () => {
            home.endingDevices = [];
            home.note();
        };
        yield {
            key: t("{devices}: away for long", { devices }),
            text: t("What stays away is logged out from {date} on. Open Roost there to keep it.", { date: soonest }),
            yes: [t("Devices"), toDevices], no: [t("Not now"), dismiss],
        };
    }
    if (notifier.state === "undecided" && home.chats.size > 0) {
        yield {
            key: t("Shall Roost tell you when somebody writes?"),
            text: t("Also while this tab is closed. Your browser will ask you once."),
            yes: [t("Yes, tell me"), () => notifier.turnOn()], no: [t("Not now"), () => notifier.turnOff()],
        };
    }
    yield* home.backups.offers;
}

/** @param {Card} card */
export const drawCard = ({ key, text, yes, no }) => make("section", { class: "card" }, make("h2", {}, key),
    make("p", {}, text), make("div", { class: "btns" }, button(...yes, "btn main"), button(...no)));
