import { make } from "./make.js";
import { button } from "./parts.js";
import { go } from "./route.js";
import { clock, fullDate, list } from "./words.js";

/** @typedef {{ key: string, text: string, yes: [string, () => unknown], no: [string, () => unknown] }} Card */

/**
 * What the person should decide, the most urgent first. The key is the title.
 *
 * @param {import("./home.js").Home} home
 * @returns {Generator<Card>}
 */
export function* cardsOf(home) {
    const { client, endingDevices, notifier } = home;
    const toDevices = () => go("settings", "devices");
    if (client.trust.newDevices.length > 0) {
        yield {
            key: "A device was added to your account", text: "It reads all your messages from now on.",
            yes: ["See or remove it", toDevices], no: ["It is mine", () => client.knowDevices()],
        };
    }
    if (client.trust.isRestoreNew) {
        const [backupAtMs = 0] = client.trust.lostMs ?? [];
        yield {
            key: "The server was restored from a backup",
            text: `Messages since ${fullDate(backupAtMs)}, ${clock(backupAtMs)} may be missing. `
                + "Changes of groups, blocks, devices and your password may be undone.",
            yes: ["Devices", toDevices], no: ["Close", () => client.knowRestore()],
        };
    }
    if (endingDevices.length > 0) {
        const soonest = fullDate(Math.min(...endingDevices.map(({ endsAtMs }) => endsAtMs)));
        const dismiss = () => {
            home.endingDevices = [];
            home.note();
        };
        yield {
            key: `${list(endingDevices.map(({ name }) => name || "A device without a name"))}: away for long`,
            text: `What stays away is logged out from ${soonest} on. Open Roost there to keep it.`,
            yes: ["Devices", toDevices], no: ["Not now", dismiss],
        };
    }
    if (notifier.state === "undecided" && home.chats.size > 0) {
        yield {
            key: "Shall Roost tell you when somebody writes?",
            text: "Also while this tab is closed. Your browser will ask you once.",
            yes: ["Yes, tell me", () => notifier.turnOn()], no: ["Not now", () => notifier.turnOff()],
        };
    }
}

/** @param {Card} card */
export const drawCard = ({ key, text, yes, no }) => make("section", { class: "card" }, make("h2", {}, key),
    make("p", {}, text), make("div", { class: "btns" }, button(...yes, "btn main"), button(...no)));
