import { ticks } from "../session/outbound-stream.js";
import { isGroup } from "./home.js";
import { fileName, fullDate, list, plural, reasonOf, span } from "./words.js";

// Sentences about messages and events.

/** @typedef {import("./home.js").Home} Home */
/** @typedef {import("../history/entry.js").Entry} Entry */

/**
 * What was done in a conversation.
 *
 * @param {Home} home
 * @param {Entry} entry
 */
export function eventSentence(home, { chat, author, event, atMs }) {
    const who = (/** @type {string} */ name) => (name === home.user ? "You" : home.shortName(name));
    const whom = (/** @type {string} */ name) => (name === home.user ? "you" : home.shortName(name));
    const by = who(event.by ?? author);
    const members = list(Array.isArray(event.members) ? event.members.map(String).map(whom) : []);
    switch (event.event) {
        case "created": return `${by} made this group`;
        case "renamed": return `${by} named the group “${event.name}”`;
        case "avatarChanged": return `${by} changed the group’s picture`;
        case "added": return `${by} added ${members}`;
        case "joined": return `${by} came in by the link`;
        case "removed": return `${by} removed ${members}`;
        case "left": return `${by} left`;
        case "promoted": return `${by} made ${members} an admin`;
        case "demoted": return `${by} made ${members} a plain member`;
        case "handedOver": return `${by} passed the admin’s role to ${members}`;
        case "linkMade": return `${by} made an invite link`;
        case "linkRevoked": return `${by} switched the invite link off`;
        case "dissolved": return `${by} dissolved the group`;
        case "lifetime":
            return event.lifetimeS
                ? `${by} let messages disappear after ${span(event.lifetimeS)}`
                : `${by} let messages stay from now on`;
        case "erased": return isGroup(chat) ? `${by} erased this chat` : `${by} erased this chat for both`;
        case "expired": return "A message disappeared or was left out before it came here";
        case "lost": return `${plural(event.count, "message was", "messages were")} lost on the server`;
        case "newIdentity": {
            const { releasedAtMs } = home.known.get(author) ?? {};
            return releasedAtMs < atMs
                ? `The name ${author} was given out again on ${fullDate(releasedAtMs)}. This may be another person`
                : `${by} began with a new identity, so the safety number has changed`;
        }
        case "chainsDiffer": return `The server shows you and ${whom(author)} different devices`;
        case "membersDiffer": return `The server shows you and ${whom(author)} different members`;
        case "strangers": return `No member has added ${members}. They cannot read this group`;
        case "returned": return `A restore of the server has brought ${members} back`;
        case "missing": return `A restore of the server has taken ${members} out`;
        case "unchanged": return `Your change was not accepted. ${reasonOf(event.code)}`;
        default: return "Something happened that this version of Roost does not know";
    }
}

/**
 * The first line of an entry, for lists and quotes.
 *
 * @param {Home} home
 * @param {Entry} entry
 */
export function preview(home, entry) {
    const isOwn = entry.author === home.user;
    switch (entry.type) {
        case "event": return eventSentence(home, entry);
        case "gone":
            if (entry.loss && entry.lifetimeS) return "This message has disappeared";
            return isOwn ? "You deleted this message" : `${home.shortName(entry.author)} deleted this message`;
        case "unknown": return "This message was made by a newer app";
        case "waiting": return "Waiting for this message";
        case "lost":
            if (isOwn) return "This message could not be read";
            return `This message could not be read. Ask ${home.shortName(entry.author)} to send it again`;
        default: return entry.file ? fileName(entry.file) : entry.text;
    }
}

/**
 * Who is writing in a conversation; empty if nobody is.
 *
 * @param {Home} home
 * @param {string} chat
 */
export function typingSentence(home, chat) {
    const typing = home.typingIn(chat);
    if (!typing) return "";
    const act = typing.isRecording ? "is recording…" : "is writing…";
    return isGroup(chat) ? `${home.shortName(typing.from)} ${act}` : act;
}

/**
 * The state of one's own message: the picture and what it says.
 *
 * @param {Home} home
 * @param {Entry} entry
 * @returns {{ name: string, label: string } | null}
 */
export function tickOf(home, entry) {
    if (entry.author !== home.user || entry.type === "event") return null;
    if (entry.loss) return { name: "failed", label: "Not delivered" };
    if (entry.type === "gone") return null;
    if (entry.refused) return { name: "failed", label: "Not sent" };
    const { tick = 0 } = entry;
    if (tick === ticks.expired) return { name: "failed", label: "Disappeared" };
    const names = ["waiting", "accepted", "sent", "delivered", "read"];
    const labels = ["Waiting for the network", "Accepted", "Sent", "Delivered", "Read"];
    return { name: names[tick], label: labels[tick] };
}

/**
 * How many members have a message: the last step that covers its number tells.
 *
 * @param {any[] | undefined} steps
 * @param {number} n
 */
const membersAt = (steps, n) => (steps ?? []).filter(({ upTo }) => Number(upTo) >= n).at(-1)?.members ?? 0;

/**
 * Below one's last message in a group: how many have read it.
 *
 * @param {Home} home
 * @param {Entry} entry
 */
export function readersOf(home, { chat, received, loss }) {
    if (loss) return "";
    const receipt = home.groupReceipts.get(chat);
    // The author counts as well.
    // With two members the tick says it.
    const count = receipt && receipt.members > 2 && received ? membersAt(receipt.read, received[2]) - 1 : 0;
    return count > 0 ? `Read by ${count} of ${receipt.members - 1}` : "";
}

/** @param {Home} home @param {import("../history/fate.js").Loss} loss */
function lossSentence(home, { reason, readers }) {
    const names = list(readers.map((reader) => home.shortName(reader)));
    const has = readers.length === 1 ? "has" : "have";
    switch (reason) {
        case "expired": return `It disappeared before ${names} had it`;
        case "leftOut": return `${names} ${has} no room for more messages of groups`;
        case "accountDeleted": return `The account of ${names} was deleted`;
        case "dropped": return `It has not reached ${names}`;
        case "newIdentity": return `${names} ${has} a new identity`;
        default: return `${names} could not open it`;
    }
}

/**
 * Why a message has not reached its readers.
 *
 * @param {Home} home
 * @param {Entry} entry
 */
export function troubleOf(home, { refused, loss, tick = 0, chat }) {
    if (loss) return `Not delivered. ${lossSentence(home, loss)}`;
    if (refused) return `Not sent. ${reasonOf(refused)}`;
    if (tick < ticks.sent && home.client.trust.held.get(chat) === "noKeys") {
        return `Goes out when ${home.shortName(chat)} has opened Roost`;
    }
    const delay = tick < ticks.sent && home.delays.get(chat);
    if (delay) return reasonOf(delay);
    return tick === ticks.expired ? `Disappeared before ${home.shortName(chat)} had it` : "";
}
