import { callLine } from "../calls/lines.js";
import { isCall, isRinging } from "../history/calls.js";
import { preferences } from "../history/local-store.js";
import { t, tCount } from "../languages/text.js";
import { Names } from "../wording/names.js";
import { pathTo } from "../wording/route.js";
import { fileName } from "../wording/words.js";

/** @typedef {import("../history/entry.js").Entry} Entry */

/** @param {number} count */
const newMessages = (count) => tCount(count, "{count} new message", "{count} new messages");

/**
 * @typedef {object} Unread
 * @property {boolean} isComplete False if the server could not be reached.
 * @property {{ name: string, title: string, isMuted?: boolean, unread: number, entries: Entry[] }[]} chats Each with
 *     its latest unread entries, oldest first.
 * @property {Map<string, any>} known What the server has told about people.
 * @property {number} [nowMs] The time of the nodes.
 */

const lineLengthMax = 200;
const icon = "/art/icon-192.png";
/** The notifications that belong to no chat, by tag. */
const notices = () => ({
    "ends soon": t("You have been away for long. Open Roost to stay logged in."),
    "not fetched": t("Messages may be waiting. Open Roost to get them."),
    "nothing new": t("Your chats were updated."),
});

/**
 * Makes the notifications follow what is unread: one for each chat, changed when its messages change, and closed when
 * they were read on any device.
 *
 * @param {ServiceWorkerRegistration} registration
 * @param {Unread} unread
 * @param {boolean} isWatched The person is looking at Roost, and needs no new notification.
 * @returns {Promise<boolean>} Whether it has shown one.
 */
export async function showUnread(registration, { chats, known, isComplete, nowMs = Date.now() }, isWatched) {
    const shows = await preferences.get("notification shows") ?? "text";
    const notifiedUpTo = await preferences.get("notified up to") ?? 0;
    const before = await registration.getNotifications();
    const open = new Map(before.map((shown) => [shown.tag, shown]));
    const names = new Names(known);
    const loud = chats.map((chat) => {
        const mentions = chat.entries.filter(({ isMention }) => isMention);
        return chat.isMuted ? { ...chat, entries: mentions, unread: mentions.length } : chat;
    }).filter(({ entries }) => entries.length > 0);
    let latest = notifiedUpTo;
    let hasShown = false;
    for (const { name, title, unread, entries } of loud) {
        const key = Math.max(...entries.map(({ key }) => key));
        const isNew = key > notifiedUpTo && !isWatched;
        const ring = entries.find((entry) => isRinging(entry, nowMs));
        const lines = (ring ? [ring] : entries).map((entry) => lineOf(entry, names, nowMs));
        const body = ring || shows === "text" ? lines.join("\n") : newMessages(unread);
        if (isNew || (open.has(name) && open.get(name)?.body !== body)) {
            await registration.showNotification(shows === "nothing" ? "Roost" : title, {
                body, icon, tag: name, renotify: isNew, data: { path: pathTo("chat", name) },
                ...(ring && { requireInteraction: true, vibrate: [600, 300, 600, 300, 600, 300, 600] }),
            });
            hasShown = true;
        }
        open.delete(name);
        latest = Math.max(latest, key);
    }
    for (const outdated of before) if (open.has(outdated.tag)) outdated.close();
    if (latest > notifiedUpTo) await preferences.put("notified up to", latest);
    else if (!isComplete && !isWatched) {
        await showNotice(registration, "not fetched");
        hasShown = true;
    }
    const count = loud.reduce((sum, { unread }) => sum + unread, 0);
    // A system may refuse badges.
    await /** @type {any} */ (navigator).setAppBadge?.(count).catch(() => {});
    return hasShown;
}

/** @param {ServiceWorkerRegistration} registration @param {keyof ReturnType<typeof notices>} tag */
export const showNotice = (registration, tag) => registration.showNotification("Roost", {
    body: notices()[tag], icon, tag, data: { path: pathTo() }, ...(tag === "nothing new" && { silent: true }),
});

/** @param {Entry} entry @param {Names} names @param {number} nowMs */
function lineOf(entry, names, nowMs) {
    if (isCall(entry)) return callLine(entry, nowMs);
    const { chat, author, type, text, file, lifetimeS } = entry;
    // The system may keep a notification for longer than the message lives.
    const content = lifetimeS ? t("A disappearing message")
        : file ? fileName(file) : type === "text" ? text : t("A message");
    const line = chat === author ? content : t("{name}: {text}", { name: names.titleOf(author), text: content });
    return line.slice(0, lineLengthMax);
}
