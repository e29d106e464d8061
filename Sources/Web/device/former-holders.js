import { formats } from "../encryption/body.js";
import { fromBase64, toBase64 } from "../encryption/bytes.js";
import { appendAll, continues, emptyChain, subjectOf } from "../encryption/chain.js";
import { fetchKeys } from "./fetching.js";
import { readEvent } from "./groups.js";
import { takeFetchedKeys } from "./keys.js";
import { openAgain, openHeld } from "./receiving.js";
import { isGroup, isKnown, minute, queueOf, second } from "./state.js";

// Lets a device meet the holders of a name in their order, although the nodes answer for the present one. It takes the
// chain of a former holder by the rules for any answer. So that gives the server no further power.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").Outcome} Outcome */
/** @typedef {import("../encryption/chain.js").Chain} Chain */

const devicesMax = 16;
/** How long the next holder waits for the backlog, for the former one's chain, and for groups with its messages. */
const patienceMs = minute;
/** With so many held messages the device sends no `ack`, so the rest of the backlog may not come. */
const stallCount = 100;
const stallPatienceMs = 3 * second;

/** @param {Outcome} outcome */
const isMiss = ({ code }) => code === "UNKNOWN_USER" || code === "NO_KEYS";

/** @param {State} state @param {string} user @returns {string | undefined} */
function identityOf({ contacts, people }, user) {
    const first = contacts.get(user)?.chain.heads[1];
    return first ? toBase64(first) : people.get(user)?.verified;
}

/** @param {State} state @param {string} user */
const mayChange = (state, user) => user !== state.user && state.isListed;

/**
 * Whether an answer shows the name after a release, so that an earlier holder's messages could not be opened.
 *
 * @param {State} state
 * @param {string} user
 * @param {any} answer
 */
function endsHolder(state, user, answer) {
    const { releasedAtMs = 0, isFormer } = state.people.get(user) ?? {};
    if (!answer || !mayChange(state, user) || answer.identity === identityOf(state, user)) return false;
    return answer.releasedAtMs > releasedAtMs || !!(answer.deleted && isFormer);
}

/**
 * The devices that have written or signed the held messages and events under a name, in order.
 *
 * @param {State} state
 * @param {string} user
 * @returns {{ queue: string, device: bigint }[]}
 */
function writersOf(state, user) {
    return state.held.all.flatMap(({ incoming }) => {
        const event = incoming.kind === "GROUP_EVENT" && readEvent(incoming.body);
        const [author, device] = event ? [event.by, event.signed?.device] : [incoming.place.author, incoming.device];
        return author === user && device ? { queue: queueOf(incoming), device } : [];
    });
}

/**
 * The sender keys that lack their chain. A group goes on while the identity of a member waits for the person.
 *
 * @param {State} state
 * @param {string} user
 */
const lockedKeys = (state, user) => state.unread.all.filter(({ incoming: { place, to, body, device } }) =>
    place.author === user && isGroup(to) && body[0] === formats.person && !isKnown(state, user, device));

/** @param {State} state @param {string} user @param {Outcome} outcome @param {boolean} [isFormer] */
async function takeAndUnlock(state, user, outcome, isFormer) {
    const locked = lockedKeys(state, user);
    const isFinal = await takeFetchedKeys(state, user, outcome, isFormer);
    for (const unread of locked) if (isKnown(state, user, unread.incoming.device)) await openAgain(state, unread);
    return isFinal;
}

/** @param {State} state @param {string} user Whether something can be handled with it, once its turn comes. */
function needsStoredChain(state, user) {
    const blocked = new Set();
    for (const { queue, device } of writersOf(state, user)) {
        if (isKnown(state, user, device) && !blocked.has(queue)) return true;
        if (isGroup(queue)) blocked.add(queue);
    }
    return false;
}

/** @param {State} state @param {string} user Opens what the stored chain can open, and encrypts nothing more for it. */
async function readAsFormer(state, user) {
    state.link.fetched.delete(user);
    state.link.keyless.delete(user);
    if (state.contacts.get(user)) state.people.change(user, { isFormer: true });
    await openHeld(state, "");
}

/**
 * Puts an answer off if it would end the stored identity too early.
 *
 * @param {State} state
 * @param {string} user
 * @param {any} answer
 * @returns {Promise<boolean>} Whether it has.
 */
async function putsOff(state, user, answer) {
    const { link, nowMs } = state;
    if (!endsHolder(state, user, answer)) return false;
    const sinceMs = link.times.get(`holder ${user}`) ?? nowMs;
    const waitedMs = Math.abs(nowMs - sinceMs);
    const isStalled = state.held.size >= stallCount && waitedMs >= stallPatienceMs;
    link.times.delete(`holder ${user}`);
    if (waitedMs >= patienceMs || (!needsStoredChain(state, user) && (link.hasBacklog || isStalled))) return false;
    link.times.set(`holder ${user}`, sinceMs);
    link.failed.set(user, (link.failed.get(user) ?? 0) + 1);
    link.fetching.delete(user);
    link.refetchAtMs.set(user, nowMs + 2 * second);
    link.deferred.set(user, () => link.hasBacklog && !needsStoredChain(state, user));
    await readAsFormer(state, user);
    return true;
}

