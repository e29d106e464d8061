import { states } from "../encryption/report.js";
import { ticks } from "./ticks.js";

/**
 * All that an author's device knows of a message that is `sent`. The mark follows from it.
 *
 * @typedef {object} Fate
 * @property {number} receipts The tick by the nodes' receipts.
 * @property {string[]} dropped The readers for whom the nodes have dropped it.
 * @property {{ reader: string, state: number, wasLost: boolean, isNew: boolean }[]} reports The highest report of each
 *     reader. `isNew`: a new identity became known after the message was sent.
 * @property {boolean} isInGroup
 * @property {boolean} isDestroyed A damaged disk has destroyed this message of a group.
 * @property {boolean} hasExpired It has a lifetime that has ended.
 * @property {boolean} isAccountDeleted The nodes have said that the account to which it went is gone. No receipt does.
 */

/**
 * Who will not get a message. The reason is that of at least one of them.
 *
 * @typedef {object} Loss
 * @property {"expired" | "leftOut" | "accountDeleted" | "dropped" | "newIdentity" | "unreadable" | "restored"} reason
 *     `restored` names no readers: a restore may have lost it, and it could not be sent again.
 * @property {string[]} readers
 */

/**
 * A tick that was shown stays while a repair runs: another device may have caused it.
 *
 * @param {Fate} fate
 * @param {number} shown
 * @returns {{ tick: number, loss?: Loss }}
 */
export function markOf({ receipts, dropped, reports, isInGroup, isDestroyed, hasExpired, isAccountDeleted }, shown) {
    const lost = reports.filter(({ state, isNew }) => state === states.lost || (state === states.waiting && isNew));
    const readers = [...new Set([...dropped, ...lost.map(({ reader }) => reader)])].sort();
    if (dropped.length > 0) {
        const other = isInGroup && !isDestroyed ? "leftOut" : isAccountDeleted ? "accountDeleted" : "dropped";
        return { tick: ticks.sent, loss: { reason: hasExpired ? "expired" : other, readers } };
    }
    if (lost.length > 0) {
        const reason = lost.some(({ isNew }) => isNew) ? "newIdentity" : "unreadable";
        return { tick: ticks.sent, loss: { reason, readers } };
    }
    // After a loss on one device, its `read` may cover a line without the text.
    const opened = reports.some(({ wasLost }) => wasLost) ? ticks.delivered : ticks.read;
    const limit = reports.some(({ state }) => state === states.waiting) ? ticks.sent : opened;
    return { tick: Math.max(shown, Math.min(receipts, limit)) };
}
