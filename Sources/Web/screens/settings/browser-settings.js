import { icon, make } from "../../elements/make.js";
import { action, choice, section } from "../../elements/parts.js";
import { selection } from "../../elements/selection.js";
import { preferences } from "../../history/local-store.js";
import { t } from "../../languages/text.js";
import { howToInstall, isIosBrowser } from "../platform.js";

// The pages of settings that concern only this browser.

const contents = [
    { value: "text", text: t("Name and text") },
    { value: "name", text: t("Only the name") },
    { value: "nothing", text: t("Neither") },
];

const howToMove = t("Roost on the home screen begins empty. Log in there, then add it here in Settings, "
    + "Devices, with “Bring my chats along”.");
const keeping = isIosBrowser ? `${t("The home screen is safer.")} ${howToInstall} ${howToMove}`
    : t("Most browsers keep it once it is installed.");

/** @param {string} symbol @param {string} text @param {string} hint */
const fact = (symbol, text, hint) => make("p", { class: "row" }, icon(symbol),
    make("span", { class: "grow" }, text, make("span", { class: "hint" }, hint)));

/** @param {import("../home/notifier.js").Notifier} notifier @param {() => void} reload */
export async function notificationsPage(notifier, reload) {
    const { state, hasPush } = notifier;
    if (state === "unsupported") {
        return [section("", [fact("mute", t("This window cannot show notifications"), isIosBrowser
            ? `${t("Put Roost on the home screen first.")} ${howToInstall} ${howToMove}`
            : t("That needs Chrome 137, Firefox 147 or Safari 17, or a later one. A private window may refuse it.")),
        ])];
    }
    if (state === "blocked") {
        return [section("", [fact("mute", t("Your browser blocks notifications from Roost"),
            t("Allow them in the settings for this site, beside the address."))])];
    }
    const reach = hasPush === undefined ? t("Asking your browser’s push service…")
        : hasPush ? t("On, also while Roost is closed.")
        : t("Only while a tab is open: the push service or the server has not agreed.");
    return [section("", [
        choice({
            text: t("Tell me in this browser"), hint: state === "on" ? reach : "", isOn: state === "on",
            change: (isOn) => (isOn ? notifier.turnOn() : notifier.turnOff()).then(reload),
        }),
        selection({
            text: t("A notification shows"), value: await preferences.get("notification shows") ?? "text",
            options: contents, change: (value) => preferences.put("notification shows", value),
        }),
    ], t("The push service of your browser learns that something came, never what or from whom."))];
}

/** @param {() => void} reload */
export async function drawPersistence(reload) {
    const { storage } = navigator;
    const keep = () => storage?.persist().then(reload);
    return await storage?.persisted() ? [
        fact("shield", t("Your browser keeps Roost"), t("It has agreed to delete nothing by itself.")),
    ] : [
        fact("alert", t("Your browser may clear Roost"),
            `${t("That can happen when space runs out, or after a week without a visit.")} ${keeping}`),
        action({ symbol: "shield", text: t("Ask the browser to keep it"), act: keep }),
    ];
}
