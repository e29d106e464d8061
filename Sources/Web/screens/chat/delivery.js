import { ticks } from "../../history/ticks.js";
import { isolate, t } from "../../languages/text.js";
import { list, reasonOf } from "../../wording/words.js";

// Sentences below an own message.

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../../history/entry.js").Entry} Entry */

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
    return count > 0 ? t("Read by {count} of {all}", { count, all: receipt.members - 1 }) : "";
}

/** @param {Home} home @param {import("../../history/fate.js").Loss} loss */
function lossSentence(home, { reason, readers }) {
    const names = list(readers.map((reader) => isolate(home.titleOf(reader))));
    const isOne = readers.length === 1;
    switch (reason) {
        case "expired": return t("It disappeared before {names} had it", { names });
        case "leftOut":
            return isOne ? t("{names} has no room for more messages of groups", { names })
                : t("{names} have no room for more messages of groups", { names });
        case "accountDeleted": return t("The account of {names} was deleted", { names });
        case "restored": return t("A restore of the server may have lost it");
        case "dropped": return t("It has not reached {names}", { names });
        case "newIdentity":
            return isOne ? t("{names} has a new identity", { names }) : t("{names} have a new identity", { names });
        default: return t("{names} could not open it", { names });
    }
}

/**
 * Why a message has not reached its readers.
 *
 * @param {Home} home
 * @param {Entry} entry
 */
export function troubleOf(home, { refused, loss, tick = 0, chat }) {
    if (loss) return t("Not delivered. {reason}", { reason: lossSentence(home, loss) });
    if (refused) {
        const reason = home.barrierOf(chat) === "deleted" ? t("This account was deleted.") : reasonOf(refused);
        return t("Not sent. {reason}", { reason });
    }
    if (tick < ticks.sent && home.client.trust.held.get(chat) === "noKeys") {
        return t("Goes out when {name} has opened Roost", { name: home.titleOf(chat) });
    }
    const delay = tick < ticks.sent && home.delays.get(chat);
    if (delay) return reasonOf(delay);
    return tick === ticks.expired ? t("Disappeared before {name} had it", { name: home.titleOf(chat) }) : "";
}
