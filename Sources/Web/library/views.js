import { ticks } from "../history/ticks.js";

// What an app sees of entries and of trust.

/** @typedef {import("../history/entry.js").Entry} Entry */
/** @typedef {import("./types").Message} Message */
/** @typedef {import("./types").Notice} Notice */
/** @typedef {import("../device/trust.js").Trust} Trust */

/** By tick. */
const statuses = /** @type {const} */ (["waiting", "waiting", "sent", "delivered", "read", "expired"]);
const plainBodies = /** @type {const} */ ({
    gone: "deleted", waiting: "waiting", lost: "unreadable", unknown: "unknown",
});

/** @param {Entry} entry @param {import("../history/database.js").Database} database @returns {Promise<Message>} */
export async function messageOf(entry, database) {
    const { key, chat, author, type, file, event, answers, refused, loss, tick, endsAtMs } = entry;
    const [body, isOwn] = [bodyOf(entry), author === database.user];
    const answered = answers ? await database.entry(answers) : undefined;
    const failure = refused ?? loss?.reason;
    const failed = failure === "expired" ? failure : "failed";
    const remark = entry.isFolded ? "notFromAdmin" : entry.isByAdmin && "deletedByAdmin";
    return {
        id: key, conversation: chat, author, body, isOwn, failure,
        text: type === "text" ? file?.name ?? entry.text : "",
        time: new Date(entry.atMs),
        status: isOwn && type !== "event" ? (failure ? failed : statuses[tick ?? ticks.sent]) : undefined,
        isUnread: !!entry.unread, isEdited: !!entry.isEdited, isForwarded: !!entry.isForwarded,
        replyTo: answered?.chat === chat ? answered.key : undefined,
        reactions: entry.reactions ?? {},
        disappearsAt: endsAtMs ? new Date(endsAtMs) : undefined,
        note: body.type === "unknown" ? event?.event : remark,
    };
}

/**
 * Stands for an own message that the history no longer has.
 *
 * @param {number} key
 * @param {string} chat
 * @param {import("../history/database.js").Database} database
 * @returns {Promise<Message>}
 */
export async function goneMessage(key, chat, database) {
    const message = await messageOf({ key, chat, author: database.user, type: "gone", text: "", atMs: Date.now() },
        database);
    return { ...message, status: undefined };
}

/** @param {Entry} entry @returns {import("./types").Body} */
function bodyOf({ type, file, event }) {
    if (type === "text") {
        if (!file) return { type };
        return { type: "file", name: file.name ?? "", size: file.size, mediaType: file.mediaType ?? "" };
    }
    if (type !== "event") return { type: plainBodies[type] };
    if (event.event === "lost") return { type: "missing", count: event.count };
    if (event.event === "lifetime") return { type: "lifetimeChanged", seconds: event.lifetimeS };
    if (event.event === "erased") return { type: "erased" };
    if (event.version === undefined) return { type: "unknown" };
    return { type: "groupChanged", event: event.event, by: event.by ?? "", members: event.members ?? [] };
}

/**
 * Each notice, with what `trust` would agree to.
 *
 * @param {Trust} trust
 * @returns {{ notice: Notice, shown?: string }[]}
 */
export function noticesOf(trust) {
    const { held, waiting = [], unconfirmed, strangers, newDevices, code, isCodeNew, standing, isRestoreNew } = trust;
    /** @type {Notice[]} */
    const others = [];
    for (const [group, users] of strangers) others.push({ type: "strangers", group, users });
    for (const device of newDevices) others.push({ type: "deviceAdded", device });
    if (code && isCodeNew) others.push({ type: "deviceAdded", device: code });
    if (standing === "forged") others.push({ type: "linkForged" });
    if (isRestoreNew) others.push({ type: "databaseRestored" });
    /** @param {[string, string]} reason @returns {{ notice: Notice, shown?: string }} */
    const ofHeld = ([user, why]) => {
        const [shown, users] = [waiting.find(([name]) => name === user)?.[1], unconfirmed.get(user)];
        if (users) return { notice: { type: "membersUnconfirmed", group: user, users }, shown: users.join(" ") };
        if (why === "noKeys") return { notice: { type: "hasNoKeys", user } };
        const [hasGoneBack, hasNewHolder] = [why === "goneBack", why === "newHolder"];
        const isIdentity = why === "newIdentity" || hasGoneBack || hasNewHolder;
        return { notice: isIdentity ? { type: "newIdentity", user, hasGoneBack, hasNewHolder }
            : { type: "devicesDiffer", user }, shown };
    };
    return [...[...held].map(ofHeld), ...others.map((notice) => ({ notice }))];
}

/** @param {any} answer Of the nodes. @returns {import("./types").Group} */
export const groupOf = ({ group, name, members }) => ({
    id: group, name, members: members.map((/** @type {any} */ { user, admin }) => ({ user, isAdmin: !!admin })),
});
