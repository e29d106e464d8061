import { Refusal } from "../../api/api.js";
import { preferences } from "../../history/local-store.js";
import { endSubscription, renewSubscription, subscribe, wantsNotifications } from "../../worker/subscription.js";
import { isWebKit } from "../platform.js";
import { registration } from "../service-worker.js";

/** Messages that come together give one notification. */
const pauseMs = 300;
const linesMax = 5;
/** Browsers without a reachable push service never answer. */
const subscribingMsMax = 20_000;

/** Turns notifications on and off, and tells the service worker what is unread. */
export class Notifier {
    /** @type {"unsupported" | "blocked" | "undecided" | "off" | "on"} */
    state = "unsupported";
    /** Whether notifications come while all tabs are closed; undefined until that is known. */
    hasPush = /** @type {boolean | undefined} */ (undefined);
    #isDue = false;
    /** Subscribes without any wait before it, as Safari wants it in the handler of a tap. */
    #subscribeAtOnce = /** @type {(() => Promise<unknown>) | undefined} */ (undefined);
    #home;

    /** @param {import("./home.js").Home} home */
    constructor(home) {
        this.#home = home;
        home.addEventListener("entries", () => {
            if (this.#isDue || this.state !== "on") return;
            this.#isDue = true;
            setTimeout(() => this.#tellUnread(), pauseMs);
        });
        void this.refresh();
    }

    /** Reads the state again: another tab or the browser's settings may have changed it. */
    async refresh() {
        if (!("Notification" in window) || !await registration) return;
        const isDecided = await preferences.get("notifications") !== undefined;
        if (Notification.permission === "denied") this.state = "blocked";
        else this.state = await wantsNotifications() ? "on" : isDecided ? "off" : "undecided";
        this.#home.note();
    }

    /** Call it from a click: browsers ask for the permission only then. */
    async turnOn() {
        // This asks for the permission too.
        const isNew = await this.#subscribeAtOnce?.().then(() => true, () => false);
        await preferences.put("notifications", isNew || await Notification.requestPermission() === "granted");
        await this.refresh();
        await this.subscribe(isNew);
    }

    async turnOff() {
        const { api, account } = this.#home;
        const current = this.state === "on" && await registration;
        await preferences.put("notifications", false);
        this.hasPush = undefined;
        await this.refresh();
        // Either is enough to end the pushes.
        if (current) await Promise.allSettled([endSubscription(current), api.delete(`devices/${account.device}/push`)]);
    }

    /**
     * Call it for each connection: the subscription may have ended meanwhile.
     *
     * @param {boolean} [isNew]
     */
    async subscribe(isNew) {
        const current = await registration;
        if (!current) return;
        if (isWebKit && current.pushManager && !this.#subscribeAtOnce) {
            const { key } = await this.#home.api.get("push/key").catch(() => ({}));
            if (key) this.#subscribeAtOnce = () => subscribe(current.pushManager, key);
        }
        if (!await wantsNotifications()) return;
        const settle = (/** @type {boolean} */ hasPush) => {
            clearTimeout(timer);
            this.hasPush = hasPush;
            this.#home.note();
        };
        const timer = setTimeout(settle, subscribingMsMax, false);
        try {
            if (current.pushManager) await renewSubscription(current, this.#home.account, isNew);
            settle(current.pushManager !== undefined);
        } catch (error) {
            // The next connection tries again.
            if (!(error instanceof Refusal || error instanceof DOMException)) throw error;
            settle(false);
        }
    }

    async #tellUnread() {
        this.#isDue = false;
        const home = this.#home;
        const unread = home.list.filter(({ unread }) => unread > 0);
        const chats = await Promise.all(unread.map(async ({ name, isMuted, unread }) => {
            const entries = (await home.client.entries(name, linesMax)).filter((entry) => entry.unread);
            return { name, title: home.titleOf(name), isMuted, unread, entries };
        }));
        if (home.client.trust.standing !== "listed" || !await wantsNotifications()) return;
        const nowMs = home.client.now();
        (await registration)?.active?.postMessage({ unread: { chats, known: home.known, isComplete: true, nowMs } });
    }
}
