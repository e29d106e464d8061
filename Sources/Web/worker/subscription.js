import { Api, Refusal } from "../api/api.js";
import { toBase64Url } from "../encryption/bytes.js";
import { preferences } from "../history/local-store.js";

// The subscription of this browser at its push service, and its copy at the nodes.

/** @typedef {import("../account/account.js").Account} Account */

/** Whether the person has allowed notifications, and has not turned them off since. */
export const wantsNotifications = async () =>
    globalThis.Notification?.permission === "granted" && await preferences.get("notifications") !== false;

/** @param {PushManager} pushManager @param {string} key That of the nodes. */
export const subscribe = (pushManager, key) =>
    pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: key });

/**
 * Makes sure that the nodes have a subscription that works, if the person wants one.
 *
 * @param {ServiceWorkerRegistration} registration
 * @param {Account} account
 * @param {boolean} [isNew] The browser has just subscribed, so the nodes cannot know of it yet.
 */
export const renewSubscription = ({ pushManager }, { device, token }, isNew = false) =>
    navigator.locks.request("roost: subscription", async () => {
        if (!await wantsNotifications()) return;
        const api = new Api(token);
        const path = `devices/${device}/push`;
        // The nodes drop a subscription that the push service has refused, which the browser may not know.
        const hasEnded = !isNew && await api.get(path).then(() => false, (error) => {
            if (error instanceof Refusal && error.code === "NO_SUBSCRIPTION") return true;
            throw error;
        });
        const { key } = await api.get("push/key");
        const old = await pushManager.getSubscription();
        const oldKey = toBase64Url(new Uint8Array(old?.options.applicationServerKey ?? new ArrayBuffer(0)));
        if (hasEnded || oldKey !== key) await old?.unsubscribe();
        const { endpoint, keys } = (await subscribe(pushManager, key)).toJSON();
        await api.put(path, { webPush: { endpoint, ...keys } });
    });

/**
 * Ends the subscription, and closes all notifications. The nodes learn it from the push service at the latest.
 *
 * @param {ServiceWorkerRegistration} registration
 */
export async function endSubscription(registration) {
    for (const notification of await registration.getNotifications()) notification.close();
    /** @type {any} */ (navigator).setAppBadge?.(0).catch(() => {});
    await (await registration.pushManager?.getSubscription())?.unsubscribe();
}
