import { egg, icon, make, picture, speaker } from "../../elements/make.js";
import { extrasOf } from "../../encryption/content.js";
import { isCall } from "../../history/calls.js";
import { isChosen } from "../../history/choices.js";
import { mentionedIn } from "../../history/markup.js";
import { ticks } from "../../history/ticks.js";
import { number, t, tCount } from "../../languages/text.js";
import { clock, dayName, dayOf } from "../../wording/words.js";
import { isGroup } from "../home/home.js";
import { isLine, preview, tickOf } from "../home/sentences.js";
import { drawPreview, isTile } from "../media/attachments.js";
import { reactionsOf } from "./answers.js";
import { readersOf, troubleOf } from "./delivery.js";
import { drawPoll, pollOf } from "./polls.js";
import { richText } from "./rich-text.js";

// A conversation as a list of what is on the screen, and how each of it looks.

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../../history/entry.js").Entry} Entry */

/**
 * Everything that decides how an item looks, so that it is drawn again only when that changes.
 *
 * @typedef {{ key: string, type: string, [field: string]: any }} Item
 */

/**
 * The icons of events, and of messages without a text.
 *
 * @type {Record<string, string>}
 */
const symbols = {
    lifetime: "timer", newIdentity: "key", chainsDiffer: "alert", membersDiffer: "alert", strangers: "alert",
    devicesOffered: "alert", devicesReplaced: "key",
    gone: "trash", waiting: "clock", call: "call", videoCall: "call-video",
};

/**
 * @param {Home} home
 * @param {Entry[]} entries Oldest first.
 * @param {object} marks
 * @param {{ key: number, count: number } | null} marks.fresh The first message that was unread when the person came.
 * @param {(id: string) => Entry | undefined} marks.find
 * @param {boolean} [marks.isPreview] Nothing can be answered.
 * @returns {Item[]}
 */
export function itemsOf(home, entries, { fresh, find, isPreview }) {
    /** @type {Item[]} */
    const items = [];
    const lastOwn = entries.filter((entry) => entry.author === home.user && isBubble(home, entry)).at(-1)?.key;
    /** @type {Entry | undefined} */
    let before;
    for (const [i, entry] of entries.entries()) {
        const day = dayOf(entry.atMs);
        const isNewDay = !before || dayOf(before.atMs) !== day;
        if (isNewDay) items.push({ key: `day ${entry.key}`, type: "day", text: dayName(day, home.client.now()), day });
        const isFresh = fresh?.key === entry.key;
        if (isFresh) items.push({ key: "new", type: "new", text: tCount(fresh.count, "{count} new", "{count} new") });
        if (!isBubble(home, entry)) {
            items.push({ ...lineItem(home, entry), isPreview });
        } else {
            const isFirst = isNewDay || isFresh || !isRun(home, before, entry);
            const endsRun = !isRun(home, entry, entries[i + 1]);
            const place = { isFirst, endsRun, isLastOwn: entry.key === lastOwn, find };
            items.push({ ...messageItem(home, entry, place), isPreview });
        }
        before = entry;
    }
    return items;
}

/** @param {Home} home @param {Entry} entry */
const isBubble = (home, entry) => !entry.isFolded && !isLine(home, entry);

/**
 * A message has its id for good when it is sent.
 *
 * @param {Home} home
 * @param {Entry} entry
 */
export const isSent = (home, { author, tick = 0 }) => author !== home.user || tick >= ticks.sent;

/** @param {Home} home @param {Entry} entry @returns {Item} */
function lineItem(home, entry) {
    if (isCall(entry)) {
        const text = `${preview(home, entry)} · ${clock(entry.atMs)}`;
        return { key: `${entry.key}`, type: "event", event: entry.call?.video ? "videoCall" : "call", text };
    }
    const { isFolded, refused, loss } = entry;
    const [text, event] = [preview(home, entry), isFolded ? "" : entry.event?.event ?? entry.note];
    return {
        key: `${entry.key}`, type: "event", event, isFolded,
        text: refused ? t("Not sent: {text}", { text }) : loss ? t("Not delivered: {text}", { text }) : text,
        asksToErase: ["erase", "eraseAsked"].includes(event) && entry.author !== home.user && !entry.isDeclined,
    };
}

