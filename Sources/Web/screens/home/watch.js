import { isRecoveryCode } from "../../encryption/chain.js";

/** Each owner of the account sends a hint, the first one before the change is decided. */
const pauseMs = 500;
const retryMs = 10_000;
const newLoginsMax = 16;

/**
 * @typedef {object} Known
 * @property {string} [device] That knows this. A later one in this browser begins again.
 * @property {string} [mark] Of the password that the person knows of.
 * @property {string[]} [logins] The devices of the last answer.
 * @property {string[]} [newLogins] Not linked, and not looked at. A logout removes none: a thief could hide that way.
 * @property {string} [endedCode] The recovery code of whose end the person knows; empty for none.
 * @property {number} [loginAtMs] When the latest login was found.
 */

/** @param {"backup room" | "logins" | "password" | "theft"} name What all tabs share. */
export const stored = (name) => JSON.parse(localStorage.getItem(`roost ${name}`) ?? "{}");

/** Learns from the nodes of new passwords, logins, devices and recovery codes. */
export class Watch {
    /** Of the present password; empty until the nodes have answered. */
    mark = "";
    /** @type {string[]} The devices with a login, in the latest answer. */
    present = [];
    #home;
    #isDue = false;
    #asking = Promise.resolve();

    /** @param {import("./home.js").Home} home */
    constructor(home) {
        this.#home = home;
    }

    /** @returns {Known} */
    get known() {
        const known = stored("logins");
        return known.device === this.#home.account.device ? known : {};
    }

    /** @param {Known} change */
    know(change) {
        const { device } = this.#home.account;
        localStorage.setItem("roost logins", JSON.stringify({ ...this.known, ...change, device }));
        this.#home.note();
    }

    /** @param {string[]} devices The person has looked at these, or has removed them. */
    knowLogins(devices) {
        this.know({ newLogins: this.known.newLogins?.filter((id) => !devices.includes(id)) });
    }

    get isPasswordNew() {
        return !["", this.known.mark, stored("password").mark].includes(this.mark);
    }

    get isCodeEnded() {
        const { endedCode } = this.#home.client.trust;
        return !!endedCode && endedCode !== (this.known.endedCode ?? endedCode);
    }

    plan() {
        if (this.#isDue || this.#home.isClosed) return;
        this.#isDue = true;
        setTimeout(() => {
            this.#asking = this.#asking.then(() => this.#ask())
                .catch(() => void setTimeout(() => this.plan(), retryMs));
        }, this.mark ? pauseMs : 0);
    }

    async #ask() {
        this.#isDue = false;
        const home = this.#home;
        /** @type {{ devices: { device: string }[], linked: string[], passwordMark?: string }} */
        const { devices, linked, passwordMark } = await home.api.get("devices");
        const present = devices.map(({ device }) => device);
        this.present = present;
        if (!home.isClosed) home.note();
        // Release 0.7 has no mark.
        if (!passwordMark || home.isClosed) return;
        this.mark = passwordMark;
        const { mark, logins = present, newLogins = [], loginAtMs, endedCode } = this.known;
        const added = present.filter((id) => !logins.includes(id) && !isRecoveryCode(id));
        this.know({
            mark: mark && this.isPasswordNew ? mark : passwordMark, logins: present,
            newLogins: [...newLogins, ...added].filter((id) => !linked.includes(id)).slice(-newLoginsMax),
            loginAtMs: added.length > 0 ? Date.now() : loginAtMs,
            endedCode: endedCode ?? home.client.trust.endedCode ?? "",
        });
        // A thief's device would not announce what it has added to the chain.
        const { standing, devices: listed, code = [] } = home.client.trust;
        if (standing === "listed" && `${listed.concat(code).sort()}` !== `${linked.sort()}`) {
            await home.client.ownChain();
        }
    }
}
