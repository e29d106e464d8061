import { preferences } from "../history/local-store.js";
import { pathTo } from "../screens/route.js";
import { fileName, newMessages } from "../screens/words.js";

/** @typedef {import("../history/entry.js").Entry} Entry */

/**
 * @typedef {object} Unread
 * @property {boolean} isComplete False if the server could not be reached.
 * @property {{ name: string, title: string, isMuted?: boolean, unread: number, entries: Entry[] }[]} chats Each with
 *     its latest unread entries, oldest first.
 * @property {Map<string, any>} known What the server has told about people.
 */

const lineLengthMax = 200;
const icon = "/art/icon-192.png";

/**
 * Makes the notifications follow what is unread: one for each chat, changed when its messages change, and closed when
 * they were read on any device.
 *
 * @param {ServiceWorkerRegistration} registration
 * @param {Unread} unread
 * @param {boolean} isWatched The person is looking at Roost, and needs no new notification.
 */
export async function showUnread(registration, { chats, known, isComplete }, isWatched) {
    const shows = await preferences.get("notification shows") ?? "text";
    const notifiedUpTo = await preferences.get("notified up to") ?? 0;
    const open = new Map((await registration.getNotifications()).map((shown) => [shown.tag, shown]));
    const loud = chats.filter(({ isMuted, entries }) => !isMuted && entries.length > 0);
    let latest = notifiedUpTo;
    for (const { name, title, unread, entries } of loud) {
        const key = Math.max(...entries.map(({ key }) => key));
        const isNew = key > notifiedUpTo && !isWatched;
        const body = shows === "text" ? entries.map((entry) => lineOf(entry, known)).join("\n") : newMessages(unread);
        if (isNew || (open.has(name) && open.get(name)?.body !== body)) {
            await registration.showNotification(shows === "nothing" ? "Roost" : title, {
                body, icon, tag: name, renotify: isNew, data: { path: pathTo("chat", name) },
            });
        }
        open.delete(name);
        latest = Math.max(latest, key);
    }
    for (const outdated of open.values()) outdated.close();
    if (latest > notifiedUpTo) await preferences.put("notified up to", latest);
    else if (!isComplete && !isWatched) {
        const body = "Messages may be waiting. Open Roost to get them.";
        await registration.showNotification("Roost", { body, icon, tag: "not fetched", data: { path: pathTo() } });
    }
    await /** @type {any} */ (navigator).setAppBadge?.(loud.reduce((sum, { unread }) => sum + unread, 0));
}

/**
 * Warns that the server will soon remove this device.
 *
 * @param {ServiceWorkerRegistration} registration
 */
export const showEnding = (registration) => registration.showNotification("Roost", {
    body: "You have been away for long. Open Roost to stay logged in.",
    icon, tag: "ends soon", data: { path: pathTo() },
});

/** @param {Entry} entry @param {Unread["known"]} known */
function lineOf({ chat, author, type, text, file, lifetimeS }, known) {
    // The system may keep a notification for longer than the message lives.
    const content = lifetimeS ? "A disappearing message" : file ? fileName(file) : type === "text" ? text : "A message";
    const speaker = chat === author ? "" : `${known.get(author)?.displayName || author}: `;
    return (speaker + content).slice(0, lineLengthMax);
}
