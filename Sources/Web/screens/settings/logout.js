import { ask, openDialog } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { t } from "../../languages/text.js";
import { backupState, unsavedCount } from "../../recovery/saving.js";
import { go } from "../../wording/route.js";
import { fullDate } from "../../wording/words.js";
import { upkeepOf } from "../home/upkeep.js";
import { cameLater, deletedThere, shares, totals } from "../list/status-cards.js";
import { unsavedSentence } from "../list/warnings.js";
import { saveAll } from "./backup-section.js";

// A logout deletes the chats in this browser. Before that, the person learns what is known to be elsewhere.

/** @typedef {import("../home/home.js").Home} Home */

const leave = { value: "leave", text: t("Log out"), isBad: true };

/** @param {Home} home @returns {Promise<void>} */
export async function askToLogOut(home) {
    // A device stays in the chain when the server removes it as idle, or when a restore loses its login.
    /** @type {{ devices: { device: string }[] }} */
    const { devices } = await home.api.get("devices");
    const others = devices.map(({ device }) => device)
        .filter((device) => device !== home.account.device && home.client.trust.devices.includes(device));
    const answer = await (others.length > 0 ? askBesideOthers(home, others) : askAlone(home));
    if (answer === "leave") await home.logOut();
    else if (answer) go("settings", answer);
}

/** @param {Home} home @param {string[]} others @returns {Promise<string>} */
async function askBesideOthers(home, others) {
    const { handingOver } = upkeepOf(home);
    const isOfOther = (/** @type {{ device: string }} */ { device }) => others.includes(device);
    const transfer = (await handingOver.open()).find(isOfOther);
    const confirmed = (await handingOver.confirmations()).sort((a, b) => b.atMs - a.atMs).find(isOfOther);
    const text = transfer ? [
        t("Your chats are still on their way to your other device. What has not arrived is lost if you log out now."),
        transfer.isUploaded && shares(transfer.report ?? { messages: 0, files: 0 }, transfer),
    ] : confirmed?.deleted ? [
        t("Your messages and files are deleted here. Your other device lacks some."), deletedThere(confirmed),
        cameLater(home, confirmed),
    ] : confirmed ? [
        t("Your messages are deleted here. On {date}, your other device has confirmed that it has them all.",
            { date: fullDate(confirmed.atMs) }),
        totals(confirmed), t("That does not cover what was deleted there since."), cameLater(home, confirmed),
    ] : [
        t("Your messages and files are deleted here. Your other devices may lack the older ones. To be sure, copy "
            + "your chats first."),
    ];
    const { code, isCodeUnknown } = home.client.trust;
    const count = code ? unsavedCount(await backupState(home.client)) : 0;
    const unsaved = isCodeUnknown ? t("This browser has not saved for the present recovery code. "
        + "Messages that only it has are lost, also from its backup.") : count > 0 && unsavedSentence(count);
    return ask({
        title: t("Log out of this browser?"), text: [...text, unsaved].filter(Boolean).join(" "), keep: t("Stay"),
        choices: transfer ? [leave] : [{ value: "devices", text: t("Copy my chats") }, leave],
    });
}

/** @param {Home} home @returns {Promise<string>} */
async function askAlone(home) {
    const { code } = home.client.trust;
    const answer = await ask({
        title: t("Log out of your only device?"), keep: t("Stay"),
        text: code ? t("Your messages are deleted here. You need your recovery code to get them back.")
            : t("Your messages are deleted for good. At your next login you begin with a new identity, and your "
            + "contacts are told. To keep your identity, stay logged in or add another device first."),
        choices: [{ value: "devices", text: t("Add a device") }, leave],
    });
    if (answer !== "leave" || !code) return answer;
    const status = make("p", { class: "hint", role: "status" });
    const dialog = openDialog(t("Saving your chats"), status);
    const count = await saveAll(home, status).then((unsaved) => (dialog.open ? unsaved : undefined))
        .finally(() => dialog.close());
    if (count === undefined) return "";
    return count === 0 ? answer : ask({
        title: t("Your backup lacks files"), keep: t("Stay"),
        text: `${unsavedSentence(count)} ${t("A logout deletes what may be their last copy.")}`,
        choices: [{ value: "recovery", text: t("Recovery") }, leave],
    });
}
