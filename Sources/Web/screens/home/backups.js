import { t } from "../../languages/text.js";
import { go } from "../../wording/route.js";
import { explain } from "../../wording/words.js";

const quietMs = 3000;
const pauseMs = 30_000;
const pauseMaxMs = 900_000;
/** When the person has said "not now", in `localStorage`. */
const declined = "roost recovery declined";
const offerPauseMs = 30 * 24 * 3600_000;

/** Saves the backup after changes, and offers a recovery code to those who have none. */
export class Backups {
    #home;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    #timer;
    #nextAtMs = 0;
    /** @type {Set<import("../../recovery/saving.js").Progress | undefined>} They also hear of a save before theirs. */
    #watchers = new Set();
    /** Why nothing is saved. */
    problem = "";
    /** @type {import("../../recovery/saving.js").Shortage | undefined} */
    room;

    /** @param {import("./home.js").Home} home */
    constructor(home) {
        this.#home = home;
        for (const type of ["entries", "online", "trust"]) home.addEventListener(type, () => this.plan());
        // A phone may not run the page again.
        document.addEventListener("visibilitychange", () => document.hidden && this.#timer && this.#run());
    }

    plan() {
        this.#timer ??= setTimeout(() => this.#run(), Math.max(quietMs, this.#nextAtMs - performance.now()));
    }

    async #run() {
        clearTimeout(this.#timer);
        this.#timer = undefined;
        const { isClosed, isAway, client } = this.#home;
        if (isClosed || isAway || !client?.trust.code || client.trust.standing !== "listed") return;
        if (client.trust.isCodeUnknown) return;
        await this.save().catch((error) => {
            if (["BACKUP_FULL", "CODE_INCOMPLETE", "MEDIA_FULL", "MEDIA_QUOTA"].includes(error.code)) {
                this.problem = explain(error);
                this.#nextAtMs += pauseMaxMs;
                clearTimeout(this.#timer);
                this.#timer = undefined;
                this.#home.note();
            }
            this.plan();
        });
    }

    /** @param {boolean} [checksFiles] @param {import("../../recovery/saving.js").Progress} [progress] */
    async save(checksFiles, progress) {
        this.#nextAtMs = performance.now() + pauseMs;
        const { backUp } = await import("../../recovery/saving.js");
        this.#watchers.add(progress);
        this.room = await backUp(this.#home, checksFiles, (state) => {
            for (const tell of this.#watchers) tell?.(state);
        }).finally(() => this.#watchers.delete(progress));
        this.dismiss();
    }

    dismiss() {
        this.problem = "";
        this.#home.note();
    }

    /** @returns {import("../list/cards.js").Card[]} */
    get offers() {
        const { client: { trust }, chats } = this.#home;
        const hasTalked = [...chats.values()].some(({ last, seen }) =>
            last?.type === "text" && Object.keys(seen).length);
        const isDeclined = Date.now() < Number(localStorage.getItem(declined)) + offerPauseMs;
        if (trust.code || trust.standing !== "listed" || !hasTalked || isDeclined) return [];
        const decline = () => {
            localStorage.setItem(declined, `${Date.now()}`);
            this.#home.note();
        };
        return [{
            key: t("Keep your chats if you lose this device"), text: t("A recovery code brings everything back."),
            yes: [t("Make a code"), () => go("settings", "recovery")], no: [t("Later"), decline],
        }];
    }
}
