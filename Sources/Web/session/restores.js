import { tellBlocks } from "../device/blocks.js";
import { copiesMax, copyLifetimeMs, formerMembers } from "../device/copies.js";
import { hasHadSeveralDevices, write } from "../device/drafts.js";
import { endSessions } from "../device/own-keys.js";
import { linkedAtMs } from "../device/repair.js";
import { day, groupOf, isGroup, minute } from "../device/state.js";
import { fromBase64, toBase64 } from "../encryption/bytes.js";
import { isControl, mayChange, readContent } from "../encryption/content.js";
import { hasTwoTicks, ticks } from "../history/ticks.js";
import { compareReceived, tellReceived } from "./received-elsewhere.js";

// Sends again what a restore or a rewind may have lost, and marks the rest. A page loads this when it hears of one.

/** @typedef {import("../device/device.js").Device} Device */
/** @typedef {import("../device/state.js").State} State */
/** @typedef {import("../device/state.js").Copy} Copy */
/** @typedef {Copy & { firstAtMs: number, isDelivered: boolean }} Chosen */
/** @typedef {import("../encryption/content.js").Content} Content */
/** @typedef {import("../history/entry.js").Entry} Entry */
/**
 * @typedef {Pick<Entry, "id" | "atMs" | "tick" | "loss" | "endsAtMs" | "key" | "origin" | "chat" | "wasDelivered">}
 *     Mark
 */

/**
 * @typedef {object} Past
 * @property {Map<string, Mark & { mayMark: boolean, hasContent: boolean, wasDoubted?: boolean }>} own This account's
 *     messages, by id.
 * @property {Map<string, number>} others The times of other members' messages, by id.
 * @property {Map<string, number>} lifetimes By conversation.
 * @property {(atMs: number) => boolean} isDoubted
 */

/** The clocks of the nodes differ, and a message may have been on its way to a member when the backup began. */
const slackMs = minute;
const knownMax = 256;
const listMax = 200;
/** No draft has it. */
const noId = 0;

/**
 * Call it in the step of the `welcome`, before the device gets that. Then no retry overtakes the lost messages.
 *
 * @param {Device} device
 * @param {Pick<import("../history/database.js").Database, "everyEntry" | "chats">} database
 * @param {{ backupAtMs?: number, restoredAtMs: number, generation?: number }} time
 * @param {boolean} isOwn It has taken this account back too.
 */
export async function followRestore(device, database, { backupAtMs = 0, restoredAtMs, generation = 1 }, isOwn) {
    const { state, state: { self: { restores = [], changedAtMs = Infinity } } } = device;
    const { own, others, lifetimes, awaited, latestMs } = await readHistory(database, state.user);
    if (isOwn) await tellReceived(state, database, backupAtMs, restoredAtMs);
    const notedAtMs = Math.ceil(state.nowMs + state.self.clockMs);
    state.changeSelf({ restores: [...restores, { restoredAtMs, generation, notedAtMs }].slice(-knownMax) });
    // An account or a group that the nodes have lost sends no receipt.
    for (const [chat, atMs] of awaited) {
        if (!isGroup(chat) || groupOf(state, chat)) state.updates.push({ type: "doubt", chat, atMs });
    }
    const isOfGoneRegion = backupAtMs === 0;
    if (isOfGoneRegion && generation <= 1) return;
    const isRewind = backupAtMs < restoredAtMs && (restoredAtMs - backupAtMs) % day === 0;
    const endMs = isOfGoneRegion ? Math.ceil(Math.max(state.nowMs + state.self.clockMs, latestMs)) : restoredAtMs;
    // A lost time hides the earlier ones of its region. This device has heard of those before its latest message.
    const heardUpToMs = Math.min(latestMs || endMs, endMs);
    const isGuess = isRewind || isOfGoneRegion || (generation > 1 && heardUpToMs < backupAtMs);
    // Without a known start, it doubts the time for which it kept copies.
    const fromMs = isGuess ? heardUpToMs - copyLifetimeMs : backupAtMs;
    state.changeSelf({ doubtedMs: [...(state.self.doubtedMs ?? []), [fromMs, endMs]].slice(-knownMax) });
    /** @type {Past} */
    const past = { own, others, lifetimes, isDoubted: (atMs) => fromMs <= atMs && atMs <= endMs };
    const { copies, hasLost } = choose(state, past, fromMs);
    sendAgain(device, copies);
    announce(state, copies, endMs);
    repeatChoices(state, fromMs);
    tellBlocks(state);
    state.changeSelf({ owesReturn: true });
    const hasMarked = mark(state, past, new Set(copies.map(({ id }) => id)));
    const oldestMs = (isGuess ? [...own.values()] : []).filter((one) => one.id !== undefined && hasOneTick(one))
        .reduce((first, { atMs }) => Math.min(first, atMs), fromMs);
    // Senders may not know of a device that waits for its link, and then repeat nothing for it.
    const { linking, unlistedAtMs = Infinity } = state.self;
    const hasWaited = !state.isListed && (!!linking || unlistedAtMs < state.nowMs);
    if (hasLost || hasMarked || oldestMs < fromMs || (isOwn && (isRewind || changedAtMs >= fromMs || hasWaited))) {
        state.changeSelf({ isRestoreNew: true, lostSinceMs: Math.min(oldestMs, backupAtMs || Infinity) });
    } else if (isOwn) {
        const added = (state.isListed ? state.readers(state.user) : [])
            .map(({ device }) => ({ device: `${device}`, sinceMs: fromMs, untilMs: endMs }));
        state.changeSelf({ awaitedDevices: [...(state.self.awaitedDevices ?? []), ...added].slice(-knownMax) });
    }
}

