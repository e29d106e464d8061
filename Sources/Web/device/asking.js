import { fromBase64 } from "../encryption/bytes.js";
import { copyLifetimeMs } from "./copies.js";
import { write } from "./drafts.js";
import { firstTryAfterMs, giveUp, idsMax } from "./repair.js";
import { groupOf, hour, minute, queueOf } from "./state.js";

// When a reader asks for the messages that it cannot read, and on which way.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").Unread} Unread */

const triesMax = 5;

/** @param {Unread} unread @returns {string} */
const writerOf = ({ incoming }) => `${queueOf(incoming)} ${incoming.device}`;

/**
 * Asks the authors of unread messages to send them again, each device at most once an hour.
 *
 * @param {State} state
 * @returns {void}
 */
export function askAuthors(state) {
    const { nowMs, unread } = state;
    if (nowMs < (state.link.drainedAtMs ?? Infinity) + firstTryAfterMs) return;
    if (state.self.recovered && !state.self.prekeys[0]?.uploadedAtMs) return;
    const asked = new Set(unread.all.filter(({ tries, nextTryMs }) => tries > 0 && nowMs < nextTryMs).map(writerOf));
    // After a recovery no other device has these messages, so the last question stays open while a copy exists.
    const isAwaited = (/** @type {Unread} */ { tries, incoming: { place } }) =>
        state.self.recovered && tries >= triesMax && Math.abs(nowMs - place.atMs) < copyLifetimeMs;
    // A question to an identity that is not accepted yet would be dropped, and the next one comes an hour later.
    const canAsk = (/** @type {string} */ author) => !state.people.get(author)?.newIdentity
        && !state.people.get(author)?.offered
        && !state.people.get(author)?.hasGoneBack && (state.contacts.get(author) || !state.link.fetching.has(author));
    const open = unread.all.filter((waiting) => !isAwaited(waiting))
        .filter(({ incoming: { place }, nextTryMs }) => canAsk(place.author) || nowMs - nextTryMs >= copyLifetimeMs);
    for (const first of open) {
        if (nowMs < first.nextTryMs || asked.has(writerOf(first))) continue;
        asked.add(writerOf(first));
        const { to, place: { author }, device } = first.incoming;
        const isDirect = first.asksDirectly && !groupOf(state, to)?.members.members.includes(author);
        const way = isDirect ? author : queueOf(first.incoming);
        const mayAsk = !isDirect || mayWrite(state, first.incoming.place);
        if (mayAsk === undefined) continue;
        const ids = [];
        for (const waiting of open.filter((other) => writerOf(other) === writerOf(first)).slice(0, idsMax)) {
            if (waiting.tries >= triesMax) giveUp(state, waiting);
            else {
                unread.change(waiting.id, { tries: waiting.tries + 1, nextTryMs: nowMs + hour });
                ids.push(fromBase64(waiting.message));
            }
        }
        // If the device was removed, another one of the account may have the messages.
        const isRemoved = state.contacts.get(author)?.chain.removed.has(device);
        const only = isRemoved ? state.readers(author) : [{ user: author, device }];
        if (mayAsk && ids.length > 0) write(state, way, { type: "resend", ids }, { only, renew: true });
    }
}

/**
 * A question outside a group must not let its author in, or a name's next holder: writing to somebody accepts them.
 *
 * @param {State} state
 * @param {import("./state.js").Place} place
 * @returns {boolean | undefined} Undefined until the nodes have answered.
 */
function mayWrite(state, { author, atMs }) {
    const { link } = state;
    const { isAccepted, talkedAtMs = 0, releasedAtMs = 0 } = state.people.get(author) ?? {};
    if (author === state.user) return true;
    if (atMs < releasedAtMs) return false;
    if (isAccepted && talkedAtMs >= releasedAtMs) return true;
    if (state.mayRepeat("me", minute)) {
        link.isOpen = undefined;
        state.request("GET", "me", undefined, ({ answer }) => {
            link.isOpen = answer && answer.privacy?.firstMessages === "everyone";
        });
    }
    return link.isOpen;
}
