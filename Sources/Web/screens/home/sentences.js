import { callLine } from "../../calls/lines.js";
import { isCall } from "../../history/calls.js";
import { withoutMarks } from "../../history/markup.js";
import { readPoll } from "../../history/poll.js";
import { ticks } from "../../history/ticks.js";
import { isolate, t, tCount } from "../../languages/text.js";
import { fileName, fullDate, list, reasonOf, span } from "../../wording/words.js";
import { isGroup } from "./home.js";

// Sentences about messages and events.

/** @typedef {import("./home.js").Home} Home */
/** @typedef {import("../../history/entry.js").Entry} Entry */

const groupNotes = ["description", "adminsWrite", "allWrite"];

/**
 * Whether an entry is shown as an event. Anybody can send a note.
 *
 * @param {Home} home
 * @param {Entry} entry
 */
export function isLine(home, entry) {
    const { type, chat, author, note = "" } = entry;
    if (type === "event" || isCall(entry)) return true;
    if (!isGroup(chat)) return note === "erase";
    return groupNotes.includes(note) && (home.isAdmin(chat, author) || home.barrierOf(chat) === "left");
}

/**
 * What was done in a conversation.
 *
 * @param {Home} home
 * @param {Entry} entry
 */
function eventSentence(home, { chat, author, note, event = { event: note }, atMs }) {
    const whom = (/** @type {string} */ user) => (user === home.user ? t("you") : isolate(home.titleOf(user, atMs)));
    const isOwn = (event.by ?? author) === home.user;
    const name = home.titleOf(event.by ?? author, atMs);
    const members = list(Array.isArray(event.members) ? event.members.map(String).map(whom) : []);
    const title = `${event.name}`;
    // Some languages put "you" into the verb.
    switch (!isOwn && `${event.members}` === home.user && event.event) {
        case "added": return t("{name} added you", { name });
        case "removed": return t("{name} removed you", { name });
        case "promoted": return t("{name} made you an admin", { name });
        case "demoted": return t("{name} made you a plain member", { name });
    }
    switch (event.event) {
        case "created": return isOwn ? t("You made this group") : t("{name} made this group", { name });
        case "renamed":
            return isOwn ? t("You named the group “{title}”", { title })
                : t("{name} named the group “{title}”", { name, title });
        case "avatarChanged":
            return isOwn ? t("You changed the group’s picture") : t("{name} changed the group’s picture", { name });
        case "description":
            return isOwn ? t("You changed the description") : t("{name} changed the description", { name });
        case "adminsWrite": return isOwn ? t("You let only admins write") : t("{name} let only admins write", { name });
        case "allWrite": return isOwn ? t("You let all members write") : t("{name} let all members write", { name });
        case "added":
            return isOwn ? t("You added {members}", { members }) : t("{name} added {members}", { name, members });
        case "joined": return isOwn ? t("You came in by the link") : t("{name} came in by the link", { name });
        case "removed":
            if (event.invited) return t("The invitation of {members} was withdrawn", { members });
            return isOwn ? t("You removed {members}", { members }) : t("{name} removed {members}", { name, members });
        case "left": return isOwn ? t("You left") : t("{name} left", { name });
        case "promoted":
            return isOwn ? t("You made {members} an admin", { members })
                : t("{name} made {members} an admin", { name, members });
        case "demoted":
            return isOwn ? t("You made {members} a plain member", { members })
                : t("{name} made {members} a plain member", { name, members });
        case "handedOver":
            return isOwn ? t("You passed the admin’s role to {members}", { members })
                : t("{name} passed the admin’s role to {members}", { name, members });
        case "linkMade": return isOwn ? t("You made an invite link") : t("{name} made an invite link", { name });
        case "linkRevoked":
            return isOwn ? t("You switched the invite link off") : t("{name} switched the invite link off", { name });
        case "dissolved": return isOwn ? t("You dissolved the group") : t("{name} dissolved the group", { name });
        case "erased":
            return isOwn ? t("You erased this chat for both") : t("{name} erased this chat for both", { name });
        case "erase":
        case "eraseAsked":
            return isOwn ? t("You erased this chat and asked {name} to do the same", { name: home.titleOf(chat) })
                : t("{name} asks you to erase this chat", { name });
        case "lifetime": return lifetimeSentence(event.lifetimeS, name, isOwn);
        case "expired": return t("A message disappeared or was left out before it came here");
        case "lost":
            return tCount(event.count, "{count} message was lost on the server",
                "{count} messages were lost on the server");
        case "newIdentity": {
            if (event.hasGoneBack) {
                return t("The server has gone back: {name} may be the name's former or next holder, or an identity "
                    + "that was ended", { name });
            }
            const { releasedAtMs } = home.known.get(author) ?? {};
            return releasedAtMs < atMs
                ? t("The name {name} was given out again on {date}. This may be another person",
                    { name: author, date: fullDate(releasedAtMs) })
                : t("{name} began with a new identity, so the safety number has changed", { name });
        }
        case "devicesOffered":
        case "devicesReplaced": return t("The server has gone back, and shows other devices of {name}", { name });
        case "chainsDiffer": return t("The server shows you and {name} different devices", { name });
        case "backupOlder":
            return t("The backup is older than your last message to {name}. The server has given you an older one, or "
                + "the lost device had not saved yet", { name });
        case "membersDiffer": return t("The server shows you and {name} different members", { name });
        case "strangers": return t("No member has added {members}. They cannot read this group", { members });
        case "returned": return t("A restore of the server has brought {members} back", { members });
        case "missing": return t("A restore of the server has taken {members} out", { members });
        case "restored":
            return t("A restore of the server may have brought removed people back. Check the members before you "
                + "write");
        case "readerLeft":
            return t("{name} is no longer in the group. Former members may lack your earlier messages", { name });
        case "groupGone":
            return t("The server has lost this group, or you are no longer in it. Your messages with one tick may "
                + "not have reached everybody");
        case "notSentAgain":
            return t("After a restore of the server, some of your messages or changes could not be sent again. "
                + "Devices that were away may lack them");
        case "blocked":
            return t("Your block of {name} has dropped any messages that were waiting for this device", { name });
        case "fileLost":
            return t("A reader cannot get your file of {time}: the server no longer has it. Send it again",
                { time: fullDate(event.sentAtMs) });
        case "changeLost": return t("Your edit, deletion, reaction or vote did not reach everybody");
        case "unchanged": return t("Your change was not accepted. {reason}", { reason: reasonOf(event.code) });
        default: return t("Something happened that this version of Roost does not know");
    }
}