/**
 * Marks the messages of the lost times whose devices are gone. The listed ones send theirs again. Those with two ticks
 * cause a line: once for each time, device and conversation.
 *
 * @param {State} state
 * @param {Parameters<typeof followRestore>[1] & Parameters<typeof compareReceived>[1]} database
 * @param {{ device: string }[]} logins From an answer on this connection. A device without one is gone too.
 */
export async function markOrphans(state, database, logins) {
    const [times, devices] = [state.self.doubtedMs ?? [], state.contacts.get(state.user)?.chain.devices];
    const listed = [...(devices?.keys() ?? [])].map(String)
        .filter((id) => logins.some(({ device }) => device === id));
    // It reads the whole history.
    const orphansMarkedFor = `${times.at(-1)} ${listed}`;
    if (!state.isListed || state.link.drainedAtMs === undefined) return;
    await compareReceived(state, database);
    if (orphansMarkedFor === state.self.orphansMarkedFor) return;
    giveUpAwaited(state, listed);
    /** @type {Map<string, string>} */
    const chats = new Map();
    for (const message of (await readHistory(database, state.user)).own.values()) {
        const { id, key, atMs, chat, hasContent, wasDelivered, origin } = message;
        const device = origin?.[0] ?? "";
        const lost = times.filter(([from, to]) => from <= atMs && atMs <= to);
        if (id !== undefined || listed.includes(device) || lost.length === 0) continue;
        if (hasOneTick(message)) state.updates.push({ type: "mayBeLost", key });
        if (!origin || !hasContent || !hasTwoTicks(message) || wasDelivered) continue;
        // After an earlier restore, the removed device may have sent them again before it handed its chats on.
        for (const [, to] of lost) if (to >= linkedAtMs(state)) chats.set(`${to} ${device} ${chat}`, chat);
    }
    for (const [name, chat] of chats) {
        if (state.self.judgedOrphans?.includes(name)) continue;
        // This device may never have fetched the reader's chain.
        const isUnknown = chat !== state.user && state.readers(chat).length === 0;
        if (isUnknown || hasFurtherDevices(state, chat)) state.updates.push({ type: "notSentAgain", id: noId, chat });
    }
    state.changeSelf({ orphansMarkedFor, judgedOrphans: [...chats.keys()] });
}

/**
 * Gives the general notice if a device is gone that has not sent again since a restore. Only it knew what it wrote.
 *
 * @param {State} state
 * @param {string[]} listed
 */
function giveUpAwaited(state, listed) {
    const { awaitedDevices = [] } = state.self;
    const gone = awaitedDevices.find(({ device }) => !listed.includes(device));
    if (!gone) return;
    const left = awaitedDevices.filter(({ device }) => listed.includes(device));
    state.changeSelf({ isRestoreNew: true, lostSinceMs: gone.sinceMs, awaitedDevices: left });
}

/** @param {State} state @param {string} user The own chain has had the removed author. */
const hasSeveralDevices = (state, user) =>
    (user === state.user ? state.readers(user).length > 0 : hasHadSeveralDevices(state, user));

/**
 * Whether two ticks may leave a device out. Only the copy knew who was in a group.
 *
 * @param {State} state
 * @param {string} chat
 */
const hasFurtherDevices = (state, chat, hasSeveral = hasSeveralDevices) =>
    isGroup(chat) || [chat, state.user].some((user) => hasSeveral(state, user));

