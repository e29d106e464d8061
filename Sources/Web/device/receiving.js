import { formats, noteOf } from "../encryption/body.js";
import { toBase64 } from "../encryption/bytes.js";
import { states } from "../encryption/report.js";
import { placeOf } from "../history/entry.js";
import { learnBlocks, noteArrival, noteRefusal, wasBlocked } from "./blocks.js";
import { write } from "./drafts.js";
import { fetchGroup, fetchKeys, outdate } from "./fetching.js";
import { meet, takeLostIdentities } from "./going-back.js";
import { neededForGroup, takeEvent, takeWarning } from "./groups.js";
import { takeVerified } from "./keys.js";
import { keepUnread, linkedAtMs, resend, showInstead, takeResent } from "./repair.js";
import { idOf, report, takeReport } from "./reports.js";
import { openFromGroup, senderKeyOf, takeGroupKeys } from "./sender-keys.js";
import { openSlot } from "./slots.js";
import { codeOf, hour, isGroup, isKnown, minute, queueOf, second } from "./state.js";

// From a frame to a message in the history.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").Incoming} Incoming */

/** Messages that wait for a chain: in all, and of one author. */
const heldMax = 5000;
const heldOfAuthorMax = 1000;

/** @param {State} state @param {any} frame A frame's `message`. @returns {Incoming} */
export function incomingOf(state, frame) {
    const place = placeOf(frame, state.user, state.nowMs);
    const { kind = "", lifetimeS = 0, lostFrom = 0, body = new Uint8Array() } = frame;
    const to = isGroup(place.chat) || place.author === state.user ? place.chat : state.user;
    const device = BigInt((frame.origin ?? frame).device ?? 0);
    return { place, device, to, kind, lifetimeS, lostFrom, body, isEarly: !state.isListed };
}

/**
 * Messages to groups and to oneself come back to the device that has sent them.
 *
 * @param {State} state
 * @param {Incoming} incoming
 */
const isEcho = (state, { place, device }) => place.author === state.user && device === state.own.device;

/** @param {State} state @param {Incoming} incoming The next holder of a name waits for the former one. */
const overtakes = (state, incoming) =>
    state.people.get(queueOf(incoming))?.isFormer && isKnown(state, incoming.place.author, incoming.device);

/** @param {State} state @param {any} frame */
export async function receive(state, frame) {
    const incoming = incomingOf(state, frame);
    const { place } = incoming;
    takeReport(state, incoming);
    // The own clock may be fast. The linking device writes to this one at once.
    if (place.chat === state.user && !state.self.linkedByMs) state.changeSelf({ linkedByMs: place.atMs });
    const held = state.held.all.map((waiting) => waiting.incoming);
    const isBehind = !state.isListed
        || (!overtakes(state, incoming) && held.some((other) => queueOf(other) === queueOf(incoming)));
    if (!isBehind && !asksFirst(state, incoming)) return open(state, incoming);
    // A receipt must not overtake an echo: the history would take that for destroyed.
    if (!incoming.kind && isEcho(state, incoming)) state.updates.push({ type: "returned", place });
    if (held.length < heldMax && held.filter((other) => other.place.author === place.author).length < heldOfAuthorMax) {
        const id = state.takeId();
        return state.held.set(id, { id, incoming });
    }
    return showInstead(state, incoming, "lost", await idOf(incoming));
}

/**
 * Asks the nodes for what a message needs. False if it needs nothing more.
 *
 * @param {State} state
 * @param {Incoming} incoming
 * @param {string} [fetched] An account or group that was just fetched: asking again would not help.
 */
function asksFirst(state, incoming, fetched) {
    const { to, place: { author }, device } = incoming;
    if (incoming.kind === "EXPIRED" || incoming.body[0] === formats.report) return false;
    const needed = isGroup(to) ? neededForGroup(state, incoming) : !isKnown(state, author, device) && author;
    // A group does not wait until the person has agreed to a new identity.
    if (needed && state.people.get(needed)?.newIdentity) return !isGroup(to);
    if (!needed || needed === fetched) return false;
    const { fetching, refetchAtMs, keyless } = state.link;
    const isAsked = fetching.has(needed) || (refetchAtMs.has(needed) && !keyless.has(needed));
    if (isGroup(needed)) fetchGroup(state, needed);
    else if (fetched === undefined || !isAsked) fetchKeys(state, needed);
    return true;
}

