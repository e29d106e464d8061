import { openForm, toast } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { action, choice, person, section } from "../../elements/parts.js";
import { preferences } from "../../history/local-store.js";
import { number, t, tCount } from "../../languages/text.js";
import { attachmentsPart, backupState, omissions, unsavedCount } from "../../recovery/saving.js";
import { clock, explain, fullDate, size } from "../../wording/words.js";
import { unsavedSentence } from "../list/warnings.js";

// What this device's backup has, and what the person leaves out of it.

/** @typedef {import("../home/home.js").Home} Home */

/** @param {Home} home @param {() => void} reload @returns {Promise<HTMLElement>} */
export async function drawBackup(home, reload) {
    const [state, used, omits] = [await backupState(home.client), await home.api.get("me/backup"), await omissions()];
    const { savedAtMs, leftOut, unsaved = [], code } = state;
    const line = (/** @type {string} */ name, /** @type {string} */ value) => make("div", { class: "row" },
        make("span", { class: "grow" }, name, make("span", { class: "hint" }, value)));
    const stored = used.backups.find((/** @type {any} */ { device }) => device === home.account.device);
    // A restore of the server can bring an earlier one back. A backup that is being saved has a later one.
    const isThere = [state, await backupState(home.client)]
        .some(({ head, regions }) => head === stored?.head && regions === used.regions?.join());
    const saved = !savedAtMs || !stored || code !== home.client.trust.code ? t("Nothing yet")
        : isThere ? t("{date}, {time}", { date: fullDate(savedAtMs), time: clock(savedAtMs) })
        : t("The server may lack it. Choose “Back up now”.");
    const status = make("p", { class: "hint", role: "status" });
    /** @param {import("../../recovery/saving.js").Omissions} change The first backup makes room for the second. */
    const omit = async (change) => {
        await preferences.put("backup omits", { ...await omissions(), ...change });
        await home.backups.save().catch(() => {});
        await save(home, status).then(reload);
    };
    const lost = leftOut.length - unsaved.length;
    const hint = [
        t("Roost saves by itself while it is open."), unsavedCount(state) > 0 && unsavedSentence(unsavedCount(state)),
        lost > 0 && tCount(lost, "{count} file had expired before this device got it.",
            "{count} files had expired before this device got them."),
    ];
    const room = t("{used} of {all}. Files can take {files}.",
        { used: size(used.bytes), all: size(used.bytesMax), files: size(used.bytesMax * attachmentsPart) });
    const box = section(t("Backup"), [
        line(t("Last change saved"), saved), line(t("Room on the server"), room),
        choice({ text: t("Save videos too"), isOn: !omits.videos, change: (isOn) => omit({ videos: !isOn }) }),
        action({
            text: t("Chats without their files"), value: number(omits.chats?.length ?? 0),
            act: () => chooseChats(home, omits.chats ?? [], (chats) => omit({ chats })),
        }),
        action({ symbol: "again", text: t("Back up now"), act: () => save(home, status).then(reload) }),
    ], hint.filter(Boolean).join(" "));
    box.append(status);
    return box;
}

/** @param {Home} home @param {string[]} before @param {(chats: string[]) => unknown} take */
function chooseChats(home, before, take) {
    const boxes = home.list.map(({ name }) =>
        make("input", { type: "checkbox", name, checked: before.includes(name) }));
    openForm({
        title: t("Chats without their files"), deed: t("Save"),
        content: [
            make("p", { class: "soft" }, t("The backup keeps the messages of these chats, but no photos or files.")),
            make("div", { class: "rows targets" },
                boxes.map((box) => make("label", { class: "row" }, person(home, box.name), box))),
        ],
        save: async () => void take(boxes.flatMap(({ name, checked }) => (checked ? name : []))),
    });
}

/**
 * Saves now and checks all files.
 *
 * @param {Home} home
 * @param {HTMLElement} status
 * @returns {Promise<number>} How many files the backup lacks.
 */
export async function saveAll(home, status) {
    await home.backups.save(true, ({ messages, waiting }) => {
        status.textContent = waiting
            ? tCount(waiting, "{count} file is still to come.", "{count} files are still to come.")
            : tCount(messages, "{count} message is uploaded.", "{count} messages are uploaded.");
    }).finally(() => status.replaceChildren());
    return unsavedCount(await backupState(home.client));
}

/** @param {Home} home @param {HTMLElement} status @returns {Promise<void>} */
export const save = (home, status) => saveAll(home, status)
    .then((count) => (count ? `${t("Your messages are saved.")} ${unsavedSentence(count)}` : t("Your chats are saved")))
    .catch(explain).then(toast);
