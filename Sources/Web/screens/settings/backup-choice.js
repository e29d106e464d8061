import { toast } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { choice, field } from "../../elements/parts.js";
import { isRecoveryCode } from "../../encryption/chain.js";
import { t } from "../../languages/text.js";
import { deviceOf } from "../../recovery/format.js";
import { takeOver } from "../../recovery/restoring.js";
import { deviceTitle, list } from "../../wording/words.js";
import { longCodeInput } from "../login/proof.js";

// The part of a dialog that names backups before they are read or deleted.

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {{ device: string, title: string, isRemoved: boolean, needsOldCode: boolean }} Backup */

/** @param {import("../../encryption/chain.js").Chain} chain Its removed devices count too. */
export const linkedInOrder = ({ entries }) => [...new Set(entries.map(deviceOf))].filter((id) => !isRecoveryCode(id));

/**
 * Devices are numbered in the order of their linking. Unlike names and times, a thief cannot change that.
 *
 * @param {Home} home
 * @returns {Promise<Backup[]>}
 */
export async function backupsOf({ api, client }) {
    const { backups } = await api.get("me/backup");
    if (backups.length === 0) return [];
    /** @type {[{ devices: { device: string, name: string }[] }, import("../../encryption/chain.js").Chain]} */
    const [{ devices }, chain] = await Promise.all([api.get("devices"), client.ownChain()]);
    return linkedInOrder(chain).flatMap((id, i) => {
        const backup = backups.find((/** @type {any} */ { device }) => device === `${id}`);
        if (!backup) return [];
        const login = chain.devices.has(id) && devices.find(({ device }) => device === `${id}`);
        const title = login ? t("Device {number} ({name})", { number: i + 1, name: deviceTitle(login.name) })
            : t("Device {number} (removed)", { number: i + 1 });
        return { device: `${id}`, title, isRemoved: !login, needsOldCode: !chain.devices.has(BigInt(backup.code)) };
    });
}

/** @param {Backup[]} backups */
const titles = (backups) => list(backups.map(({ title }) => title));

const grace = () => t("For 14 days, their code can still bring the chats back, in Settings, Recovery.");

/** @param {Backup[]} lost */
export const drawDeletion = (lost) => lost.length > 0 && make("p", { class: "hint no" },
    t("This deletes the backups of: {devices}.", { devices: titles(lost) }), " ", grace());

/** @param {Backup[]} others Of devices that may be lost although they are still listed. */
export const drawWaiting = (others) => others.length > 0 && make("p", { class: "hint no" },
    t("Keep the old code until these devices have saved again: {devices}.", { devices: titles(others) }));

/**
 * For steps that end a thief's access: a failed request must not stop them.
 *
 * @param {Home} home
 */
export const backupsIfKnown = (home) => backupsOf(home).catch(() => {
    toast(t("Roost cannot check whether this deletes a backup."));
    return [];
});

/** Lets the person leave backups out, and asks for the old code of those that would be lost. */
export class BackupChoice {
    #oldCode = Object.assign(longCodeInput(), { id: "old-code" });
    #skipsDamage = false;
    #rest = choice({
        text: t("Bring back what is left"), isOn: false,
        change: (isOn) => {
            this.#skipsDamage = isOn;
        },
    });
    #status = make("p", { class: "hint", role: "status" });
    #chosen;

    /** @param {Backup[]} lost Without the old code. @param {Backup[]} offered To be read. */
    constructor(lost, offered = lost) {
        this.#chosen = new Set(offered.map(({ device }) => device));
        this.#rest.hidden = true;
        const switches = offered.map(({ device, title }) => choice({
            text: title, isOn: true, change: (isOn) => this.#chosen[isOn ? "add" : "delete"](device),
        }));
        const without = choice({
            text: t("Go on without these chats"), isOn: false,
            change: (isOn) => this.#oldCode.toggleAttribute("required", !isOn),
        });
        this.content = [
            ...(offered.length > 1 ? [make("p", { class: "hint" }, t("These devices have backups, numbered as they "
                + "were added. Switch a stolen one off: its backup can change the chats of the others.")), ...switches]
                : []),
            ...(lost.length > 0 ? [
                make("p", { class: "hint no" },
                    t("Without your old code you lose the backups of: {devices}.", { devices: titles(lost) }),
                    " ", grace()),
                field(t("Old recovery code"), /** @type {any} */ (this.#oldCode),
                    t("Do not keep the chats of a stolen device: they may be forged.")),
                without,
            ] : []),
            offered.length > 0 && this.#rest, this.#status,
        ];
    }

    /** @template T @param {(selection: import("../../recovery/restoring.js").Selection) => Promise<T>} read */
    read(read) {
        const oldCode = this.#oldCode.value.trim();
        /** @type {import("../../recovery/reading.js").Progress} */
        const progress = (step, done, all) => {
            const percent = Math.floor((100 * done) / all);
            this.#status.textContent = step === "loading" ? t("Loading your chats: {percent} %", { percent })
                : t("Storing your chats: {percent} %", { percent });
        };
        progress("loading", 0, 1);
        const devices = [...this.#chosen];
        return read({ devices, oldCode, skipsDamage: this.#skipsDamage, progress }).catch((error) => {
            if (error.code === "BACKUP_DAMAGED") this.#rest.hidden = false;
            throw error;
        }).finally(() => this.#status.replaceChildren());
    }

    /** @param {Home} home */
    async takeOver(home) {
        if (this.#oldCode.value.trim()) await this.read((selection) => takeOver(home, selection));
    }
}