/** @param {string} user @param {any} answer @returns {Promise<Chain | undefined>} */
async function wholeChain(user, answer) {
    // Nodes of release 0.7 answer for the present holder.
    if (!answer?.deleted || answer.from || answer.entries?.length !== answer.length) return undefined;
    try {
        return await appendAll(await emptyChain(user), answer.entries.map((/** @type {string} */ e) => fromBase64(e)));
    } catch {
        return undefined;
    }
}

/** @param {State} state @param {Chain} chain Whether it leads forwards from what is stored. */
function mayTake(state, chain, atMs = 0) {
    const [{ user }, shown] = [chain, toBase64(chain.heads[1])];
    const { releasedAtMs = 0, identities, newIdentity, hasGoneBack, offered } = state.people.get(user) ?? {};
    const known = state.contacts.get(user)?.chain;
    if (shown !== identityOf(state, user)) return atMs >= releasedAtMs && !identities?.slice(0, -1).includes(shown);
    if (newIdentity || hasGoneBack || offered) return false;
    return !known || (continues(chain, known) && chain.entries.length > known.entries.length);
}

/** @param {State} state @param {string} user @param {bigint[]} asked @param {Outcome} outcome */
async function takeFormer(state, user, asked, outcome) {
    const { link } = state;
    const failing = `former ${user}`;
    if (outcome.answer || isMiss(outcome)) link.times.delete(failing);
    else {
        if (!link.times.has(failing)) link.times.set(failing, state.nowMs);
        // The region with the chain may be lost for good.
        if (state.isRecent(failing, patienceMs)) {
            await takeFetchedKeys(state, user, {});
            return;
        }
    }
    const chain = await wholeChain(user, outcome.answer);
    const named = asked.filter((device) => chain?.devices.has(device) || chain?.removed.has(device));
    if (chain && named.length > 0 && mayTake(state, chain, outcome.answer.releasedAtMs)) {
        const answer = { ...outcome.answer, identity: toBase64(chain.heads[1]) };
        if (await putsOff(state, user, answer)) return;
        link.partial.delete(user);
        await takeAndUnlock(state, user, { answer }, true);
        await readAsFormer(state, user);
        // The next holder would replace the question about this one.
        if (state.people.get(user)?.newIdentity) return;
    } else {
        link.unexplained.set(user, [...link.unexplained.get(user) ?? [], ...named.length > 0 ? named : asked]);
        link.fetching.delete(user);
    }
    if (!link.fetching.has(user)) fetchKeys(state, user);
}

/** @param {unknown} entry @returns {bigint | undefined} */
function subjectOfUnchecked(entry) {
    try {
        return subjectOf(fromBase64(`${entry}`));
    } catch {
        return undefined;
    }
}

/**
 * @param {State} state
 * @param {string} user
 * @param {Outcome} outcome
 * @returns {Promise<boolean>} Whether a former holder goes ahead. The question is then repeated later.
 */
async function goesAhead(state, user, outcome) {
    const { answer } = outcome;
    const isOther = endsHolder(state, user, answer) || (answer?.deleted && answer.identity !== identityOf(state, user));
    if (!mayChange(state, user) || !(isMiss(outcome) || isOther)) return false;
    const named = Array.from(answer?.entries ?? [], subjectOfUnchecked);
    const writers = [...writersOf(state, user), ...lockedKeys(state, user).map(({ incoming }) => incoming)];
    const wanted = [...new Set(writers.map(({ device }) => device))]
        .filter((device) => !isKnown(state, user, device) && !named.includes(device))
        .filter((device) => !state.link.unexplained.get(user)?.includes(device));
    if (wanted.length === 0) {
        // The present holder's devices get a former chain later.
        state.link.unexplained.delete(user);
        state.link.times.delete(`former ${user}`);
        return putsOff(state, user, answer);
    }
    const asked = wanted.slice(0, devicesMax);
    const path = `users/${encodeURIComponent(user)}/keys?formerDevices=${asked}`;
    state.request("GET", path, undefined, (former) => takeFormer(state, user, asked, former));
    return true;
}

/**
 * Takes the answer to `fetchKeys`, if a former holder or a locked sender key may be concerned.
 *
 * @param {State} state
 * @param {string} user
 * @param {Outcome} outcome
 */
export async function takeAnswer(state, user, outcome) {
    if (await goesAhead(state, user, outcome)) return;
    if (await takeAndUnlock(state, user, outcome)) await openHeld(state, user);
}