/** @param {Mark & { mayMark: boolean }} message */
const hasOneTick = ({ mayMark, tick, loss }) => mayMark && tick === ticks.sent && !loss;

/** @param {Parameters<typeof followRestore>[1]} database @param {string} user */
async function readHistory(database, user) {
    /** @type {Past["own"]} */
    const own = new Map();
    /** @type {Past["others"]} */
    const others = new Map();
    /** @type {Map<string, number>} The chats that owe a receipt, with the time of the latest such message. */
    const awaited = new Map();
    let latestMs = 0;
    for await (const entry of database.everyEntry()) {
        const { author, chat, message, id, atMs, tick = 0, loss, endsAtMs, isDoubted: wasDoubted, key, origin } = entry;
        if (!message) continue;
        if (id === undefined || (tick >= ticks.sent && !loss)) latestMs = Math.max(latestMs, atMs);
        if (author !== user && isGroup(chat)) others.set(message, atMs);
        if (author !== user) continue;
        const hasContent = (entry.type === "text" || entry.event?.event === "erased") && !entry.call;
        const mayMark = hasContent && chat !== user;
        const { wasDelivered } = entry;
        own.set(message,
            { id, atMs, tick, loss, endsAtMs, mayMark, hasContent, wasDoubted, wasDelivered, key, origin, chat });
        if (tick === ticks.sent && (!loss || loss.reason === "restored") && chat !== user) {
            awaited.set(chat, Math.max(awaited.get(chat) ?? 0, atMs));
        }
    }
    const lifetimes = new Map((await database.chats()).map((chat) => [chat.name, chat.lifetimeS]));
    return { own, others, lifetimes, awaited, latestMs };
}

/** @param {State} state @param {Past} past @param {number} sinceMs */
function choose(state, past, sinceMs) {
    /** @type {Chosen[]} */
    const copies = [];
    // Later copies may have pushed out those of the lost time.
    let hasLost = state.copies.size >= copiesMax && state.copies.all[0].atMs + state.self.clockMs >= sinceMs;
    // A change has no tick. It has arrived if a later message has.
    const reached = new Set();
    for (const copy of state.copies.all.reverse()) {
        const { to, seed, readers, storedAtMs = 0 } = copy;
        const content = readContent(copy.json);
        const { tick = 0, loss, endsAtMs = Infinity, atMs: firstAtMs = storedAtMs } = past.own.get(copy.message) ?? {};
        // The person may have written a failed message again, unless its reader was gone. A restore can undo that.
        if (loss && loss.reason !== "accountDeleted") continue;
        const isChange = ["edit", "deletion", "reaction", "lifetime"].includes(content.type);
        if (!seed && isChange && past.isDoubted(copy.atMs + state.self.clockMs)) {
            state.updates.push({ type: "notSentAgain", id: copy.id, chat: to });
        }
        if (!seed || isControl(content.type) || content.call || endsAtMs <= state.nowMs) continue;
        if (tick > ticks.sent) reached.add(to);
        const isDelivered = tick !== ticks.sent && reached.has(to);
        if (storedAtMs < sinceMs - slackMs) continue;
        // A receipt speaks for only one device of its reader, and for none of the author or of a former member.
        const hasUncounted = readers.some((user) => hasHadSeveralDevices(state, user))
            || formerMembers(state, copy).length > 0;
        // A person may have a device that only fresh keys show, so `dropNeedless` decides there.
        if (isDelivered && !hasUncounted && isGroup(to)) continue;
        const goes = isRepeatable(content, past.lifetimes.get(to));
        if (goes) copies.unshift({ ...copy, firstAtMs, isDelivered });
        else if (isDelivered && past.isDoubted(storedAtMs) && content.type !== "lifetime") {
            state.updates.push({ type: "notSentAgain", id: copy.id, chat: to });
        }
        hasLost ||= !isDelivered && past.isDoubted(storedAtMs) && (!goes || isLate(state, past, content));
    }
    for (const message of past.own.values()) {
        const { id, chat, atMs, hasContent } = message;
        if (id === undefined || !hasContent || !hasTwoTicks(message) || !past.isDoubted(atMs)) continue;
        if (!state.copies.get(id)?.seed && hasFurtherDevices(state, chat, hasHadSeveralDevices)) {
            state.updates.push({ type: "notSentAgain", id, chat });
        }
    }
    return { copies, hasLost };
}