/** @param {Home} home @param {Entry} entry */
function mentionsOf(home, { chat, text, atMs }) {
    const named = new Set([...mentionedIn(text)].map((user) => home.holderOf(user, atMs)));
    return (named.size > 0 ? home.membersOf(chat) : []).filter(({ user }) => named.has(user))
        .map(({ user }) => ({ user, title: home.titleOf(user), isMe: user === home.user }));
}

/**
 * Whether two messages stand together: from the same person, on the same day.
 *
 * @param {Home} home
 * @param {Entry | undefined} a
 * @param {Entry | undefined} b
 */
const isRun = (home, a, b) =>
    a && b && a.author === b.author && home.holderOf(a.author, a.atMs) === home.holderOf(b.author, b.atMs)
    && isBubble(home, a) && isBubble(home, b) && dayOf(a.atMs) === dayOf(b.atMs);

/**
 * @param {Home} home
 * @param {Entry} entry
 * @param {{ isFirst: boolean, endsRun: boolean, isLastOwn: boolean, find: (id: string) => Entry | undefined }} place
 * @returns {Item}
 */
function messageItem(home, entry, { isFirst, endsRun, isLastOwn, find }) {
    const isMine = entry.author === home.user;
    const answered = entry.answers && find(entry.answers);
    const poll = pollOf(home, entry);
    return {
        ...extrasOf(entry), chat: entry.chat, mentions: mentionsOf(home, entry),
        poll, canVote: poll && isSent(home, entry) && home.reaches(entry.chat),
        key: `${entry.key}`, type: entry.type, isMine, isFirst, author: home.holderOf(entry.author, entry.atMs),
        speaker: home.speakerOf(entry.author, entry.atMs), title: home.titleOf(entry.author, entry.atMs),
        text: entry.type === "text" ? entry.text : preview(home, entry),
        time: clock(entry.atMs), isEdited: entry.isEdited ?? false, isForwarded: entry.isForwarded ?? false,
        lifetimeS: entry.lifetimeS ?? 0, tick: tickOf(home, entry), trouble: isMine ? troubleOf(home, entry) : "",
        readers: isMine && isLastOwn && isGroup(entry.chat) ? readersOf(home, entry) : "",
        quote: answered && {
            speaker: home.speakerOf(answered.author, answered.atMs), text: preview(home, answered), key: answered.key,
            picture: !answered.isFolded && isTile(answered.file) && answered.file?.preview,
        },
        reactions: reactionsOf(entry, poll?.voters).map(({ text, users }) => ({
            text, count: users.length, isMine: users.includes(home.user),
            names: users.map((user) => home.speakerOf(user)).join(", "),
        })),
        isInGroup: isGroup(entry.chat) && !isMine, endsRun,
        isStarred: isChosen(home.chats.get(entry.chat), "star", entry.message),
        file: entry.file, fileState: entry.fileState,
        canRepeat: entry.type === "text" && !!entry.loss && entry.loss.reason !== "accountDeleted"
            && !home.barrierOf(entry.chat),
    };
}

/**
 * @param {Item} item
 * @param {(item: Item) => HTMLElement} drawFile
 * @returns {HTMLElement}
 */
export function drawItem(item, drawFile) {
    switch (item.type) {
        case "day": {
            const datetime = new Date(item.day).toISOString();
            return make("li", { class: "perch" }, make("time", { datetime }, item.text));
        }
        case "new": return make("li", { class: "perch new", id: "new" }, item.text);
        case "notice":
            return make("li", { class: "event" }, icon("lock", "s"), item.text, make("br"), item.canCompare
                && make("button", { class: "inline", "data-compare": "" }, t("Compare your safety number")));
        case "typing":
            return make("li", { class: "msg first" }, make("div", { class: "bubble typing" },
                make("span", { class: "sr" }, item.text), make("i"), make("i"), make("i")));
        case "event": return drawLine(item);
        default: return drawMessage(item, drawFile);
    }
}