/**
 * Opens the messages that have waited for an answer of the nodes.
 *
 * @param {State} state
 * @param {string} fetched The account or group of the answer.
 */
export async function openHeld(state, fetched) {
    if (!state.isListed) return;
    const waiting = new Set();
    const begun = new Set();
    for (const { id, incoming } of state.held.all) {
        const queue = queueOf(incoming);
        if (waiting.has(queue) && !overtakes(state, incoming)) continue;
        // A message from a further device may be younger than the answer.
        const writer = `${queue} ${incoming.device}`;
        if (!begun.has(queue)) begun.add(queue).add(writer);
        if (asksFirst(state, incoming, begun.has(writer) ? fetched : undefined)) waiting.add(queue);
        else {
            state.held.delete(id);
            await open(state, incoming);
        }
    }
}

/** @param {State} state @param {Incoming} incoming @returns {Promise<void>} */
async function open(state, incoming) {
    const { to, kind, body, place, lostFrom } = incoming;
    // A message that was left out of a group names its author.
    const endsGap = kind === "EXPIRED" && lostFrom > 0 && isGroup(to) === isGroup(place.author);
    // Not earlier: the person's `read` covers all that has arrived.
    state.updates.push({ type: "arrived", place, lostFrom, endsGap });
    if (kind === "EXPIRED") {
        // The notice does not say to whom another device of this account had written.
        if (place.received && !endsGap) state.show(place, { type: "event", event: { event: "expired" } });
        return undefined;
    }
    if (isGroup(to) && kind === "GROUP_EVENT") return takeEvent(state, incoming);
    if (isEcho(state, incoming)) return void state.updates.push({ type: "returned", place, id: await idOf(incoming) });
    if (isGroup(to) && body[0] === formats.devices) return outdate(state, place.author);
    if (isGroup(to) && noteOf(body) >= 0) return takeWarning(state, incoming);
    if (wasBlocked(state, incoming)) {
        const message = await idOf(incoming);
        if (!message || kind === "CONTROL") return undefined;
        noteRefusal(state, incoming);
        return report(state, incoming, states.lost, message);
    }
    if (!isGroup(to)) noteArrival(state, place);
    if (body[0] !== formats.person && body[0] !== formats.group) return showInstead(state, incoming, "unknown");
    let opened;
    try {
        opened = await (isGroup(to) ? openFromGroup(state, incoming) : openFromPerson(state, incoming));
    } catch (error) {
        return refuse(state, incoming, error);
    }
    return apply(state, incoming, opened.content, toBase64(opened.id));
}

/** @param {State} state @param {Incoming} incoming @param {unknown} error */
async function refuse(state, incoming, error) {
    const { to, kind, isEarly } = incoming;
    const code = codeOf(error);
    // It was for other devices.
    if (code === "no slot" && kind === "CONTROL") return;
    // The sender key of a group can arrive after the message.
    if (!isEarly && !(isGroup(to) && code === "session")) state.count(error);
    // A `duplicate` has a new number here: its sender was restored from a backup, or its key has come too late.
    const isRepairable = ["no slot", "session", "prekey", "tampered", "duplicate"].includes(code)
        || (code === "device" && !isKnown(state, incoming.place.author, incoming.device));
    const message = await idOf(incoming);
    if (isRepairable && message) keepUnread(state, incoming, message);
    else if (code === "device" || code === "members") showInstead(state, incoming, "lost", message);
}

