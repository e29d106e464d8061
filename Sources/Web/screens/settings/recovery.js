import { drawGroups } from "../../elements/codes.js";
import { openDialog, openForm, toast } from "../../elements/dialogs.js";
import { icon, make } from "../../elements/make.js";
import { action, button, choice, field, section } from "../../elements/parts.js";
import { t, tCount } from "../../languages/text.js";
import { createCode } from "../../recovery/code.js";
import { adoptCode } from "../../recovery/entries.js";
import { recover } from "../../recovery/restoring.js";
import { clock, explain, fullDate } from "../../wording/words.js";
import { askPassword, longCodeInput, signOnOf } from "../login/proof.js";
import { saveAs } from "../media/file-loading.js";
import { BackupChoice, backupsOf, drawDeletion, drawWaiting } from "./backup-choice.js";
import { drawBackup, save } from "./backup-section.js";
import { choosePassword, confirmCode } from "./code-proof.js";
import { askForOldChats } from "./old-chats.js";

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("./backup-choice.js").Backup} Backup */

/** @param {Home} home @param {() => void} reload */
export async function recoveryPage(home, reload) {
    const { api, client } = home;
    const { code } = client.trust;
    const hint = t("If you lose all your devices, the code brings back your account, your chats and your photos. "
        + "The server keeps them encrypted and cannot read them. Disappearing and deleted messages stay out.");
    const password = (await signOnOf(api)).hasPassword && section(t("Password"),
        [action({ symbol: "lock", text: t("I have forgotten my password"), act: () => choosePassword(home) })]);
    const withBackups = (/** @type {(all: Backup[]) => unknown} */ ask) => () =>
        backupsOf(home).then(ask, (error) => toast(explain(error)));
    const act = withBackups((all) => showNewCode(home, all, reload));
    const renew = action({ symbol: "key", text: code ? t("Replace the code") : t("Make a code"), act });
    const old = action({ symbol: "again", text: t("Bring back lost chats"), act: () => askForOldChats(home) });
    if (!code) return [section(t("Recovery code"), [renew, old], hint), password];
    const end = withBackups((all) => askPassword(api, {
        title: t("Turn recovery off?"), deed: t("Turn it off"), act: (proof) => client.removeDevice(code, proof),
        text: t("Your code stops working, and the server deletes your backup. The chats on your devices stay."),
        more: [drawDeletion(all)],
    }));
    return [
        section(t("Recovery code"), [
            renew, old,
            action({ symbol: "trash", text: t("Turn recovery off"), isBad: true, act: end }),
        ], hint),
        client.trust.isCodeUnknown ? section(t("Another device has made a recovery code"),
            [action({ symbol: "key", text: t("It is mine"), act: () => confirmCode(home) })],
            `${t("Whoever has the code can read your chats. If that was not you, replace it.")} `
                + t("Until you decide, this device saves no backup."))
            : await drawBackup(home, reload),
        password,
    ];
}

/**
 * The code counts only after the person has kept it, so closing the window loses nothing.
 *
 * @param {Home} home
 * @param {Backup[]} all
 * @param {() => void} reload
 * @param {boolean} [isAfterTheft] No backup is taken over then, because it may be the thief's.
 */
export async function showNewCode(home, all, reload, isAfterTheft) {
    const lost = all.filter(({ isRemoved }) => isRemoved);
    const backups = new BackupChoice(isAfterTheft ? [] : lost);
    const code = await createCode();
    const shown = code.replace(/.{4}(?=.)/g, "$& ");
    const status = make("p", { class: "hint", role: "status" });
    const copy = async () => {
        status.textContent = await navigator.clipboard.writeText(shown).then(() => t("Copied"), explain);
    };
    const download = () => saveAs(`roost-recovery-${home.user}.txt`, [`${shown}\n`], "text/plain");
    await askPassword(home.api, {
        title: t("Your recovery code"), deed: t("Use this code"), isBad: false,
        text: t("Keep it away from this device. Roost shows it once, and whoever has it can read your chats."),
        more: [
            drawGroups(code, 4),
            make("div", { class: "btns" }, button([icon("copy", "s"), t("Copy")], copy),
                button([icon("download", "s"), t("Save")], download)),
            status,
            home.client.trust.code && make("p", { class: "hint" },
                t("Your old code stops working. Confirm the new one on your other devices, so that they save "
                    + "their chats again.")),
            drawWaiting(all.filter(({ device, isRemoved }) => !isRemoved && device !== home.account.device)),
            ...backups.content, isAfterTheft && drawDeletion(lost),
            make("label", { class: "row" }, make("input", { type: "checkbox", id: "kept", required: true }),
                make("span", {}, t("I have written it down or saved it"))),
        ],
        act: async (password) => {
            await backups.takeOver(home);
            await adoptCode(home, code, password);
            await save(home, status).then(reload);
        },
    });
}

/** @param {Home} home Of a device that is logged in, and not linked. */
export async function askForCode(home, typed = "") {
    const all = await backupsOf(home);
    const backups = new BackupChoice(all.filter(({ needsOldCode }) => needsOldCode), all);
    const code = longCodeInput();
    code.value = typed;
    const choices = { removesOthers: true };
    openForm({
        title: t("Bring back your chats"), deed: t("Bring them back"),
        content: [
            field(t("Recovery code"), /** @type {any} */ (code)),
            choice({
                text: t("Log out my other devices"), hint: t("Otherwise a lost one goes on getting your messages."),
                isOn: true, change: (removesOthers) => Object.assign(choices, { removesOthers }),
            }),
            ...backups.content,
        ],
        save: () => backups.read((chosen) => recover(home, code.value, { ...chosen, ...choices })).then(tellResult),
    });
    if (!typed) code.focus();
}

/** @param {Awaited<ReturnType<typeof recover>>} result */
function tellResult({ savedAtMs, count, missing, unsavedFiles }) {
    const lines = savedAtMs ? [
        tCount(count, "{count} message is back.", "{count} messages are back."),
        t("The backup is from {date}, {time}. If you chatted much later, the server has given you an older one.",
            { date: fullDate(savedAtMs), time: clock(savedAtMs) }),
    ] : [t("The server has no usable backup of your chats. Tell the people who run it.")];
    if (missing > 0) {
        lines.push(tCount(missing, "{count} message of the backup cannot be read here.",
            "{count} messages of the backup cannot be read here."));
    }
    if (unsavedFiles > 0) {
        lines.push(tCount(unsavedFiles, "{count} file was not in the backup. Others in its chat may still have it.",
            "{count} files were not in the backup. Others in their chats may still have them."));
    }
    lines.push(t("Messages that came meanwhile appear as soon as their senders are online."));
    lines.push(t("If chats are missing, choose “Bring back lost chats” in Settings, Recovery."));
    const dialog = openDialog(t("Your account is back"), ...lines.map((line) => make("p", { class: "soft" }, line)),
        make("div", { class: "btns" }, button(t("Done"), () => dialog.close(), "btn main")));
}