/** @param {Item} item */
function drawLine({ key, event, text, isFolded, asksToErase, isPreview }) {
    const offer = (/** @type {string} */ answer, /** @type {string} */ label, /** @type {string} */ classes) =>
        make("button", { class: classes, type: "button", "data-answer": answer, "data-line": key }, label);
    return make("li", { class: "event" }, event in symbols && icon(symbols[event], "s"), make("span", {}, text),
        isFolded && [" ", offer("show", t("Show it"), "inline")],
        asksToErase && !isPreview && make("div", { class: "btns" },
            offer("keep", t("Keep my copy"), "btn"), offer("erase", t("Erase my copy"), "btn no")));
}

/** @param {Item} item @param {(item: Item) => HTMLElement} drawFile */
function drawMessage(item, drawFile) {
    const { isMine, isFirst, quote, reactions, tick } = item;
    const isText = item.type === "text";
    const isPhoto = isText && isTile(item.file);
    const classes = ["bubble", !isText && "gone", isPhoto && "photo"].filter(Boolean).join(" ");
    const bubble = make("div", { class: classes, dir: item.file ? null : "auto" },
        make("bdi", { class: "sr" }, `${item.speaker}: `),
        item.isInGroup && isFirst && speaker(item.author, item.title),
        item.isForwarded && make("span", { class: "soft small forwarded" }, make("bdi", {}, t("Forwarded"))),
        quote && make("button", { class: "quote", type: "button", "data-to": quote.key },
            quote.picture && drawPreview(quote.picture),
            make("b", {}, make("bdi", {}, quote.speaker)),
            make("span", { class: "cut", dir: "auto" }, quote.text)),
        isText && item.file && drawFile(item),
        !isText && make("p", {}, icon(symbols[item.type] ?? "alert", "s"), item.text),
        item.poll && drawPoll(item.poll, item.canVote && !item.isPreview),
        item.poll?.voters.length > 0 && !item.isPreview && make("button",
            { class: "text-btn small voters", type: "button", "data-voters": "" }, t("Who has voted")),
        isText && !item.file && !item.poll && make("p", {}, richText(item.text, item.mentions)),
        make("span", { class: "meta" }, item.isEdited && [t("Edited"), " "], item.lifetimeS > 0 && icon("timer", "s"),
            item.isStarred && picture("i-star", "i s starred", t("Starred")),
            make("time", {}, item.time), tick && picture(`t-${tick.name}`, "t", tick.label)));
    const eggs = reactions.length > 0 && make("div", { class: "eggs" }, reactions.map((/** @type {any} */ reaction) =>
        make("button", {
            type: "button", "data-react": reaction.text, "aria-pressed": reaction.isMine,
            "aria-label": reaction.isMine
                ? t("{emoji}, by {names}. Take back", { emoji: reaction.text, names: reaction.names })
                : t("{emoji}, by {names}. Add yours", { emoji: reaction.text, names: reaction.names }),
        }, reaction.count > 1 ? `${reaction.text} ${number(reaction.count)}` : reaction.text)));
    return make("li", {
        class: `msg ${isMine ? "mine" : ""} ${isFirst ? "first" : ""}`, tabindex: -1, "data-key": item.key,
    }, bubble, eggs, item.isInGroup && item.endsRun && egg(item.author, item.title, "xs face"),
    item.trouble && make("p", { class: "seen" }, item.trouble),
    item.canRepeat && make("button", { class: "seen again", type: "button", "data-again": "" }, t("Send again")),
    item.readers && make("button", { class: "seen", type: "button", "data-readers": "" }, item.readers));
}