/** @param {number} seconds @param {string} name @param {boolean} isOwn */
function lifetimeSentence(seconds, name, isOwn) {
    if (!seconds) {
        return isOwn ? t("You let messages stay from now on") : t("{name} let messages stay from now on", { name });
    }
    return isOwn ? t("You let messages disappear after {time}", { time: span(seconds) })
        : t("{name} let messages disappear after {time}", { name, time: span(seconds) });
}

/**
 * The first line of an entry, for lists and quotes.
 *
 * @param {Home} home
 * @param {Entry} entry
 */
export function preview(home, entry) {
    const isOwn = entry.author === home.user;
    if (isCall(entry)) return callLine(entry, home.client.now());
    if (isLine(home, entry)) return eventSentence(home, entry);
    const name = home.titleOf(entry.author, entry.atMs);
    if (entry.isFolded) return t("{name} wrote although only admins may", { name });
    const poll = readPoll(entry.text);
    if (poll) return t("Poll: {question}", { question: poll.question });
    switch (entry.type) {
        case "gone":
            if (entry.isByAdmin) return t("An admin deleted this message");
            if (entry.loss && entry.lifetimeS) return t("This message has disappeared");
            return isOwn ? t("You deleted this message") : t("{name} deleted this message", { name });
        case "unknown": return t("This message is from a newer app, or not encrypted");
        case "waiting": return t("Waiting for this message");
        case "lost":
            if (isOwn) return t("This message could not be read");
            return t("This message could not be read. Ask {name} to send it again", { name });
        default: return entry.file ? fileName(entry.file) : withoutMarks(entry.text);
    }
}

/**
 * Who is writing in a conversation; empty if nobody is.
 *
 * @param {Home} home
 * @param {string} chat
 */
export function typingSentence(home, chat, isNamed = isGroup(chat)) {
    const typing = home.typingIn(chat);
    if (!typing) return "";
    if (!isNamed) return typing.isRecording ? t("is recording…") : t("is writing…");
    const name = home.titleOf(typing.from);
    return typing.isRecording ? t("{name} is recording…", { name }) : t("{name} is writing…", { name });
}

/**
 * The state of one's own message: the picture and what it says.
 *
 * @param {Home} home
 * @param {Entry} entry
 * @returns {{ name: string, label: string } | null}
 */
export function tickOf(home, entry) {
    if (entry.author !== home.user || isLine(home, entry)) return null;
    if (entry.loss) return { name: "failed", label: t("Not delivered") };
    if (entry.type === "gone") return null;
    if (entry.refused) return { name: "failed", label: t("Not sent") };
    const { tick = 0 } = entry;
    if (tick === ticks.expired) return { name: "failed", label: t("Disappeared") };
    const names = ["waiting", "accepted", "sent", "delivered", "read"];
    const labels = [t("Waiting for the network"), t("Accepted"), t("Sent"), t("Delivered"), t("Read")];
    return { name: names[tick], label: labels[tick] };
}
