import { Refusal } from "../../api/api.js";
import { openForm, toast } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { choice, field } from "../../elements/parts.js";
import { t, tCount } from "../../languages/text.js";
import { takeOverVersions, versionsFor } from "../../recovery/restoring.js";
import { longCodeInput } from "../login/proof.js";
import { BackupChoice, backupsOf, linkedInOrder } from "./backup-choice.js";

// Takes over the chats of retired backups, as after a theft.

/** @typedef {import("../home/home.js").Home} Home */

/** @param {Home} home Of a linked device, under any identity. */
export function askForOldChats(home) {
    const code = longCodeInput();
    openForm({
        title: t("Bring back lost chats"), deed: t("Look for backups"),
        content: [field(t("Recovery code"), /** @type {any} */ (code),
            t("The server keeps a removed backup for 14 days. Type the code that you had when it was saved."))],
        save: async () => {
            const versions = await versionsFor(home, code.value);
            if (versions.length === 0) throw new Refusal("", t("the server has no backup for this code"));
            offer(home, versions, await named(home, [...new Set(versions.map(({ device }) => device))]));
        },
    });
    code.focus();
}

/** @param {Home} home @param {string[]} devices Those of an earlier identity keep their order. */
async function named(home, devices) {
    const [present, known] = [await backupsOf(home), linkedInOrder(await home.client.ownChain()).map(String)];
    const order = devices.every((device) => known.includes(device)) ? known : devices;
    return order.map((device, i) => (order === known && present.find((one) => one.device === device))
        || { device, title: t("Device {number} (removed)", { number: i + 1 }), isRemoved: true, needsOldCode: true })
        .filter(({ device }) => devices.includes(device));
}

/**
 * @param {Home} home
 * @param {import("../../recovery/restoring.js").Source[]} versions
 * @param {import("./backup-choice.js").Backup[]} offered
 */
function offer(home, versions, offered) {
    const [backups, choices] = [new BackupChoice([], offered), { readsAll: false }];
    openForm({
        title: t("Bring back lost chats"), deed: t("Bring them back"),
        content: [
            offered.length === 1 && make("p", { class: "soft" }, offered[0].title),
            ...backups.content,
            choice({
                text: t("Also read earlier versions"), isOn: false,
                hint: t("This helps if a thief has emptied a backup. Deleted messages can come back."),
                change: (readsAll) => Object.assign(choices, { readsAll }),
            }),
            !home.client.trust.code && make("p", { class: "hint no" },
                t("Make a new recovery code afterwards. Otherwise the server deletes the files of these chats.")),
        ],
        save: async () => {
            const count = await backups.read((chosen) => takeOverVersions(home, versions, { ...chosen, ...choices }));
            toast(tCount(count, "{count} message is back.", "{count} messages are back."));
        },
    });
}
