// The service worker: opens the page without the server, and shows notifications. It is at the top, because a worker
// controls only the paths below its own. The node appends the constant `release`.

import { loadAccount } from "./account/account.js";
import { fetchUnread } from "./worker/background.js";
import { showUnread } from "./worker/notifications.js";
import { answer, deleteOtherReleases, keepRelease, loadKeptLanguage } from "./worker/page-cache.js";
import { answerPush } from "./worker/push.js";
import { answerShare } from "./worker/shared.js";
import { answerPlayer } from "./worker/streams.js";
import { renewSubscription } from "./worker/subscription.js";

const worker = /** @type {any} */ (self);

/** @param {string} type @param {(event: any) => Promise<unknown>} handle The worker lives until this has ended. */
const on = (type, handle) =>
    worker.addEventListener(type, (/** @type {any} */ event) => event.waitUntil(handle(event)));

/** @returns {Promise<any[]>} The one that was used last comes first. */
const tabs = async () => (await worker.clients.matchAll({ type: "window", includeUncontrolled: true }))
    .filter((/** @type {any} */ { url }) => new URL(url).pathname === "/");

/** A hidden tab can keep the focus. */
const isWatched = (/** @type {any} */ { focused, visibilityState }) => focused && visibilityState === "visible";

/** @param {import("./worker/notifications.js").Unread} unread */
const notify = (unread) => navigator.locks.request("roost: notifications", async () =>
    showUnread(worker.registration, unread, (await tabs()).some(isWatched)));

on("install", () => keepRelease(release));
on("activate", () => Promise.all([deleteOtherReleases(release), worker.clients.claim()]));

worker.addEventListener("fetch", (/** @type {any} */ event) => {
    const response = answerPlayer(event.request) ?? answerShare(event.request) ?? answer(event.request, release);
    if (response) event.respondWith(response);
});

// A push says only that messages wait. They come through the usual connection, which one push has at a time.
const fetchAndNotify = () => navigator.locks.request("roost: push", async () => {
    const unread = await fetchUnread();
    return unread !== undefined && notify(unread);
});
on("push", async ({ data }) => {
    await loadKeptLanguage(release);
    await answerPush(worker.registration, data?.text() ?? "", fetchAndNotify);
});

on("pushsubscriptionchange", async () => {
    const account = await loadAccount();
    if (account?.token) await renewSubscription(worker.registration, account);
});

on("message", async ({ data }) => {
    // The nodes send no push while a tab is connected.
    if (data.unread) await loadKeptLanguage(release).then(() => notify(data.unread));
    if (data.takeOver) await worker.skipWaiting();
});

on("notificationclick", async ({ notification }) => {
    notification.close();
    const { path } = notification.data;
    const [tab] = await tabs();
    tab?.postMessage({ path });
    await (tab ? tab.focus() : worker.clients.openWindow(`/${path}`));
});