/**
 * Readers apply these by the time at which they come, so they would also undo what has happened since.
 *
 * @param {Content} content
 * @param {number} [currentS] The lifetime of the conversation.
 */
const isRepeatable = ({ type, note, lifetimeS }, currentS) =>
    (type === "lifetime" ? lifetimeS === currentS : type !== "erasure" && note !== "erase");

/**
 * Whether readers who have the target from its first turn refuse a change by now.
 *
 * @param {State} state
 * @param {Past} past
 * @param {Content} content
 */
function isLate({ user: from, nowMs, self }, past, { type, about }) {
    if (type !== "edit" && type !== "deletion") return false;
    const target = past.own.get(toBase64(about));
    if (target?.tick === ticks.sent && past.isDoubted(target.atMs)) return false;
    const sentAtMs = target?.atMs ?? past.others.get(toBase64(about));
    return sentAtMs !== undefined && !mayChange(type, { from, sentAtMs: nowMs + self.clockMs }, { from, sentAtMs });
}

/**
 * Puts copies back among the drafts. Their old ids place them before all that was written later.
 *
 * @param {Device} device
 * @param {Chosen[]} copies
 */
function sendAgain({ state, session }, copies) {
    const { drafts } = state;
    // Any sender key may be lost too.
    endSessions(state);
    for (const { id, to, json, seed, isDelivered, storedAtMs, notedAtMs = storedAtMs } of copies) {
        drafts.set(id, { id, to, json, seed, turn: "again" });
        // Two ticks show that no block has dropped a text or a file. A change only borrows those of a later message.
        const content = readContent(json);
        const hasArrived = isDelivered && ["text", "file"].includes(content.type);
        // This device may be gone by the time a reader asks for it.
        if (content.type === "file" && !isDelivered) state.updates.push({ type: "uploadAgain", file: content.id });
        state.copies.change(id, { notedAtMs: hasArrived ? undefined : notedAtMs });
    }
    const recipients = new Set(drafts.all.flatMap(({ to, turn }) => (turn === "again" ? to : [])));
    for (const to of recipients) session.dropStreams(to);
    for (const { id, to, posted, only, isForgotten, turn = "unconfirmed" } of drafts.all) {
        if (!posted || !recipients.has(to)) continue;
        if (isForgotten) drafts.delete(id);
        else drafts.change(id, { posted: undefined, turn: only ? undefined : turn });
    }
}

/** @param {State} state @param {number} sinceMs A choice has its own time, so it undoes no later one. */
function repeatChoices(state, sinceMs) {
    for (const { to, json, storedAtMs = 0 } of state.copies.all) {
        const content = storedAtMs >= sinceMs - slackMs && (!isGroup(to) || groupOf(state, to)) && readContent(json);
        if (content && content.type === "choices") write(state, to, content);
    }
}

/**
 * Names the copies ahead of them, so that a newer device can tell which were before its time.
 *
 * @param {State} state
 * @param {Chosen[]} copies
 * @param {number} restoredAtMs
 */
function announce(state, copies, restoredAtMs) {
    for (const to of new Set(copies.map((copy) => copy.to))) {
        const newestFirst = copies.filter((copy) => copy.to === to).reverse();
        // Each part begins with the last entry of the one before, so a reader can judge it alone.
        for (let start = 0; start < newestFirst.length; start += listMax - 1) {
            const part = newestFirst.slice(start, start + listMax);
            const messages = part.map(({ message, firstAtMs, isDelivered }) =>
                ({ id: fromBase64(message), sentAtMs: BigInt(Math.floor(firstAtMs)), delivered: isDelivered }));
            const content = { type: "second turn", restoredAtMs: BigInt(restoredAtMs), messages };
            write(state, to, content, { turn: "again", aheadOf: part.map(({ id }) => id) });
        }
    }
}

/**
 * Notes in the history what goes again, and marks the other messages of the lost time that have one tick.
 *
 * @param {State} state
 * @param {Past} past
 * @param {Set<number>} repeated
 * @returns {boolean} Whether it has marked any.
 */
function mark({ updates }, { own, isDoubted }, repeated) {
    let hasMarked = false;
    for (const message of own.values()) {
        const { id, atMs, wasDoubted, key } = message;
        if (id === undefined) continue;
        if (repeated.has(id)) {
            updates.push({ type: "progress", id, fields: { isDoubted: wasDoubted || isDoubted(atMs) } });
        } else if (hasOneTick(message) && isDoubted(atMs)) {
            updates.push({ type: "mayBeLost", key });
            hasMarked = true;
        }
    }
    return hasMarked;
}