/** @param {State} state @param {Incoming} incoming */
async function openFromPerson(state, incoming) {
    const { own, nowMs } = state;
    const { place: { author: from }, to, device } = incoming;
    const opened = await openSlot(state, incoming);
    const { mismatch, chainsDiffer, isAccepted, answeredAtMs = {} } = state.people.get(from) ?? {};
    const { view } = opened;
    meet(state, to, incoming.place.atMs);
    if (!incoming.kind && (isAccepted || from === own.user)) {
        state.people.change(incoming.place.chat, { isAccepted: true, talkedAtMs: nowMs });
    }
    if (opened.agreement === "same") {
        // A late message with an older view proves nothing.
        const isNewer = mismatch?.to === to && view.own >= mismatch.view.own && view.other >= mismatch.view.other;
        if (isNewer) state.people.change(from, { mismatch: undefined, chainsDiffer: false });
        // That device cannot upload what the server has lost.
        const { restoredAtMs, lagging } = state.link;
        const lags = incoming.place.atMs > restoredAtMs && view.own < (await state.chain(from)).entries.length;
        if (lags && from !== own.user && !lagging.has(from)) {
            lagging.add(from);
            fetchKeys(state, from);
        }
    } else if (!chainsDiffer && (!mismatch || state.mayRepeat(`mismatch ${from}`, 10 * second))) {
        state.people.change(from, { mismatch: { view, to } });
        // The missing entries may be new. Nothing is sent while the own chain is fetched, so that needs a reason.
        fetchKeys(state, from);
        if (to !== own.user || view.other > (await state.chain(to)).entries.length) fetchKeys(state, to);
    }
    // Without these limits, silent messages could be used to observe this device.
    const mayAnswer = (isAccepted || from === own.user) && !chainsDiffer
        && Math.abs(nowMs - (answeredAtMs[`${device}`] ?? Infinity)) >= hour;
    if (opened.answer && mayAnswer) {
        state.people.change(from, { answeredAtMs: { ...answeredAtMs, [`${device}`]: nowMs } });
        write(state, from, { type: "answer" }, { only: [{ user: from, device }] });
    }
    return opened;
}

/**
 * @param {State} state
 * @param {Incoming} incoming
 * @param {import("../encryption/content.js").Content} content
 * @param {string} message
 * @returns {Promise<void>}
 */
export async function apply(state, { place, device, kind, to }, content, message) {
    const writer = { user: place.author, device };
    // The thief of a removed device must not decide whom this one trusts.
    const isOwn = writer.user === state.user && (await state.chain(state.user)).devices.has(device);
    if (content.type === "second turn") content.startMs = linkedAtMs(state);
    // The history sees every type, because it may have a line that waits for the message.
    if (kind !== "CONTROL" || content.type !== "unknown") state.show(place, content, message);
    // A message that has waited missed the questions after a lost time.
    const hasWaited = place.atMs <= (state.self.restores?.at(-1)?.notedAtMs ?? -Infinity) + minute;
    if (hasWaited && !kind && ["text", "file", "unknown"].includes(content.type)
        && writer.user === state.user && to !== state.user) {
        state.updates.push({ type: "doubt", chat: to, atMs: place.atMs });
    }
    if (content.type === "group keys") {
        await takeGroupKeys(state, writer, to, content);
        await openUnread(state);
    }
    if (content.type === "verified" && isOwn) takeVerified(state, content.people);
    if (content.type === "lost identities" && isOwn) takeLostIdentities(state, content.people);
    if (content.type === "blocks" && isOwn && content.blocks.length > 0) learnBlocks(state, content.blocks);
    else if (content.type === "blocks" && isOwn) {
        const awaitedDevices = state.self.awaitedDevices
            ?.filter((one) => one.device !== `${device}` || one.untilMs > place.atMs);
        state.changeSelf({ awaitedDevices });
    }
    if (["edit", "deletion", "erasure"].includes(content.type) && writer.user !== state.user) {
        const others = state.self.receivedChanges?.filter(({ id }) => id !== message) ?? [];
        const edited = content.type === "edit" ? toBase64(content.about) : undefined;
        state.changeSelf({ receivedChanges: [...others, { id: message, atMs: place.atMs, edited }].slice(-50) });
    }
    if (content.type === "received" && isOwn && (state.self.lostMs?.[1] ?? -1) >= linkedAtMs(state)) {
        const named = [...state.self.receivedElsewhere ?? [], ...content.ids.map(toBase64)];
        state.changeSelf({ receivedElsewhere: named.slice(-200) });
    }
    if (content.type === "resend") resend(state, writer, isGroup(to) ? to : writer.user, content.ids);
    const repaired = content.type === "resent" && (isOwn || writer.user !== state.user)
        && takeResent(state, writer.user, content, to);
    if (repaired) await apply(state, repaired.incoming, repaired.content, repaired.message);
}

/**
 * Opens the messages that have waited for a sender key.
 *
 * @param {State} state
 */
async function openUnread(state) {
    for (const { id, incoming } of state.unread.all) {
        if (incoming.body[0] !== formats.group || incoming.hasWaited || !senderKeyOf(state, incoming)) continue;
        await openAgain(state, { id, incoming });
    }
}

/** @param {State} state @param {{ id: number, incoming: Incoming }} unread To a group. */
export async function openAgain(state, { id, incoming }) {
    if (!state.unread.get(id)) return;
    state.unread.delete(id);
    await open(state, { ...incoming, hasWaited: true });
}
